#include "node/filter/recipient_checks.h"

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "accounts/colleague_names.h"
#include "admin/control/json_values.h"
#include "async/hop.h"
#include "base/text.h"
#include "collections/collections.h"
#include "filter/impersonation/parties.h"
#include "gateway/account_records.h"
#include "mail/ascii.h"
#include "mail/header/warnings.h"
#include "node/accounts/managed_domains.h"
#include "node/filter/correspondent_records.h"

namespace node {
namespace {

using async::Task;
using base::Result;
using filter::RecipientRecords;

// A message is compared with each of them.
constexpr std::size_t kOwnDomainsComparedMax = 16;

// Replaces an outdated record among the values by a current one.
Task<Result<>> UpdateSavedAddresses(collections::Collections* books, store::AccountId id, store::ValueListing* values) {
  using collections::SavedAddresses;
  const auto value = std::ranges::find(values->values, SavedAddresses::kName, &store::AccountValue::name);
  if (value == values->values.end()) co_return Result<>();
  const auto stored = store::DecodeValue<SavedAddresses>(*value);
  if (stored && stored->record.is_current) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const SavedAddresses current,
                      co_await collections::RebuildSavedAddresses(books, id, value->revision));
  value->bytes = base::EncodeRecord(current);
  co_return Result<>();
}

// "example.net = example.org"
std::pair<std::string, std::string> SplitDomainAlias(std::string_view line) {
  const std::string_view alias = base::TakeUntil(&line, '=');
  return {mail::LowerAscii(mail::Trim(alias)), mail::LowerAscii(mail::Trim(line))};
}

}  // namespace

RecipientKeys RecipientKeysOf(const NodeConfig& config) {
  return {.finds_impersonation = std::ranges::count(config.filter_steps_off, "impersonation") == 0,
          .colleague_names_max = config.filter_colleague_names_max,
          .flood_senders = config.filter_flood_senders,
          .flood_window = config.filter_flood_window,
          .flood_exempt = config.filter_flood_exempt,
          .domains = config.domains,
          .domain_aliases = config.domain_aliases};
}

RecipientChecks::RecipientChecks(World world)
    : world_(std::move(world)),
      floods_(
          {.mail = world_.mail,
           .clock = world_.clock,
           .floods = &world_.metrics->AddCounter("posthorn_filter_floods", "Subscription floods that were reported."),
           .on_written = std::bind_front(&RecipientChecks::Refresh, this),
           .tell = world_.tell}),
      judge_({.senders = world_.senders, .store = this, .clock = world_.clock}) {
  // The filter has called Load() for the recipients of a message before it asks this.
  world_.senders->SetSavedContacts([this](std::string_view account, std::string_view address) {
    const std::optional<store::AccountId> id = world_.mail->FindKnownAccount(account);
    return id && cache_.HasSaved(*id, address);
  });
}

void RecipientChecks::Set(RecipientKeys keys) {
  keys_ = std::move(keys);
  FollowDomains();
}

void RecipientChecks::FollowDomains() {
  NodeConfig configured;
  configured.domains = keys_.domains;
  configured.domain_aliases = keys_.domain_aliases;
  const NodeConfig all = world_.domains->AddTo(configured);
  filter::RecipientJudge::Settings settings{.finds_impersonation = keys_.finds_impersonation,
                                            .colleague_names_max = keys_.colleague_names_max,
                                            .flood = {keys_.flood_senders, keys_.flood_window}};
  for (const std::string& exempt : keys_.flood_exempt) settings.flood_exempt.insert(mail::LowerAscii(exempt));
  std::set<std::string, std::less<>> listed(all.domains.begin(), all.domains.end());
  for (const std::string& domain : listed) settings.own_domains[domain].emplace_back(filter::OwnedDomainOf(domain));
  for (const std::string& line : all.domain_aliases) {
    auto [alias, domain] = SplitDomainAlias(line);
    const auto own = settings.own_domains.find(domain);
    if (own != settings.own_domains.end() && own->second.size() < kOwnDomainsComparedMax)
      own->second.emplace_back(filter::OwnedDomainOf(alias));
    listed.insert(std::move(alias));
  }
  settings.is_served = [listed = std::move(listed), is_managed = world_.domains->Test()](std::string_view domain) {
    return listed.contains(domain) || is_managed(domain);
  };
  judge_.SetSettings(std::move(settings));
}

// ---- For the filter ----

Task<std::vector<RecipientRecords>> RecipientChecks::Load(std::vector<std::string> accounts) {
  std::vector<RecipientRecords> all;
  all.reserve(accounts.size());
  for (const std::string& account : accounts) {
    std::optional<RecipientRecords> cached = FindCached(account);
    if (!cached)
      co_return co_await async::WaitOn(world_.mail->home(), [this, accounts] { return ReadMissing(accounts); });
    all.push_back(*std::move(cached));
  }
  co_return all;
}

std::optional<RecipientRecords> RecipientChecks::FindCached(const std::string& account) {
  const std::optional<store::Recipient> known = world_.mail->FindKnownRecipient(account);
  if (!known) return std::nullopt;
  std::optional<RecipientRecords> cached = cache_.Find(known->id, known->values_revision);
  const bool has_no_values = !cached && known->values_revision == store::kNoRevision;
  return has_no_values ? RecipientRecords{.id = known->id} : std::move(cached);
}

// What is late is still put into the cache, for the next message.
Task<std::vector<RecipientRecords>> RecipientChecks::ReadMissing(std::vector<std::string> accounts) {
  std::vector<std::string> missing = accounts;
  std::erase_if(missing, [this](const std::string& account) { return FindCached(account).has_value(); });
  // Shared with the reads, which may outlast this.
  const auto ids = std::make_shared<std::map<std::string, store::AccountId>>();
  co_await world_.correspondents->ReadEach(std::move(missing), [this, ids](store::AccountId id, std::string account) {
    ids->emplace(std::move(account), id);
    return Refresh(id);
  });
  std::vector<RecipientRecords> all;
  all.reserve(accounts.size());
  for (const std::string& account : accounts) {
    // An older revision is better than nothing.
    const auto read = ids->find(account);
    const auto id = read == ids->end() ? world_.mail->FindKnownAccount(account) : read->second;
    all.push_back(id ? cache_.Find(*id).value_or(RecipientRecords{.id = *id}) : RecipientRecords());
  }
  co_return all;
}

Task<void> RecipientChecks::Refresh(store::AccountId id) {
  Result<store::ValueListing> values = co_await world_.mail->ListValues(id, "filter/");
  if (!values) co_return;
  // After a failure the entry counts as an older revision, so that the next message tries again.
  if (!co_await UpdateSavedAddresses(world_.collections, id, &*values)) values->revision -= 1;
  cache_.Put(id, *values);
}

void RecipientChecks::SaveContacts(const std::string& account, store::AccountId id,
                                   std::vector<filter::Sighting> sightings) {
  if (id != store::AccountId()) cache_.AddUnsaved(id, sightings);
  world_.correspondents->SaveContacts(account, std::move(sightings));
}

void RecipientChecks::CountSignUp(store::AccountId id, filter::SignUp sign_up, filter::FloodLimit limit) {
  async::PostTo(world_.mail->home(), [this, id, sign_up, limit] { floods_.Count(id, sign_up, limit); });
}

void RecipientChecks::SeeOwnName(store::AccountId id, std::string name_key) {
  world_.colleague_names->SeeSentName(id, name_key);
}

bool RecipientChecks::HasColleague(std::string_view domain, std::string_view name_key, std::uint64_t names_max) const {
  return accounts::HasColleagueNamed(world_.mail->site_table(), domain, name_key, names_max);
}

// ---- Commands ----

void RecipientChecks::AddCommands(admin::CommandTable* table) {
  table->Add<admin::op::FloodShow>(&RecipientChecks::ShowFlood, this);
  table->Add<admin::op::FloodEnd>(&RecipientChecks::EndFlood, this);
}

admin::Answer RecipientChecks::ShowFlood(admin::op::FloodShow request) {
  ASSIGN_OR_CO_RETURN(store::Account account, co_await world_.find_named_account(request.address));
  co_return co_await DescribeFlood(std::move(account));
}

admin::Answer RecipientChecks::EndFlood(admin::op::FloodEnd request) {
  ASSIGN_OR_CO_RETURN(store::Account account, co_await world_.find_named_account(request.address));
  CO_RETURN_IF_ERROR(co_await gateway::UpdateRecord<filter::FloodRecord>(world_.mail, account.id, {},
                                                                         [](std::optional<filter::FloodRecord>& flood) {
                                                                           if (flood) flood->is_dismissed = true;
                                                                           return Result<>();
                                                                         }));
  co_await Refresh(account.id);
  co_return co_await DescribeFlood(std::move(account));
}

admin::Answer RecipientChecks::DescribeFlood(store::Account account) {
  ASSIGN_OR_CO_RETURN(const auto flood, co_await gateway::ReadRecord<filter::FloodRecord>(world_.mail, account.id));
  const filter::FloodLimit limit = judge_.settings()->FloodLimitOf(account.address);
  boost::json::object answer{{"address", admin::JsonText(account.address)},
                             {"active", flood && flood->IsOn(limit, world_.clock->WallNow())},
                             {"folder", mail::kFloodFolder}};
  if (flood && flood->began != base::WallTime()) {
    answer["began"] = admin::JsonTime(flood->began);
    answer["senders"] = flood->senders;
  }
  co_return answer;
}

}  // namespace node
