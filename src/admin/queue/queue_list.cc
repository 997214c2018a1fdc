#include "admin/queue/queue_list.h"

#include <algorithm>
#include <charconv>
#include <iterator>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "admin/queue/queue_walk.h"

namespace admin {
namespace {

// "w", the ticks of the time, a dot, the id.
std::optional<ListRank> ParseListRank(std::string_view text) {
  if (!text.starts_with('w')) return std::nullopt;
  base::WallTime::rep ticks = 0;
  const char* const end = text.data() + text.size();
  const auto [dot, error] = std::from_chars(text.data() + 1, end, ticks);
  if (error != std::errc() || dot == end || *dot != '.') return std::nullopt;
  const auto id = queue::QueueId::Parse({dot + 1, end});
  if (!id) return std::nullopt;
  return ListRank{.queued_at = base::WallTime(base::WallTime::duration(ticks)), .id = *id};
}

}  // namespace

std::optional<ListCursor> ListCursor::Parse(std::string_view text) {
  const std::size_t dot = text.find('.');
  const auto window_after = queue::QueueId::Parse(text.substr(0, dot));
  if (!window_after) return std::nullopt;
  if (dot == std::string_view::npos) return ListCursor{.window_after = *window_after};
  const auto after = ParseListRank(text.substr(dot + 1));
  if (!after) return std::nullopt;
  return ListCursor{.window_after = *window_after, .after = after};
}

std::string ListCursor::ToString() const {
  if (!after) return window_after.ToString();
  return fmt::format("{}.w{}.{}", window_after.ToString(), after->queued_at.time_since_epoch().count(),
                     after->id.ToString());
}

base::Result<ListCursor> CursorIn(const std::string& text) {
  const std::optional<ListCursor> cursor = text.empty() ? ListCursor() : ListCursor::Parse(text);
  if (!cursor) return base::Error(base::Errc::kInvalid, "\"after\" must be the \"next\" of the previous page");
  return *cursor;
}

async::Task<ListPage> ReadListPage(gateway::Queues queues, ListRequest request) {
  std::map<ListRank, queue::QueuedMail> first;  // One more than the page has, to know whether another page follows.
  const auto offer = [&request, &first](const queue::QueuedMail& mail) {
    const ListRank rank{.queued_at = mail.queued_at, .id = mail.id};
    const bool is_on_earlier_page = request.cursor.after && rank <= *request.cursor.after;
    const bool is_on_later_page = first.size() > request.mails_max && rank > first.rbegin()->first;
    if (is_on_earlier_page || is_on_later_page || !request.selection.Matches(mail, request.now)) return;
    first.emplace(rank, mail);
    if (first.size() > request.mails_max + 1) first.erase(std::prev(first.end()));
  };
  QueueWalk walk(queues, request.cursor.window_after);
  bool is_end = false;
  while (!is_end && walk.examined() < request.window_mails) {
    const auto mails = co_await walk.Next(request.window_mails - walk.examined());
    is_end = mails.empty();
    std::ranges::for_each(mails, offer);
  }
  ListPage page{.mails = {}, .examined = walk.examined(), .missing = walk.missing(), .next = {}};
  if (first.size() > request.mails_max) {
    first.erase(std::prev(first.end()));
    page.next = ListCursor{.window_after = request.cursor.window_after, .after = first.rbegin()->first};
  } else if (!is_end) {
    page.next = ListCursor{.window_after = walk.reached()};
  }
  for (auto& [rank, mail] : first) page.mails.push_back(std::move(mail));
  co_return page;
}

}  // namespace admin
