#include "mailboxes/emails/changes.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include "async/turn.h"
#include "mailboxes/emails/visible_folders.h"

namespace mailboxes {
namespace {

using async::Task;
using Progress = State::Progress;

constexpr std::size_t kEventsVisitedAtOnce = 128;
// After changes in more threads than this, the counts of all folders are reported as changed.
constexpr std::size_t kThreadsTracedToFoldersMax = 256;

// The changes after `from` and up to `to`, of which the client has those up to `position`. The end stays fixed while
// the client reads them in pages, so the pages together are what one answer would have been.
struct ChangeRange {
  bool Has(std::uint64_t number) const { return from < number && number <= to; }

  std::uint64_t from = 0;
  std::uint64_t to = 0;
  std::uint64_t position = 0;
};

ChangeRange RangeAfter(const State& since, std::uint64_t last_number) {
  if (!since.progress) return {since.number, last_number};
  return {since.progress->from, since.number, since.progress->position};
}

// Until `visit` returns false.
Task<void> VisitEvents(const CachedEmails* emails, ChangeRange range, std::function<bool(const EmailEvent&)> visit) {
  async::Turn turn;
  std::uint64_t last = std::max(range.from, range.position);
  for (bool goes_on = last < range.to; goes_on;) {
    std::size_t visited = 0;
    goes_on = false;
    emails->events().VisitFrom(last + 1, [&](const EmailEvent& event) {
      if (event.number > range.to || !visit(event)) return false;
      last = event.number;
      goes_on = ++visited == kEventsVisitedAtOnce;
      return !goes_on;
    });
    if (turn.IsOver()) co_await turn.Pass();
  }
}

// Of the first time in the range that the Email entered or left a folder which the user reads. UINT64_MAX: none.
std::uint64_t FirstMoveIn(const ChangeRange& range, const CachedEmail& email, const Viewer& viewer) {
  std::uint64_t first = UINT64_MAX;
  for (const store::Stay& stay : email.stays) {
    if (!viewer.Reads(stay.mailbox)) continue;
    if (range.Has(stay.entered)) first = std::min(first, stay.entered);
    if (range.Has(stay.left)) first = std::min(first, stay.left);
  }
  return first;
}

// An Email is reported at one of its events. A move is preferred, because a later change of flags overwrites the event
// of an earlier one, and that must not take a creation out of the pages that are still to come.
bool IsReportedAt(const EmailEvent& event, const ChangeRange& range, const Viewer& viewer) {
  std::uint64_t first = FirstMoveIn(range, *event.email, viewer);
  if (first != UINT64_MAX) return event.number == first;
  for (const store::Stay& stay : event.email->stays) {
    if (range.Has(stay.changed) && viewer.Reads(stay.mailbox)) first = std::min(first, stay.changed);
  }
  return event.number == first;
}

// Whether an object was there for the user at the two ends of a range.
struct Presence {
  bool before = false;
  bool after = false;
};

Presence PresenceOf(const CachedEmail& email, const ChangeRange& range, const Viewer& viewer) {
  return {viewer.SawAt(email, range.from), viewer.SawAt(email, range.to)};
}

// Of the first time in the range that the Email appeared or vanished for the user. UINT64_MAX: none.
std::uint64_t FirstAppearanceOrLossIn(const ChangeRange& range, const CachedEmail& email, const Viewer& viewer) {
  std::uint64_t first = UINT64_MAX;
  for (const store::Stay& stay : email.stays) {
    for (const std::uint64_t number : {stay.entered, stay.left}) {
      if (range.Has(number) && number < first && viewer.SawAt(email, number - 1) != viewer.SawAt(email, number))
        first = number;
    }
  }
  return first;
}

// Nothing, unless this is the first event in the range that has changed the Emails of its thread. A change that was
// undone counts too, because the client may have fetched the thread in between.
Presence PresenceOfThreadAt(const EmailEvent& event, const ChangeRange& range, const CachedEmails& emails,
                            const Viewer& viewer) {
  if (FirstAppearanceOrLossIn(range, *event.email, viewer) != event.number) return {};
  const ChangeRange earlier{range.from, event.number - 1};
  Presence of_thread;
  for (const CachedEmail* const email : emails.EmailsOf(event.email->thread)) {
    if (FirstAppearanceOrLossIn(earlier, *email, viewer) != UINT64_MAX) return {};
    const Presence presence = PresenceOf(*email, range, viewer);
    of_thread = {of_thread.before || presence.before, of_thread.after || presence.after};
  }
  return of_thread;
}

// Fills one page of changes.
template <class Id>
class ChangesPage {
 public:
  ChangesPage(const ChangeRange& range, std::size_t changes_max, const StateKey& key)
      : range_(range), room_(changes_max), key_(key) {}

  // Positions ascend. False: the page was full.
  bool Add(const Id& id, Presence presence, std::uint64_t position) {
    if (!presence.before && !presence.after) return true;
    changes_.has_more = room_ == 0;
    if (changes_.has_more) return false;
    room_ -= 1;
    range_.position = position;
    (!presence.before ? changes_.created : presence.after ? changes_.updated : changes_.destroyed).push_back(id);
    return true;
  }

  // `end` is the state at the end of the range.
  ObjectChanges<Id> Finish(State end, const std::string& present, bool updates_all = false) && {
    if (changes_.has_more) end.progress = Progress{range_.from, range_.position, updates_all};
    changes_.new_state = FormatState(end, key_);
    changes_.has_more = changes_.new_state != present;
    return std::move(changes_);
  }

 private:
  ChangeRange range_;
  std::size_t room_;
  StateKey key_;
  ObjectChanges<Id> changes_;
};

// Those whose counts may have changed: a change of one Email can change unreadThreads wherever its thread is. Nothing:
// any folder.
Task<std::optional<std::set<store::MailboxId>>> FindRecounted(const CachedEmails* emails, const Viewer* viewer,
                                                              ChangeRange range) {
  std::set<store::ThreadId> threads;
  range.position = 0;
  co_await VisitEvents(emails, range, [&](const EmailEvent& event) {
    if (IsReportedAt(event, range, *viewer)) threads.insert(event.email->thread);
    return threads.size() <= kThreadsTracedToFoldersMax;
  });
  if (threads.size() > kThreadsTracedToFoldersMax) co_return std::nullopt;
  std::set<store::MailboxId> mailboxes;
  const auto add_folders_of = [&](const CachedEmail* email) {
    for (const store::Stay& stay : email->stays) {
      if (stay.left == 0 || stay.left > range.from) mailboxes.insert(stay.mailbox);
    }
  };
  for (const store::ThreadId thread : threads) std::ranges::for_each(emails->EmailsOf(thread), add_folders_of);
  co_return mailboxes;
}

std::uint64_t PositionOf(const VisibleFolders::History& folder) {
  return (std::uint64_t{store::NumberOf(folder.id.mailbox)} << 32 | folder.id.uid_validity) + 1;
}

// A placeholder that comes back has the same id, and the log knows only of its last life. So a client may still have
// one that looks new: it hears of its end, and a query drops it before it is added.
Presence PresenceOf(const VisibleFolders::History& folder, const ChangeRange& range, StateKind kind) {
  const bool exists = folder.ExistedAt(range.to);
  const bool may_be_back = !folder.id.is_selectable() && range.Has(folder.created);
  return {folder.ExistedAt(range.from) || (may_be_back && (!exists || kind == StateKind::kMailboxList)), exists};
}

struct FolderQuestion {
  StateKind kind;
  State since;
  std::size_t changes_max = SIZE_MAX;
  std::optional<std::set<store::MailboxId>> recounted{};  // As of FindRecounted().
};

FolderChanges FindFolderChanges(const VisibleFolders& folders, const FolderQuestion& question) {
  const State& since = question.since;
  const ChangeRange range = RangeAfter(since, folders.LastNumberOf(question.kind));
  const bool updates_all = since.progress ? since.progress->updates_all
                                          : since.details != folders.StateAt(question.kind, range.from).details;
  std::vector<VisibleFolders::History> histories(folders.histories().begin(), folders.histories().end());
  std::ranges::sort(histories, {}, PositionOf);
  ChangesPage<store::FolderId> page(range, question.changes_max, folders.state_key());
  bool has_only_counts = true;
  for (const VisibleFolders::History& history : histories) {
    if (PositionOf(history) <= range.position) continue;
    const Presence presence = PresenceOf(history, range, question.kind);
    const bool is_changed = presence.before != presence.after || updates_all || range.Has(history.changed);
    const bool is_recounted = history.id.is_selectable() && folders.viewer().Reads(history.id.mailbox) &&
                              (!question.recounted || question.recounted->contains(history.id.mailbox));
    if (!is_changed && !is_recounted) continue;
    if (!page.Add(history.id, presence, PositionOf(history))) break;
    if (is_changed && (presence.before || presence.after)) has_only_counts = false;
  }
  State end = folders.StateAt(question.kind, range.to);
  if (since.progress) end.details = since.details;
  const AccountStates& states = folders.states();
  const std::string& present = question.kind == StateKind::kMailbox ? states.mailbox : states.mailbox_list;
  return {std::move(page).Finish(end, present, updates_all), has_only_counts};
}

}  // namespace

Task<std::optional<ObjectChanges<store::EmailId>>> ChangeFinder::OfEmails(std::string since,
                                                                          std::size_t changes_max) const {
  const std::optional<State> state = folders_->Recognize(StateKind::kEmail, since);
  if (!state) co_return std::nullopt;
  const ChangeRange range = RangeAfter(*state, folders_->LastNumberOf(StateKind::kEmail));
  const Viewer& viewer = folders_->viewer();
  ChangesPage<store::EmailId> page(range, changes_max, folders_->state_key());
  co_await VisitEvents(emails_, range, [&](const EmailEvent& event) {
    return !IsReportedAt(event, range, viewer) ||
           page.Add(event.email->id, PresenceOf(*event.email, range, viewer), event.number);
  });
  co_return std::move(page).Finish(folders_->StateAt(StateKind::kEmail, range.to), folders_->states().email);
}

Task<std::optional<ObjectChanges<store::ThreadId>>> ChangeFinder::OfThreads(std::string since,
                                                                            std::size_t changes_max) const {
  const std::optional<State> state = folders_->Recognize(StateKind::kThread, since);
  if (!state) co_return std::nullopt;
  const ChangeRange range = RangeAfter(*state, folders_->LastNumberOf(StateKind::kThread));
  ChangesPage<store::ThreadId> page(range, changes_max, folders_->state_key());
  co_await VisitEvents(emails_, range, [&](const EmailEvent& event) {
    return page.Add(event.email->thread, PresenceOfThreadAt(event, range, *emails_, folders_->viewer()), event.number);
  });
  co_return std::move(page).Finish(folders_->StateAt(StateKind::kThread, range.to), folders_->states().thread);
}

Task<std::optional<FolderChanges>> ChangeFinder::OfMailboxes(std::string since, std::size_t changes_max) const {
  const std::optional<State> state = folders_->Recognize(StateKind::kMailbox, since);
  if (!state) co_return std::nullopt;
  const ChangeRange range = RangeAfter(*state, folders_->LastNumberOf(StateKind::kMailbox));
  auto recounted = co_await FindRecounted(emails_, &folders_->viewer(), range);
  co_return FindFolderChanges(*folders_, {StateKind::kMailbox, *state, changes_max, std::move(recounted)});
}

std::optional<FolderChanges> ChangeFinder::OfMailboxList(std::string_view since) const {
  const std::optional<State> state = folders_->Recognize(StateKind::kMailboxList, since);
  if (!state || state->progress) return std::nullopt;
  return FindFolderChanges(*folders_, {StateKind::kMailboxList, *state, SIZE_MAX, std::set<store::MailboxId>()});
}

Task<std::optional<std::vector<ChangedEmail>>> ChangeFinder::AllOfEmails(std::string since) const {
  const std::optional<State> state = folders_->Recognize(StateKind::kEmail, since);
  if (!state || state->progress) co_return std::nullopt;
  const ChangeRange range = RangeAfter(*state, folders_->LastNumberOf(StateKind::kEmail));
  const Viewer& viewer = folders_->viewer();
  std::vector<ChangedEmail> changes;
  co_await VisitEvents(emails_, range, [&](const EmailEvent& event) {
    if (!IsReportedAt(event, range, viewer)) return true;
    ChangedEmail changed{event.email->id, event.email->thread, {}, {}};
    for (const store::Stay& stay : event.email->stays) {
      if (stay.Covers(range.from) && viewer.Reads(stay.mailbox)) changed.mailboxes_before.push_back(stay.mailbox);
    }
    if (viewer.Sees(*event.email)) changed.now.emplace(event.email, &viewer);
    if (changed.now || !changed.mailboxes_before.empty()) changes.push_back(std::move(changed));
    return true;
  });
  co_return changes;
}

}  // namespace mailboxes
