// Walk: one address on its way through the entries of an AddressBook to its destinations.
#pragma once

#include <forward_list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "mail/address/address.h"
#include "routing/address_book.h"
#include "routing/table_text.h"

namespace routing {

// What a directory has answered for one lookup, by key. Its cache may forget an answer at any time.
using DirectoryAnswers = std::map<std::string, SharedEntry, std::less<>>;

// Used once. Time: each entry is followed once at most, so that entries that lead to each other many times over cost no
// more than their number.
class Walk {
 public:
  // Borrows both. `answers` may be null; it gets what the walk finds in the cache.
  explicit Walk(const AddressBook* book, DirectoryAnswers* answers = nullptr) : book_(*book), answers_(answers) {}

  Expansion Resolve(const mail::Address& recipient);
  Expansion ResolveUnknown(const mail::Address& recipient);

  // Before resolving: the entry of this key then leads nowhere. Borrows the key.
  void Skip(std::string_view key) { followed_.insert(key); }
  // Before Resolve(): an address in any other domain of ours is then a destination, whatever entry it has.
  void StayWithin(std::string domain) { only_domain_ = std::move(domain); }
  // Before Resolve(): see LookupOf::kMembers.
  void OpenList() {
    opens_list_ = true;
    defers_restrictions_ = true;
  }
  // Before resolving: a members-only list is then a destination, and adds no restriction.
  void DeferRestrictions() { defers_restrictions_ = true; }
  // Afterwards. The keys include the skipped ones, and live as long as this.
  const std::set<std::string_view>& followed() const { return followed_; }

 private:
  struct Found {
    FlatTable::Entry entry;
    std::string_view detail;  // Of the address, when the entry is that of the address without it.
    SharedEntry live{};       // Null: it is from a file.
  };
  // An entry that led here.
  struct Step {
    std::string_view key;
    bool keeps_copy = false;  // It names itself: its own mailbox gets the mail too.
  };
  // The members-only list whose members are being visited.
  struct ClosedList {
    std::size_t restriction = 0;  // Its index in Expansion::restrictions.
    std::size_t step = 0;         // Its index in path_.
  };
  bool IsInOtherDomain(std::string_view domain) const;
  std::optional<Found> FindEntry(const mail::Address& address);
  std::optional<Found> FindInTables(const std::string& key);
  // The entry, or null and a note in the expansion that it must be asked for.
  SharedEntry FindInDirectory(const std::string& key);
  void CheckAlias(std::string_view address);
  void AddDomainMembers(std::string_view domain, std::vector<Target>* targets);
  // With its targets packed as those of files are.
  Found Keep(SharedEntry entry);
  std::optional<Found> FindFallback(const mail::Address& address);
  void FollowEntry(const mail::Address& address, const Found& found);
  bool IsPartOfClosedList(std::string_view list) const;
  bool IsReachedFromOtherDomain(std::string_view list) const;
  void FollowPost(const mail::Address& address, const Found& found);
  void Visit(const mail::Address& address);
  void Follow(const mail::Address& address, const Found& found);
  void FollowTargets(const mail::Address& from, std::string_view value, std::string_view detail);
  void Arrive(const mail::Address& address);
  void ArriveHere(const mail::Address& address);
  void ArriveAtRelay(const mail::Address& address);
  void AddDestination(Destination destination);
  bool ComesBack(std::string_view key);
  void TakeOwner(std::string_view key);
  void Fail(Outcome outcome, std::string reason);
  Expansion Finish();

  const AddressBook& book_;
  DirectoryAnswers* answers_;
  std::forward_list<std::pair<SharedEntry, std::string>> kept_;  // What the views of a Found point into.
  std::string only_domain_;                                      // Empty: all are followed.
  // These join Expansion::unasked, and do not make the outcome kPending. Mail is not accepted without their answers.
  std::vector<std::string> unchecked_;
  std::optional<ClosedList> closed_;
  bool opens_list_ = false;
  bool defers_restrictions_ = false;
  bool is_behind_post_ = false;  // What is reached now is a subscriber.
  Expansion out_;
  std::vector<Step> path_;
  std::set<std::string_view> followed_;      // Keys of all entries that were followed.
  std::set<std::string, std::less<>> seen_;  // Destinations, once an entry has been followed.
  std::set<std::string, std::less<>> seen_subscribers_;
  std::size_t address_bytes_ = 0;  // Of all destinations.
  std::string_view dead_end_;      // An entry without targets.
};

}  // namespace routing
