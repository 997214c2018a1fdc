// OpenAnswers: the mails that were accepted and whose clients may not know it, so that a mail that comes again because
// its 250 was lost is not stored twice, and one that only looks the same is.
// docs/design/mail-flow.md, "Deduplication"
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "base/clock.h"
#include "base/guarded.h"
#include "base/result.h"
#include "gateway/client.h"
#include "net/connection.h"
#include "service/service.h"
#include "smtp/intake/answer.h"
#include "smtp/intake/answer_table.h"
#include "smtp/intake/mail_mark.h"

namespace smtp {

struct OpenAnswersOptions {
  std::size_t lost_max = 10'000;  // Mails whose clients left without the answer: past it the oldest are forgotten.
  std::chrono::hours kept{48};    // So long a client has to send again.
  // What has arrived is written so much later, with all that has arrived by then: no mail waits for it, and after a
  // crash the answers of that time are in doubt.
  std::chrono::milliseconds written_after{250};
  std::size_t partitions_at_once = 32;  // That is, of one such time.
  // A client that has acknowledged nothing for so long is not there any more, though its connection never broke.
  std::chrono::seconds silence_max{5};
  // For what becomes of an equal mail. Two clients that pipeline two mails in opposite orders wait for each other.
  std::chrono::milliseconds wait_max{30'000};
};

// Thread: sessions may be on any shard; Load(), Stop() and what is written belong to that of store and queue. Borrows
// their client and the clock, which outlive it.
// Durability: the entry that accepts a mail leaves its answer open, and a later one closes it, so that after a restart
// all are known that may be lost. Memory: some 200 bytes a mail and 4 a recipient, `lost_max` mails and one a session.
class OpenAnswers final : public Answers, public service::Service {
 public:
  OpenAnswers(gateway::Client* mail, const base::Clock* clock, OpenAnswersOptions options = {});

  // What the last run has left open in the log. When the log has recovered, and before the first session.
  async::Task<base::Result<>> Load();
  // The same for some digests, of which another node of the cluster was the owner. `is_wanted` is asked at the end.
  async::Task<base::Result<>> LoadSome(AnswerTable::Digests is_wanted);
  // Tells the operator of lost answers, if there are any.
  void LogLost() const;
  // Writes at once what has arrived, for a successor that is about to load. Returns when it is durable, or after
  // `most`.
  async::Task<void> Flush(std::chrono::milliseconds most);
  // Writes what has arrived. When the last session has ended, before the log stops.
  async::Task<void> Stop() override;
  // Ends as a crash does, and writes nothing: for tests.
  async::Task<void> GiveUp();

  // In a cluster no two have the same date(): an entry that is looked for must not be taken for an equal mail's.
  std::unique_ptr<Answer> Begin(MailMark mark, net::Connection* client) override;
  // The same for a session on another node, on the shard of store and queue.
  std::unique_ptr<Answer> BeginFar(MailMark mark, AnswerTable::FarClient client);
  // The same for one that has begun with another owner or in an earlier conversation, and has got this date there.
  std::unique_ptr<Answer> Resume(MailMark mark, Repetition repetition, base::WallTime date,
                                 AnswerTable::FarClient client);
  // That mail goes on with another owner, so its end here loses no answer.
  void Supersede(const MailMark::Digest& digest, base::WallTime date);

  // Identifies the entry that would have stored a mail.
  struct EntryKey {
    base::WallTime date;
    std::string mark;
  };
  // Finds out which of these mails were stored in the partition, or anywhere with StoreAttempt::kAnyPartition. One that
  // is not found never will be. On the shard of store and queue. Errors: that cannot be told now.
  async::Task<base::Result<std::vector<std::optional<replog::OpenAnswer>>>> FindStored(replog::PartitionId partition,
                                                                                       std::vector<EntryKey> keys);

  const async::Executor& executor() const { return executor_; }
  std::size_t lost() const;

 private:
  class Open;
  // What the lock is in front of.
  struct Shared {
    Shared(const base::Clock* clock, AnswerTable::Limits limits) : table(clock, limits) {}
    AnswerTable table;
    bool is_writing = false;
    base::WallTime last_date{};
  };

  base::WallTime NextDate();
  template <class Use>
  void Change(Use use);
  async::Task<base::Result<std::vector<std::uint32_t>>> FindRepeated(AnswerTable::Mail* mail,
                                                                     std::vector<AnswerTable::Repeat>* repeats);
  // Errors: its partition cannot tell now.
  async::Task<base::Result<>> Resolve(AnswerTable::Doubt doubt);
  async::Task<void> AskClient(AnswerTable::Present client);
  async::Task<void> WriteNews();
  void BeginWrites(std::size_t count_max, const std::multiset<replog::PartitionId>& passed_over);
  async::Task<void> WriteNewsOf(AnswerTable::News news);

  async::Executor executor_;
  gateway::Client* client_;
  const base::Clock* clock_;
  OpenAnswersOptions options_;
  mutable base::Guarded<Shared> shared_;
  std::atomic<std::uint32_t> waiting_{0};  // Calls of TakeRepeated() that hear of each change.
  async::Notifier changed_;
  bool is_stopping_ = false;
  std::multiset<replog::PartitionId> under_way_;  // Once for each entry that is being written.
  async::Notifier written_;
  async::Notifier stop_;
  async::TaskGroup writer_;
  async::TaskGroup writes_;
};

}  // namespace smtp
