#include "sieve/account/script_layout.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "base/bytes.h"
#include "base/crc32c.h"
#include "sieve/lexer.h"
#include "store/account_record.h"

namespace sieve {
namespace {

constexpr std::string_view kStoredRulesKey = StoredRules::kName.substr(StoredScript::kName.size());
constexpr std::string_view kIncludeOfClientScript = "include :personal :optional ";
constexpr std::string_view kLegacyMark = "# posthorn-console 1 ";
constexpr std::size_t kLegacyChecksumDigits = 8;

StoredRules StoredRulesOf(const ScriptListing& listing) {
  const ConsoleRules& rules = listing.rules;
  return {rules.script, rules.script.size(), rules.settings, rules.administrator_targets,
          rules.script.empty() ? std::string() : listing.active};
}

// Their bytes by name.
std::map<std::string, std::string> ValuesOfListing(const ScriptListing& listing) {
  std::map<std::string, std::string> values;
  for (const auto& [name, text] : listing.texts)
    values.emplace(std::string(StoredScript::kName) + name, base::EncodeRecord(StoredScript{text}));
  if (!listing.rules.settings.empty()) values.emplace(StoredRules::kName, base::EncodeRecord(StoredRulesOf(listing)));
  const std::string active = listing.rules.script.empty() ? listing.active : std::string(kStoredRulesKey);
  if (!active.empty())
    values.emplace(ActiveScript::kName, base::EncodeRecord(ActiveScript{active, true, listing.former_owners}));
  return values;
}

}  // namespace

base::Result<ScriptListing> DecodeListing(const store::ValueListing& values) {
  ScriptListing listing;
  ActiveScript active;
  StoredRules rules;
  for (const store::AccountValue& value : values.values) {
    if (value.name == ActiveScript::kName) {
      ASSIGN_OR_RETURN(auto decoded, store::DecodeValue<ActiveScript>(value));
      active = std::move(decoded.record);
      listing.revision = active.saved_revision != 0 ? active.saved_revision : value.revision;
    } else if (value.name == StoredRules::kName) {
      ASSIGN_OR_RETURN(auto decoded, store::DecodeValue<StoredRules>(value));
      rules = std::move(decoded.record);
    } else if (value.name.starts_with(StoredScript::kName)) {
      ASSIGN_OR_RETURN(auto decoded, store::DecodeValue<StoredScript>(value));
      listing.texts.emplace(value.name.substr(StoredScript::kName.size()), std::move(decoded.record.text));
    }
  }
  listing.rules = {std::move(rules.settings), rules.text.substr(0, rules.script_bytes),
                   std::move(rules.administrator_targets)};
  listing.former_owners = std::move(active.former_owners);
  listing.active = active.name == kStoredRulesKey ? rules.client_script : active.name;
  // Older releases let a client remove the script that the rules had included.
  if (!listing.texts.contains(listing.active)) listing.active.clear();
  return listing;
}

// The name of the active script is in every batch. Its expected revision keeps one writer from removing what another
// activates.
std::vector<store::ValueChange> ChangesToStore(const store::ValueListing& stored, const ScriptListing& listing) {
  const std::map<std::string, std::string> wanted = ValuesOfListing(listing);
  std::vector<store::ValueChange> changes;
  const auto add = [&](const std::string& name) {
    if (std::ranges::count(changes, name, &store::ValueChange::name) > 0) return;
    const auto old = std::ranges::find(stored.values, name, &store::AccountValue::name);
    changes.push_back({name, wanted.contains(name) ? std::optional(wanted.at(name)) : std::nullopt,
                       old == stored.values.end() ? store::kNoRevision : old->revision});
  };
  bool had_active = false;
  for (const store::AccountValue& value : stored.values) {
    had_active = had_active || value.name == ActiveScript::kName;
    const bool is_ours = value.name == ActiveScript::kName || value.name.starts_with(StoredScript::kName);
    if (is_ours && !wanted.contains(value.name)) add(value.name);
  }
  for (const auto& [name, bytes] : wanted) {
    const auto old = std::ranges::find(stored.values, name, &store::AccountValue::name);
    if (old == stored.values.end() || old->bytes != bytes) add(name);
  }
  if (changes.empty()) return changes;
  add(std::string(ActiveScript::kName));
  // Without that value its revision cannot tell that a script has been removed meanwhile.
  if (!had_active && !listing.active.empty()) add(std::string(StoredScript::kName) + listing.active);
  return changes;
}

// The revision tells who had the addresses that the scripts name.
base::Result<std::string> ActiveScriptToRestore(const store::AccountValue& saved) {
  ASSIGN_OR_RETURN(auto decoded, store::DecodeValue<ActiveScript>(saved));
  if (decoded.record.saved_revision == 0) decoded.record.saved_revision = saved.revision;
  return base::EncodeRecord(decoded.record);
}

std::optional<LegacyRules> ReadLegacyRules(std::string_view text) {
  if (!text.starts_with(kLegacyMark)) return std::nullopt;
  const std::string_view rest = text.substr(std::min(text.size(), kLegacyMark.size() + kLegacyChecksumDigits));
  // Programs that copy scripts may change their line ends.
  std::string summed(rest);
  std::erase(summed, '\r');
  const std::string mark =
      fmt::format("{}{:0{}x}", kLegacyMark, base::Crc32c(base::AsBytes(summed)), kLegacyChecksumDigits);
  const std::size_t header_size = rest.find('\n');
  if (!text.starts_with(mark) || header_size == std::string_view::npos) return std::nullopt;
  LegacyRules legacy{.rules = {.settings = std::string(rest.substr(0, header_size))}, .included = {}};
  std::string_view script = rest.substr(header_size + 1);
  // Within a string the quote would be escaped.
  if (const std::size_t include = script.rfind(fmt::format("\n{}\"", kIncludeOfClientScript));
      include != std::string_view::npos) {
    for (Token& token : Tokenize(script.substr(include)).value_or(std::vector<Token>())) {
      if (token.kind == Token::Kind::kString) legacy.included = std::move(token.text);
    }
    script = script.substr(0, include + 1);
  }
  if (script.contains("# rule:[")) legacy.rules.script = script;
  return legacy;
}

}  // namespace sieve
