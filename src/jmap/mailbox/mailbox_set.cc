#include "jmap/mailbox/mailbox_set.h"

#include <algorithm>
#include <list>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "jmap/mailbox/mailbox_edit.h"
#include "jmap/mailbox/mailbox_record.h"
#include "jmap/mailbox/unseen_changes.h"
#include "mail/ascii.h"
#include "mailboxes/emails/change_folder.h"
#include "mailboxes/emails/important_mark.h"
#include "store/names.h"

namespace jmap {
namespace {

using async::Task;
using mailboxes::AccountView;
using mailboxes::FoldersBelow;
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

bool GivesRole(const MailboxEdit& edit) {
  return edit.use && (*edit.use != store::SpecialUse::kNone || edit.is_important);
}

// Nothing: it stays. `folder` is null for a new one.
std::optional<std::uint32_t> StoredSortOrderAfter(const ViewedFolder* folder, const MailboxEdit& edit) {
  const bool was_important = folder != nullptr && IsImportant(*folder);
  const bool is_important = edit.use ? edit.is_important : was_important;
  if (!edit.sort_order && is_important == was_important) return std::nullopt;
  return edit.sort_order.value_or(folder == nullptr ? 0 : SortOrderOf(*folder)) |
         (is_important ? mailboxes::kImportantMark : 0);
}

// The final state of a /set must be valid, not those on the way (RFC 8620 §5.3). So a step that cannot be taken is
// tried again after the others, until a round changes nothing. Where updates wait for each other, as when two folders
// exchange their names, one folder steps aside first.
//
// The view is refreshed once a round. A step that depends on another of its round waits for the next one.
class MailboxSet {
 public:
  MailboxSet(Call* call, AccountView* view) : call_(call), view_(view), response_(call) {}

  Task<Reply> Run(const SetRequest* request, bool removes_emails);

 private:
  // Errors: those of the view, which end the method.
  Task<Outcome<>> TakeStepsInRounds();
  Task<void> TakeRound();
  // True: it has succeeded or failed for good.
  Task<bool> Try(MailboxStep* step);
  Task<Outcome<>> StepAside(MailboxStep* step);
  Task<Outcome<>> StepBack(MailboxStep* step);
  // Returns why the change was refused, if it was.
  Task<std::optional<Failure>> Make(MailboxChange change, bool moves_role);
  // Refreshes the view if changes were tried, and reports the steps that have succeeded.
  Task<Outcome<>> CatchUp();
  void NoteShownPaths();

  Outcome<> ReadEdit(MailboxStep* step) const;
  Outcome<MailboxChange> Plan(MailboxStep* step) const;
  Outcome<std::string> PlanPath(const ViewedFolder* folder, MailboxStep* step) const;
  Outcome<> CheckRole(const ViewedFolder* folder, MailboxStep* step) const;
  const ViewedFolder* FindSibling(const std::string& path) const;
  const ViewedFolder* Find(std::string_view id) const;
  // One of each ring of updates that wait for each other.
  std::vector<MailboxStep*> FindStepsInCycles();

  bool AreAllOwn(const mailboxes::FolderChanges& changes) const;
  void ReportSuccess(const MailboxStep& step, const MailboxChange& change);
  void ReportFailure(const MailboxStep& step, const Failure& failure);

  Call* call_;
  AccountView* view_;
  SetResponse response_;
  std::list<MailboxStep> steps_;
  std::vector<std::pair<MailboxStep, MailboxChange>> unreported_;  // Until the view shows them.
  UnseenChanges unseen_;
  bool needs_refresh_ = false;
  std::map<std::string, store::FolderId> by_shown_path_;  // The folders whose names are shown in another form.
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
  NoteShownPaths();
  for (bool goes_on = true; goes_on;) {
    CO_RETURN_IF_ERROR(co_await TakeStepsInRounds());
    const std::vector<MailboxStep*> in_cycles = FindStepsInCycles();
    for (MailboxStep* const step : in_cycles) CO_RETURN_IF_ERROR(co_await StepAside(step));
    CO_RETURN_IF_ERROR(co_await CatchUp());
    goes_on = !in_cycles.empty();
  }
  for (const MailboxStep& step : steps_) ReportFailure(step, *step.obstacle);
  for (MailboxStep& step : steps_) {
    if (step.way_back) CO_RETURN_IF_ERROR(co_await StepBack(&step));
  }
  CO_RETURN_IF_ERROR(co_await CatchUp());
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
  for (std::size_t before = SIZE_MAX; steps_.size() < before;) {
    before = steps_.size();
    co_await TakeRound();
    CO_RETURN_IF_ERROR(co_await CatchUp());
  }
  co_return Outcome<>();
}

// A step that waits for a name follows the one that frees it. Otherwise a chain of renames would take a round for each.
Task<void> MailboxSet::TakeRound() {
  async::Turn& turn = call_->context->turn();
  std::map<store::FolderId, std::list<MailboxStep>::iterator> by_holder;
  for (auto step = steps_.begin(); step != steps_.end();) {
    if (turn.IsOver()) co_await turn.Pass();
    if (!co_await Try(&*step)) {
      if (step->holder) by_holder.emplace(*step->holder, step);
      ++step;
      continue;
    }
    if (const auto waiting = step->folder ? by_holder.find(*step->folder) : by_holder.end(); waiting != by_holder.end())
      steps_.splice(std::next(step), steps_, by_holder.extract(waiting).mapped());
    step = steps_.erase(step);
  }
}

Task<bool> MailboxSet::Try(MailboxStep* step) {
  const bool destroys = step->object == nullptr;
  // A placeholder goes with its last child.
  if (destroys && placeholders_.contains(step->id) && Find(step->id) == nullptr) {
    ReportSuccess(*step, {});
    co_return true;
  }
  const Outcome<MailboxChange> change = Plan(step);
  if (!change) {
    step->obstacle = change.error();
    co_return false;
  }
  const bool moves_role = !destroys && GivesRole(*step->edit);
  if (unseen_.Outdate(*change, moves_role)) co_return false;
  step->obstacle = co_await Make(*change, moves_role);
  if (!step->obstacle) {
    unreported_.emplace_back(*step, *change);
    co_return true;
  }
  if (step->way_back) co_return false;
  ReportFailure(*step, *step->obstacle);
  if (step->action == Action::kCreate) uncreated_.erase("#" + step->id);
  co_return true;
}

Task<Outcome<>> MailboxSet::StepAside(MailboxStep* step) {
  const ViewedFolder* folder = Find(step->id);
  if (folder != nullptr && unseen_.Touch(folder->path)) {
    CO_RETURN_IF_ERROR(co_await CatchUp());
    folder = Find(step->id);
  }
  if (folder == nullptr) co_return Outcome<>();
  MailboxEdit& edit = *step->edit;
  MailboxChange aside{.action = Action::kUpdate, .name = folder->path, .mailbox = folder->id};
  MailboxEdit& back = step->way_back.emplace();
  if (edit.name || edit.parent_id) {
    back.name = folder->name();
    edit.name = edit.name.value_or(*back.name);
    aside.new_name = folder->path + " " + store::FormatId(folder->object_id);
  }
  if (edit.use) {
    back.use = folder->use;
    back.is_important = IsImportant(*folder);
    aside.use = store::SpecialUse::kNone;
    aside.sort_order = SortOrderOf(*folder);
  }
  co_await Make(std::move(aside), false);
  co_return Outcome<>();
}

Task<Outcome<>> MailboxSet::StepBack(MailboxStep* step) {
  step->edit = std::move(step->way_back);
  const bool moves_role = GivesRole(*step->edit);
  Outcome<MailboxChange> back = Plan(step);
  if (back && unseen_.Outdate(*back, moves_role)) {
    CO_RETURN_IF_ERROR(co_await CatchUp());
    back = Plan(step);
  }
  if (back) co_await Make(*std::move(back), moves_role);
  co_return Outcome<>();
}

Task<std::optional<Failure>> MailboxSet::Make(MailboxChange change, bool moves_role) {
  const base::Result<> made = co_await mailboxes::ChangeFolder(view_, change);
  needs_refresh_ = true;
  if (!made) co_return RefusalOf(change.action, made.error());
  call_->has_changed_something = true;
  unseen_.Add(change, moves_role);
  co_return std::nullopt;
}

Task<Outcome<>> MailboxSet::CatchUp() {
  if (!std::exchange(needs_refresh_, false)) co_return Outcome<>();
  CO_RETURN_IF_ERROR(co_await view_->Refresh());
  view_->ForgetEarlierMoments();
  unseen_ = {};
  NoteShownPaths();
  for (const auto& [step, change] : std::exchange(unreported_, {})) {
    ReportSuccess(step, change);
    if (step.action == Action::kCreate) uncreated_.erase("#" + step.id);
  }
  co_return Outcome<>();
}

void MailboxSet::NoteShownPaths() {
  by_shown_path_.clear();
  for (const ViewedFolder& folder : view_->folders()) {
    if (const std::string shown = NameOfMailbox(*view_, folder); shown != folder.name())
      by_shown_path_.emplace(folder.path.substr(0, folder.path.size() - folder.name().size()) + shown,
                             folder.object_id);
  }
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
    if (!FoldersBelow(*view_, folder->path).empty()) return Failure("mailboxHasChild");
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
  if (GivesRole(edit)) RETURN_IF_ERROR(CheckRole(folder, step));
  change.use = edit.use;
  change.sort_order = StoredSortOrderAfter(folder, edit);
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
    for (const ViewedFolder& below : FoldersBelow(*view_, folder->path))
      levels_below = std::max(levels_below, std::ranges::count(below.path.substr(folder->path.size()), '/'));
  }
  if (std::ranges::count(path, '/') + levels_below >= store::kMailboxDepthMax)
    return InvalidProperties({"parentId"}, "the mailboxes would be nested deeper than maxMailboxDepth");
  path += edit.name ? *edit.name : folder->name();
  const ViewedFolder* const holder = FindSibling(path);
  if (holder == nullptr || holder == folder || unseen_.HaveFreed(holder->path)) return path;
  step->holder = holder->object_id;
  return Failure("alreadyExists", "a sibling has this name", {{"existingId", store::FormatId(holder->object_id)}});
}

Outcome<> MailboxSet::CheckRole(const ViewedFolder* folder, MailboxStep* step) const {
  const MailboxEdit& edit = *step->edit;
  if (folder != nullptr && folder->is_placeholder) return InvalidProperties({"role"}, "this mailbox cannot hold mail");
  const auto holder = std::ranges::find_if(view_->folders(), [&edit](const ViewedFolder& other) {
    return edit.is_important ? IsImportant(other) : other.use == edit.use;
  });
  if (holder != view_->folders().end() && &*holder != folder) {
    step->holder = holder->object_id;
    return InvalidProperties({"role"}, "another mailbox has this role");
  }
  if (view_->account().kind != mailboxes::ReachedAccount::Kind::kOwn)
    return Failure("forbidden", "only its owner can change the role of a mailbox");
  return {};
}

// Also one whose name is only shown like that.
const ViewedFolder* MailboxSet::FindSibling(const std::string& path) const {
  if (mail::EqualsIgnoreCase(path, store::kInbox)) return view_->FindPath(store::kInbox);
  if (const ViewedFolder* const same = view_->FindPath(path)) return same;
  const auto shown = by_shown_path_.find(path);
  return shown == by_shown_path_.end() ? nullptr : view_->FindFolder(shown->second);
}

const ViewedFolder* MailboxSet::Find(std::string_view id) const {
  // An earlier call may have used the same creation id.
  if (uncreated_.contains(id)) return nullptr;
  const std::optional<std::string> resolved = call_->context->ResolveId(id);
  return resolved ? FindMailboxById(*view_, *resolved) : nullptr;
}

std::vector<MailboxStep*> MailboxSet::FindStepsInCycles() {
  std::vector<MailboxStep*> found;
  std::map<store::FolderId, MailboxStep*> waiting;
  for (MailboxStep& step : steps_) {
    if (step.folder && step.holder && !step.way_back) waiting.emplace(*step.folder, &step);
  }
  while (!waiting.empty()) {
    std::set<store::FolderId> chain;
    for (auto link = waiting.begin(); link != waiting.end(); link = waiting.find(*link->second->holder)) {
      if (chain.insert(link->first).second) continue;
      found.push_back(link->second);
      break;
    }
    for (const store::FolderId& folder : chain) waiting.erase(folder);
  }
  return found;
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
