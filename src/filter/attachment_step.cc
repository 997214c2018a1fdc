#include "filter/attachment_step.h"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/base64.h"
#include "filter/file_kind.h"
#include "mail/ascii.h"
#include "mail/header.h"
#include "mail/mime.h"
#include "mail/text.h"

namespace filter {
namespace {

constexpr std::size_t kLookedAtBytes = 48u << 10;  // Of each attachment: what there is of it, in base64 64 KiB.

// The first bytes of a part, without its transfer encoding. What is no base64 ends it.
std::string DecodedBegin(const mail::MimePart& part, std::string_view text) {
  const std::string_view body = part.body.offset < text.size() ? text.substr(part.body.offset, part.body.size) : "";
  if (part.transfer_encoding != "base64") return std::string(body.substr(0, kLookedAtBytes));
  std::string letters;
  for (const char c : body) {
    if (mail::IsSpace(c)) continue;
    const bool is_letter = mail::IsAsciiAlnum(c) || c == '+' || c == '/';
    if (!is_letter || letters.size() >= kLookedAtBytes / 3 * 4) break;
    letters += c;
  }
  letters.resize(letters.size() / 4 * 4);
  return base::DecodeBase64(letters).value_or(std::string());
}

std::string_view ParameterOf(const mail::Parameters& parameters, std::string_view name) {
  const auto found = std::ranges::find(parameters, name, &std::pair<std::string, std::string>::first);
  return found == parameters.end() ? std::string_view() : std::string_view(found->second);
}

std::string_view NameOf(const mail::MimePart& part) {
  const std::string_view name = ParameterOf(part.disposition_parameters, "filename");
  return name.empty() ? ParameterOf(part.parameters, "name") : name;
}

// Most mail from programs: it has no parts, and no name that would make its text a file.
bool IsPlainText(std::string_view header) {
  std::string type;
  mail::HeaderReader reader(header);
  while (const auto field = reader.Next()) {
    if (mail::EqualsIgnoreCase(field->name, "Content-Disposition")) return false;
    const bool is_type = type.empty() && mail::EqualsIgnoreCase(field->name, "Content-Type");
    if (is_type) type = mail::LowerAscii(mail::Unfold(field->body));
  }
  return type.empty() || (type.starts_with("text/") && !type.contains("name"));
}

// What speaks most against the files of a part.
struct Worst {
  FileKind kind{};
  std::string file{};
};

void LookAtPart(const mail::MimePart& part, std::string_view text, Worst* worst) {
  for (const mail::MimePart& child : part.children) LookAtPart(child, text, worst);
  if (!part.children.empty()) return;
  std::string name = mail::DecodeHeaderText(NameOf(part));
  FileKind kind = KindOfFile(name, DecodedBegin(part, text));
  if (kind.points > worst->kind.points) *worst = {.kind = std::move(kind), .file = std::move(name)};
}

}  // namespace

async::Task<void> AttachmentStep::Look(const Mail* mail, net::Resolver*, Findings* findings) const {
  if (IsPlainText(mail->header())) co_return;
  Worst worst;
  const std::string& later = mail->later_parts.text();
  const std::string joined = later.empty() ? std::string() : mail->text + later;
  const std::string_view text = later.empty() ? mail->text : joined;
  LookAtPart(mail::ScanMime(text, {.depth_max = 10, .parts_max = 100}), text, &worst);
  // One is enough.
  if (worst.kind.points > 0) {
    findings->Add(worst.kind.reason, worst.kind.points, fmt::format("\"{}\" {}", worst.file, worst.kind.what));
  }
  co_return;
}

}  // namespace filter
