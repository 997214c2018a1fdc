#include "sieve/account/evaluation.h"

#include <algorithm>
#include <array>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "filter/evidence.h"
#include "gateway/sharing.h"
#include "imap/proto/mailbox_name.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/shared_names.h"
#include "sieve/interpreter.h"
#include "sieve/reply_rules.h"
#include "vobject/time/site_zone.h"

namespace sieve {
namespace {

using async::Task;
using base::Result;

// A run within this and kQuickStepsMax takes a few milliseconds at most, and stays on the engine's thread.
constexpr std::uint64_t kFirstReadBytes = 64u << 10;
// Each Need repeats the run, by which a script could multiply its time on the worker.
constexpr int kOrdinaryRunsMax = 3;

// In the order of store::SpecialUse.
constexpr auto kUseAttributes =
    std::to_array<std::string_view>({"", "\\Drafts", "\\Sent", "\\Junk", "\\Trash", "\\Archive", "\\Snoozed"});
static_assert(kUseAttributes.size() == static_cast<std::size_t>(store::kLastSpecialUse) + 1);

std::vector<Stage> StagesOf(const SiteScripts& site, const CompiledScripts& own) {
  std::vector<Stage> stages;
  for (const std::string& name : site.before) stages.push_back({&site.scripts, name, true});
  if (own.rules.Find(kConsoleScript) != nullptr)
    stages.push_back({.scripts = &own.rules, .name = kConsoleScript, .is_continued = !own.active.empty()});
  if (!own.active.empty()) stages.push_back({&own.scripts, own.active, false});
  for (const std::string& name : site.after) stages.push_back({&site.scripts, name, true});
  return stages;
}

Folder FolderOf(const store::Mailbox& mailbox, bool is_shared) {
  return {.name = mailbox.name,
          .use = AttributeOf(mailbox.use),
          .id = mailbox.id.value(),
          .is_shared = is_shared,
          .utf7_name = imap::EncodeMailboxName(mailbox.name)};
}

// Where a colleague was when sending is none of the script's business.
Environment EnvironmentOf(const SiteSettings& settings, const Job& job) {
  return {.host = settings.host,
          .version = settings.version,
          .remote_ip = job.envelope->auth_account.empty() ? job.envelope->client_ip : "",
          .sent_to = mail::SentTo(job.envelope->recipients[job.recipient])};
}

// The owner in the name of a shared folder is looked up as the recipient of a mail would be.
std::string RenamedFolder(const std::shared_ptr<const routing::AddressBook>& tables, std::string name) {
  const std::string owner(mail::OwnerInSharedName(name));
  if (tables == nullptr || owner.empty()) return name;
  const auto address = mail::Address::Parse(owner, mail::kStoredAddress);
  const std::string account = address && !address->IsPostmaster() ? tables->AccountOf(*address) : std::string();
  if (account.empty()) return name;
  return name.replace(name.find('/') + 1, owner.size(), tables->OtherAddressOf(account).value_or(account));
}

Task<Result<bool>> IsSharedWith(gateway::Client* client, store::AccountId user, std::string folder) {
  const auto found = co_await gateway::FindSharingAccount(client, user, std::string(mail::OwnerInSharedName(folder)));
  if (!found && found.error().code() != base::Errc::kNotFound) co_return base::Error(found.error());
  co_return found.has_value();
}

}  // namespace

Evaluation::Evaluation(Runner* runner, Job job)
    : runner_(runner),
      job_(std::move(job)),
      mailboxes_(runner->mail(), {job_.address, job_.account.id}),
      seen_(runner->client(), job_.account.id, job_.delivery_id, job_.now),
      inputs_{.prefix_bytes = job_.prefix.size(),
              .sender = job_.envelope->sender,
              .recipient = job_.envelope->recipients[job_.recipient].address,
              .delimiter = runner->settings().delimiter,
              .now = job_.arrived,
              .local_zone = vobject::SiteOffsetAt(job_.arrived, runner->settings().time_zone),
              .spam_percent = SpamPercent(job_.envelope->fields, job_.cls, runner->settings().suspect_at),
              .ignores_site_discard = job_.ignores_site_discard,
              .environment = EnvironmentOf(runner->settings(), job_),
              .redirects_max = runner->settings().redirects_max,
              .steps_max = kQuickStepsMax,
              .renamed_folder = std::bind_front(RenamedFolder, job_.tables)} {}

Task<Result<Plan>> Evaluation::Run() {
  const std::shared_ptr<const SiteScripts> site = runner_->site_scripts();
  std::vector<Stage> stages = StagesOf(*site, *job_.scripts);
  // What the site redirects, rejects or discards for its users must still be archived.
  if (job_.envelope->recipients[job_.recipient].role == mail::Role::kArchive)
    std::erase_if(stages, [](const Stage& stage) { return stage.is_site; });
  std::variant<Plan, Need> result;
  const auto run = [&] { result = sieve::Run(stages, inputs_); };
  CO_RETURN_IF_ERROR(co_await ReadHeader());
  for (int ordinary_runs = 0;;) {
    if (ordinary_runs == kOrdinaryRunsMax) inputs_.steps_max = kStepsMax;
    if (inputs_.steps_max == kQuickStepsMax) {
      run();
    } else if (inputs_.steps_max == kOrdinaryStepsMax) {
      ordinary_runs += 1;
      CO_RETURN_IF_ERROR(runner_->CheckNoCostlyRun(job_.account.id));
      CO_RETURN_IF_ERROR(co_await runner_->worker()->Run(run));
    } else {
      // Deliveries that wait for it would each keep their worker. RFC 7352 §3 allows missing a duplicate.
      duplicates_lock_.reset();
      CO_RETURN_IF_ERROR(co_await runner_->RunCostly(job_.account.id, run));
    }
    if (auto* const plan = std::get_if<Plan>(&result)) co_return co_await FollowRenames(std::move(*plan));
    CO_RETURN_IF_ERROR(co_await Fetch(std::get<Need>(std::move(result))));
  }
}

Task<Result<std::optional<Folder>>> Evaluation::FolderFor(Store store) {
  const auto optional_of = [](const Folder* folder) {
    return folder == nullptr ? std::nullopt : std::optional(*folder);
  };
  if (!store.folder) {
    const std::string detail = FolderInDetail();
    if (detail.empty()) co_return Folder{};
    CO_RETURN_IF_ERROR(co_await ListFolders());
    co_return optional_of(FindFolderOfDetail(folders_, detail));
  }
  if (!store.special_use.empty()) {
    CO_RETURN_IF_ERROR(co_await ListFolders());
    if (const Folder* const by_use = FindFolderByUse(folders_, store.special_use)) co_return *by_use;
  }
  // An account may have thousands of folders, so the usual case does without their list.
  const auto found = co_await mailboxes_.Find(*store.folder, store::MailboxDetail::kName);
  if (found && found->folder.Has(store::right::kInsert))
    co_return FolderOf(found->listing.mailbox, !found->folder.is_owner());
  if (!found && !IsAboutName(found.error())) co_return base::Error(found.error());
  if (mail::LooksShared(*store.folder) && store.folder->contains('&')) CO_RETURN_IF_ERROR(co_await ListSharedFolders());
  CO_RETURN_IF_ERROR(co_await ListFolders());
  co_return optional_of(FindFolder(folders_, *store.folder));
}

std::string Evaluation::NameOfMissing(const Store& store) const {
  return NameOfNewFolder(folders_, store.folder ? *store.folder : FolderInDetail());
}

std::string Evaluation::FolderInDetail() const {
  const auto address = mail::Address::Parse(inputs_.recipient, mail::kStoredAddress);
  if (!address || !runner_->settings().files_by_detail || job_.cls == mail::Class::kSuspect) return {};
  return std::string(address->Detail(inputs_.delimiter));
}

std::string_view Evaluation::WhyLeftOut(const Action& action) {
  if (const auto* const redirect = std::get_if<Redirect>(&action.what)) {
    return WhyNoRedirect(message(), job_.address, redirect->to.CanonicalKey());
  }
  const auto* const vacation = std::get_if<Vacation>(&action.what);
  if (vacation == nullptr && !std::holds_alternative<Notify>(action.what)) return {};
  const mail::Envelope& envelope = *job_.envelope;
  if (job_.cls == mail::Class::kSuspect) return "spam";
  if (vacation == nullptr) return WhyNoNotification(message());
  if (filter::sender::IsSenderForged(filter::ChecksOf(envelope), envelope.sender)) return "a forged sender";
  if (job_.cls == mail::Class::kBulk) return "list mail";
  return WhyNoVacation(message(), envelope.sender, *vacation, std::bind_front(&Evaluation::IsOwn, this));
}

bool Evaluation::IsOwn(const mail::Address& address) const {
  if (address.WithoutDetail(inputs_.delimiter).CanonicalKey() == job_.address) return true;
  if (job_.tables == nullptr) return false;
  std::vector<routing::Destination> reached = job_.tables->Resolve(address).destinations;
  std::erase_if(reached, [](const routing::Destination& one) { return !one.is_local(); });
  return !reached.empty() &&
         std::ranges::all_of(reached, [this](const auto& one) { return one.account == job_.address; });
}

Task<Result<>> Evaluation::ReadHeader() {
  ASSIGN_OR_CO_RETURN(const std::string start, co_await job_.read_start(kFirstReadBytes));
  const bool is_all = job_.size_bytes <= kFirstReadBytes;
  if (!is_all && mail::HeaderSize(start) == start.size()) co_return co_await ReadBody();
  SetMessage(start, is_all);
  co_return Result<>();
}

Task<Result<>> Evaluation::ReadBody() {
  CO_RETURN_IF_ERROR(runner_->CheckNoCostlyRun(job_.account.id));
  ASSIGN_OR_CO_RETURN(const std::string excerpt, co_await job_.read_excerpt());
  inputs_.steps_max = std::max(inputs_.steps_max, kOrdinaryStepsMax);
  SetMessage(excerpt, true);
  co_return Result<>();
}

void Evaluation::SetMessage(const std::string& text, bool has_body) {
  inputs_.message = &message_.emplace(job_.prefix + text, job_.prefix.size() + job_.size_bytes, has_body);
}

Task<Result<>> Evaluation::Fetch(Need need) {
  if (need.kind == Need::Kind::kBody) co_return co_await ReadBody();
  if (need.kind == Need::Kind::kFolders) {
    CO_RETURN_IF_ERROR(co_await ListSharedFolders());
    co_return co_await ListFolders();
  }
  if (need.kind == Need::Kind::kMoreSteps)
    inputs_.steps_max = inputs_.steps_max == kQuickStepsMax ? kOrdinaryStepsMax : kStepsMax;
  if (need.kind == Need::Kind::kGlobalScripts) {
    ASSIGN_OR_CO_RETURN(global_scripts_, co_await runner_->GlobalScripts());
    inputs_.global_scripts = &global_scripts_->scripts;
  }
  if (need.kind == Need::Kind::kDuplicate) {
    if (duplicates_lock_ == nullptr) duplicates_lock_ = co_await runner_->LockDuplicates(job_.account.id);
    ASSIGN_OR_CO_RETURN(inputs_.is_duplicate[need.id], co_await seen_.Contains(SeenIds::Kind::kDuplicates, need.id));
  }
  co_return Result<>();
}

// During a rename each of the two addresses gives the other, so the name in the script comes first.
Task<Result<Plan>> Evaluation::FollowRenames(Plan plan) {
  for (Action& action : plan.actions) {
    auto* const store = std::get_if<Store>(&action.what);
    if (store == nullptr || !store->folder) continue;
    std::string renamed = RenamedFolder(job_.tables, *store->folder);
    if (renamed == *store->folder) continue;
    ASSIGN_OR_CO_RETURN(const bool has_old, co_await IsSharedWith(runner_->client(), job_.account.id, *store->folder));
    ASSIGN_OR_CO_RETURN(const bool has_new, co_await IsSharedWith(runner_->client(), job_.account.id, renamed));
    if (has_new && !has_old) store->folder = std::move(renamed);
  }
  co_return plan;
}

Task<Result<>> Evaluation::ListFolders() {
  if (inputs_.folders != nullptr) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const auto mailboxes, co_await runner_->client()->ListMailboxes(job_.account.id));
  for (const store::Mailbox& mailbox : mailboxes) {
    if (mailbox.exists) folders_.push_back(FolderOf(mailbox, false));
  }
  inputs_.folders = &folders_;
  co_return Result<>();
}

// `mailboxexists` is true only of a folder into which the account may file (RFC 5490 §3.1).
Task<Result<>> Evaluation::ListSharedFolders() {
  if (std::exchange(has_shared_folders_, true)) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const auto shared, co_await mailboxes_.ListShared());
  for (const mailboxes::FoundFolder& found : shared) {
    if (found.folder.Has(store::right::kInsert)) folders_.push_back(FolderOf(found.listing.mailbox, true));
  }
  co_return Result<>();
}

bool IsAboutName(const base::Error& error) {
  using enum base::Errc;
  return error.code() == kNotFound || error.code() == kInvalid || error.code() == kLimit || error.code() == kDenied;
}

std::string_view AttributeOf(store::SpecialUse use) {
  return kUseAttributes[static_cast<std::size_t>(use)];
}

store::SpecialUse UseOfAttribute(std::string_view attribute) {
  const auto* const found = std::ranges::find_if(
      kUseAttributes, [attribute](std::string_view known) { return mail::EqualsIgnoreCase(known, attribute); });
  return static_cast<store::SpecialUse>(found == kUseAttributes.end() ? 0 : found - kUseAttributes.begin());
}

}  // namespace sieve
