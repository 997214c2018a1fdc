// HTML as mail brings it: what a reader sees of it, and what it is built of.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "filter/learn/text/mail_text.h"
#include "filter/learn/text/url_list.h"
#include "filter/learn/text/visible_text.h"
#include "mail/html/html.h"

namespace filter::learn {

// Collects one HTML part. Runs of white space become one space. A <blockquote> becomes one line that begins with
// '>', as a quotation in plain text does.
class HtmlCollector final : public mail::HtmlVisitor {
 public:
  // All are borrowed.
  struct Targets {
    VisibleText* text = nullptr;
    UrlList* urls = nullptr;  // Null: nobody wants those of attributes.
    // Gets hidden text, marks and the other facts of the body's HTML. Null: the part is not of the body.
    MailText* body = nullptr;
  };

  HtmlCollector(Targets targets, const ReadLimits& limits)
      : targets_(targets), hidden_bytes_max_(limits.text_bytes_max), tags_left_(limits.tags_max) {}

  void OnStart(const mail::HtmlElement& element) override;
  void OnEnd(std::string_view name) override;
  void OnText(std::string_view text, bool is_visible) override;
  void OnTooDeep() override;

 private:
  // An <a> element. Whether it shows anything is known only at its end.
  struct OpenLink {
    std::optional<std::size_t> index{};  // Of its URL in the list.
    std::optional<Url> url{};            // In place of that, where the list has no room for hidden links.
    bool shows = false;
    bool wraps_image = false;
  };

  void AddUrl(const mail::HtmlElement& element, const mail::HtmlAttribute& attribute);
  void AddDataImage(std::string_view url) const;
  void AddMarks(const mail::HtmlElement& element);
  void AddMarkup(const mail::HtmlElement& element);
  void AddName(std::string_view name, std::uint64_t kind);
  // Whether a name or a style with this hash was seen lately. It is from now on.
  bool IsRecent(std::uint32_t hash);

  Targets targets_;
  std::size_t hidden_bytes_max_;
  std::size_t tags_left_;
  std::size_t attribute_marks_ = 0;
  std::vector<OpenLink> links_;  // The innermost last.
  std::array<std::uint32_t, 512> recent_{};
  std::size_t open_quotes_ = 0;
  bool is_too_deep_ = false;
};

}  // namespace filter::learn
