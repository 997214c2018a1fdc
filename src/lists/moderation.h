// Which posts wait for a moderator, and how the queue records that. docs/design/lists.md, "Moderation"
//
// The list is then a held recipient, and its last answer has the reason. To release it is to approve the post.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "deliver/quarantine/quarantine.h"
#include "lists/list.h"
#include "queue/mail_queue.h"
#include "routing/address_book.h"

namespace lists {

struct Post {
  const mail::Envelope* envelope = nullptr;
  mail::Class cls = mail::Class::kNormal;
  std::string_view header;
  bool is_ours = false;  // Its client has logged in or is trusted, so its From field is believed.
};

enum class HoldReason : std::uint8_t { kLoop, kAutomatic, kSpam, kUnverified, kNonMember, kModerated };

// `members` is the list's expansion by routing::LookupOf::kMembers. Nothing: the post goes to them at once.
std::optional<HoldReason> WhyHeld(const routing::AddressBook& book, const List& list, const routing::Expansion& members,
                                  const Post& post);
// Returns whether the members-only lists of the expansion take a post that another list passes on. They judge its
// author, because the envelope sender is that list's.
bool ClosedListsTake(const routing::AddressBook& book, const routing::Expansion& expansion, const Post& post);
// The address in its From field, if the post is known to come from there or from that domain. Otherwise empty.
std::string VerifiedAuthorOf(const Post& post);

// As the API names it.
std::string_view NameOf(HoldReason reason);
using deliver::held::kWaitingAnswer;
// The last answer of a post that waits.
std::string AnswerOf(HoldReason reason);
// The last answer of an approved post whose distribution has failed for now, which keeps the approval.
inline constexpr std::string_view kApprovedAnswer = "4.3.0 approved, but not distributed yet: ";
// What a trace shows in place of the last answer of a rejected post.
inline constexpr std::string_view kRejectedAnswer = "rejected by a moderator";
// Of a list that is a claimed recipient.
bool IsApproved(const queue::RecipientStatus& recipient);

struct WaitingPost {
  std::uint32_t recipient = 0;  // The position of the list in the envelope.
  HoldReason reason = HoldReason::kModerated;
};
// One for each list at which the mail waits.
std::vector<WaitingPost> WaitingPostsIn(const queue::QueuedMail& mail);

}  // namespace lists
