#include "routing/walk.h"

#include <algorithm>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "base/check.h"
#include "mail/address/address_domain.h"
#include "mail/ascii.h"
#include "routing/list_limit.h"
#include "routing/lookup_keys.h"

namespace routing {
namespace {

// Targets come from the table's loader, which made their texts with Address::ToString().
mail::Address Unpack(std::string_view text) {
  // A domain of U-labels may have been longer than a mailbox may be on the wire.
  auto address = mail::Address::Parse(text, {.utf8 = true, .mailbox_bytes_max = 2000});
  CHECK(address.has_value());
  return *std::move(address);
}

// "bob: bob, archive".
bool NamesItself(const FlatTable::Entry& entry) {
  bool names_itself = false;
  ForEachPacked(entry.value.substr(1), [&](TargetKind, std::string_view text) {
    names_itself = names_itself || mail::EqualsIgnoreCase(text, entry.key);
  });
  return names_itself;
}

}  // namespace

Expansion Walk::Resolve(const mail::Address& recipient) {
  mail::Address address = recipient;
  if (address.domain.empty()) address.domain = book_.default_domain_;
  // Only the address that the client names can be a trap. Were the target of an alias one, a former member of a list
  // would turn all mail to that list into spam.
  if (book_.IsSpamTrap(address)) {
    out_.is_alias = true;
    AddDestination({.address = Unpack(mail::kSpamTrapAccount), .account = std::string(mail::kSpamTrapAccount)});
  } else {
    Visit(address);
  }
  return Finish();
}

Expansion Walk::ResolveUnknown(const mail::Address& recipient) {
  const mail::Address address = book_.InOwnDomain(recipient);
  if (const std::optional<Found> found = FindFallback(address)) {
    out_.is_alias = true;
    FollowEntry(address, *found);
  } else if (book_.IsLocalDomain(address.domain) && mail::EqualsIgnoreCase(address.local, "root")) {
    // cron and others write to it from the first day on, and throw away what is refused.
    out_.is_alias = true;
    ArriveHere({.local = "postmaster", .domain = address.domain});
  }
  return Finish();
}

Expansion Walk::Finish() {
  if (out_.is_misconfigured()) {
    out_.destinations.clear();
  } else if (!out_.unasked.empty()) {
    out_.outcome = Outcome::kPending;
    out_.destinations.clear();
  } else if (out_.destinations.empty() && !dead_end_.empty()) {
    out_.outcome = Outcome::kTableError;
    out_.reason = fmt::format("{} has no target that Posthorn can serve", dead_end_);
  } else if (out_.destinations.empty()) {
    out_.outcome = Outcome::kUnknown;
  }
  out_.unasked.insert(out_.unasked.end(), unchecked_.begin(), unchecked_.end());
  return std::move(out_);
}

void Walk::Visit(const mail::Address& address) {
  if (closed_) {
    out_.restrictions[closed_->restriction].members.insert(
        book_.InOwnDomain(address).WithoutDetail(book_.delimiter_).CanonicalKey());
  }
  if (IsInOtherDomain(address.domain)) return AddDestination({.address = address, .account = {}});
  if (const auto found = FindEntry(address)) return Follow(address, *found);
  const mail::Address own = book_.InOwnDomain(address);
  if (own.domain != address.domain) {
    if (const auto found = FindEntry(own)) return Follow(own, *found);
  }
  Arrive(own);
}

bool Walk::IsInOtherDomain(std::string_view domain) const {
  return !only_domain_.empty() && book_.IsOwnDomain(domain) && book_.TargetOf(domain) != only_domain_;
}

std::optional<Walk::Found> Walk::FindEntry(const mail::Address& address) {
  if (book_.entries_.empty() && book_.live_ == nullptr) return std::nullopt;
  std::string key = address.CanonicalKey();
  std::optional<Found> found = FindInTables(key);
  if (found) return found;
  const std::string_view detail = address.Detail(book_.delimiter_);
  if (address.local.contains(book_.delimiter_)) key = address.WithoutDetail(book_.delimiter_).CanonicalKey();
  if (!detail.empty()) found = FindInTables(key);
  if (!found && book_.live_ != nullptr && book_.live_->HasDirectory(address.domain)) {
    SharedEntry entry = FindInDirectory(key);
    if (entry && (entry->kind == LiveEntry::Kind::kAlias || entry->kind == LiveEntry::Kind::kList))
      found = Keep(std::move(entry));
  }
  if (found) found->detail = detail;
  return found;
}

std::optional<Walk::Found> Walk::FindInTables(const std::string& key) {
  if (const auto entry = book_.entries_.Find(key)) return Found{*entry, {}};
  SharedEntry managed = book_.live_ == nullptr ? nullptr : book_.live_->FindManaged(key);
  if (managed == nullptr || managed->kind == LiveEntry::Kind::kFallback) return std::nullopt;
  if (!managed->is_of_rename && book_.live_->HasDirectory(mail::DomainOf(key))) CheckAlias(key);
  return Keep(std::move(managed));
}

// Those who cannot wait for a directory still learn where the alias leads.
void Walk::CheckAlias(std::string_view address) {
  std::string key = AliasCheckKey(address);
  if (answers_ != nullptr) {
    FindInDirectory(key);
  } else if (book_.live_->FindCached(key) == nullptr) {
    unchecked_.push_back(std::move(key));
  }
}

SharedEntry Walk::FindInDirectory(const std::string& key) {
  out_.is_live = true;
  if (answers_ != nullptr) {
    if (const auto answer = answers_->find(key); answer != answers_->end()) return answer->second;
  }
  SharedEntry cached = book_.live_->FindCached(key);
  if (cached != nullptr && answers_ != nullptr) answers_->emplace(key, cached);
  if (cached == nullptr && (out_.unasked.empty() || out_.unasked.back() != key)) out_.unasked.push_back(key);
  return cached;
}

void Walk::AddDomainMembers(std::string_view domain, std::vector<Target>* targets) {
  if (IsInOtherDomain(domain))
    return targets->push_back({.kind = TargetKind::kAddress, .text = fmt::format("*@{}", domain)});
  const SharedEntry members = FindInDirectory(MembersKey(book_.TargetOf(domain)));
  if (members == nullptr) return;
  // A longer answer is cut off. Counting the recipients would miss that if several members share a mailbox.
  if (members->targets.size() > kListMembersMax) {
    return Fail(Outcome::kTableError,
                fmt::format("{} has more than {} accounts, the most that a list can reach", domain, kListMembersMax));
  }
  for (const std::string& address : members->targets)
    targets->push_back({.kind = TargetKind::kAddress, .text = address});
}

Walk::Found Walk::Keep(SharedEntry entry) {
  out_.is_live = true;
  std::vector<Target> targets;
  for (const std::string& text : entry->targets) {
    const bool is_domain = text.starts_with('@');
    if (is_domain && entry->kind == LiveEntry::Kind::kList) {
      AddDomainMembers(text.substr(1), &targets);
      continue;
    }
    targets.push_back(
        {.kind = is_domain ? TargetKind::kDomain : TargetKind::kAddress, .text = text.substr(is_domain ? 1 : 0)});
  }
  const auto& [live, value] = kept_.emplace_front(std::move(entry), AddressBook::kVirtual + PackTargets(targets));
  return {.entry = {.key = live->key, .value = value, .origin = {}}, .detail = {}, .live = live};
}

// The other address of a renamed account, a pattern, or the domain's catch-all.
std::optional<Walk::Found> Walk::FindFallback(const mail::Address& address) {
  const LiveEntries* const live = book_.live_.get();
  SharedEntry entry;
  if (live != nullptr) {
    const std::string account = address.WithoutDetail(book_.delimiter_).CanonicalKey();
    entry = live->FindManaged(account);
    if (entry == nullptr || !entry->is_of_rename) entry = live->FindPattern(account);
  }
  if (entry != nullptr) {
    Found found = Keep(std::move(entry));
    found.detail = address.Detail(book_.delimiter_);
    return found;
  }
  if (const auto of_file = book_.catch_alls_.Find(address.domain)) return Found{*of_file, {}};
  if (live == nullptr) return std::nullopt;
  entry = live->FindManaged("@" + address.domain);
  if (entry == nullptr && live->HasDirectory(address.domain)) entry = FindInDirectory("@" + address.domain);
  if (entry == nullptr || entry->targets.empty()) return std::nullopt;
  return Keep(std::move(entry));
}

void Walk::Follow(const mail::Address& address, const Found& found) {
  const std::string_view key = found.entry.key;
  out_.is_alias = true;
  // "bob: bob, archive" keeps a copy for bob: an entry that names itself means the mailbox, as in Postfix.
  if (!path_.empty() && path_.back().key == key) return Arrive(address);
  if (ComesBack(key) || !followed_.insert(key).second) return;
  if (found.entry.value.size() == 1) {  // The kind alone: all its targets were left out.
    if (found.live == nullptr) dead_end_ = key;
    out_.missing.emplace_back(key);
    return;
  }
  if (path_.size() >= book_.limits_.depth_max) {
    return Fail(Outcome::kTableError, fmt::format("{} is nested in more than {} other entries", key, path_.size()));
  }
  const bool is_virtual = found.entry.value.front() == AddressBook::kVirtual;
  if (path_.empty() && !is_virtual) TakeOwner(key);
  FollowEntry(address, found);
}

void Walk::FollowEntry(const mail::Address& address, const Found& found) {
  const bool is_list = found.live != nullptr && found.live->kind == LiveEntry::Kind::kList;
  const bool is_opened = opens_list_ && path_.empty();
  const bool has_own_rule = is_list && !IsPartOfClosedList(found.entry.key);
  const bool restricts = has_own_rule && (found.live->is_for_members_only || is_opened);
  // The owners of an opened list cannot approve for a members-only list, and its refusal must not keep the post from
  // the other members of another domain's alias or list. So it gets a post of its own.
  const bool is_judged_later =
      restricts && !is_opened && (defers_restrictions_ || IsReachedFromOtherDomain(found.entry.key));
  if (is_judged_later && !found.live->queues_posts()) out_.has_deferred_restriction = true;
  if (is_list && (found.live->queues_posts() || is_judged_later) && !is_opened && !is_behind_post_)
    return FollowPost(address, found);
  if (path_.empty() && found.live != nullptr) out_.owner = found.live->owner;
  out_.has_list = out_.has_list || is_list;
  const std::optional<ClosedList> outer = closed_;
  if (has_own_rule) closed_.reset();
  if (restricts && !is_judged_later) {
    closed_ = ClosedList{.restriction = out_.restrictions.size(), .step = path_.size()};
    out_.restrictions.push_back({.list = found.live});
  }
  // A detail would choose the folder of each member of a list.
  const bool keeps_detail = found.entry.value.front() == AddressBook::kVirtual && !is_list;
  path_.push_back({found.entry.key, NamesItself(found.entry)});
  FollowTargets(address, found.entry.value.substr(1), keeps_detail ? found.detail : std::string_view());
  path_.pop_back();
  closed_ = outer;
}

// A list within a members-only list takes what that takes, and its members may post there. This holds only within a
// domain, because a domain's administrator can name any list as a member. The entries of files and directories are the
// operator's, and those of a rename are ours, so they may lead across domains.
bool Walk::IsPartOfClosedList(std::string_view list) const {
  if (!closed_) return false;
  const std::string domain = book_.TargetOf(mail::DomainOf(list));
  return std::ranges::none_of(std::span(path_).subspan(closed_->step), [&](const Step& step) {
    if (book_.TargetOf(mail::DomainOf(step.key)) == domain || !step.key.contains('@')) return false;
    const SharedEntry managed = book_.live_->FindManaged(step.key);
    return managed != nullptr && !managed->is_of_rename;
  });
}

// The entry of a rename does not count, because it is only another address of its target.
bool Walk::IsReachedFromOtherDomain(std::string_view list) const {
  const std::string domain = book_.TargetOf(mail::DomainOf(list));
  return std::ranges::any_of(path_, [&](const Step& step) {
    if (book_.TargetOf(mail::DomainOf(step.key)) == domain) return false;
    const SharedEntry managed = book_.live_->FindManaged(step.key);
    return managed == nullptr || !managed->is_of_rename;
  });
}

// The list itself is the destination. Its members are still visited, for its restriction and for the sender's limits.
// They are kept apart, because somebody who is also reached in another way must not wait for the list's moderator.
void Walk::FollowPost(const mail::Address& address, const Found& found) {
  out_.has_list = true;
  const auto list = mail::Address::Parse(found.entry.key, mail::kStoredAddress);
  AddDestination({.address = list.value_or(address), .account = {}, .is_list = true});
  std::set<std::string_view> followed = std::exchange(followed_, {});
  is_behind_post_ = true;
  FollowEntry(address, found);
  is_behind_post_ = false;
  followed_ = std::move(followed);
}

// Whether the entry is being followed already. Two people who get copies of each other's mail lead to each other, and
// that is no mistake: the mail arrives at who keeps a copy. A circle in which nobody does leads nowhere.
bool Walk::ComesBack(std::string_view key) {
  const auto begin = std::ranges::find(path_, key, &Step::key);
  if (begin == path_.end()) return false;
  if (std::none_of(begin, path_.end(), [](const Step& step) { return step.keeps_copy; })) {
    Fail(Outcome::kLoop, fmt::format("{} leads back to itself through {}", key, path_.back().key));
  }
  return true;
}

void Walk::FollowTargets(const mail::Address& from, std::string_view packed, std::string_view detail) {
  ForEachPacked(packed, [&](TargetKind kind, std::string_view text) {
    if (out_.outcome != Outcome::kResolved) return;
    if (kind == TargetKind::kDiscard) {
      return AddDestination({.address = {.local = std::string(kDiscardAddress), .domain = {}}, .account = {}});
    }
    if (kind == TargetKind::kDomain) return Visit({.local = from.local, .domain = std::string(text)});
    mail::Address target = Unpack(text);
    const bool keeps_detail =
        !detail.empty() && book_.IsLocalDomain(target.domain) && target.Detail(book_.delimiter_).empty();
    if (keeps_detail) target.local.append(1, book_.delimiter_).append(detail);
    if (kind == TargetKind::kFinal) {
      Arrive(book_.InOwnDomain(std::move(target)));
    } else {
      Visit(target);
    }
  });
}

// No entry is left to follow.
void Walk::Arrive(const mail::Address& address) {
  if (book_.IsLocalDomain(address.domain)) return ArriveHere(address);
  if (book_.IsRelayDomain(address.domain)) return ArriveAtRelay(address);
  if (path_.empty()) out_.outcome = Outcome::kNotOurs;
  AddDestination({.address = address, .account = {}});
}

// RFC 5321 §4.5.1: postmaster is always there. His mail names the account that gets it, as that of an alias does.
void Walk::ArriveHere(const mail::Address& address) {
  Destination destination = book_.LocalDestination(address);
  if (destination.address != address) out_.is_alias = true;
  if (book_.live_ != nullptr && book_.live_->HasDirectory(destination.address.domain)) {
    const SharedEntry known = FindInDirectory(destination.account);
    if (known != nullptr && known->kind == LiveEntry::Kind::kGone) return out_.missing.push_back(destination.account);
  }
  AddDestination(std::move(destination));
}

void Walk::ArriveAtRelay(const mail::Address& address) {
  if (book_.IsKnownToRelay(address)) return AddDestination({.address = address, .account = {}});
  const auto entry = book_.catch_alls_.Find(address.domain);
  // A catch-all that leads to an unknown address of its own domain does not catch that one again.
  if (entry && followed_.insert(entry->key).second) {
    out_.is_alias = true;
    path_.push_back({entry->key});
    FollowTargets(address, entry->value.substr(1), {});
    path_.pop_back();
    return;
  }
  out_.missing.push_back(address.ToString());
}

void Walk::AddDestination(Destination destination) {
  std::string address = destination.address.ToString();
  const std::size_t bytes = address.size();
  if (out_.is_alias && !(is_behind_post_ ? seen_subscribers_ : seen_).insert(std::move(address)).second) return;
  if (out_.has_list) {
    std::vector<Destination>& reached = is_behind_post_ ? out_.subscribers : out_.destinations;
    if (reached.size() < kListMembersMax) return reached.push_back(std::move(destination));
    return Fail(Outcome::kTableError,
                fmt::format("it expands to more than {} recipients, the most that a list can reach", kListMembersMax));
  }
  if (out_.destinations.size() >= book_.limits_.recipients_max) {
    return Fail(Outcome::kTableError,
                fmt::format("it expands to more than {} recipients, the most that one mail may have "
                            "(mail.recipients_max): split the list into several aliases, and write to each",
                            out_.destinations.size()));
  }
  address_bytes_ += bytes;
  if (address_bytes_ > book_.limits_.address_bytes_max) {
    return Fail(Outcome::kTableError,
                fmt::format("it expands to addresses of more than {} bytes together", book_.limits_.address_bytes_max));
  }
  out_.destinations.push_back(std::move(destination));
}

// aliases(5): what cannot be delivered to the members of NAME goes to owner-NAME, if there is one; that name itself has
// no owner, so that there is an end.
void Walk::TakeOwner(std::string_view key) {
  constexpr std::string_view kOwner = "owner-";
  if (key.starts_with(kOwner)) return;
  std::string owner = fmt::format("{}{}", kOwner, key);
  if (book_.entries_.Find(owner)) out_.owner = std::move(owner);
}

void Walk::Fail(Outcome outcome, std::string reason) {
  out_.outcome = outcome;
  out_.reason = std::move(reason);
  out_.missing.clear();
}

}  // namespace routing
