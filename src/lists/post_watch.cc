#include "lists/post_watch.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>

#include <fmt/format.h>

#include "async/turn.h"
#include "base/checked_clock.h"
#include "base/counted.h"
#include "base/log.h"
#include "base/random.h"
#include "deliver/quarantine/quarantine.h"
#include "lists/moderation.h"
#include "mail/ascii.h"
#include "mail/mime/composer.h"
#include "queue/own_mail.h"

namespace lists {
namespace {

constexpr std::chrono::seconds kBetweenSearchesMin{2};
constexpr int kRestPerSearchTime = 200;  // So that a long queue costs half a percent of the shard.
constexpr std::uint32_t kSearchedAtOnce = 8;

// Nobody reads the quarantine of a list's address. A moderated list holds such a post for its owners, and any other
// leaves it to the verdicts of its members. A mail with a virus stays with the operator.
std::vector<std::uint32_t> QuarantinedListsOf(const queue::QueuedMail& mail) {
  std::vector<std::uint32_t> found = deliver::held::QuarantinedRecipientsOf(mail, nullptr);
  std::erase_if(found, [&mail](std::uint32_t i) {
    return !IsListItself(mail.envelope.recipients[i]) || IsApproved(mail.recipients[i]) ||
           !deliver::held::IsForUsers(mail);
  });
  return found;
}

std::string TextForOwners(const List& list, std::uint64_t count, bool is_full, const std::string& console_url) {
  const std::string where = console_url.empty()
                                ? fmt::format("An administrator sees them with `posthorn list posts {}`.", list.address)
                                : fmt::format("Read, approve or reject them at\n\n    {}#/my_lists", console_url);
  return fmt::format(
      "You are an owner of the list {}.\nPosts that wait for your decision: {}\n\n{}\n\n"
      "They are kept until an owner decides, and you are reminded daily.\n{}",
      list.address, count, where,
      is_full ? "So much is waiting that the list takes no mail from outside until then.\n" : "");
}

}  // namespace

PostWatch::PostWatch(World world)
    : world_(std::move(world)),
      posts_(
          &world_.metrics->AddGauge("posthorn_list_posts_waiting", "Posts that wait for the owners of their lists.")),
      oldest_seconds_(&world_.metrics->AddGauge("posthorn_list_post_oldest_seconds",
                                                "The age of the oldest post that waits for the owners of its list.")) {}

std::vector<service::Job> PostWatch::Jobs() {
  const auto log_failure = [](const base::Error& error) {
    base::LogWarning("list_owners_not_told",
                     {{"why", error.message()}, {"do", "they are told once the cause is gone"}});
  };
  return {{.name = "waiting posts", .retry_min = kBetweenSearchesMin, .log_failure = log_failure, .run = [this] {
             return RunAndPlan();
           }}};
}

async::Task<base::Result<service::NextRun>> PostWatch::RunAndPlan() {
  const base::SteadyTime began = world_.clock->SteadyNow();
  CO_RETURN_IF_ERROR(co_await Run());
  const auto rest = std::chrono::ceil<std::chrono::seconds>(kRestPerSearchTime * (world_.clock->SteadyNow() - began));
  co_return service::NextRun::After(std::clamp<std::chrono::seconds>(rest, kBetweenSearchesMin, kBetweenMails));
}

async::Task<base::Result<>> PostWatch::Run() {
  Found found;
  if (world_.queue->Status().recipients_held > 0 && world_.table->MayHave(accounts::MailingList::kName)) {
    std::vector<replog::PartitionId> partitions = world_.queue->SitePartitions();
    std::ranges::copy(world_.node_queues(), std::back_inserter(partitions));
    for (const replog::PartitionId partition : partitions) CO_RETURN_IF_ERROR(co_await Search(partition, &found));
  }
  NoteFullLists(found);
  std::uint64_t count = 0;
  std::chrono::seconds oldest{0};
  std::set<std::string> neglected;
  base::Result<> told;
  for (const auto& [address, waiting] : found.waiting) {
    const auto age = std::chrono::floor<std::chrono::seconds>(base::AgeOf(*world_.clock, waiting.oldest));
    count += waiting.count;
    oldest = std::max(oldest, age);
    const std::optional<List> list = FindList(*world_.table, address);
    const bool has_owners = list && !list->row.owners.empty();
    const std::string& name = list ? list->address : address;
    if (!has_owners || age >= kOverdueAfter || IsFull(name)) neglected.insert(name);
    if (!list || !has_owners || !told || !IsMailDue(address, waiting)) continue;
    told = co_await TellOwners(*list, &waiting);
    if (told) told_[address] = {world_.clock->SteadyNow(), waiting.urgent};
  }
  std::erase_if(told_, [&found](const auto& entry) { return !found.waiting.contains(entry.first); });
  posts_->Set(static_cast<std::int64_t>(count));
  oldest_seconds_->Set(oldest.count());
  neglected_.assign(neglected.begin(), neglected.end());
  co_return told;
}

async::Task<base::Result<>> PostWatch::Search(replog::PartitionId partition, Found* found) const {
  async::Turn turn;
  for (queue::QueueId after{partition, {}};;) {
    if (turn.IsOver()) co_await turn.Pass();
    const std::vector<queue::QueuedMail> mails = world_.queue->ListPartition(after, kSearchedAtOnce);
    if (mails.empty()) co_return base::Result<>();
    after = mails.back().id;
    const bool runs_here = !world_.queue->IsReadOnly(partition);
    for (const queue::QueuedMail& mail : mails) {
      for (const WaitingPost& post : WaitingPostsIn(mail)) {
        const mail::Recipient& list = mail.envelope.recipients[post.recipient];
        // A flood may come through an outer list, which then has to refuse it.
        found->loads[list.address].Add(mail);
        if (!list.sent_to.empty() && list.sent_to != list.address) found->loads[list.sent_to].Add(mail);
        if (!runs_here) continue;
        Waiting& waiting = found->waiting[list.address];
        if (waiting.urgent.empty()) waiting.partition = partition;
        waiting.count += 1;
        waiting.oldest = std::min(waiting.oldest, mail.queued_at);
        // These two are left to the reminder. An owner who redirects to the list would otherwise cause a loop.
        const bool is_urgent = post.reason != queue::Cause::kSpamPost && post.reason != queue::Cause::kAutomaticPost;
        if (is_urgent && !mail.recipients[post.recipient].was_told) waiting.urgent.emplace(mail.id, post.recipient);
      }
      std::vector<std::uint32_t> quarantined = QuarantinedListsOf(mail);
      if (quarantined.empty() || !runs_here) continue;
      const base::Result<> released = co_await world_.queue->Release(mail.id, std::move(quarantined), mail.cls);
      if (!accounts::IsNotFound(released)) CO_RETURN_IF_ERROR(released);
    }
  }
}

void PostWatch::NoteFullLists(const Found& found) {
  std::set<std::string> full;
  for (const auto& [address, load] : found.loads) {
    if (load.count < kWaitingPostsMax && load.bytes < kWaitingBytesMax) continue;
    if (const std::optional<List> list = FindList(*world_.table, address)) full.insert(list->address);
  }
  full_.With([&full](std::set<std::string>& lists) { lists.swap(full); });
}

bool PostWatch::IsFull(const std::string& list) const {
  return full_.With([&list](const std::set<std::string>& lists) { return lists.contains(list); });
}

bool PostWatch::IsMailDue(const std::string& list, const Waiting& waiting) const {
  const bool is_old = base::AgeOf(*world_.clock, waiting.oldest) >= kBetweenReminders;
  const auto last = told_.find(list);
  if (last == told_.end()) return is_old || !waiting.urgent.empty();
  const auto since = world_.clock->SteadyNow() - last->second.at;
  if (!std::ranges::includes(last->second.urgent, waiting.urgent)) return since >= kBetweenMails;
  return is_old && since >= kBetweenReminders;
}

// It has no word of the posts, because a stranger's text would get past the filter and the moderator in it.
async::Task<base::Result<>> PostWatch::TellOwners(List list, const Waiting* waiting) const {
  queue::OwnMail own{.id = base::RandomHex(8), .now = world_.clock->WallNow()};
  mail::MessageHeader header = mail::NoticeHeader(
      list.address, fmt::format("{} waiting for {}", base::Counted(waiting->count, "post"), list.address), own.id,
      own.now);
  header.to.clear();
  for (const std::string& owner : list.row.owners) {
    header.to.push_back({.address = owner});
    own.recipients.push_back({.address = owner, .notify = mail::kNotifyNever});
  }
  own.text = mail::ComposeMessage(
      header, {.content = TextForOwners(list, waiting->count, IsFull(list.address), world_.console_url())});
  ASSIGN_OR_CO_RETURN(queue::Notice notice, co_await queue::Originate(std::move(own), world_.queue->NewNoticeBody()));
  std::vector<queue::NamedInDigest> named;
  for (const auto& [id, recipient] : waiting->urgent) {
    if (id.partition == waiting->partition && named.size() < kWaitingPostsMax) named.push_back({id.index, recipient});
  }
  co_return co_await world_.queue->TellOfHeld(waiting->partition, std::move(named), std::move(notice));
}

void PostWatch::AddFindings(service::Findings* findings) const {
  if (neglected_.empty()) return;
  std::string detail = fmt::format(
      "posts to these lists have waited for {} days, are so many that outside mail is refused, or have no owner to decide on them: {}; see "
      "`posthorn list posts`",
      kOverdueAfter.count(), accounts::NameSome(neglected_));
  service::AddFinding(service::FindingCode::kPostsWaiting, std::move(detail), findings);
}

}  // namespace lists
