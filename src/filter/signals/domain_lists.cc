#include "filter/signals/domain_lists.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include <fmt/format.h>

#include "base/check.h"
#include "filter/learn/text/urls.h"
#include "filter/signals/sender_name.h"
#include "mail/address/address.h"
#include "mail/address/registrable_domain.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"
#include "mail/text/typed_text.h"

namespace filter::signals {
namespace {

using base::Errc;
using base::Error;

constexpr std::array<std::string_view, 7> kListNames = {"shortener", "hosting", "cheap_tld", "freemail",
                                                        "notifier",  "sealer",  "redirect"};
constexpr std::size_t kHostBytesMax = 253;

struct ListEntry {
  std::string domain;
  std::string path;
  bool removes = false;
};

std::vector<std::string> WordsOfLine(std::string_view line);
base::Result<ListEntry> ReadEntry(std::string_view word);
bool HasWord(std::string_view text, std::string_view word);
bool HasOnePart(const std::string& domain, const std::vector<std::string>& parts);

}  // namespace

base::Result<DomainLists> DomainLists::Make(std::string_view file) {
  static const DomainLists built_in = [] {
    DomainLists lists;
    CHECK(lists.Read(kBuiltInDomainLists).has_value());
    lists.entries_ = 0;
    return lists;
  }();
  DomainLists lists = built_in;
  RETURN_IF_ERROR(lists.Read(mail::AsSeen(mail::TextOfFile(std::string(file)))));
  return lists;
}

bool DomainLists::Has(List list, std::string_view host, std::string_view path) const {
  const Paths* const paths = PathsOf(list, host);
  const auto begins_path = [path](const std::string& begin) { return mail::StartsWithIgnoreCase(path, begin); };
  return paths != nullptr && std::ranges::any_of(*paths, begins_path);
}

const DomainLists::Paths* DomainLists::PathsOf(List list, std::string_view host) const {
  const Domains& domains = lists_[static_cast<std::size_t>(list)];
  if (host.size() > kHostBytesMax) return nullptr;
  // The most specific entry decides, so that one host can be taken out of a listed domain.
  for (std::string_view rest = host;; rest.remove_prefix(rest.find('.') + 1)) {
    const std::size_t dot = rest.find('.');
    auto found = domains.find(rest);
    if (found == domains.end() && dot != std::string_view::npos) {
      found = domains.find(std::string(rest.substr(0, dot)) + ".*");
      if (found != domains.end() && !mail::RegistrableDomain(rest.substr(dot + 1)).empty()) found = domains.end();
    }
    if (found != domains.end()) return &found->second;
    if (dot == std::string_view::npos) return nullptr;
  }
}

std::string DomainLists::BorrowedBrand(std::string_view display_name, std::string_view host) const {
  const std::string name = FoldName(display_name);
  // The owner of a domain chooses the labels before it freely. A service such as a help desk gives each name once.
  const std::string domain = Has(List::kNotifier, host) ? std::string(host) : mail::RegistrableDomain(host);
  std::string borrowed;
  for (const auto& [word, brand] : brands_) {
    if (!HasWord(name, word) || (brand.is_ambiguous && !IsServiceOf(word, name))) continue;
    // "Amazon by DHL" may come from either. Anybody can have an address at outlook.com.
    if (HasOnePart(domain, brand.domain_parts) && !Has(List::kFreemail, host)) return {};
    borrowed = word;
  }
  return borrowed;
}

base::Result<> DomainLists::Read(std::string_view file) {
  std::size_t number = 0;
  for (const auto line : std::views::split(file, '\n')) {
    number += 1;
    const std::vector<std::string> words = WordsOfLine(std::string_view(line.begin(), line.end()));
    if (words.empty()) continue;
    if (const auto read = ReadLine(words); !read) {
      return Error(Errc::kInvalid, fmt::format("line {}: {}", number, read.error().message()));
    }
  }
  return {};
}

base::Result<> DomainLists::ReadLine(const std::vector<std::string>& words) {
  const auto* const name = std::ranges::find(kListNames, words.front());
  if ((name == kListNames.end() && words.front() != "brand") || words.size() == 1) {
    return Error(Errc::kInvalid,
                 "a line starts with shortener, hosting, cheap_tld, freemail, notifier, sealer, redirect or brand, and "
                 "then has its entries, as in \"shortener short.example\"");
  }
  entries_ += words.size() - 1;
  if (entries_ > kEntriesMax) return Error(Errc::kInvalid, fmt::format("there are more than {} entries", kEntriesMax));
  if (name == kListNames.end()) return ReadBrand(words);
  Domains& domains = lists_[static_cast<std::size_t>(name - kListNames.begin())];
  for (std::size_t i = 1; i < words.size(); ++i) {
    ASSIGN_OR_RETURN(ListEntry entry, ReadEntry(words[i]));
    if (entry.removes) {
      domains[entry.domain].erase(entry.path);
    } else {
      domains[entry.domain].insert(std::move(entry.path));
    }
  }
  return {};
}

base::Result<> DomainLists::ReadBrand(const std::vector<std::string>& words) {
  const bool removes = words[1].starts_with('!');
  std::string brand = FoldName(words[1].substr(removes ? 1 : 0));
  const bool is_ambiguous = brand.ends_with('?');
  if (is_ambiguous) brand.pop_back();
  std::ranges::replace(brand, '_', ' ');
  if (mail::Trim(brand).empty()) return Error(Errc::kInvalid, "the brand has no name");
  if (removes) {
    brands_.erase(brand);
    return {};
  }
  brands_[brand].is_ambiguous |= is_ambiguous;
  std::vector<std::string>& parts = brands_[brand].domain_parts;
  parts.insert(parts.end(), words.begin() + 2, words.end());
  std::erase(parts.emplace_back(brand), ' ');
  if (brands_.size() > kBrandsMax)
    return Error(Errc::kInvalid, fmt::format("there are more than {} brands", kBrandsMax));
  return {};
}

namespace {

// In lower case. Spreadsheets save commas, semicolons and quotes between them.
std::vector<std::string> WordsOfLine(std::string_view line) {
  constexpr std::string_view kBetween = " \t,;\"";
  std::vector<std::string> words;
  line = line.substr(0, line.find('#'));
  for (std::size_t at = line.find_first_not_of(kBetween); at != std::string_view::npos;) {
    const std::size_t end = line.find_first_of(kBetween, at);
    words.push_back(mail::FoldUtf8(mail::ToUtf8(line.substr(at, end - at), {})));
    at = line.find_first_not_of(kBetween, end);
  }
  return words;
}

// Also as people paste and type it: "https://short.example/", "*.host.example", ".top", "@mail.example".
base::Result<ListEntry> ReadEntry(std::string_view word) {
  ListEntry entry{.removes = word.starts_with('!')};
  const std::string url = "//" + std::string(word.substr(entry.removes ? 1 : 0));
  const learn::UrlParts parts = learn::SplitUrl(url.contains("://") ? std::string_view(url).substr(2) : url);
  std::string_view host = parts.host.substr(std::min(parts.host.find_first_not_of("*."), parts.host.size()));
  const bool has_any_suffix = host.ends_with(".*");
  if (has_any_suffix) host.remove_suffix(2);
  const auto domain = mail::CanonicalDomain(host, {.utf8 = true, .underscores = true});
  if (!domain || !parts.user.empty() || (has_any_suffix && host.contains('.'))) {
    return Error(Errc::kInvalid, fmt::format("\"{}\" is no domain", word.substr(0, kHostBytesMax)));
  }
  entry.domain = *domain + (has_any_suffix ? ".*" : "");
  if (parts.rest != "/") entry.path = parts.rest;
  return entry;
}

// Scripts without spaces have no bounds of words.
bool HasWord(std::string_view text, std::string_view word) {
  const auto joins = [&](std::size_t at, char own) {
    return at < text.size() && mail::IsAsciiAlpha(own) && mail::IsAsciiAlpha(text[at]);
  };
  for (std::size_t at = text.find(word); at != std::string_view::npos; at = text.find(word, at + 1)) {
    if (!joins(at - 1, word.front()) && !joins(at + word.size(), word.back())) return true;
  }
  return false;
}

bool HasOnePart(const std::string& domain, const std::vector<std::string>& parts) {
  std::string plain = domain;
  std::erase(plain, '-');
  return std::ranges::any_of(parts,
                             [&](const std::string& part) { return domain.contains(part) || plain.contains(part); });
}

}  // namespace
}  // namespace filter::signals
