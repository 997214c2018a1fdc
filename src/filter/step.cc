#include "filter/step.h"

namespace filter {

void Mail::EndReading() {
  parsed = reader.Finish(header(), &parts);
  parts.EndPart();
  if (!reader.has_found_all_parts()) parts.NoteLostParts();
}

bool Mail::IsMarkedByOperator() const {
  double points = known.points_of_rules;
  for (const mail::Reason& reason : known.reasons) {
    if (reason.name == "dns_list" || reason.name == "dns_domain_list") points += reason.weight;
  }
  return points >= suspect_from;
}

}  // namespace filter
