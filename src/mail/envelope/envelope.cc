#include "mail/envelope/envelope.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/bytes.h"
#include "mail/envelope/old_form.h"

namespace mail {
namespace {

constexpr std::uint8_t kVersionWithoutAliases = 1;
constexpr std::uint8_t kVersionWithFields = 3;
constexpr std::uint8_t kVersionWithSentTo = 4;
constexpr std::uint8_t kVersionWithListRoles = 5;
constexpr std::uint8_t kVersionTyped = 6;
constexpr std::uint8_t kFlagSmtpUtf8 = 1;
constexpr std::uint8_t kNotifyMax = kNotifyNever | kNotifySuccess | kNotifyFailure | kNotifyDelay;
constexpr std::size_t kRecipientBytesMin = 3;  // Two empty texts and the notify byte.

base::Error Corrupt(std::string_view what) {
  return base::Error(base::Errc::kCorrupt, "stored envelope: " + std::string(what));
}

// The members of a list are neighbours, so its address is written once.
void EncodeSentTo(const std::vector<Recipient>& recipients, base::Encoder* encoder) {
  for (auto first = recipients.begin(); first != recipients.end();) {
    const auto last =
        std::find_if(first, recipients.end(), [first](const Recipient& one) { return one.sent_to != first->sent_to; });
    encoder->Varint(static_cast<std::uint64_t>(last - first));
    encoder->Text(first->sent_to);
    first = last;
  }
}

base::Result<> DecodeSentTo(base::Decoder* decoder, std::vector<Recipient>* recipients) {
  // Each recipient gets a copy, so a rotten length must not be multiplied.
  constexpr std::size_t kAddressBytesMax = 4096;
  for (std::size_t done = 0; done < recipients->size();) {
    const std::uint64_t count = decoder->Varint();
    const std::string_view address = decoder->Text();
    if (count == 0 || count > recipients->size() - done || address.size() > kAddressBytesMax)
      return Corrupt("the addresses that it was sent to do not fit its recipients");
    for (const std::size_t end = done + count; done < end; ++done) (*recipients)[done].sent_to = address;
  }
  return {};
}

void EncodeRoles(const std::vector<Recipient>& recipients, base::Encoder* encoder) {
  for (const Recipient& recipient : recipients) {
    encoder->U8(std::to_underlying(recipient.role));
    encoder->Text(recipient.role == Role::kArchive ? recipient.shard : recipient.list_note);
  }
}

base::Result<> DecodeRoles(base::Decoder* decoder, Role last, std::vector<Recipient>* recipients) {
  for (Recipient& recipient : *recipients) {
    recipient.role = static_cast<Role>(decoder->U8());
    const std::string_view note = decoder->Text();
    if (recipient.role > last || (recipient.role == Role::kAddressee && !note.empty()))
      return Corrupt("a field has a value that does not exist");
    (recipient.role == Role::kArchive ? recipient.shard : recipient.list_note) = note;
  }
  return {};
}

void EncodeTexts(const std::vector<std::string>& texts, base::Encoder* encoder) {
  encoder->Varint(texts.size());
  for (const std::string& text : texts) encoder->Text(text);
}

base::Result<> DecodeTexts(base::Decoder* decoder, std::vector<std::string>* texts) {
  const std::uint64_t count = decoder->Varint();
  if (count > decoder->remaining()) return Corrupt("it ends early");
  texts->resize(count);
  for (std::string& text : *texts) text = decoder->Text();
  return {};
}

base::Result<> DecodeRecipients(base::Decoder* decoder, std::vector<Recipient>* recipients) {
  const std::uint64_t count = decoder->Varint();
  // Checked before the memory is taken, so that a rotten count cannot ask for more than the input can hold.
  if (count > decoder->remaining() / kRecipientBytesMin) return Corrupt("it ends early");
  recipients->resize(count);
  for (Recipient& recipient : *recipients) {
    recipient.address = decoder->Text();
    recipient.notify = decoder->U8();
    recipient.original = decoder->Text();
    recipient.sent_to.clear();
    recipient.role = Role::kAddressee;
    recipient.list_note.clear();
    recipient.shard.clear();
    if (recipient.notify > kNotifyMax) return Corrupt("a field has a value that does not exist");
  }
  return {};
}

void EncodeTypedPart(const Envelope& envelope, base::Encoder* encoder) {
  encoder->U8(std::to_underlying(envelope.origin));
  encoder->Varint(envelope.owner.id.value());
  encoder->Text(envelope.owner.address);
  EncodeTexts(envelope.redirectors, encoder);
}

base::Result<> DecodeTypedPart(base::Decoder* decoder, Envelope* envelope) {
  envelope->origin = static_cast<Origin>(decoder->U8());
  if (envelope->origin > kLastOrigin) return Corrupt("a field has a value that does not exist");
  envelope->owner.id = decltype(Owner::id)(decoder->Varint());
  envelope->owner.address = decoder->Text();
  return DecodeTexts(decoder, &envelope->redirectors);
}

void EncodeInVersion(const Envelope& envelope, std::uint8_t version, std::string& out) {
  base::Encoder encoder(out);
  encoder.U8(version);
  encoder.U8(envelope.smtputf8 ? kFlagSmtpUtf8 : 0);
  encoder.U8(static_cast<std::uint8_t>(envelope.body));
  encoder.U8(static_cast<std::uint8_t>(envelope.cls));
  encoder.U8(static_cast<std::uint8_t>(envelope.dsn_return));
  encoder.I64(envelope.received.time_since_epoch().count());
  encoder.Text(envelope.id);
  encoder.Text(envelope.sender);
  encoder.Text(envelope.envelope_id);
  encoder.Text(envelope.client_ip);
  encoder.Text(envelope.helo);
  encoder.Text(envelope.auth_account);
  encoder.Text(envelope.protocol);
  encoder.Varint(envelope.recipients.size());
  for (const Recipient& recipient : envelope.recipients) {
    encoder.Text(recipient.address);
    encoder.U8(recipient.notify);
    encoder.Text(recipient.original);
  }
  EncodeTexts(envelope.aliases, &encoder);
  encoder.Text(envelope.fields);
  EncodeSentTo(envelope.recipients, &encoder);
  EncodeRoles(envelope.recipients, &encoder);
  if (version == kVersionTyped) EncodeTypedPart(envelope, &encoder);
}

}  // namespace

std::string_view NameOf(Origin origin) {
  constexpr std::array<std::string_view, std::to_underlying(kLastOrigin) + 1> kOriginNames{
      "smtp",   "submission",        "lmtp",         "jmap",      "calendar", "rule", "rule_report", "list",
      "notice", "postmaster_notice", "dmarc_report", "tls_report"};
  return kOriginNames.at(std::to_underlying(origin));
}

void Encode(const Envelope& envelope, std::string& out) {
  if (envelope.form == Form::kTyped) return EncodeInVersion(envelope, kVersionTyped, out);
  EncodeInVersion(WithMarks(envelope), kVersionWithListRoles, out);
}

base::Result<Envelope> DecodeEnvelope(std::string_view in) {
  Envelope envelope;
  RETURN_IF_ERROR(DecodeEnvelope(in, &envelope));
  return envelope;
}

base::Result<> DecodeEnvelope(std::string_view in, Envelope* envelope) {
  base::Decoder decoder(in);
  const std::uint8_t version = decoder.U8();
  if (!decoder.ok()) return Corrupt("it is empty");
  if (version < kVersionWithoutAliases || version > kVersionTyped) {
    return base::Error(base::Errc::kUnsupported, "stored envelope: version " + std::to_string(version) +
                                                     " is not known; a newer Posthorn wrote it, so run that one");
  }
  const std::uint8_t flags = decoder.U8();
  const std::uint8_t body = decoder.U8();
  const std::uint8_t cls = decoder.U8();
  const std::uint8_t dsn_return = decoder.U8();
  if (flags > kFlagSmtpUtf8 || body > static_cast<std::uint8_t>(BodyType::kBinary) || !IsClass(cls) ||
      dsn_return > static_cast<std::uint8_t>(DsnReturn::kHeaders)) {
    return Corrupt("a field has a value that does not exist");
  }
  envelope->smtputf8 = (flags & kFlagSmtpUtf8) != 0;
  envelope->body = static_cast<BodyType>(body);
  envelope->cls = static_cast<Class>(cls);
  envelope->dsn_return = static_cast<DsnReturn>(dsn_return);
  envelope->received = base::WallTime(base::WallTime::duration(decoder.I64()));
  envelope->id = decoder.Text();
  envelope->sender = decoder.Text();
  envelope->envelope_id = decoder.Text();
  envelope->client_ip = decoder.Text();
  envelope->helo = decoder.Text();
  envelope->auth_account = decoder.Text();
  envelope->protocol = decoder.Text();

  RETURN_IF_ERROR(DecodeRecipients(&decoder, &envelope->recipients));
  if (version == kVersionWithoutAliases) {
    envelope->aliases.clear();
  } else {
    RETURN_IF_ERROR(DecodeTexts(&decoder, &envelope->aliases));
  }
  envelope->fields = version >= kVersionWithFields ? decoder.Text() : std::string_view();
  if (version >= kVersionWithSentTo) RETURN_IF_ERROR(DecodeSentTo(&decoder, &envelope->recipients));
  const bool is_typed = version == kVersionTyped;
  if (version >= kVersionWithListRoles)
    RETURN_IF_ERROR(DecodeRoles(&decoder, is_typed ? kLastRole : Role::kListMember, &envelope->recipients));
  if (is_typed) RETURN_IF_ERROR(DecodeTypedPart(&decoder, envelope));
  if (!decoder.ok()) return Corrupt("it ends early");
  if (!decoder.AtEnd()) return Corrupt("there are bytes after its end");
  envelope->form = is_typed ? Form::kTyped : Form::kOld;
  if (!is_typed) ReadMarks(envelope);
  return {};
}

}  // namespace mail
