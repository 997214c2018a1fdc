#include "node/jmap/sending_service.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "accounts/alias_patterns.h"
#include "accounts/notices.h"
#include "accounts/outbox.h"
#include "admin/accounts/identity_forwards.h"
#include "admin/console/vacation_settings.h"
#include "async/hop.h"
#include "gateway/send_as.h"
#include "jmap/submission/submission_methods.h"
#include "jmap/submission/vacation.h"

namespace node {
namespace {

using async::Task;
using base::Result;

constexpr std::size_t kOtherAddressesMax = 100;

Task<Result<>> ChangeVacationAs(const SendingService::World* parts, const jmap::Login* login,
                                jmap::VacationSettings::Edit edit) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->site->mail->FindAccount(login->user.account));
  admin::Caller caller{.actor = account.address, .client_ip = login->peer.ip};
  co_return co_await admin::ChangeVacationSettings(parts->forwarding->ScriptsOf(account, std::move(caller)),
                                                   std::move(edit));
}

Task<std::string> TimeZoneInForce(const NodeConfig* config) {
  co_return config->time_zone;
}

Task<Result<>> GuardIdentityAs(const SendingService::World* parts, store::AccountId id, std::string client_ip,
                               accounts::IdentityChange change) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->site->mail->FindAccount(id));
  const admin::Caller caller{.actor = account.address, .client_ip = std::move(client_ip)};
  co_return co_await async::RunOn(parts->site->mail->home(),
                                  [&] { return parts->forwarding->GuardIdentity(account, caller, change); });
}

// On a worker, since it goes through the whole table.
std::vector<store::AccountId> OwnersWhoLetSend(const store::SiteTable* table, store::AccountId user) {
  std::vector<store::AccountId> owners;
  if (!table->MayHave(gateway::SendAsRight::kName)) return owners;
  table->ForEach(gateway::SendAsRight::kName, [&](std::string_view /*key*/, std::string_view bytes) {
    const auto right = base::DecodeRecord<gateway::SendAsRight>(bytes);
    if (right && right->record.user == user) owners.push_back(right->record.owner);
  });
  std::ranges::sort(owners);
  owners.resize(std::min(owners.size(), kOtherAddressesMax));
  return owners;
}

}  // namespace

SendingService::SendingService(World parts, jmap::Api* api, gateway::DueWork* due_work)
    : parts_(std::move(parts)), due_work_(due_work), world_(MakeWorld()) {
  sender_.AddTo(due_work);
  jmap::AddSubmissionMethods(api, &world_);
  const auto read = [this](store::AccountId account) {
    return admin::ReadVacationSettings({parts_.site->mail, account});
  };
  const auto time_zone = [this] {
    return async::RunOn(parts_.site->mail->home(), [this] { return TimeZoneInForce(parts_.config); });
  };
  jmap::AddVacationMethods(
      api, {.read = read, .change = std::bind_front(ChangeVacationAs, &parts_), .time_zone = time_zone});
}

// A lost alias or send-as right then shows long before the mail is due.
service::Job SendingService::ReviewJob() {
  return {.name = "review of scheduled mail",
          .watches = [this] { return parts_.site->mail->site_table().revision(); },
          .run = [this] { return Review(); }};
}

jmap::SendingWorld SendingService::MakeWorld() {
  const World* const parts = &parts_;
  jmap::SendingWorld world;
  world.mail = parts->site->mail;
  world.clock = parts->site->clock;
  world.submission = [parts] {
    const SessionWorld& here = parts->session_threads->Here();
    return smtp::SubmissionContext{&here.submission_settings, &here.smtp_services, {}, {}};
  };
  world.other_addresses = [this](store::Account account) {
    return async::RunOn(parts_.site->mail->home(),
                        [this, account = std::move(account)] { return FindOtherAddresses(account); });
  };
  world.permitted_identity = [parts](store::AccountId id, accounts::StoredIdentity identity) {
    return async::RunOn(parts->site->mail->home(), [parts, id, identity = std::move(identity)] {
      return admin::WithoutForbiddenForwards(parts->site, id, identity);
    });
  };
  world.guard_identity = std::bind_front(GuardIdentityAs, parts);
  world.session_thread = [parts] {
    const std::vector<async::Executor> threads = parts->session_threads->executors();
    return threads.empty() ? parts->site->mail->home() : threads[parts->random->Next() % threads.size()];
  };
  world.notify = std::bind_front(&accounts::Notices::PutOnce, parts->site->notices);
  world.trace = parts->trace;
  world.on_accepted = [parts](std::string_view account, const std::vector<smtp::Accepted>& recipients) {
    if (const auto& tell = parts->session_threads->Here().smtp_services.on_accepted) tell(account, recipients);
  };
  return world;
}

Task<Result<std::vector<std::string>>> SendingService::FindOtherAddresses(store::Account account) {
  const store::SiteTable* const table = &parts_.site->mail->site_table();
  ASSIGN_OR_CO_RETURN(const std::uint64_t revision, co_await parts_.site->mail->AwaitSiteRevision());
  const auto book = parts_.site->addresses();
  const OtherAddresses* const known = other_addresses_.Find(account.address);
  if (known != nullptr && known->site_revision == revision && known->book.lock() == book) co_return known->addresses;
  ASSIGN_OR_CO_RETURN(std::vector<std::string> addresses, co_await parts_.aliases_of(account.address));
  ASSIGN_OR_CO_RETURN(const std::vector<store::AccountId> owners,
                      co_await parts_.site->worker->Run(std::bind_front(OwnersWhoLetSend, table, account.id)));
  // Clients know no wildcard but "*@domain" (RFC 8621 §6), and would send with the star in From.
  std::erase_if(addresses, [table](const std::string& address) { return accounts::IsPattern(*table, address); });
  addresses.resize(std::min(addresses.size(), kOtherAddressesMax));
  for (const store::AccountId id : owners) {
    Result<store::Account> owner = co_await parts_.site->mail->FindAccount(id);
    if (accounts::IsNotFound(owner)) continue;
    CO_RETURN_IF_ERROR(owner);
    addresses.push_back(std::move(owner->address));
  }
  other_addresses_.Touch(account.address) = {.site_revision = revision, .book = book, .addresses = addresses};
  co_return addresses;
}

Task<Result<service::NextRun>> SendingService::Review() {
  due_work_->ReviewAll(accounts::Outbox::kSendWork);
  co_return service::NextRun::WhenWoken();
}

}  // namespace node
