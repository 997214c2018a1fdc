#include "queue/packed_envelope.h"

#include <array>
#include <charconv>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/bytes.h"
#include "base/check.h"

namespace queue {
namespace {

constexpr std::uint8_t kSmtpUtf8 = 1;
constexpr int kBodyShift = 1;
constexpr int kReturnShift = 3;
constexpr std::uint8_t kIsNumber = 1 << 5;
constexpr std::uint8_t kHasEnvelopeId = 1 << 6;
constexpr std::uint8_t kHasAliases = 1 << 7;   // Or fields, with no alias before them.
constexpr std::uint8_t kHasOriginal = 1 << 4;  // Above the notify bits.
constexpr std::uint8_t kNotifyBits = kHasOriginal - 1;
constexpr std::uint8_t kHasOtherSentTo = 1 << 5;  // Than the recipient before.
constexpr std::uint8_t kHasRole = 1 << 6;         // Another than that of an addressee. It follows with its note.

// Ours are 16 hexadecimal digits.
std::optional<std::uint64_t> NumberOf(std::string_view id) {
  if (id.size() != 16 || id.find_first_not_of("0123456789abcdef") != std::string_view::npos) return std::nullopt;
  std::uint64_t number = 0;
  std::from_chars(id.data(), id.data() + id.size(), number, 16);
  return number;
}

}  // namespace

void PackOrigin(const mail::Envelope& envelope, std::string* out) {
  out->clear();
  base::Encoder e(*out);
  for (const std::string* field : {&envelope.client_ip, &envelope.helo, &envelope.auth_account, &envelope.protocol}) {
    e.Text(*field);
  }
  e.U8(std::to_underlying(envelope.form));
  e.U8(std::to_underlying(envelope.origin));
  e.Varint(envelope.owner.id.value());
  e.Text(envelope.owner.address);
  for (const std::string& account : envelope.redirectors) e.Text(account);
}

void PackEnvelope(const mail::Envelope& envelope, base::WallTime queued_at, std::string* out) {
  const std::optional<std::uint64_t> number = NumberOf(envelope.id);
  const bool has_aliases = !envelope.aliases.empty() || !envelope.fields.empty();
  out->clear();
  base::Encoder e(*out);
  e.I64(base::MicrosOf(queued_at));
  e.U8(static_cast<std::uint8_t>(
      (envelope.smtputf8 ? kSmtpUtf8 : 0) | static_cast<unsigned>(envelope.body) << kBodyShift |
      static_cast<unsigned>(envelope.dsn_return) << kReturnShift | (number.has_value() ? kIsNumber : 0U) |
      (envelope.envelope_id.empty() ? 0U : kHasEnvelopeId) | (has_aliases ? kHasAliases : 0U)));
  if (number.has_value()) {
    e.U64(*number);
  } else {
    e.Text(envelope.id);
  }
  // In unsigned numbers, where a difference of any two wraps round and back.
  e.Varint(base::ZigZag(static_cast<std::uint64_t>(base::MicrosOf(envelope.received)) -
                        static_cast<std::uint64_t>(base::MicrosOf(queued_at))));
  e.Text(envelope.sender);
  if (!envelope.envelope_id.empty()) e.Text(envelope.envelope_id);
  std::string_view sent_to;
  for (const mail::Recipient& recipient : envelope.recipients) {
    const bool has_other_sent_to = recipient.sent_to != sent_to;
    sent_to = recipient.sent_to;
    e.U8(static_cast<std::uint8_t>(recipient.notify | (recipient.original.empty() ? 0U : kHasOriginal) |
                                   (has_other_sent_to ? kHasOtherSentTo : 0U) |
                                   (recipient.role == mail::Role::kAddressee ? 0U : kHasRole)));
    e.Text(recipient.address);
    if (!recipient.original.empty()) e.Text(recipient.original);
    if (has_other_sent_to) e.Text(sent_to);
    if (recipient.role == mail::Role::kAddressee) continue;
    e.U8(std::to_underlying(recipient.role));
    e.Text(recipient.role == mail::Role::kArchive ? recipient.shard : recipient.list_note);
  }
  if (!has_aliases) return;
  e.Varint(envelope.aliases.size());
  for (const std::string& alias : envelope.aliases) e.Text(alias);
  if (!envelope.fields.empty()) e.Text(envelope.fields);
}

base::WallTime QueuedAtOf(const char* packed) {
  return base::WallTimeOf(base::LoadLe<std::int64_t>(packed));
}

mail::Envelope UnpackEnvelope(const PackedText& packed, std::uint32_t recipient_count) {
  base::Decoder in(packed.envelope);
  mail::Envelope envelope;
  const std::int64_t queued_at = in.I64();
  const std::uint8_t flags = in.U8();
  envelope.smtputf8 = (flags & kSmtpUtf8) != 0;
  envelope.body = static_cast<mail::BodyType>(flags >> kBodyShift & 3);
  envelope.dsn_return = static_cast<mail::DsnReturn>(flags >> kReturnShift & 3);
  envelope.id = (flags & kIsNumber) != 0 ? fmt::format("{:016x}", in.U64()) : std::string(in.Text());
  envelope.received =
      base::WallTimeOf(static_cast<std::int64_t>(static_cast<std::uint64_t>(queued_at) + base::UnZigZag(in.Varint())));
  envelope.sender = in.Text();
  if ((flags & kHasEnvelopeId) != 0) envelope.envelope_id = in.Text();
  envelope.recipients.resize(recipient_count);
  std::string_view sent_to;
  for (mail::Recipient& recipient : envelope.recipients) {
    const std::uint8_t bits = in.U8();
    recipient.notify = bits & kNotifyBits;
    recipient.address = in.Text();
    if ((bits & kHasOriginal) != 0) recipient.original = in.Text();
    if ((bits & kHasOtherSentTo) != 0) sent_to = in.Text();
    recipient.sent_to = sent_to;
    if ((bits & kHasRole) == 0) continue;
    recipient.role = static_cast<mail::Role>(in.U8());
    (recipient.role == mail::Role::kArchive ? recipient.shard : recipient.list_note) = in.Text();
  }
  if ((flags & kHasAliases) != 0) envelope.aliases.resize(in.Varint());
  for (std::string& alias : envelope.aliases) alias = in.Text();
  if (!in.AtEnd()) envelope.fields = in.Text();
  CHECK(in.AtEnd());  // Packed here, so it unpacks.
  base::Decoder origin(packed.origin);
  for (std::string* field : {&envelope.client_ip, &envelope.helo, &envelope.auth_account, &envelope.protocol}) {
    *field = origin.Text();
  }
  envelope.form = static_cast<mail::Form>(origin.U8());
  envelope.origin = static_cast<mail::Origin>(origin.U8());
  envelope.owner.id = decltype(mail::Owner::id)(origin.Varint());
  envelope.owner.address = origin.Text();
  while (origin.remaining() > 0) envelope.redirectors.emplace_back(origin.Text());
  return envelope;
}

}  // namespace queue
