#include "jmap/mime/header_forms.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "base/text.h"
#include "jmap/proto/values.h"
#include "mail/address/address_list.h"
#include "mail/ascii.h"
#include "mail/header/date.h"
#include "mail/header/header.h"
#include "mail/header/lexer.h"
#include "mail/header/quoted_string.h"

namespace jmap {
namespace {

// In the order of HeaderForm.
constexpr std::array<std::string_view, 7> kFormNames = {"asRaw",        "asText", "asAddresses", "asGroupedAddresses",
                                                        "asMessageIds", "asDate", "asURLs"};

struct DefinedField {
  std::string_view name;
  HeaderForm form;
  std::string_view property{};  // The convenience property, if it has one.
};

// The fields of RFC 5322 and RFC 2369. All others may be had in any form.
constexpr auto kDefinedFields = std::to_array<DefinedField>({
    {"From", HeaderForm::kAddresses, "from"},
    {"Sender", HeaderForm::kAddresses, "sender"},
    {"Reply-To", HeaderForm::kAddresses, "replyTo"},
    {"To", HeaderForm::kAddresses, "to"},
    {"Cc", HeaderForm::kAddresses, "cc"},
    {"Bcc", HeaderForm::kAddresses, "bcc"},
    {"Subject", HeaderForm::kText, "subject"},
    {"Date", HeaderForm::kDate, "sentAt"},
    {"Message-ID", HeaderForm::kMessageIds, "messageId"},
    {"In-Reply-To", HeaderForm::kMessageIds, "inReplyTo"},
    {"References", HeaderForm::kMessageIds, "references"},
    {"Comments", HeaderForm::kText},
    {"Keywords", HeaderForm::kText},
    {"Resent-From", HeaderForm::kAddresses},
    {"Resent-Sender", HeaderForm::kAddresses},
    {"Resent-Reply-To", HeaderForm::kAddresses},
    {"Resent-To", HeaderForm::kAddresses},
    {"Resent-Cc", HeaderForm::kAddresses},
    {"Resent-Bcc", HeaderForm::kAddresses},
    {"Resent-Date", HeaderForm::kDate},
    {"Resent-Message-ID", HeaderForm::kMessageIds},
    {"Return-Path", HeaderForm::kRaw},
    {"Received", HeaderForm::kRaw},
    {"List-Help", HeaderForm::kUrls},
    {"List-Unsubscribe", HeaderForm::kUrls},
    {"List-Subscribe", HeaderForm::kUrls},
    {"List-Post", HeaderForm::kUrls},
    {"List-Owner", HeaderForm::kUrls},
    {"List-Archive", HeaderForm::kUrls},
});

// RFC 8621 §4.1.2.2 allows the Text form only for some fields, but Twake Mail uses it for List-* and Return-Path.
bool IsFormAllowed(std::string_view field, HeaderForm form) {
  if (form == HeaderForm::kRaw || form == HeaderForm::kText) return true;
  if (form == HeaderForm::kGroupedAddresses) form = HeaderForm::kAddresses;
  return std::ranges::all_of(kDefinedFields, [&](const DefinedField& defined) {
    return defined.form == form || !mail::EqualsIgnoreCase(defined.name, field);
  });
}

// Encoded words are decoded within quotes too: RFC 2047 §5 forbids them there, but many programs put them there.
std::string DisplayNameOf(const std::optional<std::string>& phrase, TextRules rules) {
  return phrase.has_value() ? std::string(mail::Trim(HeaderText(*phrase, rules))) : std::string();
}

EmailAddress ToEmailAddress(const mail::ListedAddress& listed, TextRules rules) {
  std::string email = listed.mailbox == mail::kMissingMailbox ? "" : listed.mailbox.value_or("");
  // Spam encodes a whole mailbox. Decoded as the address, it would show a sender whom nobody has checked.
  if (listed.host == mail::kMissingHost && email.starts_with("=?") && !listed.name)
    return {.name = DisplayNameOf(email, rules)};
  if (listed.host != mail::kMissingHost) email = QuotedLocalPart(email) + "@" + listed.host.value_or("");
  std::erase_if(email, [](char c) { return c == '\r' || c == '\n'; });
  return {.name = DisplayNameOf(listed.name, rules), .email = HeaderRaw(email)};
}

json::value AddressObject(const EmailAddress& address) {
  json::object object(2);
  object.emplace("name", TextOrNull(address.name));
  object.emplace("email", address.email);
  return object;
}

json::array GroupedAddressesOf(std::string_view body, TextRules rules) {
  json::array groups;
  json::array* members = nullptr;  // Of the last group, while that is open.
  const auto open = [&](std::string_view name) {
    json::object& group = groups.emplace_back(json::object()).get_object();
    group.emplace("name", TextOrNull(name));
    members = &group["addresses"].emplace_array();
  };
  for (const mail::ListedAddress& listed : mail::ParseAddressList(body)) {
    if (listed.IsGroupEnd()) {
      members = nullptr;
    } else if (listed.IsGroupStart()) {
      open(DisplayNameOf(listed.mailbox, rules));
    } else {
      if (members == nullptr) open({});
      members->push_back(AddressObject(ToEmailAddress(listed, rules)));
    }
  }
  return groups;
}

// After '<'. Empty if the brackets are empty or do not close.
std::string TakeBracketed(mail::Lexer* lexer) {
  std::string text = HeaderRaw(lexer->TakeWhile([](char c) { return c != '>' && c != '<'; }));
  std::erase_if(text, mail::IsSpace);
  return lexer->Accept('>') ? text : std::string();
}

// RFC 2369 §2: the list ends at the first item that is not in angle brackets.
std::vector<std::string> UrlsOf(std::string_view body) {
  std::vector<std::string> urls;
  mail::Lexer lexer(body);
  do {
    lexer.SkipSpace();
    std::string url = lexer.Accept('<') ? TakeBracketed(&lexer) : std::string();
    if (url.empty()) break;
    urls.push_back(std::move(url));
    lexer.SkipSpace();
  } while (lexer.Accept(','));
  return urls;
}

json::value StringsOrNull(const std::vector<std::string>& strings) {
  return strings.empty() ? json::value() : json::value(ArrayOf(strings));
}

// RFC 8620 §1.4, with the sender's offset.
json::value DateValueOf(std::string_view body) {
  const std::optional<mail::HeaderDate> date = mail::ParseDate(body);
  if (!date.has_value() || std::chrono::abs(date->zone) >= std::chrono::hours(24)) return nullptr;
  return json::value(FormatDate({.time = std::chrono::floor<std::chrono::seconds>(date->time), .offset = date->zone}));
}

json::value ValueInForm(std::string_view body, HeaderForm form, TextRules rules) {
  switch (form) {
    case HeaderForm::kRaw:
      return json::value(HeaderRaw(body));
    case HeaderForm::kText:
      return json::value(HeaderText(body, rules));
    case HeaderForm::kAddresses: {
      json::array addresses;
      for (const EmailAddress& address : HeaderAddresses(body, rules)) addresses.push_back(AddressObject(address));
      return addresses;
    }
    case HeaderForm::kGroupedAddresses:
      return GroupedAddressesOf(body, rules);
    case HeaderForm::kMessageIds:
      return StringsOrNull(HeaderMessageIds(body));
    case HeaderForm::kDate:
      return DateValueOf(body);
    case HeaderForm::kUrls:
      return StringsOrNull(UrlsOf(body));
  }
  std::unreachable();
}

}  // namespace

base::Result<HeaderProperty> ParseHeaderProperty(std::string_view name) {
  if (!base::TakePrefix(&name, "header:") || name.ends_with(':')) {
    return base::Error(base::Errc::kInvalid, "there is no such property");
  }
  HeaderProperty property{.field = std::string(base::TakeUntil(&name, ':'))};
  if (!mail::IsFieldName(property.field)) return base::Error(base::Errc::kInvalid, "that is no name of a header field");
  if (name.starts_with("as")) {
    const auto* const form = std::ranges::find(kFormNames, base::TakeUntil(&name, ':'));
    if (form == kFormNames.end()) return base::Error(base::Errc::kInvalid, "there is no such form");
    property.form = static_cast<HeaderForm>(form - kFormNames.begin());
  }
  property.is_all = name == "all";
  if (!name.empty() && !property.is_all) return base::Error(base::Errc::kInvalid, "there is no such suffix");
  if (!IsFormAllowed(property.field, property.form)) {
    return base::Error(base::Errc::kInvalid, "this header field does not have that form");
  }
  return property;
}

base::Result<HeaderProperty> ParseEmailHeaderProperty(std::string_view name) {
  const auto* const defined = std::ranges::find(kDefinedFields, name, &DefinedField::property);
  if (name.empty() || defined == kDefinedFields.end()) return ParseHeaderProperty(name);
  return HeaderProperty{.field = std::string(defined->name), .form = defined->form};
}

bool IsAddressField(std::string_view name) {
  return std::ranges::any_of(kDefinedFields, [name](const DefinedField& defined) {
    return defined.form == HeaderForm::kAddresses && mail::EqualsIgnoreCase(defined.name, name);
  });
}

bool BeginsLikeMessage(std::string_view header) {
  if (header.starts_with("From ")) base::TakeUntil(&header, '\n');
  const std::optional<mail::HeaderField> first = mail::HeaderReader(header).Next();
  return first.has_value() && !first->name.empty() && mail::IsAsciiAlnum(first->name.front());
}

json::value HeaderValue(std::string_view header, const HeaderProperty& property, TextRules rules) {
  const std::vector<std::string_view> bodies = mail::FindHeaders(header, property.field);
  if (!property.is_all) return bodies.empty() ? json::value() : ValueInForm(bodies.back(), property.form, rules);
  json::array values;
  for (const std::string_view body : bodies) values.push_back(ValueInForm(body, property.form, rules));
  return values;
}

json::array HeaderList(std::string_view header) {
  json::array fields;
  mail::HeaderReader reader(header);
  while (const auto field = reader.Next()) {
    if (field->name.empty()) continue;
    json::object object(2);
    object.emplace("name", field->name);
    object.emplace("value", HeaderRaw(field->body));
    fields.push_back(std::move(object));
  }
  return fields;
}

std::vector<EmailAddress> HeaderAddresses(std::string_view body, TextRules rules) {
  std::vector<EmailAddress> addresses;
  for (const mail::ListedAddress& listed : mail::ParseAddressList(body)) {
    if (listed.host.has_value()) addresses.push_back(ToEmailAddress(listed, rules));
  }
  return addresses;
}

// RFC 5322 §4.5.4: words may stand between the ids.
std::vector<std::string> HeaderMessageIds(std::string_view body) {
  std::vector<std::string> ids;
  mail::Lexer lexer(body);
  for (lexer.SkipSpace(); !lexer.AtEnd(); lexer.SkipSpace()) {
    if (lexer.Peek() == '"') {
      lexer.TakeQuoted();
    } else if (!lexer.Accept('<')) {
      lexer.Skip();
    } else if (std::string id = TakeBracketed(&lexer); !id.empty()) {
      ids.push_back(std::move(id));
    }
  }
  return ids;
}

// Misplaced dots get no quotes: their owners write them so.
std::string QuotedLocalPart(std::string_view local) {
  const auto is_plain = [](char c) { return mail::IsAtext(c) || mail::IsHighByte(c) || c == '.'; };
  return std::ranges::all_of(local, is_plain) ? std::string(local) : mail::QuotedString(local);
}

}  // namespace jmap
