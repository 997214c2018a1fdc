#include "transfer/thunderbird_fields.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>

#include <fmt/format.h>

#include "base/counted.h"
#include "base/text.h"
#include "imap/proto/flags.h"
#include "mail/header/header.h"

namespace transfer {

namespace {

constexpr std::uint32_t kDeletedBit = 0x0008;
constexpr std::pair<std::uint32_t, std::string_view> kStatusBits[] = {
    {0x0001, "\\Seen"}, {0x0002, "\\Answered"}, {0x0004, "\\Flagged"}, {0x1000, "$Forwarded"}};

void AddFlag(std::string_view flag, std::vector<std::string>* flags) {
  const auto is_same = [&](const std::string& other) { return imap::EqualsIgnoreCase(other, flag); };
  if (std::ranges::none_of(*flags, is_same)) flags->emplace_back(flag);
}

void AddStatus(std::string_view value, ThunderbirdFields* fields) {
  std::uint32_t bits = 0;
  std::from_chars(value.data(), value.data() + value.size(), bits, 16);
  fields->is_deleted = fields->is_deleted || (bits & kDeletedBit) != 0;
  for (const auto& [bit, flag] : kStatusBits) {
    if ((bits & bit) != 0) AddFlag(flag, &fields->flags);
  }
}

}  // namespace

bool TakeThunderbirdField(std::string_view field, ThunderbirdFields* fields) {
  const auto read = mail::HeaderReader(field).Next();
  if (!read.has_value()) return false;
  const auto is_called = [&](std::string_view name) { return imap::EqualsIgnoreCase(read->name, name); };
  std::string value = mail::Unfold(read->body);
  if (is_called("X-Mozilla-Status")) {
    AddStatus(value, fields);
    return true;
  }
  if (is_called("X-Mozilla-Keys")) {
    for (std::string_view rest = value; !rest.empty();) {
      const std::string_view keyword = base::TakeUntil(&rest, ' ');
      if (!keyword.empty()) AddFlag(keyword, &fields->flags);
    }
    return true;
  }
  return is_called("X-Account-Key") ||
         (read->name.size() > 10 && imap::EqualsIgnoreCase(read->name.substr(0, 10), "X-Mozilla-"));
}

ThunderbirdFields TakeThunderbirdFields(std::string_view* mail) {
  ThunderbirdFields fields;
  while (const auto field = mail::HeaderReader(*mail).Next()) {
    if (field->name.empty() || !TakeThunderbirdField(field->raw, &fields)) break;
    mail->remove_prefix(field->raw.size());
  }
  return fields;
}

std::string DeletedInThunderbird(std::string_view place, std::uint64_t mails) {
  return fmt::format("{}: left out {} deleted in Thunderbird, which has yet to compact the folder", place,
                     base::Counted(mails, "mail"));
}

}  // namespace transfer
