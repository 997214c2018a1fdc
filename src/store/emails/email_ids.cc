#include "store/emails/email_ids.h"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

namespace store {
namespace {

constexpr std::size_t kDigitsOfU64 = 16;
constexpr std::size_t kDigitsOfU32 = 8;

bool HasIdForm(std::string_view text, char kind, std::size_t digits) {
  const auto is_digit = [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); };
  return text.size() == 1 + digits && text.front() == kind && std::ranges::all_of(text.substr(1), is_digit);
}

std::uint64_t ValueOfIdDigits(std::string_view digits) {
  std::uint64_t value = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), value, 16);
  return value;
}

}  // namespace

std::string FormatId(const EmailId& id) {
  return fmt::format("M{:016x}{:016x}", static_cast<std::uint64_t>(base::MicrosOf(id.received)), id.digest);
}

std::string FormatId(ThreadId id) {
  return fmt::format("T{:016x}", id.value());
}

std::string FormatId(const FolderId& id) {
  return fmt::format("F{:016x}{:08x}", id.mailbox.value(), id.uid_validity);
}

std::optional<EmailId> ParseEmailId(std::string_view text) {
  if (!HasIdForm(text, 'M', 2 * kDigitsOfU64)) return std::nullopt;
  return EmailId{.received = base::WallTimeOf(static_cast<std::int64_t>(ValueOfIdDigits(text.substr(1, kDigitsOfU64)))),
                 .digest = ValueOfIdDigits(text.substr(1 + kDigitsOfU64))};
}

std::optional<ThreadId> ParseThreadId(std::string_view text) {
  if (!HasIdForm(text, 'T', kDigitsOfU64)) return std::nullopt;
  return ThreadId(ValueOfIdDigits(text.substr(1)));
}

std::optional<FolderId> ParseFolderId(std::string_view text) {
  if (!HasIdForm(text, 'F', kDigitsOfU64 + kDigitsOfU32)) return std::nullopt;
  return FolderId{.mailbox = MailboxId(ValueOfIdDigits(text.substr(1, kDigitsOfU64))),
                  .uid_validity = static_cast<std::uint32_t>(ValueOfIdDigits(text.substr(1 + kDigitsOfU64)))};
}

}  // namespace store
