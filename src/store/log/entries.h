// The log entries of the store: what a change says, with every value decided before it is proposed.
// docs/format/store.md "Entries". Views point into the bytes that were decoded (or that the proposer holds). Decoding
// takes hostile bytes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "mail/envelope/delivery_id.h"
#include "replog/open_answer.h"
#include "store/log/watermark.h"
#include "store/sharing/mailbox_change.h"
#include "store/types.h"

namespace store {

// In the log: never renumber.
enum class EntryType : std::uint8_t {
  kCreateAccount = 1,
  kSetPassword = 2,
  kRemoveAccount = 3,
  kDeliver = 4,
  kCreateMailbox = 5,
  kDeleteMailbox = 6,
  kRenameMailbox = 7,
  kSubscribe = 8,
  kAppend = 9,
  kStoreFlags = 10,
  kCopy = 11,
  kExpunge = 12,
  kPurge = 13,
  kImport = 14,
  kSetUids = 15,
  kImportFlags = 16,
  kStoreFlagsIf = 17,
  kSpecialMailboxes = 18,
  kSetQuota = 19,
  kQuotaWarning = 20,
  kCredentials = 21,
  kDeliverDirect = 22,
  kRaiseIds = 23,
  kCloseAnswers = 24,
  kSiteValue = 25,
  kChangeValues = 26,
  kFile = 27,
  kStoreSharedFlags = 28,
  kStage = 29,
  kRestore = 30,
  kForget = 31,
  kSwapCredentials = 32,
  kRenameAccount = 33,
  kForgetAddress = 34,
  kPutBlob = 35,
  kRemoveBlobs = 36,
  kExpungeCopies = 37,
  kIndexEmails = 38,
  kExpireEmails = 39,
  kAdvanceLog = 40,
  kChangeMailbox = 41,
  kChangeCollections = 42,
};
inline constexpr EntryType kNewestEntryType = EntryType::kChangeCollections;
// The newest. A new version is this and 1, whichever entry it is of: a program stops at what is above its own newest
// one, and leaves out what it cannot read below that.
inline constexpr std::uint8_t kEntryVersion = 10;
inline constexpr std::uint8_t kEntryVersionPlain = 1;  // Of all entries without an EntryQuota.
inline constexpr std::uint8_t kEntryVersionWithQuota = 2;
inline constexpr std::uint8_t kEntryVersionMadeBefore = 2;   // Of CredentialsEntry with a UIDVALIDITY. Only read.
inline constexpr std::uint8_t kEntryVersionWithAliases = 3;  // Of DeliverDirectEntry.
inline constexpr std::uint8_t kEntryVersionAmended = 3;   // Of others: the fields as before, applied by another rule.
inline constexpr std::uint8_t kEntryVersionWithUse = 4;   // Of CreateMailboxEntry. Older programs refuse it.
inline constexpr std::uint8_t kEntryVersionWithMark = 5;  // Of DeliverDirectEntry. Older programs refuse it.
inline constexpr std::uint8_t kEntryVersionWithMailboxes = 6;        // Of DeliverEntry. Older programs refuse it.
inline constexpr std::uint8_t kEntryVersionDirectWithMailboxes = 7;  // Of DeliverDirectEntry. The same.
inline constexpr std::uint8_t kEntryVersionWithUidValidity = 8;      // Of CredentialsEntry. The same.
// An EntryKeep follows, and then the entry with the version that it has without.
inline constexpr std::uint8_t kEntryVersionWithKeep = 9;
// An EntryGrants follows, and then the entry with the version that it has without.
inline constexpr std::uint8_t kEntryVersionWithGrants = 10;

// The entry keeps what it removes for undelete (deleted/deleted_mail.h).
struct EntryKeep {
  std::int64_t time_us = 0;
  bool is_expiry = false;  // A retention rule removes the mail, and not its user.
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// The entry also changes the account's access list (sharing/grant_rows.h), as the ValueBatch with this id and time.
struct EntryGrants {
  std::uint64_t batch_id = 0;
  std::uint64_t created_us = 0;  // kBatchTimeMax at most.
};

// How the account's quota counts for an entry that brings mail: what is configured travels with it, so that nodes with
// another configuration decide the same.
struct EntryQuota {
  bool is_enforced = false;  // False: the proposer knows that there is room. It has set it aside.
  QuotaRule rule;
  bool is_doubled = false;  // The account may have twice its limits. Told by the entry's version.
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct CreateAccountEntry {
  std::string_view address;
  std::string_view password_hash;
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct SetPasswordEntry {
  std::string_view address;
  std::string_view password_hash;
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// In the log: never renumber.
enum class CredentialsChange : std::uint8_t {
  kCreateAccount = 0,  // As CreateAccountEntry, with keys.
  kReplace = 1,        // As SetPasswordEntry, with keys.
  kAddKeys = 2,        // Only while the account still has this password hash, and no keys.
};
inline constexpr CredentialsChange kLastCredentialsChange = CredentialsChange::kAddKeys;

// A password with its keys for SCRAM.
struct CredentialsEntry {
  CredentialsChange change = CredentialsChange::kReplace;
  std::string_view address;
  std::string_view password_hash;
  std::string_view scram_keys;     // kScramKeysBytesMax at most.
  std::uint32_t uid_validity = 0;  // Of an account that is made: its mailboxes begin with it, or above.
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct RemoveAccountEntry {
  std::string_view address;
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// A compare-and-set of an account's credentials.
struct SwapCredentialsEntry {
  std::string_view address;
  std::string_view old_hash;
  std::string_view password_hash;
  std::string_view scram_keys;  // kScramKeysBytesMax at most.

  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct RenameAccountEntry {
  std::uint32_t account = 0;
  std::string_view to;

  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// Removes what the partition still knows of an address that has no account.
struct ForgetAddressEntry {
  std::string_view address;

  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct DeliverEntry {
  struct Target {
    std::uint32_t account = 0;  // Its INBOX has the same number.
    mail::DeliveryId delivery_id;
    std::string_view prefix;
    std::uint32_t mailbox = 0;  // Where else than into the INBOX; it goes there when this one is gone. 0: nowhere.
  };
  // No retry of what is settled can come any more.
  struct Settled {
    std::uint32_t queue_partition = 0;
    Watermark mark;
  };
  std::int64_t date_us = 0;
  std::uint32_t ids_kept_hours = 0;
  std::vector<Target> targets;
  std::vector<Settled> settled;
  std::optional<EntryQuota> quota{};
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// Of a mail that did not go through the queue: with what only the history asks for. It leaves an open answer.
struct DeliverDirectEntry {
  DeliverEntry delivery;
  std::string_view mail_id;
  std::string_view client_ip;
  std::string_view helo;
  std::string_view auth_account;
  std::string_view protocol;
  std::vector<std::string_view> aliases{};  // See mail::Envelope::aliases.
  std::string_view mark{};                  // See replog::OpenAnswer. Empty, as of older programs: it leaves none.
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// Limits of the account travel in the entry, so that nodes with another configuration decide the same.
struct CreateMailboxEntry {
  std::uint32_t account = 0;
  std::string_view name;
  std::uint32_t names_max = 0;
  SpecialUse use = SpecialUse::kNone;  // The mailbox gets it if no other of the account has it.
  std::optional<EntryGrants> grants{};
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct DeleteMailboxEntry {
  std::uint32_t account = 0;
  std::string_view name;
  bool drops_bare_parents = true;  // Those that have nothing below them any more. False: as older programs did.
  std::optional<EntryKeep> keep{};
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct RenameMailboxEntry {
  std::uint32_t account = 0;
  std::string_view from;
  std::string_view to;
  std::uint32_t names_max = 0;
  std::uint32_t name_bytes_max = 0;  // For the children, whose names grow with their parent's.
  bool drops_bare_parents = true;    // As with DeleteMailboxEntry.
  std::optional<EntryGrants> grants{};
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// A MailboxChange.
struct ChangeMailboxEntry {
  std::uint32_t account = 0;
  MailboxChange::Action action = MailboxChange::Action::kUpdate;
  std::string_view name;
  std::uint32_t mailbox = 0;
  std::string_view new_name;
  std::optional<SpecialUse> use{};
  std::optional<std::uint32_t> sort_order{};
  std::optional<bool> subscribed{};
  std::uint32_t names_max = 0;
  std::uint32_t name_bytes_max = 0;
  std::uint64_t modseq = 0;  // Of kDestroy: the mailbox must not have changed since.
  std::optional<EntryKeep> keep{};
  std::optional<EntryGrants> grants{};
  bool destroys() const {
    return action == MailboxChange::Action::kDestroy || action == MailboxChange::Action::kDestroyWithMail;
  }
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct SubscribeEntry {
  std::uint32_t account = 0;
  std::string_view name;
  bool subscribed = false;
  std::uint32_t names_max = 0;
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// The mailboxes of special use, once in an account's life: those that are there get their use, the others are made.
struct SpecialMailboxesEntry {
  struct Item {
    SpecialUse use = SpecialUse::kNone;
    std::string_view name;
  };
  std::uint32_t account = 0;
  std::uint32_t names_max = 0;
  std::vector<Item> items;  // Of different uses and names.
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct EntryFlags {
  std::uint8_t system = 0;
  std::vector<std::string_view> keywords;
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct AppendEntry {
  std::uint32_t mailbox = 0;
  EntryFlags flags;
  std::int64_t date_us = 0;
  std::optional<EntryQuota> quota{};
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct StoreFlagsEntry {
  std::uint32_t mailbox = 0;
  std::uint8_t change = 0;  // FlagsChange.
  EntryFlags flags;
  std::vector<std::uint32_t> uids;
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// StoreFlags of those messages that nobody has changed since the client looked (RFC 7162 §3.1.3).
struct StoreFlagsIfEntry {
  StoreFlagsEntry change;
  std::uint64_t unchanged_since = 0;  // Messages with a greater MODSEQ stay as they are.
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// The flags that somebody may change. By default those of a mailbox's owner: all but the seen marks of others.
struct FlagScope {
  std::uint8_t system = mail::kAllSystemFlags;
  bool keywords = true;
  std::string_view seen_mark{};
};

// StoreFlagsIf by a user who is not the owner. Flags outside the scope stay, also when the flags are replaced.
struct StoreSharedFlagsEntry {
  StoreFlagsIfEntry store;
  FlagScope scope;
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// A delivery to one account whose Sieve script has chosen the mailboxes and flags.
inline constexpr std::size_t kFiledCopiesMax = 64;
struct FileEntry {
  struct Copy {
    std::uint32_t mailbox = 0;  // As DeliverEntry::Target::mailbox.
    EntryFlags flags;
  };
  DeliverEntry delivery;     // With one target, and without a quota of its own.
  std::vector<Copy> copies;  // None: the script has discarded the mail.
  bool keeps_discarded = false;
  std::optional<EntryQuota> quota{};
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// Puts a message among the account's deleted mail, from where a RestoreEntry moves it into the mailbox with others.
struct StageEntry {
  AppendEntry append;  // Without a quota of its own.
  std::int64_t time_us = 0;
  Usage earlier;  // What was staged before for the same command. It counts for the quota too.
  std::optional<EntryQuota> quota{};
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// Moves deleted or staged messages of the mailbox's account into the mailbox, in this order.
struct RestoreEntry {
  std::uint32_t mailbox = 0;
  bool is_staged = false;              // Then all of them must be there, or nothing changes.
  std::vector<std::uint32_t> numbers;  // None twice; at most kUidsPerEntryMax.
  std::int64_t time_us = 0;
  std::optional<EntryQuota> quota{};
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// Removes deleted mail for good.
struct ForgetEntry {
  struct Item {
    std::uint32_t account = 0;
    std::vector<std::uint32_t> numbers;  // Ascending; at most kPurgeStep.
  };
  std::vector<Item> items;  // Ascending by account, none twice; at most kPurgeStep.
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct CopyEntry {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  bool move = false;  // The sources are expunged in the same entry.
  std::vector<std::uint32_t> uids;
  std::optional<EntryQuota> quota{};
  std::optional<EntryKeep> keep{};  // Where its messages came from is kept.
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct ExpungeEntry {
  std::uint32_t mailbox = 0;
  bool only_deleted = false;
  std::vector<std::uint32_t> uids;
  std::optional<EntryKeep> keep{};
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// Expunges each message only if the copy that is to stay is there, and is not marked \Deleted.
struct ExpungeCopiesEntry {
  std::uint32_t mailbox = 0;
  std::vector<std::uint32_t> uids;
  std::uint32_t kept_mailbox = 0;        // Another one.
  std::vector<std::uint32_t> kept_uids;  // One for each of `uids`.
  std::optional<EntryKeep> keep{};
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// Removes up to kPurgeStep messages of a deleted mailbox, so that no apply takes long however large the mailbox was.
inline constexpr std::uint32_t kPurgeStep = 1000;
struct PurgeEntry {
  std::uint32_t mailbox = 0;
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// A message that comes from another mail system, with its UID there if the mailbox can still give it.
struct ImportEntry {
  std::uint32_t mailbox = 0;
  std::uint32_t uid = 0;  // 0: the next one.
  EntryFlags flags;
  std::int64_t date_us = 0;
  std::string_view origin;  // kOriginBytes: what the message is there. Imported once only.
  std::string_view uidl;    // See Message::uidl.
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// Gives an unused mailbox the UIDVALIDITY that it had elsewhere, and keeps UIDs that were used there from being used
// here.
struct SetUidsEntry {
  std::uint32_t mailbox = 0;
  std::uint32_t uid_validity = 0;  // 0: stays.
  std::uint32_t uid_next = 0;      // Smaller than what it is: stays.
  std::optional<EntryGrants> grants{};
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// Flags that imported messages have at their source now, for those whose flags only imports have changed here.
struct ImportFlagsEntry {
  struct Message {
    std::string_view origin;  // kOriginBytes.
    EntryFlags flags;
  };
  std::uint32_t mailbox = 0;
  std::vector<Message> messages;  // Ascending by origin, none twice; at most kSourceFlagsMax.
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// What of an account's quota is its own.
struct SetQuotaEntry {
  std::string_view address;
  OwnQuota own;
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// The mail that warns an account's owner, once for each warning that is due.
struct QuotaWarningEntry {
  std::uint32_t account = 0;
  std::uint8_t percent = 0;  // That the warning is about: dropped when another, or none, is due.
  std::int64_t date_us = 0;
  std::string_view prefix;
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// Mail may have been given ids that this log does not know: a copy of the volume was put back. Ids go on above all that
// clients can have seen, and all flags count as changed. One entry does this for up to kRaiseStep mailboxes.
inline constexpr std::uint32_t kRaiseStep = 1000;
struct RaiseIdsEntry {
  std::uint32_t mailbox = 0;  // The first; 0: all, and the partition's own counters.
  // Where ids begin at least; each mailbox's own go up by a step in any case (fresh_ids.h).
  std::uint32_t uid_validity = 0;
  std::uint32_t uid_next = 0;
  std::uint64_t modseq = 0;
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct CloseAnswersEntry {
  replog::ClosedAnswers closed;
  void Write(base::Encoder& out) const { closed.Write(out); }
  bool Read(base::Decoder& in) { return closed.Read(in); }
};

// In the log: never renumber.
enum class SiteValueChange : std::uint8_t {
  kPiece = 0,      // Another follows.
  kLastPiece = 1,  // The value is whole, and takes the place of the one before.
  kRemove = 2,
};
inline constexpr SiteValueChange kLastSiteValueChange = SiteValueChange::kRemove;

// A piece of something that is kept for the whole site, or its removal. May be a secret: never shown or logged.
struct SiteValueEntry {
  SiteValueChange change = SiteValueChange::kLastPiece;
  std::string_view name;        // IsSiteName().
  std::uint64_t put = 0;        // By chance: which pieces belong together.
  std::uint32_t piece = 0;      // Counts from 0.
  std::uint64_t bytes_max = 0;  // Of all values together (kSiteBytesMax).
  std::string_view bytes;
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// Revisions stay below 2^53, so that every JSON parser reads them exactly. This is a time in the year 2112.
inline constexpr std::int64_t kBatchTimeMax = std::int64_t{1} << 52;

// A ValueBatch (account_value.h) with the limits that apply to it. It may hold secrets, so it is never shown or logged.
struct ChangeValuesEntry {
  struct Change {
    std::string_view name;
    std::optional<std::string_view> bytes{};
    std::optional<std::uint64_t> expected_revision{};
  };
  std::uint32_t account = 0;
  std::uint64_t id = 0;
  std::uint64_t created_us = 0;  // kBatchTimeMax at most.
  bool is_retry = false;         // An earlier entry with this id may have been applied.
  std::uint64_t count_max = 0;
  std::uint64_t bytes_max = 0;
  std::vector<Change> changes;  // Ascending by name, none twice.

  bool OnlyRemoves() const;
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in, std::size_t changes_min = 1);
};

template <class Entry>
concept BringsMailUnderQuota = requires(const Entry& entry) { entry.quota.has_value(); };

template <class Entry>
concept TakesNamesAway = requires(const Entry& entry) { entry.drops_bare_parents; };

template <class Entry>
concept MayKeepDeleted = requires(const Entry& entry) { entry.keep.has_value(); };

template <class Entry>
concept MayChangeGrants = requires(const Entry& entry) { entry.grants.has_value(); };

// Writes nothing for an entry without grants.
void WriteGrantsPrefix(const std::optional<EntryGrants>& grants, base::Encoder& out);
// `version` has just been read. Returns the version that follows the prefix, if there is one, or 0 if it is damaged.
std::uint8_t ReadGrantsPrefix(std::uint8_t version, base::Decoder& in, std::optional<EntryGrants>& grants);

template <class Entry>
std::uint8_t VersionOf(const Entry& entry) {
  bool is_amended = false;
  if constexpr (TakesNamesAway<Entry>) is_amended = entry.drops_bare_parents;
  if constexpr (BringsMailUnderQuota<Entry>) {
    if (entry.quota.has_value() && !entry.quota->is_doubled) return kEntryVersionWithQuota;
    is_amended = entry.quota.has_value();
  }
  return is_amended ? kEntryVersionAmended : kEntryVersionPlain;
}

template <class Entry>
std::string EncodeEntry(const Entry& entry) {
  std::string text;
  base::Encoder out(text);
  if constexpr (MayChangeGrants<Entry>) WriteGrantsPrefix(entry.grants, out);
  if constexpr (MayKeepDeleted<Entry>) {
    if (entry.keep.has_value()) {
      out.U8(kEntryVersionWithKeep);
      entry.keep->Write(out);
    }
  }
  out.U8(VersionOf(entry));
  entry.Write(out);
  if constexpr (BringsMailUnderQuota<Entry>) {
    if (entry.quota.has_value()) entry.quota->Write(out);
  }
  return text;
}

// False: not an entry of this type and version. `entry` may be reused to save its memory.
template <class Entry>
bool DecodeEntry(std::string_view text, Entry& entry) {
  base::Decoder in(text);
  std::uint8_t version = in.U8();
  if constexpr (MayChangeGrants<Entry>) version = ReadGrantsPrefix(version, in, entry.grants);
  if constexpr (MayKeepDeleted<Entry>) {
    entry.keep.reset();
    if (version == kEntryVersionWithKeep) version = entry.keep.emplace().Read(in) ? in.U8() : 0;
  }
  if constexpr (BringsMailUnderQuota<Entry>) {
    entry.quota.reset();
    if (version == kEntryVersionWithQuota || version == kEntryVersionAmended) {
      const bool is_read = entry.Read(in) && entry.quota.emplace().Read(in) && in.AtEnd();
      if (is_read) entry.quota->is_doubled = version == kEntryVersionAmended;
      return is_read;
    }
  }
  if constexpr (TakesNamesAway<Entry>) {
    entry.drops_bare_parents = version == kEntryVersionAmended;
    if (version == kEntryVersionAmended) return entry.Read(in) && in.AtEnd();
  }
  return version == kEntryVersionPlain && entry.Read(in) && in.AtEnd();
}

// The same of the one entry with more behind its quota.
std::string EncodeEntry(const DeliverDirectEntry& entry);
bool DecodeEntry(std::string_view text, DeliverDirectEntry& entry);

// The same of those whose last field is there only when it is set.
std::string EncodeEntry(const DeliverEntry& entry);
bool DecodeEntry(std::string_view text, DeliverEntry& entry);
std::string EncodeEntry(const CreateMailboxEntry& entry);
bool DecodeEntry(std::string_view text, CreateMailboxEntry& entry);
std::string EncodeEntry(const CredentialsEntry& entry);
bool DecodeEntry(std::string_view text, CredentialsEntry& entry);

}  // namespace store
