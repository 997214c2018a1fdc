#include "imap/server/vanished.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <vector>

namespace imap {
namespace {

// The UIDs of `asked` that are not in `present`, which ascends.
std::vector<NumberRange> GapsIn(std::span<const NumberRange> asked, std::span<const std::uint32_t> present) {
  std::vector<NumberRange> gaps;
  for (const NumberRange& range : asked) {
    std::uint32_t next = range.first;
    for (auto uid = std::ranges::lower_bound(present, next); uid != present.end() && *uid <= range.last; ++uid) {
      if (*uid > next) gaps.push_back({next, *uid - 1});
      next = *uid + 1;
    }
    if (next <= range.last) gaps.push_back({next, range.last});
  }
  return gaps;
}

// Messages that are still in the view are left out: a VANISHED without EARLIER tells of them.
std::vector<NumberRange> VanishedAmong(const MailboxView& view, const SequenceSet& uids,
                                       const store::Changes& changes) {
  // "*" must reach the messages that were expunged after the last one that is left.
  const std::uint32_t last_given = changes.uid_next - 1;
  std::vector<NumberRange> asked = uids.is_saved_result()
                                       ? std::vector(view.saved_uids().begin(), view.saved_uids().end())
                                       : uids.Resolve(last_given);
  std::erase_if(asked, [last_given](const NumberRange& range) { return range.first > last_given; });
  if (!asked.empty()) asked.back().last = std::min(asked.back().last, last_given);
  if (changes.left) {
    std::vector<std::uint32_t> present;
    std::ranges::set_union(*changes.left, view.Uids(uids, true), std::back_inserter(present));
    return GapsIn(asked, present);
  }
  std::vector<NumberRange> vanished;
  for (const std::uint32_t uid : changes.expunged) {
    if (!Contains(asked, uid) || view.SequenceOf(uid)) continue;
    if (vanished.empty() || vanished.back().last + 1 != uid) vanished.push_back({uid, uid});
    vanished.back().last = uid;
  }
  return vanished;
}

}  // namespace

async::Task<base::Result<std::uint64_t>> TellVanishedSince(Conversation* c, SequenceSet uids, std::uint64_t modseq) {
  constexpr std::size_t kRangesPerLine = 1000;
  ASSIGN_OR_CO_RETURN(store::Changes changes, co_await c->selected->mail.ChangesSince(modseq));
  if (changes.mailbox_gone) co_return modseq;
  const bool is_foreign = modseq > changes.highest_modseq;
  if (is_foreign) {
    ASSIGN_OR_CO_RETURN(changes.left, co_await c->selected->mail.ListUids());
  }
  const std::vector<NumberRange> vanished = VanishedAmong(c->selected->view, uids, changes);
  for (std::size_t at = 0; at < vanished.size() && co_await MayGoOn(c); at += kRangesPerLine) {
    const auto line = std::span(vanished).subspan(at, std::min(kRangesPerLine, vanished.size() - at));
    c->out.Add("* VANISHED (EARLIER) " + FormatRanges(line) + "\r\n");
  }
  co_return is_foreign ? 0 : modseq;
}

}  // namespace imap
