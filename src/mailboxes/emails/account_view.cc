#include "mailboxes/emails/account_view.h"

#include <algorithm>
#include <utility>

#include "async/turn.h"
#include "base/check.h"
#include "gateway/email_log.h"
#include "mailboxes/emails/account_snapshot.h"
#include "mailboxes/emails/email_cache.h"
#include "mailboxes/reach.h"

namespace mailboxes {

using async::Task;
using base::Result;

namespace {

constexpr std::size_t kEmailsVisitedAtOnce = 256;
// The log of a busy account may move between a read and the compare-and-advance, without a change of the user's state.
constexpr int kAdvanceAttemptsMax = 16;

template <class T>
const CachedEmail* EmailOf(const T& item) {
  return &*item;
}
const CachedEmail* EmailOf(const PlacedEmail& item) {
  return item.email;
}

// `count` Emails of an order, from that position on.
template <class KeyOf, class Order>
std::vector<const CachedEmail*> SliceOf(const Order& order, std::size_t first, std::size_t count) {
  std::vector<const CachedEmail*> slice;
  slice.reserve(count);
  order.VisitFrom(KeyOf()(order.At(first)), [&](const auto& item) {
    slice.push_back(EmailOf(item));
    return slice.size() < count;
  });
  return slice;
}

// The positions of a mailbox's Emails: the first, and their number.
std::pair<std::size_t, std::size_t> PositionsOf(store::MailboxId mailbox, const EmailOrder& order) {
  const std::size_t first = order.CountBelow({mailbox, kBeforeAllEmails});
  return {first, order.CountBelow({mailbox.Next(), kBeforeAllEmails}) - first};
}

// The folder whose number ifInState advances. If possible it is one that no other user sees, whose states then stay.
std::vector<store::FolderId> FolderToAdvance(const VisibleFolders& folders, bool needs_readable) {
  std::vector<store::FolderId> chosen;
  for (const ViewedFolder& folder : folders.all()) {
    if (folder.is_placeholder || (needs_readable && !folder.is_readable())) continue;
    if (folders.viewer().is_owner() && folders.summary().access->GrantsOn(folder.uid_validity).empty())
      return {folder.object_id};
    if (chosen.empty()) chosen.push_back(folder.object_id);
  }
  return chosen;
}

}  // namespace

// ---- DateOrder ----

DateOrder::DateOrder(const EmailOrder* order, store::MailboxId mailbox, const Viewer* viewer)
    : order_(order), mailbox_(mailbox), viewer_(viewer) {
  std::tie(first_, size_) = PositionsOf(mailbox, *order);
}

Email DateOrder::At(std::size_t index) const {
  CHECK(index < size_);
  return {order_->At(first_ + index).email, viewer_};
}

std::optional<std::size_t> DateOrder::IndexOf(const Email& email) const {
  if (size_ == 0 || order_->Find({mailbox_, email.id()}) == nullptr) return std::nullopt;
  return order_->CountBelow({mailbox_, email.id()}) - first_;
}

// ---- AccountView ----

struct AccountView::Moment {
  Moment(SharedSnapshot counted, VisibleFolders visible)
      : snapshot(std::move(counted)), folders(std::move(visible)), tally(snapshot->FindTally(folders.viewer())) {}

  const CachedEmails& emails() const { return snapshot->emails; }
  const Viewer& viewer() const { return folders.viewer(); }
  std::optional<Email> Show(const CachedEmail* email) const {
    if (email == nullptr || !viewer().Sees(*email)) return std::nullopt;
    return Email(email, &viewer());
  }

  const SharedSnapshot snapshot;
  const VisibleFolders folders;
  const Tally* const tally;
  const ChangeFinder changes{&snapshot->emails, &folders};
};

Task<Result<AccountView>> AccountView::Open(EmailCache* cache, Mailboxes* user, store::AccountId account) {
  AccountView view(cache, user, account);
  CO_RETURN_IF_ERROR(co_await view.Refresh());
  co_return view;
}

Task<Result<>> AccountView::Refresh() {
  ASSIGN_OR_CO_RETURN(const auto subscriptions, co_await VisibleFolders::ReadSubscriptions(user_, account_));
  ASSIGN_OR_CO_RETURN(SharedSnapshot snapshot, co_await cache_->Read(user_, account_));
  VisibleFolders folders(snapshot->summary, user_->actor(), subscriptions);
  if (snapshot->FindTally(folders.viewer()) == nullptr) snapshot = co_await cache_->Count(snapshot, folders.viewer());
  moments_.push_back(std::make_shared<const Moment>(std::move(snapshot), std::move(folders)));
  co_return Result<>();
}

const ReachedAccount& AccountView::account() const {
  return now().folders.account();
}

const AccountStates& AccountView::states() const {
  return now().folders.states();
}

// ---- Folders ----

std::span<const ViewedFolder> AccountView::folders() const {
  return now().folders.all();
}

const ViewedFolder* AccountView::FindFolder(store::MailboxId id) const {
  return now().folders.Find(id);
}

const ViewedFolder* AccountView::FindFolder(const store::FolderId& id) const {
  return now().folders.Find(id);
}

const ViewedFolder* AccountView::FindFolder(store::SpecialUse use) const {
  const auto found = std::ranges::find(folders(), use, &ViewedFolder::use);
  return found == folders().end() ? nullptr : &*found;
}

const ViewedFolder* AccountView::FindPath(std::string_view path) const {
  return now().folders.Find(path);
}

FolderCounts AccountView::CountsOf(store::MailboxId id) const {
  return now().tally->CountsOf(id);
}

std::string AccountView::NameOf(std::string_view path) const {
  return now().folders.prefix() + std::string(path);
}

Folder AccountView::OpenFolder(const ViewedFolder& folder) const {
  CHECK(!folder.is_placeholder);
  store::Mailbox mailbox;
  mailbox.name = folder.path;
  // As in IMAP, where only the owner sees the use.
  if (now().viewer().is_owner()) mailbox.use = folder.use;
  return {user_, {Reach(user_, account_), folder.id, folder.rights}, account().address, mailbox};
}

// ---- Emails and threads ----

std::optional<Email> AccountView::Find(const store::EmailId& id) const {
  return now().Show(now().emails().Find(id));
}

std::optional<Email> AccountView::Find(store::MailboxId mailbox, std::uint32_t uid) const {
  return now().Show(now().viewer().Reads(mailbox) ? now().emails().Find(mailbox, uid) : nullptr);
}

std::vector<Email> AccountView::EmailsFrom(store::MailboxId mailbox, std::uint32_t first_uid,
                                           std::size_t count_max) const {
  std::vector<Email> emails;
  if (!now().viewer().Reads(mailbox)) return emails;
  now().emails().by_uid().VisitFrom({mailbox, first_uid}, [&](const CachedEmails::Row& row) {
    if (row.mailbox != mailbox || emails.size() == count_max) return false;
    emails.emplace_back(row.email, &now().viewer());
    return true;
  });
  return emails;
}

std::vector<Email> AccountView::EmailsOf(store::ThreadId thread) const {
  std::vector<Email> emails;
  for (const CachedEmail* const cached : now().emails().EmailsOf(thread)) {
    if (const std::optional<Email> email = now().Show(cached)) emails.push_back(*email);
  }
  return emails;
}

std::size_t AccountView::email_count() const {
  return now().tally->emails();
}

std::size_t AccountView::thread_count() const {
  return now().tally->threads();
}

DateOrder AccountView::EmailsIn(store::MailboxId id) const {
  return now().viewer().Reads(id) ? DateOrder(&now().emails().by_mailbox(), id, &now().viewer()) : DateOrder();
}

DateOrder AccountView::ThreadsIn(store::MailboxId id) const {
  return now().viewer().Reads(id) ? DateOrder(&now().emails().thread_heads(), id, &now().viewer()) : DateOrder();
}

Task<void> AccountView::ForEach(std::optional<store::MailboxId> folder, Direction direction,
                                std::function<bool(const Email&)> visit) const {
  const Moment& moment = now();
  if (folder && !moment.viewer().Reads(*folder)) co_return;
  const CachedEmails& emails = moment.emails();
  auto [first, left] = folder ? PositionsOf(*folder, emails.by_mailbox()) : std::pair(0uz, emails.by_id().size());
  const bool is_reversed = direction == Direction::kNewestFirst;
  async::Turn turn;
  while (left > 0) {
    const std::size_t count = std::min(left, kEmailsVisitedAtOnce);
    left -= count;
    const std::size_t from = is_reversed ? first + left : std::exchange(first, first + count);
    std::vector<const CachedEmail*> slice = folder ? SliceOf<PlacedEmail::Key>(emails.by_mailbox(), from, count)
                                                   : SliceOf<CachedEmails::IdKey>(emails.by_id(), from, count);
    if (is_reversed) std::ranges::reverse(slice);
    for (const CachedEmail* const cached : slice) {
      if (const std::optional<Email> email = moment.Show(cached); email && !visit(*email)) co_return;
    }
    if (turn.IsOver()) co_await turn.Pass();
  }
}

// ---- Changes ----

Task<std::optional<ObjectChanges<store::EmailId>>> AccountView::EmailChanges(std::string since,
                                                                             std::size_t changes_max) const {
  return now().changes.OfEmails(std::move(since), changes_max);
}

Task<std::optional<ObjectChanges<store::ThreadId>>> AccountView::ThreadChanges(std::string since,
                                                                               std::size_t changes_max) const {
  return now().changes.OfThreads(std::move(since), changes_max);
}

Task<std::optional<FolderChanges>> AccountView::MailboxChanges(std::string since, std::size_t changes_max) const {
  return now().changes.OfMailboxes(std::move(since), changes_max);
}

std::optional<FolderChanges> AccountView::MailboxListChanges(std::string_view since) const {
  return now().changes.OfMailboxList(since);
}

Task<std::optional<std::vector<ChangedEmail>>> AccountView::ChangedEmails(std::string since) const {
  return now().changes.AllOfEmails(std::move(since));
}

Task<Result<>> AccountView::Advance(StateType type, std::string state) {
  const gateway::EmailLog log(Reach(user_, account_).client(), account_);
  const bool is_of_emails = type == StateType::kEmail;
  for (int attempt = 0; attempt < kAdvanceAttemptsMax; ++attempt) {
    if (state != (is_of_emails ? states().email : states().mailbox))
      co_return base::Error(base::Errc::kExists, "the state has changed");
    store::LogAdvance advance{.expected = now().snapshot->summary.cursor.state};
    (is_of_emails ? advance.folders : advance.renumbered_folders) = FolderToAdvance(now().folders, is_of_emails);
    const Result<> advanced = co_await log.Advance(std::move(advance));
    if (!advanced && advanced.error().code() != base::Errc::kExists) co_return advanced;
    CO_RETURN_IF_ERROR(co_await Refresh());
    if (advanced) co_return advanced;
  }
  co_return base::Error(base::Errc::kBusy, "the account keeps changing; try again");
}

}  // namespace mailboxes
