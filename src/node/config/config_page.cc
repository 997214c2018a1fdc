#include "node/config/config_page.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace node {
namespace {

using Form = ConfigKey::Form;

struct DefaultText {
  const NodeConfig& config;
  Form form;
  std::string operator()(bool NodeConfig::* m) const { return config.*m ? "true" : "false"; }
  std::string operator()(std::string NodeConfig::* m) const {
    return form == Form::kNumberOrWord ? config.*m : fmt::format("\"{}\"", config.*m);
  }
  std::string operator()(std::uint64_t NodeConfig::* m) const {
    return form == Form::kSize ? fmt::format("\"{}\"", FormatBytes(config.*m)) : fmt::format("{}", config.*m);
  }
  std::string operator()(std::chrono::seconds NodeConfig::* m) const { return fmt::format("{}", (config.*m).count()); }
  std::string operator()(std::vector<std::string> NodeConfig::* m) const {
    return fmt::format("[{}]", fmt::join(config.*m, ", "));
  }
  std::string operator()(std::vector<std::uint64_t> NodeConfig::* m) const {
    return fmt::format("[{}]", fmt::join(config.*m, ", "));
  }
};

struct KindText {
  Form form;
  std::string operator()(bool NodeConfig::*) const { return "true or false"; }
  std::string operator()(std::string NodeConfig::*) const { return form == Form::kNumberOrWord ? "number" : "string"; }
  std::string operator()(std::uint64_t NodeConfig::*) const { return form == Form::kSize ? "size" : "number"; }
  std::string operator()(std::chrono::seconds NodeConfig::*) const { return "seconds"; }
  std::string operator()(std::vector<std::string> NodeConfig::*) const { return "list of strings"; }
  std::string operator()(std::vector<std::uint64_t> NodeConfig::*) const { return "list of numbers"; }
};

// "smtp" of "smtp.listen"; empty of "hostname".
std::string_view TableOf(const ConfigKey& key) {
  const std::size_t dot = key.name.find('.');
  return dot == std::string_view::npos ? std::string_view() : key.name.substr(0, dot);
}

std::string RowOf(const ConfigKey& key) {
  const bool reloads = key.takes_effect == ConfigKey::TakesEffect::kReload;
  return fmt::format("| `{}` | {} | `{}` | {} | {} |\n", key.name, KindOf(key), DefaultOf(key),
                     reloads ? "reload" : "restart", key.meaning);
}

}  // namespace

std::string KindOf(const ConfigKey& key) {
  if (!key.words.empty()) return fmt::format("one of \"{}\"", fmt::join(key.words, "\", \""));
  return std::visit(KindText{key.form}, key.member);
}

std::string DefaultOf(const ConfigKey& key) {
  return std::visit(DefaultText{NodeConfig{}, key.form}, key.member);
}

std::string KeyTables() {
  std::vector<std::string_view> tables;
  for (const ConfigKey& key : ConfigKeys()) tables.push_back(TableOf(key));
  std::ranges::sort(tables);
  tables.erase(std::ranges::unique(tables).begin(), tables.end());
  std::string page;
  for (const std::string_view table : tables) {
    page += table.empty() ? std::string("### Top level") : fmt::format("### [{}]", table);
    page += "\n\n| Key | Type | Default | Applied by | Meaning |\n| --- | --- | --- | --- | --- |\n";
    for (const ConfigKey& key : ConfigKeys()) {
      if (TableOf(key) == table) page += RowOf(key);
    }
    page += "\n";
  }
  return page;
}

}  // namespace node
