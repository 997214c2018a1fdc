#include "filter/decoder/documents/zipped_document.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/html/html_tokenizer.h"
#include "mail/text/charset.h"
#include "mail/xml.h"

namespace filter::decoder {
namespace {

// A kind of part with text in Office Open XML. Its content type identifies it, since a writer may choose any name.
struct TextPartKind {
  std::string_view type_ending;
  std::string_view usual_prefix;  // Of its name. A truncated file may have lost its content types.
};

// What matters most comes first, because the text may be cut. Slide masters and layouts have only prompts for the
// author.
constexpr auto kTextPartKinds = std::to_array<TextPartKind>({
    {".main+xml", "word/document"},
    {".header+xml", "word/header"},
    {".footer+xml", "word/footer"},
    {".footnotes+xml", "word/footnotes"},
    {".endnotes+xml", "word/endnotes"},
    {"wordprocessingml.comments+xml", "word/comments"},
    {".sharedstrings+xml", "xl/sharedstrings"},
    {"spreadsheetml.comments+xml", "xl/comments"},
    {".drawing+xml", "xl/drawings/drawing"},
    {".worksheet+xml", "xl/worksheets/"},
    {".slide+xml", "ppt/slides/"},
    {".notesslide+xml", "ppt/notesslides/"},
    {".comments+xml", "ppt/comments/"},
    {".diagramdata+xml", "word/diagrams/data"},
    {".chart+xml", "word/charts/chart"},
});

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

using Parts = std::vector<const UnzippedFile*>;

const UnzippedFile* FindPart(std::span<const UnzippedFile> files, std::string_view name);
Parts FindOfficeXmlParts(std::span<const UnzippedFile> files);
TextOutcome ReadParts(const Parts& parts, bool is_open_document, TextCollector* text);

}  // namespace

std::optional<TextOutcome> ReadZippedDocument(std::span<const UnzippedFile> files, TextCollector* text) {
  const UnzippedFile* const content = FindPart(files, "content.xml");
  const UnzippedFile* const manifest = FindPart(files, "META-INF/manifest.xml");
  if (content != nullptr && (manifest != nullptr || FindPart(files, "mimetype") != nullptr)) {
    // OpenDocument encrypts each part and says so in its manifest. Encrypted Office Open XML is a compound file.
    if (manifest != nullptr && manifest->bytes.contains(":encryption-data")) return TextOutcome::kEncrypted;
    const UnzippedFile* const styles = FindPart(files, "styles.xml");
    return ReadParts(styles == nullptr ? Parts{content} : Parts{content, styles}, /*is_open_document=*/true, text);
  }
  const Parts parts = FindOfficeXmlParts(files);
  if (parts.empty()) return std::nullopt;
  const TextOutcome outcome = ReadParts(parts, /*is_open_document=*/false, text);
  // The cells of an .xlsb file are not XML.
  return FindPart(files, "xl/workbook.bin") == nullptr ? outcome : std::max(outcome, TextOutcome::kUnreadable);
}

namespace {

const UnzippedFile* FindPart(std::span<const UnzippedFile> files, std::string_view name) {
  const auto has_name = [name](const UnzippedFile& file) { return mail::EqualsIgnoreCase(file.name, name); };
  const auto found = std::ranges::find_if(files, has_name);
  return found == files.end() ? nullptr : &*found;
}

// Returns the content types in lower case, by "/" and the name of a part, or by an ending (ECMA-376 part 2, §10.1.2.2).
std::map<std::string, std::string> ReadContentTypes(std::span<const UnzippedFile> files) {
  std::map<std::string, std::string> types;
  const UnzippedFile* const part = FindPart(files, "[Content_Types].xml");
  const std::optional<mail::XmlElement> root = part == nullptr ? std::nullopt : mail::ParseXml(part->bytes);
  if (!root) return types;
  for (const mail::XmlElement& row : root->children) {
    const std::string_view key = row.FindAttribute(row.name == "Default" ? "Extension" : "PartName").value_or("");
    types[mail::LowerAscii(key)] = mail::LowerAscii(row.FindAttribute("ContentType").value_or(""));
  }
  return types;
}

Parts FindOfficeXmlParts(std::span<const UnzippedFile> files) {
  const std::map<std::string, std::string> types = ReadContentTypes(files);
  std::multimap<const TextPartKind*, const UnzippedFile*> by_kind;
  for (const UnzippedFile& file : files) {
    const std::string name = mail::LowerAscii(file.name);
    auto type = types.find('/' + name);
    if (type == types.end()) type = types.find(name.substr(name.rfind('.') + 1));
    const auto is_of_kind = [&](const TextPartKind& kind) {
      return (type != types.end() && type->second.ends_with(kind.type_ending)) ||
             (name.starts_with(kind.usual_prefix) && name.ends_with(".xml"));
    };
    const auto* const kind = std::ranges::find_if(kTextPartKinds, is_of_kind);
    if (kind != kTextPartKinds.end()) by_kind.emplace(kind, &file);
  }
  Parts parts;
  for (const auto& [kind, file] : by_kind) parts.push_back(file);
  return parts;
}

TextOutcome ReadParts(const Parts& parts, bool is_open_document, TextCollector* text) {
  TextOutcome outcome = TextOutcome::kExtracted;
  for (const UnzippedFile* part : parts) {
    PartReader reader(is_open_document, text);
    mail::HtmlTokenizer tokenizer(&reader);
    const bool is_utf16 = part->bytes.starts_with("\xff\xfe") || part->bytes.starts_with("\xfe\xff");
    tokenizer.Add(is_utf16 ? std::string_view(mail::ToUtf8(part->bytes, "utf-16")) : part->bytes);
    tokenizer.Finish();
    text->EndWord();
    if (text->is_full()) return TextOutcome::kCut;
    const bool is_damaged = part->outcome == TextOutcome::kExtracted && !reader.is_complete();
    outcome = std::max(outcome, is_damaged ? TextOutcome::kUnreadable : part->outcome);
  }
  return outcome;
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
