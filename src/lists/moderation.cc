#include "lists/moderation.h"

#include <algorithm>
#include <array>

#include "filter/sender/forged_sender.h"
#include "lists/post_header.h"
#include "mail/ascii.h"
#include "mail/header/header.h"

namespace lists {
namespace {

using Moderation = accounts::MailingList::Moderation;

struct HoldWords {
  std::string_view name;
  std::string_view text;
};
// In the order of HoldReason. The texts are on disk, in the answers of waiting posts: never change them.
constexpr std::array kHoldWords{HoldWords{"loop", "it has been through this list before"},
                                HoldWords{"automatic", "it is a bounce or an automatic reply"},
                                HoldWords{"spam", "it looks like spam"},
                                HoldWords{"unverified", "its author's address may be forged"},
                                HoldWords{"non_member", "its author is no member"},
                                HoldWords{"moderated", "the list is moderated"}};

std::optional<HoldReason> ReasonIn(std::string_view answer) {
  if (!answer.starts_with(kWaitingAnswer)) return std::nullopt;
  const auto* const words = std::ranges::find(kHoldWords, answer.substr(kWaitingAnswer.size()), &HoldWords::text);
  return words == kHoldWords.end() ? HoldReason::kModerated : static_cast<HoldReason>(words - kHoldWords.begin());
}

// RFC 3834 §5. What is `auto-generated`, such as an alert, is what many lists are for.
bool IsAutomaticReply(const Post& post) {
  const std::string_view kind = mail::Trim(mail::FindHeader(post.header, "Auto-Submitted").value_or(""));
  return post.envelope->sender.empty() || mail::StartsWithIgnoreCase(kind, "auto-replied");
}

}  // namespace

// Members see the From field, so that decides, and not the envelope sender that RCPT has checked.
std::optional<HoldReason> WhyHeld(const routing::AddressBook& book, const List& list, const routing::Expansion& members,
                                  const Post& post) {
  if (HasPassed(post.header, list)) return HoldReason::kLoop;
  if (IsAutomaticReply(post)) return HoldReason::kAutomatic;
  // Even an open list holds these two, because it would send them on under our own name.
  if (post.cls == mail::Class::kSuspect || post.cls == mail::Class::kHeld) return HoldReason::kSpam;
  if (!post.is_ours && post.envelope->fields.contains("dmarc=fail")) return HoldReason::kUnverified;

  const std::string& account = post.envelope->auth_account;
  // A trusted client may name any author, so it cannot speak for an owner.
  if (post.is_ours && std::ranges::count(list.row.owners, account) > 0) return std::nullopt;
  if (list.row.moderation == Moderation::kEverybody) return HoldReason::kModerated;
  if (list.row.moderation == Moderation::kNobody && !list.row.is_for_members_only) return std::nullopt;

  const std::optional<Author> author = AuthorOf(post.header);
  const std::string claimed = author ? author->address.ToString() : "";
  const bool is_member = !members.restrictions.empty() &&
                         book.MayPost(members, {.account = account, .sender = claimed, .is_trusted = true});
  if (!is_member) return HoldReason::kNonMember;
  return post.is_ours || !VerifiedAuthorOf(post).empty() ? std::nullopt : std::optional(HoldReason::kUnverified);
}

bool ClosedListsTake(const routing::AddressBook& book, const routing::Expansion& expansion, const Post& post) {
  // A bounce has no author, as at RCPT.
  const std::string author = post.envelope->sender.empty() ? "" : VerifiedAuthorOf(post);
  return book.MayPost(expansion, {.account = post.envelope->auth_account, .sender = author, .is_trusted = true});
}

std::string VerifiedAuthorOf(const Post& post) {
  const std::optional<Author> author = AuthorOf(post.header);
  if (!author) return {};
  const bool is_verified =
      post.is_ours || filter::sender::IsDomainVerified(post.envelope->fields, author->address.domain);
  return is_verified ? author->address.ToString() : "";
}

std::string_view NameOf(HoldReason reason) {
  return kHoldWords.at(static_cast<std::size_t>(reason)).name;
}

std::string AnswerOf(HoldReason reason) {
  return std::string(kWaitingAnswer).append(kHoldWords.at(static_cast<std::size_t>(reason)).text);
}

// RecipientStatus::was_released would not do, because the filter's quarantine and a withdrawal release mail too.
bool IsApproved(const queue::RecipientStatus& recipient) {
  return ReasonIn(recipient.last.answer) || recipient.last.answer.starts_with(kApprovedAnswer);
}

std::vector<WaitingPost> WaitingPostsIn(const queue::QueuedMail& mail) {
  std::vector<WaitingPost> posts;
  for (std::uint32_t i = 0; i < mail.recipients.size(); ++i) {
    const queue::RecipientStatus& recipient = mail.recipients[i];
    if (recipient.state != queue::RecipientState::kHeld || mail.envelope.recipients[i].role != mail::Role::kListPost)
      continue;
    if (const std::optional<HoldReason> reason = ReasonIn(recipient.last.answer)) posts.push_back({i, *reason});
  }
  return posts;
}

}  // namespace lists
