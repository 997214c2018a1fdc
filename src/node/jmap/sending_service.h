// SendingService: connects JMAP's identities, submissions and vacation response to the parts of the node.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "accounts/site.h"
#include "admin/accounts/forwarding.h"
#include "admin/control/command_table.h"
#include "base/bounded_table.h"
#include "base/random.h"
#include "gateway/due_work.h"
#include "jmap/api/api.h"
#include "jmap/submission/sender.h"
#include "node/config/config.h"
#include "node/sessions/session_threads.h"
#include "service/service.h"

namespace node {

// Thread: the engine's. Borrows all that it is given.
class SendingService {
 public:
  struct World {
    const NodeConfig* config = nullptr;
    const accounts::Site* site = nullptr;
    admin::Forwarding* forwarding = nullptr;
    const SessionThreads* session_threads = nullptr;
    base::Random* random = nullptr;
    // The addresses that lead to the account, by the alias files and the site table.
    std::function<async::Task<base::Result<std::vector<std::string>>>(std::string account)> aliases_of;
    std::function<admin::Answer(std::string mail_id)> trace;  // The result of trace.find.
  };

  SendingService(World parts, jmap::Api* api, gateway::DueWork* due_work);

  const jmap::SendingWorld& world() const { return world_; }

  service::Job ReviewJob();

 private:
  // Finding them reads all address tables, so they are kept until one of those changes.
  struct OtherAddresses {
    std::uint64_t site_revision = 0;
    std::weak_ptr<const routing::AddressBook> book{};
    std::vector<std::string> addresses{};
  };
  static constexpr std::size_t kAccountsRememberedMax = 10'000;

  jmap::SendingWorld MakeWorld();
  async::Task<base::Result<std::vector<std::string>>> FindOtherAddresses(store::Account account);
  async::Task<base::Result<service::NextRun>> Review();

  const World parts_;
  gateway::DueWork* const due_work_;
  const jmap::SendingWorld world_;
  const jmap::Sender sender_{&world_};
  base::BoundedTable<OtherAddresses> other_addresses_{kAccountsRememberedMax};
};

}  // namespace node
