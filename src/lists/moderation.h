// Which posts a list takes, refuses, or holds for a moderator. docs/design/lists.md, "Authors and moderation"
//
// The list of a waiting post is a recipient that is held for queue::Hold::kModerator. To release it approves the post.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lists/list.h"
#include "queue/mail_queue.h"
#include "routing/address_book.h"

namespace lists {

struct Post {
  const mail::Envelope* envelope = nullptr;
  mail::Class cls = mail::Class::kNormal;
  std::string_view header;
  bool is_ours = false;  // Its client has logged in or is trusted, so its From field is believed.
  // RCPT has asked the list's restriction about the login, trusted client or redirecting account that has named it.
  bool is_admitted = false;
};

// Returns whether a members-only list without moderation refuses the post. `members` is the list's expansion by
// routing::LookupOf::kMembers.
bool IsRefused(const routing::AddressBook& book, const List& list, const routing::Expansion& members, const Post& post);
// Returns why a post that is not refused waits, or nothing if it goes to the members at once.
std::optional<queue::Cause> WhyHeld(const routing::AddressBook& book, const List& list,
                                    const routing::Expansion& members, const Post& post);
// Returns whether the post is spam, forged or an automatic reply. A list must not send those under its own name, which
// would vouch for the first two, and bring the answers to the third back to the list for ever.
bool IsDoubtful(const Post& post);
// The address in its From field, if the post is known to come from there or from that domain. Otherwise empty.
std::string VerifiedAuthorOf(const Post& post);

// Makes the list wait for a moderator.
queue::RecipientOutcome OutcomeOfWaiting(std::uint32_t recipient, queue::Cause reason);

inline bool IsApproved(const queue::RecipientStatus& list) {
  return list.last.WasReleasedFrom(queue::Hold::kModerator);
}

struct WaitingPost {
  std::uint32_t recipient = 0;  // The position of the list in the envelope.
  queue::Cause reason = queue::Cause::kModeratedList;
};
// One for each list at which the mail waits.
std::vector<WaitingPost> WaitingPostsIn(const queue::QueuedMail& mail);

}  // namespace lists
