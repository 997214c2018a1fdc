// For tests: a reader of an account's change log, and a node with one account.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "store/emails/email_index.h"
#include "store/emails/email_rows.h"
#include "store/testing.h"

namespace store {

// What a cache holds that follows the log.
struct LogReader {
  // Until it has the present state. Returns the number of Emails that came.
  std::size_t Refresh(TestNode& node, AccountId account) {
    std::size_t count = 0;
    for (bool has_more = true; has_more;) {
      const LogPage page = ReadPage(node, account);
      has_more = page.has_more;
      count += page.emails.size();
    }
    return count;
  }

  LogPage ReadPage(TestNode& node, AccountId account) {
    EmailIndex* const index = node.store().emails();
    std::optional<LogPage> page = node.Do(index->Read(account, cursor, LogDetail::kEmails, false));
    while (!page.has_value()) {
      if (node.Do(index->CatchUp(account))) page = node.Do(index->Read(account, cursor, LogDetail::kEmails, true));
    }
    if (page->is_reset) emails.clear();
    resets += page->is_reset ? 1 : 0;
    for (const Email& email : page->emails) emails[email.id] = email;
    if (page->folders.has_value()) folders = *page->folders;
    if (page->next.floor != cursor.floor) {
      std::erase_if(
          emails, [&](const auto& one) { return one.second.copies.empty() && one.second.changed <= page->next.floor; });
    }
    cursor = page->next;
    return *std::move(page);
  }

  // Null: no Email has this copy.
  const Email* Holder(MailboxId mailbox, std::uint32_t uid) const {
    const auto is_it = [&](const EmailCopy& copy) { return copy.mailbox == mailbox && copy.uid == uid; };
    for (const auto& [id, email] : emails) {
      if (std::ranges::any_of(email.copies, is_it)) return &email;
    }
    return nullptr;
  }
  // Null: none has this name.
  const LoggedFolder* Folder(std::string_view name) const {
    const auto found = std::ranges::find(folders, name, &LoggedFolder::name);
    return found == folders.end() ? nullptr : &*found;
  }

  LogCursor cursor;
  std::map<EmailId, Email> emails;
  std::vector<LoggedFolder> folders;
  int resets = 0;
};

// The rows that a snapshot has, by their keys without the partition.
class SnapshotRowMap final : public replog::SnapshotWriter {
 public:
  void Keep(std::size_t /*number*/) override { CHECK(false); }
  async::Task<base::Result<>> Write(std::string piece) override {
    base::Decoder in(piece);
    version = std::max(version, in.U8());
    while (in.remaining() > 0) {
      const std::string key(in.Text());
      rows[key] = in.Text();
    }
    co_return base::Result<>();
  }

  std::map<std::string, std::string> rows;
  std::uint8_t version = 0;
};

class EmailsFixture : public testing::Test {
 protected:
  static constexpr const char* kOwner = "alice@example.test";

  explicit EmailsFixture(TestNodeOptions options = {.mailbox_partitions = 1}) : node_(std::move(options)) {}

  MailStore& store() { return node_.store(); }
  std::size_t Refresh() { return reader_.Refresh(node_, account_); }
  MailboxId Create(const std::string& name) {
    node_.Do(store().CreateMailbox(account_, name));
    return node_.Do(store().FindMailbox(account_, name)).id;
  }
  // `header` has its line ends. Returns the UID.
  std::uint32_t Append(MailboxId mailbox, const std::string& header) {
    return node_.Do(store().Append(mailbox, {}, node_.clock().WallNow(), node_.MakeBody(header + "\r\nText.\r\n"))).uid;
  }
  // Of the owner's partition: the rows of kind kEmails.
  std::map<std::string, std::string> EmailRows() {
    SnapshotRowMap snapshot;
    node_.Do(store().WriteSnapshot(PartitionOf(account_), &snapshot));
    std::erase_if(snapshot.rows, [](const auto& row) { return row.first[0] != static_cast<char>(RowKind::kEmails); });
    return std::move(snapshot.rows);
  }

  TestNode node_;
  AccountId account_ = node_.AddAccount(kOwner).id;
  MailboxId inbox_{account_.value()};
  LogReader reader_;
};

}  // namespace store
