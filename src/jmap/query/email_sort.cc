#include "jmap/query/email_sort.h"

#include <algorithm>
#include <array>
#include <numeric>
#include <string_view>
#include <utility>

#include "imap/sort/sort_order.h"
#include "jmap/email/email_properties.h"

namespace jmap {
namespace {

using base::Result;
using mailboxes::Email;

struct SortProperty {
  std::string_view name;
  std::variant<imap::SortField, KeywordCheck::Scope, MessageKey::Property> by;
};
constexpr std::array<SortProperty, 9> kSortProperties = {{
    {"receivedAt", imap::SortField::kArrival},
    {"size", imap::SortField::kSize},
    {"from", MessageKey::Property::kFrom},
    {"to", MessageKey::Property::kTo},
    {"subject", MessageKey::Property::kSubject},
    {"sentAt", MessageKey::Property::kSentAt},
    {"hasKeyword", KeywordCheck::Scope::kEmail},
    {"allInThreadHaveKeyword", KeywordCheck::Scope::kAllInThread},
    {"someInThreadHaveKeyword", KeywordCheck::Scope::kSomeInThread},
}};

// The column's UIDs are only positions here.
template <class F>
MessageKeys ComputedKeys(std::span<const Email> emails, F key_of) {
  std::vector<std::uint32_t> positions(emails.size());
  std::iota(positions.begin(), positions.end(), 1);
  const auto column = std::make_shared<imap::KeyColumn>();
  for (const std::uint32_t position : positions) column->Add(position, key_of(emails[position - 1]));
  return {.keys = column->KeysOf(positions), .columns = {column}};
}

}  // namespace

Outcome<EmailSort> EmailSort::Parse(QueryScope scope, std::span<const Comparator> comparators) {
  EmailSort sort(scope);
  for (const Comparator& comparator : comparators) RETURN_IF_ERROR(sort.Add(comparator));
  if (comparators.empty()) sort.criteria_.push_back({.by = imap::SortField::kArrival, .is_ascending = false});
  return sort;
}

std::optional<EmailSort::Direction> EmailSort::date_order() const {
  const auto* const field = std::get_if<imap::SortField>(&criteria_.front().by);
  if (criteria_.size() > 1 || field == nullptr || *field != imap::SortField::kArrival) return std::nullopt;
  return criteria_.front().is_ascending ? Direction::kOldestFirst : Direction::kNewestFirst;
}

std::optional<EmailSort::Direction> EmailSort::snooze_order() const {
  if (criteria_.size() > 1 || !std::holds_alternative<SnoozeTime>(criteria_.front().by)) return std::nullopt;
  return criteria_.front().is_ascending ? Direction::kOldestFirst : Direction::kNewestFirst;
}

async::Task<Result<std::vector<Email>>> EmailSort::Sort(std::vector<Email> emails) {
  if (snooze_order() == Direction::kNewestFirst) std::ranges::reverse(emails);
  std::vector<imap::SortKeys> keys;
  std::vector<std::shared_ptr<const imap::KeyColumn>> columns;
  for (Criterion& criterion : criteria_) {
    ASSIGN_OR_CO_RETURN(MessageKeys loaded, co_await KeysOf(&criterion, emails));
    keys.push_back({.keys = std::move(loaded.keys), .reverse = !criterion.is_ascending});
    columns.insert(columns.end(), loaded.columns.begin(), loaded.columns.end());
  }
  co_return co_await scope_.services.workers->Run([&] {
    std::vector<Email> sorted;
    sorted.reserve(emails.size());
    for (const std::uint32_t index : imap::SortOrder(keys)) sorted.push_back(emails[index]);
    return sorted;
  });
}

Outcome<> EmailSort::Add(const Comparator& comparator) {
  if (comparator.property == "snoozedUntil" && !comparator.keyword && scope_.context->Uses(kSnoozeCapability)) {
    criteria_.push_back({.by = SnoozeTime(), .is_ascending = comparator.is_ascending});
    is_mutable_ = true;
    return {};
  }
  const auto* const known = std::ranges::find(kSortProperties, comparator.property, &SortProperty::name);
  if (known == kSortProperties.end()) return Failure("unsupportedSort", "Emails cannot be sorted by this property");
  const auto* const keyword_scope = std::get_if<KeywordCheck::Scope>(&known->by);
  if (keyword_scope == nullptr && comparator.keyword.has_value())
    return InvalidArguments("a comparator of this property has no keyword");
  Criterion& criterion = criteria_.emplace_back(Criterion{.is_ascending = comparator.is_ascending});
  if (keyword_scope != nullptr) {
    auto check = KeywordCheck::Of(scope_.view, *keyword_scope, comparator.keyword.value_or(""));
    if (!check.has_value()) return InvalidArguments("a comparator of this property needs a valid keyword");
    is_mutable_ = true;
    uses_threads_ = uses_threads_ || check->is_of_thread();
    criterion.by = *std::move(check);
  } else if (const auto* const property = std::get_if<MessageKey::Property>(&known->by)) {
    criterion.by = MessageKey{.property = *property, .collation = comparator.collation};
  } else {
    criterion.by = std::get<imap::SortField>(known->by);
  }
  return {};
}

async::Task<Result<MessageKeys>> EmailSort::KeysOf(Criterion* criterion, std::span<const Email> emails) {
  if (const auto* const key = std::get_if<MessageKey>(&criterion->by)) return LoadMessageKeys(scope_, *key, emails);
  if (std::holds_alternative<SnoozeTime>(criterion->by)) return SnoozeKeysOf(emails);
  return scope_.services.workers->Run([criterion, emails] {
    if (auto* const check = std::get_if<KeywordCheck>(&criterion->by))
      return ComputedKeys(emails, [check](const Email& email) { return check->HoldsFor(email) ? "1" : ""; });
    return ComputedKeys(emails, [field = std::get<imap::SortField>(criterion->by)](const Email& email) {
      return imap::KeyOf(field, {.arrival = std::chrono::floor<std::chrono::seconds>(email.received_at()),
                                 .size_bytes = email.size_bytes()});
    });
  });
}

// Other Emails go by receivedAt, so one that has returned stands among the mail that arrived at that time.
async::Task<Result<MessageKeys>> EmailSort::SnoozeKeysOf(std::span<const Email> emails) const {
  ASSIGN_OR_CO_RETURN(const mailboxes::Snoozes snoozes, co_await mailboxes::Snoozes::Read(scope_.view));
  co_return co_await scope_.services.workers->Run([&] {
    return ComputedKeys(emails, [&snoozes](const Email& email) {
      const mailboxes::SnoozeDetails* const snooze = snoozes.Of(email.id());
      const base::WallTime time = snooze != nullptr ? snooze->until : email.received_at();
      return imap::KeyOf(imap::SortField::kArrival, {.arrival = std::chrono::floor<std::chrono::seconds>(time)});
    });
  });
}

}  // namespace jmap
