#include "filter/known/sender_lists.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/text.h"
#include "mail/address/address.h"
#include "mail/address/address_domain.h"
#include "mail/ascii.h"
#include "mail/text/typed_text.h"

namespace filter::known {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::size_t kShownBytesMax = 60;

// Calls `visit(name)` for the address, its domain and each one above that has a dot, until it says true.
template <class Visit>
void ForEachName(std::string_view address, Visit visit) {
  if (address.empty() || visit(address)) return;
  std::string_view domain = mail::DomainOf(address);
  while (!domain.empty() && !visit(domain)) {
    const std::size_t dot = domain.find('.');
    if (dot == std::string_view::npos) return;
    domain.remove_prefix(dot + 1);
  }
}

// A local part may have a '#'.
std::size_t FindRemark(std::string_view line) {
  std::size_t at = line.find('#');
  while (at != std::string_view::npos && at > 0 && !mail::IsBlank(line[at - 1])) at = line.find('#', at + 1);
  return at;
}

// The end of an IP address, which is no domain.
bool IsNumber(std::string_view label) {
  return std::ranges::all_of(label, mail::IsAsciiDigit);
}

std::string Shown(std::string_view text) {
  std::string shown;
  for (const char c : text.substr(0, kShownBytesMax)) {
    shown.push_back(static_cast<unsigned char>(c) < 0x20 || c == 0x7f ? '?' : c);
  }
  return shown + (text.size() > kShownBytesMax ? "..." : "");
}

}  // namespace

std::string_view ToString(Opinion opinion) {
  return opinion == Opinion::kGood ? "good" : "bad";
}

Result<std::string> ParseListed(std::string_view text) {
  const std::string typed = mail::TypedAddress(std::string(text));
  constexpr mail::AddressSyntax kSyntax{.utf8 = true, .underscores = true};
  std::string_view domain = typed;
  for (const std::string_view all_of : {"*@", "*.", "@", "."}) {
    if (!domain.starts_with(all_of)) continue;
    domain.remove_prefix(all_of.size());
    break;
  }
  if (domain.size() == typed.size() && typed.contains('@')) {
    const auto address = mail::Address::Parse(typed, kSyntax);
    if (address) return address->CanonicalKey();
  } else if (domain.contains('.') && !IsNumber(domain.substr(domain.rfind('.') + 1))) {
    auto canonical = mail::CanonicalDomain(domain, kSyntax);
    if (canonical) return canonical;
  }
  return Error(Errc::kInvalid,
               fmt::format("\"{}\" is neither an address (ann@example.org) nor a domain (example.org)", Shown(text)));
}

Result<> CheckHasNoWildcard(std::string_view listed) {
  if (!listed.contains('*')) return {};
  return Error(Errc::kInvalid, fmt::format("\"{}\" cannot match, since sender lists have no wildcards: list the whole "
                                           "domain, or write a rule for `sender` in filter.rules",
                                           Shown(listed)));
}

Result<std::set<std::string, std::less<>>> ParseSenderFile(std::string_view text) {
  std::set<std::string, std::less<>> senders;
  for (std::size_t number = 1; !text.empty(); ++number) {
    std::string_view line = base::TakeUntil(&text, '\n');
    line = mail::Trim(line.substr(0, FindRemark(line)));
    // As spreadsheets save it.
    if (line.size() > 1 && line.starts_with('"') && line.ends_with('"')) line = line.substr(1, line.size() - 2);
    if (line.empty()) continue;
    auto sender = ParseListed(line);
    if (!sender) return std::move(sender).error().In(fmt::format("line {}", number));
    senders.insert(*std::move(sender));
  }
  return senders;
}

const std::string* FindListed(const std::set<std::string, std::less<>>& list, std::string_view address) {
  const std::string* found = nullptr;
  ForEachName(address, [&](std::string_view name) {
    const auto entry = list.find(name);
    if (entry != list.end()) found = &*entry;
    return found != nullptr;
  });
  return found;
}

// ---- What was said ----

Error SenderLists::Full() {
  return {Errc::kLimit, fmt::format("no more senders can be listed: a list has {} entries at most; name a domain "
                                    "instead of its addresses",
                                    kOfOneMax)};
}

Result<SenderLists> SenderLists::Read(std::string_view text) {
  SenderLists lists;
  const auto damaged = [] { return Error(Errc::kCorrupt, "the stored sender allowlist and blocklist are damaged"); };
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    if (end == std::string_view::npos) return damaged();
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(end + 1);
    const std::size_t first = line.find('\t');
    const std::size_t second = first == std::string_view::npos ? first : line.find('\t', first + 1);
    if (second == std::string_view::npos) return damaged();
    const std::string_view opinion = line.substr(0, first);
    if (opinion != ToString(Opinion::kGood) && opinion != ToString(Opinion::kBad)) return damaged();
    RETURN_IF_ERROR(lists.Put({.user = std::string(line.substr(second + 1)),
                               .sender = std::string(line.substr(first + 1, second - first - 1)),
                               .opinion = opinion == ToString(Opinion::kGood) ? Opinion::kGood : Opinion::kBad}));
  }
  return lists;
}

std::string SenderLists::Write() const {
  std::string text;
  for (const auto& [user, senders] : users_) {
    for (const auto& [sender, opinion] : senders) text += fmt::format("{}\t{}\t{}\n", ToString(opinion), sender, user);
  }
  return text;
}

Result<> SenderLists::Put(Entry entry) {
  // Text would not bring them back: quoted local parts may hold tabs.
  if ((entry.user + entry.sender).find_first_of("\t\n") != std::string::npos) {
    return Error(Errc::kInvalid, "an address with a tab or a line end cannot be listed");
  }
  OfOne& senders = users_[entry.user];
  if (!senders.contains(entry.sender)) {
    if (senders.size() >= kOfOneMax || size_ >= kMax) {
      if (senders.empty()) users_.erase(entry.user);
      return Full();
    }
    size_ += 1;
  }
  senders.insert_or_assign(std::move(entry.sender), entry.opinion);
  return {};
}

bool SenderLists::Remove(const std::string& user, const std::string& sender) {
  const auto senders = users_.find(user);
  if (senders == users_.end() || senders->second.erase(sender) == 0) return false;
  if (senders->second.empty()) users_.erase(senders);
  size_ -= 1;
  return true;
}

std::vector<SenderLists::Entry> SenderLists::List(std::optional<std::string_view> user) const {
  std::vector<Entry> entries;
  for (const auto& [name, senders] : users_) {
    if (user.has_value() && name != *user) continue;
    for (const auto& [sender, opinion] : senders) entries.push_back({name, sender, opinion});
  }
  return entries;
}

std::optional<Opinion> SenderLists::Find(std::string_view user, std::string_view address, const RowFinder& rows) const {
  std::optional<Opinion> opinion;
  ForEachName(address, [&](std::string_view name) {
    opinion = FindExactly(user, name, rows);
    return opinion.has_value();
  });
  return opinion;
}

std::optional<Opinion> SenderLists::FindExactly(std::string_view user, std::string_view name,
                                                const RowFinder& rows) const {
  if (const auto of_row = rows && !user.empty() ? rows(user, name) : std::nullopt) return of_row;
  const auto senders = users_.find(user);
  if (senders == users_.end()) return std::nullopt;
  const auto found = senders->second.find(name);
  return found == senders->second.end() ? std::nullopt : std::optional(found->second);
}

// ---- Rows ----

std::string ListedRow::KeyOf(std::string_view account, std::string_view sender) {
  return fmt::format("{} {}", account, sender);
}

ListedRow ListedRow::Of(const SenderLists::Entry& entry) {
  return {.is_good = entry.opinion == Opinion::kGood, .account_bytes = static_cast<std::uint32_t>(entry.user.size())};
}

SenderLists::Entry ListedRow::ToEntry(std::string_view key) const {
  return {.user = std::string(key.substr(0, account_bytes)),
          .sender = std::string(key.substr(std::min(key.size(), std::size_t{account_bytes} + 1))),
          .opinion = opinion()};
}

}  // namespace filter::known
