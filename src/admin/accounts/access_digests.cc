#include "admin/accounts/access_digests.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <utility>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "accounts/account_state.h"
#include "accounts/login/login_state.h"
#include "accounts/profile.h"
#include "accounts/stored_identity.h"
#include "admin/console/rule_script.h"
#include "admin/control/json_values.h"
#include "base/random.h"
#include "console/second_factor.h"
#include "mail/digest.h"
#include "mailboxes/webmail_choices.h"
#include "sieve/account/runner.h"
#include "sieve/account/script_layout.h"
#include "sieve/forward_targets.h"
#include "store/account_record.h"
#include "store/sharing/access_list.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::StoredIdentity;
using console::SecondFactor;
using mailboxes::WebmailChoices;

// The salt, followed by the digest of each fact that is in force.
class AccessFacts {
 public:
  static constexpr std::size_t kSaltBytes = 16;
  static constexpr std::size_t kDigestBytes = 12;
  static constexpr std::size_t kFactsMax = 1000;

  explicit AccessFacts(std::string_view encoded) : salt_(encoded.substr(0, kSaltBytes)) {
    for (std::size_t at = kSaltBytes; at < encoded.size(); at += kDigestBytes)
      digests_.emplace(encoded.substr(at, kDigestBytes));
  }

  void Add(std::string_view kind, std::string_view text) {
    if (digests_.size() < kFactsMax) digests_.insert(DigestOf(kind, text));
  }
  bool Has(std::string_view kind, std::string_view text) const { return digests_.contains(DigestOf(kind, text)); }

  std::string Encode() const {
    std::string encoded = salt_;
    for (const std::string& digest : digests_) encoded += digest;
    return encoded;
  }

 private:
  std::string DigestOf(std::string_view kind, std::string_view text) const {
    const auto digest = mail::DigestOf(fmt::format("{}{}\n{}", salt_, kind, text));
    return {digest.begin(), digest.begin() + kDigestBytes};
  }

  std::string salt_;
  std::set<std::string> digests_;
};

// The second factor is judged part by part, and app passwords and tokens are never restored.
bool IsOtherSecret(const store::AccountValue& value) {
  return store::IsSecretName(value.name) && accounts::FindStateOfRecord(value.name) == nullptr;
}

template <class Record>
std::optional<Record> RecordIn(const std::vector<store::AccountValue>& values) {
  const auto value = std::ranges::find(values, Record::kName, &store::AccountValue::name);
  if (value == values.end()) return std::nullopt;
  auto decoded = store::DecodeValue<Record>(*value);
  return decoded ? std::optional(std::move(decoded->record)) : std::nullopt;
}

template <class Record>
bool HasMark(const std::vector<store::AccountValue>& values, bool Record::* mark) {
  return RecordIn<Record>(values).value_or(Record()).*mark;
}

template <class Record>
void SetMark(bool Record::* mark, std::vector<store::AccountValue>* values) {
  Record record = RecordIn<Record>(*values).value_or(Record());
  record.*mark = true;
  auto value = std::ranges::lower_bound(*values, Record::kName, {}, &store::AccountValue::name);
  if (value == values->end() || value->name != Record::kName)
    value = values->insert(value, {std::string(Record::kName), store::kNoRevision, {}});
  value->bytes = base::EncodeRecord(record);
}

store::ValueListing ScriptValuesIn(const std::vector<store::AccountValue>& values) {
  store::ValueListing scripts;
  for (const store::AccountValue& value : values) {
    if (value.name.starts_with(store::kScriptPrefix)) scripts.values.push_back(value);
  }
  return scripts;
}

struct ScriptForward {
  std::string to;
  std::string fact;
  bool is_of_rules = false;
};

std::vector<ScriptForward> ForwardsOfScripts(const sieve::ScriptListing& listing) {
  const auto compiled = sieve::CompileListing(listing);
  std::vector<ScriptForward> forwards;
  for (const sieve::ForwardTarget& target : sieve::FindForwardTargets(compiled->rules, sieve::kConsoleScript, {}))
    forwards.push_back({.to = target.address, .fact = target.address, .is_of_rules = true});
  // Any script may set the variables of a computed address.
  std::string texts;
  for (const auto& [name, text] : listing.texts) texts += mail::HexDigestOf(text);
  for (const sieve::ForwardTarget& target : sieve::FindForwardTargets(compiled->scripts, compiled->active, {}))
    forwards.push_back({.to = target.address, .fact = target.is_computed ? target.address + texts : target.address});
  return forwards;
}

void RemoveRevokedPassword(const AccessFacts& facts, store::Credentials* credentials, RevokedAccess* revoked) {
  accounts::LoginState login = accounts::LoginState::Of(credentials->password_hash);
  if (!login.has_password() || facts.Has("password", login.hash)) return;
  login = {.hash = std::string(accounts::kNoPassword), .is_locked = login.is_locked};
  *credentials = {.password_hash = login.ToStored(), .scram_keys = {}};
  revoked->has_password = true;
}

void RemoveRevokedFactors(const AccessFacts& facts, std::vector<store::AccountValue>* values, RevokedAccess* revoked) {
  SecondFactor factor = RecordIn<SecondFactor>(*values).value_or(SecondFactor());
  factor.pending_totp_secret.clear();
  if (!factor.totp_secret.empty() && !facts.Has("totp", factor.totp_secret)) {
    factor.totp_secret.clear();
    revoked->second_factors.emplace_back("authenticator app");
  }
  std::erase_if(factor.passkeys, [&](const console::Passkey& key) {
    if (facts.Has("passkey", key.public_key)) return false;
    revoked->second_factors.push_back("passkey " + key.name);
    return true;
  });
  const std::size_t codes =
      std::erase_if(factor.recovery_digests, [&facts](const std::string& code) { return !facts.Has("code", code); });
  if (codes > 0) revoked->second_factors.push_back(fmt::format("{} recovery codes", codes));
  revoked->lacks_second_factor = !factor.is_on() && facts.Has("second factor", {});
  const auto value = std::ranges::find(*values, SecondFactor::kName, &store::AccountValue::name);
  if (value == values->end()) return;
  value->bytes = base::EncodeRecord(factor);
  if (!factor.is_on()) values->erase(value);
}

sieve::ConsoleRules WithoutRevokedTargets(const AccessFacts& facts, const sieve::ConsoleRules& rules) {
  json::object settings = WithoutForwarding(ReadRuleSettings(rules.settings),
                                            [&facts](std::string_view to) { return facts.Has("forward", to); });
  RuleScript script = MakeRuleScript(settings).value_or(RuleScript());
  std::vector<std::string> of_administrators = rules.administrator_targets;
  std::erase_if(of_administrators, [&facts](const std::string& to) { return !facts.Has("forward", to); });
  return {json::serialize(script.settings), std::move(script.text), std::move(of_administrators)};
}

void StoreScripts(const sieve::ScriptListing& listing, std::vector<store::AccountValue>* values) {
  std::erase_if(*values, [](const store::AccountValue& value) { return value.name.starts_with(store::kScriptPrefix); });
  // The revision tells who had the addresses that the scripts name.
  for (store::ValueChange& change : sieve::ChangesToStore({}, listing)) {
    if (change.bytes) values->push_back({std::move(change.name), listing.revision, *std::move(change.bytes)});
  }
  std::ranges::sort(*values, {}, &store::AccountValue::name);
}

void RemoveRevokedForwarding(const AccessFacts& facts, std::vector<store::AccountValue>* values,
                             RevokedAccess* revoked) {
  base::Result<sieve::ScriptListing> listing = sieve::DecodeListing(ScriptValuesIn(*values));
  if (!listing) {
    std::erase_if(*values, [](const store::AccountValue& value) { return value.name == store::kActiveScript; });
    return;
  }
  bool has_revoked_rule = false;
  for (const ScriptForward& forward : ForwardsOfScripts(*listing)) {
    if (facts.Has("forward", forward.fact)) continue;
    if (std::ranges::count(revoked->forwarding, forward.to) == 0) revoked->forwarding.push_back(forward.to);
    has_revoked_rule = has_revoked_rule || forward.is_of_rules;
    if (!forward.is_of_rules) revoked->script = listing->active;
  }
  if (revoked->forwarding.empty()) return;
  if (has_revoked_rule) listing->rules = WithoutRevokedTargets(facts, listing->rules);
  if (!revoked->script.empty()) listing->active.clear();
  StoreScripts(*listing, values);
}

// The active script and those that it includes, each with its name.
std::vector<std::string> FactsOfActiveScript(const sieve::ScriptListing& listing) {
  const auto compiled = sieve::CompileListing(listing);
  std::vector<std::string> texts;
  for (const auto& [name, text] : listing.texts) {
    if (compiled->scripts.Find(name) != nullptr) texts.push_back(fmt::format("{}\n{}", name, text));
  }
  return texts;
}

void AddRuleFacts(const sieve::ScriptListing& listing, AccessFacts* facts) {
  for (const std::string& text : FactsOfActiveScript(listing)) facts->Add("script", text);
  const json::object settings = ReadRuleSettings(listing.rules.settings);
  if (const json::value* const reply = settings.if_contains("vacation"))
    facts->Add("vacation", json::serialize(*reply));
  for (const json::value& rule : ListIn(settings, "rules")) facts->Add("rule", json::serialize(rule));
}

// Nothing: all are in force. The rules behind a revoked one go too, or they would act on mail that it has kept from
// them.
std::optional<sieve::ConsoleRules> FindRulesInForce(const AccessFacts& facts, const sieve::ConsoleRules& rules) {
  if (rules.script.empty()) return std::nullopt;
  json::object settings = ReadRuleSettings(rules.settings);
  const std::string whole = MakeRuleScript(settings).value_or(RuleScript()).text;
  if (settings.contains("vacation") && !facts.Has("vacation", json::serialize(settings.at("vacation"))))
    settings.erase("vacation");
  if (settings.contains("rules")) {
    json::array& list = settings.at("rules").as_array();
    const auto is_in_force = [&facts](const json::value& rule) { return facts.Has("rule", json::serialize(rule)); };
    list.erase(std::ranges::find_if_not(list, is_in_force), list.end());
  }
  RuleScript script = MakeRuleScript(settings).value_or(RuleScript());
  if (!whole.empty() && script.text == whole) return std::nullopt;
  return sieve::ConsoleRules{json::serialize(script.settings), std::move(script.text), rules.administrator_targets};
}

void SuspendRevokedRules(const AccessFacts& facts, std::vector<store::AccountValue>* values, RevokedSettings* revoked) {
  base::Result<sieve::ScriptListing> listing = sieve::DecodeListing(ScriptValuesIn(*values));
  if (!listing) return;
  const auto is_in_force = [&facts](const std::string& text) { return facts.Has("script", text); };
  if (!std::ranges::all_of(FactsOfActiveScript(*listing), is_in_force))
    revoked->script = std::exchange(listing->active, {});
  if (std::optional<sieve::ConsoleRules> in_force = FindRulesInForce(facts, listing->rules))
    revoked->rules_script = SetRulesAside("restored", *std::move(in_force), &*listing);
  if (!revoked->script.empty() || !revoked->rules_script.empty()) StoreScripts(*listing, values);
}

// The lists of addresses that an identity has, each with the kind of its facts.
std::vector<std::pair<std::string_view, StoredIdentity::Addresses*>> AddressListsOf(StoredIdentity* identity) {
  std::vector<std::pair<std::string_view, StoredIdentity::Addresses*>> lists;
  if (identity->bcc) lists.emplace_back("bcc", &identity->bcc);
  if (identity->reply_to) lists.emplace_back("reply-to", &identity->reply_to);
  return lists;
}

void AddIdentityFacts(const store::AccountValue& value, AccessFacts* facts) {
  auto decoded = store::DecodeValue<StoredIdentity>(value);
  if (!decoded) return;
  for (const auto& [kind, addresses] : AddressListsOf(&decoded->record)) {
    for (const auto& address : addresses->value()) facts->Add(kind, address.second);
  }
  facts->Add("name", decoded->record.name);
  facts->Add("signature", decoded->record.text_signature);
  facts->Add("signature", decoded->record.html_signature);
}

// Returns whether it had any. `own_name` is the account's.
bool ResetRevokedSenderTexts(const AccessFacts& facts, const std::string& own_name, store::AccountValue* value) {
  const auto decoded = store::DecodeValue<StoredIdentity>(*value);
  if (!decoded) return false;
  StoredIdentity identity = decoded->record;
  if (!identity.name.empty() && !facts.Has("name", identity.name)) identity.name = own_name;
  for (std::string* const signature : {&identity.text_signature, &identity.html_signature}) {
    if (!facts.Has("signature", *signature)) signature->clear();
  }
  value->bytes = base::EncodeRecord(identity);
  return identity != decoded->record;
}

void RemoveRevokedIdentityAddresses(const AccessFacts& facts, store::AccountValue* value, RevokedAccess* revoked) {
  StoredIdentity identity;
  if (auto decoded = store::DecodeValue<StoredIdentity>(*value)) identity = std::move(decoded->record);
  for (const auto& [kind, addresses] : AddressListsOf(&identity)) {
    std::erase_if(addresses->value(), [&facts, revoked, kind](const auto& address) {
      if (facts.Has(kind, address.second)) return false;
      if (std::ranges::count(revoked->forwarding, address.second) == 0) revoked->forwarding.push_back(address.second);
      return true;
    });
    if (addresses->value().empty()) addresses->reset();
  }
  value->bytes = base::EncodeRecord(identity);
}

void AddConsentFacts(const std::vector<store::AccountValue>& values, AccessFacts* facts) {
  const WebmailChoices choices = RecordIn<WebmailChoices>(values).value_or(WebmailChoices());
  for (const auto& [name, value] : choices.entries) {
    if (name.starts_with(WebmailChoices::kImagesPrefix)) facts->Add("consent", name);
  }
}

// The report does not name it, because the webmail asks again at the sender's next message.
void RemoveRevokedConsent(const AccessFacts& facts, std::vector<store::AccountValue>* values) {
  std::optional<WebmailChoices> choices = RecordIn<WebmailChoices>(*values);
  if (!choices) return;
  choices->EndConsents([&facts](const std::string& name) { return !facts.Has("consent", name); });
  std::ranges::find(*values, WebmailChoices::kName, &store::AccountValue::name)->bytes = base::EncodeRecord(*choices);
}

}  // namespace

std::string DigestAccess(const AccountAccess& access) {
  AccessFacts facts(base::RandomHex(AccessFacts::kSaltBytes / 2));
  facts.Add("settings", {});
  if (HasMark(access.values, &store::AccessList::is_team)) facts.Add("team", {});
  if (HasMark(access.values, &accounts::Profile::is_offboarded)) facts.Add("offboarded", {});
  facts.Add("password", accounts::LoginState::Of(access.credentials.password_hash).hash);
  if (const std::optional<SecondFactor> factor = RecordIn<SecondFactor>(access.values); factor && factor->is_on()) {
    facts.Add("second factor", {});
    facts.Add("totp", factor->totp_secret);
    for (const console::Passkey& key : factor->passkeys) facts.Add("passkey", key.public_key);
    for (const std::string& code : factor->recovery_digests) facts.Add("code", code);
  }
  const auto listing = sieve::DecodeListing(ScriptValuesIn(access.values));
  if (listing) {
    for (const ScriptForward& forward : ForwardsOfScripts(*listing)) facts.Add("forward", forward.fact);
  }
  for (const store::AccountValue& value : access.values) {
    if (IsOtherSecret(value)) facts.Add(value.name, value.bytes);
  }
  // These come last, so that they cannot crowd out the others.
  if (listing) AddRuleFacts(*listing, &facts);
  for (const store::AccountValue& value : access.values) {
    if (value.name.starts_with(StoredIdentity::kName)) AddIdentityFacts(value, &facts);
  }
  AddConsentFacts(access.values, &facts);
  return facts.Encode();
}

RevokedAccess RemoveRevokedAccess(std::string_view digests, AccountAccess* access) {
  const AccessFacts facts(digests);
  RevokedAccess revoked;
  RemoveRevokedPassword(facts, &access->credentials, &revoked);
  RemoveRevokedFactors(facts, &access->values, &revoked);
  RemoveRevokedForwarding(facts, &access->values, &revoked);
  for (store::AccountValue& value : access->values) {
    if (value.name.starts_with(StoredIdentity::kName)) RemoveRevokedIdentityAddresses(facts, &value, &revoked);
  }
  std::erase_if(access->values, [&](const store::AccountValue& value) {
    if (!IsOtherSecret(value) || facts.Has(value.name, value.bytes)) return false;
    revoked.secrets.push_back(value.name);
    return true;
  });
  if (facts.Has("team", {})) SetMark(&store::AccessList::is_team, &access->values);
  if (WasOffboarded(digests)) SetMark(&accounts::Profile::is_offboarded, &access->values);
  return revoked;
}

RevokedSettings RemoveRevokedSettings(std::string_view digests, AccountAccess* access) {
  const AccessFacts facts(digests);
  RevokedSettings revoked;
  if (!digests.empty() && !facts.Has("settings", {})) return revoked;
  SuspendRevokedRules(facts, &access->values, &revoked);
  RemoveRevokedConsent(facts, &access->values);
  const std::string name = FullNameOf(RecordIn<accounts::Profile>(access->values).value_or(accounts::Profile()));
  for (store::AccountValue& value : access->values) {
    if (value.name.starts_with(StoredIdentity::kName) && ResetRevokedSenderTexts(facts, name, &value))
      revoked.has_sender_text = true;
  }
  return revoked;
}

bool WasOffboarded(std::string_view digests) {
  return AccessFacts(digests).Has("offboarded", {});
}

bool IsMarkedAsOffboarded(const std::vector<store::AccountValue>& values) {
  return HasMark(values, &accounts::Profile::is_offboarded);
}

bool HasOwner(const std::vector<store::AccountValue>& values) {
  return !HasMark(values, &store::AccessList::is_team) && !IsMarkedAsOffboarded(values);
}

}  // namespace admin
