#include "smtp/intake/mail_intake.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/log.h"
#include "filter/evidence.h"
#include "filter/external/spam_mark.h"
#include "filter/reputation/known_identity.h"
#include "filter/verdict_log.h"
#include "mail/address/author.h"
#include "mail/ascii.h"
#include "mail/footer/footer.h"
#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"
#include "mail/mime/seven_bit.h"
#include "queue/delivery_log.h"
#include "queue/scheduler.h"
#include "smtp/intake/expansion_notice.h"
#include "smtp/intake/filter_changes.h"
#include "smtp/intake/recipient_parts.h"
#include "smtp/proto/reply_parser.h"

namespace smtp {
namespace {

constexpr std::uint64_t kUsualTraceBytes = 512;
constexpr std::size_t kFilterReplyBytesMax = 300;

IntakeOutcome Refused(std::optional<Refusal> refusal, std::string head = {}) {
  return {.disposition = Disposition::kRefused, .refusal = *std::move(refusal), .head = std::move(head)};
}

MailMark::Digest FinishDigest(const Transaction& transaction, mail::Digest* digest) {
  digest->Update(std::string_view("\0", 1));
  digest->Update(transaction.sender());
  return digest->Finish();
}

MailMark MarkOf(const Transaction& transaction, const MailMark::Digest& digest, std::uint32_t part) {
  MailMark mark{.digest = digest, .recipients = {}};
  for (const Accepted& accepted : transaction.recipients()) {
    if (accepted.part == part) mark.recipients.push_back(MailMark::ChecksumOf(accepted.recipient.address));
  }
  mark.SortRecipients();
  return mark;
}

Refusal RefusalOfFilter(const filter::Judgement& judgement) {
  // Most filters begin their text with an enhanced status code (RFC 3463) of their own.
  const std::string kind = judgement.is_deferred ? "4." : "5.";
  const std::string status = judgement.refusal.starts_with(kind) ? "" : kind + "7.1 ";
  return {judgement.is_deferred ? 451 : 550, status + ToOneLine(judgement.refusal, kFilterReplyBytesMax)};
}

}  // namespace

async::Task<IntakeOutcome> MailIntake::Accept(ReceivedMail received) {
  received_at_ = services_.clock->SteadyNow();
  body_.emplace(services_.mail, std::move(received.writer), received.trace_bytes);
  if (!body_->is_finished() && !body_->is_held()) {
    if (auto refusal = co_await FinishBody()) co_return Refused(std::move(refusal));
  }
  if (auto refusal = CheckLoop(received.received_fields)) co_return Refused(std::move(refusal));

  // Deduplication comes first: a mail that was accepted once must be accepted again, even if its verdict or the
  // recipient's quota has changed since.
  if (auto refusal = co_await Deduplicate(received.digest, received.replies)) co_return Refused(std::move(refusal));
  if (!transaction_.recipients().empty()) {
    if (received.mends_body) {
      if (auto refusal = co_await MendBody()) co_return Refused(std::move(refusal));
    }
    if (received.footer != nullptr) {
      if (auto refusal = co_await AddFooter(received.footer)) co_return Refused(std::move(refusal));
    }
    if (auto refusal = co_await Filter()) co_return Refused(std::move(refusal), body_->CopyHead());
    if (auto refusal = CheckAuthor()) co_return Refused(std::move(refusal), body_->CopyHead());
    LookForBlocks();
    if (!footer_field_.empty()) transaction_.set_verdict_fields(transaction_.verdict_fields() + footer_field_);
  }
  if (transaction_.recipients().empty()) {
    co_return IntakeOutcome{.disposition = Disposition::kDuplicate, .answers = std::move(answers_)};
  }
  route_ =
      ChooseRoute(context_, BodyFacts{.size_bytes = body_->stored_bytes(),
                                      .is_in_mailbox_stream = is_in_mailbox_stream_,
                                      .may_have_invitation = is_in_mailbox_stream_ && body_->MayHaveCalendarPart()});
  if (auto refusal = CheckQuota()) co_return Refused(std::move(refusal), body_->CopyHead());
  if (auto refusal = co_await Admit()) co_return Refused(std::move(refusal));
  if (auto refusal = co_await Store()) co_return Refused(std::move(refusal));
  co_return IntakeOutcome{.disposition = disposition_, .answers = std::move(answers_)};
}

// ---- Before the body ----

MailIntake::MailIntake(IntakeContext context, MailSource* source)
    : context_(std::move(context)),
      transaction_(*context_.transaction),
      services_(*context_.services),
      source_(source) {
  BeginInspection();
  is_in_mailbox_stream_ = ChooseRoute(context_, std::nullopt).is_direct();
}

void MailIntake::BeginInspection() {
  // A release request is an empty mail, which would look like spam. Its address proves that it is authorised.
  if (transaction_.is_release()) return;
  filter::Arrival arrival = ArrivalOf(transaction_, context_.client);
  if (arrival.account.empty() && arrival.is_trusted && !context_.settings->judges_trusted) return;
  arrival.cls = services_.judge->AtEnvelope(arrival);
  // Three kinds of mail cannot be filtered later, from the queue. If an alias has an owner, the queue knows only the
  // owner, whom the filter would take for a forged sender. Whether an expansion notice is sent depends on the verdict.
  // And a closed list must be able to refuse.
  const bool may_filter_later = transaction_.return_path() == transaction_.sender() &&
                                transaction_.expanded().empty() && transaction_.closed_lists().empty();
  if (arrival.cls == mail::Class::kUnjudged && !may_filter_later) arrival.cls = mail::Class::kNormal;
  transaction_.set_cls(arrival.cls);
  inspection_ = services_.judge->Inspect(arrival);
}

std::optional<Refusal> MailIntake::CheckSpace() const {
  return CheckSpaceFor(transaction_.from().size_bytes);
}

// A volume that fills up refuses spam and bulk mail first. The limit for other mail is enforced when it is written.
std::optional<Refusal> MailIntake::CheckSpaceFor(std::uint64_t size_bytes) const {
  if (!mail::IsParked(transaction_.cls())) return std::nullopt;
  const base::Result<> admitted = services_.mail->Admit(mffs::Stream::kParked, size_bytes);
  return admitted ? std::nullopt : std::optional(RefusalOf(admitted.error()));
}

replog::BodyWriter MailIntake::NewBody() const {
  replog::BodyWriter writer = is_in_mailbox_stream_
                                  ? services_.mail->NewBodyFor(*transaction_.CommonPartition(), MailboxStream())
                                  : services_.mail->NewQueuedBody(transaction_.cls());
  writer.Expect(transaction_.from().size_bytes + kUsualTraceBytes);
  if (services_.admission == nullptr || inspection_ == nullptr || context_.client.is_trusted) return writer;
  // On a busy disk, the parts of a large spam would delay good mail before the filter has seen them.
  writer.HoldWhile([admission = services_.admission, held = Admission::Reservation()](std::uint64_t bytes) mutable {
    return admission->MayHold(&held, bytes);
  });
  return writer;
}

mffs::Stream MailIntake::MailboxStream() const {
  std::vector<std::string> accounts;
  for (const Accepted& accepted : transaction_.recipients()) accounts.push_back(accepted.account);
  return services_.mail->StreamOfDelivery(accounts);
}

// ---- The steps ----

MailIntake::Step MailIntake::FinishBody() {
  const base::Result<> finished = co_await body_->Finish();
  if (!finished) co_return RefusalOf(finished.error());
  co_return std::nullopt;
}

std::optional<Refusal> MailIntake::CheckLoop(std::uint32_t received_fields) const {
  const std::uint32_t hops = received_fields + 1;  // Our own Received field counts too.
  if (hops > context_.settings->hops_max) return Refusal{554, "5.4.6 Too many hops: mail loop detected"};
  const std::string_view forwarder = transaction_.forwarded_from();
  if (forwarder.empty()) return std::nullopt;
  const std::string head = body_->CopyHead();
  const std::string_view header = std::string_view(head).substr(body_->trace_bytes());
  for (const std::string_view address : mail::FindHeaders(header, kDeliveredTo)) {
    if (!mail::EqualsIgnoreCase(mail::Trim(address), forwarder)) continue;
    return Refusal{554, "5.4.6 The mail has been forwarded from here already: mail loop detected"};
  }
  return std::nullopt;
}

// Removes the recipients who got the mail from an earlier attempt, whose reply did not reach the client.
MailIntake::Step MailIntake::Deduplicate(mail::Digest* digest, RecipientReplies* replies) {
  digest_ = FinishDigest(transaction_, digest);
  if (replies != nullptr) {
    co_await replies->RemoveUndeliverable(&context_, body_->stored_bytes(), source_, digest_);
    if (transaction_.recipients().empty()) co_return replies->FirstRefusal();
  }
  const std::uint32_t parts = AssignParts(&transaction_);
  for (std::uint32_t part = 0; part < parts; ++part)
    answers_.push_back(source_->BeginAnswer(MarkOf(transaction_, digest_, part)));
  for (const std::unique_ptr<Answer>& answer : answers_) {
    if (answer->IsFirst()) continue;
    if (auto refusal = co_await RemoveRepeated(answer.get())) co_return refusal;
  }
  co_return std::nullopt;
}

MailIntake::Step MailIntake::RemoveRepeated(Answer* answer) {
  const base::Result<std::vector<std::uint32_t>> repeated = co_await answer->TakeRepeated();
  if (!repeated) co_return RefusalOf(repeated.error());
  if (repeated->empty()) co_return std::nullopt;
  transaction_.RemoveRecipients([&repeated](const Accepted& accepted) {
    return std::ranges::binary_search(*repeated, MailMark::ChecksumOf(accepted.recipient.address));
  });
  base::LogInfo("mail_repeated", {{"id", transaction_.id()},
                                  {"from", transaction_.sender()},
                                  {"client", context_.client.ip},
                                  {"recipients", repeated->size()},
                                  {"note", "duplicate of an accepted mail whose 250 the client had not received"}});
  co_return std::nullopt;
}

// Encodes the parts that have a NUL or too long a line, so that every copy and every signature is of a valid message.
MailIntake::Step MailIntake::MendBody() {
  mail::SevenBitSurvey survey;
  const base::Result<> read = co_await body_->ReadAll(std::bind_front(&mail::SevenBitSurvey::Add, &survey));
  if (!read) co_return RefusalOf(read.error());
  const mail::SevenBitPlan plan = survey.Finish();
  if ((!plan.long_lines && !plan.has_nul) || !plan.obstacle.empty()) co_return std::nullopt;
  base::Result<replog::Body> mended = co_await body_->ConvertTo(NewRewrittenBody(), &plan);
  if (!mended) co_return RefusalOf(mended.error());
  body_->Replace(*std::move(mended));
  co_return std::nullopt;
}

MailIntake::Step MailIntake::AddFooter(const mail::Footer* footer) {
  mail::FooterSurvey survey;
  const base::Result<> read = co_await body_->ReadAll(std::bind_front(&mail::FooterSurvey::Add, &survey));
  if (!read) co_return RefusalOf(read.error());
  mail::FooterPlan plan = survey.Finish(*footer);
  footer_field_ = plan.EnvelopeField();
  if (plan.splices.empty()) co_return std::nullopt;
  co_return co_await Rewrite(std::move(plan.splices));
}

MailIntake::Step MailIntake::Filter() {
  if (inspection_ == nullptr) co_return context_.client.marks_spam ? FollowSpamMark() : std::nullopt;
  inspection_->ReadFrom(&*body_);
  filter::Judgement judgement = co_await inspection_->End();
  const bool is_space_checked = mail::IsParked(transaction_.cls());
  transaction_.set_cls(judgement.cls());
  transaction_.set_copy_verdicts(std::move(judgement.copies));
  transaction_.set_verdict_fields(std::move(judgement.fields));
  filter::LogVerdict(transaction_.id(), judgement.verdict);
  if (!judgement.refusal.empty()) co_return RefusalOfFilter(judgement);
  const std::string judged_sender = transaction_.sender();
  if (!judgement.changes.empty()) {
    if (auto refusal = co_await ApplyChanges(&judgement)) co_return refusal;
  }
  // The mail is stored with another sender, such as the owner of its alias. Filtering it again needs the original.
  if (!transaction_.verdict_fields().empty() && transaction_.return_path() != judged_sender) {
    transaction_.set_verdict_fields(
        fmt::format("{}{}: <{}>\r\n", transaction_.verdict_fields(), filter::kJudgedSenderField, judged_sender));
  }
  co_return is_space_checked ? std::nullopt : CheckSpaceFor(body_->size_bytes());
}

// Members see the From field, so that decides. The envelope sender may be a bounce address with a tag.
std::optional<Refusal> MailIntake::CheckAuthor() const {
  using filter::sender::AuthorProof;
  const std::vector<ClosedLists>& closed = transaction_.closed_lists();
  if (closed.empty()) return std::nullopt;
  const std::string head = body_->CopyHead().substr(body_->trace_bytes());
  const std::string_view header = std::string_view(head).substr(0, mail::HeaderSize(head));
  // Another From field could follow the part that is in memory.
  const bool is_cut = header.size() == head.size() && head.size() + body_->trace_bytes() < body_->size_bytes();
  const std::optional<mail::Author> author = is_cut ? std::nullopt : mail::AuthorOf(header);
  const std::string address = author ? author->address.ToString() : "";
  if (!author || !std::ranges::all_of(closed, [&address](const ClosedLists& lists) { return lists.admit(address); }))
    return Refusal{550, "5.7.2 Only members may write to this list"};
  if (std::ranges::none_of(closed, &ClosedLists::need_proof)) return std::nullopt;
  const auto checks = filter::ChecksOf(transaction_.copy_verdicts().evidence, transaction_.verdict_fields());
  const AuthorProof proof = filter::sender::ProveAuthor(checks, author->address.domain);
  if (proof == AuthorProof::kUnknownForNow)
    return Refusal{451, "4.4.3 Only members may write to this list, and the DNS does not answer; try again later"};
  if (proof != AuthorProof::kUnverified) return std::nullopt;
  return Refusal{550, "5.7.2 Only members may write to this list, and neither SPF nor DKIM proves who sent this"};
}

// The users' blocklists also hold for mail that the filter does not score. Only the queue can file one copy elsewhere.
void MailIntake::LookForBlocks() {
  if (!transaction_.copy_verdicts().evidence.empty() || !services_.judge->MayBlockUnfiltered()) return;
  const std::string head = body_->CopyHead();
  const auto senders =
      filter::SenderAddressesOf(std::string_view(head).substr(0, mail::HeaderSize(head)), transaction_.sender());
  const auto blocks = [&](const Accepted& accepted) {
    return accepted.has_own_verdict() && services_.judge->JudgeUnfiltered(accepted.account, senders);
  };
  if (std::ranges::any_of(transaction_.recipients(), blocks)) transaction_.NoteBlock();
}

// The server in front of us has filtered the mail and relies on us to file its spam into Junk.
std::optional<Refusal> MailIntake::FollowSpamMark() {
  if (transaction_.is_release()) return std::nullopt;
  const std::string head = body_->CopyHead();
  mail::HeaderReader reader(std::string_view(head).substr(body_->trace_bytes()));
  while (const auto field = reader.Next()) {
    if (!filter::guests::IsSpamMarkField(field->name, field->body)) continue;
    const mail::Reason reason{.name = "upstream_spam", .weight = 0, .detail = std::string(field->name)};
    const mail::Verdict verdict{.score = 0, .cls = mail::Class::kSuspect, .reasons = {reason}};
    transaction_.set_cls(verdict.cls);
    // Our verdict goes without X-Spam fields, because the mail has those of the other filter.
    transaction_.set_verdict_fields(mail::FieldsForClass(mail::MakeVerdictFields(verdict, 0), mail::Class::kNormal));
    filter::LogVerdict(transaction_.id(), verdict);
    return CheckSpaceFor(body_->size_bytes());
  }
  return std::nullopt;
}

// The body is not uploaded early, as the first one was: the recipients may be in other partitions by now.
replog::BodyWriter MailIntake::NewRewrittenBody() const {
  return is_in_mailbox_stream_ ? services_.mail->NewBody(mffs::Need::kNew, MailboxStream())
                               : services_.mail->NewQueuedBody(transaction_.cls());
}

MailIntake::Step MailIntake::Rewrite(std::vector<mail::Splice> splices) {
  base::Result<replog::Body> rewritten = co_await body_->CopyTo(NewRewrittenBody(), std::move(splices));
  if (!rewritten) co_return RefusalOf(rewritten.error());
  body_->Replace(*std::move(rewritten));
  co_return std::nullopt;
}

MailIntake::Step MailIntake::ApplyChanges(filter::Judgement* judgement) {
  const base::Result<> applied = co_await ChangeEnvelope(judgement, &transaction_, source_);
  if (!applied) co_return RefusalOf(applied.error());
  if (judgement->changes.header) {
    if (auto refusal = co_await Rewrite(SplicesOf(std::move(judgement->changes), body_->size_bytes())))
      co_return refusal;
  }
  if (!SplitOffOverflow(&transaction_)) co_return std::nullopt;
  // The new part is stored first, because a retry that finds all others stored does not reach the milter. It has a
  // digest of its own, or an address that is in another part too would wait for this very mail.
  MailMark::Digest of_added = digest_;
  of_added.front() ^= 1u;
  answers_.insert(answers_.begin(), source_->BeginAnswer(MarkOf(transaction_, of_added, 0)));
  if (answers_.front()->IsFirst()) co_return std::nullopt;
  co_return co_await RemoveRepeated(answers_.front().get());
}

// Refusing a mail is better than a bounce, but a refusal is for all recipients, so there must be only one. Our own
// users get the bounce, because a mail client has no queue from which it could retry.
std::optional<Refusal> MailIntake::CheckQuota() const {
  const std::vector<Accepted>& recipients = transaction_.recipients();
  if (route_.kind != Route::Kind::kQueueFallback || recipients.size() != 1 || context_.client.is_trusted) {
    return std::nullopt;
  }
  const std::string& account = recipients.front().account;
  const std::uint64_t bytes = body_->stored_bytes() + DirectPrefix(transaction_, recipients.front()).size();
  if (services_.mail->HasRoom(account, bytes)) return std::nullopt;
  return RefusalOfFullMailbox(context_.settings->when_full, services_.mail->IsTooLarge(account, bytes));
}

// Waits until the mail may use the disk: for a batch under load, and for spare time if it is spam or bulk mail.
MailIntake::Step MailIntake::Admit() {
  if (body_->is_held()) {
    if (auto refusal = co_await WriteHeldBody()) co_return refusal;
  }
  if (auto batch = JoinBatch()) co_await *std::move(batch);
  const MailToStore load = LoadOf(body_->unwritten_bytes());
  if (TryAdmission(load)) co_return std::nullopt;
  co_return co_await AwaitAdmission(load);
}

MailIntake::Step MailIntake::Store() {
  // Admission control counts the mail as being stored until this step ends.
  const std::optional<Admission::Storing> admitted = std::exchange(admitted_, std::nullopt);
  if (auto refusal = source_->CheckPermission()) co_return refusal;
  if (context_.client.has_ticket) {
    std::set<std::uint32_t> parts;
    for (const Accepted& accepted : transaction_.recipients()) parts.insert(accepted.part);
    if (auto refusal = co_await source_->CommitTo(static_cast<std::uint32_t>(parts.size()))) co_return refusal;
  }
  if (context_.keep_for_holds) {
    if (const auto kept = co_await context_.keep_for_holds(&*body_, digest_); !kept) co_return RefusalOf(kept.error());
  }
  const std::uint64_t size_bytes = body_->stored_bytes();
  const bool needs_notice = !transaction_.expanded().empty();
  std::string header = needs_notice ? body_->CopyHead() : std::string();
  header.resize(mail::HeaderSize(header));

  const base::Result<Disposition> stored = co_await CommitParts();
  if (!stored) co_return RefusalOf(stored.error());
  disposition_ = *stored;

  if (needs_notice) {
    // The mail is stored, so it must be accepted even if the notice cannot be queued.
    if (const auto queued = co_await QueueExpansionNotice(&context_, std::move(header)); !queued) {
      base::LogWarning("notice_not_queued", {{"id", transaction_.id()}, {"reason", queued.error().message()}});
    }
  }
  LogAccepted(size_bytes);
  co_return std::nullopt;
}

// Deduplication or a milter may have left a part without recipients.
async::Task<base::Result<Disposition>> MailIntake::CommitParts() {
  if (answers_.size() > 1 && context_.complete_parts) context_.complete_parts();
  const std::vector<Accepted>& recipients = transaction_.recipients();
  const std::uint32_t last = std::ranges::max_element(recipients, {}, &Accepted::part)->part;
  // A direct delivery would name the recipients of all parts.
  if (last > 0) {
    route_ = Route();
    co_await body_->ShareAmong(last + 1);
  }
  for (std::uint32_t part = 0; part < last; ++part) {
    if (std::ranges::count(recipients, part, &Accepted::part) == 0) continue;
    ASSIGN_OR_CO_RETURN(replog::Body copy,
                        co_await body_->Duplicate(services_.mail->NewQueuedBody(transaction_.cls())));
    MailCommit commit(&context_, answers_[part].get(), part);
    CO_RETURN_IF_ERROR(co_await commit.Run(Route(), std::move(copy)));
  }
  MailCommit commit(&context_, answers_[last].get(), last);
  co_return co_await commit.Run(std::move(route_), body_->Take());
}

// ---- Admission ----

// Spam and bulk mail is written one part at a time, whenever the disk is idle. Other mail is written at once.
MailIntake::Step MailIntake::WriteHeldBody() {
  if (mail::IsParked(transaction_.cls())) {
    // It is admitted like a mail of one part. Reserving for all its parts would lock out many small mails.
    const MailToStore load = LoadOf(replog::BodyWriter::kPartBytes);
    if (!TryAdmission(load)) {
      if (auto refusal = co_await AwaitAdmission(load)) co_return refusal;
    }
    admitted_.reset();
    while (body_->is_held()) {
      const base::Result<> written = co_await body_->WriteHeldPart();
      if (!written) co_return RefusalOf(written.error());
      co_await services_.admission->AwaitSpareTime();
    }
  }
  co_return co_await FinishBody();
}

std::optional<async::Task<void>> MailIntake::JoinBatch() const {
  // A slow disk forms batches by itself. Besides, a batch would wait in vain for sessions whose spam is being delayed.
  const bool is_disk_contended = services_.admission != nullptr && services_.admission->is_contended();
  if (services_.batcher == nullptr || is_disk_contended) return std::nullopt;
  const bool is_replicated = services_.is_in_cluster != nullptr && services_.is_in_cluster->load();
  return services_.batcher->Join(is_replicated ? MailBatcher::Writes::kReplicated : MailBatcher::Writes::kLocal);
}

MailToStore MailIntake::LoadOf(std::uint64_t unwritten_bytes) const {
  MailToStore load{.cls = transaction_.cls(), .bytes = unwritten_bytes, .is_for_queue = !route_.is_direct()};
  if (!load.is_for_queue) return load;
  const auto recipients = static_cast<std::uint32_t>(transaction_.recipients().size());
  load.copies_bytes = body_->stored_bytes() * recipients;
  load.is_to_many = queue::Scheduler::IsLarge(recipients, body_->stored_bytes()) && !context_.client.is_trusted;
  return load;
}

// False: AwaitAdmission() has to decide.
bool MailIntake::TryAdmission(const MailToStore& load) {
  if (services_.admission == nullptr) return true;
  services_.admission->Learn(context_.client.ip, context_.client.is_trusted ? mail::Class::kKnown : load.cls);
  admitted_ = services_.admission->BeginStoring(load);
  return admitted_.has_value();
}

MailIntake::Step MailIntake::AwaitAdmission(MailToStore load) {
  load.name = std::hash<std::string>()(answers_.front()->EncodedMark());
  admitted_ = co_await services_.admission->AwaitStoring(load);
  if (!admitted_) co_return Refusal{451, std::string(kOverloaded)};
  co_return std::nullopt;
}

// ---- The log ----

void MailIntake::LogAccepted(std::uint64_t size_bytes) const {
  if (!base::LogEnabled(base::LogLevel::kInfo)) return;
  const bool is_direct = disposition_ == Disposition::kDelivered;
  base::LogInfo("mail_accepted", {{"id", transaction_.id()},
                                  {"from", transaction_.sender()},
                                  {"to", transaction_.recipients().front().recipient.address},
                                  {"recipients", transaction_.recipients().size()},
                                  {"size_bytes", size_bytes},
                                  {"client", context_.client.ip},
                                  {"helo", context_.client.helo},
                                  {"path", is_direct ? "direct" : "queue"}});
  if (!is_direct) return;
  // The same lines as queue::LogDelivery writes for mail that went through the queue.
  const std::chrono::duration<double> delay = services_.clock->SteadyNow() - received_at_;
  for (const Accepted& accepted : transaction_.recipients()) {
    base::LogInfo("delivery", {{"id", transaction_.id()},
                               {"from", transaction_.sender()},
                               {"to", accepted.recipient.address},
                               {"relay", "local"},
                               {"delay", fmt::format("{:.2f}", delay.count())},
                               {"dsn", "2.0.0"},
                               {"status", "delivered"},
                               {"answer", queue::AnswerOfMailbox(transaction_.cls())}});
  }
}

filter::Arrival ArrivalOf(const Transaction& transaction, const ClientFacts& client) {
  filter::Arrival arrival{.client_ip = client.ip,
                          .helo = client.helo,
                          .account = client.account,
                          .is_trusted = client.is_trusted,
                          .sender = transaction.sender(),
                          .recipients = {},
                          .cls = transaction.cls(),
                          .id = transaction.id()};
  arrival.recipients.reserve(transaction.recipients().size());
  arrival.accounts.reserve(transaction.recipients().size());
  for (const Accepted& accepted : transaction.recipients()) {
    arrival.recipients.push_back(accepted.recipient.address);
    arrival.accounts.push_back(mail::HasOwnVerdict(accepted.recipient.role) ? accepted.account : std::string_view());
  }
  return arrival;
}

}  // namespace smtp
