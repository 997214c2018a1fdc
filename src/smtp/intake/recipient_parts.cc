#include "smtp/intake/recipient_parts.h"

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <set>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "smtp/intake/mail_mark.h"

namespace smtp {
namespace {

// The rest is for recipients that must join a part, and for those that a milter adds.
constexpr std::size_t kPartRecipientsMax = Transaction::kRecipientsPerEntryMax * 9 / 10;
constexpr std::size_t kPartRecipientBytesMax = Transaction::kRecipientBytesMax * 9 / 10;

// A copy records the recipients of its part. So that few parts need one, a recipient for each address that the
// client has named comes first. Apart from that, the accounts of a mailbox partition are neighbours, because they can
// then share one copy of the body.
std::vector<std::size_t> OrderByMailbox(const std::vector<Accepted>& recipients) {
  std::vector<std::size_t> order(recipients.size());
  std::iota(order.begin(), order.end(), 0);
  std::set<std::string_view> lists;
  std::set<std::string_view> first_mailboxes;
  const auto mailbox_of = [](const Accepted& one) -> std::string_view {
    return one.is_local() ? one.account : one.recipient.address;
  };
  for (const Accepted& one : recipients) {
    if (!one.is_list_member || lists.insert(one.alias).second) first_mailboxes.insert(mailbox_of(one));
  }
  std::ranges::sort(order, {}, [&](std::size_t index) {
    const Accepted& one = recipients[index];
    return std::tuple(!first_mailboxes.contains(mailbox_of(one)), one.partition, std::string_view(one.account));
  });
  return order;
}

}  // namespace

std::uint32_t AssignParts(Transaction* transaction) {
  if (transaction->FitsOneEntry()) return 1;
  const std::vector<Accepted>& recipients = transaction->recipients();
  const std::vector<std::size_t> order = OrderByMailbox(recipients);
  std::unordered_map<std::uint32_t, std::uint32_t> part_of_checksum;
  // Each part may get a copy for each archive. Its address and the mark of its shard fit into so many bytes.
  constexpr std::size_t kCopyBytesMax = 400;
  const std::size_t copies = transaction->archives().size();
  const std::size_t count_max = kPartRecipientsMax - std::min(copies, kPartRecipientsMax / 2);
  const std::size_t bytes_max = kPartRecipientBytesMax - std::min(copies * kCopyBytesMax, kPartRecipientBytesMax / 2);
  std::uint32_t part = 0;
  std::size_t count = 0;
  std::size_t bytes = 0;
  // An account gets one copy only if all its recipients are in one part.
  for (auto first = order.begin(); first != order.end();) {
    const auto last = std::find_if(first + 1, order.end(), [&](std::size_t index) {
      return !recipients[index].is_local() || recipients[index].account != recipients[*first].account;
    });
    std::size_t more_bytes = 0;
    // Who its neighbour in the part will be is not known yet.
    for (auto next = first; next != last; ++next)
      more_bytes += Transaction::BytesOfRecipient(recipients[*next].recipient, nullptr);
    const auto more = static_cast<std::size_t>(last - first);
    if (count > 0 && (count + more > count_max || bytes + more_bytes > bytes_max)) {
      part += 1;
      count = bytes = 0;
    }
    count += more;
    bytes += more_bytes;
    // After a failure between two parts, deduplication would otherwise take one recipient for the other.
    for (; first != last; ++first) {
      const std::uint32_t checksum = MailMark::ChecksumOf(recipients[*first].recipient.address);
      transaction->SetPart(*first, part_of_checksum.try_emplace(checksum, part).first->second);
    }
  }
  return part + 1;
}

bool SplitOffOverflow(Transaction* transaction) {
  if (transaction->FitsOneEntry()) return false;
  const std::vector<Accepted>& recipients = transaction->recipients();
  std::size_t count = 0;
  std::size_t bytes = 0;
  std::size_t overflow = 0;
  const mail::Recipient* before = nullptr;
  for (; overflow < recipients.size(); ++overflow) {
    const Accepted& accepted = recipients[overflow];
    if (accepted.part != 0) continue;
    bytes += Transaction::BytesOfRecipient(accepted.recipient, std::exchange(before, &accepted.recipient));
    if (++count > Transaction::kRecipientsPerEntryMax || bytes > Transaction::kRecipientBytesMax) break;
  }
  if (overflow == recipients.size()) return false;
  for (std::size_t i = 0; i < recipients.size(); ++i) {
    if (i < overflow || recipients[i].part != 0) transaction->SetPart(i, recipients[i].part + 1);
  }
  return true;
}

}  // namespace smtp
