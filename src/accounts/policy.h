// Policies: what the site, a domain or one account requires of logins, passwords and mail.
// docs/design/policies.md
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "accounts/site.h"
#include "auth/app_password.h"
#include "base/fields.h"
#include "routing/networks.h"

namespace accounts {

// Each has a number as its value, and 0 restricts nothing. On disk: never renumber.
enum class Setting : std::uint8_t {
  kSecondFactor = 0,
  kPasswordLength = 1,
  kGuessablePasswords = 2,
  kTemporaryPasswords = 3,
  kPasswordReset = 4,
  kNotices = 5,
  kForwarding = 6,
  kFromCheck = 7,
  kImap = 8,
  kPop3 = 9,
  kSmtp = 10,
  kSieve = 11,
  kMailsPerHour = 12,
  kRecipientsPerHour = 13,
  kJmap = 14,
  kDav = 15,
  kFeeds = 16,
  kReceiving = 17,
  kRecipients = 18,
  kSentCopy = 19,  // The value is the id of the account that gets the copies.
  kLoginNetworks = 20,
  kEnrolmentDays = 21,
  kFooterText = 22,
  kFooterHtml = 23,
  kSignatureText = 24,
  kSignatureHtml = 25,
  kOutsideMark = 26,
  kHideClientIp = 27,
};
inline constexpr std::size_t kSettingCount = 28;
std::array<Setting, kSettingCount> AllSettings();

// The value of such a setting is 1 if it has a text. Texts have a row of their own, so that only their readers copy
// them.
inline constexpr std::array kTextSettings{Setting::kLoginNetworks, Setting::kFooterText, Setting::kFooterHtml,
                                          Setting::kSignatureText, Setting::kSignatureHtml};
bool HasText(Setting setting);

// Whose mail clients need app passwords. From kAdministrators on, those accounts must also have a second factor.
enum class SecondFactorRule : std::uint8_t { kNobody, kEnrolled, kAdministrators, kEverybody };
// Of mail to addresses outside the site.
enum class ForwardingRule : std::uint8_t { kAllowed, kReported, kForbidden };
// Where mail from outside the site is marked. kSubject includes the webmail.
enum class OutsideMarkRule : std::uint8_t { kOff, kWebmail, kSubject };

// The settings that are in force for somebody. A value; the default one restricts nothing.
struct Policy {
  std::array<std::uint64_t, kSettingCount> values{};

  std::uint64_t& operator[](Setting setting) { return values.at(static_cast<std::size_t>(setting)); }
  std::uint64_t operator[](Setting setting) const { return values.at(static_cast<std::size_t>(setting)); }
  bool IsOn(Setting setting) const { return (*this)[setting] != 0; }

  SecondFactorRule second_factor() const { return static_cast<SecondFactorRule>((*this)[Setting::kSecondFactor]); }
  // Forwarding would be a way around the rule to write only to colleagues.
  ForwardingRule forwarding() const {
    if (IsOn(Setting::kRecipients)) return ForwardingRule::kForbidden;
    return static_cast<ForwardingRule>((*this)[Setting::kForwarding]);
  }
  OutsideMarkRule outside_mark() const { return static_cast<OutsideMarkRule>((*this)[Setting::kOutsideMark]); }
  // As auth::Credentials::services.
  std::uint8_t AllowedServices() const;

  friend bool operator==(const Policy&, const Policy&) = default;
};

// The policy of a site that sets none. docs/design/policies.md, "The built-in policy"
Policy BuiltInPolicy();

// What the rows start from.
struct PolicyDefaults {
  Policy values = BuiltInPolicy();
  Policy required{};  // By the keys of [submission]. Even the site's row needs an exception to be looser.
};

struct PolicyEntry {
  std::uint8_t setting = 0;  // A Setting, perhaps one of a newer program.
  std::uint64_t value = 0;
  bool is_exception = false;  // An administrator has allowed it to be looser than the site's.
  std::string text{};         // It is stored in a PolicyTextsRow, and is empty until PolicyChain::LoadText().

  friend bool operator==(const PolicyEntry&, const PolicyEntry&) = default;
  friend auto Fields(base::Of<PolicyEntry> auto& v) { return std::tie(v.setting, v.value, v.is_exception); }
};

// A row of the site table with what the site or a domain sets itself. Its key is kSiteKey, or PolicyKeyOfDomain().
struct PolicyRow {
  static constexpr std::string_view kName = "policy/";
  static constexpr std::string_view kSiteKey = "site";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::vector<PolicyEntry> entries{};

  // Null: the setting is inherited.
  const PolicyEntry* Find(Setting setting) const;
  PolicyEntry* Find(Setting setting);

  friend bool operator==(const PolicyRow&, const PolicyRow&) = default;
  friend auto Fields(base::Of<PolicyRow> auto& v) { return std::tie(v.entries); }
};

// The same for an account, by KeyOf() it. It is a kind of its own, so that a site without one need not look ids up.
struct AccountPolicyRow {
  static constexpr std::string_view kName = "account-policy/";
  static constexpr std::uint8_t kRecordVersion = 1;

  PolicyRow own{};

  friend bool operator==(const AccountPolicyRow&, const AccountPolicyRow&) = default;
  friend auto Fields(base::Of<AccountPolicyRow> auto& v) { return std::tie(v.own.entries); }
};

// The texts of a row of either kind, by setting. It has that row's key, with "@" before a domain's. It exists, if only
// without texts, whenever a setting from kReceiving on is not 0 there, so that MayHaveMailPolicies() needs no lookup.
struct PolicyTextsRow {
  static constexpr std::string_view kName = "policy-texts/";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::vector<std::pair<std::uint8_t, std::string>> texts{};

  friend bool operator==(const PolicyTextsRow&, const PolicyTextsRow&) = default;
  friend auto Fields(base::Of<PolicyTextsRow> auto& v) { return std::tie(v.texts); }
};

enum class PolicyLevel : std::uint8_t { kConfiguration, kSite, kDomain, kAccount };

// The rows that apply to somebody, and the rule by which they combine: the most specific one counts, but it cannot be
// looser than the site's unless it is an exception. A value.
struct PolicyChain {
  struct Resolved {
    std::uint64_t value = 0;
    PolicyLevel source = PolicyLevel::kConfiguration;
    std::uint64_t loosest = 0;  // What a more specific row may set without an exception.
    std::string text{};         // These two belong to `value` and `loosest`.
    std::string loosest_text{};
  };

  PolicyDefaults defaults{};
  PolicyRow site{};
  PolicyRow domain{};
  PolicyRow account{};
  std::string domain_key{};  // These two are the keys of those rows, or empty.
  std::string account_key{};

  // By this node's replica, from any thread. An empty domain and a missing id leave those rows empty.
  static PolicyChain Of(const store::SiteTable& table, std::string_view domain, std::optional<store::AccountId> id);

  // Not for kConfiguration.
  PolicyRow& RowOf(PolicyLevel level);
  const PolicyRow& RowOf(PolicyLevel level) const;

  // Fills in the texts of the entries for one of kTextSettings.
  void LoadText(const store::SiteTable& table, Setting setting);
  // The changes that store the row of `level` with its texts, which must have been loaded. An empty row is removed.
  std::vector<store::ValueChange> ChangesToStore(const store::SiteTable& table, PolicyLevel level) const;

  // Whether the row of `level` needs an exception for this entry. `above` is resolved without that row.
  bool IsLooser(const PolicyEntry& entry, PolicyLevel level, const Resolved& above) const;
  // Without the rows that are more specific than `level`.
  Resolved Resolve(Setting setting, PolicyLevel level = PolicyLevel::kAccount) const;
  Policy Effective() const;
  // Whether no row decides the setting.
  bool IsDefault(Setting setting) const { return Resolve(setting).source == PolicyLevel::kConfiguration; }
};

std::string PolicyKeyOfDomain(const store::SiteTable& table, std::string_view domain);

// False: everybody has the defaults. Takes no lock.
bool MayHavePolicies(const store::SiteTable& table);
// False: the settings from kReceiving on are 0 for everybody. Takes no lock, so the paths of all mail ask it first.
inline bool MayHaveMailPolicies(const store::SiteTable& table) {
  return table.MayHave(PolicyTextsRow::kName);
}
// The policy of an account, or without an id that of a new account at this address. By this node's replica, at once
// and from any thread. It costs two atomic loads on a site without policies.
Policy PolicyOf(const store::SiteTable& table, std::string_view address, std::optional<store::AccountId> id,
                const PolicyDefaults& defaults = {});
// The same for a caller that lacks the id. It looks the account up only if some account has a policy of its own.
// Errors: temporary ones.
async::Task<base::Result<Policy>> FindPolicy(gateway::Client* mail, std::string address, PolicyDefaults defaults = {});
// One of kTextSettings as it is in force for an account, like PolicyOf(). The text is empty if there is none.
PolicyChain::Resolved PolicyTextOf(const store::SiteTable& table, Setting setting, std::string_view address,
                                   std::optional<store::AccountId> id);
// The networks in a text of kLoginNetworks, where ", " separates them.
routing::Networks LoginNetworksOf(std::string_view text);

// Returns a site's row that turns the built-in policy off, for development and tests.
PolicyRow UnrestrictedPolicy();

}  // namespace accounts
