#include "filter/impersonation/domain_likeness.h"

#include <algorithm>
#include <array>
#include <utility>

#include "mail/ascii.h"
#include "mail/text/confusables.h"

namespace filter {
namespace {

// Shorter labels are abbreviations, and all of them resemble each other.
constexpr std::size_t kComparedLettersMin = 4;
constexpr std::string_view kLabelAlphabet = "abcdefghijklmnopqrstuvwxyz0123456789";

// clang-format off
// A word comes before those that it begins or ends with.
constexpr auto kBusinessWords = std::to_array<std::string_view>({
    "accounts", "account", "admin", "billing", "company", "corp", "email", "finance", "global", "gmbh", "group",
    "helpdesk", "holding", "international", "invoices", "invoice", "llc", "login", "ltd", "mail", "office", "online",
    "payments", "payment", "payroll", "portal", "secure", "security", "services", "service", "support", "inc"});
// These count only beside a hyphen, because many ordinary words end so.
constexpr auto kShortBusinessWords = std::to_array<std::string_view>({
    "ab", "ag", "bv", "co", "com", "de", "eu", "hq", "hr", "it", "net", "org", "sa", "uk", "us", "usa"});
constexpr auto kTyposOfCom = std::to_array<std::string_view>({"cam", "cm", "co", "om"});
// Country codes that are sold to everybody and say nothing about a country.
constexpr auto kOpenCountryCodes = std::to_array<std::string_view>({"cc", "cf", "ga", "gq", "ml", "pw", "tk", "ws"});
// clang-format on

bool IsOneOfThese(const auto& all, const auto& one) {
  return std::ranges::find(all, one) != all.end();
}

std::string WithoutHyphens(std::string_view text) {
  std::string letters(text);
  std::erase(letters, '-');
  return letters;
}

std::string SkeletonOfLabel(std::string_view letters) {
  std::string skeleton;
  for (const char c : letters) {
    const char before = skeleton.empty() ? ' ' : skeleton.back();
    if (before == 'r' && c == 'n') {
      skeleton.back() = 'm';
    } else if (before == 'v' && c == 'v') {
      skeleton.back() = 'w';
    } else {
      skeleton += c == '1' ? 'l' : c == '0' ? 'o' : c;
    }
  }
  return skeleton;
}

std::string CoreOfLabel(std::string_view label) {
  if (const std::size_t last = label.rfind('-'); last != std::string_view::npos) {
    const std::size_t first = label.find('-');
    if (IsOneOfThese(kShortBusinessWords, label.substr(last + 1))) {
      label = label.substr(0, last);
    } else if (IsOneOfThese(kShortBusinessWords, label.substr(0, first))) {
      label.remove_prefix(first + 1);
    }
  }
  std::string core = WithoutHyphens(label);
  for (const std::string_view word : kBusinessWords) {
    if (core.size() < word.size() + kComparedLettersMin) continue;
    if (core.ends_with(word)) return core.substr(0, core.size() - word.size());
    if (core.starts_with(word)) return core.substr(word.size());
  }
  return core;
}

// The halves leave out the middle, so that two swapped letters never touch both.
std::uint16_t HashOfHalf(const known::HashKey& key, std::string_view letters, std::size_t size, bool is_tail) {
  const std::size_t half = std::min((size - 1) / 2, letters.size());
  const std::string_view text = is_tail ? letters.substr(letters.size() - half) : letters.substr(0, half);
  return static_cast<std::uint16_t>(known::HashName({key.first + size, key.second}, text));
}

// Calls `visit` for each text that is one edit away. Other digits are no typo: they number branches and servers.
void ForEachCorrection(const std::string& letters, const auto& visit) {
  std::string text;
  for (std::size_t at = 0; at <= letters.size(); ++at) {
    for (const char c : kLabelAlphabet) {
      visit((text = letters).insert(at, 1, c));
      const bool may_replace = at < letters.size() && !(mail::IsAsciiDigit(c) && mail::IsAsciiDigit(letters[at]));
      if (may_replace) visit((text = letters).replace(at, 1, 1, c));
    }
    if (at < letters.size()) visit((text = letters).erase(at, 1));
    if (at + 1 >= letters.size()) continue;
    text = letters;
    std::swap(text[at], text[at + 1]);
    visit(text);
  }
}

// Returns each run of two or three labels that begins before the host's own domain: "a.com" of "a.com.b.net", and also
// of "a.com-b.net". Longer suffixes are rare.
std::vector<std::string> DomainsInFront(std::string_view host, std::string_view own_domain) {
  constexpr std::size_t kHostBytesMax = 253;
  constexpr int kDotsMax = 2;
  std::vector<std::string> domains;
  for (host = host.substr(0, kHostBytesMax); host.size() > own_domain.size() && host.contains('.');) {
    int dots = 0;
    for (std::size_t end = 0; end < host.size() && dots <= kDotsMax; ++end) {
      if (dots > 0 && (host[end] == '.' || host[end] == '-')) domains.emplace_back(host.substr(0, end));
      dots += host[end] == '.' ? 1 : 0;
    }
    host.remove_prefix(host.find('.') + 1);
  }
  return domains;
}

}  // namespace

std::uint32_t ShortHash(const known::HashKey& key, std::string_view text) {
  return std::max(static_cast<std::uint32_t>(known::HashName(key, text)), 1u);
}

DomainName::DomainName(std::string registrable) : domain(std::move(registrable)) {
  constexpr std::size_t kLabelBytesMax = 63;  // RFC 1035 §2.3.4
  const std::size_t dot = domain.find('.');
  label = domain.substr(0, std::min(dot, kLabelBytesMax));
  if (dot != std::string::npos) suffix = domain.substr(dot + 1);
  const std::string plain = mail::PlainLetters(mail::LabelInUnicode(label));
  letters = WithoutHyphens(plain);
  skeleton = SkeletonOfLabel(letters);
  core = CoreOfLabel(plain);
  for (std::size_t at = plain.find('-'); at != std::string::npos; at = plain.find('-', at + 1)) {
    pieces.push_back(WithoutHyphens(plain.substr(0, at)));
    pieces.push_back(WithoutHyphens(plain.substr(at)));
  }
  std::erase_if(pieces, [](const std::string& piece) { return piece.size() < kComparedLettersMin; });
}

DomainPrint DomainName::Print(const known::HashKey& key) const {
  return {.domain = ShortHash(key, domain),
          .suffix = ShortHash(key, suffix),
          .label = ShortHash(key, label),
          .letters = ShortHash(key, letters),
          .skeleton = ShortHash(key, skeleton),
          .core = ShortHash(key, core),
          .head = HashOfHalf(key, letters, letters.size(), false),
          .tail = HashOfHalf(key, letters, letters.size(), true)};
}

DomainProbe::DomainProbe(const DomainName* name, const known::HashKey& key, std::string_view host)
    : name_(name), key_(key), print_(name->Print(key)) {
  for (const std::string& piece : name->pieces) pieces_.push_back(ShortHash(key, piece));
  for (const std::string& front : DomainsInFront(host, name->domain)) fronts_.push_back(ShortHash(key, front));
  const std::size_t own_size = name->letters.size();
  if (own_size < kComparedLettersMin) return;
  for (std::size_t size = std::max(own_size - 1, kComparedLettersMin); size <= own_size + 1; ++size) {
    heads_.push_back(HashOfHalf(key, name->letters, size, false));
    tails_.push_back(HashOfHalf(key, name->letters, size, true));
  }
}

Likeness DomainProbe::LikenessTo(const DomainPrint& known) {
  if (known.domain == print_.domain) return Likeness::kNone;
  if (IsOneOfThese(fronts_, known.domain)) return Likeness::kInFront;
  if (known.label == print_.label) return LikenessOfSuffix(known);
  // Honest firms differ by a hyphen, or leave out the accent that another one has.
  if (known.letters == print_.letters && !name_->label.starts_with("xn--")) return Likeness::kTypo;
  if (known.skeleton == print_.skeleton) return Likeness::kConfusable;
  if (IsTypoOf(known)) return Likeness::kTypo;
  if (known.core == print_.core && name_->core.size() >= kComparedLettersMin) return Likeness::kBusinessWord;
  return IsOneOfThese(pieces_, known.letters) ? Likeness::kAddedWord : Likeness::kNone;
}

Likeness DomainProbe::LikenessOfSuffix(const DomainPrint& known) const {
  const std::string_view suffix = name_->suffix;
  if (IsOneOfThese(kTyposOfCom, suffix) && known.suffix == ShortHash(key_, "com")) return Likeness::kTypo;
  const std::string_view top = suffix.substr(suffix.rfind('.') + 1);
  const bool is_of_country = top.size() == 2 && !IsOneOfThese(kOpenCountryCodes, top);
  return is_of_country || top == "com" ? Likeness::kSibling : Likeness::kOtherSuffix;
}

bool DomainProbe::IsTypoOf(const DomainPrint& known) {
  if (!IsOneOfThese(heads_, known.head) && !IsOneOfThese(tails_, known.tail)) return false;
  if (corrections_.empty()) {
    ForEachCorrection(name_->letters,
                      [this](const std::string& text) { corrections_.push_back(ShortHash(key_, text)); });
    std::ranges::sort(corrections_);
  }
  return std::ranges::binary_search(corrections_, known.letters);
}

}  // namespace filter
