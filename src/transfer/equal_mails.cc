#include "transfer/equal_mails.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "mail/digest.h"
#include "mail/line_ends.h"

namespace transfer {

using base::Result;

namespace {

constexpr std::string_view kLastLineEnd = "\r\n";

std::array<std::uint8_t, 32> WholeDigestOf(std::string_view text) {
  mail::Digest digest;
  digest.Update(text);
  return digest.FinishWhole();
}

}  // namespace

std::string ComparableText(std::string_view bytes) {
  mail::LineEndNormalizer normalizer;
  std::string text;
  normalizer.Append(bytes, text);
  normalizer.Finish(text);
  std::ranges::replace(text, '\0', '\x80');
  if (text.ends_with(kLastLineEnd)) text.resize(text.size() - kLastLineEnd.size());
  return text;
}

std::int64_t WholeSecondsOf(std::int64_t date_us) {
  return std::chrono::floor<std::chrono::seconds>(std::chrono::microseconds(date_us)).count();
}

Result<EqualMails> EqualMails::List(StoredAccount* account, store::MailboxId mailbox, UidSet* taken) {
  EqualMails equal(account, mailbox, taken);
  for (std::uint32_t next = 1;;) {
    next = taken->FirstAbsentFrom(next);
    ASSIGN_OR_RETURN(const std::vector<StoredMail> mails, account->ListSome(mailbox, next));
    if (mails.empty()) return equal;
    for (const StoredMail& mail : mails) {
      const Place place{.uid = mail.uid, .gap = std::exchange(next, mail.uid + 1)};
      if (taken->Contains(mail.uid)) {
        taken->Add(place.gap, next);
      } else {
        equal.unread_.insert({mail.size_bytes, WholeSecondsOf(mail.date_us), place});
      }
    }
  }
}

Result<bool> EqualMails::Take(std::string_view bytes, std::int64_t date_us) {
  if (empty()) return false;
  const std::string text = ComparableText(bytes);
  const Sha256 wanted = WholeDigestOf(text);
  while (const auto known = read_.extract(wanted)) {
    if (TakeIfFree(known.mapped())) return true;
  }
  for (const std::optional<std::int64_t> second : {std::optional(WholeSecondsOf(date_us)), {}}) {
    for (const std::uint64_t size_bytes : {text.size() + kLastLineEnd.size(), text.size()}) {
      ASSIGN_OR_RETURN(const bool is_found, TakeUnread(wanted, size_bytes, second));
      if (is_found) return true;
    }
  }
  return false;
}

bool EqualMails::TakeLikely(std::uint64_t size_bytes, std::int64_t date_us) {
  const std::int64_t second = WholeSecondsOf(date_us);
  auto at = unread_.lower_bound({size_bytes, second});
  while (at != unread_.end() && at->size_bytes == size_bytes && at->second == second) {
    const Place place = at->place;
    at = unread_.erase(at);
    if (TakeIfFree(place)) return true;
  }
  return false;
}

Result<bool> EqualMails::TakeUnread(const Sha256& wanted, std::uint64_t size_bytes,
                                    std::optional<std::int64_t> second) {
  auto at = unread_.lower_bound({size_bytes, second.value_or(INT64_MIN)});
  while (at != unread_.end() && at->size_bytes == size_bytes && at->second == second.value_or(at->second)) {
    const Place place = at->place;
    at = unread_.erase(at);
    if (taken_->Contains(place.uid)) continue;
    ASSIGN_OR_RETURN(const std::optional<Sha256> digest, ReadDigest(place.uid));
    if (digest == wanted) return TakeIfFree(place);
    if (digest) read_.emplace(*digest, place);
  }
  return false;
}

// A mail that is damaged or gone equals no other. But a store that is away for a moment must not cause a second copy.
Result<std::optional<EqualMails::Sha256>> EqualMails::ReadDigest(std::uint32_t uid) {
  Result<std::string> bytes = account_->ReadAll(mailbox_, uid);
  if (!bytes) {
    RETURN_IF_ERROR(account_->ListSome(mailbox_, uid));
    bytes = account_->ReadAll(mailbox_, uid);
  }
  return bytes ? std::optional(WholeDigestOf(ComparableText(*bytes))) : std::nullopt;
}

bool EqualMails::TakeIfFree(Place place) {
  if (taken_->Contains(place.uid)) return false;
  taken_->Add(place.gap, place.uid + 1);
  return true;
}

}  // namespace transfer
