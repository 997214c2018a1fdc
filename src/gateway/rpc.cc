#include "gateway/rpc.h"

#include <tuple>

namespace gateway {
namespace {

// A full quota travels as kDenied, and only its sentence tells it from a missing right. Both sentences are therefore
// part of the format. The second is that of release 15f171fa.
constexpr std::string_view kOverQuotaSentence = "the account is over quota; remove mail first";
constexpr std::string_view kOlderOverQuotaSentence = "the account has no room left; remove mail first";

constexpr std::size_t kHeadBytesMax = 32;

auto HeadOf(base::Of<Question> auto& question) {
  return std::tie(question.call, question.is_repeat, question.need, question.upload, question.offset);
}

}  // namespace

std::string Encode(const Question& question) {
  return Encode(question, {&question.mail, 1});
}

std::string Encode(const Question& question, std::span<const std::string_view> mail) {
  std::size_t mail_bytes = 0;
  for (const std::string_view piece : mail) mail_bytes += piece.size();
  std::string bytes;
  bytes.reserve(kHeadBytesMax + mail_bytes + question.arguments.size());
  if (question.fence) base::FieldWriter(bytes).PutAll(std::tie(kFenced, *question.fence));
  if (question.named) base::FieldWriter(bytes).PutAll(std::tie(kWithNamedMail, *question.named));
  base::FieldWriter(bytes).PutAll(HeadOf(question));
  base::Encoder(bytes).Varint(mail_bytes);
  for (const std::string_view piece : mail) bytes += piece;
  bytes += question.arguments;
  return bytes;
}

base::Result<Question> DecodeQuestion(std::string_view bytes) {
  base::FieldReader in(bytes);
  Question question;
  if (bytes.starts_with(static_cast<char>(kFenced))) {
    in.Get(question.call);
    in.Get(question.fence.emplace());
  }
  if (bytes.substr(bytes.size() - in.remaining()).starts_with(static_cast<char>(kWithNamedMail))) {
    in.Get(question.call);
    in.Get(question.named.emplace());
  }
  in.GetAll(HeadOf(question));
  question.mail = in.Text();
  question.arguments = in.Rest();
  if (!in.ok()) return wire::Unreadable();
  return question;
}

base::Error ErrorToSend(const base::Error& error) {
  if (error.code() == base::Errc::kMayBeFull) return {base::Errc::kLimit, error.message()};
  if (error.code() == base::Errc::kOverQuota) return {base::Errc::kDenied, std::string(kOverQuotaSentence)};
  return error;
}

bool IsSentOverQuota(const base::Error& error) {
  return error.code() == base::Errc::kDenied &&
         (error.message() == kOverQuotaSentence || error.message() == kOlderOverQuotaSentence);
}

std::string WithFenceReply(std::string_view answer, const FenceReply& reply) {
  std::string bytes(1, static_cast<char>(Verdict::kFenced));
  base::FieldWriter(bytes).Put(reply);
  bytes += answer;
  return bytes;
}

base::Result<FenceReply> TakeFenceReply(std::string* answer) {
  base::FieldReader in(std::string_view(*answer).substr(1));
  FenceReply reply;
  in.Get(reply);
  const std::size_t rest_bytes = in.Rest().size();
  if (!in.ok()) return wire::Unreadable();
  answer->erase(0, answer->size() - rest_bytes);
  return reply;
}

// Callers tell it from other errors of this code by its bytes, so the text is part of the protocol and never changes.
const std::string& UnknownCallAnswer() {
  static const std::string answer = Refusal(
      base::Error(base::Errc::kUnsupported, "another node of the cluster said something that this one cannot read"));
  return answer;
}

}  // namespace gateway
