// StoredMail: takes a mail that the server has kept for a user through the last steps of a Submission.
// docs/design/jmap.md, "Sending"
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "queue/ticket.h"
#include "smtp/intake/mail_source.h"
#include "smtp/submission/submission.h"

namespace smtp {

// It does what a session does with DATA. No client could retry, so the mail goes to the queue under a ticket, and only
// the queue's open answers tell for sure what has become of it.
//
// Thread: that of the Submission, which it borrows.
class StoredMail final : private MailSource {
 public:
  struct Source {
    std::uint64_t size_bytes = 0;
    std::function<async::Task<base::Result<std::string>>(std::uint64_t offset, std::uint64_t size)> read;
    queue::TicketMark ticket{};
    // Those whom an earlier attempt has queued, by MailMark::ChecksumOf, ascending.
    std::vector<std::uint32_t> queued{};
    // Called when nothing else can refuse the mail, with the number of queue entries that it needs. It opens the
    // ticket. After an error nothing is stored.
    std::function<async::Task<base::Result<>>(std::uint32_t entries)> commit;
  };

  StoredMail(Submission* submission, Source source) : submission_(submission), source_(std::move(source)) {}

  // Once, when the submission has its recipients. Nothing: the mail was accepted.
  async::Task<std::optional<Refusal>> Send(ClientFacts client);

 private:
  std::unique_ptr<Answer> BeginAnswer(MailMark mark) override;
  async::Task<std::optional<Refusal>> AddRecipient(mail::Address address) override;
  std::optional<Refusal> CheckPermission() override { return std::nullopt; }
  async::Task<std::optional<Refusal>> CommitTo(std::uint32_t entries) override;

  // Returns how many Received fields the mail has.
  async::Task<base::Result<std::uint32_t>> Copy(SubmissionHeader* header, mail::UnfitLineWatch* unfit_lines,
                                                replog::BodyWriter* writer);

  Submission* const submission_;
  const Source source_;
};

}  // namespace smtp
