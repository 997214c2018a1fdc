#include "filter/sender/keys/key_rsa_numbers.h"

#include <bit>
#include <cstddef>

namespace filter::sender {
namespace {

constexpr char kInteger = 0x02;
constexpr char kBitString = 0x03;
constexpr char kSequence = 0x30;
// rsaEncryption, 1.2.840.113549.1.1.1, with its tag and length.
constexpr std::string_view kRsaEncryption("\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x01\x01", 11);

std::size_t ByteAsSize(char c) {
  return static_cast<unsigned char>(c);
}

// Takes the element with this tag off the begin of `in`, and returns its content.
std::optional<std::string_view> TakeElement(std::string_view* in, char tag) {
  if (in->size() < 2 || in->front() != tag) return std::nullopt;
  std::size_t size = ByteAsSize((*in)[1]);
  in->remove_prefix(2);
  if (size >= 0x80) {
    const std::size_t size_bytes = size - 0x80;
    if (size_bytes == 0 || size_bytes > 2 || size_bytes > in->size()) return std::nullopt;
    size = 0;
    for (std::size_t i = 0; i < size_bytes; ++i) size = size << 8 | ByteAsSize((*in)[i]);
    in->remove_prefix(size_bytes);
  }
  if (size > in->size()) return std::nullopt;
  const std::string_view content = in->substr(0, size);
  in->remove_prefix(size);
  return content;
}

// One above 0.
std::optional<std::string_view> TakeNumber(std::string_view* in) {
  auto number = TakeElement(in, kInteger);
  if (!number.has_value() || number->empty() || ByteAsSize(number->front()) >= 0x80) return std::nullopt;
  while (!number->empty() && number->front() == '\0') number->remove_prefix(1);
  return number->empty() ? std::nullopt : number;
}

// The RSAPublicKey in a SubjectPublicKeyInfo, whose content is `info`.
std::optional<std::string_view> KeyOfInfo(std::string_view info) {
  const auto algorithm = TakeElement(&info, kSequence);
  if (!algorithm.has_value() || !algorithm->starts_with(kRsaEncryption)) return std::nullopt;
  auto bits = TakeElement(&info, kBitString);
  // Before the bits stands how many of the last byte don't count.
  if (!bits.has_value() || !bits->starts_with('\0')) return std::nullopt;
  bits->remove_prefix(1);
  return TakeElement(&*bits, kSequence);
}

}  // namespace

std::optional<RsaNumbers> RsaNumbers::Parse(std::string_view der) {
  auto key = TakeElement(&der, kSequence);
  if (key.has_value() && key->starts_with(kSequence)) key = KeyOfInfo(*key);
  if (!key.has_value()) return std::nullopt;
  const auto modulus = TakeNumber(&*key);
  const auto exponent = TakeNumber(&*key);
  if (!modulus.has_value() || !exponent.has_value()) return std::nullopt;
  return RsaNumbers{.modulus = *modulus, .exponent = *exponent};
}

int BitsOf(std::string_view number) {
  return static_cast<int>(number.size() * 8) - std::countl_zero(static_cast<unsigned char>(number.front()));
}

}  // namespace filter::sender
