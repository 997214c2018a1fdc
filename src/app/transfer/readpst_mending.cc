#include "app/transfer/readpst_mending.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/text.h"
#include "mail/digest.h"
#include "transfer/text_pieces.h"

namespace app {

using base::Errc;
using base::Result;
using transfer::Likeness;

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

Result<std::vector<std::string>> ReadpstMending::Run(const AccountListing& account,
                                                     const std::vector<Folder>& folders) {
  for (const AccountMailbox& mailbox : account.mailboxes) RETURN_IF_ERROR(Scan(mailbox.id));
  if (old_mails_.empty()) return refusals_;
  ASSIGN_OR_RETURN(const std::vector<NewMail> mails, ListNewMails(folders));
  // The sent and the received copy of a mail are alike, so each first gets the one in its own folder.
  for (const Pass pass : {Pass{Likeness::kSame, false}, {Likeness::kSame, true}, {Likeness::kLikely, false}}) {
    for (const NewMail& mail : mails) {
      if (!marks_now_.contains(mail.mark)) RETURN_IF_ERROR(ReplaceOne(mail, pass));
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

Result<> ReadpstMending::Scan(const std::string& mailbox_id) {
  ASSIGN_OR_RETURN(std::vector<transfer::TargetMail> mails, ListMails(node_, mailbox_id));
  std::vector<OldMail> found;
  for (transfer::TargetMail& mail : mails) {
    const Result<std::string> beginning = ReadPieceOfMail(node_, mailbox_id, mail.uid, 0);
    if (!beginning && (beginning.error().code() == Errc::kNotFound || beginning.error().code() == Errc::kCorrupt))
      continue;
    RETURN_IF_ERROR(beginning);
    if (std::string_view text = *beginning; base::TakePrefix(&text, kMendedField)) {
      marks_before_.emplace(base::TakeUntil(&text, '\r'));
    } else if (transfer::IsFromReadpst(text)) {
      found.push_back({mailbox_id, std::move(mail), transfer::TraitsOfOutlookMail(text)});
    }
  }
  return AddOldMails(mailbox_id, std::move(found));
}

// An interrupted run may have stored a replacement, and the node takes no second one. If that one has left the mailbox,
// the old mail may be the only copy, and stays.
Result<> ReadpstMending::AddOldMails(const std::string& mailbox_id, std::vector<OldMail> mails) {
  std::vector<transfer::Origin> origins;
  for (const OldMail& old : mails) origins.push_back(OriginOfReplacement(mailbox_id, old.mail.uid));
  ASSIGN_OR_RETURN(const std::vector<store::KnownOrigin> replacements, FindOrigins(node_, mailbox_id, origins));
  for (std::size_t i = 0; i < mails.size(); ++i) {
    if (replacements[i].is_here && !is_dry_run_) RETURN_IF_ERROR(ExpungeMail(node_, mailbox_id, mails[i].mail.uid));
    const std::pair key(mails[i].traits.name, mails[i].traits.second);
    if (replacements[i].uid == 0) old_mails_.emplace(key, std::move(mails[i]));
  }
  return {};
}

Result<std::vector<ReadpstMending::NewMail>> ReadpstMending::ListNewMails(const std::vector<Folder>& folders) {
  std::vector<NewMail> mails;
  for (const Folder& folder : folders) {
    ASSIGN_OR_RETURN(std::vector<transfer::SourceMail> listed, source_->Mails(*folder.source));
    transfer::LeaveOutForeignFlags(&listed);
    for (const transfer::SourceMail& mail : listed) {
      std::string mark = MendingMarkOf(*folder.source, mail);
      if (marks_before_.contains(mark)) continue;
      ASSIGN_OR_RETURN(const std::string bytes, source_->Read(*folder.source, mail, UINT64_MAX));
      mails.push_back({&folder, mail, std::move(mark), transfer::TraitsOfOutlookMail(bytes)});
    }
  }
  // All of it is told again when the folders are imported.
  (void)source_->TakeFaults();
  (void)source_->TakeNotes();
  std::ranges::sort(mails, {}, [](const NewMail& mail) { return std::pair(mail.mail.date_us, mail.mail.offset); });
  return mails;
}

Result<> ReadpstMending::ReplaceOne(const NewMail& mail, Pass pass) {
  for (const std::optional<std::int64_t> second : {mail.traits.second, {}}) {
    const auto [begin, end] = old_mails_.equal_range({mail.traits.name, second});
    const auto found = std::find_if(begin, end, [&](const auto& entry) {
      const OldMail& old = entry.second;
      return (pass.may_have_moved || old.mailbox_id == mail.folder->mailbox_id) &&
             transfer::CompareOutlookMails(old.traits, mail.traits) == pass.likeness;
    });
    if (found == end) continue;
    marks_now_.insert(mail.mark);
    return Replace(old_mails_.extract(found).mapped(), mail);
  }
  return {};
}

Result<> ReadpstMending::Replace(const OldMail& old, const NewMail& mail) {
  if (mail.mail.is_incomplete) {
    Refuse(mail, "the file has only a part of it");
    return {};
  }
  ASSIGN_OR_RETURN(std::string bytes, source_->Read(*mail.folder->source, mail.mail, UINT64_MAX));
  bytes.insert(0, fmt::format("{}{}\r\n", kMendedField, mail.mark));
  transfer::TargetMail mended = old.mail;
  mended.flags = FlagsOfMendedMail(old.mail.flags, mail.mail.flags);
  mended.date_us = mail.mail.date_us;
  const Result<> replaced = is_dry_run_ ? Result<>() : ReplaceMail(node_, old.mailbox_id, mended, std::move(bytes));
  if (replaced) report_->mended += 1;
  if (replaced || replaced.error().code() != Errc::kInvalid) return replaced;
  Refuse(mail, replaced.error().message());
  return {};
}

void ReadpstMending::Refuse(const NewMail& mail, std::string_view reason) {
  refusals_.push_back(fmt::format("{}: it stays as the earlier import left it: {}", mail.mail.place, reason));
}

}  // namespace app
