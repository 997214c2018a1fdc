#include "mail/header/list_fields.h"

#include <algorithm>
#include <array>

#include "mail/ascii.h"
#include "mail/header/header.h"

namespace mail {
namespace {

constexpr std::array<std::string_view, 15> kListFields = {
    "bcc",      "cc",         "content-type", "date",   "from",    "in-reply-to", "message-id", "newsgroups",
    "priority", "references", "reply-to",     "sender", "subject", "to",          "x-priority"};
static_assert(std::ranges::is_sorted(kListFields));

}  // namespace

bool IsListField(std::string_view name) {
  return std::ranges::any_of(kListFields, [name](std::string_view field) { return EqualsIgnoreCase(field, name); });
}

std::string ListFieldsOf(std::string_view header) {
  std::string fields;
  HeaderReader reader(header);
  while (const auto field = reader.Next()) {
    if (!IsListField(field->name)) continue;
    fields += field->raw;
    if (!field->raw.ends_with('\n')) fields += "\r\n";
  }
  return fields += "\r\n";
}

}  // namespace mail
