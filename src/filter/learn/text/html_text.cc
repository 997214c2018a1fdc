#include "filter/learn/text/html_text.h"

#include <optional>
#include <string>

#include "mail/ascii.h"
#include "mail/html.h"

namespace filter::learn {
namespace {

constexpr std::size_t kNameBytesMax = 16;   // Of an element or attribute in a mark; longer ones are cut.
constexpr std::size_t kValueBytesMax = 32;  // Of an attribute that leaves a mark.

bool HoldsUrl(std::string_view attribute) {
  return attribute == "href" || attribute == "src" || attribute == "action" || attribute == "background";
}

class HtmlCollector final : public mail::HtmlVisitor {
 public:
  HtmlCollector(std::size_t tags_max, MailText* out) : tags_left_(tags_max), out_(*out) {}

  void OnStart(const mail::HtmlElement& element) override {
    for (const auto& [name, value] : element.attributes) {
      if (HoldsUrl(name)) AddUrl(element, name, value);
      if (element.name == "input" && name == "type" && mail::EqualsIgnoreCase(value, "password")) {
        out_.has_password_field = true;
      }
    }
    if (element.name == "img" && element.is_visible && open_link_) out_.urls[*open_link_].wraps_image = true;
    if (tags_left_ > 0) AddMarks(element);
  }

  void OnEnd(std::string_view name) override {
    if (name == "a") open_link_.reset();
  }

  void OnText(std::string_view text, bool is_visible) override {
    std::string& out = is_visible ? out_.text : out_.hidden;
    out += text.substr(text.starts_with(' ') && out.ends_with(' ') ? 1 : 0);
  }

 private:
  void AddUrl(const mail::HtmlElement& element, std::string_view attribute, std::string_view value) {
    if (element.name == "a") open_link_ = out_.urls.size();
    const bool is_clicked = attribute == "action" || (attribute == "href" && element.name != "link");
    out_.urls.emplace_back(MakeUrl(value)).is_image = !is_clicked;
  }

  void AddMarks(const mail::HtmlElement& element) {
    tags_left_ -= 1;
    std::string& marks = out_.marks;
    const std::string_view tag = element.name.substr(0, kNameBytesMax);
    ((marks += "tag:") += tag) += '\n';
    if (!element.is_visible) ((marks += "hides:") += tag) += '\n';
    for (const auto& [name, value] : element.attributes) {
      if (HoldsUrl(name) || value.size() > kValueBytesMax) continue;
      (((marks += tag) += '.') += name.substr(0, kNameBytesMax)) += '=';
      for (const char c : value) marks += mail::LowerAscii(c);
      marks += '\n';
    }
  }

  std::size_t tags_left_;
  MailText& out_;
  std::optional<std::size_t> open_link_;  // Its index in the URLs.
};

}  // namespace

void AddHtml(std::string_view html, std::size_t tags_max, MailText* out) {
  HtmlCollector collector(tags_max, out);
  mail::ReadHtml(html, &collector);
}

}  // namespace filter::learn
