#include "node/config/config_environment.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include "base/replace_file.h"
#include "mail/ascii.h"
#include "node/config/config_text.h"

namespace node {
namespace {

constexpr std::string_view kVariablePrefix = "POSTHORN_";
constexpr std::string_view kFirstPasswordKey = "first_account.password";
// Arrays of tables, which have no entry in ConfigKeys(). Their variables hold TOML.
constexpr std::array<std::string_view, 3> kTableArrays = {"next_hop", "directory", "account"};

// `docker run --env-file` leaves quotes and the CR of a line in the value.
std::string_view Unquoted(std::string_view value) {
  value = mail::Trim(value);
  const bool is_quoted = value.size() >= 2 && (value.front() == '"' || value.front() == '\'') &&
                         value.find(value.front(), 1) == value.size() - 1;
  return is_quoted ? value.substr(1, value.size() - 2) : value;
}

bool IsWholeNumber(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, mail::IsAsciiDigit);
}

// "[::]:25" and "[2001:db8::1]" are items, not arrays.
bool IsTomlArray(std::string_view value) {
  if (!value.starts_with('[') || !value.ends_with(']')) return false;
  return value.find_first_of("\"'") != std::string_view::npos || !value.contains(':');
}

std::vector<std::string_view> ItemsOfList(std::string_view value) {
  std::vector<std::string_view> items;
  while (!value.empty()) {
    const std::size_t end = std::min(value.find_first_of(",\n"), value.size());
    if (const std::string_view item = Unquoted(value.substr(0, end)); !item.empty()) items.push_back(item);
    value.remove_prefix(std::min(end + 1, value.size()));
  }
  return items;
}

// Writes a variable's value as TOML of the type that its key has.
struct ValueAsToml {
  const ConfigKey* key;
  std::string_view value;

  base::Result<std::string> operator()(bool NodeConfig::* /*member*/) const {
    const auto is = [this](std::string_view word) { return mail::EqualsIgnoreCase(value, word); };
    if (is("true") || is("yes") || is("on") || is("1")) return std::string("true");
    if (is("false") || is("no") || is("off") || is("0")) return std::string("false");
    return base::Error(base::Errc::kInvalid, "must be true or false");
  }
  base::Result<std::string> operator()(std::string NodeConfig::* /*member*/) const { return TomlString(value); }
  base::Result<std::string> operator()(std::uint64_t NodeConfig::* /*member*/) const {
    if (key->form == ConfigKey::Form::kSize) return TomlString(value);
    if (IsWholeNumber(value)) return std::string(value);
    return base::Error(base::Errc::kInvalid, "must be a whole number");
  }
  base::Result<std::string> operator()(std::chrono::seconds NodeConfig::* /*member*/) const {
    if (IsWholeNumber(value)) return std::string(value);
    return base::Error(base::Errc::kInvalid, "must be a whole number of seconds");
  }
  base::Result<std::string> operator()(std::vector<std::string> NodeConfig::* /*member*/) const {
    if (IsTomlArray(value)) return std::string(value);
    std::vector<std::string> items;
    for (const std::string_view item : ItemsOfList(value)) items.push_back(TomlString(item));
    return fmt::format("[{}]", fmt::join(items, ", "));
  }
  base::Result<std::string> operator()(std::vector<std::uint64_t> NodeConfig::* /*member*/) const {
    if (IsTomlArray(value)) return std::string(value);
    const std::vector<std::string_view> items = ItemsOfList(value);
    if (std::ranges::all_of(items, IsWholeNumber)) return fmt::format("[{}]", fmt::join(items, ", "));
    return base::Error(base::Errc::kInvalid, "must be whole numbers, separated by commas");
  }
};

// The same for names that differ only in case, in punctuation or in a plural's S.
std::string LettersOf(std::string_view variable) {
  std::string letters = mail::LowerAscii(variable);
  std::erase_if(letters, [](char c) { return !mail::IsAsciiAlnum(c); });
  if (letters.ends_with('s')) letters.pop_back();
  return letters;
}

// What is wrong with a variable that is no key's. Empty: it is not meant as one.
std::string MistakeIn(std::string_view variable) {
  if (variable.starts_with("POSTHORN_NEXT_HOP_")) {
    return R"(write POSTHORN_NEXT_HOP='[{hop = "smtp:relay.example.org:587", tls = "required"}]')";
  }
  const bool has_table = variable.contains("__");
  for (const ConfigKey& key : ConfigKeys()) {
    const std::string right = VariableOfKey(key.name);
    // Kubernetes sets POSTHORN_PUBLIC_PORT for a service posthorn-public.
    const bool is_of_a_service = !has_table && variable.ends_with("_PORT");
    if (LettersOf(right) == LettersOf(variable) && !is_of_a_service) return "it is " + right;
  }
  return has_table ? "docs/reference/configuration.md lists all" : "";
}

}  // namespace

std::string VariableOfKey(std::string_view key) {
  std::string variable(kVariablePrefix);
  for (const char c : key) {
    if (c == '.') {
      variable += "__";
    } else {
      variable += static_cast<char>(std::toupper(c));
    }
  }
  return variable;
}

base::Result<std::string> TomlOfPlainValue(const ConfigKey& key, std::string_view value) {
  if (key.name == kFirstPasswordKey) {
    if (value.ends_with('\r')) value.remove_suffix(1);
  } else {
    value = Unquoted(value);
  }
  return std::visit(ValueAsToml{&key, value}, key.member);
}

std::vector<std::string> ProcessEnvironment() {
  std::vector<std::string> variables;
  for (const char* const* entry = ::environ; entry != nullptr && *entry != nullptr; ++entry) {
    if (std::string_view(*entry).starts_with(kVariablePrefix)) variables.emplace_back(*entry);
  }
  std::ranges::sort(variables);
  return variables;
}

std::vector<EnvironmentSetting> ReadEnvironment(std::span<const std::string> variables, routing::Problems* problems) {
  std::vector<EnvironmentSetting> settings;
  for (const std::string_view entry : variables) {
    const std::string_view variable = entry.substr(0, entry.find('='));
    const std::string_view value = entry.substr(std::min(variable.size() + 1, entry.size()));
    const auto add = [&](std::string_view key, std::string_view toml) {
      settings.push_back({std::string(variable), std::string(key), fmt::format("{} = {}", key, toml)});
    };
    const auto key = std::ranges::find(ConfigKeys(), variable, [](const auto& one) { return VariableOfKey(one.name); });
    if (const auto* array = std::ranges::find(kTableArrays, variable, VariableOfKey); array != kTableArrays.end()) {
      add(*array, Unquoted(value).empty() ? "[]" : Unquoted(value));
    } else if (key == ConfigKeys().end()) {
      const std::string mistake = MistakeIn(variable);
      if (!mistake.empty()) problems->Add(variable, 0, "there is no such key; " + mistake);
    } else if (const auto toml = TomlOfPlainValue(*key, value)) {
      add(key->name, *toml);
    } else {
      problems->Add(variable, 0, toml.error().message());
    }
  }
  return settings;
}

std::vector<EnvironmentSetting> SettingsOfProcess() {
  routing::Problems reported_before;
  return ReadEnvironment(ProcessEnvironment(), &reported_before);
}

std::string JoinKeys(std::span<const EnvironmentSetting> settings, std::string_view separator) {
  std::vector<std::string_view> keys;
  for (const EnvironmentSetting& setting : settings) keys.emplace_back(setting.key);
  return fmt::format("{}", fmt::join(keys, separator));
}

std::string EnvironmentRecordPath(const NodeConfig& config) {
  return config.data_folder + "/environment.toml";
}

base::Result<> RecordEnvironment(const NodeConfig& config, std::span<const EnvironmentSetting> settings) {
  if (settings.empty()) {
    std::error_code failed;
    std::filesystem::remove(EnvironmentRecordPath(config), failed);
    if (failed) return base::ErrnoError("remove " + EnvironmentRecordPath(config), failed.value());
    return {};
  }
  std::string text = "# The keys that environment variables set at the last start. The node does not read this file.\n";
  for (const EnvironmentSetting& setting : settings) {
    if (setting.key != kFirstPasswordKey) text += fmt::format("# {}\n{}\n", setting.variable, setting.toml);
  }
  return base::ReplaceFile(EnvironmentRecordPath(config), text);
}

}  // namespace node
