// Excerpt: what the tests of a script see of a message of any size.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "mail/mime/entity_walk.h"
#include "sieve/limits.h"

namespace sieve {

// It has the first kMessageBytesMax as they are. Of the rest it has the header and the start of each part, and the
// parts that are text, so that a large attachment does not hide what follows it. It is a message with the same
// structure.
class Excerpt {
 public:
  // The next bytes of the message.
  void Add(std::string_view bytes);
  // Once.
  std::string Finish();

 private:
  static constexpr std::size_t kPartStartBytes = 1u << 10;

  void Take(const mail::LinePiece& piece);
  // Null: the piece is left out.
  std::size_t* AllowanceOf(mail::EntityWalk::Place place);

  mail::LineCutter lines_;
  mail::EntityWalk walk_{{}, mail::EntityWalk::GlobalMessage::kIsEntered};
  std::string text_;
  std::size_t body_bytes_ = 0;  // Of the current part, so far.
  // How much more may be kept. The piece that uses one up is kept whole.
  std::size_t for_first_bytes_ = kMessageBytesMax;
  std::size_t for_headers_ = 4u << 20;
  std::size_t for_texts_ = 4u << 20;
  std::size_t for_part_starts_ = 1u << 20;
};

}  // namespace sieve
