#include "history/erasure.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "mail/ascii.h"

namespace history {
namespace {

// Another node's clock may have stamped an event that has just happened.
constexpr std::chrono::seconds kClockSkewMax{5};

bool MayBeInName(char c) {
  return mail::IsAsciiAlnum(c) || mail::IsHighByte(c) || c == '.' || c == '-' || c == '_';
}

}  // namespace

bool EventEraser::Erase(std::span<char> events, base::WallTime now) {
  bool has_changed = false;
  bool is_own = false;
  bool is_late = false;
  base::Decoder in(std::string_view(events.data(), events.size()));
  while (in.remaining() > 0) {
    const std::string_view bytes = in.Text();
    if (!in.ok()) break;
    if (bytes.empty() || bytes.front() == '\0') continue;
    const std::span<char> place = events.subspan(events.size() - in.remaining() - bytes.size(), bytes.size());
    // A headline is no event by itself, and shares the fate of the arrival before it.
    if (const base::Result<Event> event = Event::Decode(bytes)) {
      const bool is_time_wrong = event->time > now + kClockSkewMax;
      is_late = event->time > until_ && !is_time_wrong;
      // What follows a mail's arrival may name an address that the account has given up meanwhile.
      TakeAddressesAt(event->time, is_time_wrong || event->arrival() == nullptr);
      is_own = !is_late && IsOfOwnMail(*event);
    }
    if (is_own) std::ranges::fill(place, '\0');
    has_changed = is_own || (!is_late && Mask(place)) || has_changed;
  }
  return has_changed;
}

void EventEraser::TakeAddressesAt(base::WallTime time, bool takes_all) {
  addresses_.clear();
  for (const AddressSpan& span : spans_) {
    if (takes_all || span.Has(time)) addresses_.push_back(span.address);
  }
}

bool EventEraser::IsOwn(std::string_view address) const {
  return !address.empty() && std::ranges::any_of(addresses_, [&](const std::string& own) {
    return MatchAt(address, own) == address.size();
  });
}

bool EventEraser::IsOfOwnMail(const Event& event) {
  const std::optional<queue::QueueId> id = event.QueueIdOf();
  const Arrival* const arrival = event.arrival();
  if (arrival == nullptr) return id && own_mails_.contains({id->partition, id->index});
  const auto is_own = [this](const Arrival::Recipient& recipient) { return IsOwn(recipient.address); };
  if (!IsOwn(arrival->auth_account) && !IsOwn(arrival->sender) && !std::ranges::all_of(arrival->recipients, is_own)) {
    return false;
  }
  if (id) own_mails_.emplace(id->partition, id->index);
  return true;
}

std::size_t EventEraser::MatchAt(std::string_view text, std::string_view address) const {
  const std::size_t at_sign = address.rfind('@');
  if (!mail::StartsWithIgnoreCase(text, address.substr(0, at_sign))) return 0;
  std::size_t end = at_sign;
  if (end < text.size() && text[end] == delimiter_) {
    while (end < text.size() && (mail::IsAtext(text[end]) || MayBeInName(text[end]))) ++end;
  }
  return mail::StartsWithIgnoreCase(text.substr(end), address.substr(at_sign)) ? end + address.size() - at_sign : 0;
}

bool EventEraser::Mask(std::span<char> event) const {
  const std::string_view text(event.data(), event.size());
  bool has_changed = false;
  for (const std::string& address : addresses_) {
    for (std::size_t at = 1; at < text.size(); ++at) {
      const std::size_t size = MatchAt(text.substr(at), address);
      if (size == 0) continue;
      // A text begins with its length, which may look like a letter, and so may that of the next one.
      const bool is_whole_text = static_cast<unsigned char>(text[at - 1]) == size;
      const bool goes_on =
          MayBeInName(text[at - 1]) || (at + size < text.size() && mail::IsAsciiAlpha(text[at + size]));
      if (goes_on && !is_whole_text) continue;
      std::ranges::fill(event.subspan(at, size), '*');
      has_changed = true;
    }
  }
  return has_changed;
}

}  // namespace history
