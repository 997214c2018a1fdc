#include "app/transfer/export.h"

#include <algorithm>
#include <future>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "pop3/proto/uidl_format.h"
#include "transfer/mail_source.h"

namespace app {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using pop3::UidlFormat;
using transfer::TargetMail;
using transfer::TargetMailbox;

json::object ToJson(const ExportReport& report) {
  return {{"mailboxes", report.mailboxes},
          {"exported", report.exported},
          {"bytes", report.bytes},
          {"were_there", report.were_there},
          {"failed", report.failed}};
}

Result<> AddShardFolders(TransferNode* node, AccountListing* account, ExportOptions* options) {
  ASSIGN_OR_RETURN(const json::object answer, node->Call("user.archive_shards", {{"address", options->address}}));
  const std::vector<std::string> shards = TextsOf(answer, "shards");
  std::set<std::string> own_names;
  for (const AccountMailbox& folder : account->mailboxes) own_names.insert(folder.target.name);
  for (std::size_t index = 0; index < shards.size(); ++index) {
    Result<AccountListing> shard = ListAccount(node, shards[index]);
    if (!shard && shard.error().code() == Errc::kNotFound) {
      return Error(Errc::kNotFound,
                   fmt::format("{0} lacks a shard; run `posthorn user spread-archive {0}`", options->address));
    }
    RETURN_IF_ERROR(shard);
    for (AccountMailbox& folder : shard->mailboxes) {
      if (folder.target.uid_next == 1) continue;
      const bool is_selected = std::ranges::count(options->mailboxes, folder.target.name) > 0;
      folder.target.name += fmt::format("/shard-{}", index);
      // An earlier export may have been imported into the archive.
      while (own_names.contains(folder.target.name)) folder.target.name += "-new";
      if (is_selected) options->mailboxes.push_back(folder.target.name);
      account->mailboxes.push_back(std::move(folder));
    }
  }
  return {};
}

Result<ExportReport> ExportRun::Run() {
  RETURN_IF_ERROR(KeepChosen());
  for (AccountMailbox& mailbox : account_.mailboxes) {
    auto mails = ListMails(node_, mailbox.id);
    if (!mails && mails.error().code() == Errc::kNotFound) continue;  // Deleted meanwhile.
    RETURN_IF_ERROR(mails);
    mailbox.target.mails = *std::move(mails);
    if (!mailbox.target.mails.empty()) {  // Some may have come since the account was listed.
      mailbox.target.uid_next = std::max(mailbox.target.uid_next, mailbox.target.mails.back().uid + 1);
    }
    AddUidls(&mailbox.target);
    RETURN_IF_ERROR(Export(mailbox));
    mailbox.target.mails = {};
  }
  progress_->Finish();
  RETURN_IF_ERROR(target_->Finish());
  return report_;
}

Result<> ExportRun::KeepChosen() {
  std::vector<AccountMailbox>& mailboxes = account_.mailboxes;
  const auto is_wanted = [&](const AccountMailbox& mailbox) {
    return options_.mailboxes.empty() ||
           std::ranges::find(options_.mailboxes, mailbox.target.name) != options_.mailboxes.end();
  };
  for (const std::string& name : options_.mailboxes) {
    const auto is_called = [&](const AccountMailbox& mailbox) { return mailbox.target.name == name; };
    if (std::ranges::none_of(mailboxes, is_called)) {
      return Error(Errc::kNotFound, fmt::format("{} has no mailbox {}", options_.address, name));
    }
  }
  std::erase_if(mailboxes, [&](const AccountMailbox& mailbox) { return !is_wanted(mailbox); });
  return {};
}

void ExportRun::AddUidls(TargetMailbox* mailbox) const {
  // Other servers make Dovecot's usual UIDLs of the UIDs themselves.
  const auto format = UidlFormat::Parse(account_.uidl_format);
  if (mailbox->name != "INBOX" || account_.uidl_format == UidlFormat::kDefault || !format) return;
  for (TargetMail& mail : mailbox->mails) {
    if (mail.uidl.empty()) mail.uidl = format->Format(mailbox->uid_validity, mail.uid);
  }
}

Result<> ExportRun::Export(const AccountMailbox& mailbox) {
  if (auto begun = target_->Begin(mailbox.target); !begun) {
    if (begun.error().code() != Errc::kInvalid) return begun;
    Failed(fmt::format("{}: {}", mailbox.target.name, begun.error().message()));
    return {};
  }
  report_.mailboxes += 1;
  TransferAmount total{.mails = mailbox.target.mails.size()};
  for (const TargetMail& mail : mailbox.target.mails) total.bytes += mail.size_bytes;
  progress_->Begin(mailbox.target.name, total);
  RETURN_IF_ERROR(ExportMails(mailbox));
  RETURN_IF_ERROR(target_->End());
  for (const std::string& fault : target_->TakeFaults()) Failed(fault);
  return {};
}

Result<> ExportRun::ExportMails(const AccountMailbox& mailbox) {
  std::size_t at = 0;
  ASSIGN_OR_RETURN(Group group, NextGroup(mailbox.target.mails, &at));
  if (group.empty()) return {};
  // Nobody else uses the node meanwhile: what is being read has come before anything else is asked for.
  const auto begin_reading = [&](const Group& mails) {
    return std::async(std::launch::async, [this, &mailbox, mails] { return ReadSmallMails(node_, mailbox.id, mails); });
  };
  for (auto reading = begin_reading(group); !group.empty();) {
    Result<ReadMails> read = reading.get();
    // Some are read one by one: then the node is not free for those behind them.
    const bool is_whole = read && read->size() == group.size();
    ASSIGN_OR_RETURN(Group next, NextGroup(mailbox.target.mails, &at));
    if (is_whole && !next.empty()) reading = begin_reading(next);
    RETURN_IF_ERROR(Write(mailbox, group, std::move(read)));
    if (!is_whole && !next.empty()) reading = begin_reading(next);
    group = std::move(next);
  }
  return {};
}

// The next mails that an earlier run has not written.
Result<ExportRun::Group> ExportRun::NextGroup(const std::vector<TargetMail>& mails, std::size_t* at) {
  constexpr std::size_t kMailsMax = 256;
  constexpr std::uint64_t kBytesMax = 240u << 10;            // What the node gives in one answer.
  constexpr std::uint64_t kBatchedMailBytesMax = 60u << 10;  // A larger one is read alone.
  Group group;
  std::uint64_t bytes = 0;
  while (*at < mails.size() && group.size() < kMailsMax && bytes <= kBytesMax) {
    const TargetMail& mail = mails[*at];
    const std::uint64_t more = mail.size_bytes > kBatchedMailBytesMax ? kBytesMax + 1 : mail.size_bytes;
    if (!group.empty() && bytes + more > kBytesMax) break;
    ++*at;
    ASSIGN_OR_RETURN(const bool is_needed, target_->NeedsMail(mail));
    if (is_needed) {
      bytes += more;
      group.push_back(&mail);
    } else {
      report_.were_there += 1;
      progress_->Add({.mails = 1, .bytes = mail.size_bytes});
    }
  }
  return group;
}

Result<> ExportRun::Write(const AccountMailbox& mailbox, const Group& group, Result<ReadMails> read) {
  // If the group could not be read, each mail is read alone.
  if (!read && transfer::IsOfConnection(read.error())) return std::move(read).error();
  for (const TargetMail* mail : group) {
    std::string* text = nullptr;
    if (read) {
      const auto found = read->find(mail->uid);
      if (found != read->end()) text = &found->second;
    }
    RETURN_IF_ERROR(WriteMail(mailbox, *mail, text));
    progress_->Add({.mails = 1, .bytes = mail->size_bytes});
  }
  return {};
}

Result<> ExportRun::WriteMail(const AccountMailbox& mailbox, const TargetMail& mail, std::string* read) {
  const auto bytes = read != nullptr ? Result<std::string>(std::move(*read)) : ReadMail(node_, mailbox.id, mail);
  if (bytes) {
    RETURN_IF_ERROR(target_->Add(mail, *bytes));
    report_.exported += 1;
    report_.bytes += bytes->size();
    return {};
  }
  if (transfer::IsOfConnection(bytes.error())) return Error(bytes.error());
  // Not found: expunged since.
  if (bytes.error().code() != Errc::kNotFound) {
    Failed(fmt::format("{}, UID {}: {}", mailbox.target.name, mail.uid, bytes.error().message()));
  }
  return {};
}

void ExportRun::Failed(const std::string& sentence) {
  report_.failed += 1;
  progress_->Finish();
  tell_(Printable(sentence));
}

}  // namespace app
