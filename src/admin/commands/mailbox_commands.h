// MailboxCommands: the commands mailbox.*, of which `posthorn import`, `export` and `restore --account` are made.
// docs/reference/cli.md, "The control socket".
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "admin/control/command_table.h"
#include "admin/operations/mail.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "base/result.h"
#include "gateway/client.h"
#include "pop3/proto/uidl_format.h"
#include "replog/log.h"

namespace admin {

// Thread: the node's shard. A mail is stored as APPEND stores one: in buffers of the pool, acknowledged when it is
// durable. The mails of one request are proposed in their order and wait for the disk together. Await Stop() before
// destruction, and before the store stops.
class MailboxCommands {
 public:
  // As in NodeParts.
  struct Parts {
    gateway::Client* mail;
    replog::Log* log;
    std::string volume_id;
    pop3::UidlFormat uidl_format;
    const std::uint64_t* message_bytes_max;
  };
  MailboxCommands(async::Executor executor, Parts parts) : parts_(std::move(parts)), imports_(executor, "imports") {}

  void AddTo(CommandTable* table);
  async::Task<void> Stop() { return imports_.Stop(); }

 private:
  struct IncomingMail {
    store::ImportedMessage message;
    std::uint64_t size_bytes = 0;
  };
  struct Batch;

  Answer List(op::MailboxList request);
  Answer Prepare(op::MailboxPrepare request);
  Answer Rename(op::MailboxRename request);
  Answer Subscribe(op::MailboxSubscribe request);
  Answer Mails(op::MailboxMails request);
  Answer Read(op::MailboxRead request);
  Answer ReadMany(op::MailboxReadMany request);
  Answer Known(op::MailboxKnown request);
  Answer ImportFlags(op::MailboxFlags request);
  Answer Import(op::MailboxImport request);

  async::Task<base::Result<store::AccountId>> FindAccount(op::ScopedAddress given);
  base::Result<std::vector<IncomingMail>> ParseMails(const op::MailboxImport& request,
                                                     std::uint32_t uid_validity) const;
  base::Result<IncomingMail> ParseMail(const boost::json::object& mail, std::uint32_t uid_validity) const;
  // Reads one mail to its end, whatever is wrong with it.
  async::Task<base::Result<replog::Body>> Receive(std::uint64_t size_bytes, RequestBody* body);
  async::Task<void> Store(store::MailboxId mailbox, store::ImportedMessage message, replog::Body body,
                          std::shared_ptr<Batch> batch, std::size_t position);

  Parts parts_;
  async::TaskGroup imports_;
};

}  // namespace admin
