#include "admin/commands/filter_model_commands.h"

#include <utility>

#include "admin/control/json_values.h"
#include "admin/operations/filter_model.h"
#include "filter/learn/site_model.h"

namespace admin {

namespace json = boost::json;
using base::Result;

namespace {

json::object SiteModelJson(const filter::learn::SiteModel& model) {
  return {{"number", model.number},
          {"trained_at", JsonTime(model.trained_at)},
          {"spam", model.spam_count},
          {"good", model.good_count}};
}

json::object ModelErrorsJson(const filter::learn::Errors& errors) {
  return {{"good_in_junk", errors.good_in_junk},
          {"spam_missed", errors.spam_missed},
          {"reference_in_junk", errors.reference_in_junk}};
}

json::object ModelComparisonJson(const filter::learn::Comparison& comparison) {
  return {{"time", JsonTime(comparison.time)},
          {"good", comparison.good},
          {"spam", comparison.spam},
          {"reference", comparison.reference},
          {"doubtful", comparison.doubtful},
          {"built_in", ModelErrorsJson(comparison.built_in)},
          {"in_use", ModelErrorsJson(comparison.in_use)},
          {"candidate", ModelErrorsJson(comparison.candidate)}};
}

json::object StrangerThresholdJson(const filter::Trainer& teacher) {
  using filter::learn::EarnedThreshold;
  const EarnedThreshold& earned = teacher.classifier().proven().earned;
  json::array rows;
  for (int steps = 1; EarnedThreshold::kUsual - steps * EarnedThreshold::kStep >= EarnedThreshold::kLowest; ++steps) {
    const double points = EarnedThreshold::kUsual - steps * EarnedThreshold::kStep;
    const EarnedThreshold::Evidence evidence = earned.EvidenceFor(points);
    rows.push_back(json::object{
        {"points", points}, {"good_in_junk", evidence.good_in_junk}, {"spam_gained", evidence.spam_gained}});
  }
  json::object threshold{{"points", teacher.junk_from()},
                         {"source", teacher.takes_earned_threshold() ? "usual" : "configured"},
                         {"good", earned.EvidenceFor(EarnedThreshold::kUsual).good},
                         {"evidence", std::move(rows)}};
  if (const auto points = earned.points(); points && teacher.takes_earned_threshold()) {
    threshold["points"] = *points;
    threshold["source"] = "earned";
  }
  return threshold;
}

async::Task<Result<json::object>> ShowFilterModel(const NodeParts* parts, op::FilterModel) {
  co_return FilterModelJson(*parts->teacher);
}

async::Task<Result<json::object>> RollBackFilterModel(const NodeParts* parts, op::FilterRollback) {
  CO_RETURN_IF_ERROR(co_await parts->teacher->RollBack());
  co_return FilterModelJson(*parts->teacher);
}

async::Task<Result<json::object>> PromoteFilterModel(const NodeParts* parts, op::FilterPromote) {
  CO_RETURN_IF_ERROR(co_await parts->teacher->ProveAndSave(filter::Trainer::Pause::kResume));
  co_return FilterModelJson(*parts->teacher);
}

}  // namespace

json::object FilterModelJson(const filter::Trainer& teacher) {
  const filter::learn::Classifier& classifier = teacher.classifier();
  const filter::learn::ProvenModels& proven = classifier.proven();
  json::object model{{"spam", classifier.spam_count()},
                     {"good", classifier.good_count()},
                     {"paused", proven.is_paused},
                     {"outcome", NameOf(proven.latest.outcome)},
                     {"strangers", StrangerThresholdJson(teacher)}};
  if (proven.in_use != nullptr) model["in_use"] = SiteModelJson(*proven.in_use);
  if (proven.previous != nullptr) model["previous"] = SiteModelJson(*proven.previous);
  if (proven.latest.outcome != filter::learn::Outcome::kTooFewLabels) {
    model["comparison"] = ModelComparisonJson(proven.latest);
  }
  return model;
}

void AddFilterModelCommands(const NodeParts* parts, CommandTable* table) {
  table->Add<op::FilterModel>(ShowFilterModel, parts);
  table->Add<op::FilterRollback>(RollBackFilterModel, parts);
  table->Add<op::FilterPromote>(PromoteFilterModel, parts);
}

}  // namespace admin
