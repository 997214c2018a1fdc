#include "jmap/api/request_run.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/utf8.h"
#include "jmap/api/session.h"
#include "jmap/api/standard_methods.h"
#include "jmap/proto/json_text.h"
#include "jmap/proto/pointer.h"

namespace jmap {
namespace {

Failure ResponseTooLarge() {
  return Failure("requestTooLarge", "the responses to this request are too large; ask for less at a time");
}

}  // namespace

async::Task<std::expected<json::object, Problem>> RequestRun::Run(json::value text) {
  std::expected<Request, Problem> request = ParseRequest(std::move(text), context_->limits().calls_max);
  if (!request) co_return std::unexpected(std::move(request).error());
  std::vector<std::string_view>& used = context_->capabilities_.emplace();
  for (const std::string& uri : request->capabilities) {
    const Capability* const known = context_->api().FindCapability(uri);
    if (known == nullptr) {
      co_return std::unexpected(RequestProblem(
          "unknownCapability", fmt::format("The capability {} is not supported.", base::CutText(uri, 255))));
    }
    if (!context_->Uses(uri)) used.push_back(known->uri);
  }
  if (request->created_ids) context_->created_ids_ = std::move(*request->created_ids);
  for (Invocation& invocation : request->calls) {
    if (context_->turn().IsOver()) co_await context_->turn().Pass();
    if (context_->login().is_ended())
      co_return std::unexpected(Problem{.status = 401, .detail = "The login has ended."});
    co_await RunCall(std::move(invocation));
    context_->memory_->ShrinkTo(context_->kept_bytes_);
  }
  const std::string session_state = co_await ReadRecentSessionState(context_);
  co_return ResponseOf(request->created_ids.has_value(), session_state);
}

async::Task<void> RequestRun::RunCall(Invocation invocation) {
  const Method* const method = context_->api().FindMethod(invocation.name);
  if (method == nullptr || !context_->Uses(method->capability)) {
    const std::string why = method == nullptr ? "" : fmt::format("it needs {} in using", method->capability);
    co_return AddError({}, Failure("unknownMethod", why), std::move(invocation.call_id));
  }
  if (context_->response_bytes_left() == 0) co_return AddError({}, ResponseTooLarge(), std::move(invocation.call_id));
  const std::size_t reference_bytes_before = reference_bytes_left_;
  Outcome<json::object> arguments =
      ResolveReferences(std::move(invocation.arguments), responses_, &reference_bytes_left_);
  if (!arguments) co_return AddError({}, arguments.error(), std::move(invocation.call_id));
  if (base::Result<> kept = co_await Keep(reference_bytes_before - reference_bytes_left_); !kept)
    co_return AddError(method->name, Failure(std::move(kept).error()), std::move(invocation.call_id));
  invocation.arguments = *std::move(arguments);
  co_await RunMethod(method, std::move(invocation));
}

async::Task<void> RequestRun::RunMethod(const Method* method, Invocation invocation) {
  if (base::Counter* const calls = context_->api().services().calls) calls->Add();
  Call call{
      .context = context_, .name = method->name, .account = nullptr, .arguments = ObjectReader(&invocation.arguments)};
  Reply reply = co_await Invoke(method, &call);
  if (!reply && call.has_changed_something) {
    context_->LogOnce(method->name, reply.error());
    reply = Failure("serverPartialFail", reply.error().description());
  }
  if (!reply) co_return AddError(method->name, reply.error(), std::move(invocation.call_id));
  const std::uint64_t size = SerializedSize(*reply);
  const bool fits = size <= context_->response_bytes_left_;
  context_->response_bytes_left_ -= std::min(size, context_->response_bytes_left_);
  // An error would tell the client that nothing has changed.
  if (!fits && !call.has_changed_something) co_return AddError({}, ResponseTooLarge(), std::move(invocation.call_id));
  // A long response is sent in pieces, and they take memory too.
  const bool becomes_long =
      response_bytes_ <= JsonWriter::kPieceBytes && response_bytes_ + size > JsonWriter::kPieceBytes;
  base::Result<> kept = co_await Keep(size, becomes_long ? 2 * JsonWriter::kPieceBytes : 0);
  if (!kept && !call.has_changed_something)
    co_return AddError(method->name, Failure(std::move(kept).error()), std::move(invocation.call_id));
  response_bytes_ += size;
  responses_.push_back({std::move(invocation.name), *std::move(reply), invocation.call_id});
  for (Invocation& implicit : call.implicit_calls) {
    const Method* const next = context_->api().FindMethod(implicit.name);
    CHECK(next != nullptr);
    implicit.call_id = invocation.call_id;
    co_await RunMethod(next, std::move(implicit));
  }
}

async::Task<Reply> RequestRun::Invoke(const Method* method, Call* call) {
  if (method->access != Method::Access::kNoAccount) {
    std::optional<std::string> id = call->arguments.String("accountId");
    if (!id || !IsId(*id)) co_return InvalidArguments("accountId must be the id of an account");
    ASSIGN_OR_CO_RETURN(call->account, co_await context_->FindAccount(*std::move(id)));
    if (!context_->api().Supports(*context_, *call->account, method->capability))
      co_return Failure("accountNotSupportedByMethod");
    if (method->access == Method::Access::kWrites && call->account->is_read_only) co_return Failure("accountReadOnly");
  }
  // The response to a change cannot be refused afterwards, so its memory is taken first.
  constexpr std::uint64_t kOutcomeBytes = 256;
  const std::uint64_t changed = std::min<std::uint64_t>(CountChangedObjects(*call), context_->limits().set_objects_max);
  Context::Share outcomes(context_);
  if (changed > 0) CO_RETURN_IF_ERROR(co_await outcomes.Resize(kOutcomeBytes * changed));
  co_return co_await method->run(call);
}

async::Task<base::Result<>> RequestRun::Keep(std::uint64_t bytes, std::uint64_t spare_bytes) {
  // Only so much may stay uncounted during a wait.
  constexpr std::uint64_t kUncountedBytesMax = 64u << 10;
  if (bytes > kUncountedBytesMax) {
    CO_RETURN_IF_ERROR(
        co_await context_->memory_->Hold(context_->kept_bytes_ + bytes - kUncountedBytesMax, budget::Taking::kAtOnce));
  }
  CO_RETURN_IF_ERROR(co_await context_->Reserve(bytes + spare_bytes));
  context_->kept_bytes_ += bytes + spare_bytes;
  co_return base::Result<>();
}

void RequestRun::AddError(std::string_view method, const Failure& failure, std::string call_id) {
  context_->LogOnce(method, failure);
  base::Counter* const failures = context_->api().services().failed_calls;
  if (failures != nullptr && failure.type().starts_with("server")) failures->Add();
  responses_.push_back({"error", failure.ToMethodError(), std::move(call_id)});
}

json::object RequestRun::ResponseOf(bool has_created_ids, const std::string& session_state) {
  json::object response;
  json::array& all = response["methodResponses"].emplace_array();
  for (Invocation& one : responses_) {
    json::array& parts = all.emplace_back(json::array_kind).get_array();
    parts.reserve(3);
    parts.emplace_back(std::string_view(one.name));
    parts.emplace_back(std::move(one.arguments));
    parts.emplace_back(std::string_view(one.call_id));
  }
  if (has_created_ids) {
    json::object& ids = response["createdIds"].emplace_object();
    for (const auto& [creation_id, id] : context_->created_ids_) ids[creation_id] = id;
  }
  response["sessionState"] = session_state;
  return response;
}

}  // namespace jmap
