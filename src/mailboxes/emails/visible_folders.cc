#include "mailboxes/emails/visible_folders.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/bytes.h"
#include "base/check.h"
#include "base/crc32c.h"
#include "gateway/sharing.h"
#include "mail/digest.h"
#include "mailboxes/emails/important_mark.h"
#include "store/names.h"
#include "store/sharing/user_view.h"

namespace mailboxes {
namespace {

namespace right = store::right;

// The same on every node and in every version, since states outlive both.
std::uint32_t StableDigest(std::string_view bytes) {
  return base::Crc32c(std::as_bytes(std::span(bytes)));
}

bool IsLookedUpWith(const store::LoggedFolder& folder, store::Rights rights) {
  return !folder.is_destroyed() && folder.id.is_selectable() && store::HasAll(rights, right::kLookup);
}

// The store does not know the mark, so two clients at once or a restore can give it to a second folder.
void DropSecondImportantMarks(std::span<ViewedFolder> folders) {
  bool is_taken = false;
  for (ViewedFolder& folder : folders) {
    if (IsImportant(folder) && std::exchange(is_taken, true)) folder.sort_order = SortOrderOf(folder);
  }
}

}  // namespace

// ---- AccountSummary ----

void AccountSummary::Apply(store::LogPage* page) {
  cursor = page->next;
  id = page->account.id;
  address = std::move(page->account.address);
  folders_forgotten = page->folders_forgotten;
  if (page->folders) {
    std::ranges::sort(*page->folders, {}, &store::LoggedFolder::name);
    folders = std::make_shared<const std::vector<store::LoggedFolder>>(*std::move(page->folders));
  }
  if (page->access) access = std::make_shared<const store::AccessList>(*std::move(page->access));
  CHECK(folders != nullptr && access != nullptr);
}

store::UserAccess AccountSummary::AccessOf(const Actor& user) const {
  return user.account == id ? store::UserAccess() : store::AccessOfUser(*access, address, user.address);
}

base::Result<> AccountSummary::CheckIsReachedBy(const Actor& user) const {
  const store::UserAccess rights = AccessOf(user);
  const auto is_looked_up = [&rights](const store::LoggedFolder& folder) {
    return IsLookedUpWith(folder, rights.On(folder.id.uid_validity));
  };
  if (std::ranges::any_of(*folders, is_looked_up)) return {};
  return base::Error(base::Errc::kNotFound, "no such account");
}

std::uint64_t AccountSummary::size_bytes() const {
  std::uint64_t bytes = sizeof(AccountSummary) + access->grants.size() * 2 * sizeof(store::Grant);
  for (const store::LoggedFolder& folder : *folders) bytes += sizeof(folder) + folder.name.size();
  return bytes;
}

ReachedAccount DescribeSharedAccount(store::AccountId id, std::string address, const store::UserAccess& access,
                                     store::Rights rights) {
  constexpr store::Rights kChangeNothing = right::kLookup | right::kRead | right::kPost;
  const bool may_create = store::HasAll(access.On(store::kAllMailboxes), right::kCreate);
  return {.id = id,
          .address = std::move(address),
          .kind = access.list.is_team ? ReachedAccount::Kind::kTeam : ReachedAccount::Kind::kColleague,
          .is_read_only = (rights & ~kChangeNothing) == 0 && !may_create,
          .may_create_at_top = may_create};
}

// ---- Folders ----

async::Task<base::Result<VisibleFolders::Subscriptions>> VisibleFolders::ReadSubscriptions(Mailboxes* user,
                                                                                           store::AccountId account) {
  Subscriptions names;
  if (account == user->actor().account) co_return names;
  ASSIGN_OR_CO_RETURN(std::vector<store::Mailbox> own, co_await user->ListOwn());
  for (store::Mailbox& mailbox : own) {
    if (mailbox.subscribed && !mailbox.exists) names.push_back(std::move(mailbox.name));
  }
  std::ranges::sort(names);
  co_return names;
}

VisibleFolders::VisibleFolders(AccountSummary summary, const Actor& user, const Subscriptions& subscriptions)
    : summary_(std::move(summary)), account_{summary_.id, summary_.address} {
  const store::UserAccess access = summary_.AccessOf(user);
  folders_.reserve(summary_.folders->size());
  if (access.user.empty()) {
    ShowAll();
  } else {
    ShowShared(access, subscriptions);
  }
  DropSecondImportantMarks(folders_);
  for (std::size_t i = 0; i < folders_.size(); ++i) by_id_.emplace_back(folders_[i].object_id, i);
  std::ranges::sort(by_id_);
  for (const History& history : histories_) Raise(StateKind::kMailboxList, history.changed);
  Raise(StateKind::kMailbox, std::max(LastNumberOf(StateKind::kMailboxList), LastNumberOf(StateKind::kEmail)));
  const auto present = [this](StateKind kind) { return FormatState(StateAt(kind, LastNumberOf(kind)), state_key_); };
  states_ = {.mailbox = present(StateKind::kMailbox),
             .mailbox_list = present(StateKind::kMailboxList),
             .thread = present(StateKind::kThread),
             .email = present(StateKind::kEmail),
             .email_delivery = present(StateKind::kEmailDelivery)};
}

void VisibleFolders::ShowAll() {
  for (const store::LoggedFolder& logged : *summary_.folders) {
    if (!logged.is_destroyed()) Add(logged, right::kAll);
  }
  for (const store::LoggedFolder& logged : *summary_.folders) {
    if (!logged.is_destroyed()) break;
    histories_.push_back({logged.id, logged.created, logged.changed, true});
    NoteMailOf(logged);
  }
  // No state goes back when a folder's tombstone is dropped.
  mail_forgotten_ = std::max(mail_forgotten_, summary_.folders_forgotten);
  for (const StateKind kind : {StateKind::kMailboxList, StateKind::kThread, StateKind::kEmail})
    Raise(kind, summary_.folders_forgotten);
}

void VisibleFolders::ShowShared(const store::UserAccess& access, const Subscriptions& subscriptions) {
  viewer_.seen_mark = store::UserView(access.user).seen_mark();
  // The era is random and the same at every node, and no answer contains it.
  state_key_ = mail::DigestOf("state " + std::to_string(summary_.cursor.state.era) + viewer_.seen_mark);
  prefix_ = gateway::PrefixOfShared(summary_.address, access.list);
  store::Rights granted = 0;
  for (const store::LoggedFolder& logged : *summary_.folders) {
    const store::Rights rights = access.On(logged.id.uid_validity);
    if (!IsLookedUpWith(logged, rights)) continue;
    granted |= rights;
    Add(logged, rights);
    if (folders_.back().is_readable()) viewer_.readable.push_back(logged.id.mailbox);
  }
  std::ranges::sort(viewer_.readable);
  account_ = DescribeSharedAccount(summary_.id, summary_.address, access, granted);
  AddPlaceholders();
  for (ViewedFolder& folder : folders_) {
    const std::size_t slash = folder.path.rfind('/');
    if (slash != std::string::npos) folder.parent = Find(std::string_view(folder.path).substr(0, slash))->object_id;
    folder.is_subscribed = std::ranges::binary_search(subscriptions, prefix_ + folder.path);
  }
}

void VisibleFolders::Add(const store::LoggedFolder& logged, store::Rights rights) {
  const bool is_mailbox = logged.id.is_selectable();
  folders_.push_back({.id = is_mailbox ? logged.id.mailbox : store::MailboxId(),
                      .object_id = logged.id,
                      .parent = logged.parent,
                      .path = logged.name,
                      .use = logged.use,
                      .rights = is_mailbox ? rights : right::kLookup | right::kCreate | right::kDeleteMailbox,
                      .uid_validity = logged.id.uid_validity,
                      .sort_order = logged.sort_order,
                      .is_subscribed = logged.subscribed,
                      .is_placeholder = !is_mailbox});
  histories_.push_back({logged.id, logged.created, logged.changed});
  if (!folders_.back().is_readable()) return;
  if (logged.use == store::SpecialUse::kTrash) viewer_.trash = logged.id.mailbox;
  NoteMailOf(logged);
}

void VisibleFolders::NoteMailOf(const store::LoggedFolder& logged) {
  Raise(StateKind::kEmail, logged.last_change);
  Raise(StateKind::kThread, logged.last_entered_or_left);
  Raise(StateKind::kEmailDelivery, logged.last_new);
  mail_forgotten_ = std::max(mail_forgotten_, logged.forgotten);
}

// The path of a visible folder names its parents, in IMAP too. Nothing else of a hidden parent is shown, so that it
// looks like one that does not exist.
void VisibleFolders::AddPlaceholders() {
  std::map<std::string, std::uint64_t> missing;  // Each is as old as the oldest folder below it.
  for (std::size_t i = 0; i < folders_.size(); ++i) {
    for (const std::string_view parent : store::ParentNames(folders_[i].path)) {
      if (Find(parent) != nullptr) continue;
      std::uint64_t& created = missing.try_emplace(std::string(parent), UINT64_MAX).first->second;
      created = std::min(created, histories_[i].created);
    }
  }
  std::set<store::FolderId> taken;
  for (const auto& [path, created] : missing) {
    store::FolderId id{.uid_validity = StableDigest(path)};
    while (!taken.insert(id).second) id.uid_validity += 1;
    const auto place = std::ranges::lower_bound(folders_, path, {}, &ViewedFolder::path);
    histories_.insert(histories_.begin() + (place - folders_.begin()), {id, created, created});
    folders_.insert(place, {.id = {}, .object_id = id, .path = path, .is_placeholder = true});
  }
}

const ViewedFolder* VisibleFolders::Find(std::string_view path) const {
  const auto found = std::ranges::lower_bound(folders_, path, std::less<>(), &ViewedFolder::path);
  return found != folders_.end() && found->path == path ? &*found : nullptr;
}

const ViewedFolder* VisibleFolders::Find(store::MailboxId id) const {
  const auto found = std::ranges::lower_bound(by_id_, id, {}, [](const Position& p) { return p.first.mailbox; });
  const bool is_found = found != by_id_.end() && found->first.mailbox == id && found->first.is_selectable();
  return is_found ? &folders_[found->second] : nullptr;
}

const ViewedFolder* VisibleFolders::Find(const store::FolderId& id) const {
  const auto found = std::ranges::lower_bound(by_id_, id, {}, &Position::first);
  return found != by_id_.end() && found->first == id ? &folders_[found->second] : nullptr;
}

// ---- States ----

void VisibleFolders::Raise(StateKind kind, std::uint64_t number) {
  std::uint64_t& last = last_numbers_[static_cast<std::size_t>(kind)];
  last = std::max(last, number);
}

// Folders that are younger than the state are left out of its digests, because their whole history is in the log.
State VisibleFolders::StateAt(StateKind kind, std::uint64_t number) const {
  const bool is_of_mailboxes = kind == StateKind::kMailbox || kind == StateKind::kMailboxList;
  std::string scope;
  std::string details;
  base::Encoder to_scope(scope);
  base::Encoder to_details(details);
  to_scope.U8(static_cast<std::uint8_t>(kind));
  to_scope.U64(summary_.cursor.state.era);
  to_scope.Text(viewer_.seen_mark);
  for (const auto& [id, position] : by_id_) {
    const ViewedFolder& folder = folders_[position];
    if (histories_[position].created > number) continue;
    if (kind == StateKind::kMailbox && folder.use == store::SpecialUse::kTrash) to_details.U32(id.uid_validity);
    if (viewer_.is_owner() || kind == StateKind::kEmailDelivery || (!is_of_mailboxes && !folder.is_readable()))
      continue;
    to_scope.U64(id.mailbox.value());
    to_scope.U32(id.uid_validity);
    to_details.U32(folder.rights);
    to_details.U8(folder.is_subscribed ? 1 : 0);
  }
  return {.scope = StableDigest(scope), .details = is_of_mailboxes ? StableDigest(details) : 0, .number = number};
}

std::optional<State> VisibleFolders::Recognize(StateKind kind, std::string_view text) const {
  const std::optional<State> state = ParseState(text, state_key_);
  if (!state || state->number > LastNumberOf(kind) || state->scope != StateAt(kind, state->number).scope) return {};
  const std::uint64_t oldest = state->progress ? state->progress->from : state->number;
  const std::uint64_t folders_forgotten = viewer_.is_owner() ? summary_.folders_forgotten : 0;
  const std::uint64_t forgotten = kind == StateKind::kMailboxList ? folders_forgotten : mail_forgotten_;
  return forgotten <= oldest && oldest <= state->number ? state : std::nullopt;
}

}  // namespace mailboxes
