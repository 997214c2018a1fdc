// The operations with which owners run their mailing lists.
#pragma once

#include "admin/operations/addresses.h"
#include "admin/operations/queue.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kOwnedLists{"OwnedLists", {{ForManagersAndUser(List(kMailingList), "address"), {"lists"}}}};
inline constexpr Shape kWaitingPost{"WaitingPost", {{kText, {"id", "queued_at", "from", "subject"}},
    {OneOf("loop|automatic|spam|unverified|non_member|moderated"), {"reason"}}}};
inline constexpr Shape kWaitingPosts{"WaitingPosts", {{List(kWaitingPost), {"posts"}}, kNext, kMissing}};

struct ListOwned : OfAccount {
  static constexpr Declaration kDeclaration{"list.owned", kReads, "List the lists that an account owns", &kOwnedLists,
      {{"GET", "/accounts/{address}/lists", kHelpDesk, kOrOwn}}};
};

struct ListManage : OfList {
  static constexpr Declaration kDeclaration{"list.manage", kChanges,
      "Change the members or the moderation of a list, as its owners may", &kMailingList,
      {{"POST", "/lists/{address}/changes", kDomainAdmin, kOrListOwner}}};
  std::vector<ScopedAddress> add = Addresses({"add", "A new member", "--add ADDRESS"}, kReceivesMail,
      accounts::kTargetsMax);
  std::vector<ScopedAddress> resubscribe = Addresses({"resubscribe", "Somebody who asks for the posts again",
      "--resubscribe ADDRESS"}, kReceivesMail, accounts::kTargetsMax);
  std::vector<ScopedAddress> remove = Addresses({"remove", "A member", "--remove ADDRESS"}, kCompared,
      accounts::kTargetsMax);
  std::optional<std::string> moderation = IfGiven(Word(kModerationLabel, kModerations));
};

struct ListUnsubscribe : OfList {
  static constexpr Declaration kDeclaration{"list.unsubscribe", kChanges, "Follow a member's unsubscribe link", nullptr};
  ScopedAddress member = Address("member", kCompared);
};

struct ListPosts : OfList {
  static constexpr Declaration kDeclaration{"list.posts", kReads, "List the posts that wait for a list's owners",
      &kWaitingPosts, {{"GET", "/lists/{address}/posts", kHelpDesk, kOrListOwner}}};
  std::string after = OptionalText(kAfter, kQueueIdBytesMax);
  std::uint32_t limit = Count("limit", 50, 200);
};

struct OfPost : OfList {
  std::string id = Text({"id", "As `posthorn list posts` shows it", "ID"}, kQueueIdBytesMax);
};

struct ListRead : OfPost {
  static constexpr Declaration kDeclaration{"list.read", kReads, "Show a waiting post as text", &kPreview,
      {{"GET", "/lists/{address}/posts/{id}", kDomainAdmin, kOrListOwner}}};
};

struct ListApprove : OfPost {
  static constexpr Declaration kDeclaration{"list.approve", kChanges, "Send a waiting post to the members", &kReleased,
      {{"POST", "/lists/{address}/posts/{id}/approve", kDomainAdmin, kOrListOwner}}, {"{address} {id}"}};
};

struct ListReject : OfPost {
  static constexpr Declaration kDeclaration{"list.reject", kChanges,
      "Delete a waiting post, and tell its author if that address is verified", &kReleased,
      {{"POST", "/lists/{address}/posts/{id}/reject", kDomainAdmin, kOrListOwner}}, {"{address} {id}"}};
  std::string reason = OptionalText({"reason", "For the author", "--reason TEXT"});
};

}  // namespace admin::op
