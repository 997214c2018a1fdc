#include "mailboxes/emails/account_snapshot.h"

#include <algorithm>
#include <set>
#include <utility>

#include "async/turn.h"

namespace mailboxes {
namespace {

constexpr std::size_t kEmailsCountedAtOnce = 512;

// A mailbox can be deleted just before a page is read, and its copies are removed afterwards. One that an import has
// given another UIDVALIDITY has a tombstone too, but lives on under its new id.
bool HasMailInDeletedFolder(const AccountSnapshot& snapshot) {
  std::set<store::MailboxId> with_mail;
  for (const store::LoggedFolder& folder : *snapshot.summary.folders) {
    if (folder.is_destroyed() && folder.id.is_selectable() && snapshot.emails.HasEmailsIn(folder.id.mailbox))
      with_mail.insert(folder.id.mailbox);
  }
  for (const store::LoggedFolder& folder : *snapshot.summary.folders) {
    if (!folder.is_destroyed()) with_mail.erase(folder.id.mailbox);
  }
  return !with_mail.empty();
}

// Adds some whole threads, from that of `first` on. Returns the first Email of the rest, or null.
const CachedEmail* CountSomeThreads(const CachedEmails& emails, const CachedEmail& first, Tally* tally) {
  std::vector<const CachedEmail*> thread;
  std::size_t counted = 0;
  const CachedEmail* rest = nullptr;
  emails.by_thread().VisitFrom({first.thread, first.id}, [&](const CachedEmail* email) {
    if (!thread.empty() && thread.front()->thread != email->thread) {
      tally->Add(thread);
      thread.clear();
    }
    if (++counted > kEmailsCountedAtOnce && thread.empty()) rest = email;
    if (rest == nullptr) thread.push_back(email);
    return rest == nullptr;
  });
  tally->Add(thread);
  return rest;
}

}  // namespace

const Tally* AccountSnapshot::FindTally(const Viewer& viewer) const {
  const auto found = std::ranges::find(tallies, viewer, &Tally::viewer);
  return found == tallies.end() ? nullptr : &*found;
}

std::uint64_t AccountSnapshot::size_bytes() const {
  std::uint64_t bytes = sizeof(AccountSnapshot) + summary.size_bytes() + emails.size_bytes();
  for (const Tally& tally : tallies) bytes += tally.size_bytes();
  return bytes;
}

async::Task<SharedSnapshot> WithPage(SharedSnapshot before, store::LogPage page) {
  if (page.is_reset) {
    before = std::make_shared<const AccountSnapshot>(AccountSnapshot{.dropped = page.next.floor});
  } else if (before->is_complete && page.next == before->summary.cursor &&
             page.account.address == before->summary.address) {
    co_return before;
  }
  auto after = std::make_shared<AccountSnapshot>(*before);
  // Only the folders tell from which states changes can no longer be calculated.
  if (page.folders && page.next.floor > after->dropped)
    after->emails.DropTombstones(std::exchange(after->dropped, page.next.floor), page.next.floor);
  after->summary.Apply(&page);
  async::Turn turn;
  std::set<store::ThreadId> threads;
  for (const store::Email& email : page.emails) {
    if (const CachedEmail* const old = after->emails.Find(email.id)) threads.insert(old->thread);
    if (!after->tallies.empty()) threads.insert(email.thread);
    after->emails.Put(email);
    if (turn.IsOver()) co_await turn.Pass();
  }
  for (const store::ThreadId thread : threads) {
    const std::vector<const CachedEmail*> was = before->emails.EmailsOf(thread);
    const std::vector<const CachedEmail*> is = after->emails.EmailsOf(thread);
    for (Tally& tally : after->tallies) {
      tally.Remove(was);
      tally.Add(is);
    }
    if (turn.IsOver()) co_await turn.Pass();
  }
  after->is_complete = !page.has_more && !HasMailInDeletedFolder(*after);
  co_return after;
}

async::Task<SharedSnapshot> WithTally(SharedSnapshot before, Viewer viewer) {
  const CachedEmails& emails = before->emails;
  Tally tally(std::move(viewer));
  async::Turn turn;
  for (const CachedEmail* rest = emails.by_thread().size() == 0 ? nullptr : emails.by_thread().At(0);
       rest != nullptr;) {
    rest = CountSomeThreads(emails, *rest, &tally);
    if (turn.IsOver()) co_await turn.Pass();
  }
  auto after = std::make_shared<AccountSnapshot>(*before);
  std::erase_if(after->tallies, [&](const Tally& old) { return old.viewer().seen_mark == tally.viewer().seen_mark; });
  if (after->tallies.size() == AccountSnapshot::kTalliesMax) after->tallies.erase(after->tallies.begin());
  after->tallies.push_back(std::move(tally));
  co_return after;
}

}  // namespace mailboxes
