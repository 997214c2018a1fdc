// How soon a mail goes: the judge's answers, and what they change.
#include <fmt/format.h>

#include "filter/client_address.h"
#include "filter/verdict_log.h"
#include "smtp/intake/body_bytes.h"
#include "smtp/proto/reply_parser.h"
#include "smtp/server/session.h"

namespace smtp {
namespace {

constexpr std::size_t kRefusalBytesMax = 300;  // Of another filter's words.

}  // namespace

filter::Arrival Session::ArrivalOfMail() const {
  filter::Arrival arrival{.client_ip = connection_->peer().ip,
                          .helo = helo_,
                          .account = account_,
                          .is_trusted = may_relay(),
                          .sender = transaction_->sender(),
                          .recipients = {},
                          .cls = transaction_->cls(),
                          .id = transaction_->id()};
  arrival.recipients.reserve(transaction_->recipients().size());
  arrival.accounts.reserve(transaction_->recipients().size());
  for (const Accepted& accepted : transaction_->recipients()) {
    arrival.recipients.push_back(accepted.recipient.address);
    arrival.accounts.push_back(accepted.account);
  }
  return arrival;
}

// Trusted clients answer for what they send.
bool Session::IsJudged() const {
  return !account_.empty() || !may_relay();
}

// The judge knows whose mail he looks at: of trusted clients, for one, only what they hand on.
void Session::BeginInspection() {
  // A release is an empty mail, which looks like spam; it proves what it may do.
  if (transaction_->is_release()) return;
  filter::Arrival arrival = ArrivalOfMail();
  if (arrival.account.empty() && arrival.is_trusted && !settings_->judges_trusted) return;
  arrival.cls = services_->judge->AtEnvelope(arrival);
  // The queue would know only the owner of its alias, and the filter would take that for a forged sender.
  const bool keeps_sender = transaction_->return_path() == transaction_->sender();
  // Whether its sender hears that an alias was expanded depends on the verdict.
  const bool may_wait = keeps_sender && transaction_->expanded().empty();
  if (arrival.cls == mail::Class::kUnjudged && !may_wait) arrival.cls = mail::Class::kNormal;
  transaction_->set_cls(arrival.cls);
  inspection_ = services_->judge->Inspect(arrival);
}

// A user may send on what he got.
bool Session::RefusesOurFields() const {
  return inspection_ != nullptr && account_.empty();
}

// A filter in front of us, which sends from this machine or its network, has written them.
filter::SpamFields Session::SpamFieldsOfClient() const {
  const bool is_stranger = !may_relay() && filter::IsPublicAddress(connection_->peer().ip);
  if (!is_stranger) return filter::SpamFields::kHonest;
  const bool is_forwarded = std::ranges::any_of(transaction_->recipients(), [](const Accepted& accepted) {
    return !accepted.is_local() && !accepted.alias.empty();
  });
  return is_forwarded ? filter::SpamFields::kForgedUnlessSigned : filter::SpamFields::kForged;
}

// Its bytes lie where the first answer has put them; the way that the mail takes follows this one.
async::Task<void> Session::Judge(filter::guests::MailBytes* bytes) {
  inspection_->ReadFrom(bytes);
  filter::Judgement judgement = co_await inspection_->End();
  judged_ = {.before = transaction_->cls(),
             .changes = std::move(judgement.changes),
             .fields_if_left = std::move(judgement.fields_if_left)};
  transaction_->set_cls(judgement.verdict.cls);
  transaction_->set_verdict_fields(std::move(judgement.fields));
  filter::LogVerdict(transaction_->id(), judgement.verdict);
  if (judgement.refusal.empty()) co_return;
  // Most say their own enhanced code (RFC 3463) first.
  const std::string kind = judgement.is_deferred ? "4." : "5.";
  const std::string code = judgement.refusal.starts_with(kind) ? "" : kind + "7.1 ";
  const std::string text = code + ToOneLine(judgement.refusal, kRefusalBytesMax);
  body_->Refuse(judgement.is_deferred ? Refusal{451, text} : Refusal{550, text});
}

// And what follows from it, for the finished body.
async::Task<void> Session::AwaitJudgement(replog::Body* body) {
  BodyBytes bytes(services_->mail, body, body_->trace_bytes());
  if (!judged_) co_await Judge(&bytes);
  if (body_->refusal()) co_return;
  const std::string sender = transaction_->sender();
  if (const auto applied = co_await Apply(std::move(judged_->changes), body); !applied) {
    body_->Refuse(RefuseFor(applied.error()));
    co_return;
  }
  // Who judges it anew would take the owner of its alias for its sender.
  if (const std::string& fields = transaction_->verdict_fields();
      !fields.empty() && transaction_->return_path() != sender) {
    transaction_->set_verdict_fields(fmt::format("{}{}: <{}>\r\n", fields, filter::kJudgedSenderField, sender));
  }
  if (mail::IsParked(judged_->before) || !mail::IsParked(transaction_->cls())) co_return;
  const auto admitted = services_->mail->Admit(mffs::Stream::kParked, body_->received_bytes());
  if (!admitted) body_->Refuse(RefuseFor(admitted.error()));
}

}  // namespace smtp
