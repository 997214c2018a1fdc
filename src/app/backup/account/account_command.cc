#include "app/backup/account/account_command.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/site.h"
#include "admin/control/json_values.h"
#include "app/backup/account/browsing.h"
#include "app/backup/account/shard_restore.h"
#include "app/backup/segments/backup_holders.h"
#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "app/mffs/image.h"
#include "base/counted.h"
#include "mail/address/address.h"
#include "mail/text/typed_text.h"
#include "node/config/config.h"
#include "node/storage/new_volume.h"

namespace app {

using base::Errc;
using base::Error;

namespace {

// One in the segment format is read whole, so a search that nobody has asked for must end.
constexpr std::size_t kRunsSearchedMax = 10;

std::string Summary(const RestoreReport& report, const std::string& run) {
  const ImportReport& mail = report.mail;
  if (!report.HasChanges() && mail.failed == 0 && report.collections.not_replaced == 0) {
    return fmt::format("nothing to restore: the account has all that was asked for ({}) from backup {}\n",
                       base::Counted(mail.were_there, "mail"), run);
  }
  std::string text = fmt::format("restored {} ({}) of {}; {} {} there", base::Counted(mail.imported, "mail"),
                                 ReadableBytes(mail.bytes), base::Counted(mail.mailboxes, "mailbox"), mail.were_there,
                                 mail.were_there == 1 ? "was" : "were");
  if (mail.failed > 0) text += fmt::format("; {} could not be restored", mail.failed);
  text += fmt::format("\nfrom backup {}\n", run);
  if (report.account_undeleted) text += "undeleted the removed account, with its role and its rights\n";
  if (report.account_created) text += "created the account\n";
  if (report.repaired > 0) text += fmt::format("replaced {}\n", base::Counted(report.repaired, "damaged mail"));
  if (!report.mailboxes_created.empty()) {
    text += Printable(fmt::format("created the mailboxes {}", fmt::join(report.mailboxes_created, ", "))) + "\n";
  }
  if (report.collections.collections + report.collections.objects > 0) {
    text += fmt::format("restored events and cards: {}; calendars and address books: {}\n", report.collections.objects,
                        report.collections.collections);
  }
  if (report.collections.replaced > 0)
    text += fmt::format("events and cards that have got the backup's version: {}\n", report.collections.replaced);
  if (report.subscriptions > 0)
    text += fmt::format("restored {}\n", base::Counted(report.subscriptions, "subscription"));
  if (report.quota_restored) text += "restored the account's quota\n";
  if (report.values > 0) text += fmt::format("restored {}\n", base::Counted(report.values, "account value"));
  if (report.senders > 0) text += fmt::format("restored {}\n", base::Counted(report.senders, "listed sender"));
  return text;
}

// A run from before a rename has the account under one of its former addresses.
base::Result<std::unique_ptr<BackupSource>> OpenUnderAnyAddress(TransferNode* node,
                                                                const BackupSource::Options& asked) {
  auto source = BackupSource::Open(asked);
  if (source || source.error().code() != Errc::kNotFound || asked.address.empty()) return source;
  const auto person = node->Call("user.show", {{"address", asked.address}});
  if (!person) return source;
  BackupSource::Options options = asked;
  for (std::string& former : TextsOf(*person, "former_addresses")) {
    options.address = std::move(former);
    auto earlier = BackupSource::Open(options);
    if (!earlier) {
      // The run has the account, so the error must name the mailbox or the mail that it lacks.
      if (BackupSource::OpenAccount(options) && !BackupSource::OpenAccount(asked)) source = std::move(earlier);
      continue;
    }
    ASSIGN_OR_RETURN(const auto current, FindCurrentAccount(node, **earlier));
    if (current.state == AccountFate::kPresent && current.address == asked.address) return earlier;
  }
  return source;
}

// A removed account has more than any backup: its id, its rights, and its newest mail and credentials. Returns its
// address. Nothing: another account has that now.
base::Result<std::optional<std::string>> UndeleteForRestore(TransferNode* node, store::AccountId account,
                                                            const ImportRun::Listener& tell) {
  const std::string id = accounts::KeyOf(account);
  const auto undeleted = node->Call("user.undelete", {{"account", id}});
  if (!undeleted && undeleted.error().code() == Errc::kExists) {
    tell(fmt::format("the backup's account is removed; `posthorn user undelete {} --to ADDRESS` brings it back", id));
    return std::nullopt;
  }
  if (!undeleted) return Error(undeleted.error()).In("undelete the removed account " + id);
  for (const std::string& warning : TextsOf(*undeleted, "warnings")) tell(Printable(warning));
  return TextOf(*undeleted, "address");
}

// As `user show` prints it, where it may have a suffix.
bool IsAccountId(std::string_view text) {
  constexpr std::size_t kDigits = 16;
  const std::string_view digits = text.substr(0, text.find('-'));
  return !text.contains('@') && digits.size() == kDigits &&
         digits.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

}  // namespace

void AddAccountOptions(CLI::App* restore, RestoreOptions* options) {
  constexpr std::uint32_t kListedMax = 200;
  CLI::Option* const account = restore
                                   ->add_option("--account", options->address,
                                                "Restore only this account, by address or id, into the running node")
                                   ->type_name("ADDRESS");
  // Otherwise the parser takes a name like "[Gmail]" for a list.
  restore
      ->add_option("--mailbox", options->mailboxes,
                   "Restore only this mailbox of the account, with its subfolders (may be repeated)")
      ->type_name("NAME")
      ->allow_extra_args(false);
  restore
      ->add_option("--mail", options->mail,
                   "Restore only the message with this Message-ID, or with this id from `trace`")
      ->type_name("ID");
  restore->add_option("--uid", options->uids, "Restore only this message of the one --mailbox (may be repeated)")
      ->type_name("UID")
      ->allow_extra_args(false)
      ->needs(account);
  restore
      ->add_flag("--deleted", options->includes_deleted,
                 "Include the mail that was deleted but still kept at the backup")
      ->needs(account);
  restore
      ->add_flag("--replace", options->replaces_objects,
                 "Give changed events and cards the backup's version; the guests of meetings get an update")
      ->needs(account)
      ->excludes("--mailbox", "--mail");
  restore->add_flag("--accounts", options->lists_accounts, "With --list: the accounts in a backup")
      ->needs("--list")
      ->excludes(account);
  restore
      ->add_flag("--messages", options->lists_messages,
                 "With --list: the messages of the one --mailbox, the newest first")
      ->needs("--list")
      ->needs(account);
  restore->add_option("--search", options->search, "With --accounts: only addresses that contain this")
      ->type_name("TEXT")
      ->needs("--accounts");
  restore->add_option("--after", options->after, "With --accounts or --messages: go on after the previous page")
      ->type_name("NEXT")
      ->needs("--list");
  restore->add_option("--limit", options->limit, "With --accounts or --messages: the size of a page")
      ->check(CLI::Range(std::uint32_t{1}, kListedMax))
      ->type_name("COUNT")
      ->capture_default_str();
}

base::Result<int> AccountCommand::Run() {
  if (const base::Result<> parsed = ParseSelection(); !parsed) {
    invocation_->Fail(parsed.error());
    return kExitUsage;
  }
  const QuietLog quiet;
  const bool browses = options_.lists_accounts || options_.lists_messages;
  if (options_.lists && !browses && options_.run.empty()) {
    RETURN_IF_ERROR(runs_->RequireRuns());
    for (const std::string& warning : runs_->warnings()) Tell(Printable(warning));
    return ListContents(AllRuns());
  }
  ASSIGN_OR_RETURN(const backup::ListedRun* const run, runs_->Choose(options_.run));
  for (const std::string& warning : runs_->WarningsFor(*run)) Tell(Printable(warning));
  if (browses) return Browse(*run);
  return options_.lists ? ListContents({run}) : RestoreAccount(*run);
}

base::Result<> AccountCommand::ParseSelection() {
  if ((options_.lists_messages || !options_.uids.empty()) && options_.mailboxes.size() != 1)
    return Error(Errc::kInvalid, "--uid and --messages need exactly one --mailbox");
  std::ranges::sort(options_.uids);
  options_.uids.erase(std::ranges::unique(options_.uids).begin(), options_.uids.end());
  if (IsAccountId(options_.address)) id_ = accounts::AccountOfKey(std::exchange(options_.address, {}));
  if (options_.address.empty()) return {};
  const auto address = mail::Address::Parse(mail::TypedAddress(options_.address), {.utf8 = true});
  if (!address) {
    return Error(Errc::kInvalid, fmt::format("--account \"{}\": {}; write it as alice@example.org",
                                             Printable(options_.address), address.error().message()));
  }
  options_.address = address->CanonicalKey();
  return {};
}

BackupSource::Options AccountCommand::SelectionOf(const backup::ListedRun* run, ProgressBar* bar) const {
  BackupSource::Options options{.run = run,
                                .folder = options_.folder,
                                .address = options_.address,
                                .id = id_,
                                .mailboxes = options_.mailboxes,
                                .mail = options_.mail,
                                .uids = options_.uids,
                                .includes_deleted = options_.includes_deleted};
  options.progress = [bar](std::string_view step, std::uint64_t done, std::uint64_t total) {
    bar->Update(step, step == "segments" ? ProgressUnit::kBytes : ProgressUnit::kThings, done, total);
  };
  return options;
}

AccountCommand::Runs AccountCommand::AllRuns() const {
  Runs all;
  for (const backup::ListedRun& run : runs_->runs()) all.push_back(&run);
  return all;
}

std::vector<RunContents> AccountCommand::ReadRuns(const Runs& runs, const OpenSource& open) const {
  ProgressBar bar(*invocation_, options_.is_quiet);
  return ReadRunContents(SelectionOf(nullptr, &bar), runs, open);
}

int AccountCommand::ListContents(const Runs& listed) const {
  const std::vector<RunContents> runs = ReadRuns(listed, &BackupSource::Open);
  if (invocation_->is_json()) {
    boost::json::array names;
    boost::json::array contents;
    for (const RunContents& run : runs) {
      names.emplace_back(run.run);
      contents.push_back(ToJson(run));
    }
    invocation_->PrintJson({{"runs", std::move(names)}, {"contents", std::move(contents)}});
  } else {
    invocation_->out() << TableOfRuns(runs);
    if (runs.size() == 1 && runs.front().mailboxes) {
      invocation_->out() << '\n' << TableOfMailboxes(*runs.front().mailboxes);
      for (const std::string& name : runs.front().collections) invocation_->out() << Printable(name) << '\n';
    }
  }
  if (std::ranges::any_of(runs, [](const RunContents& run) { return run.mailboxes.has_value(); })) return kExitOk;
  TellOtherHolders();
  return kExitFailed;
}

base::Result<int> AccountCommand::Browse(const backup::ListedRun& run) const {
  TransferNode node([this] { return invocation_->ConnectToNode(); });
  ProgressBar bar(*invocation_, options_.is_quiet);
  ASSIGN_OR_RETURN(const boost::json::object page, options_.lists_accounts
                                                       ? ListRunAccounts(run, options_, node.Open() ? &node : nullptr)
                                                       : ListRunMessages(SelectionOf(&run, &bar), options_));
  bar.Finish();
  if (invocation_->is_json()) return invocation_->PrintJson(page);
  invocation_->out() << (options_.lists_accounts ? TableOfAccounts(page) : TableOfMessages(page));
  return kExitOk;
}

base::Result<int> AccountCommand::RestoreAccount(const backup::ListedRun& run) {
  TransferNode node([this] { return invocation_->ConnectToNode(); });
  RETURN_IF_ERROR(node.Open());
  ProgressBar bar(*invocation_, options_.is_quiet);
  auto source = OpenUnderAnyAddress(&node, SelectionOf(&run, &bar));
  bar.Finish();
  if (!source) return FailWithOtherRuns(&node, run, source.error());
  bool has_undeleted = false;
  const base::Result<RestorePlan> plan = Plan(&node, **source, &has_undeleted);
  if (!plan) return Refuse(plan.error());
  if (const auto config = node::LoadConfig(invocation_->ConfigPath()); config && node::ReadNewVolumeMark(*config)) {
    RETURN_IF_ERROR(node::KeepMarkDespiteAccounts(*config));
    Tell(
        "this node started without its data, so it goes on deferring mail for unknown recipients; to bring back the "
        "whole site, stop it and restore without --account");
  }
  TransferProgress progress(invocation_->terminal().err, StyleFor(*invocation_, options_.is_quiet), &clock_);
  progress.set_step("restoring");
  base::Result<RestoreReport> report =
      AccountRestore(&node, *plan, source->get(), &progress, std::bind_front(&AccountCommand::Tell, this)).Run();
  if (!report) return Refuse(report.error());
  report->account_undeleted = has_undeleted;
  const ShardRestore shards{&node, plan->address, &progress, std::bind_front(&AccountCommand::Tell, this)};
  RETURN_IF_ERROR(shards.Run(**source, &*report));
  if (!report->HasChanges() &&
      report->mail.failed + report->mail.were_there + report->mail.deleted + report->collections.were_there == 0) {
    const std::string where =
        options_.mailboxes.empty() ? "" : fmt::format(" in {}", fmt::join(options_.mailboxes, ", "));
    return FailWithOtherRuns(&node, run,
                             Error(Errc::kNotFound, fmt::format("{} has no mail{}", (*source)->address(), where)));
  }
  return PrintReport(*report, run, plan->address);
}

base::Result<RestorePlan> AccountCommand::Plan(TransferNode* node, const BackupSource& source, bool* has_undeleted) {
  RestorePlan plan{.address = {},
                   .current = {},
                   .may_merge = options_.force,
                   .confirms_erased = options_.confirms_erased,
                   .replaces_objects = options_.replaces_objects};
  ASSIGN_OR_RETURN(plan.current, FindCurrentAccount(node, source));
  if (plan.current.state == AccountFate::kRemoved) {
    ASSIGN_OR_RETURN(const auto undeleted,
                     UndeleteForRestore(node, plan.current.id, std::bind_front(&AccountCommand::Tell, this)));
    *has_undeleted = undeleted.has_value();
    if (undeleted) plan.current = {.state = AccountFate::kPresent, .id = plan.current.id, .address = *undeleted};
  }
  plan.address = plan.current.address;
  if (plan.current.state != AccountFate::kPresent) {
    ASSIGN_OR_RETURN(const NewAddress now, AddressInCurrentDomain(node, source));
    plan.address = now.address;
    const std::string fact =
        std::string(accounts::DomainOf(now.address)) +
        (now.is_domain_unknown ? " may be another domain with the same name, which the damaged backup cannot tell"
                               : " is not the domain of the backup, but another one with the same name");
    // Its administrators may be another tenant's. At another site, domain ids differ for no reason.
    if ((now.is_in_other_domain || now.is_domain_unknown) && plan.current.state != AccountFate::kUnknown &&
        !options_.force)
      return Error(Errc::kExists, fact + "; if its administrators may have this mail, add --force");
    if (now.is_in_other_domain) Tell(Printable(fact));
  }
  const std::string& asked_for = options_.address.empty() ? source.address() : options_.address;
  if (plan.address != asked_for)
    Tell(Printable(fmt::format("{} has been renamed, so its mail goes to {}", asked_for, plan.address)));
  return plan;
}

int AccountCommand::PrintReport(const RestoreReport& report, const backup::ListedRun& run,
                                const std::string& address) const {
  if (invocation_->is_json()) {
    boost::json::object answer = ToJson(report);
    answer["run"] = run.name;
    answer["address"] = admin::JsonText(address);
    answer["warnings"] = admin::JsonTexts(warnings_);
    invocation_->PrintJson(answer);
  } else {
    invocation_->out() << Summary(report, run.name);
    if (!report.HasChanges() && report.mail.failed == 0 && &run != &runs_->runs().front())
      invocation_->Print(
          "mail that was deleted before it may be in an older backup: --list shows them, --run selects one\n");
  }
  return report.mail.failed == 0 ? kExitOk : kExitFailed;
}

// With an address a failure prints no JSON, which scripts may rely on.
base::Result<int> AccountCommand::Refuse(const Error& error) const {
  const bool can_be_overruled = (error.code() == Errc::kExists && !options_.force) ||
                                (error.code() == Errc::kDenied && !options_.confirms_erased);
  if (can_be_overruled && invocation_->is_json() && options_.address.empty()) {
    invocation_->PrintJson({{"error", admin::JsonText(error.message())},
                            {"needs", error.code() == Errc::kExists ? "force" : "confirm_erased"}});
  }
  return Error(error);
}

int AccountCommand::FailWithOtherRuns(TransferNode* node, const backup::ListedRun& run, const Error& error) const {
  invocation_->Warn(
      Printable(fmt::format("posthorn: nothing was restored from backup {}: {}", run.name, error.message())) + "\n");
  if (error.code() != Errc::kNotFound && error.code() != Errc::kCorrupt) return kExitFailed;
  TellOtherHolders();
  Runs others = AllRuns();
  std::erase(others, &run);
  if (others.empty()) return kExitFailed;
  const std::size_t skipped = others.size() - std::min(others.size(), kRunsSearchedMax);
  others.erase(others.begin(), others.begin() + static_cast<std::ptrdiff_t>(skipped));
  invocation_->Warn(fmt::format("searching {} other backups\n", others.size()));
  std::vector<RunContents> found = ReadRuns(others, std::bind_front(&OpenUnderAnyAddress, node));
  std::erase_if(found, [](const RunContents& other) { return !other.mailboxes; });
  const auto is_empty = [](const RunContents& other) { return other.CountMails() == 0; };
  if (!std::ranges::all_of(found, is_empty)) std::erase_if(found, is_empty);
  if (found.empty()) {
    invocation_->Warn("none of them has it\n");
  } else {
    invocation_->Warn(fmt::format("{}add `--run {}` to restore from the newest of these\n", TableOfRuns(found),
                                  Printable(found.back().run)));
  }
  if (skipped > 0) invocation_->Warn(fmt::format("{} older backups were not searched; --list searches all\n", skipped));
  return kExitFailed;
}

void AccountCommand::TellOtherHolders() const {
  if (options_.folder.empty() || options_.address.empty()) return;
  const auto folder = salvage::BackupFolder::OpenToRead(options_.folder);  // That of a whole cluster does not open.
  const std::string holders = folder ? NameOtherHolders(*folder, options_.address) : std::string();
  if (!holders.empty()) invocation_->Warn("posthorn: " + Printable(holders) + "\n");
}

void AccountCommand::Tell(const std::string& sentence) {
  constexpr std::size_t kWarningsMax = 100;
  invocation_->Warn("posthorn: " + sentence + "\n");
  if (warnings_.size() < kWarningsMax) warnings_.push_back(sentence);
}

}  // namespace app
