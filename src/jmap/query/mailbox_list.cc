#include "jmap/query/mailbox_list.h"

#include <algorithm>
#include <ranges>
#include <set>

namespace jmap {
namespace {

using mailboxes::Email;

// How many of the indexes from 0 to `size` the predicate holds for. Those come first.
template <class F>
std::size_t CountLeading(std::size_t size, F holds) {
  const auto indexes = std::views::iota(0uz, size);
  return static_cast<std::size_t>(std::ranges::partition_point(indexes, holds) - indexes.begin());
}

}  // namespace

MailboxList::MailboxList(const mailboxes::AccountView& view, store::MailboxId mailbox, bool collapses_threads,
                         const Times& times)
    : by_date_(collapses_threads ? view.ThreadsIn(mailbox) : view.EmailsIn(mailbox)) {
  std::set<store::ThreadId> threads;
  for (const store::EmailId& id : std::views::keys(times)) {
    const std::optional<Email> email = view.Find(id);
    if (!email.has_value() || !email->IsIn(mailbox)) continue;
    if (collapses_threads && !threads.insert(email->thread()).second) continue;
    std::vector<Email> emails = collapses_threads ? view.EmailsOf(email->thread()) : std::vector{*email};
    std::erase_if(emails, [mailbox](const Email& one) { return !one.IsIn(mailbox); });
    Displace(emails, times);
  }
  std::ranges::sort(vacated_);
  std::ranges::sort(displaced_, {}, &Displaced::key);
  for (std::size_t i = 0; i < displaced_.size(); ++i) displaced_[i].index = i + CountStayingBelow(displaced_[i].key);
}

Email MailboxList::At(std::size_t index) const {
  const auto next = std::ranges::lower_bound(displaced_, index, {}, &Displaced::index);
  if (next != displaced_.end() && next->index == index) return next->email;
  const std::size_t staying = index - static_cast<std::size_t>(next - displaced_.begin());
  // vacated_[i] - i staying Emails lie before the i-th gap.
  return by_date_.At(staying +
                     CountLeading(vacated_.size(), [&](std::size_t i) { return vacated_[i] - i <= staying; }));
}

std::optional<std::size_t> MailboxList::IndexOf(const Email& email) const {
  const auto is_it = [id = email.id()](const Displaced& one) { return one.key.second == id; };
  if (const auto own = std::ranges::find_if(displaced_, is_it); own != displaced_.end()) return own->index;
  const std::optional<std::size_t> index = by_date_.IndexOf(email);
  if (!index.has_value() || std::ranges::binary_search(vacated_, *index)) return std::nullopt;
  const auto next = std::ranges::lower_bound(displaced_, KeyOf(email, {}), {}, &Displaced::key);
  return CountStayingBefore(*index) + static_cast<std::size_t>(next - displaced_.begin());
}

MailboxList::Key MailboxList::KeyOf(const Email& email, const Times& times) {
  const auto other = times.find(email.id());
  return {std::chrono::floor<std::chrono::seconds>(other == times.end() ? email.received_at() : other->second),
          email.id()};
}

void MailboxList::Displace(const std::vector<Email>& emails, const Times& times) {
  const std::optional<std::size_t> place = by_date_.IndexOf(emails.back());
  if (!place.has_value()) return;
  vacated_.push_back(*place);
  const Email last = std::ranges::max(emails, {}, [&times](const Email& email) { return KeyOf(email, times); });
  displaced_.push_back({.key = KeyOf(last, times), .email = last});
}

std::size_t MailboxList::CountStayingBefore(std::size_t index) const {
  return index - static_cast<std::size_t>(std::ranges::lower_bound(vacated_, index) - vacated_.begin());
}

std::size_t MailboxList::CountStayingBelow(const Key& key) const {
  const Times none;
  return CountStayingBefore(CountLeading(size(), [&](std::size_t i) { return KeyOf(by_date_.At(i), none) < key; }));
}

}  // namespace jmap
