// AddressBook: where mail for an address goes: domains of ours, aliases, virtual users, catch-alls, relay domains; who
// may send as whom; which networks may relay.
//
//   ASSIGN_OR_RETURN(std::shared_ptr<const routing::AddressBook> book, routing::AddressBook::Load(sources));
//   const routing::Expansion expansion = book->Resolve(address);
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "mail/address/address.h"
#include "mail/address/spam_trap.h"
#include "routing/flat_table.h"
#include "routing/limits.h"
#include "routing/live_entries.h"
#include "routing/networks.h"
#include "routing/problem.h"
#include "routing/table_text.h"

namespace routing {

// What the configuration says. The formats of the files are those of docs/reference/configuration.md, "Addresses".
struct Sources {
  std::vector<std::string> domains;         // Canonical. The first one is that of names without a domain.
  std::vector<std::string> domain_aliases;  // "example.net = example.org".
  std::vector<std::string> relay_domains;   // Canonical. Mail for them is taken from anybody and sent on.
  std::vector<std::string> alias_files;
  std::map<std::string, std::string> included_copies{};  // What is read in the place of a path that an alias includes.
  std::vector<std::string> virtual_files;
  std::vector<std::string> sender_login_files;
  std::vector<std::string> relay_recipient_files;
  std::vector<std::string> trusted_networks;  // May relay without a login. CIDR.
  std::vector<std::string> spam_traps{};      // Addresses whose mail goes to mail::kSpamTrapAccount.
  std::string postmaster;                     // The account of postmaster of every domain; empty: none.
  char recipient_delimiter = '+';
  Limits limits;
  // Nothing is in force that could be kept instead: bad lines of alias files are left out, too, and not refused.
  bool is_start = false;
  std::string archive{};  // Gets a copy of all mail. Empty: nobody.
  // The files win over these, and know nothing of their domains. Owners: all books that are made from here. May be
  // null.
  std::shared_ptr<const LiveEntries> live{};
};

// Where mail goes that an alias throws away: no mailbox, and no client can name it, since it has no domain. The mail is
// queued for it, so that its history and the log tell what became of it.
inline constexpr std::string_view kDiscardAddress = "/dev/null";

// One mailbox that an address leads to, here or elsewhere.
struct Destination {
  mail::Address address;
  std::string account;   // Canonical, without detail; empty: not here, or a list.
  bool is_list = false;  // The mail is queued for this list itself, which then decides on it.

  bool is_local() const { return !account.empty(); }
  bool is_discard() const { return address.domain.empty() && address.local == kDiscardAddress; }
  bool is_spam_trap() const { return account == mail::kSpamTrapAccount; }
  friend bool operator==(const Destination&, const Destination&) = default;
};

enum class Outcome : std::uint8_t {
  kResolved,    // To the destinations. Whether accounts of these names exist is not known here.
  kUnknown,     // The domain is ours, the address is not.
  kNotOurs,     // Somebody else's domain: the destination is the address itself, for those who may relay.
  kLoop,        // Entries lead back to themselves, and nobody on the way keeps a copy: the operator's to mend.
  kTableError,  // Entries lead too far or to too many: the same.
  kPending,     // A directory has to be asked first: see lookup.h.
};

// A members-only list that an address leads to.
struct Restriction {
  SharedEntry list;
  std::set<std::string, std::less<>> members{};  // Every address on the way from it, canonical and without detail.
};

// Who writes to a list.
struct Poster {
  std::string_view account;  // That has logged in; may be empty.
  std::string_view author;   // Counts only without an account.
  bool is_trusted = false;
};

struct Expansion {
  Outcome outcome = Outcome::kResolved;
  std::vector<Destination> destinations;
  bool is_alias = false;  // An entry stood between.
  std::string owner;      // owner-NAME of an alias NAME that has one: gets the bounces. Empty: the sender does.
  // Targets that no relay domain knows, and aliases of which nothing is left; the others are in `destinations`.
  std::vector<std::string> missing;
  std::string reason;                       // For the log, of kLoop and kTableError.
  std::vector<std::string> unasked{};       // Of kPending: the keys that the directory has to be asked for.
  std::vector<Restriction> restrictions{};  // Those of lists within such a list are left out.
  bool has_list = false;                    // A LiveEntry::Kind::kList stood between.
  bool is_live = false;                     // LiveEntries had a part in it.
  std::vector<Destination> subscribers{};   // Where the lists among the destinations lead to.
  // A members-only list is not among the restrictions, and its copy is queued for it only so that it judges the author.
  bool has_deferred_restriction = false;

  bool is_misconfigured() const { return outcome == Outcome::kLoop || outcome == Outcome::kTableError; }
};

// Nothing in it changes once it is made, but for its LiveEntries; a reload makes another one. Thread: any.
// Owners: whoever serves mail holds the one in force, and sessions the one they began to use.
// Memory: the bytes of keys and targets, and about 20 an entry.
class AddressBook {
 public:
  // Reads the files: it blocks. Errors: kInvalid (the first problem, and how many others there are).
  static base::Result<std::shared_ptr<const AddressBook>> Load(const Sources& sources);
  // All problems that Load() would find, what it would leave out, and, when there are no problems, entries that lead in
  // circles or too far.
  static std::vector<Problem> Check(const Sources& sources);
  // Whether there is an account of this canonical address.
  using AccountTest = std::function<bool(const std::string& account)>;
  // For who knows the accounts: entries that lead to some that do not exist, and whose mail no catch-all takes. Nothing
  // when the tables cannot be loaded.
  static std::vector<Problem> CheckAccounts(const Sources& sources, const AccountTest& exists);

  // Where mail for the recipient goes. An address without a domain is one of the first domain of ours. Sub-addresses
  // ("user+detail") are looked up with their detail first, then without; local targets of virtual(5) entries get it.
  Expansion Resolve(const mail::Address& recipient) const;
  // The same for an address of ours that has no account: its other address after a rename, else a pattern, else its
  // domain's catch-all, else for root the postmaster's account. kUnknown when there is none of these.
  Expansion ResolveUnknown(const mail::Address& recipient) const;

  // The entries whose mail reaches the account (canonical), directly or through others, in the order of their files. A
  // catch-all is "@domain". Takes as long as resolving all entries.
  std::vector<std::string> AliasesOf(std::string_view account) const;

  // Whether an alias file or a virtual file has an entry of this canonical address, or of "@domain".
  bool IsInFiles(std::string_view key) const;

  // The canonical account that has this address as its own, whether or not it exists. Empty: the domain is not ours.
  std::string AccountOf(const mail::Address& address) const;
  // The new address of a renamed account's former one. During the rename, each of the two gives the other.
  std::optional<std::string> OtherAddressOf(std::string_view account) const;
  // May the account (canonical) use this address as a sender's? Its own, with any detail, those that lead to it, and
  // those that a sender login file gives it. A list gives its members no such right.
  bool MaySendAs(std::string_view account, const mail::Address& sender) const;
  // The same, when it is known where the sender's address leads to.
  bool MaySendAs(std::string_view account, const mail::Address& sender, const Expansion& expansion) const;
  // Whether all these members-only lists take this mail.
  bool MayPost(const std::vector<Restriction>& restrictions, const Poster& poster) const;
  // Who gets a copy of the mail from or to this domain: nobody, the site's archive, the domain's, or both.
  std::vector<std::string> ArchivesOf(std::string_view domain) const;
  // May clients of this IP address relay without a login?
  bool IsTrusted(std::string_view ip) const { return trusted_.Contains(ip); }

  bool IsLocalDomain(std::string_view domain) const;
  // The same, or another name of such a domain.
  bool IsOwnDomain(std::string_view domain) const { return IsLocalDomain(TargetOf(domain)); }
  // The domain that it is another name of, or itself.
  std::string TargetOf(std::string_view domain) const;
  bool IsRelayDomain(std::string_view domain) const { return relay_.contains(domain); }
  // What the alias files have and Posthorn cannot serve or, at a start, read: the first ones. An alias goes to its
  // other targets; one without any is kTableError.
  const std::vector<Problem>& left_out() const { return left_out_; }
  // That of names without one; empty: there is no domain of ours.
  const std::string& default_domain() const { return default_domain_; }
  const LiveEntries* live() const { return live_.get(); }
  std::size_t size() const { return entries_.size() + catch_alls_.size() + senders_.size() + relay_recipients_.size(); }

 private:
  friend class BookLoader;
  friend class Walk;
  AddressBook() = default;

  // The value of an entry begins with the letter of its kind; packed targets follow.
  static constexpr char kAlias = 'A';
  static constexpr char kVirtual = 'V';

  bool IsOurs(std::string_view domain) const { return IsLocalDomain(domain) || IsRelayDomain(domain); }
  // With an alias of a domain replaced by that domain.
  mail::Address InOwnDomain(mail::Address address) const;
  bool IsSpamTrap(const mail::Address& address) const;
  bool IsKnownToRelay(const mail::Address& address) const;
  // Postmaster's mail is that of his account (RFC 5321 §4.5.1).
  Destination LocalDestination(const mail::Address& address) const;
  bool SenderFileAllows(std::string_view account, const std::string& key) const;
  void AuditEntries(const std::vector<std::string>& files, Problems* problems) const;
  void AuditAccounts(const std::vector<std::string>& files, const AccountTest& exists, Problems* problems) const;

  std::set<std::string, std::less<>> local_;
  std::set<std::string, std::less<>> relay_;
  std::map<std::string, std::string, std::less<>> domain_aliases_;
  std::set<std::string, std::less<>> spam_traps_;  // Canonical, in their own domains.
  std::string default_domain_;
  std::string postmaster_;  // Canonical; empty: the account postmaster of each domain.
  char delimiter_ = '+';
  Limits limits_;
  FlatTable entries_;           // Canonical address -> kind and targets.
  FlatTable catch_alls_;        // Domain -> the same.
  FlatTable senders_;           // Canonical address or "@domain" -> logins, each with a line end.
  FlatTable relay_recipients_;  // Canonical address or "@domain" -> nothing.
  bool knows_relay_recipients_ = false;
  std::vector<Problem> left_out_;
  Networks trusted_;
  std::string archive_;
  std::shared_ptr<const LiveEntries> live_;
};

}  // namespace routing
