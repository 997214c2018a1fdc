// list.posts, list.read, list.approve and list.reject.
#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "accounts/domain/rename.h"
#include "accounts/legal_hold.h"
#include "accounts/notices.h"
#include "admin/control/json_values.h"
#include "admin/lists/list_commands.h"
#include "admin/lists/list_operations.h"
#include "admin/queue/quarantine_commands.h"
#include "admin/queue/queue_commands.h"
#include "admin/queue/queue_walk.h"
#include "base/log.h"
#include "console/mail_preview.h"
#include "lists/moderation.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::uint64_t kPostHeaderBytes = 64u << 10;
constexpr std::uint64_t kPostsSearchedAtOnce = 100;

// The mail may have been queued before the list's domain was renamed.
bool IsQueuedFor(const AccountParts* parts, const std::string& list, const std::string& recipient) {
  return recipient == list || accounts::AddressAfterDomainRename(parts->mail()->site_table(), recipient) == list;
}

// Also a post that has been approved, and has not reached all members yet.
bool NeedsList(const AccountParts* parts, const std::string& list, const queue::QueuedMail& mail) {
  for (std::size_t i = 0; i < mail.recipients.size(); ++i) {
    const mail::Recipient& recipient = mail.envelope.recipients[i];
    if (lists::IsListItself(recipient) && !queue::IsOver(mail.recipients[i].state) &&
        IsQueuedFor(parts, list, recipient.address))
      return true;
  }
  return false;
}

std::optional<lists::WaitingPost> PostAt(const AccountParts* parts, const std::string& list,
                                         const queue::QueuedMail& mail) {
  for (const lists::WaitingPost& post : lists::WaitingPostsIn(mail)) {
    if (IsQueuedFor(parts, list, mail.recipients[post.recipient].address)) return post;
  }
  return std::nullopt;
}

struct FoundPost {
  std::string list;
  queue::QueuedMail mail;
  lists::WaitingPost post;

  json::object ToJson() const { return {{"id", mail.id.ToString()}, {"address", JsonText(list)}}; }
};

Task<Result<FoundPost>> FindPost(const AccountParts* parts, const op::OfPost* request) {
  ASSIGN_OR_CO_RETURN(std::string list, CanonicalAddress(request->address.text()));
  ASSIGN_OR_CO_RETURN(const queue::QueueId id, ParseQueueId(request->id));
  ASSIGN_OR_CO_RETURN(std::optional<queue::QueuedMail> mail, co_await parts->mail()->queues().Show(id));
  const std::optional<lists::WaitingPost> post = mail ? PostAt(parts, list, *mail) : std::nullopt;
  if (!mail || !post)
    co_return Error(Errc::kNotFound,
                    fmt::format("no such post waits at {}; somebody may have decided on it already", list));
  co_return FoundPost{std::move(list), *std::move(mail), *post};
}

// The cursor is the id of the last listed post, since that of any other mail would tell of it.
Answer ListWaitingPosts(const AccountParts* parts, op::ListPosts request) {
  ASSIGN_OR_CO_RETURN(const std::string list, CanonicalAddress(request.address.text()));
  ASSIGN_OR_CO_RETURN(const queue::QueueId after, PlaceIn(request.after));
  const gateway::Queues queues = parts->mail()->queues();
  QueueWalk walk(queues, after);
  json::array rows;
  bool is_end = false;
  while (rows.size() < request.limit && !is_end) {
    const auto mails = co_await walk.Next(kExaminedMax);
    is_end = mails.empty();
    for (const queue::QueuedMail& mail : mails) {
      const std::optional<lists::WaitingPost> post = PostAt(parts, list, mail);
      if (!post || rows.size() == request.limit) continue;
      const std::string header = (co_await queues.ReadBody(mail.id, 0, kPostHeaderBytes)).value_or("");
      rows.push_back(json::object{{"id", mail.id.ToString()},
                                  {"queued_at", JsonTime(mail.queued_at)},
                                  {"from", console::ReadableField(header, "from")},
                                  {"subject", console::ReadableField(header, "subject")},
                                  {"reason", queue::ToString(post->reason)}});
    }
  }
  json::object answer;
  if (!is_end) answer["next"] = rows.back().at("id");
  answer["posts"] = std::move(rows);
  AddMissing(walk.missing(), &answer);
  co_return answer;
}

Answer ReadPost(const AccountParts* parts, op::ListRead request) {
  ASSIGN_OR_CO_RETURN(const FoundPost found, co_await FindPost(parts, &request));
  co_return co_await PreviewQueued(parts->mail()->queues(), found.mail.id);
}

// With the lock, the second one of two decisions is told that it came too late.
Answer ApprovePost(const AccountParts* parts, op::ListApprove request) {
  const async::TaskLock::Held held = co_await parts->site->changes->Take();
  ASSIGN_OR_CO_RETURN(const FoundPost found, co_await FindPost(parts, &request));
  CO_RETURN_IF_ERROR(co_await parts->mail()->queues().Release(found.mail.id, {found.post.recipient}, found.mail.cls));
  co_return found.ToJson();
}

// A mail to an address that may be forged would be backscatter, and one to a program could start a loop.
std::string WhoHearsOfRejection(const FoundPost& found, std::string_view header) {
  if (found.post.reason != queue::Cause::kNonMember && found.post.reason != queue::Cause::kModeratedList) return {};
  const mail::Envelope& envelope = found.mail.envelope;
  return envelope.auth_account.empty() ? lists::VerifiedAuthorOf({.envelope = &envelope, .header = header})
                                       : envelope.auth_account;
}

Answer RejectPost(const AccountParts* parts, op::ListReject request) {
  async::TaskLock::Held held = co_await parts->site->changes->Take();
  ASSIGN_OR_CO_RETURN(const FoundPost found, co_await FindPost(parts, &request));
  const Result<> is_free = co_await accounts::CheckAddressNotHeld(parts->mail(), found.list);
  // Owners must not learn of a legal hold.
  if (!is_free && is_free.error().code() == Errc::kDenied)
    co_return Error(Errc::kDenied, "this post cannot be deleted now; it stays, and nobody gets it");
  CO_RETURN_IF_ERROR(is_free);
  const gateway::Queues queues = parts->mail()->queues();
  const std::string header = (co_await queues.ReadBody(found.mail.id, 0, kPostHeaderBytes)).value_or("");
  CO_RETURN_IF_ERROR(co_await queues.Drop(found.mail.id, {found.post.recipient}));
  held.reset();
  json::object answer = found.ToJson();
  std::string author = WhoHearsOfRejection(found, header);
  if (author.empty()) co_return answer;
  const Result<> sent = co_await parts->site->notices->Send(
      std::move(author), fmt::format("Your post to {} was rejected", found.list),
      fmt::format("A moderator of {} has rejected your post:\n\n    {}\n\n{}\n", found.list,
                  console::ReadableField(header, "subject"), request.reason));
  if (!sent)
    base::LogWarning("notice_not_queued", {{"id", found.mail.envelope.id}, {"reason", sent.error().message()}});
  co_return answer;
}

}  // namespace

void AddListPostCommands(const AccountParts* parts, CommandTable* table) {
  table->Add<op::ListPosts>(ListWaitingPosts, parts);
  table->Add<op::ListRead>(ReadPost, parts);
  table->Add<op::ListApprove>(ApprovePost, parts);
  table->Add<op::ListReject>(RejectPost, parts);
}

Task<Result<>> CheckNoPostWaits(const AccountParts* parts, std::string address) {
  QueueWalk walk(parts->mail()->queues(), {});
  for (auto mails = co_await walk.Next(kPostsSearchedAtOnce); !mails.empty();
       mails = co_await walk.Next(kPostsSearchedAtOnce)) {
    if (std::ranges::any_of(mails, std::bind_front(NeedsList, parts, address))) {
      co_return Error(
          Errc::kBusy,
          fmt::format(
              "posts wait at {0}; approve or reject them first, see `posthorn list posts {0}` and `posthorn queue list`",
              address));
    }
  }
  if (walk.missing() > 0)
    co_return Error(Errc::kBusy, "a part of the queue cannot be read now, and may have posts for " + address);
  co_return Result<>();
}

}  // namespace admin
