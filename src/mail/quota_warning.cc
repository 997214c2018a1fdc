#include "mail/quota_warning.h"

#include <string_view>

#include <fmt/format.h>

#include "base/counted.h"
#include "mail/mime/composer.h"

namespace mail {
namespace {

constexpr std::uint64_t kFullPercent = 100;

// "1.5 GB" as mail programs show sizes: in steps of 1024, one digit after the point.
std::string Size(std::uint64_t bytes) {
  constexpr std::string_view kUnits[] = {"bytes", "KB", "MB", "GB", "TB"};
  if (bytes < 1024) return fmt::format("{} {}", bytes, kUnits[0]);
  auto value = static_cast<double>(bytes);
  std::size_t unit = 0;
  while (value >= 1024 && unit + 1 < std::size(kUnits)) {
    value /= 1024;
    ++unit;
  }
  return fmt::format("{:.1f} {}", value, kUnits[unit]);
}

std::string UsedText(const QuotaWarning& warning) {
  std::string text = "In use:\r\n";
  text += warning.bytes_max == 0 ? fmt::format("  {}\r\n", Size(warning.bytes_used))
                                 : fmt::format("  {} of {}\r\n", Size(warning.bytes_used), Size(warning.bytes_max));
  text += warning.mails_max == 0
              ? fmt::format("  {}\r\n", base::Counted(warning.mails_used, "mail"))
              : fmt::format("  {} of {}\r\n", warning.mails_used, base::Counted(warning.mails_max, "mail"));
  return text;
}

}  // namespace

std::string ComposeQuotaWarning(const QuotaWarning& warning) {
  const bool is_full = warning.percent >= kFullPercent;
  const std::string state = is_full ? "Your mailbox is full" : fmt::format("Your mailbox is {}% full", warning.percent);
  std::string text = state + ".\r\n\r\n" + UsedText(warning) + "\r\n";
  text += is_full ? "New mail can no longer be delivered to you, and its senders are told so.\r\n"
                  : "When it is full, new mail can no longer be delivered to you, and its\r\nsenders are told so.\r\n";
  text +=
      "\r\n"
      "To free up space, delete mail that you no longer need, large mail first, and\r\n"
      "then empty your trash folder: mail in it counts until it is deleted there too.\r\n"
      "\r\n"
      "This mail was written by the mail system. Please ask your administrator if\r\n"
      "you need a larger mailbox.\r\n";
  return ComposeMessage(NoticeHeader(warning.address, state, "quota-" + warning.id, warning.now), {.content = text});
}

}  // namespace mail
