#include "store/deleted/deleted_mail.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "store/deleted/deleted_queries.h"
#include "store/engine/engine.h"
#include "store/mail_part.h"

namespace store {
namespace {

// Enough for the header of nearly every message.
constexpr std::uint64_t kHeaderReadBytes = 32u << 10;
// The command that staged a message may still be running, so the message is never dropped sooner than this.
constexpr std::chrono::minutes kStagedKeptAtLeast{30};

}  // namespace

void DeletedMail::SetKeeping(bool is_keeping) {
  engine_->SetKeepsDeleted(is_keeping);
}

void DeletedMail::SetHolds(const Holds* holds) {
  engine_->SetHolds(holds);
}

async::Task<base::Result<DeletedPage>> DeletedMail::List(AccountId account, DeletedQuery query) {
  return engine_->Scan(PartitionOf(account), [account, query = std::move(query)](const ReadView& view) {
    return QueryDeleted(view, account, query);
  });
}

async::Task<base::Result<std::vector<std::string>>> DeletedMail::ReadListFields(AccountId account,
                                                                                std::vector<std::uint32_t> numbers) {
  ASSIGN_OR_CO_RETURN(const std::vector<StoredBytes> messages,
                      co_await engine_->Read(PartitionOf(account), [account, numbers](const ReadView& view) {
                        return QueryDeletedBytes(view, account, numbers);
                      }));
  std::vector<std::string> fields(messages.size());
  std::vector<replog::SmallBody> bodies;
  std::vector<std::size_t> positions;
  for (std::size_t i = 0; i < messages.size(); ++i) {
    if (const auto small = replog::SmallBody::Of(messages[i].body)) {
      bodies.push_back(*small);
      positions.push_back(i);
    }
  }
  const auto take = [&](std::size_t i, std::string_view mail) {
    fields[i] = PartOf(messages[i].prefix, mail, MailPart::kListFields);
  };
  co_await engine_->ReadSmallBodies(std::move(bodies),
                                    [&](std::size_t i, std::string_view mail) { take(positions[i], mail); });
  for (std::size_t i = 0; i < messages.size(); ++i) {
    if (!fields[i].empty() || messages[i].body.empty()) continue;
    const auto head = co_await engine_->log().ReadBody(messages[i].body, 0, kHeaderReadBytes);
    if (head.has_value()) take(i, *head);
  }
  co_return fields;
}

async::Task<base::Result<std::string>> DeletedMail::ReadMessage(AccountId account, std::uint32_t number,
                                                                std::uint64_t offset, std::uint64_t size) {
  const auto find = [account, number](const ReadView& view) { return QueryDeletedMessage(view, account, number); };
  return ReadStoredBytes(engine_, PartitionOf(account), find, offset, size);
}

async::Task<base::Result<Copied>> DeletedMail::Restore(MailboxId mailbox, std::vector<std::uint32_t> numbers) {
  return engine_->Restore(PartitionOf(mailbox), {.mailbox = NumberOf(mailbox), .numbers = std::move(numbers)});
}

async::Task<base::Result<DeletedSurvey>> DeletedMail::Survey(replog::PartitionId partition) {
  return engine_->Scan(partition, [partition, engine = engine_](const ReadView& view) {
    return QueryDeletedSurvey(view, partition, engine->clock(), {.holds = engine->holds()});
  });
}

async::Task<base::Result<DeletedSurvey>> DeletedMail::SurveyHeld(replog::PartitionId partition) {
  if (engine_->holds() == nullptr || !engine_->holds()->MayHoldAny()) co_return DeletedSurvey();
  co_return co_await engine_->Scan(partition, [partition, engine = engine_](const ReadView& view) {
    return QueryDeletedSurvey(view, partition, engine->clock(), {.holds = engine->holds(), .wants_held = true});
  });
}

async::Task<base::Result<std::vector<ExcessiveAccount>>> DeletedMail::FindExcessive(replog::PartitionId partition,
                                                                                    std::uint64_t bytes_allowed) {
  const ExcessLimits limits{
      .bytes_allowed = bytes_allowed, .configured = engine_->ledger().rule().limits, .holds = engine_->holds()};
  return engine_->Scan(partition,
                       [partition, limits](const ReadView& view) { return QueryExcessive(view, partition, limits); });
}

void DeletedMail::TreatAsFull(std::set<AccountId> accounts) {
  engine_->ledger().TreatAsFull(std::move(accounts));
}

async::Task<base::Result<Usage>> DeletedMail::Forget(replog::PartitionId partition, base::WallTime before,
                                                     std::uint64_t bytes_max) {
  const base::WallTime now = engine_->clock().WallNow();
  const ForgetLimits limits{.clock = &engine_->clock(),
                            .now = now,
                            .before = before,
                            .staged_before = now - kStagedKeptAtLeast,
                            .bytes_max = bytes_max,
                            .holds = engine_->holds()};
  using Step = std::pair<ForgetEntry, ForgetWalk>;
  ForgetWalk walk;
  while (walk.account != 0) {
    if (limits.holds != nullptr) CO_RETURN_IF_ERROR(co_await limits.holds->AwaitCurrent());
    ASSIGN_OR_CO_RETURN(
        const Step step,
        co_await engine_->Scan(partition, [partition, limits, walk](const ReadView& view) -> base::Result<Step> {
          ForgetWalk next = walk;
          ASSIGN_OR_RETURN(ForgetEntry entry, QueryForgettable(view, partition, limits, &next));
          return Step(std::move(entry), next);
        }));
    if (!step.first.items.empty())
      CO_RETURN_IF_ERROR(co_await engine_->Propose(partition, EntryType::kForget, step.first));
    walk = step.second;
  }
  co_return walk.taken;
}

async::Task<base::Result<std::vector<std::uint32_t>>> DeletedMail::Expire(MailboxId mailbox,
                                                                          std::vector<std::uint32_t> uids) {
  ExpungeEntry all{
      .mailbox = NumberOf(mailbox), .uids = std::move(uids), .keep = engine_->KeepOfNow(PartitionOf(mailbox))};
  if (!all.keep.has_value()) all.keep = co_await engine_->KeepIfHeld(mailbox);
  if (all.keep.has_value()) all.keep->is_expiry = true;
  co_return co_await engine_->Expunge(PartitionOf(mailbox), std::move(all));
}

}  // namespace store
