// HTML as a mail client shows it: its elements and its text, and which of that text is visible.
//
// Follows the parser of the HTML Living Standard (§13.2), but builds no tree and fetches nothing
// (docs/decisions/0101-html-and-domains.md). Thread: any.
#pragma once

#include <memory>
#include <span>
#include <string_view>

namespace mail {

// Views are valid only during the call that gets them. Names are in lower case; references are resolved.
struct HtmlAttribute {
  std::string_view name;
  std::string_view value;
  bool is_cut = false;  // The value is longer than HtmlTokenizer keeps.
};

struct HtmlElement {
  std::string_view name;
  std::span<const HtmlAttribute> attributes;
  bool is_visible = true;
};

class HtmlVisitor {
 public:
  virtual ~HtmlVisitor() = default;
  // For elements that are written in the markup. Each also ends, though not always in reverse order: a formatting
  // element such as <a> lasts as long as a browser applies it. <html>, <head> and <body> end at once.
  virtual void OnStart(const HtmlElement& element) = 0;
  virtual void OnEnd(std::string_view name) = 0;
  // In pieces, with a space wherever a block starts or ends. Within a piece, each run of white space is one space.
  // Scripts, style sheets and the title are left out. Text is invisible by its element's `style` or `hidden`
  // attribute; style sheets are not applied.
  virtual void OnText(std::string_view text, bool is_visible) = 0;
  // The text of a <script> element, in pieces.
  virtual void OnScript(std::string_view) {}
  // The markup is nested too deeply to follow. From here on each element ends at once, and all text counts as visible.
  virtual void OnTooDeep() {}
};

// Reads a document of any size that comes in pieces. The cuts change only how the text is divided among the calls.
// Never fails, and takes linear time for any input. Memory: 256 KiB, a copy of one piece, and a `data:` URL.
class HtmlReader {
 public:
  // The visitor must outlive the reader.
  explicit HtmlReader(HtmlVisitor* visitor);
  ~HtmlReader();
  HtmlReader(const HtmlReader&) = delete;
  HtmlReader& operator=(const HtmlReader&) = delete;

  // Whole characters of UTF-8, whatever the document says of itself.
  void Add(std::string_view html);
  // Once.
  void Finish();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// The same for a document that is in memory.
void ReadHtml(std::string_view html, HtmlVisitor* visitor);

}  // namespace mail
