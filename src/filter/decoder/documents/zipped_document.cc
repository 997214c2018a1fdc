#include "filter/decoder/documents/zipped_document.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/html/html_tokenizer.h"
#include "mail/text/charset.h"

namespace filter::decoder {
namespace {

// How the names of the parts with text begin. The standard allows other names, but the writers all use these. What
// matters most comes first, because the text may be cut. Slide masters and layouts have only prompts for the author.
constexpr auto kTextPartPrefixes = std::to_array<std::string_view>(
    {"word/document",       "word/header",        "word/footer",       "word/footnotes",   "word/endnotes",
     "word/comments",       "word/diagrams/data", "word/charts/chart", "xl/sharedstrings", "xl/comments",
     "xl/drawings/drawing", "xl/worksheets/",     "ppt/presentation",  "ppt/slides/",      "ppt/notesslides/",
     "ppt/comments/",       "ppt/diagrams/data",  "ppt/charts/chart",  "content.xml",      "styles.xml"});

// Reads one XML part. mail::ParseXml() would build a tree of 50 times the size, and gives nothing for a truncated part.
// The tokenizer of HTML has neither fault, and knows no DOCTYPE whose entities could expand.
class PartReader final : public mail::HtmlTokenSink {
 public:
  PartReader(bool is_open_document, TextCollector* text) : is_open_document_(is_open_document), text_(text) {}

  mail::HtmlContent OnStartTag(const mail::HtmlStartTag& tag) override;
  void OnEndTag(std::string_view name) override;
  void OnCharacters(std::string_view characters) override;
  bool IsInForeignElement() const override { return true; }

  bool is_complete() const { return has_root_ && open_.size() == 1; }

 private:
  // What the characters in an element are.
  enum class Content : std::uint8_t { kNothing, kText, kValue, kPageHeader, kSkipped };

  Content ContentOf(std::string_view name) const;
  void AddHeldText(Content content);

  bool is_open_document_;
  TextCollector* text_;
  std::vector<Content> open_{Content::kNothing};  // Of the part itself, and then of each open element.
  bool has_root_ = false;
  std::string cell_type_;  // Of the last cell of a worksheet.
  std::string held_;       // The characters of the open kValue or kPageHeader.
};

std::vector<const ArchivedFile*> FindTextParts(const Archive& archive);
bool IsEncrypted(const Archive& archive);

}  // namespace

TextOutcome ReadZippedDocument(const Archive& archive, TextCollector* text) {
  if (IsEncrypted(archive)) return TextOutcome::kEncrypted;
  const std::vector<const ArchivedFile*> parts = FindTextParts(archive);
  bool is_readable = !parts.empty();
  std::size_t bytes_left = kUnpackedXmlBytesMax;
  for (const ArchivedFile* part : parts) {
    std::string xml = Unpack(*part, bytes_left);
    bytes_left -= xml.size();
    if (xml.starts_with("\xff\xfe") || xml.starts_with("\xfe\xff")) xml = mail::ToUtf8(xml, "utf-16");
    // Only OpenDocument has these parts outside of a folder.
    PartReader reader(part->name.find_first_of("/\\") == std::string_view::npos, text);
    mail::HtmlTokenizer tokenizer(&reader);
    tokenizer.Add(xml);
    tokenizer.Finish();
    text->EndWord();
    if (text->is_full()) return TextOutcome::kCut;
    if (bytes_left == 0) return TextOutcome::kTooLarge;
    is_readable = is_readable && reader.is_complete();
  }
  return is_readable ? TextOutcome::kExtracted : TextOutcome::kUnreadable;
}

namespace {

std::vector<const ArchivedFile*> FindTextParts(const Archive& archive) {
  std::vector<const ArchivedFile*> parts;
  for (const std::string_view prefix : kTextPartPrefixes) {
    for (const ArchivedFile& file : archive.files) {
      std::string name = mail::LowerAscii(file.name);
      std::ranges::replace(name, '\\', '/');  // Some libraries for Windows write these.
      if (name.starts_with(prefix) && name.ends_with(".xml")) parts.push_back(&file);
    }
  }
  return parts;
}

// OpenDocument encrypts each part and says so in its manifest. Encrypted Office Open XML is a compound file.
bool IsEncrypted(const Archive& archive) {
  constexpr std::size_t kManifestBytesMax = 1u << 20;
  if (std::ranges::any_of(archive.files, &ArchivedFile::is_encrypted)) return true;
  const auto manifest = std::ranges::find(archive.files, "META-INF/manifest.xml", &ArchivedFile::name);
  return manifest != archive.files.end() && Unpack(*manifest, kManifestBytesMax).contains(":encryption-data");
}

// The prefix of a namespace is the writer's choice. The tokenizer has put the name in lower case.
std::string_view LocalNameOf(std::string_view name) {
  return name.substr(name.find(':') + 1);
}

bool IsOneOf(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::find(names, name) != names.end();
}

// All other elements may stand within a word, such as runs, spans, bookmarks and marks of the spelling checker.
bool SeparatesWords(std::string_view name) {
  return IsOneOf(name, {"p", "h", "br", "cr", "tab", "ptab", "s", "line-break", "c", "si", "text", "frame", "desc"});
}

mail::HtmlContent PartReader::OnStartTag(const mail::HtmlStartTag& tag) {
  const std::string_view name = LocalNameOf(tag.name);
  has_root_ = true;
  open_.push_back(ContentOf(name));
  if (open_.back() != Content::kSkipped) {
    if (SeparatesWords(name)) text_->EndWord();
    if (name == "nobreakhyphen") text_->Add("-");
  }
  if (name == "c") {
    const auto type = std::ranges::find(tag.attributes, "t", &mail::HtmlAttribute::name);
    cell_type_ = type == tag.attributes.end() ? "" : type->value;
  }
  if (tag.closes_itself) open_.pop_back();
  return mail::HtmlContent::kMarkup;
}

PartReader::Content PartReader::ContentOf(std::string_view name) const {
  const Content outer = open_.back();
  if (outer == Content::kSkipped) return outer;
  if (is_open_document_) {
    // These hold deleted text, the mark of a footnote, and a picture.
    if (IsOneOf(name, {"tracked-changes", "note-citation", "binary-data"})) return Content::kSkipped;
    if (name == "annotation") return Content::kNothing;  // It begins with its author and its date.
    return name == "p" || name == "h" ? Content::kText : outer;
  }
  // These repeat other text: for older programs, at its place before a move, and as its pronunciation.
  if (IsOneOf(name, {"fallback", "movefrom", "rph"})) return Content::kSkipped;
  if (name == "t" || name == "text") return Content::kText;
  // ECMA-376 part 1, §18.18.11: a cell of these types has the index of a shared string, a truth value or an error.
  if (name == "v") return IsOneOf(cell_type_, {"s", "b", "e"}) ? Content::kNothing : Content::kValue;
  const bool is_of_page = name.ends_with("header") || name.ends_with("footer");
  return is_of_page ? Content::kPageHeader : Content::kNothing;
}

void PartReader::OnEndTag(std::string_view name) {
  if (open_.size() == 1) return;
  if (!held_.empty()) AddHeldText(open_.back());
  if (open_.back() != Content::kSkipped && SeparatesWords(LocalNameOf(name))) text_->EndWord();
  open_.pop_back();
}

void PartReader::OnCharacters(std::string_view characters) {
  if (open_.back() == Content::kText) text_->Add(characters);
  if (open_.back() == Content::kValue || open_.back() == Content::kPageHeader) held_ += characters;
}

void PartReader::AddHeldText(Content content) {
  const std::optional<double> number = cell_type_ == "str" ? std::nullopt : base::ParseNumber<double>(held_);
  if (content == Content::kPageHeader) {
    text_->AddSheetHeader(held_);
  } else if (number) {
    text_->AddNumber(*number);
  } else {
    text_->AddWords(held_);
  }
  held_.clear();
}

}  // namespace
}  // namespace filter::decoder
