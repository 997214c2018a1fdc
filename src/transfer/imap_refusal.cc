#include "transfer/imap_refusal.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/header/header.h"

namespace transfer {
namespace {

bool HasAnyOf(std::string_view reply, std::initializer_list<std::string_view> signs) {
  return std::ranges::any_of(signs,
                             [line = mail::LowerAscii(reply)](std::string_view sign) { return line.contains(sign); });
}

// Microsoft 365: "Request is throttled. Suggested Backoff Time: 299961 milliseconds".
std::optional<std::chrono::milliseconds> SuggestedBackoff(std::string_view reply) {
  constexpr std::string_view kLabel = "backoff time: ";
  constexpr std::uint64_t kDayMs = 86'400'000;
  const std::size_t at = mail::LowerAscii(reply).find(kLabel);
  if (at == std::string::npos) return std::nullopt;
  reply.remove_prefix(at + kLabel.size());
  const auto number = base::ParseNumber<std::uint64_t>(base::TakeUntil(&reply, ' '));
  if (!number) return std::nullopt;
  return std::chrono::milliseconds(std::min(*number, kDayMs));
}

}  // namespace

std::optional<std::chrono::milliseconds> PauseAskedFor(std::string_view reply) {
  // Gmail names no time, and blocks an account that has exceeded its limits for up to a day.
  if (HasAnyOf(reply, {"[overquota]", "exceeded command or bandwidth limits"})) return std::chrono::hours(1);
  if (!HasAnyOf(reply, {"[throttled]", "request is throttled"})) return std::nullopt;
  return SuggestedBackoff(reply).value_or(std::chrono::minutes(1));
}

bool SaysTemporary(std::string_view reply) {
  return HasAnyOf(
      reply, {"[unavailable]", "[inuse]", "[limit]", "too many simultaneous", "try again later", "server unavailable"});
}

bool SaysSessionEnded(std::string_view reply) {
  return HasAnyOf(reply, {"accesstokenexpired", "session invalidated", "session expired", "[expired]",
                          "authenticated but not connected"});
}

bool SaysLoginIsNotAllowed(std::string_view reply) {
  return HasAnyOf(reply, {"[privacyrequired]", "[expired]", "[webalert", "application-specific password",
                          "basicauthblocked", "basic authentication is disabled"});
}

// A mail about such a notice may have its subject, but has been received, or has a sender with an address.
std::optional<std::string> ReadExchangeSubstitute(std::string_view message) {
  constexpr std::size_t kNoticeBytesMax = 16u << 10;
  message = message.substr(0, kNoticeBytesMax);
  const std::string_view header = message.substr(0, mail::HeaderSize(message));
  const std::string subject = mail::Unfold(mail::FindHeader(header, "Subject").value_or(""));
  const std::string_view from = mail::FindHeader(header, "From").value_or("");
  const std::string_view words =
      std::string_view(subject).substr(std::min(subject.find_first_not_of(' '), subject.size()));
  if (!words.starts_with("Retrieval using the IMAP4 protocol failed") || mail::FindHeader(header, "Received") ||
      (from.contains('@') && !from.contains("Microsoft Exchange")))
    return std::nullopt;
  const std::size_t quoted = message.find("\nSubject:", header.size());
  return std::string(quoted == std::string_view::npos ? "" : message.substr(quoted + 1));
}

}  // namespace transfer
