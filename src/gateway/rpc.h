// What stands around the arguments of a call on its way to another node, and around its answer.
// docs/format/rpc.md
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/result.h"
#include "gateway/leaders.h"
#include "gateway/read_fence.h"
#include "gateway/wire.h"
#include "replog/shared_message.h"

namespace gateway {

// As the number of a call: the question brings nothing but a piece of a large mail.
inline constexpr std::uint8_t kPieceOfMail = 0;
// As the offset of such a piece: it fits to no mail, so the leader drops those before it.
inline constexpr std::uint64_t kNoOffset = UINT64_MAX;
// As the number of a call: a FenceRequest and the real question follow.
inline constexpr std::uint8_t kFenced = 127;
// As the number of a call: a NamedMail and the real question follow.
inline constexpr std::uint8_t kWithNamedMail = 126;
// As the number of a call: the question asks for bytes of a message that the other node has named.
inline constexpr std::uint8_t kReadOfSharedMail = 125;

// A message for many, in place of its bytes.
struct NamedMail {
  replog::SharedName name;
  NodeNumber holder;  // It has the message until the call is answered.
  friend auto Fields(base::Of<NamedMail> auto& v) { return std::tie(v.name, v.holder); }
};

struct Question {
  std::uint8_t call = kPieceOfMail;
  bool is_repeat = false;  // An earlier attempt may have taken effect.
  mffs::Need need = mffs::Need::kNew;
  std::uint64_t upload = 0;  // Under which the earlier pieces of its mail came; 0: there are none.
  std::uint64_t offset = 0;  // Of `mail` in the whole mail.
  std::string_view mail;
  std::string_view arguments;
  std::optional<FenceRequest> fence{};
  std::optional<NamedMail> named{};
};
std::string Encode(const Question& question);
// With these pieces in place of its `mail`.
std::string Encode(const Question& question, std::span<const std::string_view> mail);
// It points into `bytes`. Errors: kUnsupported.
base::Result<Question> DecodeQuestion(std::string_view bytes);

// The first byte of an answer.
enum class Verdict : char {
  kAnswered = 0,  // What the call gave follows.
  kNotLed = 1,    // Nothing was done.
  kLeadLost = 2,  // The call failed, and the lead ended meanwhile: it may yet take effect.
  kFenced = 3,    // A FenceReply follows, and then a whole answer.
};

// Returns the error as it is sent, with a code that released nodes can decode. Router::TakeAnswer translates it back.
base::Error ErrorToSend(const base::Error& error);
// Whether an error that another node has sent stands for kOverQuota.
bool IsSentOverQuota(const base::Error& error);

template <class T>
std::string Answered(const base::Result<T>& result) {
  std::string answer(1, static_cast<char>(Verdict::kAnswered));
  base::FieldWriter out(answer);
  if (result) {
    out.Put(result);
  } else {
    out.Put(base::Result<>(ErrorToSend(result.error())));
  }
  return answer;
}

inline std::string Refusal(base::Error error) {
  return Answered(base::Result<>(std::move(error)));
}

std::string WithFenceReply(std::string_view answer, const FenceReply& reply);
// Of an answer with the verdict kFenced; the answer within it is left. Errors: kUnsupported.
base::Result<FenceReply> TakeFenceReply(std::string* answer);

inline base::Error WrongGuess() {
  return {base::Errc::kNotFound, "there is no such mailbox"};
}

// The answer to a call that the leader does not know or cannot decode. It has done nothing.
const std::string& UnknownCallAnswer();

// Whether the end of a lead can be the cause.
inline bool IsOfLeads(const base::Error& error) {
  return error.code() == base::Errc::kBusy || error.code() == base::Errc::kTimeout ||
         error.code() == base::Errc::kClosed;
}

}  // namespace gateway
