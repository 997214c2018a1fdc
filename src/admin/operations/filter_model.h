// The operations on the model that the site's training adds to the spam filter.
#pragma once

#include "admin/operations/common.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kTraining{"Training", {{kInteger, {"spam", "good"}, "Messages learned in total"}}};
inline constexpr Shape kSiteModel{"SiteModel", {{kInteger, {"number"}}, {kText, {"trained_at"}}}, &kTraining};
inline constexpr Shape kModelErrors{"ModelErrors", {
    {kInteger, {"good_in_junk", "spam_missed"}, "Of the site's held-out labels"},
    {kInteger, {"reference_in_junk"}, "Of the built-in reference of good mail"}}};
inline constexpr Shape kModelComparison{"ModelComparison", {{kText, {"time"}},
    {kInteger, {"good", "spam", "reference"}, "How many messages the errors are out of"},
    {kInteger, {"doubtful"}, "Good labels that were left out as probably wrong"},
    {kModelErrors, {"built_in"}, "Without any training"},
    {kModelErrors, {"in_use"}, "The model that was in use before the comparison"},
    {kModelErrors, {"candidate"}, "The newly trained model"}}};
inline constexpr Shape kThresholdEvidence{"ThresholdEvidence", {{kNumber, {"points"}},
    {kInteger, {"good_in_junk"}, "Good mail in the record that has at least these points"},
    {kInteger, {"spam_gained"}, "Reported spam that has them, and less than the usual threshold"}}};
inline constexpr Shape kStrangerThreshold{"StrangerThreshold", {
    {kNumber, {"points"}, "The spam threshold for strangers"},
    {OneOf("usual|earned|configured"), {"source"}},
    {kInteger, {"good"}, "Good mail from strangers in the record"},
    {List(kThresholdEvidence), {"evidence"}, "For each threshold that can be earned"}}};
inline constexpr Shape kFilterModel{"FilterModel", {
    {Optional(kSiteModel), {"in_use"}, "Absent: the built-in model alone"},
    {Optional(kSiteModel), {"previous"}, "Where a rollback leads. Absent: to the built-in model alone"},
    {kBool, {"paused"}, "No new model takes over, because of a rollback"},
    {OneOf("too_few_labels|too_few_held_out|nothing_new|worse|paused|took_over"), {"outcome"},
     "Of the latest comparison"},
    {Optional(kModelComparison), {"comparison"}, "The latest"},
    {Optional(kStrangerThreshold), {"strangers"}, "Absent: an older release has answered"}}, &kTraining};

struct FilterModel : Request {
  static constexpr Declaration kDeclaration{"filter.model", kReads,
      "Show the filter's model in use, and its error rates beside those of the newest model", &kFilterModel,
      {{"GET", "/filter/model", kAdmin}}};
};

struct FilterRollback : Request {
  static constexpr Declaration kDeclaration{"filter.rollback", kChanges,
      "Go back to the filter's previous model, and pause the takeover of new ones", &kFilterModel,
      {{"POST", "/filter/model/rollback", kAdmin}}, {"model"}};
};

struct FilterPromote : Request {
  static constexpr Declaration kDeclaration{"filter.promote", kChanges,
      "Test a newly trained model now, use it if it is no worse, and end the pause after a rollback", &kFilterModel,
      {{"POST", "/filter/model/promote", kAdmin}}, {"model"}};
};

}  // namespace admin::op
