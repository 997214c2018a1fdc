#include "accounts/login/calendar_feeds.h"

#include <optional>
#include <utility>

#include <fmt/format.h>

#include "accounts/policy.h"
#include "base/random.h"
#include "base/text.h"
#include "mail/address/removed_address.h"
#include "mail/digest.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;

constexpr std::size_t kFeedSecretBytes = 16;
constexpr std::string_view kFeedSuffix = ".ics";

std::string FeedIdOf(std::string_view digest) {
  constexpr std::size_t kIdDigits = 12;
  return std::string(digest.substr(0, kIdDigits));
}

// The owner's policy counts too, or sharing a calendar would get around it.
bool MayHaveFeed(const collections::Access& access, const collections::View& view) {
  const store::SiteTable& table = access.collections()->client()->site_table();
  const Policy of_user = PolicyOf(table, access.user().address, access.user().account);
  const Policy of_owner = PolicyOf(table, view.owner, view.collection.account);
  return !of_user.IsOn(Setting::kDav) && !of_user.IsOn(Setting::kFeeds) && !of_owner.IsOn(Setting::kFeeds);
}

base::Error NoSuchFeed() {
  return {base::Errc::kNotFound, "there is no such feed"};
}

}  // namespace

Task<Result<std::map<std::string, CalendarFeed>>> ListLiveFeeds(const collections::Access* access) {
  ASSIGN_OR_CO_RETURN(const auto all, co_await gateway::ListRecords<CalendarFeed>(access->collections()->client(),
                                                                                  access->user().account));
  std::map<std::string, CalendarFeed> live;
  for (const auto& [id, feed] : all) {
    const Result<collections::View> view = co_await access->Find({collections::Kind::kCalendar, feed.calendar});
    if (!view && !IsNotFound(view)) co_return base::Error(view.error());
    // Another's calendar that is not found may be shared again.
    if (view ? view->collection.mailbox.uid_validity == feed.uid_validity : feed.calendar.contains('~'))
      live.emplace(id, feed);
  }
  co_return live;
}

Task<Result<NewFeed>> CreateFeed(const collections::Access* access, std::string calendar) {
  gateway::Client* const mail = access->collections()->client();
  const store::AccountId user = access->user().account;
  ASSIGN_OR_CO_RETURN(const collections::View view, co_await access->Find({collections::Kind::kCalendar, calendar}));
  if (!MayHaveFeed(*access, view))
    co_return base::Error(base::Errc::kDenied, "a policy forbids feeds of this calendar");
  ASSIGN_OR_CO_RETURN(const auto all, co_await gateway::ListRecords<CalendarFeed>(mail, user));
  ASSIGN_OR_CO_RETURN(const auto live, co_await ListLiveFeeds(access));
  if (live.size() >= CalendarFeed::kMax)
    co_return base::Error(base::Errc::kLimit,
                          fmt::format("an account may have {} feeds; revoke one", CalendarFeed::kMax));
  const std::string secret = base::RandomHex(kFeedSecretBytes);
  const CalendarFeed record{.digest = mail::HexDigestOf(secret),
                            .calendar = std::move(calendar),
                            .uid_validity = view.collection.mailbox.uid_validity,
                            .created = access->collections()->clock()->WallNow()};
  const std::string id = FeedIdOf(record.digest);
  std::vector changes{PutRow(id, record)};
  for (const auto& [other, feed] : all) {
    if (!live.contains(other)) changes.push_back(RemoveRow<CalendarFeed>(other));
  }
  CO_RETURN_IF_ERROR(co_await mail->ChangeValues(user, std::move(changes)));
  co_return NewFeed{id, record, fmt::format("{}{}-{}{}", kFeedsPath, user.value(), secret, kFeedSuffix)};
}

Task<Result<OpenedFeed>> OpenFeed(collections::Collections* collections, auth::Directory* logins,
                                  std::string file_name) {
  gateway::Client* const mail = collections->client();
  std::string_view secret = file_name;
  const std::optional<std::uint64_t> number = base::ParseNumber<std::uint64_t>(base::TakeUntil(&secret, '-'));
  const store::AccountId id(number.value_or(0));
  if (!number || !secret.ends_with(kFeedSuffix) || !mail->IsMailboxPartition(store::PartitionOf(id)))
    co_return NoSuchFeed();
  const std::string digest = mail::HexDigestOf(secret.substr(0, secret.size() - kFeedSuffix.size()));
  ASSIGN_OR_CO_RETURN(const store::Account user, co_await mail->FindAccount(id));
  ASSIGN_OR_CO_RETURN(const auto feed, co_await gateway::ReadRecord<CalendarFeed>(mail, id, FeedIdOf(digest)));
  if (!feed || feed->digest != digest || mail::IsRemovedAddress(user.address)) co_return NoSuchFeed();
  ASSIGN_OR_CO_RETURN(const auth::Credentials credentials, co_await logins->Find(user.address));
  if (credentials.is_locked) co_return NoSuchFeed();
  const collections::Access access(collections, {user.address, id});
  ASSIGN_OR_CO_RETURN(collections::View view, co_await access.Find({collections::Kind::kCalendar, feed->calendar}));
  if (view.collection.mailbox.uid_validity != feed->uid_validity || !MayHaveFeed(access, view)) co_return NoSuchFeed();
  view.level = collections::Level::kRead;
  co_return OpenedFeed{access, std::move(view)};
}

}  // namespace accounts
