#include "admin/accounts/policy_text.h"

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

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/footers.h"
#include "admin/operations/policies.h"
#include "base/text.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"
#include "mail/text/typed_text.h"
#include "routing/networks.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::PolicyLevel;
using accounts::Setting;

constexpr std::array<std::string_view, 4> kPolicyLevelNames{"configuration", "site", "domain", "account"};
constexpr std::uint64_t kPasswordLengthMax = 64;
constexpr std::uint64_t kHourlyLimitMax = 1'000'000'000;
constexpr std::uint64_t kEnrolmentDaysMax = 90;
constexpr std::size_t kLoginNetworksMax = 100;
constexpr std::string_view kNoText = "none";

const op::Argument& ArgumentOfSetting(Setting setting) {
  static const std::vector<op::Argument> kArguments = op::ArgumentsOf<op::PolicyChange>();
  return kArguments.at(std::to_underlying(setting));
}

// By value. Empty: the setting is a number.
std::vector<std::string_view> WordsOfSetting(Setting setting) {
  std::vector<std::string_view> words;
  for (const auto word : std::views::split(ArgumentOfSetting(setting).type.choices, '|'))
    words.emplace_back(word.begin(), word.end());
  std::erase(words, kInherit);
  return words;
}

// Not always the value of the level above: JMAP and DAV also follow other settings of this one.
json::value ValueIfInherited(accounts::PolicyChain chain, Setting setting, PolicyLevel level) {
  std::erase_if(chain.RowOf(level).entries,
                [setting](const auto& entry) { return entry.setting == std::to_underlying(setting); });
  const accounts::PolicyChain::Resolved inherited = chain.Resolve(setting, level);
  return SettingJson(setting, inherited.value, inherited.text);
}

base::Result<std::uint64_t> ParseWordOrNumber(Setting setting, std::string_view text) {
  if (const std::vector<std::string_view> words = WordsOfSetting(setting); !words.empty()) {
    const auto found = std::ranges::find(words, text);
    if (found != words.end()) return static_cast<std::uint64_t>(found - words.begin());
    return base::Error(base::Errc::kInvalid,
                       fmt::format("{} must be {} or inherit", NameOf(setting), fmt::join(words, ", ")));
  }
  std::uint64_t max = kHourlyLimitMax;
  if (setting == Setting::kPasswordLength) max = kPasswordLengthMax;
  if (setting == Setting::kEnrolmentDays) max = kEnrolmentDaysMax;
  const std::optional<std::uint64_t> number = base::ParseNumber<std::uint64_t>(text == kNoText ? "0" : text);
  if (number && *number <= max) return *number;
  return base::Error(base::Errc::kInvalid,
                     fmt::format("{} must be a number up to {}, none or inherit", NameOf(setting), max));
}

// People separate networks by commas, semicolons, spaces or lines.
base::Result<std::string> CanonicalNetworks(std::string typed) {
  typed = mail::AsSeen(std::move(typed));
  std::ranges::replace_if(typed, [](char c) { return std::string_view(",;\t\n").contains(c); }, ' ');
  routing::Networks checked;
  std::vector<std::string_view> networks;
  for (const auto word : std::views::split(typed, ' ')) {
    if (!word.empty()) RETURN_IF_ERROR(checked.Add(networks.emplace_back(word.begin(), word.end())));
  }
  if (networks.empty() || networks.size() > kLoginNetworksMax)
    return base::Error(base::Errc::kInvalid, fmt::format("give 1 to {} networks, or none", kLoginNetworksMax));
  return fmt::format("{}", fmt::join(networks, ", "));
}

// The result has LF as its line end, and no white space around it.
std::string TrimmedSettingText(std::string typed) {
  std::string text = mail::LabelledTextOfFile(std::move(typed));
  text.erase(0, text.find_first_not_of(" \t\n"));
  text.erase(text.find_last_not_of(" \t\n") + 1);
  return text;
}

// A template becomes a part of the sender's document, so these tags would also change the sender's own text.
base::Result<> CheckIsHtmlFragment(std::string_view html) {
  constexpr std::array<std::string_view, 7> kDocumentTags{"!doctype", "html", "head", "body", "style", "link", "base"};
  for (std::size_t open = 0; (open = html.find('<')) != std::string_view::npos;) {
    html.remove_prefix(open + (html.substr(open).starts_with("</") ? 2 : 1));
    const std::string tag = mail::LowerAscii(html.substr(0, html.find_first_of(" \t\n/<>")));
    if (std::ranges::count(kDocumentTags, tag) == 0) continue;
    return base::Error(
        base::Errc::kInvalid,
        fmt::format("<{}> belongs to a whole HTML document, and would affect the sender's text; give only "
                    "what is inside <body>, with style attributes in place of a style sheet",
                    tag));
  }
  return {};
}

base::Result<std::string> CanonicalSettingText(Setting setting, std::string_view typed) {
  std::string text = TrimmedSettingText(std::string(typed));
  const auto is_control = [](unsigned char c) { return (c < ' ' && c != '\n' && c != '\t') || c == 0x7f; };
  if (!mail::IsValidUtf8(text) || std::ranges::any_of(text, is_control))
    return base::Error(base::Errc::kInvalid, "it must be UTF-8 without control characters");
  if (setting == Setting::kLoginNetworks) return CanonicalNetworks(std::move(text));
  if (setting == Setting::kFooterHtml || setting == Setting::kSignatureHtml) RETURN_IF_ERROR(CheckIsHtmlFragment(text));
  if (std::ranges::count(accounts::kTemplateSettings, setting) > 0) RETURN_IF_ERROR(accounts::CheckTemplate(text));
  return text;
}

}  // namespace

std::string_view NameOf(Setting setting) {
  return ArgumentOfSetting(setting).name;
}

bool IsWrittenAsText(Setting setting) {
  return setting == Setting::kSentCopy || accounts::HasText(setting);
}

json::value SettingJson(Setting setting, std::uint64_t value, std::string_view text) {
  if (IsWrittenAsText(setting)) return json::value(text.empty() ? kNoText : text);
  const std::vector<std::string_view> words = WordsOfSetting(setting);
  if (words.empty()) return json::value(value);
  // A newer program may have a stricter value.
  return json::value(words.at(std::min<std::uint64_t>(value, words.size() - 1)));
}

base::Result<std::optional<accounts::PolicyEntry>> ParseSetting(Setting setting, std::string_view text) {
  // "NONE", or a file with the line "inherit", must not become a footer.
  const std::string word = mail::LowerAscii(TrimmedSettingText(mail::AsSeen(std::string(text))));
  if (word == kInherit) return std::optional<accounts::PolicyEntry>();
  accounts::PolicyEntry entry{.setting = std::to_underlying(setting)};
  if (!IsWrittenAsText(setting)) {
    ASSIGN_OR_RETURN(entry.value, ParseWordOrNumber(setting, word));
  } else if (word.empty()) {
    // An unset shell variable must not lift a restriction.
    return base::Error(base::Errc::kInvalid,
                       fmt::format("{} is empty; give a value, none or inherit", NameOf(setting)));
  } else if (word != kNoText) {
    base::Result<std::string> canonical = CanonicalSettingText(setting, text);
    if (!canonical) return std::move(canonical).error().In(NameOf(setting));
    entry.text = *std::move(canonical);
    entry.value = 1;
  }
  return std::optional(std::move(entry));
}

void WarnOfOtherDomainPolicy(const store::SiteTable& table, std::string_view old_address,
                             accounts::AccountChange* change) {
  const std::string& address = change->account.address;
  const std::string_view from = accounts::DomainOf(old_address);
  const std::string_view to = accounts::DomainOf(address);
  std::array chains{accounts::PolicyChain::Of(table, from, change->account.id),
                    accounts::PolicyChain::Of(table, to, change->account.id)};
  std::vector<std::string_view> names;
  for (const Setting setting : accounts::AllSettings()) {
    for (accounts::PolicyChain& chain : chains) chain.LoadText(table, setting);
    const accounts::PolicyChain::Resolved before = chains.front().Resolve(setting);
    const accounts::PolicyChain::Resolved after = chains.back().Resolve(setting);
    if (before.value != after.value || before.text != after.text) names.push_back(NameOf(setting));
  }
  if (names.empty()) return;
  change->Warn(fmt::format(
      "the policy of {} no longer applies, and that of {} differs in {}; see `posthorn policy show --account {}`", from,
      to, fmt::join(names, ", "), address));
}

json::object PolicyJson(const accounts::PolicyChain& chain, PolicyLevel level) {
  const auto above = static_cast<PolicyLevel>(std::to_underlying(level) - 1);
  json::object policy;
  json::object effective;
  json::array settings;
  for (const Setting setting : accounts::AllSettings()) {
    const accounts::PolicyEntry* const own = chain.RowOf(level).Find(setting);
    const accounts::PolicyChain::Resolved here = chain.Resolve(setting, level);
    const accounts::PolicyChain::Resolved inherited = chain.Resolve(setting, above);
    policy[NameOf(setting)] = own == nullptr ? json::value(kInherit) : SettingJson(setting, own->value, own->text);
    effective[NameOf(setting)] = SettingJson(setting, here.value, here.text);
    settings.push_back(json::object{{"name", NameOf(setting)},
                                    {"source", kPolicyLevelNames.at(std::to_underlying(here.source))},
                                    {"inherited", ValueIfInherited(chain, setting, level)},
                                    {"loosest", SettingJson(setting, inherited.loosest, inherited.loosest_text)},
                                    {"exception", own != nullptr && own->is_exception}});
  }
  policy["effective"] = std::move(effective);
  policy["settings"] = std::move(settings);
  return policy;
}

}  // namespace admin
