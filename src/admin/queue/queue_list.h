// A page of the queue, the oldest mail first.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/queue/queue_selection.h"
#include "async/asio.h"
#include "base/clock.h"
#include "gateway/queues.h"
#include "queue/mail_queue.h"

namespace admin {

// Where a mail stands in the list.
struct ListRank {
  base::WallTime queued_at{};
  queue::QueueId id{};
  friend auto operator<=>(const ListRank&, const ListRank&) = default;
};

// Where a page of the list begins. The queue can only be read in the order of ids, and a page must be cheap.
// So a very long queue is cut into windows by id, and each window is sorted by itself.
struct ListCursor {
  queue::QueueId window_after{};
  std::optional<ListRank> after{};  // Within the window; nothing: from its first mail.

  // A queue id is a cursor too. Nothing: the text is none.
  static std::optional<ListCursor> Parse(std::string_view text);
  std::string ToString() const;
  friend bool operator==(const ListCursor&, const ListCursor&) = default;
};

struct ListRequest {
  QueueSelection selection{};
  ListCursor cursor;
  base::WallTime now;
  std::size_t mails_max = 0;
  std::uint64_t window_mails = 0;
};

struct ListPage {
  std::vector<queue::QueuedMail> mails;
  std::uint64_t examined = 0;
  std::size_t missing = 0;         // As QueueWalk::missing().
  std::optional<ListCursor> next;  // Nothing: the list ends here.
};

// An empty text is the start. Errors: kInvalid.
base::Result<ListCursor> CursorIn(const std::string& text);

// Reads one window, and keeps no more mails than the page has.
async::Task<ListPage> ReadListPage(gateway::Queues queues, ListRequest request);

}  // namespace admin
