// HtmlNesting: which elements each tag opens and closes, by the rules of HTML's tree construction (§13.2.6).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "mail/html/html.h"
#include "mail/html/html_open_elements.h"
#include "mail/html/html_tags.h"
#include "mail/html/html_tokenizer.h"

namespace mail {

// Only the open elements are kept, since they decide what is visible. So text comes in the order of the source, also
// where a browser moves it, and text that has been passed on is not revised. Scripts are off, and there is no quirks
// mode.
class HtmlNesting final : public HtmlTokenSink {
 public:
  static constexpr std::size_t kDepthMax = 512;  // As in Chromium and WebKit.

  // The visitor must outlive this object.
  explicit HtmlNesting(HtmlVisitor* visitor);

  HtmlContent OnStartTag(const HtmlStartTag& start) override;
  void OnEndTag(std::string_view name) override;
  void OnCharacters(std::string_view text) override;
  bool IsInForeignElement() const override { return open_.current().is_foreign; }
  void Finish();

  // Whether the open elements let a reader see text that follows the last token. False once they are too many to tell.
  bool ShowsText() const { return !is_too_deep_ && open_.current().content_visibility.ShowsText(); }

 private:
  using Element = HtmlOpenElements::Element;

  void CountToken();
  bool IsInForeignContent() const;
  bool IsBetweenCells() const;
  void LeaveForeignContent();
  // False: browsers ignore the tag here.
  bool CloseBefore(const HtmlTag& tag);
  bool CloseBeforePartOfTable(const HtmlTag& tag);
  void Open(const HtmlTag& tag, const HtmlStartTag& start, bool is_foreign);
  void OpenRoot(const HtmlTag& tag, const HtmlStartTag& start);
  void Close(const HtmlTag& tag, std::string_view name);
  // Closes the innermost such element, unless one of the sets `scope` lies inside it. False: none was closed.
  bool CloseInScope(const HtmlTag& tag, std::uint32_t scope);
  void CloseHeading();
  void CloseForm();

  HtmlVisitor* visitor_;
  HtmlOpenElements open_;
  const HtmlTag& paragraph_ = HtmlTag::Named("p");
  std::uint64_t tokens_ = 0;
  bool is_too_deep_ = false;
  bool has_form_ = false;  // Forms do not nest.
  bool has_body_ = false;
  std::string text_;
};

}  // namespace mail
