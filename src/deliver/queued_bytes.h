// QueuedBytes: the bytes of a mail in the queue as an SMTP client reads them, behind our own fields.
#pragma once

#include <algorithm>
#include <functional>
#include <string>

#include "deliver/signing/mail_signer.h"
#include "mail/header/verdict_fields.h"
#include "queue/mail_queue.h"
#include "smtp/client/client_session.h"

namespace deliver {

// Whether this node still answers for a mail of the queue. In a cluster another one may have taken its place, and would
// send the mail too.
using ConfirmMail = std::function<async::Task<base::Result<>>(const queue::Claim*)>;

// Thread: the queue's, which is borrowed. Keeps no bytes: the reader says how many it wants in memory.
class QueuedBytes final : public smtp::MailBytes {
 public:
  // Without a signer the mail goes unsigned; `confirm` may be empty. All four are borrowed.
  QueuedBytes(queue::MailQueue* queue, const queue::Claim* claim, MailSigner* signer, const ConfirmMail* confirm)
      : queue_(queue), whole_(claim), signer_(signer), confirm_(confirm) {
    // Without the envelope, which may have a thousand recipients: each read takes a copy.
    claim_.id = claim->id;
    claim_.body = claim->body;
    SetOwnFields({});
  }
  // Those of the recipient who gets the mail next, in a transaction of their own.
  void SetOwnFields(std::string_view own) {
    fields_ = mail::FieldsForClass(whole_->envelope.fields, whole_->cls).append(own);
  }
  std::uint64_t size_bytes() const override { return fields_.size() + claim_.body.size_bytes; }
  async::Task<base::Result<std::string>> Read(std::uint64_t offset, std::uint64_t size) override {
    if (fields_.empty()) return queue_->ReadBody(claim_, offset, size);
    return ReadWithFields(offset, size);
  }
  async::Task<base::Result<std::string>> Sign(smtp::LeavingMail* mail) override {
    return signer_ == nullptr ? MailBytes::Sign(mail) : signer_->Sign(whole_, mail);
  }
  async::Task<base::Result<>> MayEnd() override { return *confirm_ ? (*confirm_)(whole_) : MailBytes::MayEnd(); }

 private:
  async::Task<base::Result<std::string>> ReadWithFields(std::uint64_t offset, std::uint64_t size) {
    const std::uint64_t begin = std::min<std::uint64_t>(offset, fields_.size());
    std::string bytes = fields_.substr(begin, size);
    if (bytes.size() == size) co_return bytes;
    ASSIGN_OR_CO_RETURN(const std::string rest,
                        co_await queue_->ReadBody(claim_, offset + bytes.size() - fields_.size(), size - bytes.size()));
    co_return bytes + rest;
  }

  queue::MailQueue* queue_;
  const queue::Claim* whole_;
  MailSigner* signer_;
  const ConfirmMail* confirm_;
  std::string fields_;
  queue::Claim claim_;
};

}  // namespace deliver
