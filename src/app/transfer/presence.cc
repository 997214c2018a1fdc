#include "app/transfer/presence.h"

#include <algorithm>
#include <tuple>

#include "transfer/equal_mails.h"

namespace app {

using base::Result;
using transfer::ComparableText;
using transfer::SourceFolder;
using transfer::SourceMail;
using transfer::WholeSecondsOf;

namespace {

constexpr std::uint64_t kMailBytesMax = 1ull << 30;

}  // namespace

Result<> AccountPresence::Add(const AccountMailbox& mailbox) {
  ASSIGN_OR_RETURN(const auto mails, ListMails(node_, mailbox.id));
  const auto number = static_cast<std::uint32_t>(ids_.size());
  ids_.push_back(mailbox.id);
  by_validity_.emplace(mailbox.target.uid_validity, number);
  for (const transfer::TargetMail& mail : mails) {
    by_second_.emplace(WholeSecondsOf(mail.date_us), mails_.size());
    mails_.push_back({.mailbox = number, .uid = mail.uid, .date_us = mail.date_us, .size_bytes = mail.size_bytes});
  }
  return {};
}

bool AccountPresence::Has(const std::string& mailbox_id) const {
  return std::ranges::find(ids_, mailbox_id) != ids_.end();
}

std::uint32_t AccountPresence::NumberOf(const std::string& mailbox_id) const {
  return static_cast<std::uint32_t>(std::ranges::find(ids_, mailbox_id) - ids_.begin());
}

const AccountPresence::Mail* AccountPresence::Find(std::uint32_t mailbox, std::uint32_t uid) const {
  const auto place = [](const Mail& mail) { return std::tuple(mail.mailbox, mail.uid); };
  const auto found = std::ranges::lower_bound(mails_, std::tuple(mailbox, uid), {}, place);
  return found != mails_.end() && place(*found) == std::tuple(mailbox, uid) ? &*found : nullptr;
}

const AccountPresence::Mail* AccountPresence::FindInPlace(const SourceFolder& folder, const SourceMail& mail) const {
  const auto mailbox = by_validity_.find(folder.uid_validity);
  if (folder.uid_validity == 0 || mail.uid == 0 || mailbox == by_validity_.end()) return nullptr;
  const Mail* const found = Find(mailbox->second, mail.uid);
  return found != nullptr && WholeSecondsOf(found->date_us) == WholeSecondsOf(mail.date_us) ? found : nullptr;
}

bool AccountPresence::HasDate(const std::string& mailbox_id, std::uint32_t uid, std::int64_t date_us) const {
  const Mail* const found = Find(NumberOf(mailbox_id), uid);
  return found != nullptr && WholeSecondsOf(found->date_us) == WholeSecondsOf(date_us);
}

void AccountPresence::Claim(const SourceFolder& folder, const std::vector<SourceMail>& mails) {
  for (const SourceMail& mail : mails) {
    const Mail* const found = FindInPlace(folder, mail);
    if (found != nullptr) mails_[static_cast<std::size_t>(found - mails_.data())].is_taken = true;
  }
}

void AccountPresence::Claim(const std::string& mailbox_id, const std::vector<std::uint32_t>& uids) {
  const std::uint32_t mailbox = NumberOf(mailbox_id);
  for (const std::uint32_t uid : uids) {
    const Mail* const found = Find(mailbox, uid);
    if (found != nullptr) mails_[static_cast<std::size_t>(found - mails_.data())].is_taken = true;
  }
}

void AccountPresence::AppendTaken(const std::string& mailbox_id, std::vector<std::uint32_t>* uids) const {
  for (const Mail& mail : std::ranges::equal_range(mails_, NumberOf(mailbox_id), {}, &Mail::mailbox)) {
    if (mail.is_taken) uids->push_back(mail.uid);
  }
}

Result<bool> AccountPresence::Take(const SourceFolder& folder, const SourceMail& mail) {
  const Mail* const in_place = FindInPlace(folder, mail);
  if (in_place != nullptr && is_own_backup_) return true;
  const auto [begin, end] = by_second_.equal_range(WholeSecondsOf(mail.date_us));
  const auto is_free = [this](const auto& entry) { return !mails_[entry.second].is_taken; };
  if (in_place == nullptr && std::none_of(begin, end, is_free)) return false;
  const auto bytes = source_->Read(folder, mail, kMailBytesMax);
  if (!bytes.has_value()) return false;  // Told when it is imported.
  const std::string wanted = ComparableText(*bytes);
  ASSIGN_OR_RETURN(const bool is_in_place, in_place != nullptr ? HasText(*in_place, wanted) : Result<bool>(false));
  if (is_in_place) return true;
  for (auto at = begin; at != end; ++at) {
    if (!is_free(*at)) continue;
    Mail& here = mails_[at->second];
    ASSIGN_OR_RETURN(here.is_taken, HasText(here, wanted));
    if (here.is_taken) return true;
  }
  return false;
}

Result<bool> AccountPresence::HasText(const Mail& here, const std::string& wanted) const {
  // With a last line end or without.
  if (here.size_bytes != wanted.size() && here.size_bytes != wanted.size() + 2) return false;
  auto bytes =
      ReadMail(node_, ids_[here.mailbox],
               {.uid = here.uid, .flags = {}, .date_us = here.date_us, .size_bytes = here.size_bytes, .uidl = {}});
  if (!bytes.has_value() && transfer::IsOfConnection(bytes.error())) return std::move(bytes).error();
  return bytes.has_value() && ComparableText(*bytes) == wanted;
}

}  // namespace app
