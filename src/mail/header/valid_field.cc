#include "mail/header/valid_field.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <memory>
#include <ranges>

#include <fmt/format.h>

#include "mail/address/address.h"
#include "mail/address/address_list.h"
#include "mail/ascii.h"
#include "mail/eight_bytes.h"
#include "mail/gmime.h"
#include "mail/header/lexer.h"
#include "mail/header/parameters.h"
#include "mail/long_line_watch.h"
#include "mail/mime/composer.h"
#include "mail/text/charset.h"
#include "mail/text/text.h"

namespace mail {
namespace {

constexpr TextLimits kWholeField{.header_bytes_max = std::numeric_limits<std::size_t>::max()};

enum class FieldSyntax : std::uint8_t {
  kText,        // Encoded words may stand anywhere.
  kAddresses,   // They may stand in names and comments.
  kParameters,  // RFC 2231 applies.
  kTokens,      // They may stand in comments only.
};

// Words and quoted strings of a structured field, and the special character or the comments that end them.
struct FieldRun {
  std::string_view raw{};
  std::string text{};      // `raw` without its quotes.
  std::string_view end{};  // Empty at the end of the field.
  bool is_name = false;    // The run belongs to a display name or to the name of a group.
};

FieldSyntax SyntaxOfField(std::string_view name);
// Returns the body in UTF-8, or nullopt if that would take a guess.
std::optional<std::string> FieldBodyInUtf8(std::string_view body, std::string_view charset);
// Returns `text`, which may have encoded words already, in ASCII. `encode` is one of GMime's two encoders.
std::string EncodeFieldWords(std::string_view text, decltype(&g_mime_utils_header_encode_text) encode);
std::optional<std::string> EncodeFieldParameters(const std::string& body);
// Encodes names, comments and domains, and puts a blank between the items of a list, where it can then be folded.
std::string EncodeStructuredField(std::string_view body, FieldSyntax syntax);
std::vector<FieldRun> SplitIntoFieldRuns(std::string_view body);

// Copies and frees a string that GMime has returned.
std::string TakeGMimeString(char* text) {
  const std::unique_ptr<char, decltype(&g_free)> owned(text, g_free);
  return text == nullptr ? "" : text;
}

}  // namespace

bool HasValidBytes(std::string_view lines, bool allows_utf8) {
  if (FindHighByte(lines) != lines.size() && !(allows_utf8 && IsValidUtf8(lines))) return false;
  constexpr std::size_t kWithLineEnd = kLineBytesMax + 2;
  while (lines.size() > kWithLineEnd) {
    const std::size_t newline = lines.rfind('\n', kWithLineEnd - 1);
    if (newline == std::string_view::npos) return false;
    lines.remove_prefix(newline + 1);
  }
  return true;
}

std::optional<std::string> RewriteField(const HeaderField& field, std::string_view charset) {
  // GMime takes quadratic time to decode encoded words that never end.
  constexpr std::size_t kDecodedBytesMax = 16u << 10;
  if (field.body.size() > kDecodedBytesMax && field.body.contains("=?")) return std::nullopt;
  const std::optional<std::string> utf8 = FieldBodyInUtf8(field.body, charset);
  if (!utf8 || field.name.empty()) return std::nullopt;
  SetUpGMime();
  const FieldSyntax syntax = SyntaxOfField(field.name);
  std::optional<std::string> body = Unfold(*utf8);
  if (syntax == FieldSyntax::kText) {
    body = EncodeFieldWords(*body, g_mime_utils_header_encode_text);
  } else if (syntax == FieldSyntax::kParameters) {
    body = EncodeFieldParameters(*body);
  } else {
    body = EncodeStructuredField(*body, syntax);
  }
  if (!body) return std::nullopt;
  const std::string line = fmt::format("{}: {}", field.name, Unfold(*body));
  std::string folded = WithCrlf(TakeGMimeString(g_mime_utils_unstructured_header_fold(nullptr, nullptr, line.c_str())));
  // An address that is not ASCII has no other form. The names around it are still worth encoding.
  const bool has_addresses = syntax == FieldSyntax::kAddresses;
  const std::optional<HeaderField> result = HeaderReader(folded).Next();
  if (!result || result->raw.size() != folded.size() || !HasValidBytes(folded, has_addresses)) return std::nullopt;
  if (has_addresses && ComparableAddresses(result->body) != ComparableAddresses(field.body)) return std::nullopt;
  return folded;
}

std::vector<std::string> ComparableAddresses(std::string_view body) {
  std::vector<std::string> addresses;
  for (const ListedAddress& listed : ParseAddressList(body, body.size() + 1)) {
    if (listed.host) {
      const std::string domain = CanonicalDomain(*listed.host, {.utf8 = true}).value_or(*listed.host);
      addresses.push_back(fmt::format("{}@{}", listed.mailbox.value_or(""), domain));
    } else {
      addresses.emplace_back(listed.IsGroupStart() ? ":" : ";");
    }
  }
  return addresses;
}

namespace {

FieldSyntax SyntaxOfField(std::string_view name) {
  const std::string lower = LowerAscii(name);
  const auto is_one_of = [&lower](std::initializer_list<std::string_view> names) {
    return std::ranges::find(names, lower) != names.end();
  };
  if (is_one_of({"content-type", "content-disposition"})) return FieldSyntax::kParameters;
  if (is_one_of({"content-description", "x-original-date", "x-original-message-id"})) return FieldSyntax::kText;
  if (is_one_of({"from", "sender", "to", "cc", "resent-from", "resent-sender", "resent-cc", "list-id"}) ||
      (lower.ends_with("-to") && !lower.ends_with("in-reply-to"))) {
    return FieldSyntax::kAddresses;
  }
  const bool is_structured = lower.starts_with("content-") || lower.starts_with("list-") ||
                             lower.starts_with("resent-") || lower.starts_with("arc-") ||
                             is_one_of({"date", "message-id", "in-reply-to", "references", "received", "received-spf",
                                        "return-path", "mime-version", "authentication-results", "autocrypt", "face"});
  return is_structured ? FieldSyntax::kTokens : FieldSyntax::kText;
}

std::optional<std::string> FieldBodyInUtf8(std::string_view body, std::string_view charset) {
  // GMime takes a NUL for the end of the text.
  if (body.contains('\0')) return std::nullopt;
  if (IsValidUtf8(body)) return std::string(body);
  // A wrong label would garble the text for good, while the reader of raw bytes can still choose the charset.
  constexpr std::string_view kAsciiSample = "Az <@>";
  if (!IsKnownCharset(charset) || ToUtf8(kAsciiSample, charset) != kAsciiSample) return std::nullopt;
  Utf8Converter converter(charset);
  std::string text = converter.Add(body);
  text += converter.Finish();
  return converter.has_found_malformed() ? std::nullopt : std::optional(std::move(text));
}

std::string EncodeFieldWords(std::string_view text, decltype(&g_mime_utils_header_encode_text) encode) {
  constexpr std::size_t kWordBytesMax = 75;  // RFC 2047 §2.
  const std::string decoded = DecodeHeaderText(text, kWholeField);
  const std::string words = TakeGMimeString(encode(nullptr, decoded.c_str(), "UTF-8"));
  // GMime 3.2 exceeds the limit in text without blanks, such as Japanese, and leaves a literal "=?...?=" as it is. Its
  // quoted strings cannot stand in a comment.
  const auto fits = [](const auto& word) { return word.size() <= kWordBytesMax; };
  const bool is_right = std::ranges::all_of(std::views::split(words, ' '), fits) && !words.contains('"') &&
                        IsAscii(words) && DecodeHeaderText(words, kWholeField) == decoded;
  return is_right ? words : EncodedWords(decoded);
}

std::optional<std::string> EncodeFieldParameters(const std::string& body) {
  // A Content-Type has the same syntax, and this parser leaves its value alone.
  const std::unique_ptr<GMimeContentDisposition, decltype(&g_object_unref)> parsed(
      g_mime_content_disposition_parse(nullptr, body.c_str()), g_object_unref);
  GMimeParamList* const parameters = g_mime_content_disposition_get_parameters(parsed.get());
  for (int i = 0; i < g_mime_param_list_length(parameters); ++i) {
    g_mime_param_set_charset(g_mime_param_list_get_parameter_at(parameters, i), "UTF-8");
  }
  std::string encoded = TakeGMimeString(g_mime_content_disposition_encode(parsed.get(), nullptr));
  const ParameterizedValue before = ParseParameterized(body, MimeLimits().parameters_max);
  const ParameterizedValue after = ParseParameterized(encoded, MimeLimits().parameters_max);
  // Many readers do not decode a boundary.
  if (before.value != after.value || before.parameters != after.parameters || LowerAscii(encoded).contains("boundary*"))
    return std::nullopt;
  return encoded;
}

std::string EncodeStructuredField(std::string_view body, FieldSyntax syntax) {
  const bool has_addresses = syntax == FieldSyntax::kAddresses;
  std::string encoded;
  bool is_in_brackets = false;
  for (const FieldRun& run : SplitIntoFieldRuns(body)) {
    const bool is_domain = encoded.ends_with('@');
    const bool needs_encoding = has_addresses && !HasValidBytes(run.raw, /*allows_utf8=*/false);
    if (needs_encoding && is_domain) {
      encoded += CanonicalDomain(Trim(run.raw), {.utf8 = true}).value_or(std::string(Trim(run.raw)));
      if (IsBlank(run.raw.back())) encoded += ' ';
    } else if (needs_encoding && run.is_name && !is_in_brackets) {
      if (!encoded.ends_with(' ')) encoded += ' ';
      encoded += EncodeFieldWords(run.text, g_mime_utils_header_encode_phrase) + ' ';
    } else {
      encoded += run.raw;
    }
    if (run.end == "<" && encoded.ends_with('>')) encoded += ' ';
    if (run.end == "<" || run.end == ">") is_in_brackets = run.end == "<";
    if (run.end.starts_with('(') && run.end.ends_with(')') && !is_in_brackets && !IsAscii(run.end)) {
      const std::string_view comment = run.end.substr(1, run.end.size() - 2);
      encoded += '(' + EncodeFieldWords(comment, g_mime_utils_header_encode_phrase) + ')';
    } else {
      encoded += run.end;
    }
    const char* const next = run.end.data() + run.end.size();
    const bool ends_item = (run.end == "," || run.end == ";") && !is_in_brackets;
    if (ends_item && next != body.data() + body.size() && !IsBlank(*next)) encoded += ' ';
  }
  return encoded;
}

std::vector<FieldRun> SplitIntoFieldRuns(std::string_view body) {
  const auto is_plain = [](char c) { return !std::string_view("\"(,:;<>@").contains(c); };
  std::vector<FieldRun> runs;
  for (std::string_view rest = body; !rest.empty();) {
    FieldRun& run = runs.emplace_back();
    Lexer lexer(rest);
    run.text = lexer.TakeWhile(is_plain);
    while (lexer.Peek() == '"') {
      run.text += lexer.TakeQuoted();
      run.text += lexer.TakeWhile(is_plain);
    }
    run.raw = rest.substr(0, lexer.position());
    if (lexer.Peek() == '(') {
      lexer.SkipSpace();
    } else {
      lexer.Skip();
    }
    run.end = Trim(rest.substr(run.raw.size(), lexer.position() - run.raw.size()));
    rest.remove_prefix(run.raw.size() + run.end.size());
  }
  bool is_name = false;
  for (auto run = runs.rbegin(); run != runs.rend(); ++run) {
    if (!run->end.starts_with('(')) is_name = run->end == "<" || run->end == ":";
    run->is_name = is_name;
  }
  return runs;
}

}  // namespace
}  // namespace mail
