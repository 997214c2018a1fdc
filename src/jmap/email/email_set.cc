#include "jmap/email/email_set.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <set>
#include <utility>

#include "jmap/email/email_import.h"
#include "jmap/email/email_writing.h"
#include "jmap/email/new_message.h"
#include "jmap/proto/patch.h"

namespace jmap {
namespace {

using async::Task;

// ---- create ----

Task<Outcome<std::optional<std::string>>> NextOfNewMessage(NewMessage* message) {
  if (message->done()) co_return std::optional<std::string>();
  ASSIGN_OR_CO_RETURN(std::string piece, co_await message->Next());
  co_return std::optional(std::move(piece));
}

Task<Outcome<StoredMessage>> StoreComposed(const EmailWriting* writing, const json::object* record) {
  Context* const context = writing->context();
  ObjectReader reader(record);
  ASSIGN_OR_CO_RETURN(Placement placement, ReadPlacement(*context, *writing->view(), &reader));
  ASSIGN_OR_CO_RETURN(
      const std::unique_ptr<NewMessage> message,
      co_await NewMessage::Prepare(context, writing->call()->account, &reader, context->limits().upload_bytes_max));
  co_return co_await writing->Store(std::move(placement),
                                    {message->size_bytes(), std::bind_front(NextOfNewMessage, message.get())});
}

// ---- update and destroy ----

// The edits of one Email/set. Borrows the writing.
class EmailUpdates {
 public:
  explicit EmailUpdates(EmailWriting* writing) : writing_(writing), response_(writing->response()) {}

  Task<Outcome<>> Run(const SetRequest* request) {
    if (writing_->context()->Uses(kSnoozeCapability) && MayConcernSnoozes(*request)) {
      ASSIGN_OR_CO_RETURN(snoozes_, co_await mailboxes::Snoozes::Read(writing_->view()));
    }
    for (const std::string& id : request->destroy) AddDestruction(id);
    for (const SetRequest::Entry& entry : request->update) {
      if (writing_->context()->turn().IsOver()) co_await writing_->context()->turn().Pass();
      if (const Outcome<> added = co_await AddUpdate(&entry); !added) response_->NotUpdated(entry.id, added.error());
    }
    Report(co_await writing_->Edit(edits_, snoozes_ ? &*snoozes_ : nullptr, snooze_changes_));
    co_return Outcome<>();
  }

 private:
  static bool MayConcernSnoozes(const SetRequest& request) {
    const auto is_concerned = [](const json::key_value_pair& patch) {
      return PropertyOfPatch(patch.key()) != "keywords";
    };
    return std::ranges::any_of(request.update, [&](const SetRequest::Entry& entry) {
      return std::ranges::any_of(*entry.object, is_concerned);
    });
  }

  std::optional<mailboxes::Email> FindEmail(std::string_view id) const {
    const std::optional<store::EmailId> parsed = store::ParseEmailId(writing_->context()->ResolveId(id).value_or(""));
    return parsed ? writing_->view()->Find(*parsed) : std::nullopt;
  }

  void AddDestruction(const std::string& id) {
    const std::optional<mailboxes::Email> email = FindEmail(id);
    if (!email) response_->NotDestroyed(id, Failure("notFound"));
    if (email && destroyed_.insert(email->id()).second) edits_.push_back({.id = email->id(), .destroys = true});
  }

  Task<Outcome<>> AddUpdate(const SetRequest::Entry* entry) {
    const std::optional<mailboxes::Email> email = FindEmail(entry->id);
    if (!email) co_return Failure("notFound");
    if (destroyed_.contains(email->id())) co_return Failure("willDestroy");
    if (!updated_.insert(email->id()).second) co_return Failure("invalidPatch", "the Email has two patches");
    const mailboxes::SnoozeDetails* const snooze = snoozes_ ? snoozes_->Of(email->id()) : nullptr;
    ASSIGN_OR_CO_RETURN(EmailPatch patch,
                        ReadEmailPatch(*writing_->context(), *writing_->view(), *email, snooze, *entry->object));
    CO_RETURN_IF_ERROR(CheckEdit(*writing_->view(), *email, patch.edit));
    if (!patch.others.empty()) CO_RETURN_IF_ERROR(co_await CheckUnchanged(email->id(), &patch.others));
    if (patch.snooze) {
      if (snooze == nullptr && ++new_snooze_count_ > snoozes_->room()) co_return TooManySnoozes();
      snooze_changes_.emplace(email->id(), *std::move(patch.snooze));
    } else if (snooze != nullptr && LeavesSnoozed(*email, patch.edit)) {
      cancelled_.insert(email->id());
    }
    edits_.push_back(std::move(patch.edit));
    co_return Outcome<>();
  }

  // A whole Email object is a valid patch (RFC 8620 §5.3).
  Task<Outcome<>> CheckUnchanged(store::EmailId id, const json::object* patches) const {
    std::set<std::string> named;
    for (const json::key_value_pair& patch : *patches) named.emplace(PropertyOfPatch(patch.key()));
    std::vector<std::string> properties(named.begin(), named.end());
    Outcome<json::object> before = co_await writing_->ReadProperties(id, properties);
    if (!before && before.error().type() == "invalidArguments")
      co_return InvalidProperties(properties, before.error().description());
    CO_RETURN_IF_ERROR(before);
    ASSIGN_OR_CO_RETURN(json::object after, ApplyPatches(*before, *patches));
    std::erase_if(properties, [&](const std::string& name) { return (*before)[name] == after[name]; });
    if (properties.empty()) co_return Outcome<>();
    co_return InvalidProperties(properties, "only keywords and mailboxIds can be changed");
  }

  bool LeavesSnoozed(const mailboxes::Email& email, const mailboxes::EmailEdit& edit) const {
    const mailboxes::ViewedFolder* const folder = writing_->view()->FindFolder(store::SpecialUse::kSnoozed);
    return folder != nullptr && email.IsIn(folder->id) &&
           !std::ranges::binary_search(edit.FoldersAfter(email), folder->id);
  }

  void Report(const std::vector<base::Result<>>& outcomes) {
    for (std::size_t i = 0; i < edits_.size(); ++i) {
      const std::string id = store::FormatId(edits_[i].id);
      if (edits_[i].destroys && outcomes[i]) {
        response_->Destroyed(id);
      } else if (edits_[i].destroys) {
        response_->NotDestroyed(id, Failure(outcomes[i].error()));
      } else if (outcomes[i]) {
        response_->Updated(id, cancelled_.contains(edits_[i].id) ? json::object{{"snoozed", nullptr}} : json::object());
      } else {
        response_->NotUpdated(id, FailureOfEdit(outcomes[i].error()));
      }
    }
  }

  EmailWriting* writing_;
  SetResponse* response_;
  std::optional<mailboxes::Snoozes> snoozes_;
  std::vector<mailboxes::EmailEdit> edits_;
  std::set<store::EmailId> destroyed_;
  std::set<store::EmailId> updated_;
  mailboxes::Snoozes::Changes snooze_changes_;
  std::size_t new_snooze_count_ = 0;
  std::set<store::EmailId> cancelled_;  // Their snoozes end because they leave the folder.
};

// Creations come first, so a new draft can take its attachments from the one that it replaces (RFC 8620 §6).
Task<Reply> SetEmails(Call* call) {
  ASSIGN_OR_CO_RETURN(const SetRequest request, ReadSet(call));
  EmailWriting writing(call);
  CO_RETURN_IF_ERROR(co_await writing.Begin(request.if_in_state));
  CO_RETURN_IF_ERROR(co_await writing.Create(request.create, std::bind_front(StoreComposed, &writing)));
  EmailUpdates updates(&writing);
  CO_RETURN_IF_ERROR(co_await updates.Run(&request));
  ASSIGN_OR_CO_RETURN(EmailWriting::States states, co_await writing.End());
  co_return std::move(*writing.response()).Finish(std::move(states.before), states.after);
}

std::optional<json::object> DescribeSnooze(const Context& /*context*/, const Account& account) {
  if (!account.is_personal) return std::nullopt;
  return json::object{{"maxSnoozedEmails", mailboxes::Snoozes::kSnoozesMax}};
}

}  // namespace

void AddEmailWriting(Api* api) {
  api->Add(Capability{.uri = kSnoozeCapability, .describe_account = DescribeSnooze});
  api->Add(Method{"Email/set", kMailCapability, Method::Access::kWrites, SetEmails});
  api->Add(Method{"Email/import", kMailCapability, Method::Access::kWrites, ImportEmails});
  api->Add(Method{"Email/copy", kMailCapability, Method::Access::kWrites, CopyEmails});
}

}  // namespace jmap
