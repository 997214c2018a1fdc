#include "node/filter/implicit_labels.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "async/hop.h"
#include "filter/training/kept_excerpt.h"
#include "filter/training/learn_sample.h"
#include "front/front.h"
#include "node/filter/mail_filter.h"
#include "node/node_parts.h"
#include "store/names.h"

namespace node {
namespace {

using async::Task;
using filter::ImplicitLabels;

// A mailbox that cannot be read now counts as not kept: the sample is one mail smaller.
Task<std::optional<std::string>> ReadIfKept(gateway::Client* mail, ImplicitLabels::ReadMail read) {
  const auto states = co_await mail->ListStates(read.mailbox, read.uid, read.uid, 1);
  if (!states || states->empty() || filter::IsUnwanted(states->front().flags)) co_return std::nullopt;
  // Many mail clients delete a folder by moving it below the trash.
  const auto account = co_await mail->FindAccount(read.account);
  if (!account) co_return std::nullopt;
  const auto folders = co_await mail->ListMailboxes(account->id);
  if (!folders) co_return std::nullopt;
  const auto folder = std::ranges::find(*folders, read.mailbox, &store::Mailbox::id);
  if (folder == folders->end() || filter::RoleOf(*folder, *folders) != filter::FolderRole::kOrdinary)
    co_return std::nullopt;
  auto bytes =
      co_await filter::ReadExcerptOfKept(std::bind_front(&gateway::Client::ReadMessage, mail, read.mailbox, read.uid));
  if (!bytes) co_return std::nullopt;
  co_return *std::move(bytes);
}

Task<ImplicitLabels::ByTime> ListRead(gateway::Client* mail, base::WallTime from, base::WallTime to) {
  constexpr std::uint32_t kAccountsMax = 1000;
  constexpr std::uint32_t kNewestMails = 50;
  ImplicitLabels::ByTime found;
  const auto accounts = co_await mail->ListAccounts({}, kAccountsMax);
  if (!accounts) co_return found;
  for (const store::Account& account : *accounts) {
    const auto inbox = co_await mail->FindMailbox(account.id, std::string(store::kInbox));
    if (!inbox || inbox->unseen == inbox->messages) continue;
    const std::uint32_t first = inbox->uid_next - std::min(inbox->uid_next - 1, kNewestMails);
    const auto states = co_await mail->ListStates(inbox->id, first, inbox->uid_next, kNewestMails);
    if (!states) continue;
    for (const store::MessageState& state : *states) {
      if (!filter::IsRead(state.flags) || state.internal_date <= from || state.internal_date > to) continue;
      found.emplace(state.internal_date, ImplicitLabels::ReadMail{account.address, inbox->id, state.uid});
    }
  }
  co_return found;
}

// On the thread that has judged the mail.
void OfferFromCorrespondent(Node::Parts* parts, const filter::Mail& mail, const mail::Verdict& verdict,
                            const std::string& account) {
  if (account.empty() || !parts->implicit_labels->AdmitFromCorrespondent(account)) return;
  filter::ImplicitLesson lesson{
      .source = filter::ImplicitLesson::Source::kCorrespondent,
      .text = filter::learn::MakeExcerpt(mail.text, mail.content()),
      .facts = filter::FactsOf({.reasons = verdict.reasons, .spf = mail.known.spf, .dmarc = mail.known.dmarc}),
      .account = account};
  async::PostTo(parts->executor(), [parts, lesson = std::move(lesson)]() mutable {
    if (!parts->cluster->PassesOn()) return parts->implicit_labels->AddFromCorrespondent(std::move(lesson));
    if (parts->front != nullptr) parts->front->Tell(front::word::Implicit{std::move(lesson)});
  });
}

}  // namespace

ImplicitLabels::Settings ImplicitSettingsOf(const NodeConfig& config) {
  return {.is_on = config.filter_enabled && config.filter_learn_kept, .delay = config.filter_kept_after};
}

void MakeImplicitLabels(Node::Parts* parts) {
  const auto on_kept = [parts](std::string_view mail) {
    parts->known_senders->LearnKept(mail, std::bind_front(IsInFront, std::cref(parts->config)));
  };
  parts->implicit_labels = std::make_unique<ImplicitLabels>(
      ImplicitLabels::World{.clock = parts->world.clock,
                            .teacher = parts->teacher.get(),
                            .learns_here = [parts] { return !parts->cluster->PassesOn(); },
                            .read_if_kept = std::bind_front(ReadIfKept, parts->mail.get()),
                            .list_read = std::bind_front(ListRead, parts->mail.get()),
                            .on_kept = on_kept,
                            .metrics = filter::AddImplicitMetrics(&parts->metrics)});
  parts->services.Add(service::Phase::kDelivery, parts->implicit_labels.get());
  parts->imap_services.mail.labels = parts->implicit_labels.get();
  parts->known_senders->SetOnCorrespondent(std::bind_front(OfferFromCorrespondent, parts));
}

}  // namespace node
