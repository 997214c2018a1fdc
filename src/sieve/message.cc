#include "sieve/message.h"

#include <algorithm>
#include <utility>

#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/html/html.h"
#include "mail/text/text.h"

namespace sieve {
namespace {

constexpr std::size_t kAddressesPerFieldMax = 2000;

// The text of a page with one space for each run of white space.
class PlainText final : public mail::HtmlVisitor {
 public:
  void OnStart(const mail::HtmlElement& /*element*/) override {}
  void OnEnd(std::string_view /*name*/) override {}
  void OnText(std::string_view text, bool /*is_visible*/) override {
    for (const char c : text) {
      if (!mail::IsSpace(c)) {
        text_ += c;
      } else if (!text_.empty() && text_.back() != ' ') {
        text_ += ' ';
      }
    }
  }
  std::string Take() { return std::move(text_); }

 private:
  std::string text_;
};

// RFC 5173 §5.2: "" is any type, "text" any subtype of that.
bool HasType(const mail::MimePart& part, std::string_view wanted) {
  return wanted.empty() || mail::EqualsIgnoreCase(wanted, part.type) ||
         mail::EqualsIgnoreCase(wanted, part.type + "/" + part.subtype);
}

// What stands before the first delimiter of a multipart and after its last one.
std::string PreambleAndEpilogue(std::string_view message, const mail::MimePart& multipart) {
  const mail::Range& last = multipart.children.back().body;
  std::string_view before = message.substr(0, multipart.children.front().header.offset).substr(multipart.body.offset);
  before = before.substr(0, before.starts_with("--") ? 0 : before.rfind("\n--"));
  std::string_view after = message.substr(0, multipart.body.offset + multipart.body.size);
  after.remove_prefix(std::min(after.find('\n', after.find("--", last.offset + last.size)), after.size()));
  return std::string(before).append(after);
}

}  // namespace

bool Field::HasName(std::string_view name) const {
  return !name.empty() && mail::EqualsIgnoreCase(name_, name);
}

const std::string& Field::Text() {
  if (!text_) {
    const bool is_plain = mail::IsAscii(body_) && !body_.contains("=?");
    text_ = is_plain ? mail::Unfold(body_) : std::string(mail::Trim(mail::DecodeHeaderText(body_)));
  }
  return *text_;
}

const std::vector<mail::ListedAddress>& Field::Addresses() {
  if (!addresses_) addresses_ = mail::ParseAddressList(body_, kAddressesPerFieldMax);
  return *addresses_;
}

Message::Message(std::string text, std::uint64_t size_bytes, bool has_body)
    : text_(std::move(text)), size_bytes_(size_bytes), has_body_(has_body) {
  mail::HeaderReader reader(text_);
  while (const auto field = reader.Next()) fields_.emplace_back(*field);
  fields_end_ = reader.position();
}

std::vector<Field*> Message::Find(std::string_view name) {
  std::vector<Field*> found;
  for (Field& field : fields_) {
    if (field.HasName(name)) found.push_back(&field);
  }
  return found;
}

std::string Message::TextOf(std::string_view name) {
  const std::vector<Field*> found = Find(name);
  return found.empty() ? std::string() : found.front()->Text();
}

// RFC 5173 §4: without the empty line there is no body, not even an empty one.
std::vector<std::string_view> Message::RawBody() const {
  const std::size_t line_end = text_.find('\n', fields_end_);
  if (line_end == std::string::npos) return {};
  return {std::string_view(text_).substr(line_end + 1)};
}

std::vector<std::string_view> Message::BodyText() {
  std::vector<std::string_view> texts;
  if (RawBody().empty()) return texts;
  for (std::size_t i = 0; i < Parts().size(); ++i) {
    if (parts_[i].mime->type == "text" || mail::IsHtml(*parts_[i].mime)) texts.push_back(TextOfPart(i));
  }
  return texts;
}

std::vector<std::string_view> Message::BodyContent(std::string_view content_type) {
  std::vector<std::string_view> contents;
  if (RawBody().empty()) return contents;
  for (Part& part : Parts()) {
    if (HasType(*part.mime, content_type)) contents.emplace_back(ContentOf(&part));
  }
  return contents;
}

std::string_view Message::HeaderOfPart(std::size_t part) {
  const mail::Range& header = Parts()[part].mime->header;
  return std::string_view(text_).substr(header.offset, header.size);
}

std::vector<Field*> Message::FindInPart(std::size_t part, std::string_view name) {
  std::vector<Field*> found;
  mail::HeaderReader reader(HeaderOfPart(part));
  while (const auto field = reader.Next()) {
    if (Field(*field).HasName(name))
      found.push_back(&fields_of_parts_.try_emplace(field->raw.data(), *field).first->second);
  }
  return found;
}

std::string_view Message::TextOfPart(std::size_t part) {
  Part& wanted = Parts()[part];
  if (!wanted.mime->children.empty()) return {};
  if (mail::IsHtml(*wanted.mime) && !wanted.text) {
    PlainText plain;
    mail::ReadHtml(mail::DecodePartText(text_, *wanted.mime, {.part_bytes_max = text_.size()}), &plain);
    wanted.text = plain.Take();
  }
  return wanted.text ? *wanted.text : ContentOf(&wanted);
}

std::vector<Message::Part>& Message::Parts() {
  if (parts_.empty()) {
    root_ = mail::ScanMime(text_);
    AddParts(root_);
  }
  return parts_;
}

void Message::AddParts(const mail::MimePart& mime) {
  const std::size_t part = parts_.size();
  parts_.push_back({.mime = &mime});
  for (const mail::MimePart& child : mime.children) AddParts(child);
  parts_[part].end = parts_.size();
}

const std::string& Message::ContentOf(Part* part) const {
  if (part->content) return *part->content;
  const mail::MimePart& mime = *part->mime;
  if (mime.IsMessage()) {
    part->content = text_.substr(mime.children.front().header.offset, mime.children.front().header.size);
  } else if (mime.IsMultipart()) {
    part->content = PreambleAndEpilogue(text_, mime);
  } else if (mime.type == "text") {
    part->content = mail::DecodePartText(text_, mime, {.part_bytes_max = text_.size()});
  } else {
    part->content = mail::DecodePartBytes(text_, mime);
  }
  return *part->content;
}

}  // namespace sieve
