#include "deliver/signing/arc_statement.h"

#include <algorithm>

#include "filter/sender/authentication_results.h"
#include "mail/ascii.h"
#include "mail/header/header.h"

namespace deliver {

using filter::sender::ArcResult;
using filter::sender::AuthenticationResults;

std::optional<ArcStatement> ArcStatement::Of(std::string_view fields) {
  const auto body = mail::FindHeader(fields, "Authentication-Results");
  if (!body.has_value()) return std::nullopt;
  const auto results = filter::sender::ParseResults(*body);
  if (!results) return std::nullopt;
  ArcStatement statement;
  statement.results_ = mail::Trim(mail::Unfold(*body));
  const auto arc =
      std::ranges::find(results->entries, filter::sender::kArcMethod, &AuthenticationResults::Entry::method);
  if (arc != results->entries.end()) {
    statement.chain_ = arc->result == "pass" ? ArcResult::State::kPass : ArcResult::State::kFail;
  }
  return statement;
}

std::string ArcStatement::Seal(const filter::sender::ArcSealer& sealer, std::string_view header,
                               const filter::sender::BodyDigest& body, base::WallTime now) const {
  return sealer.Seal(header, body, {.results = results_, .chain = chain_}, now);
}

}  // namespace deliver
