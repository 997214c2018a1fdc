#include "gateway/rpc_server.h"

#include <array>
#include <optional>
#include <tuple>
#include <utility>

#include "async/deadline.h"
#include "async/outcome.h"

namespace gateway {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using std::chrono::steady_clock;

namespace {

std::string Say(Verdict verdict) {
  return std::string(1, static_cast<char>(verdict));
}

bool IsChange(std::uint8_t call) {
  static constexpr auto kChanges = []<class... Calls>(std::tuple<Calls...>* /*all*/) {
    return std::array{false, (Calls::kNature >= Nature::kChanges)...};
  }(static_cast<call::All*>(nullptr));
  static_assert(kChanges.size() <= kReadOfSharedMail);
  return call < kChanges.size() && kChanges.at(call);
}

// The caller sends the bytes of a named mail if it hears that the call is unknown.
std::string RefusalOfMail(const Question& question, Error error) {
  const bool wants_bytes = question.named && error.code() != Errc::kNoSpace && error.code() != Errc::kReadOnly;
  return wants_bytes ? UnknownCallAnswer() : Refusal(std::move(error));
}

}  // namespace

// The arguments and the answer of one call without their types, so that Serve() is compiled only once.
class RpcServer::IncomingCall {
 public:
  virtual ~IncomingCall() = default;
  // False if the bytes are not exactly the call's arguments.
  virtual bool DecodeArguments(std::string_view bytes) = 0;
  // Null if the call brings no mail.
  virtual replog::Body* body() = 0;
  virtual replog::PartitionId PartitionIn(const store::MailStore& store) const = 0;
  // Consumes the arguments, and sets the answer.
  virtual Task<void> Run(Host* host, bool is_repeat) = 0;
  // Null if the answer is a success.
  virtual const Error* error() const = 0;
  virtual std::string EncodeAnswer() const = 0;
};

template <class Call>
class RpcServer::TypedIncomingCall final : public IncomingCall {
 public:
  bool DecodeArguments(std::string_view bytes) override {
    base::FieldReader in(bytes);
    in.GetAll(arguments_);
    return in.AtEnd();
  }
  replog::Body* body() override { return call::MailIn(&arguments_).body; }
  replog::PartitionId PartitionIn(const store::MailStore& store) const override {
    return call::PartitionIn(store, std::get<0>(arguments_));
  }
  Task<void> Run(Host* host, bool is_repeat) override {
    return async::RunInto(Call::Make(host, is_repeat, &arguments_), &answer_);
  }
  const Error* error() const override { return answer_.value() ? nullptr : &answer_.value().error(); }
  std::string EncodeAnswer() const override { return Answered(answer_.value()); }

 private:
  typename Call::Arguments arguments_;
  async::Outcome<typename Call::Answer> answer_;
};

Task<std::string> RpcServer::Answer(std::string question) {
  const Result<Question> read = DecodeQuestion(question);
  const Answerer answerer = read ? AnswererOf(read->call) : nullptr;
  if (answerer == nullptr) co_return UnknownCallAnswer();
  co_return co_await (read->fence ? AnswerFenced(&*read) : (this->*answerer)(&*read));
}

Task<std::string> RpcServer::AnswerFenced(const Question* question) {
  const FenceRequest& request = *question->fence;
  // Also for a change: one that turns out to be none writes no entry, and so would not confirm the lead.
  const bool is_confirmed = leaders_->MayRead(request.partition) ||
                            (leaders_->IsHere(request.partition) && co_await leaders_->Confirm(request.partition));
  if (!is_confirmed) co_return Say(Verdict::kNotLed);
  FenceReply reply;
  reply.is_guess_wrong = request.guess && co_await host_->IsWrong(*request.guess);
  std::string answer;
  if (reply.is_guess_wrong) {
    answer = Refusal(WrongGuess());
  } else {
    // The session is told of all messages that it claims: they came before a read, or with its change.
    const bool is_change = IsChange(question->call);
    if (!is_change) reply.recent = co_await host_->AnswerRecent(request.recent);
    answer = co_await (this->*AnswererOf(question->call))(question);
    if (!answer.starts_with(static_cast<char>(Verdict::kAnswered))) co_return answer;
    if (is_change) reply.recent = co_await host_->AnswerRecent(request.recent);
  }
  reply.commit = leaders_->CommitOf(request.partition);
  co_return WithFenceReply(answer, reply);
}

RpcServer::Answerer RpcServer::AnswererOf(std::uint8_t call) {
  static constexpr auto kAnswerers = []<class... Calls>(std::tuple<Calls...>* /*all*/) {
    return std::array<Answerer, 1 + sizeof...(Calls)>{&RpcServer::AnswerPiece, &RpcServer::AnswerCall<Calls>...};
  }(static_cast<call::All*>(nullptr));
  if (call == kReadOfSharedMail) return &RpcServer::AnswerRead;
  return call < kAnswerers.size() ? kAnswerers[call] : nullptr;
}

template <class Call>
Task<std::string> RpcServer::AnswerCall(const Question* question) {
  // std::make_unique would instantiate std::unique_ptr for each call.
  return Serve(question, call::kTraitsOf<Call>, std::unique_ptr<IncomingCall>(new TypedIncomingCall<Call>));
}

Task<std::string> RpcServer::Serve(const Question* question, call::Traits traits, std::unique_ptr<IncomingCall> call) {
  if (!call->DecodeArguments(question->arguments)) co_return UnknownCallAnswer();
  if (replog::Body* const body = call->body()) {
    Result<replog::Body> mail = co_await TakeMail(question);
    if (!mail) co_return RefusalOfMail(*question, std::move(mail).error());
    *body = *std::move(mail);
  }
  const std::uint64_t site_revision = host_->store()->site_table().revision();
  const replog::PartitionId partition = call->PartitionIn(*host_->store());
  if (traits.needs_confirmation && leaders_->IsHere(partition) && !leaders_->MayRead(partition)) {
    if (!co_await leaders_->Confirm(partition)) co_return Say(Verdict::kNotLed);
  }
  if (!leaders_->IsHere(partition) || (traits.needs_site_queue && !leaders_->runs_site_queue()))
    co_return Say(Verdict::kNotLed);
  std::optional<Leaders::Visit> visit;
  if (traits.nature != Nature::kWaits) visit.emplace(leaders_, partition, traits.has_mail_of_client);
  co_await call->Run(host_, question->is_repeat);
  const Error* const error = call->error();
  if (traits.IsFinalNo(error)) {
    if (!co_await ConfirmMissingAccount(partition, site_revision)) co_return Say(Verdict::kNotLed);
  }
  const bool is_in_doubt = error != nullptr && IsOfLeads(*error) && !leaders_->IsHere(partition);
  co_return is_in_doubt ? Say(Verdict::kLeadLost) : call->EncodeAnswer();
}

// The site table says in which partition a renamed account is, so an outdated one makes this node search the wrong one.
Task<bool> RpcServer::ConfirmMissingAccount(replog::PartitionId partition, std::uint64_t site_revision) {
  if (!co_await site_lease_->Hold() || host_->store()->site_table().StableRevision() != site_revision) co_return false;
  co_return co_await leaders_->Confirm(partition);
}

// ---- Mails ----

Task<std::string> RpcServer::AnswerRead(const Question* question) {
  return named_mails_->AnswerRead(question->arguments);
}

Task<std::string> RpcServer::AnswerPiece(const Question* question) {
  if (question->named) {
    Result<replog::Body> mail = co_await TakeMail(question);
    co_return mail ? Answered(Result<>()) : RefusalOfMail(*question, std::move(mail).error());
  }
  if (uploads_.size() >= kUploadsMax && !uploads_.contains(question->upload)) {
    co_return Refusal(Error(Errc::kBusy, "too many large mails are on their way to the node that has this mailbox"));
  }
  Result<replog::BodyWriter> writer = co_await TakePiece(question);
  if (!writer) co_return Refusal(std::move(writer).error());
  uploads_.emplace(question->upload, Upload{.writer = *std::move(writer), .last = steady_clock::now()});
  if (!std::exchange(is_sweeping_, true)) sweeping_.Spawn(Sweep());
  co_return Answered(Result<>());
}

Task<Result<replog::BodyWriter>> RpcServer::TakePiece(const Question* question) {
  auto earlier = uploads_.extract(question->upload);
  replog::BodyWriter writer = earlier ? std::move(earlier.mapped().writer) : host_->store()->NewBody(question->need);
  if (writer.size_bytes() != question->offset) co_return Error(Errc::kBusy, "a piece of the mail was lost on its way");
  if (question->offset == 0) writer.Expect(question->mail.size());
  CO_RETURN_IF_ERROR(co_await writer.Write(question->mail));
  co_return writer;
}

Task<Result<replog::Body>> RpcServer::TakeMail(const Question* question) {
  if (question->named) co_return co_await named_mails_->Take(*question->named, question->need);
  ASSIGN_OR_CO_RETURN(replog::BodyWriter writer, co_await TakePiece(question));
  co_return co_await writer.Finish();
}

Task<void> RpcServer::Sweep() {
  while (!uploads_.empty()) {
    co_await async::Sleep(upload_silent_max_ / 4);
    const auto before = steady_clock::now() - upload_silent_max_;
    std::erase_if(uploads_, [before](const auto& row) { return row.second.last <= before; });
  }
  is_sweeping_ = false;
}

Task<void> RpcServer::Stop() {
  co_await sweeping_.Stop();
  uploads_.clear();
}

}  // namespace gateway
