#include "node/dav/dav_service.h"

#include <utility>
#include <vector>

#include "accounts/domain/domain_identity.h"
#include "admin/calendars/collection_commands.h"
#include "admin/calendars/file_commands.h"
#include "admin/calendars/room_commands.h"
#include "async/hop.h"
#include "base/log.h"
#include "collections/collections.h"
#include "dav/server/company_directory.h"
#include "node/jmap/jmap_service.h"
#include "node/public/public_site.h"
#include "scheduling/world.h"

namespace node {

DavSettings DavSettingsOf(const NodeConfig& config) {
  return {.gate = {.is_on = ServesDav(config), .plaintext_on_loopback = config.auth_plaintext_on_loopback},
          .colleagues_see_each_other = config.console_suggest_colleagues};
}

DavService::DavService(const World& world)
    : world_(world),
      services_{.world = world.scheduling,
                .worker = &import_worker_,
                .colleagues_see_each_other = [this] { return colleagues_see_each_other_.load(); },
                .find_directory =
                    [this](const mailboxes::Actor& user) {
                      return async::RunOn(world_.executor, [this, domain = std::string(mail::DomainOf(user.address))] {
                        return FindDirectory(domain);
                      });
                    },
                .find_aliases = [this](const mailboxes::Actor& user) { return world_.jmap->FindOtherAddresses(user); }},
      gate_(&services_, world.jmap->LoginServicesOf(auth::Service::kDav),
            &world.metrics->AddHistogram("posthorn_dav_request_seconds", "Time to answer a CalDAV or CardDAV request.",
                                         {0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5, 1, 5})) {}

void DavService::AddCommands(const accounts::Site* site, const admin::AccountParts* parts, admin::CommandTable* table) {
  const auto url_of = [config = world_.config](std::string_view path) {
    return ServesDav(*config) ? SiteOf(*config).HttpsUrl(path) : std::string();
  };
  admin::AddCollectionCommands(parts, url_of, table);
  admin::AddCollectionFileCommands(parts, table);
  admin::AddRoomCommands(parts, site->events, table);
  admin::AddCollectionSharingHandlers(site, world_.scheduling->collections);
}

void DavService::Set(const DavSettings& settings) {
  colleagues_see_each_other_ = settings.colleagues_see_each_other;
  gate_.Set(settings.gate);
}

void DavService::Forget(store::AccountId account) {
  world_.scheduling->collections->Forget(account);
  directories_.EraseIf([](const auto& /*domain*/, const auto& /*directory*/) { return true; });
}

// These are the people whom address fields suggest.
async::Task<base::Result<dav::DirectoryPtr>> DavService::FindDirectory(std::string domain) {
  if (!colleagues_see_each_other_) co_return dav::MakeDirectory({});
  console::PeopleQuery query{
      .domains = {domain},
      .with_rooms_for = accounts::IdentityOfDomain(world_.scheduling->mail()->site_table(), domain).id,
      .only_colleagues = true,
      .order = console::PeopleQuery::Order::kAddress,
      .limit = dav::kDirectoryPeopleMax,
      .may_be_old = true};
  ASSIGN_OR_CO_RETURN(console::PeoplePage page, co_await world_.people->Search(std::move(query)));
  std::vector<dav::Person> people;
  for (console::PersonRow& row : page.rows)
    people.push_back(
        {row.account.id, std::move(row.account.address), std::move(row.details.name), row.details.is_room});
  if (const dav::DirectoryPtr* const known = directories_.Find(domain);
      known != nullptr && dav::HasSamePeople(**known, people))
    co_return *known;
  if (page.total > people.size()) {
    base::LogWarning("dav_directory_truncated",
                     {{"domain", domain},
                      {"people", std::to_string(page.total)},
                      {"do", "the last addresses in the alphabet are missing; users have to type those in full"}});
  }
  auto make = [people = std::move(people)]() mutable { return dav::MakeDirectory(std::move(people)); };
  ASSIGN_OR_CO_RETURN(dav::DirectoryPtr directory, co_await world_.worker->Run(std::move(make)));
  directories_.Touch(domain) = directory;
  co_return directory;
}

}  // namespace node
