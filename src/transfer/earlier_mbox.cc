#include "transfer/earlier_mbox.h"

#include <vector>

namespace transfer {

base::Result<EarlierMbox> EarlierMbox::Open(const std::string& path, std::uint32_t uid_validity) {
  MboxSourceOptions options;
  options.path = path;
  // Only an INBOX is read with its UIDLs. Lost mail needs none, and a mail that has come back may have the same one.
  options.mailbox = "earlier";
  ASSIGN_OR_RETURN(MboxSource source, MboxSource::Open(std::move(options)));
  ASSIGN_OR_RETURN(const std::vector<SourceFolder> folders, source.Folders());
  ASSIGN_OR_RETURN(std::vector<SourceMail> mails, source.Mails(folders.front()));
  if (const std::vector<std::string> faults = source.TakeFaults(); !faults.empty())
    return base::Error(base::Errc::kInvalid, faults.front() + "; the file is left as it is");
  EarlierMbox earlier(std::move(source), folders.front());
  std::vector<SourceMail> without_uids;
  for (SourceMail& mail : mails) {
    if (folders.front().uid_validity != uid_validity) mail.uid = 0;
    if (mail.uid == 0) without_uids.push_back(mail);
    if (mail.uid != 0) earlier.left_.push_back(mail);
  }
  earlier.left_.insert(earlier.left_.end(), without_uids.begin(), without_uids.end());
  return earlier;
}

base::Result<std::optional<EarlierMbox::Mail>> EarlierMbox::TakeBefore(std::optional<std::uint32_t> uid) {
  if (left_.empty() || (uid && (left_.front().uid == 0 || left_.front().uid > *uid))) return std::nullopt;
  const SourceMail next = std::move(left_.front());
  left_.pop_front();
  if (next.uid == uid) return std::nullopt;
  ASSIGN_OR_RETURN(std::string bytes, source_.Read(folder_, next, next.size_bytes));
  return Mail{.mail = {.uid = next.uid, .flags = next.flags, .date_us = next.date_us, .uidl = next.uidl},
              .bytes_with_lf = std::move(bytes)};
}

}  // namespace transfer
