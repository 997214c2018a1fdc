// The arguments and answers of calls as bytes between two nodes. docs/format/rpc.md
//
// Each type has one list of its fields, for both directions: what is written and what is read cannot differ.
#pragma once

#include <array>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/clock.h"
#include "base/id.h"
#include "base/result.h"
#include "gateway/queue_host.h"
#include "mail/envelope.h"
#include "mail/text_sieve.h"
#include "queue/mail_queue.h"
#include "store/mail_store.h"

namespace gateway {

// What one node knows of a question about several partitions.
template <class Row>
struct Share {
  std::vector<replog::PartitionId> partitions;  // Those that it has answered for.
  std::vector<Row> rows;
};

namespace wire {

// `Plain`, constant or not.
template <class T, class Plain>
concept Of = std::same_as<std::remove_const_t<T>, Plain>;

// Never reorder. A new field needs a new version of the cluster (cluster::map::kNewestVersion).
auto Fields(Of<store::Usage> auto& v) {
  return std::tie(v.bytes, v.mails);
}
auto Fields(Of<store::OwnQuota> auto& v) {
  return std::tie(v.bytes, v.mails);
}
auto Fields(Of<store::Credentials> auto& v) {
  return std::tie(v.password_hash, v.scram_keys);
}
auto Fields(Of<store::Account> auto& v) {
  return std::tie(v.id, v.address, v.usage, v.own_quota, v.has_special_mailboxes, v.has_scram_keys);
}
auto Fields(Of<store::Recipient> auto& v) {
  return std::tie(v.id, v.usage, v.own_quota);
}
auto Fields(Of<store::Flags> auto& v) {
  return std::tie(v.system, v.keywords);
}
auto Fields(Of<store::Mailbox> auto& v) {
  return std::tie(v.id, v.name, v.subscribed, v.exists, v.use, v.uid_validity, v.uid_next, v.highest_modseq, v.messages,
                  v.unseen, v.bytes, v.keywords);
}
auto Fields(Of<store::MailboxListing> auto& v) {
  return std::tie(v.mailbox, v.uids, v.first_unseen);
}
auto Fields(Of<store::MessageState> auto& v) {
  return std::tie(v.uid, v.modseq, v.modseq_before, v.flags, v.internal_date, v.size_bytes);
}
// Where its mail lies means nothing to another node.
auto Fields(Of<store::Message> auto& v) {
  return std::tie(v.uid, v.modseq, v.modseq_before, v.flags, v.internal_date, v.size_bytes, v.prefix, v.uidl, v.body.id,
                  v.body.size_bytes);
}
auto Fields(Of<store::Changes> auto& v) {
  return std::tie(v.highest_modseq, v.uid_next, v.changed, v.expunged, v.left, v.mailbox_gone);
}
auto Fields(Of<mail::TextSieve::Text> auto& v) {
  return std::tie(v.text, v.in_header);
}
auto Fields(Of<store::SiftedMail> auto& v) {
  return std::tie(v.is_ruled_out, v.text);
}
auto Fields(Of<store::FlagsStored> auto& v) {
  return std::tie(v.changed, v.modified);
}
auto Fields(Of<store::Copied> auto& v) {
  return std::tie(v.uid_validity, v.uids);
}
auto Fields(Of<store::Appended> auto& v) {
  return std::tie(v.uid_validity, v.uid);
}
auto Fields(Of<mail::DeliveryId> auto& v) {
  return std::tie(v.form, v.bytes);
}
auto Fields(Of<store::DeliveryTarget> auto& v) {
  return std::tie(v.address, v.delivery_id, v.prefix);
}
auto Fields(Of<store::Settled> auto& v) {
  return std::tie(v.queue_partition, v.below, v.except);
}
auto Fields(Of<store::Delivery> auto& v) {
  return std::tie(v.cls, v.internal_date, v.targets, v.need, v.settled);
}
auto Fields(Of<store::DeliveryOrigin> auto& v) {
  return std::tie(v.mail_id, v.client_ip, v.helo, v.auth_account, v.protocol, v.aliases, v.mark);
}
auto Fields(Of<store::Delivered> auto& v) {
  return std::tie(v.entry, v.refused);
}
auto Fields(Of<replog::OpenAnswer> auto& v) {
  return std::tie(v.partition, v.index, v.accepted, v.mark);
}
auto Fields(Of<replog::ClosedAnswers> auto& v) {
  return std::tie(v.indexes, v.changed);
}
auto Fields(Of<queue::QueueId> auto& v) {
  return std::tie(v.partition, v.index);
}
auto Fields(Of<queue::Pause> auto& v) {
  return std::tie(v.until, v.reason);
}
auto Fields(Of<queue::RecipientStatus> auto& v) {
  return std::tie(v.address, v.state, v.attempts, v.next_attempt, v.last_answer, v.destination, v.was_told,
                  v.was_released, v.pause);
}
auto Fields(Of<queue::QueuedMail> auto& v) {
  return std::tie(v.id, v.cls, v.envelope, v.queued_at, v.size_bytes, v.recipients);
}
auto Fields(Of<queue::QueueStatus> auto& v) {
  return std::tie(v.mails, v.recipients_waiting, v.recipients_claimed, v.recipients_held, v.bytes, v.destinations,
                  v.destinations_paused);
}
auto Fields(Of<store::ImportedMessage> auto& v) {
  return std::tie(v.uid, v.flags, v.internal_date, v.origin, v.uidl);
}
auto Fields(Of<store::Imported> auto& v) {
  return std::tie(v.uid, v.was_there);
}
auto Fields(Of<store::KnownOrigin> auto& v) {
  return std::tie(v.uid, v.is_here);
}
auto Fields(Of<store::SourceFlags> auto& v) {
  return std::tie(v.origin, v.flags);
}
auto Fields(Of<store::FlagsImported> auto& v) {
  return std::tie(v.changed, v.kept, v.refused);
}
auto Fields(Of<Share<store::Account>> auto& v) {
  return std::tie(v.partitions, v.rows);
}
auto Fields(Of<Share<replog::OpenAnswer>> auto& v) {
  return std::tie(v.partitions, v.rows);
}
auto Fields(Of<std::pair<std::uint32_t, std::uint32_t>> auto& v) {
  return std::tie(v.first, v.second);
}
// A mail travels beside the arguments.
auto Fields(Of<replog::Body> auto& /*body*/) {
  return std::tie();
}

template <class T>
concept HasFields = requires(T& value) { Fields(value); };

// The greatest value of each enumeration.
constexpr auto LastOf(store::SpecialUse /*any*/) {
  return store::kLastSpecialUse;
}
constexpr auto LastOf(store::FlagsChange /*any*/) {
  return store::FlagsChange::kRemove;
}
constexpr auto LastOf(store::MailPart /*any*/) {
  return store::MailPart::kWhole;
}
constexpr auto LastOf(mail::DeliveryId::Form /*any*/) {
  return mail::DeliveryId::Form::kDirect;
}
constexpr auto LastOf(mail::Class /*any*/) {
  return static_cast<mail::Class>(mail::kClassCount - 1);
}
constexpr auto LastOf(queue::RecipientState /*any*/) {
  return queue::kLastRecipientState;
}
constexpr auto LastOf(QueueChange /*any*/) {
  return QueueChange::kRemove;
}
constexpr auto LastOf(mffs::Need /*any*/) {
  return mffs::Need::kAccepted;
}
constexpr auto LastOf(base::Errc /*any*/) {
  return base::Errc::kUnsupported;
}

class Writer {
 public:
  explicit Writer(std::string& out) : out_(out) {}

  void Put(std::unsigned_integral auto number) { out_.Varint(number); }
  template <class Enum>
    requires std::is_enum_v<Enum>
  void Put(Enum value) {
    out_.Varint(static_cast<std::uint64_t>(value));
  }
  template <class Tag, class Rep>
  void Put(base::Id<Tag, Rep> id) {
    out_.Varint(id.value());
  }
  void Put(base::WallTime time) { out_.I64(base::MicrosOf(time)); }
  void Put(const std::string& text) { out_.Text(text); }
  void Put(const store::Origin& bytes) {
    for (const std::uint8_t byte : bytes) out_.U8(byte);
  }
  template <class T>
  void Put(const std::optional<T>& value) {
    Put(value.has_value());
    if (value.has_value()) Put(*value);
  }
  template <class T>
  void Put(const std::vector<T>& list) {
    Put(list.size());
    for (const T& element : list) Put(element);
  }
  void Put(const store::UidList& uids);
  void Put(const mail::Envelope& envelope);
  void Put(const HasFields auto& value) { PutAll(Fields(value)); }
  template <class T>
  void Put(const base::Result<T>& result) {
    Put(result.has_value());
    if (!result.has_value()) return PutError(result.error());
    if constexpr (!std::is_void_v<T>) Put(*result);
  }
  void PutAll(const auto& tuple) {
    std::apply([&](const auto&... field) { (Put(field), ...); }, tuple);
  }

 private:
  void PutError(const base::Error& error);

  base::Encoder out_;
};

// Takes hostile bytes. After the first thing that cannot be, nothing more is read.
class Reader {
 public:
  explicit Reader(std::string_view in) : in_(in) {}
  bool ok() const { return is_sound_ && in_.ok(); }
  bool AtEnd() const { return is_sound_ && in_.AtEnd(); }
  std::string_view Text() { return in_.Text(); }
  std::string_view Rest() { return in_.Rest(); }

  template <std::unsigned_integral Int>
  void Get(Int& number) {
    number = static_cast<Int>(UpTo(std::numeric_limits<Int>::max()));
  }
  template <class Enum>
    requires std::is_enum_v<Enum>
  void Get(Enum& value) {
    value = static_cast<Enum>(UpTo(static_cast<std::uint64_t>(LastOf(value))));
  }
  template <class Tag, class Rep>
  void Get(base::Id<Tag, Rep>& id) {
    id = base::Id<Tag, Rep>(static_cast<Rep>(UpTo(std::numeric_limits<Rep>::max())));
  }
  void Get(base::WallTime& time) { time = base::WallTimeOf(in_.I64()); }
  void Get(std::string& text) { text = in_.Text(); }
  void Get(store::Origin& bytes) {
    for (std::uint8_t& byte : bytes) byte = in_.U8();
  }
  template <class T>
  void Get(std::optional<T>& value) {
    value.reset();
    if (UpTo(1) == 1) Get(value.emplace());
  }
  template <class T>
  void Get(std::vector<T>& list) {
    list.clear();
    for (std::uint64_t left = UpTo(in_.remaining()); left > 0 && ok(); --left) Get(list.emplace_back());
  }
  void Get(store::UidList& uids);
  void Get(mail::Envelope& envelope);
  void Get(HasFields auto& value) { GetAll(Fields(value)); }
  template <class T>
  void Get(base::Result<T>& result) {
    if (UpTo(1) == 0) {
      result = GetError();
    } else if constexpr (std::is_void_v<T>) {
      result = {};
    } else {
      Get(*(result = T()));
    }
  }
  void GetAll(auto&& tuple) {
    std::apply([&](auto&... field) { (Get(field), ...); }, tuple);
  }

 private:
  std::uint64_t UpTo(std::uint64_t most);
  base::Error GetError();

  base::Decoder in_;
  bool is_sound_ = true;
};

base::Error Unreadable();

}  // namespace wire
}  // namespace gateway
