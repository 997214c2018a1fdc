#include "gateway/wire.h"

namespace gateway::wire {

void Writer::Put(const store::UidList& uids) {
  Put(uids.size());
  std::uint32_t last = 0;
  uids.VisitFrom(0, [&](std::uint32_t uid) {
    Put(uid - std::exchange(last, uid));
    return true;
  });
}

void Writer::Put(const mail::Envelope& envelope) {
  std::string text;
  mail::Encode(envelope, text);
  Put(text);
}

void Writer::PutError(const base::Error& error) {
  // Nodes of the first release do not know kMayBeFull, and would find the answer unreadable. Router::Ask translates
  // back.
  Put(error.code() == base::Errc::kMayBeFull ? base::Errc::kLimit : error.code());
  Put(error.message());
}

void Reader::Get(store::UidList& uids) {
  uids = {};
  std::uint32_t last = 0;
  for (std::uint64_t left = UpTo(in_.remaining()); left > 0 && ok(); --left) {
    const auto gap = static_cast<std::uint32_t>(UpTo(UINT32_MAX - last));
    is_sound_ = is_sound_ && gap > 0;
    if (ok()) uids.Put(last += gap);
  }
}

void Reader::Get(mail::Envelope& envelope) {
  is_sound_ = mail::DecodeEnvelope(in_.Text(), &envelope).has_value() && is_sound_;
}

std::uint64_t Reader::UpTo(std::uint64_t most) {
  const std::uint64_t value = in_.Varint();
  is_sound_ = is_sound_ && value <= most;
  return ok() ? value : 0;
}

base::Error Reader::GetError() {
  base::Errc code{};
  Get(code);
  return {code, std::string(in_.Text())};
}

base::Error Unreadable() {
  return {base::Errc::kUnsupported, "another node of the cluster sent a message that this node cannot read"};
}

}  // namespace gateway::wire
