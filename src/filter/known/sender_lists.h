// SenderLists: whom the operator and the users have called good or bad, by address or domain.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/fields.h"
#include "base/result.h"

namespace filter::known {

enum class Opinion : std::uint8_t { kGood, kBad };
std::string_view ToString(Opinion opinion);

// "ann@example.org" in the form of mail::Address::CanonicalKey(), or a domain, which stands for those below it too:
// "example.org", also written "@example.org" and "*@example.org". Errors: kInvalid, a sentence.
base::Result<std::string> ParseListed(std::string_view text);

// A local part may have a '*', but whoever lists one means a wildcard. Errors: kInvalid, a sentence.
base::Result<> CheckHasNoWildcard(std::string_view listed);

// A text with one of these a line; '#' begins a remark. Lines are as mail::TextOfFile() and AsSeen() leave them.
// Errors: kInvalid, the first bad line with its number: "line 3: ...".
base::Result<std::set<std::string, std::less<>>> ParseSenderFile(std::string_view text);

// The entry for an address: itself, its domain, or the nearest domain above. Null: there is none.
const std::string* FindListed(const std::set<std::string, std::less<>>& list, std::string_view address);

// The entries that hold for the whole site, and those of accounts that were made before there were rows (ListedRow).
// Kept as text: docs/format/known.md.
//
// Thread: the owner's. Pure.
class SenderLists {
 public:
  static constexpr std::string_view kSiteValueName = "senders/lists";
  static constexpr std::size_t kOfOneMax = 1'000;
  static constexpr std::size_t kMax = 50'000;

  struct Entry {
    std::string user;  // An account; empty: it holds for all.
    std::string sender;
    Opinion opinion;
  };

  // The error for one entry too many.
  static base::Error Full();
  // Errors: kCorrupt.
  static base::Result<SenderLists> Read(std::string_view text);
  std::string Write() const;

  // Takes the place of what this user has said of the sender. Errors: kLimit, a sentence.
  base::Result<> Put(Entry entry);
  // False: it is not there.
  bool Remove(const std::string& user, const std::string& sender);
  // By user, then by sender. Of one user only: with `user`.
  std::vector<Entry> List(std::optional<std::string_view> user) const;

  // Gives the opinion of an account's row for exactly this address or domain, if there is one.
  using RowFinder = std::function<std::optional<Opinion>(std::string_view account, std::string_view sender)>;
  // By the nearest entry or row for the address. Nothing: this user has not said.
  std::optional<Opinion> Find(std::string_view user, std::string_view address, const RowFinder& rows = nullptr) const;
  // By the entry or row for exactly this address or domain.
  std::optional<Opinion> FindExactly(std::string_view user, std::string_view name, const RowFinder& rows) const;
  bool HasEntriesOfUsers() const { return users_.size() > users_.count(""); }
  bool is_empty() const { return size_ == 0; }

 private:
  using OfOne = std::map<std::string, Opinion, std::less<>>;
  std::map<std::string, OfOne, std::less<>> users_;
  std::size_t size_ = 0;
};

// An entry of an account as a row of the site table: docs/format/accounts.md.
struct ListedRow {
  static constexpr std::string_view kName = "sender/";
  static constexpr std::uint8_t kRecordVersion = 1;

  bool is_good = false;
  std::uint32_t account_bytes = 0;  // Where the account ends in the key, since a local part may have a space.

  static std::string KeyOf(std::string_view account, std::string_view sender);
  static ListedRow Of(const SenderLists::Entry& entry);
  SenderLists::Entry ToEntry(std::string_view key) const;
  Opinion opinion() const { return is_good ? Opinion::kGood : Opinion::kBad; }

  friend bool operator==(const ListedRow&, const ListedRow&) = default;
  friend auto Fields(base::Of<ListedRow> auto& v) { return std::tie(v.is_good, v.account_bytes); }
};

}  // namespace filter::known
