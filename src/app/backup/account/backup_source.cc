#include "app/backup/account/backup_source.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/archive/shards.h"
#include "accounts/role.h"
#include "admin/commands/mailbox_json.h"
#include "app/program_clock.h"
#include "backup/account/run_account_reader.h"
#include "base/clock.h"
#include "mail/address/archive_shard.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "mail/header/header.h"
#include "salvage/mail_json.h"
#include "store/names.h"
#include "transfer/special_folders.h"

namespace app {

using base::Errc;
using base::Error;
using base::Result;
using transfer::SourceFolder;
using transfer::SourceMail;

namespace {

// The count comes from the backup, which may be forged.
constexpr std::uint32_t kReservedMessagesMax = 1u << 20;

bool IsAtOrBelow(std::string_view name, std::string_view parent) {
  return name == parent || store::IsBelow(name, parent);
}

std::string ListOfMailboxes(const std::vector<store::Mailbox>& mailboxes) {
  constexpr std::size_t kNamesMax = 20;
  std::vector<std::string_view> names;
  for (const store::Mailbox& mailbox : mailboxes) {
    if (mailbox.exists) names.push_back(mailbox.name);
  }
  const std::size_t more = names.size() - std::min(names.size(), kNamesMax);
  names.resize(names.size() - more);
  return fmt::format("{}{}", fmt::join(names, ", "), more > 0 ? fmt::format(" and {} more", more) : "");
}

std::string_view WithoutAngleBrackets(std::string_view id) {
  return id.starts_with('<') && id.ends_with('>') ? id.substr(1, id.size() - 2) : id;
}

// An import goes on after any other error, and would wait for the target again with each message.
Error AsErrorOfSource(const Error& error) {
  return error.code() == Errc::kCorrupt ? error : Error(Errc::kClosed, error.message());
}

}  // namespace

Result<BackupSource::Opened> BackupSource::OpenAccount(const Options& options) {
  const backup::ListedRun& run = *options.run;
  Opened opened;
  if (run.is_segments()) {
    if (options.address.empty())
      return Error(Errc::kNotFound, "in a backup of an older release, an account is found only by its address");
    ASSIGN_OR_RETURN(opened.reader,
                     SegmentAccountReader::Open(options.folder, run.name, options.address, options.progress));
    return opened;
  }
  if (options.accounts == nullptr) {
    ASSIGN_OR_RETURN(opened.run, backup::RunAccounts::Open(run.repository, run.stored, ProgramClock().WallNow()));
  }
  backup::RunAccounts* const accounts = opened.run ? opened.run.get() : options.accounts;
  ASSIGN_OR_RETURN(const store::AccountId id, options.address.empty() ? options.id : accounts->Find(options.address));
  ASSIGN_OR_RETURN(opened.reader, backup::RunAccountReader::Open(accounts, id));
  if (options.includes_deleted) RETURN_IF_ERROR(opened.reader->IncludeDeleted());
  return opened;
}

Result<std::unique_ptr<BackupSource>> BackupSource::Open(Options options) {
  auto source = std::unique_ptr<BackupSource>(new BackupSource(std::move(options)));
  ASSIGN_OR_RETURN(source->opened_, OpenAccount(source->options_));
  Result<> selected = source->Select();
  // Not at once: a client that moves a message may copy and delete it, and then it would come back twice.
  const bool may_be_deleted = source->selects_single_mails() && !source->options_.includes_deleted;
  if (!selected && selected.error().code() == Errc::kNotFound && may_be_deleted) {
    RETURN_IF_ERROR(source->reader().IncludeDeleted());
    selected = source->Select();
  }
  RETURN_IF_ERROR(selected);
  return source;
}

// Each spread archive has the mark, which spares other accounts a pass over the site table.
Result<std::vector<std::string>> BackupSource::ShardAddresses() const {
  using accounts::ArchiveShards;
  const bool is_archive =
      std::ranges::count(account().values.values, accounts::ArchiveMark::kName, &store::AccountValue::name) > 0;
  if (!is_archive || !options_.uids.empty()) return std::vector<std::string>();
  const auto& rows = reader().ReadSettings().site_rows;
  if (!rows) return Error(rows.error());
  const std::string name = std::string(ArchiveShards::kName) + accounts::KeyOf(account().id);
  const auto row = std::ranges::find(*rows, name, &store::AccountValue::name);
  if (row == rows->end()) return std::vector<std::string>();
  ASSIGN_OR_RETURN(const auto shards, store::DecodeValue<ArchiveShards>(*row));
  return shards.record.ShardAddresses();
}

Result<std::unique_ptr<BackupSource>> BackupSource::OpenShard(std::string address) const {
  Options options = options_;
  options.address = std::move(address);
  if (opened_.run) options.accounts = opened_.run.get();
  return Open(std::move(options));
}

Result<> BackupSource::Select() {
  ASSIGN_OR_RETURN(const std::vector<std::string> names, FindNamedMailboxes());
  for (const store::Mailbox& mailbox : account().mailboxes) {
    const auto contains_it = [&](const std::string& name) {
      return options_.uids.empty() ? IsAtOrBelow(mailbox.name, name) : mailbox.name == name;
    };
    const bool is_selected = names.empty() || std::ranges::any_of(names, contains_it);
    if (mailbox.exists && (is_selected || !selects_single_mails())) RETURN_IF_ERROR(ListMessages(mailbox, is_selected));
  }
  // The message may be in a shard.
  if (!selected_.empty() || !ShardAddresses().value_or(std::vector<std::string>()).empty()) return {};
  const std::vector<std::string> faults = TakeFaults();
  const std::string wanted =
      options_.uids.empty() ? options_.mail : fmt::format("with UID {}", fmt::join(options_.uids, ", "));
  return Error(faults.empty() ? Errc::kNotFound : Errc::kCorrupt,
               fmt::format("there is no mail {} of {}{}{}", wanted, address(),
                           names.empty() ? "" : fmt::format(" in {}", fmt::join(names, ", ")),
                           faults.empty() ? "" : ", unless it is among the damaged: " + faults.front()));
}

Result<> BackupSource::ListMessages(const store::Mailbox& mailbox, bool is_selected) {
  const std::string id(WithoutAngleBrackets(options_.mail));
  const auto sought = id.empty() ? std::vector<std::string>() : std::vector{id, "<" + id + ">"};
  std::vector<Message> messages;
  if (!selects_single_mails()) messages.reserve(std::min(mailbox.messages, kReservedMessagesMax));
  RETURN_IF_ERROR(reader().VisitMessages(mailbox, sought, [&](Message message) {
    // Deleted mail without a UID has a number in its place, which only a listing with --deleted has shown.
    const bool may_be_named = message.mailbox != 0 || options_.includes_deleted;
    if (options_.uids.empty() || (may_be_named && std::ranges::count(options_.uids, message.uid) > 0))
      messages.push_back(std::move(message));
  }));
  // Damage in a folder that nobody has asked for is no failure. That of the account is told with its first folder.
  for (const std::string& damage : reader().TakeDamage()) {
    if (!is_selected && !messages_.empty()) continue;
    AddFault(fmt::format("{} is damaged in backup {}: {}; restore from another backup as well", address(), run().name,
                         damage));
  }
  if (!id.empty()) {
    for (Message& candidate : std::exchange(messages, {})) {
      ASSIGN_OR_RETURN(const bool is_wanted, HasWantedId(candidate));
      if (is_wanted) messages.push_back(std::move(candidate));
    }
  }
  if (messages.empty() && selects_single_mails()) return {};
  Selected selected{.mailbox = mailbox.name, .mails = messages.size()};
  for (const Message& message : messages) selected.bytes += message.size_bytes;
  if (is_selected && selected.mails < options_.uids.size())
    AddFault(fmt::format("{} of the UIDs are not in {}", options_.uids.size() - selected.mails, mailbox.name));
  messages_.emplace(mailbox.name, std::move(messages));
  if (is_selected) selected_.push_back(std::move(selected));
  return {};
}

bool BackupSource::IsSelected(const std::string& mailbox) const {
  return std::ranges::binary_search(selected_, mailbox, {}, &Selected::mailbox);
}

std::string BackupSource::DescribeSelection() const {
  constexpr std::size_t kBytesMax = 200;
  std::string text = fmt::format("{}", fmt::join(options_.mailboxes, ", "));
  if (!options_.uids.empty()) text += fmt::format(" UID {}", fmt::join(options_.uids, ", "));
  if (options_.includes_deleted) text += " with deleted mail";
  return std::string(mail::Trim(fmt::format("{} {}", text, options_.mail))).substr(0, kBytesMax);
}

Result<std::vector<std::string>> BackupSource::FindNamedMailboxes() const {
  const std::vector<store::Mailbox>& mailboxes = account().mailboxes;
  std::vector<std::string> names;
  for (const std::string& typed : options_.mailboxes) {
    ASSIGN_OR_RETURN(std::string name, store::CanonicalMailboxName(typed, UINT32_MAX));
    const auto is_meant = [&name](const store::Mailbox& mailbox) {
      return mailbox.exists && IsAtOrBelow(mailbox.name, name);
    };
    // A shard lacks the folders that were created in its archive.
    if (std::ranges::none_of(mailboxes, is_meant) && !mail::IsShardAddress(address())) {
      return Error(Errc::kNotFound,
                   fmt::format("there is no mailbox {}; the account has {}", name, ListOfMailboxes(mailboxes)));
    }
    names.push_back(std::move(name));
  }
  return names;
}

Result<std::vector<SourceFolder>> BackupSource::Folders() {
  std::vector<SourceFolder> folders;
  for (const store::Mailbox& mailbox : account().mailboxes) {
    if (!messages_.contains(mailbox.name)) continue;
    folders.push_back({.mailbox = mailbox.name,
                       .place = mailbox.name,
                       .uid_validity = mailbox.uid_validity,
                       .uid_next = mailbox.uid_next,
                       .subscribed = mailbox.subscribed,
                       .use = std::string(transfer::NameOfUse(mailbox.use))});
  }
  return folders;
}

Result<std::vector<SourceMail>> BackupSource::Mails(const SourceFolder& folder) {
  const std::string export_id = ExportId();
  std::vector<SourceMail> mails;
  // By its place: an import gives the folder the name that its mailbox has now.
  for (const Message& message : messages_.at(folder.place)) {
    SourceMail mail;
    mail.uid = message.mailbox == 0 ? 0 : message.uid;
    mail.uidl = message.uidl;
    if (mail.uidl.empty() && mail.uid != 0 && folder.place == store::kInbox) {
      mail.uidl = uidl_format_.Format(message.uid_validity, message.uid);
    }
    mail.flags = salvage::FlagNames(message.flags.system, message.flags.keywords);
    mail.date_us = base::MicrosOf(message.internal_date);
    mail.size_bytes = message.size_bytes;
    mail.origin = mail::DigestOf(fmt::format("backup {} {} {}", export_id, message.mailbox, message.uid));
    mail.place = fmt::format("UID {} in {}", message.uid, message.mailbox_name);
    mail.offset = mails.size();
    mails.push_back(std::move(mail));
  }
  return mails;
}

Result<> BackupSource::Announce(const SourceFolder& folder, const std::vector<const SourceMail*>& mails) {
  const std::vector<Message>& all = messages_.at(folder.place);
  std::vector<const Message*> messages;
  for (const SourceMail* const mail : mails) messages.push_back(&all[mail->offset]);
  const Result<> read = ReadAhead(messages);
  return read ? read : AsErrorOfSource(read.error());
}

// Many batches would each read much of the body table. So the second one looks up all selected messages.
Result<> BackupSource::ReadAhead(const std::vector<const Message*>& messages) {
  if (++batches_read_ == 2) {
    std::vector<const Message*> all;
    for (const Selected& selected : selected_) {
      for (const Message& message : messages_.at(selected.mailbox)) all.push_back(&message);
    }
    RETURN_IF_ERROR(reader().Locate(all));
  }
  return reader().ReadAhead(messages, backup::AccountReader::kWhole);
}

Result<std::string> BackupSource::Read(const SourceFolder& folder, const SourceMail& mail, std::uint64_t bytes_max) {
  if (mail.size_bytes > bytes_max) {
    return Error(Errc::kInvalid,
                 fmt::format("{} has {} bytes, more than the node accepts", mail.place, mail.size_bytes));
  }
  Result<std::string> bytes = reader().Read(messages_.at(folder.place)[mail.offset], backup::AccountReader::kWhole);
  if (!bytes && !run().is_segments()) return AsErrorOfSource(bytes.error());
  return bytes;
}

std::string BackupSource::ExportId() const {
  return admin::ExportIdOf(reader().SiteId(), account().id);
}

Result<bool> BackupSource::HasWantedId(const Message& message) {
  auto text = reader().Read(message, kSavedHeaderBytesMax);
  if (!text && text.error().code() != Errc::kCorrupt) return std::move(text).error();
  if (!text) {
    AddFault(text.error().message());
    return false;
  }
  text->resize(mail::HeaderSize(*text));
  const auto id = mail::FindHeader(*text, "Message-ID");
  const std::string_view wanted = WithoutAngleBrackets(options_.mail);
  if (id.has_value() && mail::Trim(mail::Unfold(*id)) == fmt::format("<{}>", wanted)) return true;
  // The id under which the node took it stands in its own trace field, the first of the mail.
  const auto received = mail::FindHeader(*text, "Received");
  return received.has_value() && mail::Unfold(*received).contains(fmt::format(" id {}", wanted));
}

}  // namespace app
