#include "store/log/entries.h"

#include <algorithm>
#include <utility>

#include "store/account_value.h"
#include "store/engine/fresh_ids.h"
#include "store/index/rows.h"
#include "store/log/entry_fields.h"
#include "store/site_value.h"
#include "store/types.h"

namespace store {

namespace {

constexpr std::size_t kTargetBytesMin = 1 + 1 + 1;
constexpr std::size_t kSettledBytesMin = 3;

// Where mail goes in place of the INBOX, a number for each target. Entries have this only if one of them is not 0.
bool HasMailboxes(const DeliverEntry& entry) {
  return std::ranges::any_of(entry.targets, [](const auto& target) { return target.mailbox != 0; });
}

void WriteMailboxes(const DeliverEntry& entry, base::Encoder& out) {
  for (const DeliverEntry::Target& target : entry.targets) out.Varint(target.mailbox);
}

bool ReadMailboxes(base::Decoder& in, DeliverEntry& entry) {
  for (DeliverEntry::Target& target : entry.targets) {
    if (!ReadU32(in, target.mailbox)) return false;
  }
  return HasMailboxes(entry);
}

bool ReadValueChange(base::Decoder& in, ChangeValuesEntry::Change& change) {
  bool has_bytes = false;
  bool has_condition = false;
  if (!ReadText(in, change.name) || change.name.size() > kValueNameBytesMax || !ReadBool(in, has_bytes)) return false;
  if (has_bytes) change.bytes = in.Text();
  if (change.bytes.value_or("").size() > kValueBytesMax || !ReadBool(in, has_condition)) return false;
  if (has_condition) change.expected_revision = in.Varint();
  return in.ok();
}

}  // namespace

void EntryQuota::Write(base::Encoder& out) const {
  out.U8(is_enforced ? 1 : 0);
  out.Varint(rule.limits.bytes);
  out.Varint(rule.limits.mails);
  const auto count = static_cast<std::uint8_t>(std::ranges::find(rule.warn_at, 0) - rule.warn_at.begin());
  out.U8(count);
  for (std::uint8_t i = 0; i < count; ++i) out.U8(rule.warn_at[i]);
}

bool EntryQuota::Read(base::Decoder& in) {
  if (!ReadBool(in, is_enforced)) return false;
  rule = {};
  rule.limits.bytes = in.Varint();
  rule.limits.mails = in.Varint();
  const std::uint8_t count = in.U8();
  if (count > rule.warn_at.size()) return false;
  std::uint8_t before = 0;
  for (std::uint8_t i = 0; i < count; ++i) {
    rule.warn_at[i] = in.U8();
    if (rule.warn_at[i] <= before) return false;
    before = rule.warn_at[i];
  }
  return in.ok();
}

void CreateAccountEntry::Write(base::Encoder& out) const {
  out.Text(address);
  out.Text(password_hash);
}

bool CreateAccountEntry::Read(base::Decoder& in) {
  return ReadText(in, address) && ReadText(in, password_hash) && !address.empty();
}

void SwapCredentialsEntry::Write(base::Encoder& out) const {
  out.Text(address);
  out.Text(old_hash);
  out.Text(password_hash);
  out.Text(scram_keys);
}

bool SwapCredentialsEntry::Read(base::Decoder& in) {
  return ReadText(in, address) && ReadText(in, old_hash) && ReadText(in, password_hash) && ReadText(in, scram_keys) &&
         scram_keys.size() <= kScramKeysBytesMax;
}

void RenameAccountEntry::Write(base::Encoder& out) const {
  out.Varint(account);
  out.Text(to);
}

bool RenameAccountEntry::Read(base::Decoder& in) {
  return ReadU32(in, account) && ReadText(in, to) && !to.empty();
}

void ForgetAddressEntry::Write(base::Encoder& out) const {
  out.Text(address);
}

bool ForgetAddressEntry::Read(base::Decoder& in) {
  return ReadText(in, address);
}

void SetPasswordEntry::Write(base::Encoder& out) const {
  out.Text(address);
  out.Text(password_hash);
}

bool SetPasswordEntry::Read(base::Decoder& in) {
  return ReadText(in, address) && ReadText(in, password_hash);
}

void CredentialsEntry::Write(base::Encoder& out) const {
  out.U8(static_cast<std::uint8_t>(change));
  out.Text(address);
  out.Text(password_hash);
  out.Text(scram_keys);
}

bool CredentialsEntry::Read(base::Decoder& in) {
  change = static_cast<CredentialsChange>(in.U8());
  return change <= kLastCredentialsChange && ReadText(in, address) && ReadText(in, password_hash) &&
         ReadText(in, scram_keys) && !address.empty() && scram_keys.size() <= kScramKeysBytesMax;
}

std::string EncodeEntry(const CredentialsEntry& entry) {
  std::string text;
  base::Encoder out(text);
  const bool has_uid_validity = entry.uid_validity != 0;
  out.U8(has_uid_validity ? kEntryVersionWithUidValidity : kEntryVersionPlain);
  entry.Write(out);
  if (has_uid_validity) out.Varint(entry.uid_validity);
  return text;
}

bool DecodeEntry(std::string_view text, CredentialsEntry& entry) {
  base::Decoder in(text);
  const std::uint8_t version = in.U8();
  entry.uid_validity = 0;
  const bool has_uid_validity = version == kEntryVersionWithUidValidity || version == kEntryVersionMadeBefore;
  if ((version != kEntryVersionPlain && !has_uid_validity) || !entry.Read(in)) return false;
  if (!has_uid_validity) return in.AtEnd();
  return ReadU32(in, entry.uid_validity) && in.AtEnd() && entry.uid_validity != 0 &&
         entry.uid_validity <= kImportedUidValidityMax && entry.change == CredentialsChange::kCreateAccount;
}

void RemoveAccountEntry::Write(base::Encoder& out) const {
  out.Text(address);
}

bool RemoveAccountEntry::Read(base::Decoder& in) {
  return ReadText(in, address);
}

void DeliverEntry::Write(base::Encoder& out) const {
  out.I64(date_us);
  out.Varint(ids_kept_hours);
  out.Varint(targets.size());
  for (const Target& target : targets) {
    out.Varint(target.account);
    target.delivery_id.EncodeTo(out);
    out.Text(target.prefix);
  }
  out.Varint(settled.size());
  for (const Settled& mark : settled) {
    out.Varint(mark.queue_partition);
    mark.mark.EncodeTo(out);
  }
}

bool DeliverEntry::Read(base::Decoder& in) {
  targets.clear();
  settled.clear();
  date_us = in.I64();
  if (!ReadU32(in, ids_kept_hours)) return false;
  const std::uint64_t target_count = in.Varint();
  if (target_count > in.remaining() / kTargetBytesMin) return false;
  for (std::uint64_t i = 0; i < target_count; ++i) {
    Target& target = targets.emplace_back();
    if (!ReadU32(in, target.account)) return false;
    target.delivery_id = mail::DeliveryId::DecodeFrom(in);
    if (!ReadText(in, target.prefix)) return false;
  }
  const std::uint64_t settled_count = in.Varint();
  if (settled_count > in.remaining() / kSettledBytesMin) return false;
  for (std::uint64_t i = 0; i < settled_count; ++i) {
    Settled& mark = settled.emplace_back();
    if (!ReadU32(in, mark.queue_partition) || !mark.mark.DecodeFrom(in)) return false;
  }
  return in.ok();
}

std::string EncodeEntry(const DeliverEntry& entry) {
  if (!HasMailboxes(entry)) return EncodeEntry<DeliverEntry>(entry);
  std::string text;
  base::Encoder out(text);
  out.U8(kEntryVersionWithMailboxes);
  entry.Write(out);
  entry.quota.value_or(EntryQuota()).Write(out);
  WriteMailboxes(entry, out);
  return text;
}

bool DecodeEntry(std::string_view text, DeliverEntry& entry) {
  base::Decoder in(text);
  if (in.U8() != kEntryVersionWithMailboxes) return DecodeEntry<DeliverEntry>(text, entry);
  return entry.Read(in) && entry.quota.emplace().Read(in) && ReadMailboxes(in, entry) && in.AtEnd();
}

void DeliverDirectEntry::Write(base::Encoder& out) const {
  delivery.Write(out);
  out.Text(mail_id);
  out.Text(client_ip);
  out.Text(helo);
  out.Text(auth_account);
  out.Text(protocol);
}

bool DeliverDirectEntry::Read(base::Decoder& in) {
  return delivery.Read(in) && ReadText(in, mail_id) && ReadText(in, client_ip) && ReadText(in, helo) &&
         ReadText(in, auth_account) && ReadText(in, protocol);
}

std::string EncodeEntry(const DeliverDirectEntry& entry) {
  std::string text;
  base::Encoder out(text);
  const bool has_mailboxes = HasMailboxes(entry.delivery);
  const bool has_mark = !entry.mark.empty() || has_mailboxes;
  const std::uint8_t version = has_mark ? kEntryVersionWithMark : kEntryVersionWithAliases;
  out.U8(has_mailboxes ? kEntryVersionDirectWithMailboxes : version);
  entry.Write(out);
  entry.delivery.quota.value_or(EntryQuota()).Write(out);
  out.Varint(entry.aliases.size());
  for (const std::string_view alias : entry.aliases) out.Text(alias);
  if (has_mark) out.Text(entry.mark);
  if (has_mailboxes) WriteMailboxes(entry.delivery, out);
  return text;
}

bool DecodeEntry(std::string_view text, DeliverDirectEntry& entry) {
  base::Decoder in(text);
  const std::uint8_t version = in.U8();
  entry.delivery.quota.reset();
  entry.aliases.clear();
  entry.mark = {};
  const bool has_mailboxes = version == kEntryVersionDirectWithMailboxes;
  const bool has_mark = version == kEntryVersionWithMark || has_mailboxes;
  const bool is_known = (version >= kEntryVersionPlain && version <= kEntryVersionWithAliases) || has_mark;
  if (!is_known || !entry.Read(in)) return false;
  if (version >= kEntryVersionWithQuota && !entry.delivery.quota.emplace().Read(in)) return false;
  const std::uint64_t aliases = version >= kEntryVersionWithAliases ? in.Varint() : 0;
  if (aliases > in.remaining()) return false;
  for (std::uint64_t i = 0; i < aliases; ++i) entry.aliases.push_back(in.Text());
  if (has_mark) entry.mark = in.Text();
  if (has_mailboxes) return ReadMailboxes(in, entry.delivery) && in.AtEnd();
  return in.AtEnd() && has_mark == !entry.mark.empty();
}

void CreateMailboxEntry::Write(base::Encoder& out) const {
  out.Varint(account);
  out.Text(name);
  out.Varint(names_max);
}

bool CreateMailboxEntry::Read(base::Decoder& in) {
  return ReadU32(in, account) && ReadText(in, name) && ReadU32(in, names_max);
}

void WriteGrantsPrefix(const std::optional<EntryGrants>& grants, base::Encoder& out) {
  if (!grants.has_value()) return;
  out.U8(kEntryVersionWithGrants);
  out.U64(grants->batch_id);
  out.U64(grants->created_us);
}

std::uint8_t ReadGrantsPrefix(std::uint8_t version, base::Decoder& in, std::optional<EntryGrants>& grants) {
  grants.reset();
  if (version != kEntryVersionWithGrants) return version;
  grants = EntryGrants{.batch_id = in.U64(), .created_us = in.U64()};
  return in.ok() && grants->created_us <= static_cast<std::uint64_t>(kBatchTimeMax) ? in.U8() : 0;
}

std::string EncodeEntry(const CreateMailboxEntry& entry) {
  std::string text;
  base::Encoder out(text);
  const bool has_use = entry.use != SpecialUse::kNone;
  WriteGrantsPrefix(entry.grants, out);
  out.U8(has_use ? kEntryVersionWithUse : kEntryVersionPlain);
  entry.Write(out);
  if (has_use) out.U8(static_cast<std::uint8_t>(entry.use));
  return text;
}

bool DecodeEntry(std::string_view text, CreateMailboxEntry& entry) {
  base::Decoder in(text);
  const std::uint8_t version = ReadGrantsPrefix(in.U8(), in, entry.grants);
  entry.use = SpecialUse::kNone;
  if ((version != kEntryVersionPlain && version != kEntryVersionWithUse) || !entry.Read(in)) return false;
  if (version == kEntryVersionPlain) return in.AtEnd();
  entry.use = static_cast<SpecialUse>(in.U8());
  return in.AtEnd() && entry.use != SpecialUse::kNone && entry.use <= kLastSpecialUse;
}

void DeleteMailboxEntry::Write(base::Encoder& out) const {
  out.Varint(account);
  out.Text(name);
}

bool DeleteMailboxEntry::Read(base::Decoder& in) {
  return ReadU32(in, account) && ReadText(in, name);
}

void RenameMailboxEntry::Write(base::Encoder& out) const {
  out.Varint(account);
  out.Text(from);
  out.Text(to);
  out.Varint(names_max);
  out.Varint(name_bytes_max);
}

bool RenameMailboxEntry::Read(base::Decoder& in) {
  return ReadU32(in, account) && ReadText(in, from) && ReadText(in, to) && ReadU32(in, names_max) &&
         ReadU32(in, name_bytes_max);
}

void SubscribeEntry::Write(base::Encoder& out) const {
  out.Varint(account);
  out.Text(name);
  out.U8(subscribed ? 1 : 0);
  out.Varint(names_max);
}

bool SubscribeEntry::Read(base::Decoder& in) {
  return ReadU32(in, account) && ReadText(in, name) && ReadBool(in, subscribed) && ReadU32(in, names_max);
}

void SpecialMailboxesEntry::Write(base::Encoder& out) const {
  out.Varint(account);
  out.Varint(names_max);
  out.Varint(items.size());
  for (const Item& item : items) {
    out.U8(static_cast<std::uint8_t>(item.use));
    out.Text(item.name);
  }
}

bool SpecialMailboxesEntry::Read(base::Decoder& in) {
  items.clear();
  if (!ReadU32(in, account) || !ReadU32(in, names_max)) return false;
  const std::uint64_t count = in.Varint();
  if (count > static_cast<std::uint64_t>(kLastSpecialUse)) return false;
  for (std::uint64_t i = 0; i < count; ++i) {
    const auto use = static_cast<SpecialUse>(in.U8());
    std::string_view name;
    if (use == SpecialUse::kNone || use > kLastSpecialUse || !ReadText(in, name) || name.empty()) return false;
    const auto is_same = [&](const Item& other) { return other.use == use || other.name == name; };
    if (std::ranges::any_of(items, is_same)) return false;
    items.push_back({use, name});
  }
  return in.ok();
}

void EntryFlags::Write(base::Encoder& out) const {
  out.U8(system);
  out.Varint(keywords.size());
  for (const std::string_view keyword : keywords) out.Text(keyword);
}

bool EntryFlags::Read(base::Decoder& in) {
  system = in.U8();
  keywords.clear();
  const std::uint64_t count = in.Varint();
  if (count > kKeywordsAndMarksMax) return false;
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::string_view keyword = in.Text();
    if (keyword.empty() || keyword.size() > kKeywordBytesMax) return false;
    keywords.push_back(keyword);
  }
  return in.ok();
}

void AppendEntry::Write(base::Encoder& out) const {
  out.Varint(mailbox);
  flags.Write(out);
  out.I64(date_us);
}

bool AppendEntry::Read(base::Decoder& in) {
  if (!ReadU32(in, mailbox) || !flags.Read(in)) return false;
  date_us = in.I64();
  return in.ok();
}

void StoreFlagsEntry::Write(base::Encoder& out) const {
  out.Varint(mailbox);
  out.U8(change);
  flags.Write(out);
  EncodeUids(uids, out);
}

bool StoreFlagsEntry::Read(base::Decoder& in) {
  if (!ReadU32(in, mailbox)) return false;
  change = in.U8();
  return change <= 2 && flags.Read(in) && DecodeUids(in, kUidsPerEntryMax, uids);
}

void StoreFlagsIfEntry::Write(base::Encoder& out) const {
  change.Write(out);
  out.Varint(unchanged_since);
}

bool StoreFlagsIfEntry::Read(base::Decoder& in) {
  if (!change.Read(in)) return false;
  unchanged_since = in.Varint();
  return in.ok();
}

void CopyEntry::Write(base::Encoder& out) const {
  out.Varint(from);
  out.Varint(to);
  out.U8(move ? 1 : 0);
  EncodeUids(uids, out);
}

bool CopyEntry::Read(base::Decoder& in) {
  return ReadU32(in, from) && ReadU32(in, to) && ReadBool(in, move) && DecodeUids(in, kUidsPerEntryMax, uids);
}

void ExpungeEntry::Write(base::Encoder& out) const {
  out.Varint(mailbox);
  out.U8(only_deleted ? 1 : 0);
  EncodeUids(uids, out);
}

bool ExpungeEntry::Read(base::Decoder& in) {
  return ReadU32(in, mailbox) && ReadBool(in, only_deleted) && DecodeUids(in, kUidsPerEntryMax, uids);
}

void PurgeEntry::Write(base::Encoder& out) const {
  out.Varint(mailbox);
}

bool PurgeEntry::Read(base::Decoder& in) {
  return ReadU32(in, mailbox);
}

void ImportEntry::Write(base::Encoder& out) const {
  out.Varint(mailbox);
  out.Varint(uid);
  flags.Write(out);
  out.I64(date_us);
  out.Text(origin);
  out.Text(uidl);
}

bool ImportEntry::Read(base::Decoder& in) {
  if (!ReadU32(in, mailbox) || !ReadU32(in, uid) || !flags.Read(in)) return false;
  date_us = in.I64();
  return ReadText(in, origin) && ReadText(in, uidl) && uid != UINT32_MAX && origin.size() == kOriginBytes &&
         uidl.size() <= kUidlBytesMax;
}

void SetUidsEntry::Write(base::Encoder& out) const {
  out.Varint(mailbox);
  out.Varint(uid_validity);
  out.Varint(uid_next);
}

bool SetUidsEntry::Read(base::Decoder& in) {
  return ReadU32(in, mailbox) && ReadU32(in, uid_validity) && ReadU32(in, uid_next) &&
         uid_validity <= kImportedUidValidityMax;
}

void ImportFlagsEntry::Write(base::Encoder& out) const {
  out.Varint(mailbox);
  out.Varint(messages.size());
  for (const Message& message : messages) {
    out.Text(message.origin);
    message.flags.Write(out);
  }
}

bool ImportFlagsEntry::Read(base::Decoder& in) {
  messages.clear();
  if (!ReadU32(in, mailbox)) return false;
  const std::uint64_t count = in.Varint();
  if (count > kSourceFlagsMax) return false;
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::string_view before = messages.empty() ? std::string_view() : messages.back().origin;
    Message& message = messages.emplace_back();
    if (!ReadText(in, message.origin) || message.origin.size() != kOriginBytes || message.origin <= before)
      return false;
    if (!message.flags.Read(in)) return false;
  }
  return in.ok();
}

void SetQuotaEntry::Write(base::Encoder& out) const {
  out.Text(address);
  own.Write(out);
}

bool SetQuotaEntry::Read(base::Decoder& in) {
  if (!ReadText(in, address)) return false;
  own.Read(in);
  return in.ok();
}

void QuotaWarningEntry::Write(base::Encoder& out) const {
  out.Varint(account);
  out.U8(percent);
  out.I64(date_us);
  out.Text(prefix);
}

bool QuotaWarningEntry::Read(base::Decoder& in) {
  if (!ReadU32(in, account)) return false;
  percent = in.U8();
  date_us = in.I64();
  return ReadText(in, prefix);
}

void RaiseIdsEntry::Write(base::Encoder& out) const {
  out.Varint(mailbox);
  out.Varint(uid_validity);
  out.Varint(uid_next);
  out.Varint(modseq);
}

bool RaiseIdsEntry::Read(base::Decoder& in) {
  if (!ReadU32(in, mailbox) || !ReadU32(in, uid_validity) || !ReadU32(in, uid_next)) return false;
  modseq = in.Varint();
  return in.ok() && uid_validity <= kImportedUidValidityMax && uid_next <= kImportedUidMax &&
         modseq % kModseqsPerEra == 0 && modseq <= kRaisedModseqMax;
}

void SiteValueEntry::Write(base::Encoder& out) const {
  out.U8(static_cast<std::uint8_t>(change));
  out.Text(name);
  out.U64(put);
  out.Varint(piece);
  out.Varint(bytes_max);
  out.Text(bytes);
}

bool SiteValueEntry::Read(base::Decoder& in) {
  change = static_cast<SiteValueChange>(in.U8());
  if (change > kLastSiteValueChange || !ReadText(in, name) || !IsSiteName(name)) return false;
  put = in.U64();
  if (!ReadU32(in, piece)) return false;
  bytes_max = in.Varint();
  return ReadText(in, bytes) && bytes.size() <= kSitePieceBytes;
}

bool ChangeValuesEntry::OnlyRemoves() const {
  return std::ranges::none_of(changes, [](const Change& change) { return change.bytes.has_value(); });
}

void ChangeValuesEntry::Write(base::Encoder& out) const {
  out.Varint(account);
  out.U64(id);
  out.Varint(created_us);
  out.U8(is_retry ? 1 : 0);
  out.Varint(count_max);
  out.Varint(bytes_max);
  out.Varint(changes.size());
  for (const Change& change : changes) {
    out.Text(change.name);
    out.U8(change.bytes.has_value() ? 1 : 0);
    if (change.bytes.has_value()) out.Text(*change.bytes);
    out.U8(change.expected_revision.has_value() ? 1 : 0);
    if (change.expected_revision.has_value()) out.Varint(*change.expected_revision);
  }
}

bool ChangeValuesEntry::Read(base::Decoder& in, std::size_t changes_min) {
  changes.clear();
  if (!ReadU32(in, account)) return false;
  id = in.U64();
  created_us = in.Varint();
  if (std::cmp_greater(created_us, kBatchTimeMax) || !ReadBool(in, is_retry)) return false;
  count_max = in.Varint();
  bytes_max = in.Varint();
  const std::uint64_t count = in.Varint();
  if (count < changes_min || count > kBatchChangesMax) return false;
  for (std::string_view previous; changes.size() < count; previous = changes.back().name) {
    if (!ReadValueChange(in, changes.emplace_back()) || changes.back().name <= previous) return false;
  }
  return true;
}

}  // namespace store
