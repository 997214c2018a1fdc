#include "migration/folder_progress.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <utility>

#include "base/record.h"
#include "store/account_value.h"

namespace migration {

using transfer::FolderReport;

std::span<const std::uint32_t> FolderProgress::counted_left_out() const {
  return std::span(uids_left_out).first(std::min<std::uint64_t>(uids_left_out.size(), mails_left_out));
}

void FolderProgress::ReplaceMailbox(store::MailboxId successor) {
  uids_deleted = uids_done;
  // A full list may lack some of those that were left out.
  if (uids_left_out.size() >= FolderReport::kLeftBehindListedMax)
    uids_deleted = std::min(uids_deleted, std::ranges::min(uids_left_out));
  mailbox = successor;
  newest.clear();
  if (!has_mailbox()) matches = {};
}

// An older record counts those that were left out among the copied ones.
bool FolderProgress::WasDeletedWithMailbox(std::uint32_t uid) const {
  return uid < uids_deleted && uids_copied.Contains(uid) && std::ranges::count(uids_left_out, uid) == 0;
}

void FolderProgress::AdoptOlderRecord() {
  if (!std::exchange(has_uids_copied, true)) uids_copied.Add(1, uids_done);
}

void FolderProgress::CutMatches() {
  // A range takes at least two bytes.
  std::size_t ranges_max = store::kValueBytesMax / 2;
  while (ranges_max > 0 && base::EncodeRecord(*this).size() > store::kValueBytesMax) {
    ranges_max = ranges_max * 3 / 4;
    // All err towards a second copy. A round goes upwards, so it needs only the highest of the recognised UIDs.
    matches.taken.JoinTo(ranges_max);
    if (matches.recognised.CutTo(ranges_max)) lacks_matches = true;
    if (uids_copied.CutTo(ranges_max)) lacks_matches = true;
  }
}

FolderReport FolderProgress::ToReport() const {
  FolderReport report{.source_name = name,
                      .mailbox = mailbox_name,
                      .skipped = skipped,
                      .is_view = is_view,
                      .source = {.bytes = source_bytes, .mails = source_mails},
                      .copied = {.bytes = bytes, .mails = mails},
                      .mails_left_behind = mails_left_out,
                      .left_behind = described,
                      .trouble = trouble,
                      .is_complete = is_complete};
  for (std::size_t i = described.size(); i < counted_left_out().size(); ++i)
    report.left_behind.push_back({.uid = uids_left_out[i], .reason = why_left_out});
  return report;
}

void FolderProgress::SetReport(const FolderReport& report) {
  name = report.source_name;
  mailbox_name = report.mailbox;
  skipped = report.skipped;
  is_view = report.is_view;
  source_mails = report.source.mails;
  source_bytes = report.source.bytes;
  mails = report.copied.mails;
  bytes = report.copied.bytes;
  mails_left_out = report.mails_left_behind;
  trouble = report.trouble;
  is_complete = report.is_complete;
  const std::vector<std::uint32_t> earlier = std::exchange(uids_left_out, {});
  described.clear();
  why_left_out.clear();
  for (const transfer::LeftBehind& mail : report.left_behind) {
    uids_left_out.push_back(mail.uid);
    if (described.size() < FolderReport::kLeftBehindDescribedMax) described.push_back(mail);
    why_left_out = mail.reason;
  }
  const std::set<std::uint32_t> counted(uids_left_out.begin(), uids_left_out.end());
  for (const std::uint32_t uid : earlier) {
    if (!counted.contains(uid) && uids_left_out.size() < FolderReport::kLeftBehindListedMax)
      uids_left_out.push_back(uid);
  }
}

}  // namespace migration
