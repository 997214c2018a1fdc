#include "lists/batch.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "accounts/aliases.h"
#include "lists/moderation.h"
#include "lists/post_header.h"
#include "routing/outside.h"

namespace lists {
namespace {

// These keep a batch within one log entry. Whoever is not skipped gets the post twice.
constexpr std::size_t kSkippedMax = 100;
constexpr std::size_t kBatchRecipientBytesMax = 128u << 10;

// A place in the order of members is one of these and the member's name.
constexpr char kInsideRank = '0';
constexpr char kOutsideRank = '1';

// One name for all addresses of an account.
std::string NameOfMember(const routing::Destination& member) {
  return member.is_local() ? member.account : member.address.CanonicalKey();
}

// By their places.
std::map<std::string, const routing::Destination*> MembersLeft(const routing::AddressBook& book, const List& list,
                                                               const std::vector<routing::Destination>& members,
                                                               std::string_view note) {
  const std::string_view last_served = note.substr(0, note.find('\n'));
  std::set<std::string_view> skipped(list.row.unsubscribed.begin(), list.row.unsubscribed.end());
  for (const auto line : note.substr(last_served.size()) | std::views::split('\n'))
    skipped.emplace(line.begin(), line.end());
  std::map<std::string, const routing::Destination*> left;
  for (const routing::Destination& member : members) {
    const std::string name = NameOfMember(member);
    const bool is_outside = !member.is_local() && routing::IsOutside(book, member.address);
    std::string place = (is_outside ? kOutsideRank : kInsideRank) + name;
    if (place > last_served && !skipped.contains(name) && !member.is_discard()) left.emplace(std::move(place), &member);
  }
  return left;
}

}  // namespace

std::string FirstNoteOf(const routing::AddressBook& book, const store::SiteTable& table, const queue::QueuedMail& mail,
                        std::uint32_t list) {
  std::string note;
  for (std::uint32_t i = 0; i < std::min(mail.recipients.size(), kSkippedMax); ++i) {
    const queue::RecipientState state = mail.recipients[i].state;
    const mail::Recipient& other = mail.envelope.recipients[i];
    const auto address = mail::Address::Parse(other.address, mail::kStoredAddress);
    // Without an approval, the list's copy would only join the one in that recipient's quarantine.
    const bool is_quarantined =
        mail.recipients[i].last.hold == queue::Hold::kFilter && !IsApproved(mail.recipients[list]);
    // The copy for a team's Sent folder, or for an archive, is not one that a member reads.
    const bool gets_it = (state != queue::RecipientState::kHeld || is_quarantined) &&
                         state != queue::RecipientState::kBounced && other.notify != mail::kNotifyNever;
    if (i == list || !address || !gets_it) continue;
    // The account may have been renamed while the post waited.
    const std::string account = accounts::CurrentAddress(table, book.AccountOf(*address));
    note += '\n' + NameOfMember({.address = *address, .account = account});
  }
  return note;
}

Batch NextBatch(const routing::AddressBook& book, const List& list, const std::vector<routing::Destination>& members,
                std::string_view note, std::string_view url_start) {
  const auto left = MembersLeft(book, list, members, note);
  if (left.empty()) return {};
  const char rank = left.begin()->first.front();
  Batch batch{.is_outside = rank == kOutsideRank};
  std::size_t bytes = 0;
  std::string_view last_served;
  for (const auto& [place, member] : left) {
    if (place.front() != rank || batch.recipients.size() == kBatchMembersMax || bytes > kBatchRecipientBytesMax) {
      std::string next = std::string(last_served).append(note.substr(std::min(note.find('\n'), note.size())));
      batch.recipients.push_back(
          {.address = list.address, .role = mail::Role::kListRest, .list_note = std::move(next)});
      break;
    }
    mail::Recipient recipient{.address = member->address.ToString(),
                              .notify = mail::kNotifyFailure,
                              .sent_to = list.address,
                              .role = member->is_list ? mail::Role::kListPost : mail::Role::kListMember};
    if (!member->is_list) recipient.list_note = UnsubscribeFields(list, NameOfMember(*member), url_start);
    bytes += recipient.address.size() + recipient.list_note.size();
    batch.recipients.push_back(std::move(recipient));
    last_served = place;
  }
  return batch;
}

}  // namespace lists
