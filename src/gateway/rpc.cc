#include "gateway/rpc.h"

#include <tuple>

namespace gateway {

namespace {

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
  base::FieldWriter(bytes).PutAll(HeadOf(question));
  base::Encoder(bytes).Varint(mail_bytes);
  for (const std::string_view piece : mail) bytes += piece;
  bytes += question.arguments;
  return bytes;
}

base::Result<Question> DecodeQuestion(std::string_view bytes) {
  base::FieldReader in(bytes);
  Question question;
  in.GetAll(HeadOf(question));
  question.mail = in.Text();
  question.arguments = in.Rest();
  if (!in.ok()) return wire::Unreadable();
  return question;
}

// Callers tell it from other errors of this code by its bytes, so the text is part of the protocol and never changes.
const std::string& UnknownCallAnswer() {
  static const std::string answer = Refusal(
      base::Error(base::Errc::kUnsupported, "another node of the cluster said something that this one cannot read"));
  return answer;
}

}  // namespace gateway
