// HtmlTokenizer: cuts HTML into tags and text, as the tokenizer of the HTML Living Standard does (§13.2.5).
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "mail/html/html.h"

namespace mail {

struct HtmlStartTag {
  std::string_view name;
  std::span<const HtmlAttribute> attributes;
  bool closes_itself = false;  // "<br/>"
};

// What stands between a start tag and its end tag.
enum class HtmlContent : std::uint8_t {
  kMarkup,
  kText,     // With character references: RCDATA.
  kRawText,  // Without.
  kScript,
  kRest,  // Raw text that no end tag ends.
};

// Views are valid only during the call.
class HtmlTokenSink {
 public:
  virtual ~HtmlTokenSink() = default;
  virtual HtmlContent OnStartTag(const HtmlStartTag& tag) = 0;
  virtual void OnEndTag(std::string_view name) = 0;
  // Never empty. Line ends and NUL bytes are as they were written.
  virtual void OnCharacters(std::string_view text) = 0;
  // Only SVG and MathML have CDATA sections.
  virtual bool IsInForeignElement() const = 0;
};

// The standard's machine takes one character at a time. This one has a state for each run of like characters, and
// finds the end of a run with vector instructions. Comments and document types are skipped and never held. A state
// that must look ahead, by 34 bytes at most, waits for the next piece.
class HtmlTokenizer {
 public:
  static constexpr std::size_t kNameBytesMax = 32;  // Longer names are cut.
  // The attributes that hold a URL or decide what is visible are always kept, and may be longer than the others.
  static constexpr std::size_t kOtherAttributesMax = 32;
  static constexpr std::size_t kKeyValueBytesMax = 16u << 10;
  static constexpr std::size_t kSourceBytesMax = 1u << 20;  // `src` may hold a whole image.
  static constexpr std::size_t kOtherValueBytesMax = 2u << 10;

  // The sink must outlive the tokenizer.
  explicit HtmlTokenizer(HtmlTokenSink* sink) : sink_(sink) {}

  void Add(std::string_view html);
  // Once. A tag that has not ended is dropped.
  void Finish();

  // While the sink gets a tag of a document that came in one piece: how far its two ends are from the document's end.
  std::size_t bytes_from_tag() const { return bytes_from_tag_; }
  std::size_t bytes_after_tag() const { return rest_.size(); }

 private:
  enum class State : std::uint8_t {
    kData,
    kRawText,
    kCdata,
    kComment,
    kBogusComment,
    kNumber,
    kTagName,
    kBeforeName,
    kName,
    kAfterName,
    kBeforeValue,
    kValue,
  };
  // In a script, "<!--" and then "<script" make the next "</script>" part of its text.
  enum class Escape : std::uint8_t { kNone, kOnce, kTwice };
  // Places in tag_. The value follows the name.
  struct Attribute {
    std::size_t begin = 0;
    std::size_t value_begin = 0;
    std::size_t end = 0;
    bool is_cut = false;
  };

  // Each reads from rest_, which is not empty. False: it must see more bytes first.
  bool Step();
  bool ReadData();
  bool ReadTagOpen();
  // Reads a whole tag without copying it. False: it is not a plain one, and nothing was read.
  bool ReadPlainTag();
  void ReadDeclarationOpen();
  bool ReadRawText();
  void ReadScriptMark();
  bool ReadCdata();
  bool ReadComment();
  void ReadBogusComment();
  bool ReadReference();
  void ReadNumber();
  void ReadTagName();
  bool ReadBeforeName();
  void ReadName();
  void ReadAfterName();
  void ReadBeforeValue();
  bool ReadValue();

  bool Lacks(std::size_t size) const { return rest_.size() < size && !is_at_end_; }
  std::string_view Take(std::size_t size);
  bool TakeIf(std::string_view prefix);
  // False: nothing is left.
  bool SkipSpace();
  // Whether rest_ begins with `open`, this name in any case, and something that ends a name.
  bool IsAtTag(std::string_view open, std::string_view name) const;

  void BeginTag(bool is_end_tag);
  // False: the name goes on in the next piece.
  bool AddToName(std::size_t size);
  void EndName();
  void AddToValue(std::string_view text);
  void AddToLongValue(std::string_view text);
  void EndTag(bool closes_itself);
  void EmitStartTag(std::string_view name, bool closes_itself);
  void EmitText(std::string_view text);
  void EmitReferenced(std::string_view text);

  HtmlTokenSink* sink_;
  std::string_view rest_;  // Of the piece that is being read.
  std::string held_;       // What was left of the piece before.
  bool is_at_end_ = false;
  std::size_t bytes_from_tag_ = 0;
  State state_ = State::kData;

  HtmlContent content_ = HtmlContent::kMarkup;
  std::string raw_element_;  // Whose end tag ends kRawText.
  Escape escape_ = Escape::kNone;

  State after_number_ = State::kData;
  std::uint32_t number_ = 0;
  std::uint32_t radix_ = 10;

  std::string tag_;  // Its name, and then its attributes.
  std::size_t tag_name_size_ = 0;
  bool is_end_tag_ = false;
  std::vector<Attribute> attributes_;
  std::vector<HtmlAttribute> attribute_views_;
  std::size_t name_begin_ = 0;     // Of the name that is being read.
  std::size_t value_end_max_ = 0;  // 0: the rest of the value that is being read is dropped.
  bool is_value_long_ = false;     // Its white space has been squeezed to make room.
  char quote_ = 0;                 // That ends the value; 0: it has none.
};

}  // namespace mail
