#include "jmap/mailbox/mailbox_set.h"

#include <algorithm>
#include <list>
#include <map>
#include <set>
#include <utility>

#include "jmap/mailbox/mailbox_edit.h"
#include "jmap/mailbox/mailbox_record.h"
#include "mail/ascii.h"
#include "mailboxes/emails/change_folder.h"
#include "store/names.h"

namespace jmap {
namespace {

using async::Task;
using mailboxes::AccountView;
using mailboxes::ViewedFolder;
using store::MailboxChange;
using Action = store::MailboxChange::Action;

// One creation, update or destruction.
struct MailboxStep {
  Action action;
  std::string id;                           // As the client wrote it.
  const json::object* object = nullptr;     // The record or the patch.
  std::optional<store::FolderId> folder{};  // Once it is found.
  std::optional<MailboxEdit> edit{};        // Read when the step is first tried.
  // Why it cannot be taken yet, and the folder that has the name or the role which it wants.
  std::optional<Failure> obstacle{};
  std::optional<store::FolderId> holder{};
  std::optional<MailboxEdit> way_back{};  // While its folder has stepped aside.
};

Failure RefusalOf(Action action, const base::Error& error) {
  const bool exists = error.code() == base::Errc::kExists;
  if (exists && action == Action::kDestroy) return Failure("mailboxHasEmail");
  return exists || error.code() == base::Errc::kInvalid ? InvalidProperties({"name"}, error.message()) : Failure(error);
}

// The final state of a /set must be valid, not those on the way (RFC 8620 §5.3). So a step that cannot be taken is
// tried again after the others, until a round changes nothing. Where updates wait for each other, as when two folders
// exchange their names, one folder steps aside first.
class MailboxSet {
 public:
  MailboxSet(Call* call, AccountView* view) : call_(call), view_(view), response_(call) {}

  Task<Reply> Run(const SetRequest* request, bool removes_emails);

 private:
  // Errors: those of the view, which end the method.
  Task<Outcome<>> TakeStepsInRounds();
  // True: it has succeeded or failed for good.
  Task<Outcome<bool>> Try(MailboxStep* step);
  Task<Outcome<bool>> StepAside();
  // Returns why the change was refused, if it was.
  Task<Outcome<std::optional<Failure>>> Make(MailboxChange change);

  Outcome<> ReadEdit(MailboxStep* step) const;
  Outcome<MailboxChange> Plan(MailboxStep* step) const;
  Outcome<std::string> PlanPath(const ViewedFolder* folder, MailboxStep* step) const;
  const ViewedFolder* FindSibling(const std::string& path) const;
  const ViewedFolder* Find(std::string_view id) const;
  // Null: no updates wait for each other.
  MailboxStep* FindStepInCycle();

  bool AreAllOwn(const mailboxes::FolderChanges& changes) const;
  void ReportSuccess(const MailboxStep& step, const MailboxChange& change);
  void ReportFailure(const MailboxStep& step, const Failure& failure);

  Call* call_;
  AccountView* view_;
  SetResponse response_;
  std::list<MailboxStep> steps_;
  std::set<store::FolderId> touched_;
  std::set<std::string, std::less<>> uncreated_;     // The references to this call's creations that are still to come.
  std::set<std::string, std::less<>> placeholders_;  // Their ids, at the start.
};

Task<Reply> MailboxSet::Run(const SetRequest* request, bool removes_emails) {
  const std::string first_state = view_->states().mailbox;
  for (const SetRequest::Entry& entry : request->create) {
    steps_.push_back({Action::kCreate, entry.id, entry.object});
    uncreated_.insert("#" + entry.id);
  }
  for (const SetRequest::Entry& entry : request->update) steps_.push_back({Action::kUpdate, entry.id, entry.object});
  for (const std::string& id : request->destroy) {
    steps_.push_back({removes_emails ? Action::kDestroyWithMail : Action::kDestroy, id});
    if (const ViewedFolder* const folder = Find(id); folder != nullptr && folder->is_placeholder)
      placeholders_.insert(id);
  }
  for (bool goes_on = true; goes_on;) {
    CO_RETURN_IF_ERROR(co_await TakeStepsInRounds());
    ASSIGN_OR_CO_RETURN(goes_on, co_await StepAside());
  }
  for (const MailboxStep& step : steps_) ReportFailure(step, *step.obstacle);
  for (MailboxStep& step : steps_) {
    if (!step.way_back) continue;
    step.edit = std::move(step.way_back);
    if (Outcome<MailboxChange> back = Plan(&step)) CO_RETURN_IF_ERROR(co_await Make(*std::move(back)));
  }
  // A client whose state is oldState takes newState for its own, and would never ask for the other changes.
  std::optional<std::string> old_state = request->if_in_state.value_or(first_state);
  const std::optional<mailboxes::FolderChanges> changes = co_await view_->MailboxChanges(first_state, SIZE_MAX);
  if (!changes || !AreAllOwn(*changes)) old_state.reset();
  co_return std::move(response_).Finish(std::move(old_state), view_->states().mailbox);
}

// The folders below a renamed one are logged as changed, but stay as they were for a client.
bool MailboxSet::AreAllOwn(const mailboxes::FolderChanges& changes) const {
  const auto is_own = [this](std::optional<store::FolderId> id) {
    while (id && !touched_.contains(*id)) {
      const ViewedFolder* const folder = view_->FindFolder(*id);
      id = folder == nullptr ? std::nullopt : folder->parent;
    }
    return id.has_value();
  };
  return std::ranges::all_of(changes.created, is_own) && std::ranges::all_of(changes.updated, is_own) &&
         std::ranges::all_of(changes.destroyed, is_own);
}

Task<Outcome<>> MailboxSet::TakeStepsInRounds() {
  async::Turn& turn = call_->context->turn();
  for (std::size_t before = SIZE_MAX; steps_.size() < before;) {
    before = steps_.size();
    for (auto step = steps_.begin(); step != steps_.end();) {
      ASSIGN_OR_CO_RETURN(const bool is_done, co_await Try(&*step));
      if (is_done && step->action == Action::kCreate) uncreated_.erase("#" + step->id);
      step = is_done ? steps_.erase(step) : std::next(step);
      if (turn.IsOver()) co_await turn.Pass();
    }
  }
  co_return Outcome<>();
}

Task<Outcome<bool>> MailboxSet::Try(MailboxStep* step) {
  // A placeholder goes with its last child.
  if (step->object == nullptr && placeholders_.contains(step->id) && Find(step->id) == nullptr) {
    ReportSuccess(*step, {});
    co_return true;
  }
  const Outcome<MailboxChange> change = Plan(step);
  if (!change) {
    step->obstacle = change.error();
    co_return false;
  }
  ASSIGN_OR_CO_RETURN(step->obstacle, co_await Make(*change));
  if (step->obstacle && step->way_back) co_return false;
  if (step->obstacle) {
    ReportFailure(*step, *step->obstacle);
  } else {
    ReportSuccess(*step, *change);
  }
  co_return true;
}

Task<Outcome<bool>> MailboxSet::StepAside() {
  MailboxStep* const step = FindStepInCycle();
  if (step == nullptr) co_return false;
  const ViewedFolder& folder = *Find(step->id);
  MailboxEdit& edit = *step->edit;
  MailboxChange aside{.action = Action::kUpdate, .name = folder.path, .mailbox = folder.id};
  MailboxEdit& back = step->way_back.emplace();
  if (edit.name || edit.parent_id) {
    back.name = folder.name();
    edit.name = edit.name.value_or(*back.name);
    aside.new_name = folder.path + " " + store::FormatId(folder.object_id);
  }
  if (edit.use) {
    back.use = folder.use;
    aside.use = store::SpecialUse::kNone;
  }
  CO_RETURN_IF_ERROR(co_await Make(std::move(aside)));
  co_return true;
}

Task<Outcome<std::optional<Failure>>> MailboxSet::Make(MailboxChange change) {
  const base::Result<> made = co_await mailboxes::ChangeFolder(view_, change);
  if (made) call_->has_changed_something = true;
  CO_RETURN_IF_ERROR(co_await view_->Refresh());
  view_->ForgetEarlierMoments();
  co_return made ? std::nullopt : std::optional(RefusalOf(change.action, made.error()));
}

// ---- From a step to a change ----

Outcome<> MailboxSet::ReadEdit(MailboxStep* step) const {
  if (step->edit) return {};
  const bool creates = step->action == Action::kCreate;
  ASSIGN_OR_RETURN(step->edit, creates ? ReadNewMailbox(*step->object)
                                       : ReadMailboxPatch(MailboxRecord(*view_, *Find(step->id)), *step->object));
  return {};
}

Outcome<MailboxChange> MailboxSet::Plan(MailboxStep* step) const {
  step->holder.reset();
  const ViewedFolder* const folder = step->action == Action::kCreate ? nullptr : Find(step->id);
  MailboxChange change{.action = step->action};
  if (step->action != Action::kCreate) {
    if (folder == nullptr) return Failure("notFound");
    change.name = folder->path;
    change.mailbox = folder->id;
    step->folder = folder->object_id;
  }
  if (step->object == nullptr) {
    if (folder->is_inbox()) return Failure("forbidden", "the inbox cannot be destroyed");
    if (std::ranges::count(view_->folders(), folder->object_id, &ViewedFolder::parent) > 0)
      return Failure("mailboxHasChild");
    return change;
  }
  RETURN_IF_ERROR(ReadEdit(step));
  const MailboxEdit& edit = *step->edit;
  if (folder != nullptr && folder->is_inbox() && (edit.name || edit.parent_id || edit.use))
    return Failure("forbidden", "the name, the parent and the role of the inbox cannot be changed");
  // Its id is derived from its path.
  if (folder != nullptr && folder->is_placeholder && (edit.name || edit.parent_id))
    return Failure("forbidden", "this mailbox only stands for the parent of others, and cannot be renamed");
  if (edit.name || edit.parent_id) {
    ASSIGN_OR_RETURN(std::string path, PlanPath(folder, step));
    if (path != change.name) (folder == nullptr ? change.name : change.new_name) = std::move(path);
  }
  if (edit.use && *edit.use != store::SpecialUse::kNone) {
    if (folder != nullptr && folder->is_placeholder)
      return InvalidProperties({"role"}, "this mailbox cannot hold mail");
    if (const ViewedFolder* const holder = view_->FindFolder(*edit.use); holder != nullptr && holder != folder) {
      step->holder = holder->object_id;
      return InvalidProperties({"role"}, "another mailbox has this role");
    }
  }
  change.use = edit.use;
  change.sort_order = edit.sort_order;
  change.is_subscribed = edit.is_subscribed;
  return change;
}

Outcome<std::string> MailboxSet::PlanPath(const ViewedFolder* folder, MailboxStep* step) const {
  const MailboxEdit& edit = *step->edit;
  std::string path;
  if (!edit.parent_id) {
    path = folder->path.substr(0, folder->path.size() - folder->name().size());
  } else if (!edit.parent_id->empty()) {
    const ViewedFolder* const parent = Find(*edit.parent_id);
    if (parent == nullptr) return InvalidProperties({"parentId"}, "there is no such mailbox");
    if (folder != nullptr && (parent == folder || store::IsBelow(parent->path, folder->path)))
      return InvalidProperties({"parentId"}, "a mailbox cannot be moved below itself");
    path = parent->path + '/';
  }
  std::ptrdiff_t levels_below = 0;
  if (folder != nullptr && edit.parent_id) {
    for (const ViewedFolder& below : view_->folders()) {
      if (store::IsBelow(below.path, folder->path))
        levels_below = std::max(levels_below, std::ranges::count(below.path.substr(folder->path.size()), '/'));
    }
  }
  if (std::ranges::count(path, '/') + levels_below >= store::kMailboxDepthMax)
    return InvalidProperties({"parentId"}, "the mailboxes would be nested deeper than maxMailboxDepth");
  path += edit.name ? *edit.name : folder->name();
  if (const ViewedFolder* const holder = FindSibling(path); holder != nullptr && holder != folder) {
    step->holder = holder->object_id;
    return InvalidProperties({"name"}, "a sibling has this name");
  }
  return path;
}

// Also one whose name is only shown like that.
const ViewedFolder* MailboxSet::FindSibling(const std::string& path) const {
  if (mail::EqualsIgnoreCase(path, store::kInbox)) return view_->FindPath(store::kInbox);
  if (const ViewedFolder* const same = view_->FindPath(path)) return same;
  const std::string_view above = std::string_view(path).substr(0, path.rfind('/') + 1);
  const auto found = std::ranges::find_if(view_->folders(), [&](const ViewedFolder& folder) {
    return folder.path.size() == above.size() + folder.name().size() && folder.path.starts_with(above) &&
           NameOfMailbox(*view_, folder) == std::string_view(path).substr(above.size());
  });
  return found == view_->folders().end() ? nullptr : &*found;
}

const ViewedFolder* MailboxSet::Find(std::string_view id) const {
  // An earlier call may have used the same creation id.
  if (uncreated_.contains(id)) return nullptr;
  const std::optional<std::string> resolved = call_->context->ResolveId(id);
  return resolved ? FindMailboxById(*view_, *resolved) : nullptr;
}

MailboxStep* MailboxSet::FindStepInCycle() {
  std::map<store::FolderId, MailboxStep*> waiting;
  for (MailboxStep& step : steps_) {
    if (step.folder && step.holder && !step.way_back) waiting.emplace(*step.folder, &step);
  }
  while (!waiting.empty()) {
    std::set<store::FolderId> chain;
    for (auto link = waiting.begin(); link != waiting.end(); link = waiting.find(*link->second->holder)) {
      if (!chain.insert(link->first).second) return link->second;
    }
    for (const store::FolderId& folder : chain) waiting.erase(folder);
  }
  return nullptr;
}

// ---- The response ----

void MailboxSet::ReportSuccess(const MailboxStep& step, const MailboxChange& change) {
  if (step.folder) touched_.insert(*step.folder);
  if (step.object == nullptr) return response_.Destroyed(step.id);
  const bool creates = step.action == Action::kCreate;
  const ViewedFolder* const folder = creates ? view_->FindPath(change.name) : Find(step.id);
  if (folder == nullptr) {
    if (!creates) return response_.Updated(step.id);
    return response_.NotCreated(step.id, Failure("serverPartialFail", "the new mailbox is no longer visible"));
  }
  touched_.insert(folder->object_id);
  json::object unexpected;
  for (const auto& [property, value] : MailboxRecord(*view_, *folder)) {
    const json::value* const sent = step.object->if_contains(property);
    const bool may_be_adjusted = property == "name" || property == "isSubscribed";
    if (sent == nullptr ? creates : may_be_adjusted && *sent != value) unexpected[property] = value;
  }
  if (creates) return response_.Created(step.id, std::move(unexpected));
  response_.Updated(step.id, std::move(unexpected));
}

void MailboxSet::ReportFailure(const MailboxStep& step, const Failure& failure) {
  if (step.action == Action::kCreate) return response_.NotCreated(step.id, failure);
  if (step.action == Action::kUpdate) return response_.NotUpdated(step.id, failure);
  response_.NotDestroyed(step.id, failure);
}

}  // namespace

Task<Reply> SetMailboxes(Call* call) {
  const bool removes_emails = call->arguments.Bool("onDestroyRemoveEmails").value_or(false);
  ASSIGN_OR_CO_RETURN(const SetRequest request, ReadSet(call));
  if (call->account->is_read_only && !(request.create.empty() && request.destroy.empty()))
    co_return Failure("accountReadOnly");
  ASSIGN_OR_CO_RETURN(AccountView* const view, co_await call->View());
  CO_RETURN_IF_ERROR(CheckState(request.if_in_state, view->states().mailbox));
  const bool changes = !request.create.empty() || !request.update.empty() || !request.destroy.empty();
  if (request.if_in_state && changes && !call->account->is_read_only) {
    const base::Result<> advanced = co_await view->Advance(AccountView::StateType::kMailbox, *request.if_in_state);
    if (!advanced && advanced.error().code() == base::Errc::kExists) co_return Failure("stateMismatch");
    CO_RETURN_IF_ERROR(advanced);
  }
  MailboxSet set(call, view);
  co_return co_await set.Run(&request, removes_emails);
}

}  // namespace jmap
