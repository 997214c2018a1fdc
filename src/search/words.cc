#include "search/words.h"

#include <algorithm>
#include <array>
#include <cstdint>

#include "base/utf8.h"

namespace search {
namespace {

enum class CharacterClass : std::uint8_t { kSeparator, kLetter, kPaired };

struct Character {
  CharacterClass kind = CharacterClass::kSeparator;
  std::size_t size = 1;
};

constexpr auto kIsAsciiLetterOrDigit = [] {
  std::array<bool, 256> table{};
  for (const char c : kAsciiWordCharacters) table[static_cast<unsigned char>(c)] = true;
  return table;
}();

// A byte that begins no valid character is a separator.
Character CharacterAt(std::string_view text, std::size_t position);

bool IsWithinWord(std::string_view text, std::size_t position) {
  if (position == 0 || position == text.size()) return false;
  std::size_t before = position - 1;
  while (before > 0 && position - before < 4 && (static_cast<unsigned char>(text[before]) & 0xC0) == 0x80) --before;
  return CharacterAt(text, before).kind == CharacterClass::kLetter &&
         CharacterAt(text, position).kind == CharacterClass::kLetter;
}

}  // namespace

std::optional<Word> WordReader::Next() {
  while (position_ < text_.size()) {
    const Character character = CharacterAt(text_, position_);
    if (character.kind == CharacterClass::kLetter) return TakeLetters();
    if (character.kind == CharacterClass::kPaired) return TakePair(character.size);
    position_ += character.size;
  }
  return std::nullopt;
}

Word WordReader::TakeLetters() {
  const std::size_t begin = position_;
  std::size_t end = begin;
  while (end < text_.size()) {
    const Character character = CharacterAt(text_, end);
    if (character.kind != CharacterClass::kLetter) break;
    end += character.size;
  }
  position_ = end;
  return {.text = text_.substr(begin, end - begin), .has_start = begin > 0, .has_end = end < text_.size()};
}

Word WordReader::TakePair(std::size_t first_size) {
  const auto paired_size_at = [this](std::size_t position) {
    const Character character = position < text_.size() ? CharacterAt(text_, position) : Character();
    return character.kind == CharacterClass::kPaired ? character.size : 0;
  };
  const std::size_t size = first_size + paired_size_at(position_ + first_size);
  const Word word{.text = text_.substr(position_, size)};
  // Pairs overlap, but the last character of a run needs no word of its own.
  position_ += paired_size_at(position_ + size) > 0 ? first_size : size;
  return word;
}

std::size_t FindWholeWords(std::string_view folded, std::string_view needle, std::size_t from) {
  std::size_t at = folded.find(needle, from);
  while (at != std::string_view::npos && (IsWithinWord(folded, at) || IsWithinWord(folded, at + needle.size())))
    at = folded.find(needle, at + 1);
  return at;
}

bool IsIrregular(std::string_view word) {
  constexpr std::size_t kAlwaysRegularBytes = 3;
  constexpr std::size_t kYearBytes = 4;
  constexpr std::size_t kWordBytesMax = 40;
  constexpr int kConsonantsMax = 4;
  if (word.size() <= kAlwaysRegularBytes) return false;
  if (word.size() > kWordBytesMax) return true;
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  int consonants = 0;
  for (const char c : word) {
    if (is_digit(c)) return word.size() > kYearBytes || !std::ranges::all_of(word, is_digit);
    const bool is_consonant = c >= 'b' && c <= 'z' && c != 'e' && c != 'i' && c != 'o' && c != 'u' && c != 'y';
    consonants = is_consonant ? consonants + 1 : 0;
    if (consonants > kConsonantsMax) return true;
  }
  return false;
}

namespace {

CharacterClass ClassOf(std::uint32_t code_point) {
  if (code_point < 0xC0) return CharacterClass::kSeparator;    // Latin-1's controls and punctuation.
  if (code_point < 0xE00) return CharacterClass::kLetter;      // From Latin to the scripts of India.
  if (code_point < 0x1E00) return CharacterClass::kPaired;     // Thai, Lao, Tibetan, Myanmar, Khmer and others.
  if (code_point < 0x2000) return CharacterClass::kLetter;     // More Latin and Greek.
  if (code_point < 0x2C00) return CharacterClass::kSeparator;  // Punctuation and symbols.
  const bool is_cjk_punctuation = code_point >= 0x3000 && code_point <= 0x3002;
  return is_cjk_punctuation ? CharacterClass::kSeparator : CharacterClass::kPaired;
}

Character WideCharacterAt(std::string_view text, std::size_t position) {
  const base::Utf8Character character = base::DecodeUtf8(text.substr(position));
  if (!character.is_valid) return {};
  return {.kind = ClassOf(character.code), .size = character.size_bytes};
}

Character CharacterAt(std::string_view text, std::size_t position) {
  const auto byte = static_cast<unsigned char>(text[position]);
  if (byte >= 0x80) [[unlikely]]
    return WideCharacterAt(text, position);
  return {.kind = kIsAsciiLetterOrDigit[byte] ? CharacterClass::kLetter : CharacterClass::kSeparator};
}

}  // namespace
}  // namespace search
