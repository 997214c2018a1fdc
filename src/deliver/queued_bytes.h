// QueuedBytes: the bytes of a mail in the queue as an SMTP client reads them, behind our own fields.
#pragma once

#include <algorithm>
#include <functional>
#include <string>

#include "deliver/signing/mail_signer.h"
#include "mail/address/author.h"
#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"
#include "queue/mail_queue.h"
#include "smtp/client/client_session.h"

namespace deliver {

// Whether this node still answers for a mail of the queue. In a cluster another one may have taken its place, and would
// send the mail too.
using ConfirmMail = std::function<async::Task<base::Result<>>(const queue::Claim*)>;

// Thread: the queue's, which is borrowed. Keeps at most a header: the reader says how many it wants in memory.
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
  // Makes this address of ours the author from the next SetOwnFields() on. An empty one brings the real author back.
  // Errors: those of reading the header.
  async::Task<base::Result<>> SetAuthor(std::string address) {
    header_.clear();
    replaced_bytes_ = 0;
    if (address.empty()) co_return base::Result<>();
    ASSIGN_OR_CO_RETURN(const std::string start, co_await queue_->ReadBody(claim_, 0, mail::kRewrittenHeaderBytesMax));
    mail::HeaderReader reader(start);
    while (reader.Next()) continue;
    if (reader.position() == mail::kRewrittenHeaderBytesMax) co_return base::Result<>();
    replaced_bytes_ = reader.position();
    header_ = mail::WithForwarderAsAuthor(std::string_view(start).substr(0, replaced_bytes_), "", address);
    co_return base::Result<>();
  }
  // Those of the recipient who gets the mail next, in a transaction of their own.
  void SetOwnFields(std::string_view own) {
    fields_ = mail::FieldsForClass(whole_->envelope.fields, whole_->cls).append(own).append(header_);
  }
  std::uint64_t size_bytes() const override { return fields_.size() + claim_.body.size_bytes - replaced_bytes_; }
  async::Task<base::Result<std::string>> Read(std::uint64_t offset, std::uint64_t size) override {
    if (fields_.empty()) return queue_->ReadBody(claim_, offset, size);
    return ReadWithFields(offset, size);
  }
  async::Task<base::Result<std::string>> Sign(smtp::LeavingMail* mail) override {
    if (signer_ == nullptr) return MailBytes::Sign(mail);
    return header_.empty() ? signer_->Sign(whole_, mail) : signer_->SignAsForwarder(whole_, mail);
  }
  async::Task<base::Result<>> MayEnd() override { return *confirm_ ? (*confirm_)(whole_) : MailBytes::MayEnd(); }

 private:
  async::Task<base::Result<std::string>> ReadWithFields(std::uint64_t offset, std::uint64_t size) {
    const std::uint64_t begin = std::min<std::uint64_t>(offset, fields_.size());
    std::string bytes = fields_.substr(begin, size);
    if (bytes.size() == size) co_return bytes;
    const std::uint64_t stored_offset = offset + bytes.size() - fields_.size() + replaced_bytes_;
    ASSIGN_OR_CO_RETURN(const std::string rest, co_await queue_->ReadBody(claim_, stored_offset, size - bytes.size()));
    co_return bytes + rest;
  }

  queue::MailQueue* queue_;
  const queue::Claim* whole_;
  MailSigner* signer_;
  const ConfirmMail* confirm_;
  std::string fields_;
  std::string header_;  // Stands for the first `replaced_bytes_` of the stored mail. Empty: nothing is replaced.
  std::uint64_t replaced_bytes_ = 0;
  queue::Claim claim_;
};

}  // namespace deliver
