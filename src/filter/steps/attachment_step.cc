#include "filter/steps/attachment_step.h"

#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "filter/attachments/file_kind.h"
#include "filter/attachments/mail_parts.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/mime/file_name.h"

namespace filter {
namespace {

constexpr double kPointsOfUnread = 1.5;    // As for an archive that nobody can look into.
constexpr double kPointsOfUnreadText = 1;  // Patches and logs are that long too.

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

// What speaks most against the files of a mail.
struct Worst {
  FileKind kind{};
  std::string file{};
  std::optional<std::string> program{};   // The name of the first.
  std::optional<std::string> unlisted{};  // The name of the first archive or disk image whose files are not all known.
};

Worst WorstOf(const MailParts& parts) {
  Worst worst;
  for (const MailPart& part : parts.all()) {
    if (part.has_parts) continue;
    std::string name = mail::DecodeFileName(part.fields);
    FileKind kind = KindOfFile(name, part.bytes);
    if ((part.hides_files || kind.hides_files) && !worst.unlisted) worst.unlisted = name;
    if (part.packed_program && !kind.is_program) kind = *part.packed_program;
    if (kind.is_program && !worst.program) worst.program = name;
    if (kind.points <= worst.kind.points) continue;
    worst.kind = std::move(kind);
    worst.file = std::move(name);
  }
  return worst;
}

}  // namespace

async::Task<void> AttachmentStep::Look(const Mail* mail, net::Resolver*, Findings* findings) const {
  if (mail->content().is_cut) {
    findings->Add("text_unread", kPointsOfUnreadText, "it has more text or links than the filter reads");
  }
  const MailParts& parts = mail->parts;
  if (parts.is_whole() && IsPlainText(mail->header())) co_return;
  const Worst worst = WorstOf(parts);
  // A sender who hides the files must not fare better than one who shows a program.
  if (worst.program) {
    findings->program = fmt::format("the program \"{}\"", *worst.program);
  } else if (worst.unlisted) {
    findings->program = fmt::format("\"{}\", which cannot be checked for programs", *worst.unlisted);
  } else if (!parts.is_whole()) {
    findings->program = "parts that cannot be checked for programs";
  }
  // One is enough.
  if (!parts.is_whole() && worst.kind.points < kPointsOfUnread) {
    findings->Add("parts_unread", kPointsOfUnread, "the filter cannot read all its parts");
  } else if (worst.kind.points > 0) {
    findings->Add(worst.kind.reason, worst.kind.points, fmt::format("\"{}\" {}", worst.file, worst.kind.what));
  }
  co_return;
}

}  // namespace filter
