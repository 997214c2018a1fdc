// What the queue's own rules ask about a mail whose recipients it holds.
#pragma once

#include <cstdint>
#include <vector>

#include "queue/mail_queue.h"

namespace queue {

// Whether the mail must reach this recipient to be archived. A mail that is addressed only to an archive is no copy.
bool IsArchiveCopy(const QueuedMail& mail, std::uint32_t recipient);

// Returns the positions of the recipients that are not over, ascending: the archives' copies, or all others.
std::vector<std::uint32_t> ArchiveCopiesLeft(const QueuedMail& mail);
std::vector<std::uint32_t> OthersLeft(const QueuedMail& mail);

bool IsHeldByFilter(const RecipientStatus& recipient);

// Only an administrator releases such a mail.
bool HasVirus(const QueuedMail& mail);

}  // namespace queue
