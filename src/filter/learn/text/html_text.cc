#include "filter/learn/text/html_text.h"

#include <algorithm>
#include <string>
#include <utility>

#include "filter/learn/hash.h"
#include "mail/ascii.h"
#include "mail/html/html_style.h"

namespace filter::learn {
namespace {

constexpr std::size_t kNameBytesMax = 16;   // Of an element or attribute in a mark; longer ones are cut.
constexpr std::size_t kValueBytesMax = 32;  // Of an attribute that leaves a mark.
constexpr std::size_t kMarksBytesMax = 64u << 10;
constexpr std::size_t kAttributeMarksMax = 300;  // The site's model reads no more marks than that.
constexpr std::size_t kMarkupNamesMax = 200;
constexpr std::size_t kImageUrlBytesMax = 2u << 10;
constexpr std::size_t kDataImagesMax = 16;
constexpr std::size_t kDataImagesBytesMax = 1u << 20;

// The seeds of MailText::markup. The built-in model depends on them.
constexpr std::uint64_t kElementName = 1;
constexpr std::uint64_t kAttributeName = 2;
constexpr std::uint64_t kPropertyName = 3;

bool HoldsUrl(std::string_view attribute) {
  return attribute == "href" || attribute == "src" || attribute == "action" || attribute == "background";
}

}  // namespace

void HtmlCollector::OnStart(const mail::HtmlElement& element) {
  if (element.name == "a") links_.emplace_back().shows = is_too_deep_;
  if (element.name == "blockquote" && open_quotes_++ == 0 && element.is_visible) targets_.text->Add("\n> ");
  for (const mail::HtmlAttribute& attribute : element.attributes) {
    if (targets_.urls != nullptr && HoldsUrl(attribute.name)) AddUrl(element, attribute);
    if (targets_.body == nullptr) continue;
    if (element.name == "input" && attribute.name == "type" && mail::EqualsIgnoreCase(attribute.value, "password")) {
      targets_.body->has_password_field = true;
    }
    if (attribute.name == "src" && element.name == "img" && element.is_visible) AddDataImage(attribute.value);
    // A link without text can still be an area that its style gives a size or a background.
    const bool is_styled_link = !links_.empty() && attribute.name == "style" && element.is_visible;
    if (is_styled_link && attribute.value.contains("height")) links_.back().shows = true;
  }
  const bool is_picture = element.name == "img" || element.name == "svg" || element.name == "input";
  if (is_picture && element.is_visible && !links_.empty()) {
    links_.back().shows = true;
    links_.back().wraps_image = links_.back().wraps_image || element.name == "img";
  }
  if (tags_left_ == 0 || targets_.body == nullptr || targets_.body->marks.size() >= kMarksBytesMax) return;
  tags_left_ -= 1;
  AddMarks(element);
  AddMarkup(element);
}

void HtmlCollector::OnEnd(std::string_view name) {
  if (name == "blockquote" && --open_quotes_ == 0) targets_.text->Add("\n");
  if (name != "a") return;
  OpenLink link = std::move(links_.back());
  links_.pop_back();
  if (!link.index && !link.url) return;
  Url& url = link.index ? targets_.urls->urls()[*link.index] : *link.url;
  url.is_hidden = !link.shows;
  url.wraps_image = link.wraps_image;
  if (link.url) targets_.urls->Add(*std::move(link.url));
}

void HtmlCollector::OnText(std::string_view text, bool is_visible) {
  if (is_visible) {
    if (text.starts_with(' ') && targets_.text->ends_with_space()) text.remove_prefix(1);
    if (!text.empty() && targets_.text->Add(text) && !links_.empty()) links_.back().shows = true;
  } else if (targets_.body != nullptr && targets_.body->hidden.size() < hidden_bytes_max_) {
    std::string& hidden = targets_.body->hidden;
    hidden += text.substr(text.starts_with(' ') && hidden.ends_with(' ') ? 1 : 0);
  }
}

void HtmlCollector::OnTooDeep() {
  is_too_deep_ = true;
  for (OpenLink& link : links_) link.shows = true;
  if (targets_.body != nullptr) targets_.body->is_cut = true;
}

void HtmlCollector::AddUrl(const mail::HtmlElement& element, const mail::HtmlAttribute& attribute) {
  UrlList& list = *targets_.urls;
  const bool is_clicked = attribute.name == "action" || (attribute.name == "href" && element.name != "link");
  if (!is_clicked && !list.has_room()) return;
  // What is cut off may hold the host, behind a long user name.
  if (is_clicked && attribute.is_cut && targets_.body != nullptr) {
    const UrlParts parts = SplitUrl(attribute.value);
    if (parts.rest.empty() && !mail::StartsWithIgnoreCase(attribute.value, "data:")) targets_.body->is_cut = true;
  }
  Url url = MakeUrl(is_clicked ? attribute.value : attribute.value.substr(0, kImageUrlBytesMax));
  url.is_image = !is_clicked;
  if (element.name == "a" && attribute.name == "href") {
    if (!list.has_room()) {
      links_.back().url = std::move(url);
      return;
    }
    links_.back().index = list.urls().size();
  }
  list.Add(std::move(url));
}

void HtmlCollector::AddDataImage(std::string_view url) const {
  std::vector<std::string>& images = targets_.body->data_images;
  if (!mail::StartsWithIgnoreCase(mail::Trim(url), "data:") || images.size() == kDataImagesMax) return;
  std::size_t bytes = url.size();
  for (const std::string& image : images) bytes += image.size();
  if (bytes <= kDataImagesBytesMax) images.emplace_back(mail::Trim(url));
}

void HtmlCollector::AddMarks(const mail::HtmlElement& element) {
  std::string& marks = targets_.body->marks;
  const std::string_view tag = element.name.substr(0, kNameBytesMax);
  ((marks += "tag:") += tag) += '\n';
  if (!element.is_visible) ((marks += "hides:") += tag) += '\n';
  for (const mail::HtmlAttribute& attribute : element.attributes) {
    if (attribute_marks_ == kAttributeMarksMax) return;
    if (HoldsUrl(attribute.name) || attribute.value.size() > kValueBytesMax) continue;
    attribute_marks_ += 1;
    (((marks += tag) += '.') += attribute.name.substr(0, kNameBytesMax)) += '=';
    for (const char c : attribute.value) marks += mail::IsSpace(c) ? ' ' : mail::LowerAscii(c);
    marks += '\n';
  }
}

void HtmlCollector::AddMarkup(const mail::HtmlElement& element) {
  AddName(element.name, kElementName);
  for (const mail::HtmlAttribute& attribute : element.attributes) {
    AddName(attribute.name, kAttributeName);
    // Layouts repeat their styles.
    if (attribute.name != "style" || IsRecent(UpperHalf(HashText(attribute.value, 0)))) continue;
    std::string_view style = attribute.value;
    while (const auto declaration = mail::TakeCssDeclaration(&style)) AddName(declaration->property, kPropertyName);
  }
}

void HtmlCollector::AddName(std::string_view name, std::uint64_t kind) {
  std::vector<std::uint32_t>& markup = targets_.body->markup;
  if (markup.size() == kMarkupNamesMax) return;
  const std::uint32_t hash = UpperHalf(HashText<Case::kLower>(name, kind));
  if (!IsRecent(hash) && std::ranges::find(markup, hash) == markup.end()) markup.push_back(hash);
}

bool HtmlCollector::IsRecent(std::uint32_t hash) {
  return std::exchange(recent_[hash % recent_.size()], hash) == hash;
}

}  // namespace filter::learn
