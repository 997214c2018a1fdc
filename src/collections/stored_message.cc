#include "collections/stored_message.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/base64.h"
#include "base/record.h"
#include "base/text.h"
#include "mail/digest.h"
#include "mail/header/date.h"
#include "mail/header/header.h"
#include "mail/mime/composer.h"

namespace collections {
namespace {

constexpr std::string_view kLabelField = "Posthorn-Object";
constexpr std::size_t kLabelLineBytes = 900;  // Lines stay within the limit of RFC 5322 §2.1.1.
// A longer outline is left out, so that the headers of a whole transaction fit into one log entry.
constexpr std::size_t kOutlineBytesMax = 1500;

// The content of kLabelField. docs/format/collections.md
struct Label {
  static constexpr std::uint8_t kRecordVersion = 1;

  std::uint8_t type = 0;  // A StoredMessage::Type.
  std::string name{};
  std::uint32_t expired_up_to = 0;
  std::string properties{};  // A record of its own, so that it can grow.
  std::string etag{};
  std::string schedule_tag{};
  bool is_imported = false;
  std::uint8_t kind = 0;  // An index into kKinds.
  std::string uid{};
  std::string subject{};
  bool is_private = false;
  std::string outline{};  // Empty: it is too long. That of a card has its addresses, one on each line.

  friend auto Fields(base::Of<Label> auto& v) {
    return std::tie(v.type, v.name, v.expired_up_to, v.properties, v.etag, v.schedule_tag, v.is_imported, v.kind, v.uid,
                    v.subject, v.is_private, v.outline);
  }
};

constexpr std::array kKinds{vobject::Kind::kEvent, vobject::Kind::kTask, vobject::Kind::kCard};

// The last field of a header, and the empty line.
std::string FormatLabel(StoredMessage::Type type, Label label) {
  label.type = std::to_underlying(type);
  const std::string text = base::EncodeBase64(base::EncodeRecord(label));
  std::string field = std::string(kLabelField) + ':';
  for (std::size_t at = 0; at < text.size(); at += kLabelLineBytes)
    field.append(" ").append(text, at, kLabelLineBytes).append("\r\n");
  return field + "\r\n";
}

base::Result<Label> ParseLabel(std::string_view header) {
  std::string text(mail::FindHeader(header, kLabelField).value_or(""));
  std::erase_if(text, [](char c) { return c == ' ' || c == '\r' || c == '\n'; });
  ASSIGN_OR_RETURN(base::DecodedRecord<Label> label, base::DecodeRecord<Label>(base::DecodeBase64(text).value_or("")));
  if (label.record.type > std::to_underlying(StoredMessage::Type::kProperties) || label.record.kind >= kKinds.size())
    return base::Error(base::Errc::kCorrupt, "the message is of an unknown type");
  return std::move(label.record);
}

std::string OutlineOf(std::string_view bytes) {
  const base::Result<vobject::Component> calendar = vobject::Parse(bytes);
  std::string outline = calendar ? vobject::WriteOutline(*calendar) : std::string();
  return outline.size() <= kOutlineBytesMax ? outline : std::string();
}

std::optional<vobject::Summary> SummaryOf(const Label& label) {
  vobject::Summary summary{.kind = kKinds[label.kind],
                           .uid = label.uid,
                           .subject = label.subject,
                           .is_private = label.is_private,
                           .schedule = {}};
  if (summary.kind == vobject::Kind::kCard) {
    for (std::string_view rest = label.outline; !rest.empty();)
      summary.addresses.emplace_back(base::TakeUntil(&rest, '\n'));
    return summary;
  }
  base::Result<vobject::Schedule> schedule = vobject::ReadOutline(label.outline);
  if (!schedule) return std::nullopt;
  summary.schedule = *std::move(schedule);
  return summary;
}

}  // namespace

std::string EtagOf(std::string_view bytes) {
  return mail::HexDigestOf(bytes);
}

base::Result<vobject::Summary> Summarize(Kind kind, std::string_view bytes) {
  auto object = kind == Kind::kCalendar ? vobject::ReadCalendarObject(bytes) : vobject::ReadCard(bytes);
  if (!object) return base::Error(base::Errc::kInvalid, std::move(object.error().message));
  return std::move(object->summary);
}

base::Result<StoredMessage> DecodeMessage(std::string_view message) {
  const std::size_t header_bytes = mail::HeaderSize(message);
  ASSIGN_OR_RETURN(const Label label, ParseLabel(message.substr(0, header_bytes)));
  StoredMessage decoded{.type = static_cast<StoredMessage::Type>(label.type),
                        .name = label.name,
                        .etag = label.etag,
                        .schedule_tag = label.schedule_tag,
                        .is_imported = label.is_imported,
                        .uid = label.uid,
                        .bytes = message.substr(header_bytes),
                        .expired_up_to = label.expired_up_to};
  if (decoded.type == StoredMessage::Type::kObject) decoded.summary = SummaryOf(label);
  if (decoded.type == StoredMessage::Type::kProperties) {
    ASSIGN_OR_RETURN(base::DecodedRecord<Properties> properties, base::DecodeRecord<Properties>(label.properties));
    decoded.properties = std::move(properties.record);
  }
  return decoded;
}

std::string HeaderOfObject(const Object& object, std::string_view bytes) {
  const vobject::Summary& summary = object.summary;
  const bool is_card = summary.kind == vobject::Kind::kCard;
  Label label{.name = object.name,
              .etag = object.etag,
              .schedule_tag = object.schedule_tag,
              .is_imported = object.is_imported,
              .kind = static_cast<std::uint8_t>(std::ranges::find(kKinds, summary.kind) - kKinds.begin()),
              .uid = summary.uid,
              .subject = summary.subject,
              .is_private = summary.is_private,
              .outline = is_card ? fmt::to_string(fmt::join(summary.addresses, "\n")) : OutlineOf(bytes)};
  return mail::FormatTextField("Subject", summary.subject) +
         mail::FormatField("Date", mail::FormatDate(object.modified)) + "MIME-Version: 1.0\r\n" +
         mail::FormatField("Content-Type", is_card ? "text/vcard; charset=utf-8" : "text/calendar; charset=utf-8") +
         "Content-Transfer-Encoding: 8bit\r\n" + FormatLabel(StoredMessage::Type::kObject, std::move(label));
}

std::string HeaderOfTombstone(std::string_view name, std::uint32_t expired_up_to) {
  return FormatLabel(StoredMessage::Type::kTombstone, {.name = std::string(name), .expired_up_to = expired_up_to});
}

std::string HeaderOfProperties(const Properties& properties) {
  return FormatLabel(StoredMessage::Type::kProperties, {.properties = base::EncodeRecord(properties)});
}

}  // namespace collections
