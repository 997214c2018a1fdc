#include "filter/verdict_log.h"

#include <string>

#include "base/log.h"
#include "mail/header/verdict_fields.h"

namespace filter {

void LogVerdict(std::string_view mail_id, const mail::Verdict& verdict) {
  if (verdict.reasons.empty()) return;
  std::string reasons;
  for (const mail::Reason& reason : verdict.reasons) {
    reasons.append(reasons.empty() ? "" : ",").append(reason.name).append("=").append(mail::PointsText(reason.weight));
  }
  base::LogInfo("mail_judged", {{"id", mail_id},
                                {"class", ToString(verdict.cls)},
                                {"score", mail::PointsText(verdict.score)},
                                {"reasons", reasons}});
}

}  // namespace filter
