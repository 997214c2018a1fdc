#include "jmap/submission/new_submission.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/printable.h"
#include "base/record.h"
#include "base/utf8.h"
#include "gateway/blob_access.h"
#include "jmap/email/email_bytes.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/text/text.h"
#include "mailboxes/emails/account_view.h"
#include "mailboxes/read/message_reader.h"
#include "smtp/submission/submission.h"

namespace jmap {

using async::Task;

namespace {

// A mail that waits no longer counts against the rate limit at once, so that its user hears of a refusal. One that
// waits longer counts when it is due, or a month's allowance could be scheduled for one moment.
constexpr std::chrono::minutes kCountedAheadWithin{5};
constexpr std::size_t kSubmittedSubjectBytesMax = 200;

Failure FailureOfRefusal(std::string_view type, const smtp::Refusal& refusal) {
  return Failure(IsPermanent(refusal) ? type : "serverUnavailable", refusal.text);
}

Failure InvalidEmail(std::string_view property, std::string description) {
  return Failure("invalidEmail", std::move(description), {{"properties", json::array{property}}});
}

Failure TooManyRecipients(std::size_t count_max) {
  return Failure("tooManyRecipients", {}, {{"maxRecipients", count_max}});
}

}  // namespace

Task<Outcome<accounts::OutboxEntry>> NewSubmission::Create(const json::object* record) {
  Context* const context = call_->context;
  ASSIGN_OR_CO_RETURN(const Identity identity, co_await ReadRecord(record));
  ASSIGN_OR_CO_RETURN(const mailboxes::AccountView* const view, co_await call_->View());
  const std::optional<store::EmailId> email_id = store::ParseEmailId(mail_.email_id);
  const std::optional<mailboxes::Email> email = email_id ? view->Find(*email_id) : std::nullopt;
  const Failure no_email = InvalidProperties({"emailId"}, "there is no such Email");
  if (!email) co_return no_email;
  mail_.thread_id = store::FormatId(email->thread());
  mail_.size_bytes = email->size_bytes();
  mail_.is_filed_by_client = !call_->account->is_personal && GoesToSent(*view, *email);
  EmailBytes stored(view, *email);
  mailboxes::MessageReader reader = stored.NewReader(&context->turn());
  const base::Result<std::string_view> read = co_await reader.Header();
  if (accounts::IsNotFound(read)) co_return no_email;
  CO_RETURN_IF_ERROR(read);
  const std::string header(*read);
  CO_RETURN_IF_ERROR(ReadHeader(header, identity));
  CO_RETURN_IF_ERROR(CheckLimits());
  CO_RETURN_IF_ERROR(co_await outbox_->CheckRoom());

  base::Result<smtp::MailFrom> from = MailFromOf(mail_);
  if (!from) co_return InvalidProperties({"envelope"}, "mailFrom: " + from.error().message());
  smtp::Submission trial(world_->ContextOf(context->user().address, mail_.client_ip), *std::move(from));
  CO_RETURN_IF_ERROR(co_await CheckEnvelope(&trial));
  std::optional<smtp::Refusal> refusal = co_await world_->CheckRight(context->user().address, mail_.author);
  if (!refusal) refusal = co_await trial.CheckAuthorsAhead(header);
  if (refusal) co_return FailureOfRefusal("forbiddenFrom", *refusal);
  mail_.is_counted = mail_.send_at - mail_.created <= kCountedAheadWithin;
  if (mail_.is_counted) refusal = co_await trial.CountAhead();
  if (refusal && refusal->IsTransientSystemError()) co_return Failure("serverUnavailable", refusal->text);
  if (refusal) co_return Failure(IsPermanent(*refusal) ? "forbiddenToSend" : "rateLimit", refusal->text);

  ASSIGN_OR_CO_RETURN(replog::Body bytes, co_await CopyBytes(&reader));
  if (context->login().is_ended()) co_return Failure("forbiddenToSend", "the login has ended");
  ASSIGN_OR_CO_RETURN(std::string id, co_await outbox_->Add(mail_, std::move(bytes)));
  co_return accounts::OutboxEntry{.id = std::move(id), .mail = std::move(mail_)};
}

Task<Outcome<Identity>> NewSubmission::ReadRecord(const json::object* record) {
  Context* const context = call_->context;
  ObjectReader reader(record);
  reader.Require("identityId");
  reader.Require("emailId");
  mail_.identity_id = context->ResolveId(reader.Id("identityId").value_or("")).value_or("");
  mail_.email_id = context->ResolveId(reader.Id("emailId").value_or("")).value_or("");
  const json::object* const envelope = reader.Object("envelope");
  // The server sets this, but meli gives it too. Only "canceled" could mean that the mail is not to be sent.
  if (const std::string status = reader.String("undoStatus").value_or("final");
      status != "final" && status != "pending")
    reader.Reject("undoStatus", "is set by the server");
  CO_RETURN_IF_ERROR(reader.FinishRecord());
  mail_.shared_account = SharedIdOf(*call_->account);
  mail_.client_ip = context->login().peer.ip;
  mail_.created = mail_.changed = mail_.send_at = world_->clock->WallNow();
  if (envelope != nullptr) {
    ASSIGN_OR_CO_RETURN(envelope_, ReadEnvelope(*envelope));
    ASSIGN_OR_CO_RETURN(mail_.send_at, ReleaseTimeOf(envelope_->sender, mail_.created));
  }
  ASSIGN_OR_CO_RETURN(std::vector<Identity> identities, co_await ListIdentities(world_, context, call_->account));
  const auto identity = std::ranges::find(identities, mail_.identity_id, &Identity::id);
  if (identity == identities.end()) co_return InvalidProperties({"identityId"}, "there is no such Identity");
  co_return std::move(*identity);
}

// RFC 8621 §7 for the envelope, and §9.6 for the From field.
Outcome<> NewSubmission::ReadHeader(std::string_view header, const Identity& identity) {
  if (header.size() > smtp::SubmissionHeader::kBytesMax) return InvalidEmail("headers", "the header is too long");
  const std::vector<std::string> authors = AddressesInFields(header, "From");
  const std::vector<std::string> senders = AddressesInFields(header, "Sender");
  if (authors.empty() || mail::FindHeaders(header, "From").size() > 1)
    return InvalidEmail("from", "the Email needs exactly one From field");
  if (senders.size() > 1) return InvalidEmail("sender", "the Email has several senders");
  if (!envelope_ && senders.empty() && authors.size() > 1)
    return InvalidEmail("from", "an Email with several authors needs a Sender field");
  const auto author = std::ranges::find_if(authors, std::bind_front(&Identity::Allows, &identity));
  if (author == authors.end())
    return Failure("forbiddenFrom", "the From field does not have the address of the Identity");
  mail_.author = *author;
  const std::string subject = mail::DecodeHeaderText(mail::FindHeader(header, "Subject").value_or(""));
  mail_.subject = base::ReplaceUnprintable(base::CutText(mail::Trim(subject), kSubmittedSubjectBytesMax), " ");
  if (!envelope_) {
    const std::string& found = senders.empty() ? *author : senders.front();
    const std::string& own = identity.email.starts_with("*@") ? *author : identity.email;
    envelope_.emplace().sender.email = identity.Allows(found) ? found : own;
    for (const std::string_view name : {"To", "Cc", "Bcc"}) {
      for (std::string& address : AddressesInFields(header, name))
        envelope_->recipients.push_back({std::move(address)});
    }
  }
  mail_.sender = envelope_->sender;
  std::set<std::string> seen;
  for (const accounts::EnvelopeAddress& recipient : envelope_->recipients) {
    if (seen.insert(KeyOfAddress(recipient.email)).second) mail_.recipients.push_back({recipient});
  }
  return {};
}

Outcome<> NewSubmission::CheckLimits() const {
  const smtp::SubmissionSettings& settings = *world_->submission().settings;
  if (mail_.size_bytes > settings.message_bytes_max)
    return Failure("tooLarge", {}, {{"maxSize", settings.message_bytes_max}});
  if (mail_.recipients.empty()) return Failure("noRecipients");
  const std::size_t bytes = base::EncodeRecord(mail_).size();
  const std::size_t fitting = mail_.recipients.size() * accounts::Outbox::kEnvelopeBytesMax / bytes;
  const std::size_t count_max = std::min<std::size_t>(settings.recipients_max, fitting);
  if (mail_.recipients.size() <= count_max) return {};
  return TooManyRecipients(count_max);
}

Task<Outcome<>> NewSubmission::CheckEnvelope(smtp::Submission* trial) {
  if (auto refusal = co_await trial->CheckSender(/*needs_right=*/true))
    co_return FailureOfRefusal("forbiddenMailFrom", *refusal);
  if (auto refusal = trial->CheckSize()) co_return Failure("serverUnavailable", refusal->text);
  json::array invalid;
  std::string why;
  std::size_t accepted = 0;
  async::Turn& turn = call_->context->turn();
  for (const accounts::SubmittedRecipient& recipient : mail_.recipients) {
    if (turn.IsOver()) co_await turn.Pass();
    const base::Result<smtp::RcptTo> rcpt = RcptToOf(recipient.address);
    smtp::Recipients::Added added = std::unexpected(smtp::Refusal{553, "5.1.3 The address is invalid"});
    if (rcpt) added = co_await trial->recipients()->Add(&*rcpt);
    if (added) {
      accepted += 1;
      continue;
    }
    // Aliases count with all that they lead to.
    if (added.error().text.starts_with("4.5.3")) co_return TooManyRecipients(accepted);
    if (!IsPermanent(added.error())) co_return Failure("serverUnavailable", added.error().text);
    if (invalid.empty()) why = added.error().text;
    invalid.emplace_back(recipient.address.email);
  }
  if (invalid.empty()) co_return Outcome<>();
  co_return Failure("invalidRecipients", why, {{"invalidRecipients", std::move(invalid)}});
}

// The submission has bytes of its own, so nothing that happens to the Email affects it.
Task<Outcome<replog::Body>> NewSubmission::CopyBytes(mailboxes::MessageReader* reader) {
  replog::BodyWriter writer =
      gateway::BlobAccess(world_->mail, outbox_->account(), store::BlobUse::kOutgoing).NewBody();
  writer.Expect(mail_.size_bytes);
  for (std::uint64_t offset = 0; offset < mail_.size_bytes;) {
    const base::Result<std::string> piece = co_await reader->Piece(offset, mail_.size_bytes - offset);
    if (accounts::IsNotFound(piece)) co_return InvalidProperties({"emailId"}, "the Email was destroyed");
    CO_RETURN_IF_ERROR(piece);
    if (piece->empty()) co_return base::Error(base::Errc::kCorrupt, "the stored message is cut short");
    mail_.is_8bit = mail_.is_8bit || !mail::IsAscii(*piece);
    offset += piece->size();
    CO_RETURN_IF_ERROR(co_await writer.Write(*piece));
  }
  ASSIGN_OR_CO_RETURN(replog::Body body, co_await writer.Finish());
  co_return body;
}

// Whether the Email is in the account's Sent folder after the call, as far as that can be foreseen.
bool NewSubmission::GoesToSent(const mailboxes::AccountView& view, const mailboxes::Email& email) const {
  const mailboxes::ViewedFolder* const sent = view.FindFolder(store::SpecialUse::kSent);
  if (sent == nullptr || on_success_ == nullptr) return sent != nullptr && email.IsIn(sent->id);
  const std::string id = store::FormatId(sent->object_id);
  const json::value* const all = on_success_->if_contains("mailboxIds");
  const json::value* const one = on_success_->if_contains("mailboxIds/" + id);
  if (all == nullptr && one == nullptr) return email.IsIn(sent->id);
  const bool is_named = one != nullptr ? *one == true : all->is_object() && all->get_object().contains(id);
  return is_named && (email.IsIn(sent->id) || store::HasAll(sent->rights, store::right::kInsert));
}

}  // namespace jmap
