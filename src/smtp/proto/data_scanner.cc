#include "smtp/proto/data_scanner.h"

#include <algorithm>
#include <cstring>
#include <string_view>

#include "mail/byte_search.h"

namespace smtp {
namespace {

// Moves [from, to) down to `out` and returns the new end. Most mail has no stuffed dot: then nothing moves.
char* Keep(char* out, const char* from, const char* to) {
  const auto size = static_cast<std::size_t>(to - from);
  if (out != from) std::memmove(out, from, size);
  return out + size;
}

// Of the front of `text` that needs no decision. It ends before a bare LF or a line's leading dot, and behind a CR that
// no LF follows.
std::size_t SizeOfPlainLines(std::string_view text) {
  const std::size_t last = mail::FindFirst(text, [](__m128i bytes, __m128i next) {
    const __m128i is_half_a_line_end = mail::IsAnyOf<'\r'>(bytes) ^ mail::IsAnyOf<'\n'>(next);
    return is_half_a_line_end | (mail::IsAnyOf<'\n'>(bytes) & mail::IsAnyOf<'.'>(next));
  });
  return std::min(last + 1, text.size());
}

}  // namespace

DataScanner::Step DataScanner::Scan(std::span<char> bytes) {
  char* const begin = bytes.data();
  char* const end = begin + bytes.size();
  char* out = begin;
  char* in = begin;
  bool cr_before = false;
  while (in < end) {
    switch (state_) {
      case State::kLineStart:
        if (*in == '.' && framing_ == Framing::kDots) {
          ++in;  // Stuffing, or the final dot: not part of the mail either way.
          state_ = State::kAfterDot;
        } else {
          state_ = State::kInLine;
        }
        break;
      case State::kInLine: {
        const std::string_view lines(in, SizeOfPlainLines({in, end}));
        bare_ = bare_ || lines.starts_with('\n');  // The line goes on: a dot after a bare LF is no end.
        if (lines.ends_with('\r')) state_ = State::kAfterCr;
        if (lines.ends_with("\r\n")) state_ = State::kLineStart;
        char* const stop = in + lines.size();
        out = Keep(out, in, stop);
        in = stop;
        break;
      }
      case State::kAfterCr:
        if (*in == '\n') {
          out = Keep(out, in, in + 1);
          ++in;
          state_ = State::kLineStart;
        } else {
          bare_ = true;
          state_ = State::kInLine;
        }
        break;
      case State::kAfterDot:
        if (*in == '\r') {
          ++in;
          state_ = State::kAfterDotCr;
        } else {
          state_ = State::kInLine;
        }
        break;
      case State::kAfterDotCr:
        if (*in == '\n') {
          ++in;
          state_ = State::kLineStart;
          return {static_cast<std::size_t>(out - begin), static_cast<std::size_t>(in - begin), true, cr_before};
        }
        // "." CR and something else: the dot was stuffing and the CR a bare one, which is given back.
        if (in == begin) {
          cr_before = true;
        } else {
          *out++ = '\r';
        }
        bare_ = true;
        state_ = State::kInLine;
        break;
    }
  }
  return {static_cast<std::size_t>(out - begin), bytes.size(), false, cr_before};
}

}  // namespace smtp
