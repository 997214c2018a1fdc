#include "imap/proto/preview.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include "base/utf8.h"
#include "mail/html/html.h"
#include "mail/text/text.h"

namespace imap {
namespace {

class PreviewText {
 public:
  // Valid UTF-8.
  void Add(std::string_view text) {
    // Newsletters pad their preview with these: U+00A0, U+00AD, U+034F, U+2007, U+200B, U+200C and U+FEFF.
    constexpr std::array<std::string_view, 7> kPadding = {"\u00a0", "\u00ad", "\u034f", "\u2007",
                                                          "\u200b", "\u200c", "\ufeff"};
    while (!text.empty() && characters_ < kCharactersMax) {
      std::size_t size = 1;
      while (size < text.size() && (static_cast<unsigned char>(text[size]) & 0xc0) == 0x80) ++size;
      const std::string_view character = text.substr(0, size);
      text.remove_prefix(size);
      const bool is_space =
          static_cast<unsigned char>(character[0]) <= ' ' || std::ranges::find(kPadding, character) != kPadding.end();
      if (is_space && (text_.empty() || text_.ends_with(' '))) continue;
      text_ += is_space ? " " : character;
      ++characters_;
    }
  }

  bool is_full() const { return characters_ == kCharactersMax; }

  std::string Take() {
    if (text_.ends_with(' ')) text_.pop_back();
    return std::move(text_);
  }

 private:
  static constexpr std::size_t kCharactersMax = 200;  // RFC 8970 §3.3.

  std::string text_;
  std::size_t characters_ = 0;
};

class UnquotedHtml final : public mail::HtmlVisitor {
 public:
  explicit UnquotedHtml(PreviewText* preview) : preview_(preview) {}

  void OnStart(const mail::HtmlElement& element) override { quotes_ += element.name == "blockquote" ? 1 : 0; }
  void OnEnd(std::string_view name) override { quotes_ -= name == "blockquote" ? 1 : 0; }
  void OnText(std::string_view text, bool is_visible) override {
    if (is_visible && quotes_ == 0) preview_->Add(text);
  }

 private:
  PreviewText* preview_;
  int quotes_ = 0;
};

class UnquotedLines {
 public:
  explicit UnquotedLines(PreviewText* preview) : preview_(preview) {}

  void Add(std::string_view text) {
    while (!text.empty()) {
      const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
      if (at_line_start_) is_quoted_ = line.starts_with('>');
      if (!is_quoted_) preview_->Add(line);
      at_line_start_ = line.ends_with('\n');
      text.remove_prefix(line.size());
    }
  }

 private:
  PreviewText* preview_;
  bool at_line_start_ = true;
  bool is_quoted_ = false;
};

// Most of a long text is neither decoded nor parsed.
template <class Reader>
void ReadUntilFull(const mail::MimePart& part, std::string_view body, const PreviewText& preview, Reader* reader) {
  constexpr std::size_t kStepBytes = 2048;
  mail::PartTextDecoder decoder(part);
  for (std::size_t at = 0; at < body.size() && !preview.is_full(); at += kStepBytes) {
    reader->Add(decoder.Add(body.substr(at, kStepBytes)));
  }
  // The decoder may hold back several KiB. A character that is cut off becomes up to eight bytes as windows-1252.
  const std::string rest = decoder.Finish();
  const std::size_t doubtful_bytes = body.size() == part.body.size ? 0 : std::min<std::size_t>(rest.size(), 8);
  reader->Add(base::CutText(rest, rest.size() - doubtful_bytes));
}

}  // namespace

const mail::MimePart* PartForPreview(const mail::MimePart& root) {
  if (root.disposition == "attachment") return nullptr;
  if (root.type == "text") return root.subtype == "plain" || root.subtype == "html" ? &root : nullptr;
  if (!root.IsMultipart()) return nullptr;
  for (const mail::MimePart& child : root.children) {
    if (const mail::MimePart* const part = PartForPreview(child)) return part;
  }
  return nullptr;
}

std::string PreviewOf(const mail::MimePart& part, std::string_view body) {
  PreviewText preview;
  if (part.subtype == "html") {
    UnquotedHtml visitor(&preview);
    mail::HtmlReader reader(&visitor);
    ReadUntilFull(part, body, preview, &reader);
    reader.Finish();
  } else {
    UnquotedLines reader(&preview);
    ReadUntilFull(part, body, preview, &reader);
  }
  return preview.Take();
}

}  // namespace imap
