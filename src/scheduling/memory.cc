#include "scheduling/memory.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "mail/digest.h"
#include "store/account_record.h"

namespace scheduling {

using async::Task;
using base::Result;

Task<Result<Memory>> Memory::OfMeeting(gateway::Client* mail, store::AccountId account, std::string uid,
                                       std::string organizer) {
  return Read(mail, account, "meetings", std::move(organizer) + "\n" + std::move(uid));
}

Task<Result<Memory>> Memory::OfOrganizer(gateway::Client* mail, store::AccountId account, std::string address) {
  return Read(mail, account, "organizers", std::move(address));
}

Task<Result<Memory>> Memory::OfMove(gateway::Client* mail, store::AccountId account, std::string uid) {
  return Read(mail, account, "moves", std::move(uid));
}

Task<Result<Memory>> Memory::OfPrivacy(gateway::Client* mail, store::AccountId account, std::string uid) {
  return Read(mail, account, "private", std::move(uid));
}

Task<Result<Memory>> Memory::OfBookings(gateway::Client* mail, store::AccountId account) {
  return Read(mail, account, "bookings", "");
}

Task<Result<Memory>> Memory::Read(gateway::Client* mail, store::AccountId account, std::string kind, std::string text) {
  Memory memory;
  const auto digest = mail::DigestOf(text);
  for (std::size_t i = 0; i < sizeof(memory.digest_); ++i) memory.digest_ = memory.digest_ << 8 | digest[i];
  memory.name_ = fmt::format("{}{}/{:x}", RememberedInvitations::kName, kind, memory.digest_ % 16);
  ASSIGN_OR_CO_RETURN(const auto value, co_await mail->GetValue(account, memory.name_));
  if (!value) co_return memory;
  memory.revision_ = value->revision;
  ASSIGN_OR_CO_RETURN(memory.stored_, store::DecodeValue<RememberedInvitations>(*value));
  co_return memory;
}

std::optional<vobject::itip::Version> Memory::floor() const {
  const auto& entries = stored_.record.entries;
  const auto entry = std::ranges::find(entries, digest_, &RememberedInvitations::Entry::digest);
  if (entry == entries.end()) return std::nullopt;
  return vobject::itip::Version{static_cast<std::int64_t>(entry->sequence),
                                std::chrono::floor<std::chrono::seconds>(entry->stamp)};
}

store::ValueChange Memory::Remember(const vobject::itip::Version& floor) const {
  RememberedInvitations record = stored_.record;
  std::erase_if(record.entries, [this](const auto& entry) { return entry.digest == digest_; });
  if (record.entries.size() >= RememberedInvitations::kEntriesMax) record.entries.erase(record.entries.begin());
  record.entries.push_back(
      {digest_, static_cast<std::uint64_t>(floor.sequence), std::max(floor.stamp, vobject::Time())});
  return {.name = name_, .bytes = base::EncodeRecord(record, stored_.unknown_fields), .expected_revision = revision_};
}

}  // namespace scheduling
