#include "app/transfer/readpst_mending.h"

#include <algorithm>
#include <string_view>
#include <tuple>

#include <fmt/format.h>

#include "base/text.h"
#include "mail/digest.h"
#include "transfer/readpst_output.h"
#include "transfer/text_pieces.h"

namespace app {

using base::Errc;
using base::Result;

namespace {

constexpr std::string_view kMendedField = "X-Posthorn-Mended: ";

// Equal mails in two folders have the same origin.
std::string MendingMarkOf(const transfer::SourceFolder& folder, const transfer::SourceMail& mail) {
  return mail::HexDigestOf(transfer::HexOf(mail.origin) + folder.name);
}

// readpst carried no flag but \Seen, so the account knows that one better, and lacks the others.
std::vector<std::string> FlagsOfMendedMail(const std::vector<std::string>& here,
                                           const std::vector<std::string>& there) {
  std::set<std::string> flags(there.begin(), there.end());
  flags.erase("\\Seen");
  flags.insert(here.begin(), here.end());
  return {flags.begin(), flags.end()};
}

}  // namespace

Result<std::vector<std::string>> ReadpstMending::Run(const std::string& address, const std::vector<Folder>& folders) {
  RETURN_IF_ERROR(Scan(address));
  if (old_mails_.empty()) return refusals_;
  ASSIGN_OR_RETURN(const std::vector<NewMail> mails, ListNewMails(folders));
  // The sent and the received copy of a mail have the same keys, so each first gets the one in its own folder.
  for (const bool may_have_moved : {false, true}) {
    for (const NewMail& mail : mails) {
      if (!marks_now_.contains(mail.mark)) RETURN_IF_ERROR(ReplaceOne(mail, may_have_moved));
    }
  }
  return refusals_;
}

bool ReadpstMending::Take(const transfer::SourceFolder& folder, const transfer::SourceMail& mail) {
  const std::string mark = MendingMarkOf(folder, mail);
  if (marks_now_.contains(mark)) return true;
  if (!marks_before_.contains(mark)) return false;
  report_->were_there += 1;
  return true;
}

Result<> ReadpstMending::Scan(const std::string& address) {
  ASSIGN_OR_RETURN(const AccountListing account, ListAccount(node_, address));
  for (const AccountMailbox& mailbox : account.mailboxes) {
    ASSIGN_OR_RETURN(std::vector<transfer::TargetMail> mails, ListMails(node_, mailbox.id));
    for (transfer::TargetMail& mail : mails) {
      const Result<std::string> beginning = ReadPieceOfMail(node_, mailbox.id, mail.uid, 0);
      if (!beginning && (beginning.error().code() == Errc::kNotFound || beginning.error().code() == Errc::kCorrupt))
        continue;
      RETURN_IF_ERROR(beginning);
      if (std::string_view text = *beginning; base::TakePrefix(&text, kMendedField)) {
        marks_before_.emplace(base::TakeUntil(&text, '\r'));
      } else if (transfer::IsFromReadpst(text)) {
        old_mails_.emplace(transfer::KeysOfOutlookMail(text).front(), OldMail{mailbox.id, std::move(mail)});
      }
    }
  }
  return {};
}

Result<std::vector<ReadpstMending::NewMail>> ReadpstMending::ListNewMails(const std::vector<Folder>& folders) {
  std::vector<NewMail> mails;
  for (const Folder& folder : folders) {
    ASSIGN_OR_RETURN(std::vector<transfer::SourceMail> listed, source_->Mails(*folder.source));
    transfer::LeaveOutForeignFlags(&listed);
    for (const transfer::SourceMail& mail : listed) {
      ASSIGN_OR_RETURN(const std::string bytes, source_->Read(*folder.source, mail, UINT64_MAX));
      mails.push_back({&folder, mail, MendingMarkOf(*folder.source, mail), transfer::KeysOfOutlookMail(bytes)});
    }
  }
  // All of it is told again when the folders are imported.
  (void)source_->TakeFaults();
  (void)source_->TakeNotes();
  // Of two equal mails, the one that an interrupted run has not reached gets the old mail that is left.
  std::ranges::sort(mails, {}, [this](const NewMail& mail) {
    return std::tuple(marks_before_.contains(mail.mark), mail.mail.date_us, mail.mail.offset);
  });
  return mails;
}

Result<> ReadpstMending::ReplaceOne(const NewMail& mail, bool may_have_moved) {
  for (const transfer::Origin& key : mail.keys) {
    const auto [begin, end] = old_mails_.equal_range(key);
    const auto found = std::find_if(begin, end, [&](const auto& entry) {
      return may_have_moved || entry.second.mailbox_id == mail.folder->mailbox_id;
    });
    if (found == end) continue;
    marks_now_.insert(mail.mark);
    return Replace(old_mails_.extract(found).mapped(), mail);
  }
  return {};
}

Result<> ReadpstMending::Replace(const OldMail& old, const NewMail& mail) {
  ASSIGN_OR_RETURN(std::string bytes, source_->Read(*mail.folder->source, mail.mail, UINT64_MAX));
  bytes.insert(0, fmt::format("{}{}\r\n", kMendedField, mail.mark));
  transfer::TargetMail mended = old.mail;
  mended.flags = FlagsOfMendedMail(old.mail.flags, mail.mail.flags);
  mended.date_us = mail.mail.date_us;
  const Result<> replaced = ReplaceMail(node_, old.mailbox_id, mended, std::move(bytes));
  if (replaced) report_->mended += 1;
  if (replaced || replaced.error().code() != Errc::kInvalid) return replaced;
  refusals_.push_back(
      fmt::format("{}: it stays as the earlier import left it: {}", mail.mail.place, replaced.error().message()));
  return {};
}

}  // namespace app
