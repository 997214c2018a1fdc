#include "smtp/submission/client_fields.h"

#include <algorithm>
#include <cstddef>
#include <set>

#include <fmt/format.h>

#include "base/text.h"
#include "filter/forged_fields.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/header/submitted_field.h"
#include "net/ip_text.h"

namespace smtp {
namespace {

// The word may be "192.0.2.1.", "ip:192.0.2.1:4711" or "ipv6:2001:db8::1".
bool IsWordWithAddress(std::string_view word) {
  base::TakePrefix(&word, "ipv6:");
  word = word.substr(0, word.find_last_not_of('.') + 1);
  if (net::IsIpAddress(word)) return true;
  while (word.contains('.')) {
    if (net::IsIpAddress(base::TakeUntil(&word, ':'))) return true;
  }
  return false;
}

bool HasIpAddress(std::string_view body) {
  std::string text = mail::LowerAscii(body);
  std::ranges::replace_if(text, [](char c) { return !mail::IsAsciiAlnum(c) && c != '.' && c != ':'; }, ' ');
  for (std::string_view rest = text; !rest.empty();) {
    if (IsWordWithAddress(base::TakeUntil(&rest, ' '))) return true;
  }
  return false;
}

// Real mail has dozens of names beside X-Originating-IP, so no list would do. A version such as 7.1.0.9 looks like an
// address. The name is in lower case.
bool MayNameClient(std::string_view name) {
  if (name == "x-mailer" || name.contains("version")) return false;
  return name.starts_with("x-") || name == "received-spf" || name == "authentication-results";
}

// The field stays, because servers count them to detect loops (RFC 5321 §6.3).
std::string ReceivedWithoutHosts(std::string_view body) {
  const std::size_t semicolon = body.rfind(';');
  const std::string_view date = semicolon == std::string_view::npos ? "" : body.substr(semicolon);
  // A field may lack its date, or have a comment after it.
  return fmt::format("Received: by hidden.invalid{}\r\n", HasIpAddress(date) ? "" : date);
}

}  // namespace

std::string WithoutClientFields(std::string_view fields) {
  const std::set<std::string> signed_names = filter::FindSignedFields(fields);
  std::string kept;
  mail::HeaderReader reader(fields);
  while (const auto field = reader.Next()) {
    const std::string name = mail::LowerAscii(field->name);
    const bool may_change = !signed_names.contains(name);
    // The field of our own sendmail names no client, and mail::BeginsHere() must still recognise it.
    if (may_change && name == "received" && !field->body.contains(mail::kSendmailMark)) {
      kept += ReceivedWithoutHosts(field->body);
    } else if (!may_change || !MayNameClient(name) || !HasIpAddress(field->body)) {
      kept += field->raw;
    }
  }
  return kept;
}

}  // namespace smtp
