#include "filter/reputation/campaign_copies.h"

#include <utility>

namespace filter {
namespace {

std::size_t HeapBytesOf(const RecentCopy& copy) {
  constexpr std::size_t kAllocatorOverhead = 16;
  std::size_t bytes = copy.mail_id.size() + 2 * kAllocatorOverhead + copy.accounts.capacity() * sizeof(std::string);
  for (const Identity& sender : copy.senders) bytes += sender.address.size() + kAllocatorOverhead;
  for (const std::string& account : copy.accounts) bytes += account.size() + kAllocatorOverhead;
  return bytes;
}

}  // namespace

void RecentCopies::SetOn(bool is_on) {
  ring_.With([is_on](Ring& ring) {
    ring.is_on = is_on;
    while (!is_on && !ring.slots.empty()) ring.DropOldest();
  });
}

void RecentCopies::Add(RecentCopy copy) {
  if (copy.sketch == learn::Sketch{}) return;  // It is like no other mail.
  const learn::Outline outline(copy.sketch);
  const std::size_t bytes = sizeof(Slot) + sizeof(outline) + HeapBytesOf(copy);
  const base::WallTime oldest = copy.received - limits_.age_max;
  ring_.With([&](Ring& ring) {
    if (!ring.is_on) return;
    ring.slots.push_back({std::move(copy), bytes});
    ring.outlines.push_back(outline);
    ring.bytes += bytes;
    while (!ring.slots.empty() && (ring.bytes > limits_.bytes_max || ring.slots.front().copy.received < oldest)) {
      ring.DropOldest();
    }
  });
}

bool RecentCopies::empty() const {
  return ring_.With([](const Ring& ring) { return ring.slots.empty(); });
}

std::vector<RecentCopies::Number> RecentCopies::FindLike(const learn::Sketch& sketch, base::WallTime now) const {
  const learn::Outline sought(sketch);
  const base::WallTime oldest = now - limits_.age_max;
  return ring_.With([&](Ring& ring) {
    std::vector<Number> found;
    Number next = ring.first;
    for (const learn::Outline& outline : ring.outlines) {
      const Number number = next++;
      if (!sought.MayBeLike(outline)) continue;
      const RecentCopy& copy = *ring.Find(number);
      if (!copy.accounts.empty() && copy.received >= oldest) found.push_back(number);
    }
    return found;
  });
}

std::optional<RecentCopy> RecentCopies::Get(Number number) const {
  return ring_.With([number](Ring& ring) {
    const RecentCopy* const copy = ring.Find(number);
    return copy == nullptr ? std::nullopt : std::optional(*copy);
  });
}

void RecentCopies::SetAccounts(Number number, std::vector<std::string> accounts) {
  ring_.With([&](Ring& ring) {
    if (RecentCopy* const copy = ring.Find(number)) copy->accounts.swap(accounts);
  });
}

void RecentCopies::Ring::DropOldest() {
  bytes -= slots.front().bytes;
  slots.pop_front();
  outlines.pop_front();
  first += 1;
}

}  // namespace filter
