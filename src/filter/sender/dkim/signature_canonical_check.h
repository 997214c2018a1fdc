// What must hold of every canonical body, for tests and the fuzz target: it is what a plain reading of RFC 6376 §3.4
// gives, however the body is cut.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "base/check.h"
#include "base/random.h"
#include "filter/sender/dkim/signature_canonical.h"
#include "mail/ascii.h"

namespace filter::sender {

template <class Body>
std::string CanonicalOf(std::string_view text, std::size_t piece_bytes) {
  Body body;
  std::string out;
  const CanonicalSink sink = [&out](std::string_view piece) { out.append(piece); };
  for (; !text.empty(); text.remove_prefix(std::min(piece_bytes, text.size()))) {
    body.Append(text.substr(0, piece_bytes), sink);
  }
  body.Finish(sink);
  return out;
}

// Line by line.
inline std::string PlainCanonical(std::string_view text, bool is_relaxed) {
  std::string out;
  while (!text.empty()) {
    const std::size_t end = text.find("\r\n");
    std::string line(text.substr(0, end));
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 2);
    if (is_relaxed) {
      std::ranges::replace(line, '\t', ' ');
      const auto twice = std::ranges::unique(line, [](char a, char b) { return a == ' ' && b == ' '; });
      line.erase(twice.begin(), twice.end());
      if (line.ends_with(' ')) line.pop_back();
    }
    out += line + "\r\n";
  }
  while (out.ends_with("\r\n")) out.resize(out.size() - 2);
  if (!out.empty() || !is_relaxed) out += "\r\n";
  return out;
}

// `body` has CR and LF only together.
inline void CheckCanonicalBody(std::string_view body, std::size_t piece_bytes) {
  CHECK(CanonicalOf<SimpleBody>(body, piece_bytes) == PlainCanonical(body, false));
  CHECK(CanonicalOf<RelaxedBody>(body, piece_bytes) == PlainCanonical(body, true));
}

inline std::string RandomBody(base::Random* random) {
  constexpr std::string_view kPieces[] = {"\r\n", "\r\n", " ", " ", "\t", "word", "a longer run of text without more",
                                          "."};
  std::string body;
  for (std::uint64_t left = random->Below(60); left > 0; --left) body += kPieces[random->Below(std::size(kPieces))];
  return body;
}

}  // namespace filter::sender
