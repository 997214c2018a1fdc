#include "imap/server/mailbox_search.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "imap/proto/search_evaluation.h"
#include "mailboxes/object_ids.h"

namespace imap {
namespace {

constexpr std::uint64_t kMatchBytes = 8;

std::uint64_t MemoryOfSearch(const SearchKey& key, std::uint64_t messages) {
  constexpr std::uint64_t kMessageBytes = 64u << 10;
  constexpr std::uint64_t kBatchBytesMax = 2u << 20;
  const bool reads_text = !ContentTexts(key).empty() || !HeaderTexts(key).empty();
  return std::max(kMatchBytes * messages, reads_text ? std::min(kMessageBytes * messages, kBatchBytesMax) : 0);
}

}  // namespace

async::Task<std::expected<Found, Reply>> FindMessages(Conversation* c, Search* search) {
  if (search->charset == SearchCharset::kUnknown) {
    co_return std::unexpected(No(kCodeBadCharset, "this charset is not known; UTF-8 is"));
  }
  const MailboxView& view = c->selected->view;
  ResolveSets(search->key, view.size(), view.last_uid(), view.saved_uids());
  ResolveIntervals(search->key, std::chrono::floor<std::chrono::seconds>(c->services->clock->WallNow()));
  if (const auto resolved = co_await mailboxes::ResolveObjectIds(c->snapshot(), &search->key); !resolved) {
    co_return std::unexpected(ReplyTo(resolved.error()));
  }
  if (AsksModseq(search->key)) EnableCondstore(c);
  if (const auto held = co_await c->memory.Hold(MemoryOfSearch(search->key, view.size())); !held) {
    co_return std::unexpected(ReplyTo(held.error()));
  }
  auto found =
      co_await mailboxes::Search(c->snapshot(), &search->key,
                                 {.recent_uids = view.recent_uids(), .is_abandoned = [c] { return c->out.failed(); }});
  if (!found.has_value()) co_return std::unexpected(ReplyTo(found.error()));
  c->memory.ShrinkTo(kMatchBytes * found->numbers.size());
  co_return *std::move(found);
}

void TellHighestModseq(Conversation* c, const Found& found) {
  if (!found.modseqs.empty()) c->out.Add(" (MODSEQ " + std::to_string(std::ranges::max(found.modseqs)) + ")");
}

Reply Completed(const std::string& command, const Found& found) {
  if (!found.unreadable.has_value()) return Ok(command + " completed");
  base::LogError("imap_corrupt", {{"reason", found.unreadable->message()}});
  return Ok(command + " completed, but some mail is damaged and was left out");
}

}  // namespace imap
