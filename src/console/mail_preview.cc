#include "console/mail_preview.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/printable.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/html/html.h"
#include "mail/mime/file_name.h"
#include "mail/mime/mime.h"
#include "mail/text/text.h"

namespace console {
namespace {

constexpr std::size_t kPreviewFieldBytesMax = 500;

std::string ReadableLine(std::string_view text) {
  return SingleSpaced(mail::Trim(text).substr(0, kPreviewFieldBytesMax));
}

void AddListed(std::string_view text, std::vector<std::string>* list) {
  std::string line = ReadableLine(text);
  if (list->size() < MailPreview::kListedMax && std::ranges::count(*list, line) == 0) list->push_back(std::move(line));
}

class HtmlToText final : public mail::HtmlVisitor {
 public:
  explicit HtmlToText(MailPreview* preview) : preview_(preview) {}

  void OnStart(const mail::HtmlElement& element) override {
    OnEnd(element.name);
    for (const mail::HtmlAttribute& attribute : element.attributes) {
      if (element.name == "a" && attribute.name == "href") AddListed(attribute.value, &preview_->links);
    }
  }

  void OnEnd(std::string_view name) override {
    constexpr std::array<std::string_view, 9> kLines{"br", "p", "div", "tr", "li", "h1", "h2", "h3", "blockquote"};
    if (std::ranges::count(kLines, name) > 0) separator_ = '\n';
  }

  void OnText(std::string_view text, bool is_visible) override {
    if (!is_visible) return;
    for (const char c : text) {
      if (mail::IsSpace(c)) {
        separator_ = separator_ == '\n' ? '\n' : ' ';
        continue;
      }
      if (separator_ != '\0') preview_->text += std::exchange(separator_, '\0');
      preview_->text += c;
    }
  }

 private:
  MailPreview* preview_;
  char separator_ = '\0';  // Stands before the next character that is not white space.
};

// `texts` gets the first text part of each subtype.
void CollectParts(const mail::MimePart& part, std::map<std::string, const mail::MimePart*>* texts,
                  MailPreview* preview) {
  if (part.IsMultipart()) {
    for (const mail::MimePart& child : part.children) CollectParts(child, texts, preview);
    return;
  }
  const std::string name = mail::DecodeFileName(part);
  if (part.type == "text" && name.empty() && texts->emplace(part.subtype, &part).second) return;
  AddListed(name.empty() ? part.type + "/" + part.subtype : name, &preview->attachments);
}

}  // namespace

MailPreview PreviewOf(std::string_view message) {
  MailPreview preview{.from = ReadableField(message, "From"),
                      .to = ReadableField(message, "To"),
                      .subject = ReadableField(message, "Subject")};
  const mail::MimePart root = mail::ScanMime(message);
  std::map<std::string, const mail::MimePart*> texts;
  CollectParts(root, &texts, &preview);
  if (texts.contains("html")) {
    HtmlToText visitor(&preview);
    mail::ReadHtml(mail::DecodePartText(message, *texts.at("html")), &visitor);
  }
  if (preview.text.empty() && texts.contains("plain")) preview.text = mail::DecodePartText(message, *texts.at("plain"));
  preview.text = base::ReplaceUnprintable(mail::Trim(preview.text).substr(0, MailPreview::kTextBytesMax), "", "\n\t");
  return preview;
}

std::string SingleSpaced(std::string_view text) {
  std::string line;
  for (const char c : mail::Trim(text)) {
    if (!mail::IsSpace(c) || !line.ends_with(' ')) line += mail::IsSpace(c) ? ' ' : c;
  }
  return base::ReplaceUnprintable(line, "");
}

std::string ReadableField(std::string_view header, std::string_view name) {
  return ReadableLine(mail::DecodeHeaderText(mail::FindHeader(header, name).value_or(""),
                                             {.header_bytes_max = 4 * kPreviewFieldBytesMax}));
}

}  // namespace console
