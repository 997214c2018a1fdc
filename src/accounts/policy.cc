#include "accounts/policy.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/domain/domain_identity.h"

namespace accounts {
namespace {

// By PolicyLevel, from kSite on.
constexpr std::array kRowsOfChain{&PolicyChain::site, &PolicyChain::domain, &PolicyChain::account};
constexpr std::array kLevelsWithRows{PolicyLevel::kSite, PolicyLevel::kDomain, PolicyLevel::kAccount};
// In the order of auth::kMailServices.
constexpr std::array kSettingsOfServices{Setting::kImap,  Setting::kPop3, Setting::kSmtp,
                                         Setting::kSieve, Setting::kJmap, Setting::kDav};

// JMAP and DAV both read an account's data and send mail. A row that forbids IMAP or sending therefore forbids them too
// unless it mentions them, so that a policy from before they existed opens nothing.
std::optional<PolicyEntry> FindWithImplied(const PolicyRow& row, Setting setting) {
  if (const PolicyEntry* const own = row.Find(setting)) return *own;
  if (setting != Setting::kJmap && setting != Setting::kDav) return std::nullopt;
  const auto forbids = [&row](Setting other) { return row.Find(other) != nullptr && row.Find(other)->value != 0; };
  if (!forbids(Setting::kImap) && !forbids(Setting::kSmtp)) return std::nullopt;
  return PolicyEntry{.setting = std::to_underlying(setting), .value = 1};
}

std::string_view KeyOfPolicyRow(const PolicyChain& chain, PolicyLevel level) {
  if (level == PolicyLevel::kSite) return PolicyRow::kSiteKey;
  return level == PolicyLevel::kDomain ? chain.domain_key : chain.account_key;
}

std::string KeyOfPolicyTexts(const PolicyChain& chain, PolicyLevel level) {
  return (level == PolicyLevel::kDomain ? "@" : "") + std::string(KeyOfPolicyRow(chain, level));
}

PolicyChain PolicyChainOfAddress(const store::SiteTable& table, std::string_view address,
                                 std::optional<store::AccountId> id) {
  return PolicyChain::Of(table, address.contains('@') ? DomainOf(address) : std::string_view(), id);
}

}  // namespace

std::array<Setting, kSettingCount> AllSettings() {
  std::array<Setting, kSettingCount> all{};
  for (std::size_t i = 0; i < kSettingCount; ++i) all.at(i) = static_cast<Setting>(i);
  return all;
}

bool HasText(Setting setting) {
  return std::ranges::find(kTextSettings, setting) != kTextSettings.end();
}

std::uint8_t Policy::AllowedServices() const {
  std::uint8_t services = 0;
  for (std::size_t i = 0; i < auth::kMailServices.size(); ++i) {
    if (!IsOn(kSettingsOfServices.at(i))) services |= auth::BitOf(auth::kMailServices.at(i));
  }
  return services;
}

Policy BuiltInPolicy() {
  constexpr std::uint64_t kPasswordLength = 10;
  Policy policy;
  policy[Setting::kSecondFactor] = std::to_underlying(SecondFactorRule::kEnrolled);
  policy[Setting::kPasswordLength] = kPasswordLength;
  policy[Setting::kGuessablePasswords] = 1;
  policy[Setting::kNotices] = 1;
  policy[Setting::kForwarding] = std::to_underlying(ForwardingRule::kReported);
  policy[Setting::kFromCheck] = 1;
  return policy;
}

const PolicyEntry* PolicyRow::Find(Setting setting) const {
  const auto found = std::ranges::find(entries, std::to_underlying(setting), &PolicyEntry::setting);
  return found == entries.end() ? nullptr : &*found;
}

PolicyEntry* PolicyRow::Find(Setting setting) {
  const auto found = std::ranges::find(entries, std::to_underlying(setting), &PolicyEntry::setting);
  return found == entries.end() ? nullptr : &*found;
}

PolicyChain PolicyChain::Of(const store::SiteTable& table, std::string_view domain,
                            std::optional<store::AccountId> id) {
  PolicyChain chain{.site = FindRow<PolicyRow>(table, PolicyRow::kSiteKey).value_or(PolicyRow())};
  if (!domain.empty()) {
    chain.domain_key = PolicyKeyOfDomain(table, domain);
    chain.domain = FindRow<PolicyRow>(table, chain.domain_key).value_or(PolicyRow());
  }
  if (id) {
    chain.account_key = KeyOf(*id);
    chain.account = FindRow<AccountPolicyRow>(table, chain.account_key).value_or(AccountPolicyRow()).own;
  }
  return chain;
}

PolicyRow& PolicyChain::RowOf(PolicyLevel level) {
  return this->*kRowsOfChain.at(std::to_underlying(level) - 1u);
}

const PolicyRow& PolicyChain::RowOf(PolicyLevel level) const {
  return this->*kRowsOfChain.at(std::to_underlying(level) - 1u);
}

void PolicyChain::LoadText(const store::SiteTable& table, Setting setting) {
  for (const PolicyLevel level : kLevelsWithRows) {
    PolicyEntry* const entry = RowOf(level).Find(setting);
    if (entry == nullptr) continue;
    PolicyTextsRow row = FindRow<PolicyTextsRow>(table, KeyOfPolicyTexts(*this, level)).value_or(PolicyTextsRow());
    for (auto& [of_setting, text] : row.texts) {
      if (of_setting == entry->setting) entry->text = std::move(text);
    }
  }
}

std::vector<store::ValueChange> PolicyChain::ChangesToStore(const store::SiteTable& table, PolicyLevel level) const {
  const PolicyRow& row = RowOf(level);
  const std::string_view key = KeyOfPolicyRow(*this, level);
  std::vector changes{level == PolicyLevel::kAccount ? PutRow(key, AccountPolicyRow{row}) : PutRow(key, row)};
  if (row.entries.empty()) changes.front().bytes.reset();
  std::optional<PolicyTextsRow> texts;
  for (const PolicyEntry& entry : row.entries) {
    if (entry.setting < std::to_underlying(Setting::kReceiving) || entry.value == 0) continue;
    if (!texts) texts.emplace();
    if (HasText(static_cast<Setting>(entry.setting))) texts->texts.emplace_back(entry.setting, entry.text);
  }
  const std::string texts_key = KeyOfPolicyTexts(*this, level);
  if (texts) changes.push_back(PutRow(texts_key, *texts));
  if (!texts && table.Find(PolicyTextsRow::kName, texts_key)) changes.push_back(RemoveRow<PolicyTextsRow>(texts_key));
  return changes;
}

bool PolicyChain::IsLooser(const PolicyEntry& entry, PolicyLevel level, const Resolved& above) const {
  const auto setting = static_cast<Setting>(entry.setting);
  switch (setting) {
    case Setting::kMailsPerHour:
    case Setting::kRecipientsPerHour:
      return above.loosest != 0 && (entry.value == 0 || entry.value > above.loosest);
    case Setting::kLoginNetworks:
      return above.loosest != 0 &&
             (entry.value == 0 || !LoginNetworksOf(above.loosest_text).Covers(LoginNetworksOf(entry.text)));
    case Setting::kEnrolmentDays: {
      // A longer period loosens the site's policy only if that requires a second factor.
      const PolicyEntry* const rule = site.Find(Setting::kSecondFactor);
      return level != PolicyLevel::kSite && entry.value > above.loosest && rule != nullptr &&
             rule->value >= std::to_underlying(SecondFactorRule::kAdministrators);
    }
    default:
      // The other texts have no order.
      return entry.value < above.loosest && !HasText(setting);
  }
}

// The bound is applied here and not only when a row is written, because the site's policy can be tightened later.
PolicyChain::Resolved PolicyChain::Resolve(Setting setting, PolicyLevel level) const {
  Resolved resolved{.value = defaults.values[setting], .loosest = defaults.required[setting]};
  PolicyLevel source_of_loosest = PolicyLevel::kConfiguration;
  for (const PolicyLevel at : kLevelsWithRows) {
    if (at > level) break;
    const std::optional<PolicyEntry> entry = FindWithImplied(RowOf(at), setting);
    // A default that the site keeps binds like its own value, but any row may show its users' addresses.
    if (!entry && at == PolicyLevel::kSite && setting != Setting::kHideClientIp) resolved.loosest = resolved.value;
    if (!entry) continue;
    const bool counts = entry->is_exception || !IsLooser(*entry, at, resolved);
    resolved.value = counts ? entry->value : resolved.loosest;
    resolved.text = counts ? entry->text : resolved.loosest_text;
    resolved.source = counts ? at : source_of_loosest;
    if (!entry->is_exception && at != PolicyLevel::kSite) continue;
    resolved.loosest = resolved.value;
    resolved.loosest_text = resolved.text;
    source_of_loosest = resolved.source;
  }
  return resolved;
}

Policy PolicyChain::Effective() const {
  Policy policy;
  for (const Setting setting : AllSettings()) policy[setting] = Resolve(setting).value;
  return policy;
}

std::string PolicyKeyOfDomain(const store::SiteTable& table, std::string_view domain) {
  return DomainIdOf(table, domain);
}

bool MayHavePolicies(const store::SiteTable& table) {
  return table.MayHave(PolicyRow::kName) || table.MayHave(AccountPolicyRow::kName);
}

Policy PolicyOf(const store::SiteTable& table, std::string_view address, std::optional<store::AccountId> id,
                const PolicyDefaults& defaults) {
  if (!MayHavePolicies(table)) return defaults.values;
  PolicyChain chain = PolicyChainOfAddress(table, address, id);
  chain.defaults = defaults;
  return chain.Effective();
}

async::Task<base::Result<Policy>> FindPolicy(gateway::Client* mail, std::string address, PolicyDefaults defaults) {
  std::optional<store::AccountId> id;
  if (mail->site_table().MayHave(AccountPolicyRow::kName)) {
    const base::Result<store::Recipient> account = co_await mail->FindRecipient(address);
    if (!IsNotFound(account)) CO_RETURN_IF_ERROR(account);
    if (account) id = account->id;
  }
  co_return PolicyOf(mail->site_table(), address, id, defaults);
}

PolicyChain::Resolved PolicyTextOf(const store::SiteTable& table, Setting setting, std::string_view address,
                                   std::optional<store::AccountId> id) {
  if (!MayHaveMailPolicies(table)) return {};
  PolicyChain chain = PolicyChainOfAddress(table, address, id);
  chain.LoadText(table, setting);
  return chain.Resolve(setting);
}

routing::Networks LoginNetworksOf(std::string_view text) {
  routing::Networks networks;
  for (const auto word : std::views::split(text, std::string_view(", ")))
    base::Ignore(networks.Add(std::string_view(word.begin(), word.end())));
  return networks;
}

PolicyRow UnrestrictedPolicy() {
  PolicyRow row;
  const Policy built_in = BuiltInPolicy();
  for (const Setting setting : AllSettings()) {
    if (built_in.IsOn(setting)) row.entries.push_back({.setting = std::to_underlying(setting)});
  }
  return row;
}

}  // namespace accounts
