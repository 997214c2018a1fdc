// What the <style> elements of an HTML part hide.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "mail/html/html_nesting.h"
#include "mail/html/html_tokenizer.h"

namespace filter::learn {

// Reads HTML as mail::HtmlReader does, and also applies each style sheet to the elements that follow it.
//
// In doubt, text counts as visible, or a sender could keep words from the filter that the reader sees. A rule hides
// only outside of @media and the like, and by a selector such as "p", ".note", "p.note" or "#note". A rule that shows
// something counts wherever it stands, for all that the end of its selector may match. Linear for hostile bytes.
class StyledHtmlReader final : private mail::HtmlTokenSink {
 public:
  // The visitor must outlive the reader.
  explicit StyledHtmlReader(mail::HtmlVisitor* visitor) : nesting_(visitor), tokenizer_(this) {}
  StyledHtmlReader(const StyledHtmlReader&) = delete;
  StyledHtmlReader& operator=(const StyledHtmlReader&) = delete;

  void Add(std::string_view html) { tokenizer_.Add(html); }
  // Once.
  void Finish();
  // Whether a later sheet may show what an earlier one has hidden. Valid after Finish().
  bool has_hidden_too_much() const { return has_hidden_too_much_; }

 private:
  // By selector, a set of the ways to hide text.
  using Rules = std::map<std::string, unsigned, std::less<>>;

  mail::HtmlContent OnStartTag(const mail::HtmlStartTag& tag) override;
  void OnEndTag(std::string_view name) override;
  void OnCharacters(std::string_view text) override;
  bool IsInForeignElement() const override { return nesting_.IsInForeignElement(); }

  void EndSheet();
  void AddSheet(std::string_view sheet);
  void AddRule(std::string_view selectors, std::string_view block, bool is_conditional);
  static unsigned WaysOf(const Rules& rules, const mail::HtmlStartTag& tag, bool in_lower_case);

  mail::HtmlNesting nesting_;
  mail::HtmlTokenizer tokenizer_;
  Rules hiding_;
  Rules showing_;              // In lower case. The empty selector matches all elements.
  unsigned applied_ways_ = 0;  // The ways that have hidden an element.
  bool has_hidden_too_much_ = false;
  bool is_in_sheet_ = false;
  bool is_sheet_conditional_ = false;
  std::string sheet_;
  std::size_t sheet_bytes_ = 0;  // The size of all sheets so far.
};

}  // namespace filter::learn
