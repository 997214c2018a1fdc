#include "filter/sender/spf/spf_record.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/text.h"
#include "mail/ascii.h"

namespace filter::sender {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::string_view kVersion = "v=spf1";

// "redirect=example.org"
Result<> AddModifier(std::string_view name, std::string_view value, SpfRecord* record);
bool IsModifierName(std::string_view name);
Result<SpfTerm> ParseTerm(std::string_view text);
Spf::State TakeQualifier(std::string_view* text);
std::optional<SpfTerm::Kind> KindOf(std::string_view name);
// What stands behind the mechanism's name.
Result<> ReadValue(std::string_view name, std::string_view value, SpfTerm* term);
Result<> ReadNetwork(std::string_view value, SpfTerm* term);
// Takes "/24//64" from the end.
Result<> TakeBits(std::string_view* value, SpfTerm* term);
std::optional<int> ParseBits(std::string_view digits, int bits_max);

}  // namespace

bool IsSpfRecord(std::string_view text) {
  return mail::StartsWithIgnoreCase(text, kVersion) && (text.size() == kVersion.size() || text[kVersion.size()] == ' ');
}

Result<SpfRecord> ParseSpfRecord(std::string_view text) {
  if (!IsSpfRecord(text)) return Error(Errc::kInvalid, "it does not begin with \"v=spf1\"");
  if (text.size() > kSpfRecordBytesMax) return Error(Errc::kInvalid, "it is too long");
  SpfRecord record;
  text.remove_prefix(kVersion.size());
  while (!text.empty()) {
    const std::string_view word = base::TakeUntil(&text, ' ');
    if (word.empty()) continue;
    const std::size_t mark = word.find_first_of(":/=");
    if (mark != std::string_view::npos && word[mark] == '=') {
      RETURN_IF_ERROR(AddModifier(word.substr(0, mark), word.substr(mark + 1), &record));
    } else {
      ASSIGN_OR_RETURN(SpfTerm term, ParseTerm(word));
      record.terms.push_back(std::move(term));
    }
  }
  return record;
}

namespace {

Result<> AddModifier(std::string_view name, std::string_view value, SpfRecord* record) {
  if (!IsModifierName(name)) return Error(Errc::kInvalid, fmt::format("\"{}=\" is no modifier", name));
  const bool is_redirect = mail::EqualsIgnoreCase(name, "redirect");
  if (!is_redirect && !mail::EqualsIgnoreCase(name, "exp")) {
    RETURN_IF_ERROR(ParseMacroString(value));
    return {};
  }
  std::optional<SpfMacro>& target = is_redirect ? record->redirect : record->explanation;
  if (target.has_value()) return Error(Errc::kInvalid, fmt::format("\"{}=\" stands twice", name));
  ASSIGN_OR_RETURN(target, ParseDomainSpec(value));
  return {};
}

bool IsModifierName(std::string_view name) {
  return !name.empty() && mail::IsAsciiAlpha(name.front()) &&
         std::ranges::all_of(name, [](char c) { return mail::IsAsciiAlnum(c) || c == '-' || c == '_' || c == '.'; });
}

Result<SpfTerm> ParseTerm(std::string_view text) {
  SpfTerm term{.text = std::string(text)};
  term.state = TakeQualifier(&text);
  const std::string_view name = text.substr(0, text.find_first_of(":/"));
  const auto kind = KindOf(name);
  if (!kind.has_value()) return Error(Errc::kInvalid, fmt::format("\"{}\" is no mechanism", name));
  term.kind = *kind;
  if (auto read = ReadValue(name, text.substr(name.size()), &term); !read.has_value()) {
    return std::move(read.error()).In(fmt::format("\"{}\"", term.text));
  }
  return term;
}

Spf::State TakeQualifier(std::string_view* text) {
  constexpr std::pair<char, Spf::State> kStates[] = {
      {'+', Spf::State::kPass}, {'-', Spf::State::kFail}, {'~', Spf::State::kSoftFail}, {'?', Spf::State::kNeutral}};
  for (const auto& [qualifier, state] : kStates) {
    if (!text->starts_with(qualifier)) continue;
    text->remove_prefix(1);
    return state;
  }
  return Spf::State::kPass;
}

std::optional<SpfTerm::Kind> KindOf(std::string_view name) {
  constexpr std::pair<std::string_view, SpfTerm::Kind> kKinds[] = {
      {"all", SpfTerm::Kind::kAll}, {"include", SpfTerm::Kind::kInclude}, {"a", SpfTerm::Kind::kA},
      {"mx", SpfTerm::Kind::kMx},   {"ptr", SpfTerm::Kind::kPtr},         {"ip4", SpfTerm::Kind::kIp},
      {"ip6", SpfTerm::Kind::kIp},  {"exists", SpfTerm::Kind::kExists}};
  const auto* const found =
      std::ranges::find_if(kKinds, [&](const auto& kind) { return mail::EqualsIgnoreCase(kind.first, name); });
  if (found == std::end(kKinds)) return std::nullopt;
  return found->second;
}

Result<> ReadValue(std::string_view name, std::string_view value, SpfTerm* term) {
  const bool has_bits = term->kind == SpfTerm::Kind::kA || term->kind == SpfTerm::Kind::kMx;
  const bool needs_value = term->kind == SpfTerm::Kind::kInclude || term->kind == SpfTerm::Kind::kExists;
  if (term->kind == SpfTerm::Kind::kIp) {
    RETURN_IF_ERROR(ReadNetwork(value, term));
    if (term->network.is_v6() != name.ends_with('6')) return Error(Errc::kInvalid, "the address is of the other kind");
    return {};
  }
  if (has_bits) RETURN_IF_ERROR(TakeBits(&value, term));
  if (value.empty() && !needs_value) return {};
  if (!value.starts_with(':') || term->kind == SpfTerm::Kind::kAll) {
    return Error(Errc::kInvalid, needs_value ? "a domain is missing" : "there is more than belongs here");
  }
  ASSIGN_OR_RETURN(term->target, ParseDomainSpec(value.substr(1)));
  return {};
}

Result<> ReadNetwork(std::string_view value, SpfTerm* term) {
  const std::size_t slash = value.rfind('/');
  const auto network = net::ParseIpAddressAsWritten(
      value.starts_with(':') ? value.substr(1, slash == std::string_view::npos ? slash : slash - 1) : "");
  if (!network.has_value()) return Error(Errc::kInvalid, "there is no IP address");
  term->network = *network;
  if (slash == std::string_view::npos) return {};
  const auto bits = ParseBits(value.substr(slash + 1), network->is_v6() ? 128 : 32);
  if (!bits.has_value()) return Error(Errc::kInvalid, "the length of the network is wrong");
  (network->is_v6() ? term->v6_bits : term->v4_bits) = *bits;
  return {};
}

Result<> TakeBits(std::string_view* value, SpfTerm* term) {
  for (const bool is_v6 : {true, false}) {
    const std::size_t digits = value->find_last_not_of("0123456789") + 1;
    const std::string_view mark = is_v6 ? "//" : "/";
    if (digits == value->size() || !value->substr(0, digits).ends_with(mark)) continue;
    const auto bits = ParseBits(value->substr(digits), is_v6 ? 128 : 32);
    if (!bits.has_value()) return Error(Errc::kInvalid, "the length of the network is wrong");
    (is_v6 ? term->v6_bits : term->v4_bits) = *bits;
    value->remove_suffix(value->size() - digits + mark.size());
  }
  return {};
}

std::optional<int> ParseBits(std::string_view digits, int bits_max) {
  if (digits.empty() || digits.size() > 3 || (digits.size() > 1 && digits.front() == '0')) return std::nullopt;
  int bits = 0;
  for (const char c : digits) {
    if (!mail::IsAsciiDigit(c)) return std::nullopt;
    bits = bits * 10 + (c - '0');
  }
  if (bits > bits_max) return std::nullopt;
  return bits;
}

}  // namespace
}  // namespace filter::sender
