#include "sieve/reply_rules.h"

#include <algorithm>
#include <initializer_list>
#include <set>
#include <string>

#include "mail/ascii.h"
#include "mail/header/verdict_fields.h"

namespace sieve {
namespace {

// Loops are found by the account's name. This bounds what a chain of accounts can multiply a message by.
constexpr std::size_t kRedirectHopsMax = 5;

using Words = std::initializer_list<std::string_view>;

bool FieldHasAny(Message* message, std::string_view name, Words words) {
  return std::ranges::any_of(message->Find(name), [words](Field* field) {
    const std::string text = mail::LowerAscii(field->Text());
    return std::ranges::any_of(words, [&text](std::string_view word) { return text.contains(word); });
  });
}

bool IsAutomatic(Message* message) {
  return std::ranges::any_of(message->Find("Auto-Submitted"), [](Field* field) {
    const std::string_view text = field->Text();
    return !mail::EqualsIgnoreCase(text.substr(0, text.find_first_of(" ;(")), "no");
  });
}

bool IsFromList(Message* message) {
  const Words fields = {"List-Id",   "List-Help",  "List-Subscribe", "List-Unsubscribe",
                        "List-Post", "List-Owner", "List-Archive",   "Mailing-List"};
  return FieldHasAny(message, "Precedence", {"bulk", "list", "junk"}) ||
         std::ranges::any_of(fields, [message](std::string_view name) { return !message->Find(name).empty(); });
}

bool IsProgram(const mail::Address& sender) {
  const std::string name = mail::LowerAscii(sender.WithoutDetail('+').local);
  const Words names = {"mailer-daemon", "listserv", "majordomo", "noreply", "no-reply", "donotreply", "do-not-reply"};
  return std::ranges::find(names, name) != names.end() || name.starts_with("owner-") || name.ends_with("-owner") ||
         name.ends_with("-request") || name.ends_with("-bounces");
}

bool IsAddressedTo(Message* message, const std::function<bool(const mail::Address&)>& is_owner) {
  constexpr std::size_t kAddressesMax = 2000;
  std::size_t looked_at = 0;
  for (const std::string_view name : {"To", "Cc", "Bcc", "Resent-To", "Resent-Cc", "Resent-Bcc"}) {
    for (Field* const field : message->Find(name)) {
      const auto is_it = [&](const mail::ListedAddress& listed) {
        const auto address = ++looked_at <= kAddressesMax ? AddressOf(listed) : std::nullopt;
        return address && is_owner(*address);
      };
      if (looked_at < kAddressesMax && std::ranges::any_of(field->Addresses(), is_it)) return true;
    }
  }
  return false;
}

}  // namespace

std::string_view WhyNoVacation(Message* message, std::string_view sender, const Vacation& vacation,
                               const std::function<bool(const mail::Address&)>& is_own) {
  std::set<std::string> also_own;
  for (const std::string& text : vacation.addresses) {
    if (const auto mailbox = ParseMailbox(text)) also_own.insert(mailbox->address.CanonicalKey());
  }
  const auto is_owner = [&](const mail::Address& one) { return also_own.contains(one.CanonicalKey()) || is_own(one); };
  const auto address = mail::Address::Parse(sender, mail::kStoredAddress);
  if (!address || FieldHasAny(message, "Content-Type", {"multipart/report"})) return "a bounce";
  if (IsFromList(message)) return "list mail";
  if (IsAutomatic(message) || IsProgram(*address)) return "automatic mail";
  if (FieldHasAny(message, "X-Auto-Response-Suppress", {"oof", "all"})) return "the sender wants no reply";
  if (is_owner(*address)) return "own mail";
  return IsAddressedTo(message, is_owner) ? "" : "not addressed to the user";
}

std::string_view WhyNoNotification(Message* message) {
  return IsAutomatic(message) ? "automatic mail" : "";
}

std::string_view WhyNoRedirect(Message* message, std::string_view account, std::string_view to) {
  const std::vector<Field*> hops = message->Find(kRedirectedField);
  if (std::ranges::any_of(hops, [&](Field* hop) { return hop->Text() == account || hop->Text() == to; }))
    return "a loop";
  return hops.size() >= kRedirectHopsMax ? "redirected too often" : "";
}

std::optional<std::uint32_t> SpamPercent(std::string_view fields, mail::Class cls, double suspect_at) {
  constexpr double kThreshold = 50;
  const bool is_spam = cls == mail::Class::kSuspect || cls == mail::Class::kHeld;
  const auto verdict = mail::ReadVerdict(mail::FindVerdict(fields));
  if (!verdict && !is_spam) return std::nullopt;
  const double percent = verdict ? verdict->score * kThreshold / suspect_at : kThreshold;
  return static_cast<std::uint32_t>(is_spam ? std::clamp(percent, kThreshold, 100.0)
                                            : std::clamp(percent, 0.0, kThreshold - 1));
}

}  // namespace sieve
