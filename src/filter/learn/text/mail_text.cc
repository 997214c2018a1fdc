#include "filter/learn/text/mail_text.h"

#include <algorithm>
#include <utility>

#include "filter/learn/text/html_text.h"
#include "mail/ascii.h"
#include "mail/content_fields.h"
#include "mail/mime.h"
#include "mail/text.h"

namespace filter::learn {
namespace {

constexpr std::size_t kFileNameBytesMax = 64;
constexpr std::size_t kUsualFields = 40;

// Walks over the parts of a mail. Boundaries are looked for as the lines come, so that a cut mail gives what it has.
class PartWalk {
 public:
  PartWalk(std::string_view message, const ReadLimits& limits, MailText* out)
      : rest_(message), limits_(limits), out_(*out) {}

  void Run();

 private:
  struct Delimiter {
    std::size_t begin;  // Of its line, the line break before it included.
    std::size_t end;
    std::size_t depth;  // Of its multipart.
    bool closes;
  };

  mail::MimePart TakeHeader(bool is_mail);
  Delimiter FindDelimiter() const;
  void TakeBody(const mail::MimePart& part, std::string_view body);

  std::string_view rest_;
  const ReadLimits& limits_;
  MailText& out_;
  std::vector<std::string> boundaries_;  // Of open multiparts, the innermost last.
  std::size_t parts_ = 0;
};

void MarkPart(const mail::MimePart& part, std::string* marks);

}  // namespace

MailText ReadMail(std::string_view message, const ReadLimits& limits) {
  MailText out;
  PartWalk(message.substr(0, limits.message_bytes_max), limits, &out).Run();
  out.is_cut = message.size() >= limits.message_bytes_max;
  for (const std::string_view url : FindUrls(out.text)) out.urls.emplace_back(MakeUrl(url)).is_in_text = true;
  return out;
}

namespace {

void PartWalk::Run() {
  mail::MimePart part = TakeHeader(true);
  bool is_filler = false;  // Between the parts of a multipart: seen by nobody.
  for (;;) {
    if (!is_filler) {
      MarkPart(part, &out_.marks);
      const auto boundary = std::ranges::find(part.parameters, "boundary", &mail::Parameters::value_type::first);
      is_filler =
          part.IsMultipart() && boundary != part.parameters.end() && boundaries_.size() < limits_.multiparts_max;
      if (is_filler) boundaries_.push_back(boundary->second);
    }
    const Delimiter delimiter = FindDelimiter();
    if (!is_filler) TakeBody(part, rest_.substr(0, delimiter.begin));
    rest_.remove_prefix(delimiter.end);
    if (rest_.empty()) return;
    boundaries_.resize(delimiter.closes ? delimiter.depth : delimiter.depth + 1);
    is_filler = delimiter.closes;
    if (!is_filler) part = TakeHeader(false);
  }
}

mail::MimePart PartWalk::TakeHeader(bool is_mail) {
  mail::HeaderReader reader(rest_);
  if (is_mail) out_.fields.reserve(kUsualFields);
  std::size_t content_begin = rest_.size();
  std::size_t content_end = 0;
  while (const auto field = reader.Next()) {
    if (is_mail && out_.fields.size() < limits_.fields_max) out_.fields.push_back(*field);
    if (!mail::StartsWithIgnoreCase(field->name, "content-")) continue;
    content_begin = std::min<std::size_t>(content_begin, field->offset);
    content_end = reader.position();
  }
  mail::MimePart part;
  if (content_begin < content_end) {
    const std::string_view content = rest_.substr(content_begin, content_end - content_begin);
    mail::ReadContentFields(content, mail::DefaultType::kTextPlain, {}, part);
  }
  rest_.remove_prefix(reader.position());
  rest_.remove_prefix(mail::HeaderSize(rest_));  // The empty line.
  return part;
}

PartWalk::Delimiter PartWalk::FindDelimiter() const {
  const Delimiter none = {rest_.size(), rest_.size(), 0, true};
  if (boundaries_.empty() || parts_ >= limits_.parts_max) return none;
  for (std::size_t at = rest_.starts_with("--") ? 0 : rest_.find("\n--"); at != std::string_view::npos;
       at = rest_.find("\n--", at + 1)) {
    const std::size_t line = rest_[at] == '\n' ? at + 3 : at + 2;
    for (std::size_t depth = boundaries_.size(); depth-- > 0;) {
      if (!rest_.substr(line).starts_with(boundaries_[depth])) continue;
      const std::string_view behind = rest_.substr(line + boundaries_[depth].size());
      const bool closes = behind.starts_with("--");
      if (!closes && !behind.empty() && !mail::IsSpace(behind.front())) continue;  // A longer boundary.
      const std::size_t line_end = rest_.find('\n', line);
      return {.begin = at > 0 && rest_[at - 1] == '\r' ? at - 1 : at,
              .end = line_end == std::string_view::npos ? rest_.size() : line_end + 1,
              .depth = depth,
              .closes = closes};
    }
  }
  return none;
}

void PartWalk::TakeBody(const mail::MimePart& part, std::string_view body) {
  ++parts_;
  // A multipart that comes here is one whose parts cannot be told.
  if (part.type != "text" && part.type != "message" && part.type != "multipart") return;
  if (part.type == "message" || part.subtype == "rfc822-headers") {
    out_.enclosed_begin = std::min(out_.enclosed_begin, out_.text.size());
  }
  mail::PartTextDecoder decoder(part);
  std::string text = decoder.Add(body);
  text += decoder.Finish();
  if (part.subtype == "html") {
    const std::size_t begin = out_.text.size();
    AddHtml(text, limits_.tags_max, &out_);
    if (!out_.has_html()) {
      out_.html_begin = begin;
      out_.html_end = out_.text.size();
    }
  } else if (out_.text.empty()) {
    out_.text = std::move(text);
  } else {
    out_.text += text;
  }
  out_.text += '\n';
}

void MarkPart(const mail::MimePart& part, std::string* marks) {
  *marks += "part:" + part.type + '/' + part.subtype + '\n';
  *marks += "encoding:" + part.transfer_encoding + '\n';
  if (!part.disposition.empty()) *marks += "disposition:" + part.disposition + '\n';
  for (const auto& [name, value] : part.parameters) {
    if (name == "charset") *marks += "charset:" + mail::LowerAscii(value) + '\n';
  }
  for (const auto& [name, value] : part.disposition_parameters) {
    const std::size_t dot = value.rfind('.');
    if (name != "filename" || dot == std::string::npos || value.size() - dot > kFileNameBytesMax) continue;
    *marks += "file:" + mail::LowerAscii(std::string_view(value).substr(dot)) + '\n';
  }
}

}  // namespace
}  // namespace filter::learn
