// Random changes of mail, folders and rights. A view must equal what IMAP shows the same user, and a client that
// applies its changes must arrive at a fresh read.
#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "base/seed_testing.h"
#include "mailboxes/emails/change_folder.h"
#include "mailboxes/emails/view_testing.h"

namespace mailboxes {
namespace {

using store::Flags;
using store::MailboxId;
namespace right = store::right;

struct PicturedEmail {
  store::ThreadId thread;
  std::set<MailboxId> mailboxes;
  Flags flags;
  friend bool operator==(const PicturedEmail&, const PicturedEmail&) = default;
};

struct PicturedFolder {
  std::tuple<std::string, std::optional<store::FolderId>, store::SpecialUse, store::Rights, std::uint32_t, bool>
      properties;
  FolderCounts counts;
  friend bool operator==(const PicturedFolder&, const PicturedFolder&) = default;
};

// All that a client can read.
struct Picture {
  AccountStates states;
  std::set<MailboxId> readable;
  std::map<store::EmailId, PicturedEmail> emails;
  std::map<store::ThreadId, std::vector<store::EmailId>> threads;
  std::map<store::FolderId, PicturedFolder> folders;
  friend bool operator==(const Picture&, const Picture&) = default;
};

// A client that follows one type, a page at a time, while the account goes on changing.
template <class Id, class Record>
struct Follower {
  using Records = std::map<Id, Record>;

  void Apply(const std::optional<ObjectChanges<Id>>& changes, const Records& now, const std::string& state_now) {
    if (!changes) {
      records = now;
      state = state_now;
      return;
    }
    const auto fetch = [&](const Id& id) {
      const auto found = now.find(id);
      records[id] = found == now.end() ? Record() : found->second;
    };
    for (const Id& id : changes->created) fetch(id);
    for (const Id& id : changes->updated) {
      EXPECT_TRUE(records.contains(id));
      fetch(id);
    }
    for (const Id& id : changes->destroyed) EXPECT_EQ(records.erase(id), 1u);
    state = changes->new_state;
    EXPECT_EQ(changes->has_more, state != state_now);
    if (!changes->has_more) EXPECT_TRUE(records == now);
  }

  Records records;
  std::string state;
};

struct ViewClient {
  std::vector<Picture> earlier;
  Follower<store::EmailId, PicturedEmail> emails;
  Follower<store::ThreadId, std::vector<store::EmailId>> threads;
};

// `read` gives a page of the changes since a state. Returns false if they cannot be calculated.
template <class Id, class Record, class F>
bool CheckChanges(const std::map<Id, Record>& before, const std::map<Id, Record>& after, std::string state, F read) {
  std::map<Id, char> told;
  for (bool has_more = true; has_more;) {
    const auto changes = read(state);
    if (!changes) return false;
    for (const Id& id : changes->created) EXPECT_TRUE(told.emplace(id, 'c').second);
    for (const Id& id : changes->updated) EXPECT_TRUE(told.emplace(id, 'u').second);
    for (const Id& id : changes->destroyed) EXPECT_TRUE(told.emplace(id, 'd').second);
    state = changes->new_state;
    has_more = changes->has_more;
  }
  std::map<Id, char> expected;
  for (const auto& [id, record] : before) {
    const auto now = after.find(id);
    if (now == after.end()) expected[id] = 'd';
    // A change that was undone may be reported.
    if (now != after.end() && (now->second != record || told.contains(id))) expected[id] = 'u';
  }
  for (const auto& [id, record] : after) {
    if (!before.contains(id)) expected[id] = 'c';
  }
  if constexpr (std::is_same_v<Id, store::FolderId>) {
    // A placeholder may be reported as new or gone although that is no news.
    for (const auto& [id, how] : told) {
      if (!id.is_selectable() && how == (after.contains(id) ? 'c' : 'd')) expected[id] = how;
    }
  }
  for (const auto& [id, how] : expected) EXPECT_EQ(told[id], how) << store::FormatId(id);
  for (const auto& [id, how] : told) EXPECT_TRUE(expected.contains(id)) << how << ' ' << store::FormatId(id);
  return true;
}

class ViewModel : public ViewFixture {
 protected:
  std::uint64_t Below(std::uint64_t count) { return random_.Next() % count; }
  template <class Items>
  const auto& OneOf(const Items& items) {
    return items[Below(items.size())];
  }

  // ---- Changes ----

  store::Mailbox AnyMailbox() {
    std::vector<store::Mailbox> all = node_.Do(ann_.ListOwn());
    std::erase_if(all, [](const store::Mailbox& mailbox) { return !mailbox.exists; });
    return OneOf(all);
  }

  std::string AnyName() {
    const std::string name(1, static_cast<char>('a' + Below(3)));
    return Below(2) == 0 ? name : name + "/" + static_cast<char>('a' + Below(2));
  }

  // Returns the mailboxes that it may have changed.
  std::set<MailboxId> ChangeMail() {
    const store::Mailbox mailbox = AnyMailbox();
    const MailboxId other = AnyMailbox().id;
    std::vector<std::uint32_t> uids = node_.Do(node_.store().ListUids(mailbox.id));
    std::erase_if(uids, [this](std::uint32_t) { return Below(3) != 0; });
    const std::uint64_t choice = uids.empty() ? 0 : Below(12);
    const std::array<Flags, 5> flags{
        {{Flags::kSeen, {}}, {Flags::kSeen, {}}, {Flags::kDraft, {}}, {Flags::kDeleted, {}}, {0, {"work"}}}};
    const store::FlagsUpdate update{Below(3) == 0 ? store::FlagsChange::kRemove : store::FlagsChange::kAdd,
                                    OneOf(flags)};
    if (choice < 2) {
      Append(mailbox.id, Below(6));
    } else if (choice < 5) {
      node_.Do(ann_.OpenOwn(mailbox).StoreFlags(uids, update));
    } else if (choice < 7) {
      const auto found =
          node_.Run(bob_.Find("Other Users/ann@example.test/" + mailbox.name, store::MailboxDetail::kName));
      if (found) base::Ignore(node_.Run(found->folder.StoreFlags(uids, update)));
    } else if (choice < 11) {
      node_.Do(choice == 7 ? node_.store().Copy(mailbox.id, uids, other) : node_.store().Move(mailbox.id, uids, other));
      return {mailbox.id, other};
    } else {
      node_.Do(node_.store().Expunge(mailbox.id, uids, false));
    }
    return {mailbox.id};
  }

  // Many of these are refused.
  void ChangeFolders() {
    const store::Mailbox mailbox = AnyMailbox();
    const std::array<store::Rights, 6> rights{0,           right::kLookup, right::kRead, right::kLookup | right::kRead,
                                              right::kAll, right::kAll};
    const std::uint64_t choice = Below(12);
    if (choice < 3) return base::Ignore(node_.Run(ann_.Create(AnyName())));
    if (choice < 4) return base::Ignore(node_.Run(ann_.Delete(mailbox.name)));
    if (choice < 5) return base::Ignore(node_.Run(ann_.Rename(AnyName(), AnyName())));
    if (choice < 6) return node_.Do(bob_.Subscribe("Other Users/ann@example.test/" + mailbox.name, Below(2) == 0));
    if (choice < 9) return Grant(mailbox.name, OneOf(rights), Below(4) == 0 ? "anyone" : bob_.actor().address);
    const AccountView view = Open(&ann_);
    base::Ignore(
        node_.Run(ChangeFolder(&view, {.name = mailbox.name,
                                       .mailbox = mailbox.id,
                                       .new_name = Below(3) == 0 ? AnyName() : "",
                                       .use = Below(3) == 0 ? store::SpecialUse::kNone : store::SpecialUse::kTrash,
                                       .sort_order = static_cast<std::uint32_t>(Below(2)),
                                       .is_subscribed = Below(2) == 0})));
  }

  // ---- Checks ----

  Picture PictureOf(const AccountView& view) {
    Picture picture{.states = view.states(), .readable = {}, .emails = {}, .threads = {}, .folders = {}};
    node_.Run(view.ForEach(std::nullopt, AccountView::Direction::kOldestFirst, [&picture](const Email& email) {
      const std::vector<MailboxId> ids = email.mailboxes();
      picture.emails[email.id()] = {email.thread(), {ids.begin(), ids.end()}, email.flags()};
      picture.threads[email.thread()].push_back(email.id());
      return true;
    }));
    for (const ViewedFolder& folder : view.folders()) {
      picture.folders[folder.object_id] = {{std::string(folder.name()), folder.parent, folder.use, folder.rights,
                                            folder.sort_order, folder.is_subscribed},
                                           view.CountsOf(folder.id)};
      if (folder.is_readable()) picture.readable.insert(folder.id);
      EXPECT_TRUE(!folder.parent || view.FindFolder(*folder.parent) != nullptr);
    }
    EXPECT_EQ(view.email_count(), picture.emails.size());
    EXPECT_EQ(view.thread_count(), picture.threads.size());
    return picture;
  }

  static void AddCopyTo(PicturedEmail* email, MailboxId mailbox, const Flags& flags) {
    const unsigned seen = flags.system & (email->mailboxes.empty() ? Flags::kSeen : email->flags.system & Flags::kSeen);
    email->flags.system = static_cast<std::uint8_t>(((email->flags.system | flags.system) & ~Flags::kSeen) | seen);
    if (std::ranges::count(flags.keywords, "work") > 0) email->flags.keywords = {"work"};
    email->mailboxes.insert(mailbox);
  }

  void CheckAgainstImap(const AccountView& view, const Picture& picture) {
    std::map<base::WallTime, PicturedEmail> by_date;
    std::size_t listed = 0;
    for (const store::Mailbox& mailbox : node_.Do(view.user()->ListAll())) {
      if (!mailbox.exists || !mailbox.name.starts_with(view.NameOf(""))) continue;
      listed += 1;
      const Folder folder = node_.Do(view.user()->Find(mailbox.name, store::MailboxDetail::kName)).folder;
      const ViewedFolder* const viewed = view.FindFolder(mailbox.id);
      ASSERT_NE(viewed, nullptr);
      EXPECT_EQ(std::tuple(view.NameOf(viewed->path), viewed->rights, viewed->is_subscribed),
                std::tuple(mailbox.name, folder.rights(), mailbox.subscribed));
      if (!folder.Has(right::kRead)) continue;
      for (const store::MessageState& message : node_.Do(folder.ListStates(1, UINT32_MAX, 100'000))) {
        const bool is_deleted = (message.flags.system & Flags::kDeleted) != 0;
        EXPECT_EQ(view.Find(mailbox.id, message.uid).has_value(), !is_deleted);
        if (!is_deleted) AddCopyTo(&by_date[message.internal_date], mailbox.id, message.flags);
      }
    }
    EXPECT_EQ(std::ranges::count(view.folders(), false, &ViewedFolder::is_placeholder), std::ptrdiff_t(listed));
    EXPECT_EQ(by_date.size(), picture.emails.size());
    for (const auto& [id, email] : picture.emails) {
      by_date[id.received].thread = email.thread;
      EXPECT_TRUE(by_date[id.received] == email);
    }
  }

  // By the words of RFC 8621 §2.
  static void CheckCountsAndOrders(const AccountView& view, const Picture& picture, MailboxId mailbox) {
    const ViewedFolder* const trash = view.FindFolder(store::SpecialUse::kTrash);
    const auto is_unread = [](const PicturedEmail& email) {
      return (email.flags.system & (Flags::kSeen | Flags::kDraft)) == 0;
    };
    const auto makes_thread_unread = [&](const store::EmailId& id) {
      const PicturedEmail& email = picture.emails.at(id);
      if (trash == nullptr) return is_unread(email);
      return is_unread(email) &&
             (trash->id == mailbox ? email.mailboxes.contains(mailbox) : email.mailboxes != std::set{trash->id});
    };
    FolderCounts counts;
    std::map<store::ThreadId, store::EmailId> newest;
    for (const auto& [id, email] : picture.emails) {
      if (!email.mailboxes.contains(mailbox)) continue;
      EXPECT_EQ(view.EmailsIn(mailbox).IndexOf(*view.Find(id)), counts.emails);
      counts.emails += 1;
      counts.unread_emails += is_unread(email) ? 1 : 0;
      newest[email.thread] = id;
    }
    std::set<store::EmailId> heads;
    for (const auto& [thread, id] : newest) {
      heads.insert(id);
      counts.unread_threads += std::ranges::any_of(picture.threads.at(thread), makes_thread_unread) ? 1 : 0;
    }
    ASSERT_EQ(view.ThreadsIn(mailbox).size(), heads.size());
    for (const store::EmailId& id : heads) EXPECT_TRUE(view.ThreadsIn(mailbox).At(counts.threads++).id() == id);
    EXPECT_TRUE(view.CountsOf(mailbox) == counts);
    EXPECT_EQ(view.EmailsIn(mailbox).size(), counts.emails);
  }

  void CheckChangesSince(const Picture& before, const AccountView& view, const Picture& now) {
    const std::size_t most = 1 + Below(5);
    const bool has_emails = CheckChanges(before.emails, now.emails, before.states.email, [&](const std::string& since) {
      return node_.Run(view.EmailChanges(since, most));
    });
    const bool has_threads =
        CheckChanges(before.threads, now.threads, before.states.thread,
                     [&](const std::string& since) { return node_.Run(view.ThreadChanges(since, most)); });
    const bool has_folders =
        CheckChanges(before.folders, now.folders, before.states.mailbox, [&](const std::string& since) {
          std::optional<FolderChanges> changes = node_.Run(view.MailboxChanges(since, most));
          if (!changes || !changes->has_only_counts) return changes;
          for (const store::FolderId& id : changes->updated)
            EXPECT_TRUE(before.folders.at(id).properties == now.folders.at(id).properties);
          return changes;
        });
    const bool is_owner = view.user() == &ann_;
    EXPECT_TRUE(has_folders || !is_owner);
    EXPECT_TRUE((has_emails && has_threads) || (!is_owner && before.readable != now.readable));
    if (!has_emails) return;
    const std::optional<std::vector<ChangedEmail>> changes = node_.Run(view.ChangedEmails(before.states.email));
    for (const ChangedEmail& changed : changes.value()) {
      const auto was = before.emails.find(changed.id);
      EXPECT_EQ(std::set(changed.mailboxes_before.begin(), changed.mailboxes_before.end()),
                was == before.emails.end() ? std::set<MailboxId>() : was->second.mailboxes);
    }
  }

  void CheckView(Mailboxes* user, ViewClient* client) {
    const base::Result<AccountView> view = node_.Run(AccountView::Open(&cache_, user, account_));
    ASSERT_EQ(view.has_value(), user == &ann_ || node_.Do(ListReachedAccounts(user)).size() == 2);
    if (!view) return;
    const Picture now = PictureOf(*view);
    EmailCache of_another_node(node_.executor(), 0);
    EXPECT_TRUE(PictureOf(node_.Do(AccountView::Open(&of_another_node, user, account_))) == now);
    EXPECT_TRUE(node_.Do(ReadAccountStates(user, account_)) == now.states);
    CheckAgainstImap(*view, now);
    for (const store::Mailbox& mailbox : node_.Do(ann_.ListOwn())) CheckCountsAndOrders(*view, now, mailbox.id);
    if (!client->earlier.empty()) {
      CheckChangesSince(client->earlier.back(), *view, now);
      CheckChangesSince(OneOf(client->earlier), *view, now);
    }
    client->emails.Apply(node_.Run(view->EmailChanges(client->emails.state, 1 + Below(8))), now.emails,
                         now.states.email);
    client->threads.Apply(node_.Run(view->ThreadChanges(client->threads.state, 1 + Below(3))), now.threads,
                          now.states.thread);
    client->earlier.push_back(now);
  }

  void ChangeMailAndCheckThatHiddenChangesStayHidden() {
    const base::Result<AccountView> before = node_.Run(AccountView::Open(&cache_, &bob_, account_));
    const std::set<MailboxId> changed = ChangeMail();
    const auto is_readable = [&before](MailboxId id) {
      const ViewedFolder* const folder = before->FindFolder(id);
      return folder != nullptr && folder->is_readable();
    };
    if (before && std::ranges::none_of(changed, is_readable)) EXPECT_TRUE(PictureOf(Open(&bob_)) == PictureOf(*before));
  }

  base::Random random_{base::SeedOfTest()};
};

TEST_F(ViewModel, ApplyingTheChangesEqualsAFreshRead) {
  ViewClient of_ann;
  ViewClient of_bob;
  const std::uint64_t steps = base::NumberFromEnvironment("POSTHORN_STEPS").value_or(500);
  for (std::uint64_t step = 0; step < steps && !HasFailure(); ++step) {
    SCOPED_TRACE(step);
    if (Below(5) == 0) {
      ChangeFolders();
    } else if (Below(2) == 0) {
      ChangeMail();
    } else {
      ChangeMailAndCheckThatHiddenChangesStayHidden();
    }
    if (Below(3) == 0) CheckView(&ann_, &of_ann);
    if (Below(3) == 0) CheckView(&bob_, &of_bob);
  }
  EXPECT_EQ(cache_.loads(), 1u);
}

}  // namespace
}  // namespace mailboxes
