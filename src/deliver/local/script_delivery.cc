#include "deliver/local/script_delivery.h"

#include <algorithm>
#include <functional>
#include <map>
#include <ranges>
#include <set>
#include <vector>

#include <fmt/format.h>

#include "deliver/local/outside_marking.h"
#include "deliver/local/script_actions.h"
#include "deliver/local/script_follow_ups.h"
#include "deliver/local/script_sending.h"
#include "deliver/local/warned_filing.h"
#include "mail/address/archive_shard.h"
#include "mail/address/spam_trap.h"
#include "mail/shared_names.h"
#include "mailboxes/destination.h"
#include "mailboxes/ensure_folder.h"
#include "queue/delivery_log.h"
#include "sieve/account/evaluation.h"
#include "sieve/folders.h"
#include "sieve/lexer.h"
#include "sieve/replies.h"
#include "store/names.h"

namespace deliver {
namespace {

using async::Task;
using base::Errc;
using base::Result;
using MaybeOutcome = std::optional<queue::RecipientOutcome>;

constexpr int kAttemptsWithChangedScriptMax = 3;

// Only a release from a site script's quarantine gets past that script. One from the spam filter's, which users can
// do themselves, does not.
bool WasReleasedFromScript(const queue::MailQueue& queue, queue::QueueId id, std::uint32_t recipient) {
  const std::optional<queue::QueuedMail> queued = queue.Show(id);
  return queued && queued->recipients[recipient].last.WasReleasedFrom(queue::Hold::kSiteScript);
}

store::Flags StoredFlagsOf(const std::vector<std::string>& names) {
  store::Flags flags;
  for (const std::string& name : names) {
    const mail::NamedFlag* const system = mail::FindSystemFlag(name);
    if (system != nullptr) flags.system |= system->flag;
    if (system == nullptr) flags.keywords.push_back(name);
  }
  return flags;
}

}  // namespace

// With one revision of the account's scripts.
class ScriptDelivery::Attempt {
 public:
  Attempt(const World* world, const ScriptedMail* mail, store::Recipient account)
      : world_(world),
        mail_(mail),
        client_(world->runner->client()),
        account_(account),
        mark_(MarkOf(*world, *mail, account.id)),
        warned_(mail->claim->envelope.fields, mark_ != accounts::OutsideMarkRule::kOff) {}

  // Errors: also kExists (the scripts or their rights have changed, and it has to run again).
  Task<Result<MaybeOutcome>> Run() {
    CO_RETURN_IF_ERROR(co_await Evaluate(false));
    if (IsQuarantined() && WasReleasedFromScript(*world_->queue, mail_->claim->id, mail_->recipient)) {
      CO_RETURN_IF_ERROR(co_await Evaluate(true));
    }
    follow_ups_.emplace(world_, mail_, &*evaluation_);
    CO_RETURN_IF_ERROR(co_await PlaceCopies());
    if (IsUsual() && account_.script_revision == 0 && warned_.empty()) co_return std::nullopt;
    mail_->bytes->ExpectMoreCopies(CountFurtherCopies());
    // Before the account's main group, which is filed only once, and takes in each other copy that finds no room.
    if (!other_copies_.empty() && !IsQuarantined()) CO_RETURN_IF_ERROR(co_await FileOtherCopies());
    std::vector<store::Filing::Copy> copies = copies_;
    if (!IsQuarantined()) CO_RETURN_IF_ERROR(co_await warned_.Apply(client_, account_.id, &copies));
    // Only the store knows for sure that the scripts are current, so this comes before any mail is sent.
    const bool files = !IsQuarantined() && (!copies_.empty() || plan_.FinalDiscard() != nullptr);
    CO_RETURN_IF_ERROR(
        co_await (files ? File(MainGroup(), {.copies = std::move(copies), .script_revision = account_.script_revision})
                        : CheckRevision()));
    if (!IsQuarantined()) CO_RETURN_IF_ERROR(co_await FollowUp());
    if (!IsQuarantined() && !HasFiledOriginal(files)) CO_RETURN_IF_ERROR(co_await follow_ups_->KeepReceived());
    queue::RecipientOutcome outcome = MakeOutcome();
    if (outcome.outcome == queue::Outcome::kDelivered) warned_.Explain(&outcome);
    co_return outcome;
  }

 private:
  struct OtherCopy {
    std::size_t action = 0;
    store::Filing::Copy copy;
  };

  Task<Result<>> Evaluate(bool ignores_site_discard) {
    const queue::Claim* const claim = mail_->claim;
    store::Recipient of_scripts = account_;
    const mail::Role role = claim->envelope.recipients[mail_->recipient].role;
    if (mail::RulesOf(role).scripts == mail::RoleRules::Scripts::kSiteOnly) of_scripts.script_revision = 0;
    ASSIGN_OR_CO_RETURN(auto scripts, co_await world_->runner->ActiveScriptsOf(of_scripts));
    evaluation_.emplace(world_->runner,
                        sieve::Job{.address = mail_->account,
                                   .account = account_,
                                   .scripts = std::move(scripts),
                                   .tables = world_->tables(),
                                   .envelope = &claim->envelope,
                                   .recipient = mail_->recipient,
                                   .cls = claim->cls,
                                   .delivery_id = claim->DeliveryIdOf(mail_->recipient),
                                   .arrived = claim->queued_at,
                                   .now = world_->clock->WallNow(),
                                   .ignores_site_discard = ignores_site_discard,
                                   .prefix = mail_->prefix,
                                   .size_bytes = claim->body.size_bytes,
                                   .read_start = std::bind_front(&ClaimedBytes::ReadStart, mail_->bytes),
                                   .read_excerpt = std::bind_front(&ClaimedBytes::ReadExcerpt, mail_->bytes)});
    if (claim->envelope.origin == mail::Origin::kRuleReport) {
      plan_.actions = {{sieve::Store{}}};
      co_return Result<>();
    }
    ASSIGN_OR_CO_RETURN(plan_, co_await evaluation_->Run());
    world_->metrics.runs->Add();
    co_return Result<>();
  }

  Task<Result<>> PlaceCopies() {
    for (const sieve::Action& action : plan_.actions) done_.push_back(ActionOf(action));
    for (std::size_t i = 0; i < plan_.actions.size(); ++i) {
      const sieve::Action& action = plan_.actions[i];
      if (std::holds_alternative<sieve::Store>(action.what)) {
        CO_RETURN_IF_ERROR(co_await Place(i));
      } else if (const std::string_view why = evaluation_->WhyLeftOut(action); !why.empty()) {
        LeaveOut(i, why);
      } else {
        CO_RETURN_IF_ERROR(co_await PrepareFollowUp(i));
      }
    }
    co_return Result<>();
  }

  // Beside the one that the courier expects for each recipient.
  std::size_t CountFurtherCopies() const {
    const auto is_redirect = [](const sieve::Action& one) { return std::holds_alternative<sieve::Redirect>(one.what); };
    const auto redirects = static_cast<std::size_t>(std::ranges::count_if(plan_.actions, is_redirect));
    return std::max<std::size_t>(
               other_copies_.size() + std::min(redirects, sieve::kRedirectedMailsMax) + (copies_.empty() ? 0 : 1), 1) -
           1;
  }

  Task<Result<>> PrepareFollowUp(std::size_t action) {
    ASSIGN_OR_CO_RETURN(const std::string refusal, co_await follow_ups_->ResolveRecipients(&plan_.actions[action]));
    if (!refusal.empty()) {
      KeepInstead(action, refusal);
      co_return Result<>();
    }
    ASSIGN_OR_CO_RETURN(const std::string why, co_await follow_ups_->WhyNotForwarded(&plan_.actions[action]));
    if (!why.empty()) LeaveOut(action, why);
    co_return Result<>();
  }

  void Refuse(std::size_t action, std::string result) {
    done_[action].is_refused = true;
    done_[action].result = std::move(result);
  }

  // The mail of a `redirect` must not vanish.
  void LeaveOut(std::size_t action, std::string_view why) {
    Refuse(action, "not sent: " + std::string(why));
    if (std::holds_alternative<sieve::Redirect>(plan_.actions[action].what)) copies_.emplace_back();
  }

  Task<Result<>> Place(std::size_t action) {
    const sieve::Store store = std::get<sieve::Store>(plan_.actions[action].what);
    ASSIGN_OR_CO_RETURN(std::optional<sieve::Folder> folder, co_await evaluation_->FolderFor(store));
    // A personal folder takes the place of a shared one only for as long as that cannot be created.
    const bool is_substitute = folder && store.folder && mail::LooksShared(*store.folder) &&
                               folder->name == mail::PersonalFolderName(*store.folder);
    if (store.creates && (!folder || is_substitute)) {
      ASSIGN_OR_CO_RETURN(folder, co_await CreateFolder(&store));
    }
    if (!folder) {
      ASSIGN_OR_CO_RETURN(folder, co_await FindSubstitute(&store));
    }
    if (!folder) {
      KeepInstead(action, "the folder " + sieve::Quoted(*store.folder) +
                              (store.creates ? " cannot be created" : " does not exist"));
      co_return Result<>();
    }
    if (folder->is_shared) {
      const auto shared = co_await mailboxes::Destination::Open(evaluation_->mailboxes(), folder->name);
      if (shared ? shared->folder().is_owner() : sieve::IsAboutName(shared.error()))
        co_return base::Error(Errc::kExists, "the rights on a shared folder have changed meanwhile");
      if (!shared) co_return base::Error(shared.error());
      AddCopy(shared->folder().owner(), action, shared->CopyToFile(StoredFlagsOf(store.flags)));
    } else {
      const bool is_usual = folder->name == store::kInbox && mail_->claim->cls != mail::Class::kSuspect;
      AddCopy(mail_->account, action, {store::MailboxId(folder->id), StoredFlagsOf(store.flags)}, is_usual);
    }
    if (folder->id == 0 && mail_->claim->cls == mail::Class::kSuspect) done_[action].result = "in Junk";
    if (folder->id != 0 && folder->name != store.folder) done_[action].result = fmt::format("in \"{}\"", folder->name);
    co_return Result<>();
  }

  // The store gives a folder one copy of a filing, and this keeps a second header from making that two.
  void AddCopy(const std::string& owner, std::size_t action, store::Filing::Copy copy, bool is_inbox = false) {
    if (!filled_.emplace(owner, is_inbox ? store::MailboxId() : copy.mailbox).second) return;
    CopyGroup group = MainGroup();
    group.owner = owner;
    if (const auto& header = plan_.actions[action].header; header.get() != group.header) {
      const auto first = std::ranges::find(plan_.actions, header, &sieve::Action::header);
      group = {owner, static_cast<std::uint32_t>(first - plan_.actions.begin()) + 1, header.get()};
    }
    if (group == MainGroup()) return copies_.push_back(std::move(copy));
    other_copies_[group].push_back({action, std::move(copy)});
  }

  // That of `copies_`. It has the header of the last action that stores or redirects the mail.
  CopyGroup MainGroup() const {
    CopyGroup group{.owner = mail_->account};
    for (const sieve::Action& action : plan_.actions) {
      const bool has_mail =
          std::holds_alternative<sieve::Store>(action.what) || std::holds_alternative<sieve::Redirect>(action.what);
      if (has_mail) group.header = action.header.get();
    }
    return group;
  }

  // A shared folder if the account has the right to create it, and else a personal one. Returns nothing if the store
  // does not take a folder of this name, or no further one.
  Task<Result<std::optional<sieve::Folder>>> CreateFolder(const sieve::Store* store) {
    if (mail::LooksShared(*store->folder)) {
      const Result<> created = co_await evaluation_->mailboxes()->CreateRestricted(*store->folder);
      if (!created && created.error().code() != Errc::kExists && !sieve::IsAboutName(created.error()))
        co_return base::Error(created.error());
      if (created) CO_RETURN_IF_ERROR(co_await evaluation_->mailboxes()->Subscribe(*store->folder, true));
      ASSIGN_OR_CO_RETURN(const auto shared, co_await evaluation_->FolderFor(*store));
      if (shared) co_return shared;
    }
    const auto own = co_await mailboxes::EnsureFolder(client_, account_.id, evaluation_->NameOfMissing(*store),
                                                      {.use = sieve::UseOfAttribute(store->special_use)});
    if (own) co_return sieve::Folder{.name = own->mailbox.name, .id = own->mailbox.id.value()};
    if (own.error().code() == Errc::kLimit || own.error().code() == Errc::kInvalid) co_return std::nullopt;
    co_return base::Error(own.error());
  }

  // The INBOX may have readers from whom the missing folder is hidden. Then no failure is reported either, because the
  // report would name the folder and the mail there. Returns nothing if a `fileinto` has failed in the usual way.
  Task<Result<std::optional<sieve::Folder>>> FindSubstitute(const sieve::Store* store) {
    ASSIGN_OR_CO_RETURN(const auto substitute, co_await mailboxes::EnsureSubstituteFolder(
                                                   client_, account_.id, evaluation_->NameOfMissing(*store)));
    if (substitute) co_return sieve::Folder{.name = substitute->name, .id = substitute->id.value()};
    co_return store->folder ? std::nullopt : std::optional(sieve::Folder{});
  }

  // The script's owner gets a report, and the mail of a `fileinto` or `redirect` goes where it would without a script.
  void KeepInstead(std::size_t action, std::string why) {
    const bool keeps = !std::holds_alternative<sieve::Notify>(plan_.actions[action].what);
    plan_.failures.push_back({std::move(why), plan_.actions[action].origin});
    Refuse(action, keeps ? "kept instead" : "not sent");
    if (keeps) copies_.emplace_back();
  }

  // Each group has a delivery id at its owner, so this too may be repeated.
  Task<Result<>> FileOtherCopies() {
    CO_RETURN_IF_ERROR(co_await CheckRevision());
    for (const auto& [group, others] : other_copies_) {
      ASSIGN_OR_CO_RETURN(const store::Recipient account, co_await client_->FindRecipient(group.owner));
      store::Filing filing{.script_revision = account.script_revision};
      for (const OtherCopy& one : others) filing.copies.push_back(one.copy);
      warned_.AddKeywords(&filing.copies);
      const Result<> filed = co_await File(group, std::move(filing));
      if (filed) continue;
      if (filed.error().code() != Errc::kOverQuota || group.owner == mail_->account) co_return filed;
      for (const OtherCopy& one : others) KeepInstead(one.action, group.owner + " is over quota");
    }
    co_return Result<>();
  }

  // The tag comes last, so no script sees or removes it, and a redirect keeps its author's signature.
  Task<Result<>> File(CopyGroup group, store::Filing filing) {
    if (mark_ != accounts::OutsideMarkRule::kSubject) return mail_->file(std::move(group), std::move(filing));
    return FileWithTag(std::move(group), std::move(filing));
  }

  Task<Result<>> FileWithTag(CopyGroup group, store::Filing filing) {
    ASSIGN_OR_CO_RETURN(const sieve::EditedHeader tagged, co_await TagSubject(mail_->bytes, group.header));
    group.header = &tagged;
    co_return co_await mail_->file(std::move(group), std::move(filing));
  }

  Task<Result<>> CheckRevision() {
    ASSIGN_OR_CO_RETURN(const store::Recipient current, co_await client_->FindRecipient(mail_->account));
    if (current.script_revision == account_.script_revision) co_return Result<>();
    co_return base::Error(Errc::kExists, "the account's Sieve script has changed meanwhile");
  }

  Task<Result<>> FollowUp() {
    if (copies_.empty() && other_copies_.empty()) follow_ups_->NoteNoCopyKept();
    for (std::size_t i = 0; i < plan_.actions.size(); ++i) {
      if (done_[i].is_refused) continue;
      ASSIGN_OR_CO_RETURN(std::string refusal, co_await follow_ups_->Send(&plan_.actions[i]));
      if (!refusal.empty()) Refuse(i, std::move(refusal));
    }
    CO_RETURN_IF_ERROR(co_await follow_ups_->SendFurtherRedirects());
    for (const sieve::Failure& failure : plan_.failures)
      CO_RETURN_IF_ERROR(co_await follow_ups_->ReportFailure(&failure));
    // Last, because a mail that was not delivered must not make its next copy a duplicate (RFC 7352 §3).
    for (const sieve::TrackedId& tracked : plan_.tracked) {
      CO_RETURN_IF_ERROR(co_await evaluation_->seen().Insert(sieve::SeenIds::Kind::kDuplicates, tracked));
    }
    co_return Result<>();
  }

  queue::RecipientOutcome MakeOutcome() const {
    if (IsUsual()) return queue::OutcomeOfMailbox(mail_->recipient, mail_->claim->cls);
    queue::RecipientOutcome outcome = OutcomeOfPlan();
    for (const sieve::Failure& failure : plan_.failures) outcome.actions.push_back(ActionOf(failure));
    for (queue::Action action : done_) {
      // A site's discard stops all that the scripts before it have asked for.
      if (IsQuarantined() && action.kind == queue::ActionKind::kRedirect && !action.is_refused) {
        action.is_refused = true;
        action.result = "not sent: the mail is held";
      }
      outcome.actions.push_back(std::move(action));
    }
    return outcome;
  }

  queue::RecipientOutcome OutcomeOfPlan() const {
    const auto own = std::bind_front(queue::RecipientOutcome::Own, mail_->recipient);
    if (IsQuarantined()) {
      queue::RecipientOutcome outcome = own(queue::Outcome::kQuarantined, "5.7.1", "quarantined by a site script");
      outcome.hold = queue::Hold::kSiteScript;
      return outcome;
    }
    if (const sieve::Action* const reject = plan_.Find<sieve::Reject>()) {
      const bool is_silent = !reject->origin.is_site && !MayGiveReason(client_->site_table(), evaluation_->job());
      const std::string reason = is_silent ? "" : ": " + sieve::OneLine(std::get<sieve::Reject>(reject->what).reason);
      return own(queue::Outcome::kRejected, "5.7.1", "rejected" + reason);
    }
    queue::RecipientOutcome outcome =
        own(queue::Outcome::kDelivered, "2.0.0", plan_.IsDiscarded() ? "discarded" : "delivered");
    outcome.filing = plan_.IsDiscarded() ? queue::Filing::kDiscarded : queue::Filing::kByActions;
    return outcome;
  }

  // Whether the account has the mail as it came, in a folder or as discarded mail.
  bool HasFiledOriginal(bool has_filed_main_group) const {
    const auto is_original = [this](const CopyGroup& group) {
      return group.owner == mail_->account && group.header == nullptr;
    };
    return (has_filed_main_group && is_original(MainGroup())) ||
           std::ranges::any_of(std::views::keys(other_copies_), is_original);
  }

  // No rule has applied.
  bool IsUsual() const {
    const bool is_implicit_keep = plan_.actions.size() == 1 && plan_.actions.front().origin.line == 0;
    return is_implicit_keep && plan_.failures.empty() && plan_.tracked.empty() &&
           plan_.actions.front().header == nullptr && copies_.front().mailbox == store::MailboxId() &&
           copies_.front().flags == store::Flags();
  }

  bool IsQuarantined() const {
    const sieve::Action* const discard = plan_.FinalDiscard();
    return discard != nullptr && discard->origin.is_site;
  }

  const World* world_;
  const ScriptedMail* mail_;
  gateway::Client* client_;
  store::Recipient account_;
  accounts::OutsideMarkRule mark_;
  WarnedFiling warned_;
  std::optional<sieve::Evaluation> evaluation_;
  std::optional<ScriptFollowUps> follow_ups_;
  sieve::Plan plan_;
  std::vector<queue::Action> done_;  // What became of each action of the plan.
  std::vector<store::Filing::Copy> copies_;
  std::map<CopyGroup, std::vector<OtherCopy>> other_copies_;   // In shared folders, or with another header.
  std::set<std::pair<std::string, store::MailboxId>> filled_;  // Folders with their owners.
};

bool ScriptDelivery::SiteAppliesTo(const queue::Claim& claim, const std::string& account,
                                   const std::string& address) const {
  const sieve::SiteSettings& settings = world_.runner->settings();
  return world_.runner->has_site_scripts() || !WarnedFiling(claim.envelope.fields).empty() ||
         (settings.files_by_detail && address.find(settings.delimiter) < address.rfind('@')) ||
         MayBeMarked(world_, claim.envelope, account);
}

Task<Result<MaybeOutcome>> ScriptDelivery::Deliver(ScriptedMail mail) {
  // A site script must not move or answer what a trap has caught, nor act under the reserved address of a shard.
  if (mail.account == mail::kSpamTrapAccount || mail::IsShardAddress(mail.account)) co_return std::nullopt;
  gateway::Client* const client = world_.runner->client();
  const bool site_applies =
      SiteAppliesTo(*mail.claim, mail.account, mail.claim->envelope.recipients[mail.recipient].address);
  std::optional<store::Recipient> account = mail.trusts_cache ? client->FindKnownRecipient(mail.account) : std::nullopt;
  for (int attempts = 1;; ++attempts) {
    if (!account) {
      Result<store::Recipient> found = co_await client->FindRecipient(mail.account);
      if (!found && found.error().code() == Errc::kNotFound) co_return std::nullopt;
      ASSIGN_OR_CO_RETURN(account, std::move(found));
    }
    if (account->script_revision == 0 && !site_applies) co_return std::nullopt;
    Attempt attempt(&world_, &mail, *account);
    Result<MaybeOutcome> outcome = co_await attempt.Run();
    const bool is_stale =
        !outcome && (outcome.error().code() == Errc::kExists || outcome.error().code() == Errc::kNotFound);
    if (!is_stale || attempts == kAttemptsWithChangedScriptMax) co_return outcome;
    account.reset();
  }
}

}  // namespace deliver
