#include "app/cli/filter/model.h"

#include <cstdint>
#include <string_view>

#include <fmt/format.h>

#include "admin/operations/filter_model.h"
#include "app/cli/text.h"
#include "filter/learn/comparison.h"

namespace app {
namespace {

namespace json = boost::json;

std::string DescribeOutcome(const json::object& model) {
  using filter::learn::kLabelsMin;
  const std::string outcome = TextOf(model, "outcome");
  if (outcome == "took_over") return "The new model has passed its test and has taken over.";
  if (outcome == "worse") return "The new model has not taken over: it is worse than the one in use.";
  if (outcome == "paused") return "The new model has not taken over: takeovers are paused since a rollback.";
  if (outcome == "nothing_new") return "There is no new model: the one in use has learned all labels.";
  if (outcome == "too_few_held_out") {
    return fmt::format(
        "The new model has not taken over: its test needs {0} spam and {0} good mails that were learned since the last restart or "
        "failover.",
        kLabelsMin);
  }
  return fmt::format("There is no new model yet: it needs {0} spam and {0} good mails. Reports count already.",
                     kLabelsMin);
}

std::string ErrorRate(std::uint64_t errors, std::uint64_t of) {
  if (of == 0) return "-";
  return fmt::format("{} of {} ({:.1f} %)", errors, of, 100.0 * static_cast<double>(errors) / static_cast<double>(of));
}

std::string ErrorTable(const json::object& comparison, bool took_over) {
  constexpr auto kRight = TextTable::Align::kRight;
  TextTable table({{"MODEL"}, {"GOOD MAIL IN JUNK", kRight}, {"SPAM MISSED", kRight}, {"REFERENCE IN JUNK", kRight}});
  const auto add = [&](const char* title, std::string_view member) {
    const json::object errors = ObjectOf(comparison, member);
    table.AddRow({title, ErrorRate(NumberOf(errors, "good_in_junk"), NumberOf(comparison, "good")),
                  ErrorRate(NumberOf(errors, "spam_missed"), NumberOf(comparison, "spam")),
                  ErrorRate(NumberOf(errors, "reference_in_junk"), NumberOf(comparison, "reference"))});
  };
  add("untrained", "built_in");
  add(took_over ? "replaced" : "in use", "in_use");
  add(took_over ? "new, in use" : "new", "candidate");
  std::string text = table.ToString();
  text.pop_back();
  if (const std::uint64_t doubtful = NumberOf(comparison, "doubtful"); doubtful > 0) {
    text += fmt::format("\nGood labels left out because they look like reported spam: {}.", doubtful);
  }
  return text;
}

std::string DescribeSiteModel(const json::object& model) {
  if (model.empty()) return "the built-in model alone";
  return fmt::format("model {} of {}, trained on {} spam and {} good mails", NumberOf(model, "number"),
                     LocalTimeOf(model, "trained_at", "%F %R"), NumberOf(model, "spam"), NumberOf(model, "good"));
}

std::string DescribeModelsInUse(const json::object& model) {
  std::string text = fmt::format("In use: {}.", DescribeSiteModel(ObjectOf(model, "in_use")));
  if (model.contains("in_use")) {
    text += fmt::format("\nA rollback leads to {}.", DescribeSiteModel(ObjectOf(model, "previous")));
  }
  if (FlagOf(model, "paused")) text += "\nNo new model takes over until you run `posthorn filter promote`.";
  return text;
}

std::string ThresholdPoints(const json::object& of) {
  return fmt::format("{:.1f}", of.at("points").to_number<double>());
}

std::string DescribeStrangerThreshold(const json::object& threshold) {
  const std::string source = TextOf(threshold, "source");
  const std::string text = fmt::format("Mail from strangers is spam from {} points", ThresholdPoints(threshold));
  if (source == "configured") return text + ", as the configuration says.";
  constexpr auto kRight = TextTable::Align::kRight;
  TextTable table({{"THRESHOLD", kRight}, {"GOOD MAIL IN JUNK", kRight}, {"MORE SPAM CAUGHT", kRight}});
  for (const json::value& value : threshold.at("evidence").as_array()) {
    const json::object& row = value.as_object();
    table.AddRow({ThresholdPoints(row), ErrorRate(NumberOf(row, "good_in_junk"), NumberOf(threshold, "good")),
                  std::to_string(NumberOf(row, "spam_gained"))});
  }
  std::string rows = table.ToString();
  rows.pop_back();
  return fmt::format("{}: the site has earned {} lower threshold. By its users' labels:\n{}", text,
                     source == "earned" ? "this" : "no", rows);
}

std::string DescribeFilterModel(const json::object& model) {
  std::string text = fmt::format("{}\nLearned so far: {} spam and {} good mails.\n\n", DescribeModelsInUse(model),
                                 NumberOf(model, "spam"), NumberOf(model, "good"));
  if (model.contains("comparison")) {
    text += fmt::format("Latest test, {}:\n", LocalTimeOf(ObjectOf(model, "comparison"), "time", "%F %R"));
  }
  text += DescribeComparison(model);
  if (model.contains("strangers")) text += "\n\n" + DescribeStrangerThreshold(ObjectOf(model, "strangers"));
  return text;
}

}  // namespace

std::string DescribeComparison(const json::object& model) {
  if (!model.contains("comparison")) return DescribeOutcome(model);
  return DescribeOutcome(model) + '\n' +
         ErrorTable(ObjectOf(model, "comparison"), TextOf(model, "outcome") == "took_over");
}

// clang-format off
void AppendModelSubcommands(std::vector<Subcommand>* commands) {
  commands->push_back({"model", Of<op::FilterModel>(), {"", "--json"}, Tell(DescribeFilterModel), {},
      "The rates are measured on the site's latest labels, each scored as if it had not been learned,\n"
      "and on a built-in reference of everyday good mail.\n{}"});
  commands->push_back({"rollback", Of<op::FilterRollback>(), {""}, Tell(DescribeModelsInUse), {},
      "A second rollback leaves the built-in model alone in use. Training goes on, and reports still count.\n{}"});
  commands->push_back({"promote", Of<op::FilterPromote>(), {""}, Tell(DescribeComparison)});
}
// clang-format on

}  // namespace app
