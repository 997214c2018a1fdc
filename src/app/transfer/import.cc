#include "app/transfer/import.h"

#include <algorithm>
#include <functional>
#include <map>
#include <ranges>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "app/transfer/import_mailbox.h"
#include "mail/shared_names.h"
#include "transfer/special_folders.h"

namespace app {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using transfer::SourceFolder;

namespace {

constexpr std::uint32_t kLostUids = 1u << 20;  // More mail than comes to a mailbox between two backups.

// Topmost first.
std::vector<std::string> MissingParents(const std::vector<SourceFolder>& folders) {
  std::vector<std::string> parents;
  for (const SourceFolder& folder : folders) {
    if (folder.is_view) continue;
    const std::string& name = folder.mailbox;
    for (std::size_t slash = name.find('/'); slash != std::string::npos; slash = name.find('/', slash + 1)) {
      const std::string parent = name.substr(0, slash);
      const bool is_folder = std::ranges::find(folders, parent, &SourceFolder::mailbox) != folders.end();
      if (!is_folder && std::ranges::find(parents, parent) == parents.end()) parents.push_back(parent);
    }
  }
  return parents;
}

std::string NamesOf(const std::vector<SourceFolder>& folders) {
  constexpr std::size_t kNamesMax = 50;
  std::string names;
  for (std::size_t i = 0; i < folders.size() && i < kNamesMax; ++i) {
    names += (i > 0 ? ", " : "") + folders[i].mailbox;
  }
  return names + (folders.size() > kNamesMax ? " and others" : "");
}

const AccountMailbox* FindMailbox(const AccountListing& account, const std::string& name) {
  const auto found = std::ranges::find(account.mailboxes, mail::PersonalFolderName(name),
                                       [](const AccountMailbox& mailbox) { return mailbox.target.name; });
  return found != account.mailboxes.end() ? &*found : nullptr;
}

// Whether an earlier run has brought the folder here with its UIDs.
bool HasItsUidsHere(const AccountListing& account, const SourceFolder& folder) {
  return std::ranges::any_of(account.mailboxes, [&](const AccountMailbox& mailbox) {
    const bool is_its = mailbox.target.name == folder.mailbox || (!folder.use.empty() && mailbox.use == folder.use);
    return is_its && mailbox.target.uid_validity == folder.uid_validity && mailbox.target.uid_next > 1;
  });
}

std::optional<ImportTarget> TargetForDryRun(const AccountListing& account, const SourceFolder& folder) {
  const AccountMailbox* const mailbox = FindMailbox(account, folder.mailbox);
  if (mailbox == nullptr) return std::nullopt;
  return ImportTarget{.id = mailbox->id,
                      .uid_validity = mailbox->target.uid_validity,
                      .uid_next = mailbox->target.uid_next,
                      .keeps_uids = mailbox->target.uid_validity == folder.uid_validity};
}

}  // namespace

json::object ToJson(const ImportReport& report) {
  return {
      {"mailboxes", report.mailboxes},   {"imported", report.imported},         {"bytes", report.bytes},
      {"were_there", report.were_there}, {"deleted", report.deleted},           {"flags_changed", report.flags_changed},
      {"flags_kept", report.flags_kept}, {"new_uids", report.new_uids},         {"sieve_scripts", report.scripts},
      {"failed", report.failed},         {"learned_spam", report.learned.spam}, {"learned_good", report.learned.good}};
}

Result<ImportReport> ImportRun::Run() {
  ASSIGN_OR_RETURN(Folders folders, source_->Folders());
  TellFaults();
  ReportOmitted();
  Result<AccountListing> account = ListAccount(node_, options_.address);
  if (!account && account.error().code() == Errc::kNotFound && options_.is_dry_run) account = AccountListing();
  RETURN_IF_ERROR(account);
  RETURN_IF_ERROR(Place(*account, &folders));
  if (options_.teaches_filter && !restores_ && !options_.is_dry_run) lessons_.emplace(*account, folders);
  ASSIGN_OR_RETURN(Prepared prepared, PrepareAll(*account, std::move(folders)));
  for (auto& [folder, target] : prepared) RETURN_IF_ERROR(ImportFolder(folder, std::move(target)));
  if (!account->mailboxes.empty()) RETURN_IF_ERROR(CountMailsHere());
  if (lessons_) TeachFilter();
  progress_->Finish();
  return report_;
}

Result<> ImportRun::Place(const AccountListing& account, Folders* folders) {
  const bool is_backup =
      options_.is_own_backup || (!account.export_id.empty() && source_->ExportId() == account.export_id);
  if (is_backup) options_.is_backup = true;
  restores_ = is_backup || options_.brings_deleted;
  SeparateUidValidities(account, folders);
  if (options_.is_live && std::ranges::any_of(*folders, std::bind_front(HasItsUidsHere, std::cref(account))))
    options_.new_uids = true;
  sorter_.emplace(node_, source_, restores_, is_backup);
  if (restores_) RETURN_IF_ERROR(sorter_->Compare(account, *folders));
  RETURN_IF_ERROR(KeepChosen(folders));
  if (is_backup) {
    FollowRenames(account, folders);
    return {};
  }
  for (const std::string& note : AdoptSpecialFolders(MailboxesOf(account), options_.new_uids, folders)) Tell(note);
  return {};
}

// RFC 3501 lets two folders have the same UIDVALIDITY. Here it names one mailbox of an account, also in its access
// rights, so only one of them keeps it. A view keeps none: later runs add mail to it with lower UIDs.
void ImportRun::SeparateUidValidities(const AccountListing& account, Folders* folders) {
  std::map<std::uint32_t, std::vector<SourceFolder*>> by_value;
  for (SourceFolder& folder : *folders) {
    if (folder.is_view) folder.uid_validity = 0;
    if (folder.uid_validity != 0) by_value[folder.uid_validity].push_back(&folder);
  }
  for (auto& [value, equal] : by_value) {
    std::ranges::sort(equal, {}, [&](const SourceFolder* folder) {
      return std::tuple(!HasItsUidsHere(account, *folder), folder->mailbox != "INBOX",
                        std::string_view(folder->mailbox));
    });
    for (SourceFolder* const folder : equal | std::views::drop(1)) {
      Tell(fmt::format("the folder \"{}\" gets new UIDs, because \"{}\" has the same UIDVALIDITY", folder->mailbox,
                       equal.front()->mailbox));
      folder->uid_validity = 0;
    }
  }
}

void ImportRun::ReportOmitted() {
  if (!options_.mailboxes.empty()) return;
  for (const transfer::OmittedFolder& folder : source_->omitted()) {
    const transfer::FolderReport& report = report_.folders.emplace_back(folder.report);
    if (!report.trouble.empty())
      Failed(fmt::format("{}: {}; its mail is left out", report.source_name, report.trouble));
  }
}

Result<> ImportRun::CountMailsHere() {
  ASSIGN_OR_RETURN(const AccountListing account, ListAccount(node_, options_.address));
  for (transfer::FolderReport& folder : report_.folders) {
    if (const AccountMailbox* const mailbox = FindMailbox(account, folder.mailbox))
      folder.mails_here = mailbox->messages;
  }
  return {};
}

// All mail is in by now, so a failure here is not one of the import.
void ImportRun::TeachFilter() {
  const Result<> taught = lessons_->Teach(node_, options_.address, progress_, &report_.learned);
  if (taught) return;
  Tell(fmt::format("the filter could not finish learning from this import; `posthorn filter learn` trains it: {}",
                   taught.error().message()));
}

// A mailbox keeps its UIDVALIDITY when it is renamed.
void ImportRun::FollowRenames(const AccountListing& account, std::vector<SourceFolder>* folders) {
  for (SourceFolder& folder : *folders) {
    for (const AccountMailbox& mailbox : account.mailboxes) {
      const bool is_renamed =
          folder.uid_validity == mailbox.target.uid_validity && folder.mailbox != mailbox.target.name;
      if (!is_renamed) continue;
      Tell(fmt::format("the mailbox \"{}\" is called \"{}\" now", folder.mailbox, mailbox.target.name));
      folder.mailbox = mailbox.target.name;
      break;
    }
  }
}

// Each UIDVALIDITY must be above all that the account has used, those of mailboxes just made too: so they are made in
// ascending order, and before any mail. Those that have none take what is left. Parents that the source does not have
// take numbers too: they are made where there is a gap.
Result<ImportRun::Prepared> ImportRun::PrepareAll(const AccountListing& account, Folders folders) {
  std::uint32_t used = 0;
  for (const AccountMailbox& mailbox : account.mailboxes) used = std::max(used, mailbox.target.uid_validity);
  std::vector<std::string> parents = MissingParents(folders);
  std::ranges::sort(folders, {}, [](const SourceFolder& folder) {
    return std::tuple(folder.is_view, folder.uid_validity == 0, folder.uid_validity, std::string_view(folder.mailbox));
  });
  Prepared prepared;
  for (const SourceFolder& folder : folders) {
    if (options_.is_dry_run || folder.is_view) {
      prepared.emplace_back(folder, options_.is_dry_run ? TargetForDryRun(account, folder) : std::nullopt);
      continue;
    }
    while (!parents.empty() && used + 1 < folder.uid_validity) {
      SourceFolder parent;
      parent.mailbox = parents.front();
      parents.erase(parents.begin());
      ASSIGN_OR_RETURN(const Target made, Prepare(parent));
      used = std::max(used, made.uid_validity);
    }
    auto target = Prepare(folder);
    if (!target && target.error().code() == Errc::kInvalid) {  // Its name cannot be one here.
      Failed(target.error().message() + "; its mail is left out");
      report_.folders.push_back({.source_name = folder.name, .trouble = target.error().message()});
      continue;
    }
    RETURN_IF_ERROR(target);
    if (mail::LooksShared(folder.mailbox))
      Tell(fmt::format("the folder \"{}\" is called \"{}\" here", folder.mailbox,
                       mail::PersonalFolderName(folder.mailbox)));
    used = std::max(used, target->uid_validity);
    prepared.emplace_back(folder, *std::move(target));
  }
  return prepared;
}

Result<> ImportRun::KeepChosen(std::vector<SourceFolder>* folders) const {
  if (options_.mailboxes.empty()) return {};
  for (const std::string& name : options_.mailboxes) {
    if (std::ranges::find(*folders, name, &SourceFolder::mailbox) == folders->end()) {
      return Error(Errc::kNotFound, fmt::format("the source has no mailbox {}; it has: {}", name, NamesOf(*folders)));
    }
  }
  std::erase_if(*folders, [&](const SourceFolder& folder) {
    return std::ranges::find(options_.mailboxes, folder.mailbox) == options_.mailboxes.end();
  });
  return {};
}

bool ImportRun::SkipsLostUids() const {
  return options_.skips_lost_uids || (!source_->ExportId().empty() && !restores_ && !options_.more_follows);
}

Result<ImportRun::Target> ImportRun::Prepare(const SourceFolder& folder) {
  json::object request{{"address", options_.address}, {"mailbox", folder.mailbox}};
  if (folder.uid_validity != 0) request["uid_validity"] = folder.uid_validity;
  if (folder.subscribed) request["subscribed"] = true;
  if (SkipsLostUids()) request["skips_lost_uids"] = true;
  auto answer = node_->Call("mailbox.prepare", request);
  if (!answer) return std::move(answer).error().In(folder.mailbox);
  Target target{.id = TextOf(*answer, "id"),
                .uid_validity = static_cast<std::uint32_t>(NumberOf(*answer, "uid_validity")),
                .uid_next = static_cast<std::uint32_t>(NumberOf(*answer, "uid_next")),
                .keeps_uids = folder.uid_validity != 0 && FlagOf(*answer, "uids_kept")};
  options_.message_bytes_max = NumberOf(*answer, "message_bytes_max");
  if (folder.uid_validity != 0 && !target.keeps_uids && !options_.new_uids && !restores_) {
    return Error(Errc::kExists,
                 fmt::format("{}; import into a new account, or give --new-uids: IMAP clients then fetch the mailbox "
                             "again, POP3 clients do not",
                             TextOf(*answer, "why")));
  }
  return target;
}

Result<> ImportRun::ImportFolder(const SourceFolder& folder, std::optional<Target> target) {
  transfer::FolderReport report{
      .source_name = folder.name, .mailbox = mail::PersonalFolderName(folder.mailbox), .is_view = folder.is_view};
  Mailbox mailbox(this, &folder, std::move(target));
  transfer::MailMatches matches;
  NodeAccount account(node_, options_.address);
  progress_->Begin(folder.mailbox, {});
  Result<> copied =
      transfer::FolderCopy({.source = source_,
                            .folder = &folder,
                            .target = &mailbox,
                            .account = &account,
                            .report = &report,
                            .matches = &matches},
                           {.is_dry_run = options_.is_dry_run, .mail_bytes_max = options_.message_bytes_max})
          .Run(0);
  TellFaults();
  if (!copied && (mailbox.has_failed() || transfer::IsOfConnection(copied.error()))) return copied;
  if (!copied) report.trouble = copied.error().message();
  if (!report.trouble.empty()) Failed(fmt::format("{}: {}", folder.mailbox, report.trouble));
  if (copied) report_.mailboxes += 1;
  if (options_.is_dry_run) {
    report_.imported += report.source.mails;
    report_.bytes += report.source.bytes;
  }
  report_.folders.push_back(std::move(report));
  return copied && !options_.is_dry_run && mailbox.target() ? ReserveUids(folder, *mailbox.target()) : Result<>();
}

Result<> ImportRun::ReserveUids(const SourceFolder& folder, const Target& target) {
  if (!target.keeps_uids || folder.uid_next == 0) return {};
  // UIDs of mail that is gone there must not be given to other mail here: neither of what was deleted, nor of what came
  // after a backup was made and was lost with the node. Once: not when a later run finds them left out.
  const std::uint32_t lost = SkipsLostUids() && target.uid_next <= folder.uid_next ? kLostUids : 0;
  auto raised = node_->Call("mailbox.prepare", {{"address", options_.address},
                                                {"mailbox", folder.mailbox},
                                                {"uid_validity", folder.uid_validity},
                                                {"uid_next", std::uint64_t{folder.uid_next} + lost}});
  if (!raised) return std::move(raised).error().In(folder.mailbox);
  return {};
}

void ImportRun::TellFaults() {
  for (const std::string& fault : source_->TakeFaults()) Failed(fault);
  for (const std::string& note : source_->TakeNotes()) Tell(note);
}

void ImportRun::Tell(const std::string& sentence) {
  progress_->Finish();
  tell_(Printable(sentence));
}

void ImportRun::Failed(const std::string& sentence) {
  report_.failed += 1;
  Tell(sentence);
}

}  // namespace app
