// The commands on whole mailboxes (RFC 3501 §6.3).
#pragma once

#include <vector>

#include "async/asio.h"
#include "imap/proto/command.h"
#include "imap/server/conversation.h"
#include "imap/server/reply.h"

namespace imap {

// All want a login.
async::Task<Reply> Run(Conversation* c, Select select);
async::Task<Reply> Run(Conversation* c, Create create);
async::Task<Reply> Run(Conversation* c, Delete deletion);
async::Task<Reply> Run(Conversation* c, Rename rename);
async::Task<Reply> Run(Conversation* c, Subscribe subscribe);
async::Task<Reply> Run(Conversation* c, Status status);

// The STATUS response for a mailbox that exists. The arguments outlive the task. Errors: the store's.
async::Task<base::Result<>> TellStatus(Conversation* c, const mailboxes::Folder* mailbox, const store::Mailbox* state,
                                       const std::vector<StatusItem>* items);
// The same for a mailbox whose state has to be read first.
async::Task<base::Result<>> TellStatusOf(Conversation* c, std::string name, const std::vector<StatusItem>* items);

bool AsksForRecent(const std::vector<StatusItem>& items);

}  // namespace imap
