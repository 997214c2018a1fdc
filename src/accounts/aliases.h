// Aliases and mailing lists that commands manage. docs/format/accounts.md
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "accounts/site.h"
#include "base/fields.h"

namespace accounts {

inline constexpr std::size_t kTargetsMax = 1000;

// Both are rows of the site table, by AliasKey(). An address has at most one of them. Targets are canonical.
struct Alias {
  static constexpr std::string_view kName = "alias/";
  static constexpr std::uint8_t kRecordVersion = 1;

  // On disk: never renumber.
  enum class Use : std::uint8_t {
    kPlain = 0,
    kFormerAddress = 1,  // Of the renamed account that is its one target.
    kRenaming = 2,       // Either address of an account that is being renamed. It counts while it has no account.
  };
  friend constexpr Use LastOf(Use /*any*/) { return Use::kRenaming; }

  std::vector<std::string> targets{};
  Use use = Use::kPlain;
  bool is_pattern = false;  // The star in its address stands for any text: see alias_patterns.h.

  friend bool operator==(const Alias&, const Alias&) = default;
  friend auto Fields(base::Of<Alias> auto& v) { return std::tie(v.targets, v.use, v.is_pattern); }
};

struct MailingList {
  static constexpr std::string_view kName = "list/";
  static constexpr std::uint8_t kRecordVersion = 1;

  // Whose posts wait for an owner. On disk: never renumber.
  enum class Moderation : std::uint8_t { kNobody = 0, kNonMembers = 1, kEverybody = 2 };
  friend constexpr Moderation LastOf(Moderation /*any*/) { return Moderation::kEverybody; }

  std::vector<std::string> targets{};  // Its members.
  bool is_for_members_only = false;
  std::vector<std::string> senders{};  // Who else may write to it: addresses, or "@domain".
  std::string owner{};                 // Gets the bounces.
  std::string name{};                  // For people, and SCIM's displayName.
  std::string external_id{};           // SCIM's.

  bool has_list_fields = false;       // The copies are the list's own mail. docs/design/lists.md
  std::vector<std::string> owners{};  // The accounts that manage its members and decide on its posts.
  Moderation moderation = Moderation::kNobody;
  std::vector<std::string> unsubscribed{};  // They get no posts, in whatever way they are members.
  std::string link_key{};                   // The secret of its unsubscribe links.

  friend bool operator==(const MailingList&, const MailingList&) = default;
  friend auto Fields(base::Of<MailingList> auto& v) {
    return std::tie(v.targets, v.is_for_members_only, v.senders, v.owner, v.name, v.external_id, v.has_list_fields,
                    v.owners, v.moderation, v.unsubscribed, v.link_key);
  }
};

// "example.org/info" for info@example.org, so that the rows of a domain lie together. "@example.org" is the catch-all.
std::string AliasKey(std::string_view address);
std::string AddressOfAliasKey(std::string_view key);

// The address that the account with this address has since it was renamed, or else the same. Thread: any.
std::string CurrentAddress(const store::SiteTable& table, std::string address);

// Before an account gets the address. Errors: kInvalid, if an alias or a list would send its mail to others alone.
// Thread: any.
base::Result<> CheckIsNotDiverted(const store::SiteTable& table, const std::string& address);

// As commands name it.
std::string_view NameOf(MailingList::Moderation moderation);
// Who gets the bounces of a list at this address. Empty: the sender of each mail does.
std::string BounceAddressOf(std::string_view address, const MailingList& list);

// "a@x, b@x and 30 more", for a message.
std::string NameSome(const std::vector<std::string>& addresses);

// Errors: kLimit, if the domain may not have `more` aliases and lists.
async::Task<base::Result<>> CheckRoomForAliases(gateway::Client* mail, std::string domain, std::uint64_t more);

// The aliases and lists that name the account themselves, in order. It reads the whole table, on the worker.
async::Task<base::Result<std::vector<std::string>>> FindAliasesOf(const Site* site, std::string account);
// The account's address, and the former ones that still lead to it.
async::Task<base::Result<std::vector<std::string>>> FindAddressesOf(const Site* site, store::Account account);
// Whether a target is one of these addresses, also as a sub-address or under an alias domain. Thread: any.
bool NamesOneOf(const routing::AddressBook& book, const std::vector<std::string>& addresses, const std::string& target);
// False: an encoded row has no such target.
bool MayNameOneOf(const std::vector<std::string>& addresses, std::string_view bytes);

struct Memberships {
  // By the address of an alias or a list: its targets that name the account, in whatever way.
  std::map<std::string, std::vector<std::string>> targets{};
  std::vector<std::string> lists_of_domain{};  // They have the member "@domain" for the account's domain.
  std::map<std::string, MailingList> owned{};  // The lists that have it among their owners, by address.
};
// It reads the whole table, on the worker.
async::Task<base::Result<Memberships>> FindMemberships(const Site* site, store::Account account);
// For new accounts: a warning for each one that aliases or lists name already, as a target, an owner or a sender.
// `actor` is as in AccountChange.
async::Task<std::vector<std::string>> WarnOfEarlierMentions(const Site* site, std::set<std::string> accounts,
                                                            std::string actor);
// Puts `to` in the place of `from` in all of them. Without `to` it is taken out, and an alias that is left without a
// target is removed.
async::Task<base::Result<>> ReplaceInAliases(const Site* site, std::string from, std::optional<std::string> to);

}  // namespace accounts
