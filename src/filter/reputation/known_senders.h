// KnownSenders: what is known of those who send us mail, and what follows from it for the next one.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/read_write_lock.h"
#include "filter/arrival.h"
#include "filter/known/account_habits.h"
#include "filter/known/account_names.h"
#include "filter/known/correspondents.h"
#include "filter/known/reputation.h"
#include "filter/known/sender_lists.h"
#include "filter/reputation/known_facts.h"
#include "filter/reputation/known_identity.h"
#include "filter/step.h"
#include "mail/envelope/verdict.h"

namespace filter {

namespace signals {
class DomainLists;
}

// The operator's lists: addresses and domains, as known::ParseSenderFile() reads them.
struct SenderFiles {
  std::set<std::string, std::less<>> good{};
  std::set<std::string, std::less<>> bad{};
};

// Has the correspondents and the sending habits of all accounts, of which KnownSenders keeps only so many in memory.
// Thread: any.
class CorrespondentStore {
 public:
  virtual ~CorrespondentStore() = default;
  // Calls KnownSenders::RestoreCorrespondent() for each of the addresses that one of the accounts has. It gives up
  // after a moment.
  virtual async::Task<void> Load(std::vector<std::string> accounts, std::vector<std::string> addresses) = 0;
  virtual void Save(std::string_view account, std::string_view address, known::Minute until) = 0;
  // The same two with KnownSenders::RestoreHabit().
  virtual async::Task<void> LoadHabit(std::string account) = 0;
  virtual void SaveHabit(std::string_view account, const known::AccountHabits::LongTerm& habit) = 0;
};

// Whether KnownSenders gives the points of this reason.
bool IsOfKnownSenders(std::string_view reason);

// Thread: any, but lists() is for the one that sets them. Does no I/O: KnownKeeper brings what it remembers to the
// volume. Memory: 10 MiB at most, and the lists.
class KnownSenders {
 public:
  explicit KnownSenders(const base::Clock* clock, known::AccountNames names = {});

  // All calls and facts have addresses, and the tables have these names.
  const known::AccountNames& names() const { return names_; }

  // ---- Mail from strangers ----

  // Fills Findings::senders, unless the mail has them already, and Findings::acquaintances.
  void LookAt(const Mail& mail, Findings* findings) const;
  // Returns Acquaintance::is_trusted for a mail of these senders. An empty account stands for a stranger.
  bool Trusts(const Identities& senders, std::string_view account) const;
  // Whether some account may have a blocklist.
  bool MayHaveBlocklists() const;
  // Whether the account's own list blocks the sender of a mail from within the site. An entry for the account's own
  // address or domain does not, because people make such entries against forgeries.
  bool BlocksInside(std::string_view account, const std::string& sender) const;
  // Whether one of them is proven, and is on the allowlist that applies to the account.
  bool Allows(std::string_view account, const Identities& senders) const;
  bool HasWrittenTo(std::string_view account, std::string_view address) const;
  // Whether the author is proven, and the account has saved the address as a contact.
  bool IsSavedContact(std::string_view account, const Identity& author) const;
  // Of its domain, or of the address itself where strangers share the domain.
  bool HasGoodRecord(std::string_view address) const;
  // Whether it has a good record, and users have kept its mail under the names of several people.
  bool IsEstablishedService(std::string_view address) const;
  // A user, or an operator (no account), has called a mail spam; `message` as it lies in a mailbox. Enough different
  // users end the good record of its proven domain. Call it before LearnLabel().
  void CountReporter(std::string_view message, std::string_view account);
  // Whether the client is so bad that its mail waits behind other mail, whatever will be found in it.
  bool IsSuspect(const Arrival& arrival) const;
  // Whether good mail has come from the client lately, and little else.
  bool IsGood(const Arrival& arrival) const;
  // What came lately from the client, from -2 (good mail) to 4 (spam); 0: too little is known.
  double PointsOf(std::string_view client_ip) const;
  // Spam counts against its origin. Other mail counts for it only if something vouches for the mail.
  // `account` is the one whose verdict it is, or empty.
  void Learn(const Mail& mail, const mail::Verdict& verdict, double suspect_from, const std::string& account = {});
  void LearnUnknownRecipient(const Arrival& arrival);
  // Somebody has said what a mail is that we have delivered: for all who learn from people. `message` is the mail as it
  // lies in a mailbox. `is_in_front` tells the servers that hand on mail from outside; null: there are none.
  void LearnLabel(std::string_view message, bool is_spam,
                  const std::function<bool(const std::string& ip)>& is_in_front = nullptr);
  // The same for a mail that its user has read and kept, which counts less.
  void LearnKept(std::string_view message, const std::function<bool(const std::string& ip)>& is_in_front = nullptr);
  using CorrespondentListener = std::function<void(const Mail&, const mail::Verdict&, const std::string& account)>;
  // Hears of each mail from a proven correspondent that would have passed on its own, on the thread that has judged it.
  // To be set before there are other threads.
  void SetOnCorrespondent(CorrespondentListener hear) { on_correspondent_ = std::move(hear); }

  // ---- Mail of our users: `spam` says how likely it is that, from 0 to 1 ----

  // True: the account is stopped by this mail; said once.
  bool LearnSent(const Arrival& arrival, float spam, bool is_by_hand);
  bool LearnUnknownRecipientOf(std::string_view account, bool is_here = true);
  // Its mail has been reported as spam. False: it was stopped already.
  bool StopAccount(std::string_view account);
  bool IsStopped(std::string_view account) const;
  // An operator has released a stopped mail to so many recipients. False: the account was not stopped any more.
  bool Trust(std::string_view account, std::size_t recipients);
  // Before LearnSent(). It does nothing on a site whose senders all fit into memory.
  async::Task<void> RecallHabit(std::string account);
  void RestoreHabit(std::string_view account, const known::AccountHabits::LongTerm& saved);

  // ---- Correspondents: accounts and addresses are canonical ----

  // Borrowed; null: there is none. Before there are other threads.
  void SetCorrespondentStore(CorrespondentStore* store) { correspondent_store_ = store; }
  // `is_saved` tells from memory whether the account's address books have the address. It is called on any thread.
  // Before there are other threads.
  void SetSavedContacts(std::function<bool(std::string_view account, std::string_view address)> is_saved) {
    is_saved_ = std::move(is_saved);
  }
  // False: RecallCorrespondents() would do nothing, as on all small sites.
  bool MayLackCorrespondents() const;
  // Before a mail between these is looked at or learned from.
  async::Task<void> RecallCorrespondents(std::vector<std::string> accounts, std::vector<std::string> addresses);
  void RestoreCorrespondent(std::string_view account, std::string_view address, known::Minute until);

  // ---- Lists ----

  void SetFiles(std::shared_ptr<const SenderFiles> files);
  // `is_served` tells the site's own domains, on any thread. Either may be null.
  void SetDomains(std::shared_ptr<const signals::DomainLists> lists,
                  std::function<bool(std::string_view domain)> is_served);
  const known::SenderLists& lists() const { return lists_; }
  void SetLists(known::SenderLists lists);
  // Both are called on any thread. To be set before there are other threads.
  void SetListedRows(known::SenderLists::RowFinder rows, std::function<bool()> may_have_rows = nullptr) {
    listed_rows_ = std::move(rows);
    may_have_rows_ = std::move(may_have_rows);
  }

  // ---- What is kept: by KnownKeeper ----

  enum class Part : std::uint8_t { kCorrespondents, kReputation, kAccounts };
  static constexpr std::array kParts{Part::kCorrespondents, Part::kReputation, Part::kAccounts};
  std::string Write(Part part) const;
  // Errors: kCorrupt, kUnsupported; then it stays as it is.
  base::Result<> Read(Part part, std::string_view text);
  // Counts what was learned.
  std::uint64_t changes(Part part) const;

  // ---- For the other nodes of a cluster, which are to know the same: encoded facts (known_facts.h) ----

  // Hears all that is learned or listed here, on the thread where that happens. Before there are other threads.
  void SetEcho(std::function<void(std::string fact)> echo) { echo_ = std::move(echo); }
  // All that is known. For the thread that sets the lists.
  std::vector<std::string> AllFacts() const;
  // Learns it, without an echo. Gives the account that it stops, if any. Errors: kCorrupt, kUnsupported.
  base::Result<std::optional<std::string>> Repeat(std::string_view bytes);

 private:
  known::Minute Now() const { return known::MinuteOf(clock_->WallNow()); }
  SenderFacts FactsOf(const Mail& mail, Findings* findings) const;
  void AddRelays(const Mail& mail, SenderFacts* facts, Findings* findings) const;
  std::vector<Relay> FindRelays(const Mail& mail, const Identities& senders) const;
  Acquaintance AcquaintanceOf(std::string_view account, const SenderFacts& facts) const;
  bool HasMailboxesOfMany(std::string_view domain) const;
  bool IsShared(std::string_view domain) const;
  bool IsFromSharedServer(const Identity& envelope) const { return envelope.is_proven && IsShared(envelope.domain()); }
  // Under which the reputation of an address is kept, and that of the first proven sender. Empty: none is proven.
  std::string_view ReputationNameOf(std::string_view address) const;
  std::string_view ReputationNameOf(const Identities& senders) const;
  auto Reading(auto read) const {
    const auto hold = lock_.ToRead();
    return read();
  }
  void CountWrittenName(std::string_view text, const std::string& author);
  template <class Find>
  static Listed Search(const Identities& senders, Find find);
  Listed FindFor(std::string_view user, const Identities& senders) const;
  std::optional<known::Opinion> FindInFiles(const std::string& address) const;
  bool IsCorrespondent(std::string_view account, const Identity& author) const;
  void LearnDelivered(std::string_view message, bool is_spam, float weight,
                      const std::function<bool(const std::string& ip)>& is_in_front);
  known::Minute CorrespondentUntil(std::string_view account, std::string_view address) const;
  // Each gives what the public call does.
  void Take(const fact::Outcome& outcome);
  void Take(const fact::Uncaught& uncaught);
  bool Take(const fact::Sent& sent);
  bool Take(const fact::UnknownRecipient& unknown);
  bool Take(const fact::Trusted& trusted);
  void Take(const fact::Habit& habit);
  void Take(known::SenderLists lists);
  auto TakeAndEcho(const auto& fact) {
    if (echo_) echo_(Encode(fact));
    return Take(fact);
  }
  // As TakeAndEcho(), of a fact about an account's habit.
  bool TakeAndSave(const auto& fact);
  std::optional<known::AccountHabits::LongTerm> HabitOf(std::string_view account) const;
  void Changed(Part part) { changes_[static_cast<std::size_t>(part)] += 1; }

  const base::Clock* clock_;
  known::AccountNames names_;
  std::function<void(std::string fact)> echo_;
  CorrespondentListener on_correspondent_;
  CorrespondentStore* correspondent_store_ = nullptr;
  std::function<bool(std::string_view account, std::string_view address)> is_saved_;
  known::SenderLists::RowFinder listed_rows_;
  std::function<bool()> may_have_rows_;
  base::ReadWriteLock lock_;  // Of all below; taken by the public calls.
  known::Correspondents correspondents_;
  known::Reputation reputation_;
  known::AccountHabits habits_;
  known::SenderLists lists_;
  std::shared_ptr<const SenderFiles> files_;  // Never null.
  std::shared_ptr<const signals::DomainLists> domain_lists_;
  std::function<bool(std::string_view domain)> is_served_;
  std::array<std::uint64_t, kParts.size()> changes_{};
};

}  // namespace filter
