#include "filter/sender/dkim/signature_canonical.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>

#include "mail/ascii.h"
#include "mail/byte_search.h"

namespace filter::sender {
namespace {

using mail::IsBlank;

constexpr std::string_view kLineEnd = "\r\n";

void AppendRelaxedField(std::string_view raw, std::string* out);
std::string_view WithoutLineEnd(std::string_view raw);
// How many bytes of CR LF CR LF ... stand at the end; the last one may be a CR.
std::size_t LineEndBytes(std::string_view text);
// Writes `text` with its white space reduced, at most one byte more than it has, and returns the end of that.
char* Relax(std::string_view text, bool* after_space, char* out);

}  // namespace

void AppendField(Canonical form, std::string_view raw, std::string* out) {
  if (form == Canonical::kRelaxed) {
    AppendRelaxedField(raw, out);
  } else {
    out->append(WithoutLineEnd(raw));
  }
  out->append(kLineEnd);
}

void LastLines::Append(std::string_view piece, const CanonicalSink& sink) {
  std::size_t at = 0;
  while (at < piece.size() && piece[at] == kLineEnd[held_bytes_ % 2]) {
    ++held_bytes_;
    ++at;
  }
  if (at == piece.size()) return;
  GiveHeld(sink);
  piece.remove_prefix(at);
  held_bytes_ = LineEndBytes(piece);
  piece.remove_suffix(held_bytes_);
  if (piece.empty()) return;
  has_text_ = true;
  sink(piece);
}

bool LastLines::Finish(const CanonicalSink& sink) {
  // A CR alone at the end ends no line.
  if (held_bytes_ % 2 != 0) GiveHeld(sink);
  const bool has_text = has_text_;
  *this = {};
  return has_text;
}

void LastLines::GiveHeld(const CanonicalSink& sink) {
  static constexpr std::string_view kLineEnds = "\r\n\r\n\r\n\r\n\r\n\r\n\r\n\r\n\r\n\r\n\r\n\r\n\r\n\r\n\r\n\r\n";
  has_text_ = has_text_ || held_bytes_ > 0;
  for (; held_bytes_ > kLineEnds.size(); held_bytes_ -= kLineEnds.size()) sink(kLineEnds);
  if (held_bytes_ > 0) sink(kLineEnds.substr(0, held_bytes_));
  held_bytes_ = 0;
}

void SimpleBody::Finish(const CanonicalSink& sink) {
  lines_.Finish(sink);
  sink(kLineEnd);
}

// Indented HTML changes in every line, so the result is gathered here and not handed on in bits.
void RelaxedBody::Append(std::string_view piece, const CanonicalSink& sink) {
  constexpr std::size_t kSliceBytes = 8u << 10;
  std::array<char, kSliceBytes + 1> relaxed;
  for (std::size_t at = 0; at < piece.size(); at += kSliceBytes) {
    const char* const end = Relax(piece.substr(at, kSliceBytes), &after_space_, relaxed.data());
    lines_.Append({relaxed.data(), end}, sink);
  }
}

void RelaxedBody::Finish(const CanonicalSink& sink) {
  after_space_ = false;
  if (lines_.Finish(sink)) sink(kLineEnd);
}

namespace {

void AppendRelaxedField(std::string_view raw, std::string* out) {
  const std::size_t colon = std::min(raw.find(':'), raw.size());
  for (const char c : mail::Trim(raw.substr(0, colon))) out->push_back(mail::LowerAscii(c));
  out->push_back(':');
  std::string_view body = mail::Trim(raw.substr(std::min(colon + 1, raw.size())));
  while (!body.empty()) {
    const auto word = std::ranges::find_if(body, mail::IsSpace);
    out->append(body.begin(), word);
    if (word == body.end()) return;
    out->push_back(' ');
    body = {std::find_if_not(word, body.end(), mail::IsSpace), body.end()};
  }
}

std::string_view WithoutLineEnd(std::string_view raw) {
  if (raw.ends_with('\n')) raw.remove_suffix(1);
  if (raw.ends_with('\r')) raw.remove_suffix(1);
  return raw;
}

std::size_t LineEndBytes(std::string_view text) {
  std::size_t bytes = text.ends_with('\r') ? 1 : 0;
  while (text.substr(0, text.size() - bytes).ends_with(kLineEnd)) bytes += kLineEnd.size();
  return bytes;
}

// Whether relaxed form keeps the white space at `at`: one space with something visible behind it.
bool IsOddSpace(const char* at) {
  return (at[0] == '\t') | ((at[0] == ' ') & ((at[1] == ' ') | (at[1] == '\t') | (at[1] == '\r')));
}

// Copies `text` up to the first white space that relaxed form changes, or that its end leaves open. Returns the size of
// that. `out` has room for all of `text`.
std::size_t CopyToOddSpace(std::string_view text, char* out) {
  using mail::IsAnyOf;
  std::size_t at = 0;
  for (; at + sizeof(__m128i) < text.size(); at += sizeof(__m128i)) {
    const __m128i bytes = mail::LoadSixteen(text.data() + at);
    std::memcpy(out + at, &bytes, sizeof(bytes));
    const __m128i is_followed = IsAnyOf<' ', '\t', '\r'>(mail::LoadSixteen(text.data() + at + 1));
    const auto odd =
        static_cast<unsigned>(_mm_movemask_epi8(IsAnyOf<'\t'>(bytes) | (IsAnyOf<' '>(bytes) & is_followed)));
    if (odd != 0) return at + static_cast<std::size_t>(std::countr_zero(odd));
  }
  for (; at < text.size() && !(at + 1 < text.size() ? IsOddSpace(text.data() + at) : IsBlank(text[at])); ++at) {
    out[at] = text[at];
  }
  return at;
}

char* Relax(std::string_view text, bool* after_space, char* out) {
  while (!text.empty()) {
    if (!*after_space) {
      const std::size_t size = CopyToOddSpace(text, out);
      out += size;
      text.remove_prefix(size);
    }
    const std::size_t blanks =
        mail::FindFirst(text, [](__m128i bytes, __m128i) { return ~mail::IsAnyOf<' ', '\t'>(bytes); });
    *after_space = *after_space || blanks > 0;
    text.remove_prefix(blanks);
    if (text.empty()) break;
    if (*after_space && text.front() != '\r') *out++ = ' ';
    *after_space = false;
  }
  return out;
}

}  // namespace
}  // namespace filter::sender
