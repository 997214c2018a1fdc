// The mail that the server writes: bounces, digests, warnings, reports, and the replies of rules.
// docs/design/mail-flow.md, "Origins and roles"
#pragma once

#include <string>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/result.h"
#include "mail/envelope/envelope.h"
#include "queue/mail_queue.h"

namespace queue {

struct OwnMail {
  mail::Origin origin = mail::Origin::kNotice;
  std::string id{};      // Empty: it gets a random one.
  std::string sender{};  // Empty: the null reverse-path.
  std::vector<mail::Recipient> recipients{};
  mail::Owner owner{};
  std::string fields{};  // See mail::Envelope::fields.
  base::WallTime now{};
  std::string text{};  // With its header.
};

// Returns the class of the mail of this origin.
mail::Class ClassOf(mail::Origin origin);

// Makes the envelope and writes the body. The caller queues the result, alone or in one entry with its cause.
// Errors: those of the writer.
async::Task<base::Result<Notice>> Originate(OwnMail own, replog::BodyWriter writer);

}  // namespace queue
