#include "routing/address_book.h"

#include <algorithm>

#include "mail/ascii.h"
#include "routing/walk.h"

namespace routing {
namespace {

// A canonical address of the tables.
base::Result<mail::Address> ParseKey(std::string_view key) {
  return mail::Address::Parse(key, {.utf8 = true, .mailbox_bytes_max = 2000});
}

// Of a domain of the configuration that a command has renamed. Empty for any other.
std::string NewNameOf(const LiveEntries* live, std::string_view domain) {
  std::optional<LiveDomain> settings = live == nullptr ? std::nullopt : live->FindDomain(domain);
  return settings && !settings->is_served ? std::move(settings->alias_of) : std::string();
}

}  // namespace

Expansion AddressBook::Resolve(const mail::Address& recipient) const {
  return Walk(this).Resolve(recipient);
}

Expansion AddressBook::ResolveUnknown(const mail::Address& recipient) const {
  return Walk(this).ResolveUnknown(recipient);
}

std::vector<std::string> AddressBook::AliasesOf(std::string_view account) const {
  const auto reaches = [account](const Expansion& expansion) {
    return std::ranges::any_of(expansion.destinations,
                               [account](const Destination& d) { return d.account == account; });
  };
  std::vector<std::string> aliases;
  const std::string postmaster = "postmaster@" + default_domain_;
  if (postmaster_ == account && postmaster != account && !entries_.Find(postmaster)) aliases.push_back(postmaster);
  entries_.ForEach([&](const FlatTable::Entry& entry) {
    const auto address = ParseKey(entry.key);
    if (address && entry.key != account && reaches(Resolve(*address))) aliases.emplace_back(entry.key);
  });
  catch_alls_.ForEach([&](const FlatTable::Entry& entry) {
    const std::string domain(entry.key);
    if (reaches(ResolveUnknown({.local = "nobody", .domain = domain}))) aliases.push_back("@" + domain);
  });
  return aliases;
}

bool AddressBook::IsInFiles(std::string_view key) const {
  return key.starts_with('@') ? catch_alls_.Find(key.substr(1)).has_value() : entries_.Find(key).has_value();
}

std::string AddressBook::AccountOf(const mail::Address& address) const {
  const mail::Address own = InOwnDomain(address);
  return IsLocalDomain(own.domain) ? LocalDestination(own).account : std::string();
}

std::optional<std::string> AddressBook::OtherAddressOf(std::string_view account) const {
  const SharedEntry entry = live_ == nullptr || !account.contains('@') ? nullptr : live_->FindManaged(account);
  if (entry == nullptr || !entry->is_of_rename || entry->targets.size() != 1) return std::nullopt;
  return entry->targets.front();
}

bool AddressBook::MaySendAs(std::string_view account, const mail::Address& sender) const {
  return AccountOf(sender) == account || MaySendAs(account, sender, Resolve(sender));
}

bool AddressBook::MaySendAs(std::string_view account, const mail::Address& sender, const Expansion& expansion) const {
  // Also when an alias sends its mail elsewhere.
  if (AccountOf(sender) == account) return true;
  const auto is_own = [account](const Destination& destination) { return destination.account == account; };
  if (!expansion.has_list && std::ranges::any_of(expansion.destinations, is_own)) return true;
  if (senders_.empty()) return false;
  const mail::Address plain = sender.WithoutDetail(delimiter_);
  return SenderFileAllows(account, sender.CanonicalKey()) || SenderFileAllows(account, plain.CanonicalKey()) ||
         SenderFileAllows(account, "@" + sender.domain);
}

bool AddressBook::SenderFileAllows(std::string_view account, const std::string& key) const {
  const auto entry = senders_.Find(key);
  bool allows = false;
  if (entry) {
    ForEachPacked(entry->value, [&](TargetKind, std::string_view login) { allows = allows || login == account; });
  }
  return allows;
}

bool AddressBook::MayPost(const std::vector<Restriction>& restrictions, const Poster& poster) const {
  if (restrictions.empty()) return true;
  const auto sender = ParseKey(poster.account.empty() ? poster.author : poster.account);
  // Anybody can claim an author. One of our own domains is believed only of a trusted client.
  if (!sender || (!poster.is_trusted && IsOwnDomain(sender->domain))) return false;
  const std::string key = InOwnDomain(*sender).WithoutDetail(delimiter_).CanonicalKey();
  // A list may have either address of a renamed member. A login at a former address may be somebody else.
  const std::string other_key = poster.account.empty() ? OtherAddressOf(key).value_or(key) : key;
  return std::ranges::all_of(restrictions, [&](const Restriction& restriction) {
    const auto allows = [&restriction](const std::string& name) {
      return restriction.members.contains(name) || std::ranges::count(restriction.list->senders, name) > 0;
    };
    return allows(key) || allows(other_key) || allows("@" + sender->domain);
  });
}

std::vector<std::string> AddressBook::ArchivesOf(std::string_view domain) const {
  std::vector<std::string> archives;
  if (!archive_.empty()) archives.push_back(archive_);
  std::optional<LiveDomain> managed = live_ ? live_->FindDomain(TargetOf(domain)) : std::nullopt;
  if (managed && !managed->archive.empty()) archives.push_back(std::move(managed->archive));
  return archives;
}

bool AddressBook::IsLocalDomain(std::string_view domain) const {
  if (local_.contains(domain)) return NewNameOf(live_.get(), domain).empty();
  if (live_ == nullptr || relay_.contains(domain) || domain_aliases_.contains(domain)) return false;
  const std::optional<LiveDomain> managed = live_->FindDomain(domain);
  return managed && managed->is_served && managed->alias_of.empty();
}

std::string AddressBook::TargetOf(std::string_view domain) const {
  const auto alias = domain_aliases_.find(domain);
  if (alias != domain_aliases_.end()) domain = alias->second;
  if (live_ == nullptr || relay_.contains(domain)) return std::string(domain);
  if (alias != domain_aliases_.end() || local_.contains(domain)) {
    std::string renamed = NewNameOf(live_.get(), domain);
    return renamed.empty() ? std::string(domain) : renamed;
  }
  std::optional<LiveDomain> managed = live_->FindDomain(domain);
  return managed && !managed->alias_of.empty() ? std::move(managed->alias_of) : std::string(domain);
}

mail::Address AddressBook::InOwnDomain(mail::Address address) const {
  address.domain = TargetOf(address.domain);
  return address;
}

bool AddressBook::IsSpamTrap(const mail::Address& address) const {
  if (spam_traps_.empty()) return false;
  const mail::Address own = InOwnDomain(address);
  return spam_traps_.contains(own.CanonicalKey()) || spam_traps_.contains(own.WithoutDetail(delimiter_).CanonicalKey());
}

// Without a file of recipients the next server knows them, and everybody may be one.
bool AddressBook::IsKnownToRelay(const mail::Address& address) const {
  if (!knows_relay_recipients_) return true;
  return relay_recipients_.Find(address.CanonicalKey()).has_value() ||
         relay_recipients_.Find(address.WithoutDetail(delimiter_).CanonicalKey()).has_value() ||
         relay_recipients_.Find("@" + address.domain).has_value();
}

Destination AddressBook::LocalDestination(const mail::Address& address) const {
  if (address.IsPostmaster() && !postmaster_.empty()) {
    const base::Result<mail::Address> configured = ParseKey(postmaster_);
    if (!configured) return {.address = address, .account = postmaster_};
    // The configuration keeps the former name of a renamed domain until somebody edits it.
    const mail::Address current = InOwnDomain(*configured);
    return {.address = current, .account = current.CanonicalKey()};
  }
  return {.address = address, .account = address.WithoutDetail(delimiter_).CanonicalKey()};
}

void AddressBook::AuditEntries(const std::vector<std::string>& files, Problems* problems) const {
  const auto audit = [&](const FlatTable::Entry& entry, const Expansion& expansion) {
    if (!expansion.is_misconfigured()) return;
    if (!expansion.missing.empty()) return;  // Nothing is left of an alias: that is told where it was left out.
    problems->Add(files[entry.origin.file], entry.origin.line, std::string(entry.key) + ": " + expansion.reason);
  };
  entries_.ForEach([&](const FlatTable::Entry& entry) {
    if (const auto address = ParseKey(entry.key)) audit(entry, Resolve(*address));
  });
  catch_alls_.ForEach([&](const FlatTable::Entry& entry) {
    audit(entry, ResolveUnknown({.local = "nobody", .domain = std::string(entry.key)}));
  });
}

// As smtp::Session looks for them at RCPT.
void AddressBook::AuditAccounts(const std::vector<std::string>& files, const AccountTest& exists,
                                Problems* problems) const {
  const auto lacks_account = [&](const Destination& d) {
    return d.is_local() && !d.is_spam_trap() && !exists(d.account);
  };
  // Whoever makes an account root gets a mailbox that nobody reads.
  const auto what_to_do = [](const Destination& destination) {
    const bool is_role =
        destination.address.IsPostmaster() || mail::EqualsIgnoreCase(destination.address.local, "root");
    return is_role ? "; name in mail.postmaster who reads it" : "; create it, or remove it from the table";
  };
  const auto add = [&](const FlatTable::Entry& entry, const Destination& destination) {
    problems->Add(files[entry.origin.file], entry.origin.line,
                  std::string(entry.key) + ": there is no account " + destination.account + what_to_do(destination));
  };
  for (const std::string& trap : spam_traps_) {
    if (!exists(trap)) continue;
    problems->Add("filter.spam_traps", 0,
                  trap + " is also an account, which gets no mail while it is a spam trap; remove one of the two");
  }
  entries_.ForEach([&](const FlatTable::Entry& entry) {
    const auto address = ParseKey(entry.key);
    if (!address) return;
    for (const Destination& destination : Resolve(*address).destinations) {
      if (!lacks_account(destination)) continue;
      const Expansion caught = ResolveUnknown(destination.address);
      if (!std::ranges::all_of(caught.destinations, lacks_account)) continue;
      add(entry, caught.destinations.empty() ? destination : caught.destinations.front());
    }
  });
  catch_alls_.ForEach([&](const FlatTable::Entry& entry) {
    const Expansion caught = ResolveUnknown({.local = "nobody", .domain = std::string(entry.key)});
    for (const Destination& destination : caught.destinations) {
      if (lacks_account(destination)) add(entry, destination);
    }
  });
}

}  // namespace routing
