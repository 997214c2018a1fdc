#include "lists/moderation.h"

#include <algorithm>

#include "filter/evidence.h"
#include "lists/post_header.h"
#include "mail/address/author.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "queue/old_answer.h"

namespace lists {
namespace {

using Moderation = accounts::MailingList::Moderation;
using filter::sender::AuthorProof;
using queue::Cause;

// RFC 3834 §5. What is `auto-generated`, such as an alert, is what many lists are for.
bool IsAutomaticReply(const Post& post) {
  const std::string_view kind = mail::Trim(mail::FindHeader(post.header, "Auto-Submitted").value_or(""));
  return post.envelope->sender.empty() || mail::StartsWithIgnoreCase(kind, "auto-replied");
}

AuthorProof ProofOf(const Post& post) {
  if (post.is_ours) return AuthorProof::kVerified;
  const std::optional<mail::Author> author = mail::AuthorOf(post.header);
  return author ? filter::sender::ProveAuthor(filter::ChecksOf(*post.envelope), author->address.domain)
                : AuthorProof::kUnverified;
}

std::optional<Cause> WhyDoubtful(const Post& post) {
  if (IsAutomaticReply(post)) return Cause::kAutomaticPost;
  if (mail::IsSpamClass(post.cls)) return Cause::kSpamPost;
  const bool fails_dmarc = filter::ChecksOf(*post.envelope).dmarc == filter::sender::Dmarc::State::kFail;
  return fails_dmarc && !post.is_ours ? std::optional(Cause::kUnverifiedAuthor) : std::nullopt;
}

// Members see the From field, so that decides, and not the envelope sender.
bool IsFromMember(const routing::AddressBook& book, const routing::Expansion& members, const Post& post,
                  bool believes_own_domains) {
  const std::optional<mail::Author> author = mail::AuthorOf(post.header);
  const std::string claimed = author ? author->address.ToString() : "";
  return !members.restrictions.empty() &&
         book.MayPost(members.restrictions,
                      {.account = post.envelope->auth_account, .author = claimed, .is_trusted = believes_own_domains});
}

std::optional<Cause> WhyModerated(const routing::AddressBook& book, const List& list, const routing::Expansion& members,
                                  const Post& post) {
  if (const std::optional<Cause> doubt = WhyDoubtful(post)) return doubt;
  // A trusted client may name any author, so it cannot speak for an owner.
  if (post.is_ours && std::ranges::count(list.row.owners, post.envelope->auth_account) > 0) return std::nullopt;
  if (list.row.moderation == Moderation::kEverybody) return Cause::kModeratedList;
  if (!IsFromMember(book, members, post, /*believes_own_domains=*/true)) return Cause::kNonMember;
  return ProofOf(post) == AuthorProof::kVerified ? std::nullopt : std::optional(Cause::kUnverifiedAuthor);
}

}  // namespace

bool IsRefused(const routing::AddressBook& book, const List& list, const routing::Expansion& members,
               const Post& post) {
  if (!list.row.is_for_members_only || list.row.moderation != Moderation::kNobody) return false;
  // Anybody can cause a bounce.
  if (post.envelope->sender.empty()) return true;
  if (post.is_admitted) return false;
  // A user whose mail a colleague redirects has logged in, although the post does not count as ours.
  const AuthorProof proof = post.envelope->auth_account.empty() ? ProofOf(post) : AuthorProof::kVerified;
  const bool believes_own_domains = proof == AuthorProof::kVerified || post.envelope->origin == mail::Origin::kLmtp;
  return proof == AuthorProof::kUnverified || !IsFromMember(book, members, post, believes_own_domains);
}

std::optional<Cause> WhyHeld(const routing::AddressBook& book, const List& list, const routing::Expansion& members,
                             const Post& post) {
  if (HasPassed(post.header, list)) return Cause::kListLoop;
  if (list.row.moderation != Moderation::kNobody) return WhyModerated(book, list, members, post);
  // The DNS did not answer when the post arrived, and it is too late to defer it.
  if (list.row.is_for_members_only && !post.is_admitted && ProofOf(post) == AuthorProof::kUnknownForNow)
    return Cause::kUnverifiedAuthor;
  return std::nullopt;
}

bool IsDoubtful(const Post& post) {
  return WhyDoubtful(post).has_value();
}

std::string VerifiedAuthorOf(const Post& post) {
  const std::optional<mail::Author> author = mail::AuthorOf(post.header);
  return author && ProofOf(post) == AuthorProof::kVerified ? author->address.ToString() : "";
}

// The words are the same in both forms of an attempt.
queue::RecipientOutcome OutcomeOfWaiting(std::uint32_t recipient, Cause reason) {
  return {.recipient = recipient,
          .outcome = queue::Outcome::kQuarantined,
          .answer = queue::WriteOldAnswer({.cause = reason}, queue::RecipientState::kHeld),
          .hold = queue::Hold::kModerator,
          .cause = reason};
}

std::vector<WaitingPost> WaitingPostsIn(const queue::QueuedMail& mail) {
  std::vector<WaitingPost> posts;
  for (std::uint32_t i = 0; i < mail.recipients.size(); ++i) {
    const queue::Attempt& last = mail.recipients[i].last;
    if (last.hold == queue::Hold::kModerator) posts.push_back({i, last.cause});
  }
  return posts;
}

}  // namespace lists
