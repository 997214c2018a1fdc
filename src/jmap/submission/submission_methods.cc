#include "jmap/submission/submission_methods.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "jmap/api/collection.h"
#include "jmap/proto/patch.h"
#include "jmap/submission/delivery_status.h"
#include "jmap/submission/guarded_writes.h"
#include "jmap/submission/new_submission.h"

namespace jmap {
namespace {

using accounts::OutboxEntry;
using accounts::SubmittedMail;
using async::Task;

constexpr std::string_view kSubmissionType = "EmailSubmission";
constexpr std::array<std::string_view, 10> kSubmissionProperties{
    "id",     "identityId", "emailId",        "threadId",   "envelope",
    "sendAt", "undoStatus", "deliveryStatus", "dsnBlobIds", "mdnBlobIds"};

std::string IdOfSubmission(const OutboxEntry& entry) {
  return 'S' + entry.id;
}

json::object JsonOfSubmission(const OutboxEntry& entry) {
  const SubmittedMail& mail = entry.mail;
  return {{"id", IdOfSubmission(entry)},
          {"identityId", mail.identity_id},
          {"emailId", mail.email_id},
          {"threadId", mail.thread_id},
          {"envelope", EnvelopeOf(mail)},
          {"sendAt", FormatUtcDate(std::chrono::floor<std::chrono::seconds>(mail.send_at))},
          {"undoStatus", UndoStatusOf(mail)},
          {"deliveryStatus", DeliveryStatusOf(mail)},
          {"dsnBlobIds", json::array()},
          {"mdnBlobIds", json::array()}};
}

std::vector<json::object> JsonOfSubmissions(const std::vector<OutboxEntry>& entries) {
  std::vector<json::object> records;
  records.reserve(entries.size());
  for (const OutboxEntry& entry : entries) records.push_back(JsonOfSubmission(entry));
  return records;
}

// A user sees only their own. Those of an account that they can no longer use move to their own account, where they can
// still be canceled.
Task<Outcome<std::vector<OutboxEntry>>> ListSubmissions(Context* context, const Account* account) {
  const accounts::Outbox outbox(context->client(), &context->clock(), context->user().account);
  ASSIGN_OR_CO_RETURN(std::vector<OutboxEntry> entries, co_await outbox.List());
  std::vector<const Account*> reached;
  if (std::ranges::any_of(entries, [](const OutboxEntry& one) { return one.mail.shared_account.value() != 0; })) {
    ASSIGN_OR_CO_RETURN(reached, co_await context->ListAccounts());
  }
  std::erase_if(entries, [&](const OutboxEntry& entry) {
    const auto home = std::ranges::find(reached, entry.mail.shared_account, &Account::store_id);
    const bool is_shared = home != reached.end() && !(*home)->is_read_only;
    return entry.mail.is_destroyed || !entry.mail.is_from_client() ||
           (is_shared ? (*home)->id != account->id : !account->is_personal);
  });
  // For the records that are made of them. Push reads the state outside of any request.
  constexpr std::uint64_t kRecipientBytes = 512;
  std::uint64_t bytes = 0;
  for (const OutboxEntry& entry : entries) bytes += kRecipientBytes * (1 + entry.mail.recipients.size());
  if (context->memory() != nullptr) CO_RETURN_IF_ERROR(co_await context->Reserve(bytes));
  co_return entries;
}

Task<Outcome<std::vector<json::object>>> ReadSubmissions(Context* context, const Account* account) {
  ASSIGN_OR_CO_RETURN(const std::vector<OutboxEntry> entries, co_await ListSubmissions(context, account));
  co_return JsonOfSubmissions(entries);
}

Outcome<bool> MatchesSubmission(const Context& context, const json::object& condition, const json::object& record) {
  const auto text_of = [&record](std::string_view name) { return ObjectReader(&record).String(name).value_or(""); };
  constexpr std::array<std::string_view, 6> kKnown{"identityIds", "emailIds", "threadIds",
                                                   "undoStatus",  "before",   "after"};
  for (const auto& member : condition) {
    if (std::ranges::count(kKnown, std::string_view(member.key())) == 0)
      return Failure("unsupportedFilter", "a condition is not known");
  }
  ObjectReader reader(&condition);
  bool matches = true;
  for (const std::string_view name : std::span(kKnown).first(3)) {
    const auto is_its = [&](const std::string& id) {
      return context.ResolveId(id) == text_of(name.substr(0, name.size() - 1));
    };
    if (const auto ids = reader.Ids(name)) matches = matches && std::ranges::any_of(*ids, is_its);
  }
  if (const auto status = reader.String("undoStatus")) matches = matches && *status == text_of("undoStatus");
  if (const auto before = reader.UtcDate("before")) matches = matches && text_of("sendAt") < FormatUtcDate(*before);
  if (const auto after = reader.UtcDate("after")) matches = matches && text_of("sendAt") >= FormatUtcDate(*after);
  RETURN_IF_ERROR(reader.Finish());
  return matches;
}

class SubmissionSet {
 public:
  SubmissionSet(const SendingWorld* world, Call* call)
      : world_(world),
        call_(call),
        writes_(world->mail, call->context->user().account, kSubmissionType),
        outbox_(world->mail, world->clock, call->context->user().account,
                std::bind_front(&GuardedWrites::Write, &writes_)) {}

  Task<Reply> Run() {
    ReadOnSuccess();
    ASSIGN_OR_CO_RETURN(const SetRequest request, ReadSet(call_));
    if (request.if_in_state) CO_RETURN_IF_ERROR(co_await writes_.Arm());
    ASSIGN_OR_CO_RETURN(std::string old_state, co_await ReadState());
    CO_RETURN_IF_ERROR(CheckState(request.if_in_state, old_state));
    SetResponse response(call_);
    for (const auto& [creation_id, record] : request.create) {
      Outcome<json::object> created = co_await Create(creation_id, record);
      created ? response.Created(creation_id, *std::move(created)) : response.NotCreated(creation_id, created.error());
      if (writes_.is_overtaken()) break;
    }
    for (const auto& [id, patch] : request.update) {
      Outcome<json::object> updated = co_await Update(id, patch);
      updated ? response.Updated(id, *std::move(updated)) : response.NotUpdated(id, updated.error());
    }
    for (const std::string& id : request.destroy) {
      const Outcome<> destroyed = co_await Destroy(id);
      destroyed ? response.Destroyed(id) : response.NotDestroyed(id, destroyed.error());
    }
    if (writes_.is_overtaken()) co_return Failure("stateMismatch");
    AddImplicitCall();
    // A client that got an error now would send the mail again. With the old state it only has more to fetch.
    const std::string new_state = (co_await ReadState()).value_or(old_state);
    co_return std::move(response).Finish(std::move(old_state), new_state);
  }

 private:
  void ReadOnSuccess() {
    ObjectReader& arguments = call_->arguments;
    destroys_ = arguments.Ids("onSuccessDestroyEmail").value_or(std::vector<std::string>());
    if (const json::object* const patches = arguments.Object("onSuccessUpdateEmail")) patches_ = *patches;
    const auto is_patch = [](const auto& member) {
      return IsIdOrReference(member.key()) && member.value().is_object();
    };
    if (!std::ranges::all_of(patches_, is_patch)) arguments.Reject("onSuccessUpdateEmail", "must map ids to patches");
  }

  Task<Outcome<std::string>> ReadState() {
    ASSIGN_OR_CO_RETURN(entries_, co_await ListSubmissions(call_->context, call_->account));
    const std::vector<json::object> records = JsonOfSubmissions(entries_);
    co_return co_await PublishState(call_, kSubmissionType, &records);
  }

  Outcome<OutboxEntry> Find(const std::string& id) const {
    const auto found = std::ranges::find(entries_, call_->context->ResolveId(id).value_or(""), IdOfSubmission);
    if (found == entries_.end()) return Failure("notFound");
    return *found;
  }

  Task<Outcome<json::object>> Create(std::string creation_id, const json::object* record) {
    const json::value* const patch = patches_.if_contains('#' + creation_id);
    // An Email that is destroyed stays in no folder.
    const json::object nowhere{{"mailboxIds", json::object()}};
    const json::object* on_success = patch == nullptr ? nullptr : &patch->get_object();
    if (std::ranges::count(destroys_, '#' + creation_id) > 0) on_success = &nowhere;
    NewSubmission submission(world_, call_, &outbox_, on_success);
    ASSIGN_OR_CO_RETURN(OutboxEntry entry, co_await submission.Create(record));
    json::object created = JsonOfSubmission(entry);
    for (const auto& [name, value] : *record) {
      if (created[name] == value) created.erase(name);
    }
    succeeded_[IdOfSubmission(entry)] = entry.mail.email_id;
    entries_.push_back(std::move(entry));
    co_return created;
  }

  Task<Outcome<json::object>> Update(std::string id, const json::object* patch) {
    ASSIGN_OR_CO_RETURN(const OutboxEntry entry, Find(id));
    const json::object before = JsonOfSubmission(entry);
    ASSIGN_OR_CO_RETURN(const json::object after, ApplyPatches(before, *patch));
    ObjectReader reader(&after);
    const std::string wanted = reader.String("undoStatus").value_or("");
    const bool releases = wanted == "final" && entry.mail.state == SubmittedMail::State::kHeld;
    if (wanted != "canceled" && wanted != UndoStatusOf(entry.mail) && !releases)
      reader.Reject("undoStatus", R"(can only become "canceled", or "final" to release a held mail)");
    for (const auto& [name, value] : before) {
      const json::value* const given = name == "undoStatus" ? &value : reader.Value(name);
      if (given == nullptr || *given != value) reader.Reject(name, "cannot be changed");
    }
    CO_RETURN_IF_ERROR(reader.FinishRecord());
    json::object changed;
    if (wanted == "canceled") {
      const base::Result<> canceled = co_await outbox_.Cancel(entry.id, /*may_be_partly_queued=*/false);
      if (!canceled && canceled.error().code() == base::Errc::kExists)
        co_return Failure("cannotUnsend", canceled.error().message());
      CO_RETURN_IF_ERROR(canceled);
    } else if (releases) {
      CO_RETURN_IF_ERROR(co_await outbox_.Release(entry.id));
      if (entry.mail.entries.empty()) changed["undoStatus"] = "pending";
    }
    succeeded_[IdOfSubmission(entry)] = entry.mail.email_id;
    co_return changed;
  }

  Task<Outcome<>> Destroy(std::string id) {
    ASSIGN_OR_CO_RETURN(const OutboxEntry entry, Find(id));
    CO_RETURN_IF_ERROR(co_await outbox_.Destroy(entry.id));
    succeeded_[IdOfSubmission(entry)] = entry.mail.email_id;
    co_return Outcome<>();
  }

  const std::string* EmailOfSuccess(std::string_view id) const {
    const auto found = succeeded_.find(call_->context->ResolveId(id).value_or(""));
    return found == succeeded_.end() ? nullptr : &found->second;
  }

  void AddImplicitCall() {
    json::object update;
    for (const auto& [id, patch] : patches_) {
      const std::string* const email = EmailOfSuccess(id);
      if (email == nullptr) continue;
      json::object& all = update.emplace(*email, json::object()).first->value().get_object();
      for (const auto& [path, value] : patch.get_object()) all[path] = value;
    }
    json::array destroy;
    for (const std::string& id : destroys_) {
      if (const std::string* const email = EmailOfSuccess(id)) destroy.emplace_back(*email);
    }
    if (update.empty() && destroy.empty()) return;
    call_->implicit_calls.push_back(
        {"Email/set",
         {{"accountId", call_->account->id}, {"update", std::move(update)}, {"destroy", std::move(destroy)}},
         {}});
  }

  const SendingWorld* const world_;
  Call* const call_;
  GuardedWrites writes_;
  const accounts::Outbox outbox_;
  json::object patches_;
  std::vector<std::string> destroys_;
  std::vector<OutboxEntry> entries_;
  std::map<std::string, std::string> succeeded_;  // The id of its Email, by that of a submission.
};

Task<Reply> SetSubmissions(const SendingWorld* world, Call* call) {
  SubmissionSet set(world, call);
  co_return co_await set.Run();
}

std::optional<json::object> DescribeSubmission(const SendingWorld* world, const Context& context,
                                               const Account& account) {
  if (account.is_read_only) return std::nullopt;
  const auto delay = std::chrono::seconds(kSendDelayMax).count();
  // In whole days, or the session would change with every second.
  const auto latest = std::chrono::floor<std::chrono::days>(context.clock().WallNow()) + kSendDelayMax;
  json::object extensions;
  extensions["FUTURERELEASE"] = json::array{std::to_string(delay), FormatUtcDate(latest)};
  extensions["SIZE"].emplace_array().emplace_back(std::to_string(world->submission().settings->message_bytes_max));
  for (const std::string_view name : {"8BITMIME", "DSN", "SMTPUTF8"}) extensions[name].emplace_array();
  return json::object{{"maxDelayedSend", delay}, {"submissionExtensions", std::move(extensions)}};
}

}  // namespace

void AddSubmissionMethods(Api* api, const SendingWorld* world) {
  api->Add(Capability{.uri = kSubmissionCapability, .describe_account = std::bind_front(DescribeSubmission, world)});
  AddIdentityMethods(api, world);
  // RFC 8621 §7.3 calls the sort "sentAt", and clients also use the name of the property.
  AddCollection(
      api, {.type = kSubmissionType,
            .capability = kSubmissionCapability,
            .properties = kSubmissionProperties,
            .read = ReadSubmissions,
            .matches = MatchesSubmission,
            .sorts = {{"emailId", "emailId"}, {"threadId", "threadId"}, {"sentAt", "sendAt"}, {"sendAt", "sendAt"}}});
  api->Add(Method{"EmailSubmission/set", kSubmissionCapability, Method::Access::kWrites,
                  std::bind_front(SetSubmissions, world)});
}

}  // namespace jmap
