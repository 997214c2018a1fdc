#include "store/cache/known_mailboxes.h"

#include <utility>

#include "store/mail_part.h"
#include "store/names.h"

namespace store {

std::shared_ptr<const LiveMailbox> KnownMailboxes::Find(MailboxId mailbox) const {
  // In this order: what is committed later may be in the answer, and need not be.
  const bool is_shown = parts_.applies->IsShown(store::PartitionOf(mailbox));
  auto shared = parts_.memory->FindShared(mailbox);  // In any case: by that the shard learns that it is wanted.
  return is_shown ? std::move(shared) : nullptr;
}

std::optional<KnownMailboxes::Named> KnownMailboxes::Find(AccountId account, const std::string& name) const {
  const auto canonical = CanonicalMailboxName(name, name_bytes_max_);
  // An account's mailboxes are in its partition.
  if (!canonical.has_value() || !parts_.applies->IsShown(store::PartitionOf(account))) return std::nullopt;
  const auto named = parts_.names->Find(account, *canonical);
  if (!named.has_value()) return std::nullopt;
  auto mailbox = parts_.memory->FindShared(named->id);
  if (mailbox == nullptr) return std::nullopt;
  return Named{.named = *named, .mailbox = std::move(mailbox)};
}

std::optional<Mailbox> KnownMailboxes::FindMailbox(AccountId account, std::string name) const {
  const auto found = Find(account, name);
  if (!found.has_value()) return std::nullopt;
  return found->mailbox->Describe(found->named);
}

std::optional<MailboxListing> KnownMailboxes::FindMailboxWithUids(AccountId account, std::string name) const {
  const auto found = Find(account, name);
  if (!found.has_value()) return std::nullopt;
  return MailboxListing{.mailbox = found->mailbox->Describe(found->named),
                        .uids = found->mailbox->uids().ShareAgain(),
                        .first_unseen = found->mailbox->first_unseen()};
}

std::optional<Usage> KnownMailboxes::DeletedUsage(MailboxId mailbox) const {
  return Of(mailbox, [](const LiveMailbox& live) { return live.deleted_usage(); });
}

std::optional<std::vector<MessageState>> KnownMailboxes::ListStates(MailboxId mailbox, std::uint32_t first,
                                                                    std::uint32_t last, std::uint32_t limit) const {
  return Of(mailbox, [&](const LiveMailbox& live) { return live.List(first, last, limit); });
}

std::optional<std::vector<std::uint32_t>> KnownMailboxes::ListUids(MailboxId mailbox) const {
  return Of(mailbox, [](const LiveMailbox& live) { return live.uids().All(); });
}

std::optional<std::uint32_t> KnownMailboxes::CountFrom(MailboxId mailbox, std::uint32_t first) const {
  return Of(mailbox, [first](const LiveMailbox& live) { return live.CountFrom(first); });
}

std::optional<std::vector<std::optional<std::string>>> KnownMailboxes::ReadMany(MailboxId mailbox,
                                                                                std::vector<std::uint32_t> uids,
                                                                                MailPart part) const {
  const auto live = Find(mailbox);
  if (live == nullptr) return std::nullopt;
  std::vector<std::optional<std::string>> texts;
  texts.reserve(uids.size());
  for (const std::uint32_t uid : uids) {
    if (part == MailPart::kListFields) {
      if (const auto fields = live->list_fields().Find(uid); fields.has_value()) {
        texts.emplace_back(*fields);
        continue;
      }
    }
    const auto mail = live->uids().Find(uid) != nullptr ? parts_.mails->Find(mailbox, uid) : nullptr;
    // The shard has to read some, and then as well all.
    if (mail == nullptr) return std::nullopt;
    texts.emplace_back(PartOf({}, *mail, part));
  }
  return texts;
}

std::optional<std::string> KnownMailboxes::ReadMessage(MailboxId mailbox, std::uint32_t uid, std::uint64_t offset,
                                                       std::uint64_t size) const {
  const auto live = Find(mailbox);
  const auto mail = live != nullptr && live->uids().Find(uid) != nullptr ? parts_.mails->Find(mailbox, uid) : nullptr;
  if (mail == nullptr) return std::nullopt;
  return offset < mail->size() ? mail->substr(offset, size) : std::string();
}

std::optional<Changes> KnownMailboxes::ChangesSince(MailboxId mailbox, std::uint64_t modseq) const {
  if (!parts_.applies->IsShown(store::PartitionOf(mailbox))) return std::nullopt;
  const auto state = parts_.memory->FindState(mailbox);
  if (!state.has_value() || modseq < state->highest_modseq) return std::nullopt;
  return Changes{.highest_modseq = state->highest_modseq, .uid_next = state->uid_next};
}

std::optional<Changes> KnownMailboxes::AppliedChangesSince(MailboxId mailbox, std::uint64_t modseq) const {
  return parts_.memory->ChangesSince(mailbox, modseq);
}

}  // namespace store
