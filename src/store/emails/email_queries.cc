#include "store/emails/email_queries.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "store/flags.h"
#include "store/index/account_rows.h"
#include "store/index/query_rows.h"
#include "store/sharing/user_access.h"

namespace store {
namespace {

// A page is read on a thread that logins wait for, and may travel between nodes.
constexpr std::size_t kLogPageBytes = 512u << 10;

template <class Row>
base::Result<std::optional<Row>> FindOptionalRow(const ReadView& view, const RowKey& key) {
  base::Result<Row> row = view.GetRow<Row>(key);
  if (row.has_value()) return std::optional<Row>(*std::move(row));
  if (row.error().code() == base::Errc::kNotFound) return std::optional<Row>();
  return std::move(row).error();
}

// Visits the rows of a kind whose keys end in `first` or a greater number, until `visit` says false.
template <class Row, class F>
base::Result<> ForEachLogRow(const ReadView& view, const RowKey& prefix, std::uint64_t first, F visit) {
  const auto rows = view.Iterate();
  Row row;
  for (rows->Seek(RowKey(prefix).U64(first).text()); rows->Valid() && rows->key().starts_with(prefix.text());
       rows->Next()) {
    if (!row.DecodeFrom(rows->value().ToStringView())) return ReadView::UnreadableRow();
    if (!visit(KeyU64(rows->key().ToStringView(), kEmailFieldsOffset), row)) break;
  }
  if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  return {};
}

base::Result<FoundAccount> QueryAccountRows(const ReadView& view, AccountId account) {
  const replog::PartitionId partition = PartitionOf(account);
  ASSIGN_OR_RETURN(std::optional<AccountRow> row,
                   FindOptionalRow<AccountRow>(view, RowKey(partition, RowKind::kAccount).U32(NumberOf(account))));
  if (!row.has_value()) return NoAccount();
  ASSIGN_OR_RETURN(const std::optional<QuotaRow> quota,
                   FindOptionalRow<QuotaRow>(view, QuotaKey(partition, NumberOf(account))));
  return FoundAccount{.number = NumberOf(account), .row = *std::move(row), .quota = quota.value_or(QuotaRow())};
}

base::Result<std::map<std::uint64_t, FolderRow>> QueryFolderRows(const ReadView& view, AccountId account) {
  std::map<std::uint64_t, FolderRow> folders;
  RETURN_IF_ERROR(ForEachLogRow<FolderRow>(view, LogKey(account, EmailRowKind::kFolder), 0,
                                           [&folders](std::uint64_t slot, FolderRow& row) {
                                             folders.emplace_hint(folders.end(), slot, std::move(row));
                                             return true;
                                           }));
  return folders;
}

base::Result<std::vector<LoggedFolder>> QueryLoggedFolders(const ReadView& view, AccountId account) {
  ASSIGN_OR_RETURN(auto rows, QueryFolderRows(view, account));
  std::vector<LoggedFolder> folders;
  folders.reserve(rows.size());
  for (auto& [slot, row] : rows) folders.push_back(std::move(row.folder));
  std::ranges::sort(folders, {}, &LoggedFolder::id);
  return folders;
}

// Turns the rows of Emails into what readers get, and counts its size.
class PageEmails {
 public:
  PageEmails(const ReadView* view, AccountId account) : view_(view), partition_(PartitionOf(account)) {}

  base::Result<> Add(std::uint64_t number, EmailRow* row) {
    Email& email = emails_.emplace_back(Email{.id = row->id,
                                              .thread = row->thread,
                                              .size_bytes = row->size_bytes,
                                              .created = row->created,
                                              .changed = number,
                                              .stays = std::move(row->stays)});
    bytes_ += sizeof email + email.stays.size() * sizeof(Stay) + row->copies.size() * sizeof(EmailCopy);
    for (const EmailRow::Copy& copy : row->copies) {
      const auto mailbox = MakeId<MailboxId>(partition_, copy.mailbox);
      ASSIGN_OR_RETURN(Flags flags, FlagsOf(mailbox, copy));
      for (const std::string& keyword : flags.keywords) bytes_ += keyword.size();
      email.copies.push_back({.mailbox = mailbox, .uid = copy.uid, .flags = std::move(flags)});
    }
    return {};
  }
  bool is_full() const { return bytes_ >= kLogPageBytes; }
  std::vector<Email> Take() { return std::move(emails_); }

 private:
  base::Result<Flags> FlagsOf(MailboxId mailbox, const EmailRow::Copy& copy) {
    if (copy.keywords.empty()) return Flags{.system = copy.system, .keywords = {}};
    const auto [table, is_new] = keywords_.try_emplace(mailbox);
    if (is_new) {
      ASSIGN_OR_RETURN(table->second, QueryKeywords(*view_, mailbox));
    }
    return NamedFlags(copy.system, copy.keywords, table->second);
  }

  const ReadView* view_;
  replog::PartitionId partition_;
  std::map<MailboxId, std::vector<std::string>> keywords_;
  std::vector<Email> emails_;
  std::size_t bytes_ = 0;
};

base::Result<> FillEmails(const ReadView& view, AccountId account, std::uint64_t after, LogPage* page) {
  PageEmails emails(&view, account);
  base::Result<> added;
  RETURN_IF_ERROR(ForEachLogRow<ChangeRow>(view, LogKey(account, EmailRowKind::kChange), after + 1,
                                           [&](std::uint64_t number, ChangeRow& row) {
                                             if (row.type != ObjectType::kEmail) return true;
                                             page->has_more = emails.is_full();
                                             if (!page->has_more) added = emails.Add(number, &row.email);
                                             return !page->has_more && added.has_value();
                                           }));
  page->emails = emails.Take();
  if (page->has_more) page->next.state.number = page->emails.back().changed;
  return added;
}

// Nothing: the message is no copy of this Email.
base::Result<std::optional<ThreadId>> QueryThreadOfCopy(const ReadView& view, AccountId account, const EmailId& id,
                                                        MailboxId mailbox, std::uint32_t uid) {
  ASSIGN_OR_RETURN(const std::optional<NumberRow> place, FindOptionalRow<NumberRow>(view, EmailKey(account, id)));
  if (!place.has_value()) return std::optional<ThreadId>();
  ASSIGN_OR_RETURN(std::optional<ChangeRow> row,
                   FindOptionalRow<ChangeRow>(view, LogKey(account, EmailRowKind::kChange).U64(place->number)));
  const bool has_copy = row.has_value() && row->email.FindCopy(NumberOf(mailbox), uid) != nullptr;
  return has_copy ? std::optional(row->email.thread) : std::nullopt;
}

// Each message takes one of `room`, and so does the range itself.
base::Result<IndexEmailsEntry::Range> QueryRange(const ReadView& view, const Mailbox& mailbox, std::uint32_t first,
                                                 std::size_t room) {
  IndexEmailsEntry::Range range{.mailbox = NumberOf(mailbox.id), .first = first, .end = mailbox.uid_next};
  RETURN_IF_ERROR(ForEachMessage(view, mailbox.id, first, [&](std::uint32_t uid, const MessageRow& /*row*/) {
    const bool fits = range.messages.size() + 1 < room;
    if (fits) {
      range.messages.push_back({.uid = uid});
    } else {
      range.end = uid;
    }
    return fits;
  }));
  return range;
}

}  // namespace

base::Result<LogRow> QueryLogRow(const ReadView& view, AccountId account) {
  ASSIGN_OR_RETURN(std::optional<LogRow> row, FindOptionalRow<LogRow>(view, LogKey(account)));
  return std::move(row).value_or(LogRow());
}

base::Result<std::optional<LogPage>> QueryLogPage(const ReadView& view, AccountId account, const LogCursor& cursor,
                                                  LogDetail detail, bool has_caught_up) {
  ASSIGN_OR_RETURN(const FoundAccount owner, QueryAccountRows(view, account));
  ASSIGN_OR_RETURN(const LogRow log, QueryLogRow(view, account));
  const bool is_same_era = cursor.state.era == log.state.era;
  // Another session may have brought the cursor from the leader, while this is a replica that is behind.
  const bool is_ahead =
      is_same_era && (cursor.state.number > log.state.number || cursor.values_revision > owner.quota.values_revision);
  // Until the names are logged, a copy may lie in a mailbox that is gone.
  if (log.state.era == 0 || owner.quota.emails.has_names) return std::optional<LogPage>();
  if (!has_caught_up && (owner.quota.emails.has_mail || is_ahead)) return std::optional<LogPage>();
  const bool has_missed_tombstones = cursor.floor != log.floor && cursor.state.number < log.floor;
  LogPage page{.next = {.state = log.state, .floor = log.floor, .values_revision = owner.quota.values_revision},
               .is_reset = !is_same_era || is_ahead || has_missed_tombstones,
               .folders_forgotten = log.folders_forgotten,
               .account = AccountOf(PartitionOf(account), owner)};
  if (page.is_reset || cursor.values_revision != page.next.values_revision) {
    ASSIGN_OR_RETURN(UserAccess access, QueryAccess(view, account, {}));
    page.access = std::move(access.list);
  }
  if (page.is_reset || cursor.state != log.state) {
    ASSIGN_OR_RETURN(page.folders, QueryLoggedFolders(view, account));
    if (detail == LogDetail::kEmails) {
      RETURN_IF_ERROR(FillEmails(view, account, page.is_reset ? 0 : cursor.state.number, &page));
    }
  }
  return std::optional(std::move(page));
}

base::Result<std::vector<MessageIds>> QueryMessageIds(const ReadView& view, MailboxId mailbox,
                                                      const std::vector<std::uint32_t>& uids, bool wants_threads) {
  ASSIGN_OR_RETURN(const MailboxRow state, ExistingMailbox(view, mailbox));
  const auto account = MakeId<AccountId>(PartitionOf(mailbox), state.account);
  const RowKey messages = MailboxKey(PartitionOf(mailbox), NumberOf(mailbox), MailboxRowKind::kMessage);
  std::vector<MessageIds> found;
  for (const std::uint32_t uid : uids) {
    // The row's prefix is a view into this text.
    const base::Result<std::string> text = view.Get(RowKey(messages).U32(uid));
    if (!text.has_value() && text.error().code() == base::Errc::kNotFound) continue;
    if (!text.has_value()) return base::Error(text.error());
    MessageRow row;
    if (!row.DecodeFrom(*text)) return ReadView::UnreadableRow();
    MessageIds& ids = found.emplace_back(MessageIds{.uid = uid, .email = EmailIdOf(row)});
    if (!wants_threads) continue;
    ASSIGN_OR_RETURN(ids.thread, QueryThreadOfCopy(view, account, ids.email, mailbox, uid));
    if (ids.thread.has_value()) continue;
    const EmailId extra = IdOfExtraCopy(ids.email, NumberOf(mailbox), uid);
    ASSIGN_OR_RETURN(ids.thread, QueryThreadOfCopy(view, account, extra, mailbox, uid));
  }
  return found;
}

base::Result<IndexPlan> QueryIndexPlan(const ReadView& view, AccountId account) {
  ASSIGN_OR_RETURN(const FoundAccount owner, QueryAccountRows(view, account));
  ASSIGN_OR_RETURN(const LogRow log, QueryLogRow(view, account));
  IndexPlan plan{.is_needed = log.state.era == 0 || owner.quota.emails.has_mail || owner.quota.emails.has_names};
  if (!plan.is_needed) return plan;
  ASSIGN_OR_RETURN(auto logged, QueryFolderRows(view, account));
  ASSIGN_OR_RETURN(const std::vector<Mailbox> mailboxes, QueryMailboxes(view, account));
  std::size_t room = kIndexedAtOnce;
  for (const Mailbox& mailbox : mailboxes) {
    if (!mailbox.exists) continue;
    const auto known = logged.extract(SlotOfMailbox(NumberOf(mailbox.id)));
    const std::uint32_t first = known.empty() ? 1 : known.mapped().indexed_below;
    if (first >= mailbox.uid_next) continue;
    plan.has_more_mail = plan.has_more_mail || room == 0;
    if (room == 0) continue;
    ASSIGN_OR_RETURN(IndexEmailsEntry::Range range, QueryRange(view, mailbox, first, room));
    room -= range.messages.size() + 1;
    plan.has_more_mail = range.end != mailbox.uid_next;
    plan.ranges.push_back(std::move(range));
  }
  for (const auto& [slot, row] : logged) {
    if (row.copies > 0) plan.deleted_mailboxes.push_back(NumberOf(row.folder.id.mailbox));
  }
  return plan;
}

base::Result<Orphans> QueryOrphans(const ReadView& view, AccountId account, const std::vector<std::uint32_t>& mailboxes,
                                   std::uint64_t after) {
  const auto is_orphan = [&](const EmailRow::Copy& copy) {
    return std::ranges::binary_search(mailboxes, copy.mailbox);
  };
  Orphans orphans;
  RETURN_IF_ERROR(ForEachLogRow<ChangeRow>(
      view, LogKey(account, EmailRowKind::kChange), after + 1, [&](std::uint64_t number, const ChangeRow& row) {
        if (row.type == ObjectType::kEmail && std::ranges::any_of(row.email.copies, is_orphan)) {
          orphans.ids.push_back(row.email.id);
        }
        if (orphans.ids.size() == kIndexedAtOnce) orphans.last = number;
        return orphans.last == 0;
      }));
  return orphans;
}

}  // namespace store
