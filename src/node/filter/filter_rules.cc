#include "node/filter/filter_rules.h"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/log.h"
#include "filter/rules/rule_file.h"
#include "routing/table_file.h"

namespace node {
namespace {

using filter::rules::RuleSet;

struct ReadRules {
  std::shared_ptr<const RuleSet> rules;    // Those that are right; null: there is no file, or it cannot be read.
  std::vector<routing::Problem> problems;  // Of the others.
  std::vector<routing::Problem> warnings;
};

ReadRules ReadFile(const std::string& path) {
  if (path.empty()) return {};
  const auto text = routing::ReadTableFile(path, filter::rules::Limits().file_bytes_max);
  if (!text) return {.rules = nullptr, .problems = {{path, 0, text.error().message()}}};
  filter::rules::Reading reading = filter::rules::ReadRules(*text);
  ReadRules read;
  for (filter::rules::Problem& problem : reading.problems) {
    read.problems.push_back({path, problem.line, std::move(problem.text)});
  }
  for (filter::rules::Problem& warning : reading.warnings) {
    read.warnings.push_back({fmt::format("{}:{}", path, warning.line), 0, std::move(warning.text)});
  }
  auto made = RuleSet::Make(std::move(reading.rules));
  if (made) {
    read.rules = *std::move(made);
  } else {
    read.problems.push_back({path, 0, made.error().message()});
  }
  return read;
}

base::Result<ReadRules> ReadFileWithoutProblems(const std::string& path) {
  ReadRules read = ReadFile(path);
  if (read.problems.empty()) return read;
  std::string sentence = read.problems.front().ToString();
  if (read.problems.size() > 1) sentence += "; `posthorn config check` tells what else is wrong";
  return base::Error(base::Errc::kInvalid, std::move(sentence));
}

void PutInForce(Node::Parts* parts, const ReadRules& read) {
  parts->filter_rules = read.rules;
  parts->filter_rule_warnings = read.warnings;
}

}  // namespace

base::Result<std::shared_ptr<const RuleSet>> LoadFilterRules(const NodeConfig& config) {
  ASSIGN_OR_RETURN(ReadRules read, ReadFileWithoutProblems(config.filter_rules));
  return std::move(read.rules);
}

std::vector<routing::Problem> CheckFilterRules(const NodeConfig& config) {
  return ReadFile(config.filter_rules).problems;
}

std::vector<routing::Problem> FilterRuleWarnings(const NodeConfig& config) {
  return ReadFile(config.filter_rules).warnings;
}

void UseFilterRules(Node::Parts* parts) {
  parts->reloader.Add("filter rules", [parts](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    ASSIGN_OR_RETURN(ReadRules read, ReadFileWithoutProblems(effective.filter_rules));
    return [parts, read] { PutInForce(parts, read); };
  });
  const ReadRules read = ReadFile(parts->config.filter_rules);
  for (const routing::Problem& problem : read.problems) {
    base::LogWarning("filter_rule_left_out",
                     {{"why", problem.ToString()}, {"do", "fix it and reload; until then mail is scored without it"}});
  }
  PutInForce(parts, read);
}

}  // namespace node
