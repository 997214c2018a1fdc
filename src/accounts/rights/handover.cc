#include "accounts/rights/handover.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/import/import_batch.h"
#include "accounts/lifecycle/tombstone.h"
#include "gateway/copy_between_accounts.h"
#include "mail/digest.h"
#include "mailboxes/ensure_folder.h"
#include "store/names.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;

constexpr std::uint32_t kHandedOverAtOnce = 500;
constexpr std::uint64_t kHandedOverBytesMax = 64u << 20;
constexpr std::chrono::hours kHandoverRecordedEvery{1};
// Covers that interval, the length of a step, and the clocks of other nodes.
constexpr std::chrono::days kHandoverTimeDoubt{1};

store::Origin OriginOfHandover(const store::Mailbox& mailbox, std::uint32_t uid) {
  return mail::DigestOf(fmt::format("handover {} {} {}", mailbox.id.value(), mailbox.uid_validity, uid));
}

// A message that has been expunged meanwhile is left out.
Task<Result<>> CopyMessage(const gateway::AccountAccess* leaver, const store::Mailbox* from, store::MessageState state,
                           ImportBatch* batch) {
  const gateway::MailboxAccess source(*leaver, from->id, store::right::kAll);
  ASSIGN_OR_CO_RETURN(auto body, co_await gateway::CopyBody(&source, &state, batch->NewBody()));
  if (!body.has_value()) co_return Result<>();
  std::erase_if(state.flags.keywords, store::IsSeenMark);
  store::ImportedMessage message{.flags = std::move(state.flags),
                                 .internal_date = state.internal_date,
                                 .origin = OriginOfHandover(*from, state.uid),
                                 .uidl = {}};
  co_return co_await batch->Add(std::move(message), *std::move(body), state.size_bytes);
}

// Without a `next` if the mailbox has nothing left.
Task<Result<HandoverStep>> CopySome(gateway::Client* mail, const Handover* handover, store::Mailbox from,
                                    std::uint32_t after) {
  ASSIGN_OR_CO_RETURN(const auto states, co_await mail->ListStates(from.id, after + 1, UINT32_MAX, kHandedOverAtOnce));
  if (states.empty()) co_return HandoverStep();
  // The snoozes stay with the leaver, so nothing would ever wake these copies.
  const std::string name = from.use == store::SpecialUse::kSnoozed ? std::string(store::kInbox) : from.name;
  ASSIGN_OR_CO_RETURN(const auto ensured,
                      co_await mailboxes::EnsureFolder(mail, handover->to, handover->folder + "/" + name));
  const store::Mailbox& to = ensured.mailbox;
  std::vector<store::Origin> origins;
  for (const store::MessageState& state : states) origins.push_back(OriginOfHandover(from, state.uid));
  ASSIGN_OR_CO_RETURN(const std::vector<store::KnownOrigin> known,
                      co_await mail->FindOrigins(to.id, std::move(origins)));
  const gateway::AccountAccess leaver(mail, handover->from);
  ImportBatch batch(mail, to.id);
  std::size_t count = 0;
  for (std::uint64_t bytes = 0; count < states.size() && bytes < kHandedOverBytesMax; ++count) {
    if (known[count].uid != 0) continue;
    bytes += states[count].size_bytes;
    CO_RETURN_IF_ERROR(co_await CopyMessage(&leaver, &from, states[count], &batch));
  }
  CO_RETURN_IF_ERROR(co_await batch.Flush());
  co_return HandoverStep{
      .mails = count, .mails_copied = batch.stored(), .next = fmt::format("{}/{}", states[count - 1].uid, from.name)};
}

Task<Result<>> RecordHandover(const Site* site, store::AccountId successor) {
  const base::WallTime now = site->clock->WallNow();
  const auto last = FindRow<LastHandover>(site->mail->site_table(), KeyOf(successor));
  if (last && now < last->time + kHandoverRecordedEvery) co_return Result<>();
  co_return co_await Commit(site, {PutRow(KeyOf(successor), LastHandover{now})});
}

}  // namespace

// A cursor is the last UID that is done, a slash, and the name of its mailbox.
Task<Result<HandoverStep>> HandOver(const Site* site, Handover handover) {
  gateway::Client* const mail = site->mail;
  const std::string& cursor = handover.after;
  const std::size_t slash = std::min(cursor.find('/'), cursor.size());
  std::uint32_t uid = 0;
  const bool has_uid = std::from_chars(cursor.data(), cursor.data() + slash, uid).ec == std::errc() && uid < UINT32_MAX;
  if (!cursor.empty() && (!has_uid || slash == cursor.size())) {
    co_return base::Error(base::Errc::kInvalid, "\"after\" must be the \"next\" of the step before");
  }
  CO_RETURN_IF_ERROR(co_await RecordHandover(site, handover.to));
  const std::string name = cursor.empty() ? "" : cursor.substr(slash + 1);
  ASSIGN_OR_CO_RETURN(std::vector<store::Mailbox> mailboxes, co_await mail->ListMailboxes(handover.from));
  std::ranges::sort(mailboxes, {}, &store::Mailbox::name);
  for (const store::Mailbox& mailbox : mailboxes) {
    if (!mailbox.exists || mailbox.name < name) continue;
    ASSIGN_OR_CO_RETURN(HandoverStep step, co_await CopySome(mail, &handover, mailbox, mailbox.name == name ? uid : 0));
    if (!step.next.empty()) co_return step;
  }
  co_return HandoverStep();
}

Task<Result<std::vector<store::AccountId>>> ListSuccessorsSince(gateway::Client* mail, base::WallTime time) {
  ASSIGN_OR_CO_RETURN(const auto rows, co_await ListAllRows<LastHandover>(mail));
  std::vector<store::AccountId> successors;
  for (const auto& [key, last] : rows) {
    if (last.time + kHandoverTimeDoubt >= time) successors.push_back(LatestIdOf(mail->site_table(), AccountOfKey(key)));
  }
  co_return successors;
}

}  // namespace accounts
