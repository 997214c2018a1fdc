#include "filter/decoder/page_links.h"

#include <algorithm>
#include <array>
#include <utility>

#include "filter/learn/text/attached_format.h"
#include "filter/learn/text/link_list.h"
#include "mail/ascii.h"
#include "mail/html/html.h"
#include "mail/mime/transfer_decoder.h"

namespace filter::decoder {
namespace {

constexpr std::size_t kPageTextBytesMax = 256u << 10;

class PageCollector final : public mail::HtmlVisitor {
 public:
  void OnStart(const mail::HtmlElement& element) override;
  void OnEnd(std::string_view name) override;
  void OnText(std::string_view text, bool is_visible) override;
  void OnScript(std::string_view code) override {
    if (is_in_script_) script_ += code;
  }
  AttachedPage Take();

 private:
  void TakeAttribute(std::string_view element, std::string_view name, std::string_view value);
  void TakeScript(std::string_view code);

  learn::LinkList clicked_;
  learn::LinkList fetched_;
  AttachedPage page_;
  std::string text_;
  std::string script_;
  bool is_in_script_ = false;
  bool is_in_metadata_ = false;
};

std::string_view LocalName(std::string_view name);
bool IsProgram(const mail::HtmlElement& script);
std::string DecodeBase64Leniently(std::string_view text);

}  // namespace

AttachedPage ReadAttachedPage(std::string_view markup) {
  PageCollector collector;
  mail::ReadHtml(markup, &collector);
  return collector.Take();
}

std::vector<std::string> FindDataImages(std::string_view markup, std::size_t count_max) {
  constexpr std::string_view kEnd = "64,";
  constexpr std::string_view kBefore = "base";
  constexpr std::size_t kSniffedDigits = 64;
  const auto ends_url = [](char c) { return c == '"' || c == '\'' || c == ')' || c == '>' || c == ','; };
  std::vector<std::string> images;
  for (std::size_t at = markup.find(kEnd, kBefore.size()); at != std::string_view::npos && images.size() < count_max;
       at = markup.find(kEnd, at + 1)) {
    if (!mail::StartsWithIgnoreCase(markup.substr(at - kBefore.size()), kBefore)) continue;
    const std::string_view rest = markup.substr(at + kEnd.size());
    const std::string_view digits = mail::Trim({rest.begin(), std::ranges::find_if(rest, ends_url)});
    if (!learn::IsRasterImage(learn::FormatByContent(DecodeBase64Leniently(digits.substr(0, kSniffedDigits)))))
      continue;
    images.push_back(DecodeBase64Leniently(digits));
  }
  return images;
}

namespace {

void PageCollector::OnStart(const mail::HtmlElement& element) {
  const std::string_view tag = LocalName(element.name);
  if (tag == "metadata") is_in_metadata_ = true;
  if (tag == "script" && IsProgram(element)) page_.has_script = is_in_script_ = true;
  for (const mail::HtmlAttribute& attribute : element.attributes) {
    TakeAttribute(tag, LocalName(attribute.name), attribute.value);
  }
}

void PageCollector::OnEnd(std::string_view name) {
  if (LocalName(name) == "metadata") is_in_metadata_ = false;
  if (LocalName(name) != "script") return;
  is_in_script_ = false;
  TakeScript(std::exchange(script_, {}));
}

void PageCollector::OnText(std::string_view text, bool is_visible) {
  if (is_in_script_) {
    script_ += text;  // Of <svg:script>, which is a script only to an XML parser.
  } else if (is_visible && !is_in_metadata_ && text_.size() < kPageTextBytesMax) {
    text_ += text;
  }
}

void PageCollector::TakeAttribute(std::string_view element, std::string_view name, std::string_view value) {
  const bool is_frame = element == "iframe" || element == "frame" || element == "embed" || element == "object";
  const bool is_link = name == "href" && (element == "a" || element == "area" || element == "base");
  const bool is_opened =
      is_link || name == "action" || name == "formaction" || (is_frame && (name == "src" || name == "data"));
  const bool is_handler = name.starts_with("on") && name.size() > 4 && !value.empty();
  if (is_handler || (is_opened && mail::StartsWithIgnoreCase(mail::Trim(value), "javascript:"))) {
    page_.has_script = true;
    TakeScript(value);
  } else if (is_opened) {
    clicked_.Add(value);
  } else if (name == "href" || name == "src" || name == "background") {
    fetched_.Add(value);
  } else if (element == "meta" && name == "content" && !value.empty() && mail::IsAsciiDigit(value.front())) {
    // <meta http-equiv="refresh" content="0; url=...">
    for (const std::string_view url : learn::FindUrls(value)) clicked_.Add(url);
  } else if (element == "input" && name == "type" && mail::EqualsIgnoreCase(value, "password")) {
    page_.has_password_field = true;
  }
}

// Only a string that begins with a URL counts, plain or in base64. Libraries name their home pages and licences in
// comments, and their manuals inside error messages.
void PageCollector::TakeScript(std::string_view code) {
  constexpr std::string_view kQuotes = "\"'`";
  constexpr std::string_view kHttpInBase64 = "aHR0c";
  for (std::size_t at = code.find_first_of(kQuotes); at != std::string_view::npos;) {
    const std::size_t end = code.find_first_of(kQuotes, at + 1);
    const std::string_view literal = code.substr(at + 1, end - at - 1);
    at = end;
    const bool is_encoded = literal.starts_with(kHttpInBase64);
    if (!is_encoded && !mail::StartsWithIgnoreCase(literal, "http")) continue;
    std::string url = is_encoded ? DecodeBase64Leniently(literal) : std::string(literal);
    std::erase(url, '\\');  // JSON has "\/".
    if (mail::IsAscii(url) && learn::SplitUrl(url).host != "www.w3.org") clicked_.Add(url);
  }
}

AttachedPage PageCollector::Take() {
  TakeScript(script_);  // Of an element without its end tag.
  learn::LinkList printed;
  for (const std::string_view url : learn::FindUrls(text_)) printed.Add(url);
  page_.links = clicked_.Take();
  for (learn::Url& url : printed.Take()) page_.links.emplace_back(std::move(url)).is_in_text = true;
  for (learn::Url& url : fetched_.Take()) page_.links.emplace_back(std::move(url)).is_image = true;
  return std::move(page_);
}

// XML may bind any prefix to the namespaces of SVG and XLink.
std::string_view LocalName(std::string_view name) {
  return name.substr(name.rfind(':') + 1);
}

// The element also holds data and templates, which do not run. HTML Living Standard §4.12.1.
bool IsProgram(const mail::HtmlElement& script) {
  const auto type = std::ranges::find(script.attributes, "type", &mail::HtmlAttribute::name);
  if (type == script.attributes.end()) return true;
  const std::string name = mail::LowerAscii(mail::Trim(type->value));
  return name.empty() || name == "module" || name.contains("script");
}

std::string DecodeBase64Leniently(std::string_view text) {
  return mail::TransferDecoder("base64").Add(text);
}

}  // namespace
}  // namespace filter::decoder
