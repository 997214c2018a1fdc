// GuardedWrites: "ifInState" for a type whose state is a digest of its records.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "gateway/client.h"

namespace jmap {

// An account record, whose key is the name of a type. Only its revision matters.
struct WriteMark {
  static constexpr std::string_view kName = "jmap/writes/";
  static constexpr std::uint8_t kRecordVersion = 1;

  friend auto Fields(base::Of<WriteMark> auto& /*v*/) { return std::tie(); }
};

// Each write of a /set also sets the type's WriteMark. So of two calls that have checked the same state, only one makes
// its first write.
//
// Thread: the call's. Borrows the client.
class GuardedWrites {
 public:
  GuardedWrites(gateway::Client* client, store::AccountId account, std::string_view type)
      : client_(client), account_(account), name_(std::string(WriteMark::kName).append(type)) {}

  // Before the state is read, if the call has "ifInState".
  async::Task<base::Result<>> Arm();
  // As gateway::Client::ChangeValues.
  async::Task<base::Result<std::uint64_t>> Write(std::vector<store::ValueChange> changes);
  // Another call has come first. This one has written nothing.
  bool is_overtaken() const { return is_overtaken_; }

 private:
  async::Task<base::Result<std::uint64_t>> ReadRevision() const;

  gateway::Client* const client_;
  const store::AccountId account_;
  const std::string name_;
  std::optional<std::uint64_t> expected_;
  bool is_overtaken_ = false;
};

}  // namespace jmap
