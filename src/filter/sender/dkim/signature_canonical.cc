#include "filter/sender/dkim/signature_canonical.h"

#include <algorithm>
#include <array>
#include <bit>

#include "base/simd.h"
#include "mail/ascii.h"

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

// A bit for each of 16 bytes: whether it is `byte`.
unsigned Matches(const char* bytes, char byte) {
  const __m128i block = _mm_loadu_si128(reinterpret_cast<const __m128i*>(bytes));
  return static_cast<unsigned>(_mm_movemask_epi8(_mm_cmpeq_epi8(block, _mm_set1_epi8(byte))));
}

// Where the first white space begins that relaxed form changes, or that the end of `text` leaves open.
std::size_t FindOddSpace(std::string_view text) {
  constexpr std::size_t kBlock = sizeof(__m128i);
  std::size_t at = 0;
  for (; at + kBlock < text.size(); at += kBlock) {
    const char* const here = text.data() + at;
    const unsigned is_followed = Matches(here + 1, ' ') | Matches(here + 1, '\t') | Matches(here + 1, '\r');
    const unsigned odd = Matches(here, '\t') | (Matches(here, ' ') & is_followed);
    if (odd != 0) return at + static_cast<std::size_t>(std::countr_zero(odd));
  }
  while (at + 1 < text.size() && !IsOddSpace(text.data() + at)) ++at;
  return at + 1 == text.size() && !IsBlank(text.back()) ? text.size() : at;
}

char* Relax(std::string_view text, bool* after_space, char* out) {
  while (!text.empty()) {
    if (!*after_space) {
      const std::size_t size = FindOddSpace(text);
      out = std::copy_n(text.data(), size, out);
      text.remove_prefix(size);
    }
    const auto visible = std::ranges::find_if_not(text, [](char byte) { return IsBlank(byte); });
    *after_space = *after_space || visible != text.begin();
    if (visible == text.end()) break;
    if (*after_space && *visible != '\r') *out++ = ' ';
    *after_space = false;
    text = {visible, text.end()};
  }
  return out;
}

}  // namespace
}  // namespace filter::sender
