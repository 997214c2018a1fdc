// OutgoingCall: the arguments and the answer of one RPC, without their types.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/outcome.h"
#include "base/check.h"
#include "base/fields.h"
#include "base/result.h"
#include "gateway/calls.h"
#include "gateway/far_accounts.h"
#include "gateway/wire.h"

namespace gateway {

// Lets Router retry, confirm and fall back in one function for all calls. As a template, that function was most of
// this module's machine code and compile time.
//
// Thread: the engine's. It lives in the frame of Router::AskBehind, and outlives the tasks that it returns.
class OutgoingCall {
 public:
  virtual std::string EncodeArguments() const = 0;

  // Each of these five sets the answer. Run() and RunFallback() consume the arguments.
  virtual async::Task<void> Run(Host* host, bool is_repeat) = 0;
  // Only for a call that reads.
  virtual async::Task<void> TryReplica(Host* host) = 0;
  // Only for a call with Traits::has_fallback.
  virtual async::Task<void> RunFallback(Router* router) = 0;
  // False if the bytes are not a whole answer.
  virtual bool DecodeAnswer(std::string_view bytes) = 0;
  virtual void Fail(base::Error error) = 0;

  // Null if the answer is a success.
  virtual const base::Error* error() const = 0;
  // Applies the call's CachePolicy to the accounts that it names. `before` was taken when the call was sent.
  virtual void UpdateCache(FarAccounts* cache, replog::PartitionId partition, FarAccounts::Moment before) const = 0;

 protected:
  ~OutgoingCall() = default;
};

// `error` is null if the delivery succeeded.
void CacheDelivery(FarAccounts* cache, replog::PartitionId partition, const store::Delivery& delivery,
                   const base::Error* error, FarAccounts::Moment before);
// Drops the targets at the positions that the answer names, or all if it refuses an account.
void DropRefusedTargets(FarAccounts* cache, const store::Delivery& delivery,
                        const base::Result<std::vector<std::size_t>>& answer);

template <class Call>
class TypedOutgoingCall final : public OutgoingCall {
 public:
  // Borrows the arguments.
  explicit TypedOutgoingCall(typename Call::Arguments* arguments) : arguments_(arguments) {}
  typename Call::Answer TakeAnswer() { return std::move(answer_).value(); }

  std::string EncodeArguments() const override {
    std::string bytes;
    base::FieldWriter(bytes).PutAll(*arguments_);
    return bytes;
  }

  async::Task<void> Run(Host* host, bool is_repeat) override {
    return async::RunInto(Call::Make(host, is_repeat, arguments_), &answer_);
  }

  async::Task<void> TryReplica(Host* host) override {
    CHECK(Call::kNature == Nature::kReads);
    if constexpr (Call::kNature == Nature::kReads) {
      typename Call::Arguments copy = *arguments_;
      return async::RunInto(Call::Make(host, false, &copy), &answer_);
    }
    std::unreachable();
  }

  async::Task<void> RunFallback(Router* router) override {
    CHECK(call::kTraitsOf<Call>.has_fallback);
    if constexpr (call::kTraitsOf<Call>.has_fallback) {
      return async::RunInto(Call::Fallback(router, std::move(*arguments_)), &answer_);
    }
    std::unreachable();
  }

  bool DecodeAnswer(std::string_view bytes) override {
    base::FieldReader in(bytes);
    in.Get(answer_.emplace());
    return in.AtEnd();
  }

  void Fail(base::Error error) override { answer_.emplace(std::move(error)); }

  const base::Error* error() const override { return answer_.value() ? nullptr : &answer_.value().error(); }

  void UpdateCache(FarAccounts* cache, replog::PartitionId partition, FarAccounts::Moment before) const override {
    if constexpr (Call::kCache == CachePolicy::kFills) {
      if (error() == nullptr) cache->Keep(std::get<0>(*arguments_), *answer_.value(), before);
      if (call::kTraitsOf<Call>.IsFinalNo(error())) cache->Drop(std::get<0>(*arguments_));
    } else if constexpr (Call::kCache == CachePolicy::kAddsUsage) {
      CacheDelivery(cache, partition, std::get<store::Delivery>(*arguments_), error(), before);
    } else if constexpr (Call::kCache == CachePolicy::kDropsRefused) {
      DropRefusedTargets(cache, std::get<store::Delivery>(*arguments_), answer_.value());
    }
  }

 private:
  typename Call::Arguments* arguments_;
  async::Outcome<typename Call::Answer> answer_;
};

}  // namespace gateway
