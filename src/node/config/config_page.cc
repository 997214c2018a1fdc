#include "node/config/config_page.h"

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

}  // namespace

std::string KindOf(const ConfigKey& key) {
  if (!key.words.empty()) return fmt::format("one of \"{}\"", fmt::join(key.words, "\", \""));
  return std::visit(KindText{key.form}, key.member);
}

std::string DefaultOf(const ConfigKey& key) {
  return std::visit(DefaultText{NodeConfig{}, key.form}, key.member);
}

std::vector<std::string> ValuesOf(const ConfigKey& key, const NodeConfig& config) {
  if (const auto* const list = std::get_if<std::vector<std::string> NodeConfig::*>(&key.member)) return config.**list;
  std::string text = std::visit(DefaultText{config, key.form}, key.member);
  if (text.starts_with('"')) text = text.substr(1, text.size() - 2);
  return text.empty() ? std::vector<std::string>() : std::vector{text};
}

}  // namespace node
