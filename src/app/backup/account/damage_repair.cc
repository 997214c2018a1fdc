#include "app/backup/account/damage_repair.h"

#include <algorithm>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "admin/operations/restores.h"
#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "backup/restore/damage_notice.h"
#include "mail/digest.h"

namespace app {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using transfer::TargetMail;

bool HasDamagedKeyword(const TargetMail& mail) {
  return std::ranges::count(mail.flags, backup::kDamagedKeyword) > 0;
}

Result<> DamageRepair::Run(const AccountListing& account) {
  for (const auto& [mailbox, messages] : source_->messages()) {
    for (const Message& message : messages)
      by_date_and_size_.emplace(std::pair(base::MicrosOf(message.internal_date), message.size_bytes), &message);
  }
  for (const AccountMailbox& mailbox : account.mailboxes) RETURN_IF_ERROR(RepairMailbox(mailbox));
  return {};
}

std::span<const DamageRepair::Message> DamageRepair::SelectedMessagesOf(const AccountMailbox& mailbox) const {
  for (const store::Mailbox& saved : source_->account().mailboxes) {
    if (saved.uid_validity == mailbox.target.uid_validity && source_->IsSelected(saved.name))
      return source_->messages().at(saved.name);
  }
  return {};
}

const DamageRepair::Message* DamageRepair::FindSaved(std::span<const Message> of_mailbox,
                                                     const TargetMail& mail) const {
  // Imported mail can have thousands of messages with one date. They are matched only where they were.
  constexpr int kAlikeMax = 16;
  const auto same = std::ranges::lower_bound(of_mailbox, mail.uid, {}, &Message::uid);
  if (same != of_mailbox.end() && same->uid == mail.uid && same->size_bytes == mail.size_bytes &&
      base::MicrosOf(same->internal_date) == mail.date_us)
    return &*same;
  const auto [first, last] = by_date_and_size_.equal_range({mail.date_us, mail.size_bytes});
  const Message* found = nullptr;
  int count = 0;
  for (auto alike = first; alike != last; ++alike) {
    if (alike->second->body != first->second->body || ++count > kAlikeMax) return nullptr;
    if (source_->IsSelected(alike->second->mailbox_name)) found = alike->second;
  }
  return found;
}

Result<> DamageRepair::RepairMailbox(const AccountMailbox& mailbox) {
  constexpr std::uint64_t kBatchBytesMax = 16u << 20;
  const Result<std::vector<TargetMail>> mails = ListMails(node_, mailbox.id);
  if (!mails) return mails.error().code() == Errc::kNotFound ? Result<>() : Error(mails.error());
  const std::span<const Message> of_mailbox = SelectedMessagesOf(mailbox);
  std::vector<Match> batch;
  std::uint64_t bytes = 0;
  for (const TargetMail& mail : *mails) {
    const Message* const saved = FindSaved(of_mailbox, mail);
    if (saved == nullptr) continue;
    batch.push_back({&mail, saved});
    bytes += mail.size_bytes;
    if (batch.size() < admin::op::kVerifiedMailsMax && bytes < kBatchBytesMax) continue;
    RETURN_IF_ERROR(RepairBatch(mailbox, std::exchange(batch, {})));
    bytes = 0;
  }
  return batch.empty() ? Result<>() : RepairBatch(mailbox, batch);
}

Result<> DamageRepair::RepairBatch(const AccountMailbox& mailbox, const std::vector<Match>& batch) {
  json::array uids;
  for (const Match& match : batch) uids.push_back(match.here->uid);
  const auto verified = node_->Call("mailbox.verify", {{"id", mailbox.id}, {"uids", std::move(uids)}});
  if (!verified && verified.error().code() == Errc::kNotFound) return {};
  RETURN_IF_ERROR(verified);
  for (const Match& match : batch) {
    const bool is_unreadable =
        std::ranges::count(admin::ListIn(*verified, "damaged"), json::value(match.here->uid)) > 0;
    ASSIGN_OR_RETURN(const bool has_notice, is_unreadable ? false : HasNotice(mailbox, *match.here));
    if (!is_unreadable && !has_notice) continue;
    const Result<> replaced = Replace(mailbox, match, has_notice);
    if (replaced) continue;
    if (transfer::IsOfConnection(replaced.error())) return replaced;
    failed_ += 1;
    tell_(Printable(fmt::format("UID {} in {} is damaged, and stays so: {}", match.here->uid, mailbox.target.name,
                                replaced.error().message())));
  }
  return {};
}

// A user can set the keyword too.
Result<bool> DamageRepair::HasNotice(const AccountMailbox& mailbox, const TargetMail& mail) {
  if (!HasDamagedKeyword(mail)) return false;
  const Result<std::string> bytes = ReadMail(node_, mailbox.id, mail);
  if (!bytes && bytes.error().code() != Errc::kNotFound) return Error(bytes.error());
  return bytes && backup::HasDamageNotice(*bytes);
}

Result<> DamageRepair::Replace(const AccountMailbox& mailbox, const Match& match, bool has_notice) {
  ASSIGN_OR_RETURN(std::string bytes, source_->reader().Read(*match.saved, backup::AccountReader::kWhole));
  // The backup was taken after that restore, or the sender has written the notice.
  if (has_notice && backup::HasDamageNotice(bytes)) return {};
  std::vector<std::string> flags = match.here->flags;
  std::erase(flags, backup::kDamagedKeyword);
  // The node takes an origin only once, so a repeated run stores no second copy.
  const json::object mail{{"origin", mail::HexDigestOf(fmt::format("repaired {} {}", mailbox.id, match.here->uid))},
                          {"flags", admin::JsonTexts(flags)},
                          {"date", match.here->date_us},
                          {"size", bytes.size()}};
  ASSIGN_OR_RETURN(
      const json::object answer,
      node_->CallWithBody("mailbox.import", {{"id", mailbox.id}, {"mails", json::array{mail}}}, {std::move(bytes)}));
  const std::vector<json::object> outcomes = RowsOf(answer, "mails");
  if (outcomes.empty() || !outcomes.front().contains("uid"))
    return Error(Errc::kIo, outcomes.empty() ? "the node's response is invalid" : TextOf(outcomes.front(), "error"));
  RETURN_IF_ERROR(node_->Call("mailbox.expunge", {{"id", mailbox.id}, {"uid", match.here->uid}}));
  repaired_ += 1;
  return {};
}

}  // namespace app
