// Canonicalisation (RFC 6376 §3.4): the forms of a mail that signatures are made of. Pure.
//
// Lines end with CRLF, as in all stored mail: CR and LF that stand alone have no meaning here.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace filter::sender {

enum class Canonical : std::uint8_t {
  kSimple,   // As it is, but for empty lines at the end of the body.
  kRelaxed,  // Each run of white space counts as one space; lines have none at their end.
};

// Appends a header field with its line end (RFC 6376 §3.4.1, §3.4.2). `raw` has its folds, with or without a line end.
void AppendField(Canonical form, std::string_view raw, std::string* out);

// Takes a canonical form as it comes, in pieces of any size that hold during the call only.
using CanonicalSink = std::function<void(std::string_view)>;

// A body without its last line ends, however many: those that it holds back are a number, not bytes.
class LastLines {
 public:
  void Append(std::string_view piece, const CanonicalSink& sink);
  // Makes ready for another body. False: nothing but line ends has come.
  bool Finish(const CanonicalSink& sink);

 private:
  void GiveHeld(const CanonicalSink& sink);

  std::size_t held_bytes_ = 0;  // Of CR LF CR LF ...; with an odd number the last one is CR.
  bool has_text_ = false;
};

// Both are fed a body in pieces, however it is cut. Finish() gives the rest, and makes ready for another body.
// Memory: none beside themselves.

// RFC 6376 §3.4.3.
class SimpleBody {
 public:
  void Append(std::string_view piece, const CanonicalSink& sink) { lines_.Append(piece, sink); }
  void Finish(const CanonicalSink& sink);

 private:
  LastLines lines_;
};

// RFC 6376 §3.4.4.
class RelaxedBody {
 public:
  void Append(std::string_view piece, const CanonicalSink& sink);
  void Finish(const CanonicalSink& sink);

 private:
  LastLines lines_;
  bool after_space_ = false;  // White space that nothing has followed yet.
};

}  // namespace filter::sender
