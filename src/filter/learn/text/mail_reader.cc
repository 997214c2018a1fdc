#include "filter/learn/text/mail_reader.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <optional>
#include <utility>

#include "filter/learn/text/html_text.h"
#include "filter/learn/text/style_sheet.h"
#include "filter/learn/text/url_list.h"
#include "filter/learn/text/visible_text.h"
#include "mail/ascii.h"
#include "mail/header/parameters.h"
#include "mail/text/charset.h"
#include "mail/wrappers/unpacking_visitor.h"

namespace filter::learn {
namespace {

constexpr std::size_t kFileNameBytesMax = 64;
constexpr std::size_t kPartMarkBytesMax = 200;
// By so much the text before the HTML may exceed twice the HTML's text, and still be the same in other words.
constexpr std::size_t kAlternativeSlackBytes = 2u << 10;

// Each has a limit of its own.
enum ContentKind : std::uint8_t { kPlainBody, kHtmlBody, kAttachedText, kEnclosedText, kContentKinds };

// Nothing: the part is no text. A multipart that comes here is one whose parts cannot be told.
std::optional<ContentKind> KindOfContent(const mail::EntityWalk::Entity& entity, const mail::MimePart& part) {
  if (part.type != "text" && part.type != "message" && part.type != "multipart") return std::nullopt;
  if (entity.is_enclosed || part.type == "message" || part.subtype == "rfc822-headers") return kEnclosedText;
  // Mail clients show the only part, whatever it says.
  if (part.disposition == "attachment" && !entity.is_root) return kAttachedText;
  if (part.subtype == "html") return kHtmlBody;
  return part.subtype == "plain" || entity.is_root || part.type == "multipart" ? kPlainBody : kAttachedText;
}

void MarkPart(const mail::MimePart& part, std::string* marks) {
  const auto mark = [marks](std::string_view kind, std::string_view value) {
    ((*marks += kind) += mail::LowerAscii(value.substr(0, kPartMarkBytesMax))) += '\n';
  };
  mark("part:", part.type + '/' + part.subtype);
  mark("encoding:", part.transfer_encoding);
  if (!part.disposition.empty()) mark("disposition:", part.disposition);
  if (const std::string_view charset = mail::ValueOfParameter(part.parameters, "charset"); !charset.empty())
    mark("charset:", charset);
  for (const auto& [name, value] : part.disposition_parameters) {
    const std::size_t dot = value.rfind('.');
    if (name != "filename" || dot == std::string::npos || value.size() - dot > kFileNameBytesMax) continue;
    mark("file:", std::string_view(value).substr(dot));
  }
}

// One part's way from its decoded bytes to its text.
class TextOfPart {
 public:
  TextOfPart(std::string_view charset, std::size_t bytes_max, UrlList* urls_in_text)
      : converter_(charset), text_(bytes_max, urls_in_text) {}

  void ReadAsHtml(UrlList* urls, MailText* body, const ReadLimits& limits) {
    body_ = body;
    html_.emplace(&collector_.emplace(HtmlCollector::Targets{.text = &text_, .urls = urls, .body = body}, limits));
  }
  void Add(std::string_view bytes) { AddUtf8(converter_.Add(bytes)); }
  std::string Finish() {
    AddUtf8(converter_.Finish());
    if (html_) html_->Finish();
    if (body_ != nullptr && html_->has_hidden_too_much()) text_.Add(std::exchange(body_->hidden, {}));
    return text_.Finish();
  }
  bool is_cut() const { return text_.is_cut(); }

 private:
  void AddUtf8(std::string_view text) {
    if (html_) return html_->Add(text);
    text_.Add(text);
  }

  mail::Utf8Converter converter_;
  VisibleText text_;
  MailText* body_ = nullptr;  // Null: the part is no HTML of the body.
  std::optional<HtmlCollector> collector_;
  std::optional<StyledHtmlReader> html_;
};

}  // namespace

class MailReader::Parts final : public mail::PartVisitor {
 public:
  explicit Parts(const ReadLimits& limits) : limits_(limits), stream_(limits.multiparts_max) {}

  void Add(std::string_view bytes, mail::PartVisitor* other) {
    other_ = other;
    stream_.Add(bytes, &unpacker_);
  }
  MailText Finish(std::string_view header, mail::PartVisitor* other);
  bool is_exact() const { return stream_.is_exact() && unpacker_.is_exact(); }

  void OnPart(const mail::EntityWalk::Entity& entity, const mail::MimePart& fields) override;
  // The other visitor decides whether there is memory for a wrapper.
  bool WantsBody() const override {
    return kind_.has_value() || (other_ != nullptr ? other_->WantsBody() : is_wrapper_);
  }
  void OnBody(std::string_view bytes) override;
  void OnEnclosedHeader(std::string_view bytes) override;

 private:
  struct Content {
    std::size_t text_bytes = 0;
    UrlList urls_in_text;
  };

  // The outermost multipart/alternative that is open.
  struct Alternatives {
    std::size_t depth;
    std::size_t text_begin;
    bool replaces_html;  // The next HTML is shown in place of the one before.
  };

  void FollowAlternatives(std::size_t depth, const mail::MimePart& fields);
  void BeginText();
  void EndText();
  void PlaceHtml(std::size_t begin);
  void JoinTexts();
  void JoinUrls();

  ReadLimits limits_;
  mail::PartStream stream_;
  mail::WrapperOpener opener_;
  mail::UnpackingVisitor unpacker_{this, &opener_};
  mail::PartVisitor* other_ = nullptr;
  MailText out_;  // Its text is that of the body, until the end.
  std::string attached_text_;
  std::string enclosed_text_;
  std::array<Content, kContentKinds> contents_;
  UrlList body_links_;
  UrlList enclosed_links_;
  std::size_t marked_parts_ = 0;
  std::optional<Alternatives> alternatives_;
  bool has_alternatives_ = false;
  bool has_enclosed_ = false;

  // Of the part that is being read.
  std::optional<ContentKind> kind_;
  std::string subtype_;
  std::string charset_;
  bool is_wrapper_ = false;
  std::optional<TextOfPart> text_;  // From its first byte on.
};

MailText MailReader::Parts::Finish(std::string_view header, mail::PartVisitor* other) {
  other_ = other;
  stream_.Finish(&unpacker_);
  unpacker_.EndPart();
  EndText();
  out_.fields = ReadFields(header, limits_);
  JoinTexts();
  JoinUrls();
  return std::move(out_);
}

void MailReader::Parts::OnPart(const mail::EntityWalk::Entity& entity, const mail::MimePart& fields) {
  EndText();
  if (other_ != nullptr) other_->OnPart(entity, fields);
  if (!entity.is_enclosed && marked_parts_++ < limits_.parts_max) MarkPart(fields, &out_.marks);
  if (!entity.is_enclosed) FollowAlternatives(entity.depth, fields);
  kind_ = entity.has_parts ? std::nullopt : KindOfContent(entity, fields);
  has_enclosed_ = has_enclosed_ || entity.is_enclosed || kind_ == kEnclosedText;
  subtype_ = fields.subtype;
  charset_ = mail::ValueOfParameter(fields.parameters, "charset");
  is_wrapper_ = mail::MayBeWrapper(fields);
}

void MailReader::Parts::OnBody(std::string_view bytes) {
  if (other_ != nullptr && other_->WantsBody()) other_->OnBody(bytes);
  if (!kind_) return;
  if (!text_) BeginText();
  if (kind_ == kHtmlBody) out_.html_bytes += bytes.size();
  text_->Add(bytes);
}

void MailReader::Parts::OnEnclosedHeader(std::string_view bytes) {
  if (kind_ != kEnclosedText || subtype_ != "rfc822") {
    EndText();
    kind_ = kEnclosedText;
    subtype_ = "rfc822";
    charset_.clear();
  }
  if (!text_) BeginText();
  text_->Add(bytes);
}

void MailReader::Parts::BeginText() {
  Content& content = contents_[*kind_];
  const bool is_html = subtype_ == "html";
  // The links of attached pages and of invitations are found with those of the other attachments.
  const bool is_document = kind_ == kAttachedText && (is_html || subtype_ == "calendar");
  // One byte is kept for the line end behind the part.
  const std::size_t room = limits_.text_bytes_max - std::min(limits_.text_bytes_max, content.text_bytes + 1);
  text_.emplace(charset_, room, is_document ? nullptr : &content.urls_in_text);
  if (kind_ == kHtmlBody) {
    text_->ReadAsHtml(&body_links_, &out_, limits_);
  } else if (is_html) {
    text_->ReadAsHtml(is_document ? nullptr : &enclosed_links_, nullptr, limits_);
  }
}

void MailReader::Parts::EndText() {
  if (!text_) return;
  const std::string text = text_->Finish();
  const bool is_of_body = kind_ == kPlainBody || kind_ == kHtmlBody;
  if (is_of_body && text_->is_cut()) out_.is_cut = true;
  text_.reset();
  // Any number of blank parts must leave room for the others.
  std::size_t& text_bytes = contents_[*kind_].text_bytes;
  if (text.empty() || (text_bytes > 0 && mail::Trim(text).empty())) return;
  text_bytes += text.size() + 1;
  std::string& all = is_of_body ? out_.text : kind_ == kAttachedText ? attached_text_ : enclosed_text_;
  all += text;
  if (kind_ == kHtmlBody) PlaceHtml(all.size() - text.size());
  all += '\n';
}

// Of alternatives a mail client shows the last. Other parts it shows one below the other.
void MailReader::Parts::FollowAlternatives(std::size_t depth, const mail::MimePart& fields) {
  if (alternatives_ && depth <= alternatives_->depth) alternatives_.reset();
  if (alternatives_ && depth == alternatives_->depth + 1) {
    alternatives_->replaces_html = out_.has_html() && out_.html_begin >= alternatives_->text_begin;
  }
  if (alternatives_ || !fields.IsMultipart() || fields.subtype != "alternative") return;
  alternatives_ = {.depth = depth, .text_begin = out_.text.size(), .replaces_html = false};
  has_alternatives_ = true;
}

void MailReader::Parts::PlaceHtml(std::size_t begin) {
  if (!out_.has_html() || (alternatives_ && std::exchange(alternatives_->replaces_html, false)))
    out_.html_begin = begin;
  out_.html_end = out_.text.size();
}

void MailReader::Parts::JoinTexts() {
  std::string& text = out_.text;
  // Models read only the first words. Nobody sees a plain alternative, so a long one must not keep them from the HTML.
  const std::size_t html_size = out_.html_end - out_.html_begin;
  if (has_alternatives_ && out_.html_begin > 2 * html_size + kAlternativeSlackBytes) {
    std::rotate(text.data(), text.data() + out_.html_begin, text.data() + out_.html_end + 1);
    out_.html_begin = 0;
    out_.html_end = html_size;
  }
  text += attached_text_;
  if (has_enclosed_) out_.enclosed_begin = text.size();
  text += enclosed_text_;
}

void MailReader::Parts::JoinUrls() {
  out_.is_cut = out_.is_cut || body_links_.is_cut() || contents_[kPlainBody].urls_in_text.is_cut() ||
                contents_[kHtmlBody].urls_in_text.is_cut();
  out_.urls = std::move(body_links_.urls());
  for (Content& content : contents_) std::ranges::move(content.urls_in_text.urls(), std::back_inserter(out_.urls));
  // The sender of a bounce or of a forwarded mail only quotes these.
  for (Url& url : enclosed_links_.urls()) out_.urls.emplace_back(std::move(url)).is_in_text = true;
}

MailReader::MailReader(const ReadLimits& limits) : parts_(std::make_unique<Parts>(limits)) {}
MailReader::~MailReader() = default;
MailReader::MailReader(MailReader&&) noexcept = default;
MailReader& MailReader::operator=(MailReader&&) noexcept = default;

void MailReader::Add(std::string_view bytes, mail::PartVisitor* parts) {
  parts_->Add(bytes, parts);
}

MailText MailReader::Finish(std::string_view header, mail::PartVisitor* parts) {
  MailText text = parts_->Finish(header, parts);
  has_found_all_parts_ = parts_->is_exact();
  parts_.reset();
  return text;
}

}  // namespace filter::learn
