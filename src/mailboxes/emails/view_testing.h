// For tests: Ann's account, which she and Bob look at.
#pragma once

#include <chrono>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "mailboxes/emails/account_view.h"
#include "mailboxes/emails/email_cache.h"
#include "store/testing.h"

namespace mailboxes {

class ViewFixture : public testing::Test {
 protected:
  Actor AddActor(const std::string& address) { return {address, node_.AddAccount(address).id}; }
  AccountView Open(Mailboxes* user) { return node_.Do(AccountView::Open(&cache_, user, account_)); }

  store::MailboxId IdOf(std::string name) { return node_.Do(node_.store().FindMailbox(account_, std::move(name))).id; }
  store::MailboxId Create(const std::string& name) {
    node_.Do(ann_.Create(name));
    return IdOf(name);
  }
  // Each message has a date of its own. Returns the UID.
  std::uint32_t Append(store::MailboxId mailbox, std::uint64_t thread, store::Flags flags = {}) {
    const std::string name = std::to_string(thread);
    const std::string text = "Subject: " + name + "\r\nReferences: <" + name + "@example.test>\r\n\r\nText.\r\n";
    date_ += std::chrono::seconds(1);
    return node_.Do(node_.store().Append(mailbox, std::move(flags), date_, node_.MakeBody(text))).uid;
  }
  void Grant(std::string folder, store::Rights rights, std::string user = "bob@example.test") {
    const FoundFolder found = node_.Do(ann_.Find(std::move(folder), store::MailboxDetail::kName));
    node_.Do(found.folder.ChangeRights({.user = std::move(user), .rights = rights}));
  }

  store::TestNode node_{{.mailbox_partitions = 1}};
  gateway::Client client_{{.executor = node_.executor(), .log = &node_.log(), .store = &node_.store()}};
  Services services_{.client = &client_};
  Mailboxes ann_{&services_, AddActor("ann@example.test")};
  Mailboxes bob_{&services_, AddActor("bob@example.test")};
  store::AccountId account_ = ann_.actor().account;
  store::MailboxId inbox_ = IdOf("INBOX");
  EmailCache cache_{node_.executor(), 1u << 30};
  base::WallTime date_ = node_.clock().WallNow();
};

}  // namespace mailboxes
