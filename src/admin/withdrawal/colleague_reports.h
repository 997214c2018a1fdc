// ColleagueReports: counts spam reports about mail that one of the site's own accounts has sent, and stops that account
// when they are enough. docs/design/withdrawal.md, "Reports about a colleague"
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/withdrawal/traced_messages.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "campaign/sender_reports.h"
#include "filter/training/kept_excerpt.h"
#include "history/event.h"
#include "service/service.h"

namespace admin {

// Who has sent a message and who has got it is taken from the history, never from the bytes that a reporter hands in.
// Counted reports are durable. Those that still wait here are lost in a crash, like the training that they cause.
//
// Thread: the node's shard, on the node that trains the filter.
class ColleagueReports final : public service::Service {
 public:
  struct World {
    async::Executor executor;
    const WithdrawalParts* parts = nullptr;
    // campaign::SpamPercentOf() a stored message, by its content alone.
    std::function<async::Task<base::Result<std::uint8_t>>(filter::ReadKeptBytes read)> spam_percent_of;
    std::function<void(const std::string& account)> stop_account;
    std::function<bool()> moves_copies;
    std::function<void(history::Move move)> on_moved;
  };
  explicit ColleagueReports(World world);

  void Start() override { tasks_.Spawn(Run()); }
  async::Task<void> Stop() override { return tasks_.Stop(); }

  // The filter has learned this label. Without an account it is an administrator's. Returns at once.
  void SeeLabel(std::string_view stored, bool is_spam, const std::string& account);

 private:
  struct Label {
    std::string stored;
    bool is_spam = false;
    std::string account;
  };
  struct Case {
    TracedMessages* traced;
    TracedMessage message;
    store::Account sender;
    bool stops_sender = true;  // False: only its unread copies move.
  };

  async::Task<void> Run();
  async::Task<base::Result<>> Handle(const Label* label);
  async::Task<base::Result<std::optional<TracedMessage>>> FindByContent(TracedMessages* traced,
                                                                        const Label* label) const;
  async::Task<base::Result<>> CountReport(const Case* reported, const Label* label) const;
  async::Task<base::Result<bool>> ReadsLikeSpam(const TracedMessage* message) const;
  async::Task<base::Result<std::uint8_t>> ScoreCopy(const TracedMessage* message, store::AccountId reporter) const;
  async::Task<base::Result<>> Act(const Case* reported, std::vector<TracedMessage> messages, std::string why) const;
  async::Task<base::Result<>> MoveUnreadToJunk(const TracedMessage* message, std::string why) const;

  World world_;
  std::deque<Label> waiting_;
  async::Notifier added_;
  async::TaskGroup tasks_;
};

}  // namespace admin
