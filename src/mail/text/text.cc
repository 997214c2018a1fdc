#include "mail/text/text.h"

#include <algorithm>
#include <cstring>
#include <memory>

#include "base/format.h"
#include "mail/ascii.h"
#include "mail/gmime.h"
#include "mail/header/header.h"
#include "mail/header/parameters.h"
#include "mail/mime/transfer_decoder.h"
#include "mail/text/charset.h"
#include "mail/text/part_charset.h"
#include "mail/text/search_text.h"

namespace mail {
namespace {

// GMime joins neighbouring encoded words before it decodes them, and then stops at the first padding of base64, which
// would cut the text short. So those words are rewritten in the Q encoding, and they are still joined.
std::string WithoutBase64Words(std::string_view line);
bool IsFoldedIn(std::string_view folded_haystack, std::string_view folded_needle);

}  // namespace

std::string DecodeHeaderText(std::string_view body, const TextLimits& limits) {
  std::string line = Unfold(body.substr(0, limits.header_bytes_max));
  if (!line.contains("=?")) return ToUtf8(line, "");
  const std::size_t padding = line.find("=?=");
  if (padding != std::string::npos && line.find("=?", padding + 2) != std::string::npos)
    line = WithoutBase64Words(line);
  SetUpGMime();
  const std::unique_ptr<char, decltype(&g_free)> decoded(g_mime_utils_header_decode_text(nullptr, line.c_str()),
                                                         g_free);
  return decoded == nullptr ? ToUtf8(line, "") : ToUtf8(decoded.get(), "utf-8");
}

std::string DecodeFieldText(const HeaderField& field) {
  std::string text = std::string(field.name) + ": " + DecodeHeaderText(field.body);
  const bool has_parameters =
      EqualsIgnoreCase(field.name, "Content-Type") || EqualsIgnoreCase(field.name, "Content-Disposition");
  if (!has_parameters || !field.body.contains('*')) return text;
  const std::string_view body = field.body.substr(0, TextLimits().header_bytes_max);
  const ParameterizedValue parsed = ParseParameterized(body, MimeLimits().parameters_max);
  for (const auto& [name, value] : parsed.parameters)
    text.append("; ").append(name).append("=").append(DecodeHeaderText(value));
  return text;
}

bool IsHtml(const MimePart& part) {
  return (part.type == "text" && part.subtype == "html") || (part.type == "application" && part.subtype == "xhtml+xml");
}

std::string DecodePartText(std::string_view message, const MimePart& part, const TextLimits& limits) {
  if (!part.children.empty()) return {};
  const std::string_view body =
      message.substr(part.body.offset, std::min<std::size_t>(part.body.size, limits.part_bytes_max));
  PartTextDecoder decoder(part);
  std::string text = decoder.Add(body);
  text.append(decoder.Finish());
  return text;
}

std::string DecodePartBytes(std::string_view message, const MimePart& part) {
  return TransferDecoder(part.transfer_encoding).Add(message.substr(part.body.offset, part.body.size));
}

struct PartTextDecoder::State {
  TransferDecoder transfer;
  PartConverter charset;
};

PartTextDecoder::PartTextDecoder(const MimePart& part)
    : state_(new State{TransferDecoder(part.transfer_encoding),
                       PartConverter(ValueOfParameter(part.parameters, "charset"), IsHtml(part))}) {}

PartTextDecoder::~PartTextDecoder() = default;

std::string PartTextDecoder::Add(std::string_view body) {
  return state_->charset.Add(state_->transfer.Add(body));
}

std::string PartTextDecoder::Finish() {
  return state_->charset.Finish();
}

bool ContainsText(std::string_view haystack, std::string_view needle) {
  return TextSearch(needle).Matches(haystack);
}

TextSearch::TextSearch(std::string_view needle) : folded_needle_(FoldForSearch(needle)) {}

bool TextSearch::Matches(std::string_view haystack) const {
  return MatchesFolded(FoldForSearch(haystack));
}

bool TextSearch::MatchesFolded(std::string_view folded) const {
  return folded_needle_.empty() || IsFoldedIn(folded, folded_needle_);
}

namespace {

std::string WithoutBase64Words(std::string_view line) {
  std::string rewritten;
  for (std::size_t begin = line.find("=?"); begin != std::string_view::npos; begin = line.find("=?")) {
    // =?charset?B?text?=
    const std::size_t encoding = std::min(line.find('?', begin + 2), line.size());
    const bool is_base64 = EqualsIgnoreCase(line.substr(encoding, 3), "?b?");
    const std::size_t end = is_base64 ? line.find('?', encoding + 3) : std::string_view::npos;
    if (end == std::string_view::npos || line.substr(end, 2) != "?=") {
      rewritten += line.substr(0, begin + 2);
      line.remove_prefix(begin + 2);
      continue;
    }
    const std::string bytes = TransferDecoder("base64").Add(line.substr(encoding + 3, end - encoding - 3));
    rewritten.append(line.substr(0, encoding)).append("?q?");
    for (const char byte : bytes) base::AppendFormat(&rewritten, "={:02X}", static_cast<unsigned char>(byte));
    rewritten += "?=";
    line.remove_prefix(end + 2);
  }
  return rewritten += line;
}

// memmem and not string_view::find: glibc's is linear, find is quadratic on a needle such as "aaaa...b".
bool IsFoldedIn(std::string_view folded_haystack, std::string_view folded_needle) {
  return memmem(folded_haystack.data(), folded_haystack.size(), folded_needle.data(), folded_needle.size()) != nullptr;
}

}  // namespace
}  // namespace mail
