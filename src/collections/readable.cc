#include "collections/readable.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "collections/stored_message.h"
#include "mail/ascii.h"
#include "mail/mime/composer.h"
#include "vobject/component.h"

namespace collections {
namespace {

void NameParty(const vobject::Property& property, mail::MessageHeader* header) {
  constexpr std::string_view kScheme = "mailto:";
  if (!mail::LowerAscii(property.value).starts_with(kScheme)) return;
  mail::NamedAddress party{std::string(property.ParameterValue("CN")), property.value.substr(kScheme.size())};
  if (property.name == "ORGANIZER") {
    header->from = std::move(party);
  } else if (std::ranges::count(header->to, party.address, &mail::NamedAddress::address) == 0) {
    header->to.push_back(std::move(party));
  }
}

// The parser bounds the depth.
void DescribeComponent(const vobject::Component& component, mail::MessageHeader* header, std::string* text) {
  if (component.name == "VTIMEZONE") return;
  for (const vobject::Property& property : component.properties) {
    *text += property.name;
    for (const vobject::Parameter& parameter : property.parameters)
      *text += fmt::format(" ({} {})", parameter.name, fmt::join(parameter.values, ", "));
    *text += fmt::format(": {}\n", vobject::UnescapeText(property.value));
    if (property.name == "ORGANIZER" || property.name == "ATTENDEE") NameParty(property, header);
  }
  if (header->subject.empty()) header->subject = component.Text(component.name == "VCARD" ? "FN" : "SUMMARY");
  for (const vobject::Component& child : component.components) {
    *text += '\n';
    DescribeComponent(child, header, text);
  }
}

}  // namespace

std::string ReadableMailboxName(std::string_view mailbox_name) {
  const std::optional<Key> key = KeyOfMailbox(mailbox_name);
  if (!key) return std::string(mailbox_name);
  return fmt::format("({}) {}", key->kind == Kind::kCalendar ? "calendar" : "contacts", key->name);
}

base::Result<std::string> ToReadableMail(std::string_view message, base::WallTime stored_at) {
  ASSIGN_OR_RETURN(const StoredMessage stored, DecodeMessage(message));
  if (stored.type != StoredMessage::Type::kObject) return std::string();
  const base::Result<vobject::Component> object = vobject::Parse(stored.bytes);
  if (!object) return base::Error(base::Errc::kCorrupt, object.error().message());
  mail::MessageHeader header{.date = stored_at, .message_id = stored.etag + "@collections.invalid"};
  mail::BodyPart text{.encoding = mail::PartEncoding::kQuotedPrintable};
  DescribeComponent(*object, &header, &text.content);
  const bool is_card = object->name == "VCARD";
  const mail::BodyPart file{.type = is_card ? "text/vcard; charset=utf-8" : "text/calendar; charset=utf-8",
                            .content = std::string(stored.bytes),
                            .encoding = mail::PartEncoding::kBase64,
                            .file_name = is_card ? "contact.vcf" : "event.ics"};
  return mail::ComposeMessage(header, {.type = "multipart/mixed", .parts = {text, file}});
}

}  // namespace collections
