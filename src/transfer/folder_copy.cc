#include "transfer/folder_copy.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/printable.h"
#include "base/utf8.h"
#include "mail/header/header.h"
#include "mail/text/text.h"

namespace transfer {

using base::Errc;
using base::Error;
using base::Result;

namespace {

store::Usage UsageOf(const SourceMail& mail) {
  return {.bytes = mail.size_bytes, .mails = 1};
}

std::string ShortText(std::string_view text, std::size_t bytes_max) {
  return std::string(base::CutText(base::ReplaceUnprintable(text, "?"), bytes_max));
}

std::string FieldForReport(std::string_view header, std::string_view name) {
  constexpr std::size_t kFieldBytesMax = 100;
  const std::string text = mail::DecodeHeaderText(mail::FindHeader(header, name).value_or(""));
  return ShortText(std::string_view(text).substr(std::min(text.find_first_not_of(' '), text.size())), kFieldBytesMax);
}

}  // namespace

Result<> FolderCopy::Run(std::uint32_t first_uid) {
  FolderReport& report = *parts_.report;
  report.is_complete = false;
  position_.next_uid = first_uid;
  for (bool has_more = true; has_more;) {
    ASSIGN_OR_RETURN(MailPage page, parts_.source->Page(*parts_.folder, position_.next_uid));
    has_more = page.mails_after > 0;
    if (!page.trouble.empty()) report.trouble = page.trouble;
    // The target's sorting of this page then finds them all.
    if (position_.next_uid == 0 && !has_more) parts_.matches->has_origins = true;
    RETURN_IF_ERROR(CopyPage(std::move(page)));
    if (is_stopped_ && (has_more || position_.done.mails < position_.expected.mails)) return {};
  }
  RETURN_IF_ERROR(CopyWithNewUids());
  report.is_complete = true;
  return {};
}

Result<> FolderCopy::CopyPage(MailPage page) {
  for (const std::string& keyword : LeaveOutForeignFlags(&page.mails)) {
    if (foreign_keywords_.size() == kForeignKeywordsMax || !foreign_keywords_.insert(keyword).second) continue;
    parts_.target->Fault({Errc::kInvalid, fmt::format("{}: the keyword \"{}\" is not valid in IMAP; it is left out",
                                                      parts_.folder->mailbox, keyword)});
  }
  ASSIGN_OR_RETURN(SortedMails sorted, parts_.target->Sort(&page.mails));
  std::erase_if(sorted.known, [&](const SourceMail* mail) { return page.undescribed.contains(mail->uid); });
  if (!options_.is_dry_run) RETURN_IF_ERROR(parts_.target->StoreFlags(sorted.known));
  std::erase_if(sorted.missing, [&](const SourceMail* mail) { return parts_.matches->recognised.Contains(mail->uid); });
  RETURN_IF_ERROR(PrepareComparing(sorted));
  if (!options_.is_dry_run) labels_.Find(sorted.missing);
  store::Usage missing;
  for (const SourceMail* const mail : sorted.missing) missing += UsageOf(*mail);
  const std::uint64_t mean_bytes = missing.bytes / std::max<std::uint64_t>(missing.mails, 1);
  position_.expected = position_.done + missing + store::Usage{page.mails_after * mean_bytes, page.mails_after};
  return CopyMissing(page, sorted.missing);
}

Result<> FolderCopy::PrepareComparing(const SortedMails& sorted) {
  MailMatches& matches = *parts_.matches;
  for (const std::uint32_t uid : sorted.uids_here) matches.taken.Add(uid);
  if (equal_ || sorted.missing.empty() || sorted.mailbox == store::MailboxId()) return {};
  ASSIGN_OR_RETURN(EqualMails equal, EqualMails::List(parts_.account, sorted.mailbox, &matches.taken));
  if (!matches.has_origins && !equal.empty() && !options_.is_dry_run) RETURN_IF_ERROR(TakeKnownOrigins(sorted.mailbox));
  matches.has_origins = true;
  equal_ = std::move(equal);
  return {};
}

// The copy of a mail on another page must not pass for its twin on this one.
Result<> FolderCopy::TakeKnownOrigins(store::MailboxId mailbox) {
  MailPage page;
  do {
    ASSIGN_OR_RETURN(page, parts_.source->Page(*parts_.folder, page.next_uid));
    std::vector<Origin> origins;
    for (const SourceMail& mail : page.mails) {
      origins.push_back(mail.origin);
      if (mail.former_origin != Origin()) origins.push_back(mail.former_origin);
    }
    ASSIGN_OR_RETURN(const std::vector<store::KnownOrigin> known, parts_.account->FindOrigins(mailbox, origins));
    for (const store::KnownOrigin& one : known) parts_.matches->taken.Add(one.uid);
  } while (page.mails_after > 0);
  return {};
}

// The mails between the missing ones are counted on the way, so that the copy can stop after any batch.
Result<> FolderCopy::CopyMissing(const MailPage& page, std::span<const SourceMail* const> missing) {
  FolderReport& report = *parts_.report;
  const SourceMail* counted = page.mails.data();
  const SourceMail* const end = counted + page.mails.size();
  const auto count_copied_up_to = [&](const SourceMail* mail) {
    for (; counted != mail; ++counted) {
      report.source += UsageOf(*counted);
      report.copied += UsageOf(*counted);
    }
  };
  ASSIGN_OR_RETURN(MailList next, AnnounceBatch(page, &missing));
  do {
    MailBatch batch;
    for (const SourceMail* const mail : next) {
      count_copied_up_to(mail);
      counted = mail + 1;
      report.source += UsageOf(*mail);
      position_.done += UsageOf(*mail);
      // Compressed mails are larger here than at the source.
      if (batch.size_bytes >= options_.batch_bytes_max) RETURN_IF_ERROR(Store(&batch));
      RETURN_IF_ERROR(ReadInto(page, mail, &batch));
    }
    ASSIGN_OR_RETURN(next, AnnounceBatch(page, &missing));
    RETURN_IF_ERROR(Store(&batch));
    count_copied_up_to(next.empty() ? end : next.front());
    position_.next_uid = next.empty() ? page.next_uid : next.front()->uid;
    ASSIGN_OR_RETURN(const bool goes_on, parts_.target->Advance(position_));
    is_stopped_ = !goes_on;
  } while (!next.empty() && !is_stopped_);
  return {};
}

// Takes the next batch from `rest`.
Result<MailList> FolderCopy::AnnounceBatch(const MailPage& page, std::span<const SourceMail* const>* rest) {
  MailList batch;
  MailList wanted;
  for (std::uint64_t bytes = 0; !rest->empty() && batch.size() < options_.batch_mails_max; *rest = rest->subspan(1)) {
    const SourceMail* const mail = rest->front();
    bytes += mail->size_bytes;
    if (bytes > options_.batch_bytes_max && !batch.empty()) break;
    batch.push_back(mail);
    if (!options_.is_dry_run && CheckCanBeRead(page, *mail) && !labels_.Has(*mail)) wanted.push_back(mail);
  }
  if (wanted.empty()) return batch;
  // What one of them had is told when it is read alone.
  Result<> announced = parts_.source->Announce(*parts_.folder, wanted);
  if (!announced && IsOfConnection(announced.error())) return std::move(announced).error();
  return batch;
}

Result<> FolderCopy::CheckCanBeRead(const MailPage& page, const SourceMail& mail) const {
  if (const auto fault = page.undescribed.find(mail.uid); fault != page.undescribed.end()) return Error(fault->second);
  if (mail.size_bytes <= options_.mail_bytes_max) return {};
  return Error(Errc::kInvalid, fmt::format("the mail has {} bytes, more than mail.size_max allows", mail.size_bytes));
}

Result<> FolderCopy::ReadInto(const MailPage& page, const SourceMail* mail, MailBatch* batch) {
  const Result<> can_be_read = CheckCanBeRead(page, *mail);
  if (!can_be_read) LeaveBehind(*mail, can_be_read.error());
  if (can_be_read && options_.is_dry_run && equal_ && equal_->TakeLikely(mail->size_bytes, mail->date_us))
    Recognise(*mail);
  if (!can_be_read || options_.is_dry_run) return {};
  std::optional<std::string> copy = labels_.Read(*mail);
  Result<std::string> bytes = copy ? Result<std::string>(*std::move(copy))
                                   : parts_.source->Read(*parts_.folder, *mail, options_.mail_bytes_max);
  if (bytes && bytes->empty()) bytes = Error(Errc::kInvalid, "the mail is empty");
  if (!bytes && IsOfConnection(bytes.error())) return std::move(bytes).error();
  if (!bytes) {
    LeaveBehind(*mail, bytes.error());
    return {};
  }
  ASSIGN_OR_RETURN(const bool is_here, equal_ ? equal_->Take(*bytes, mail->date_us) : Result<bool>(false));
  if (is_here) {
    Recognise(*mail);
    return {};
  }
  // No client could be sent a NUL (RFC 3501 §9, CHAR8). Dovecot shows 0x80 in its place.
  for (std::size_t at = bytes->find('\0'); at != std::string::npos; at = bytes->find('\0', at)) (*bytes)[at] = '\x80';
  batch->size_bytes += bytes->size();
  batch->mails.push_back(mail);
  batch->bytes.push_back(*std::move(bytes));
  return {};
}

Result<> FolderCopy::Store(MailBatch* batch) {
  if (batch->mails.empty()) return {};
  const MailList mails = batch->mails;
  const bool keeps_uids = batch->keeps_uids;
  ASSIGN_OR_RETURN(const std::vector<Result<>> outcomes,
                   parts_.target->Store(std::exchange(*batch, {.keeps_uids = keeps_uids})));
  for (std::size_t i = 0; i < mails.size(); ++i) {
    const Result<>& outcome = outcomes.at(i);
    if (outcome) {
      parts_.report->copied += UsageOf(*mails[i]);
    } else if (keeps_uids && outcome.error().code() == Errc::kExists) {
      uid_taken_.push_back(*mails[i]);
    } else {
      LeaveBehind(*mails[i], outcome.error());
    }
  }
  return {};
}

Result<> FolderCopy::CopyWithNewUids() {
  MailList mails;
  for (const SourceMail& mail : uid_taken_) mails.push_back(&mail);
  for (std::span<const SourceMail* const> rest(mails); !rest.empty();) {
    ASSIGN_OR_RETURN(const MailList next, AnnounceBatch({}, &rest));
    MailBatch batch{.keeps_uids = false};
    for (const SourceMail* const mail : next) {
      if (batch.size_bytes >= options_.batch_bytes_max) RETURN_IF_ERROR(Store(&batch));
      RETURN_IF_ERROR(ReadInto({}, mail, &batch));
    }
    RETURN_IF_ERROR(Store(&batch));
  }
  return {};
}

// The UIDs between two such mails are not added, because a source may hide a mail there and show it later.
void FolderCopy::Recognise(const SourceMail& mail) {
  parts_.report->copied += UsageOf(mail);
  parts_.matches->recognised.Add(mail.uid);
  parts_.target->NoteRecognised();
}

void FolderCopy::LeaveBehind(const SourceMail& mail, const Error& error) {
  constexpr std::size_t kReasonBytesMax = 200;
  FolderReport& report = *parts_.report;
  const bool is_described = report.left_behind.size() < FolderReport::kLeftBehindDescribedMax;
  const std::string header = is_described ? parts_.source->HeaderOf(*parts_.folder, mail) : "";
  report.mails_left_behind += 1;
  if (report.left_behind.size() < FolderReport::kLeftBehindListedMax) {
    report.left_behind.push_back({.uid = mail.uid,
                                  .size_bytes = mail.size_bytes,
                                  .date = base::WallTimeOf(mail.date_us),
                                  .from = FieldForReport(header, "From"),
                                  .subject = FieldForReport(header, "Subject"),
                                  .reason = ShortText(error.message(), kReasonBytesMax)});
  }
  parts_.target->Fault(Error(error).In(mail.place));
}

}  // namespace transfer
