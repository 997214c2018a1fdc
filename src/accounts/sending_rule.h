// Whether accounts may send, and to whom. Submission, scripts, lists and calendars all ask here.
// docs/design/policies.md, "Rules for mail"
#pragma once

#include "accounts/policy.h"
#include "async/asio.h"
#include "base/result.h"
#include "gateway/client.h"
#include "mail/envelope/envelope.h"
#include "routing/address_book.h"

namespace accounts {

// Whether the server may send replies and invitations for the account. A user who has only the webmail may still send.
bool MaySendMail(const Policy& policy);

// The recipients that the policies of a mail's senders allow together. A value; the default one allows all.
class SendingRule {
 public:
  SendingRule() = default;
  explicit SendingRule(const Policy& sender) { Add(sender); }
  // Returns the rule of the user who has sent a queued mail, and of its owner. Both pointers outlive the task.
  // Errors: temporary ones.
  static async::Task<base::Result<SendingRule>> Find(gateway::Client* mail, const mail::Envelope* envelope);

  void Add(const Policy& sender);

  bool AllowsAll() const { return !is_only_colleagues_; }
  // Takes the final recipients of an address, so that an alias or a list is no way around the policy.
  bool Allows(const routing::AddressBook& book, const routing::Expansion& recipients) const;
  // Takes an address that no alias expands any further.
  bool Allows(const routing::AddressBook& book, const mail::Address& recipient) const;

 private:
  bool is_only_colleagues_ = false;
};

}  // namespace accounts
