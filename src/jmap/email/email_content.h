// EmailContent: those properties of an Email that come from its message (RFC 8621 §4.1.2 to §4.1.4).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "async/asio.h"
#include "jmap/api/context.h"
#include "jmap/mime/email_shape.h"
#include "jmap/mime/summary.h"
#include "mailboxes/read/message_reader.h"

namespace jmap {

inline constexpr std::string_view kWebmailCapability = "urn:posthorn:jmap:webmail";

// A client must opt in to get more decoded than RFC 8621 allows.
inline TextRules TextRulesOf(const Context& context) {
  return context.Uses(kWebmailCapability) ? TextRules::kLenient : TextRules::kStrict;
}

// For the Emails of one method call, which together must fit into the response.
//
// Thread: the context's, in its turns. Borrows the context and the shape.
class EmailContent {
 public:
  EmailContent(Context* context, const EmailShape* shape);

  bool has_summary() const { return has_summary_; }
  // What must be read of a message. Nothing: none of it.
  std::optional<store::MailPart> NeededPart(bool is_summary_known) const;

  // Adds them to `email`. `summary` is used if it is set, and else is set if the shape needs it. Errors:
  // requestTooLarge, kBusy, and those of the reader.
  async::Task<Outcome<>> AddTo(json::object* email, mailboxes::MessageReader* reader, std::string blob_id,
                               std::optional<BodySummary>* summary);
  // Counts other bytes of the response. Errors: requestTooLarge.
  Outcome<> Spend(std::uint64_t bytes);
  // For messages that the caller reads ahead, in place of the last ones. Errors: kBusy.
  async::Task<base::Result<>> ReserveBatch(std::uint64_t bytes);

 private:
  async::Task<Outcome<>> AddHeaderProperties(json::object* email, mailboxes::MessageReader* reader);
  async::Task<Outcome<>> AddBodyProperties(json::object* email, mailboxes::MessageReader* reader, std::string blob_id);
  async::Task<base::Result<BodySummary>> ReadSummary(mailboxes::MessageReader* reader) const;
  async::Task<base::Result<const mail::MimePart*>> ReadParts(mailboxes::MessageReader* reader) const;
  // For `bytes` beside the response so far and the batch.
  async::Task<base::Result<>> Reserve(std::uint64_t bytes) const;

  Context* context_;
  async::Turn* turn_;
  const EmailShape* shape_;
  TextRules text_rules_;
  std::uint64_t bytes_left_;
  std::uint64_t spent_bytes_ = 0;
  std::uint64_t batch_bytes_ = 0;
  std::optional<store::MailPart> header_part_;
  bool has_summary_ = false;
  bool has_body_ = false;
};

}  // namespace jmap
