// Notices: the mails that tell users of changes to their accounts. docs/design/policies.md, "Notices"
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/result.h"
#include "gateway/client.h"
#include "service/service.h"
#include "store/types.h"

namespace accounts {

struct Site;

struct ReportedChange {
  std::string what;         // A sentence without its full stop: "The app password \"phone\" was created".
  std::string by;           // An account's address, "token NAME", or "uid 0".
  std::string client_ip{};  // Empty: it was made on the server.
  // The recovery address gets a copy, since whoever has taken the account can delete the notice there.
  bool is_about_logins = false;
  std::string copy_to{};  // Gets that copy instead.
};

// Thread: any, but for the job and Stop(), which are for the engine's. Borrows the parts of its World.
class Notices {
 public:
  struct Sender {
    std::string address;
    std::string host_name;
  };
  struct World {
    async::Executor executor;
    const Site* site = nullptr;
    gateway::Client* mail = nullptr;
    const base::Clock* clock = nullptr;
    std::function<Sender()> sender;  // Called on the engine's thread.
  };

  // An account gets so many mails at once. Further changes in the same window are listed in one mail at its end.
  static constexpr std::uint32_t kMailsPerWindow = 5;
  static constexpr std::chrono::minutes kWindow{10};

  explicit Notices(World world) : world_(std::move(world)) {}

  // The job closes the windows, and repeats the mails that an INBOX has not confirmed.
  service::Job SendingJob();
  // Sends the changes that are waiting, after the job has been cancelled.
  async::Task<void> Stop();

  // Tells the user of a change that has been made, if the account's policy has notices on. The mail is put into the
  // INBOX, past scripts and aliases. A failure is logged, and does not concern the caller.
  async::Task<void> Report(std::string address, ReportedChange change);
  // Queues a plain text mail for any address, whatever the policy and without a rate limit.
  async::Task<base::Result<>> Send(std::string address, std::string subject, std::string text);
  // Queues one such mail for all these addresses, so that all get it or none does. On the engine's thread.
  async::Task<base::Result<>> SendToAll(std::vector<std::string> addresses, std::string subject, std::string text);
  // Puts a mail into the INBOX, whatever the policy. All calls with the same `occasion` give one mail, at any node,
  // unless the INBOX refuses it and it is queued. After an error, call it again. On the engine's thread.
  async::Task<base::Result<>> PutOnce(store::AccountId id, std::string occasion, std::string subject, std::string text);
  // The same for another folder of the account. A mail that this folder refuses is queued too, and reaches the INBOX.
  async::Task<base::Result<>> PutOnceInto(store::MailboxId folder, store::AccountId id, std::string occasion,
                                          std::string subject, std::string text);

 private:
  struct Window {
    base::SteadyTime opened;
    std::uint32_t mails = 0;
    std::vector<std::string> waiting{};  // Paragraphs.
    std::size_t left_out = 0;
    std::string copy_to{};  // That of the first change that has one, which a thief cannot have chosen later.
  };

  struct Letter {
    std::string subject;
    std::string changes;
    std::string copy_to;
  };

  // A mail that the INBOX may or may not have got.
  struct Unconfirmed {
    store::AccountId id;
    std::string occasion;
    std::string subject;
    std::string text;
  };

  async::Task<void> ReportHere(std::string address, ReportedChange change);
  async::Task<base::Result<>> SendHere(std::string address, std::string subject, std::string text);
  async::Task<base::Result<service::NextRun>> SendWhatIsDue();
  async::Task<void> SendLast();
  async::Task<void> CloseWindowsOpenedBefore(base::SteadyTime time);
  async::Task<void> Deliver(store::AccountId id, Letter letter);
  async::Task<base::Result<>> DeliverOrFail(store::AccountId id, Letter letter);
  // Returns an error if a mail is still unconfirmed.
  async::Task<base::Result<>> RepeatUnconfirmed();
  async::Task<base::Result<>> Import(store::MailboxId folder, std::string occasion, std::string message);
  std::string Compose(const std::string& id, const std::vector<std::string>& addresses, std::string subject,
                      std::string text) const;

  const World world_;
  std::map<store::AccountId, Window> windows_;
  std::deque<Unconfirmed> unconfirmed_;
};

}  // namespace accounts
