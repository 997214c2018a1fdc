// ArcStatement: what this node found in a mail when it came, as servers behind it may believe it when an address of
// ours leads the mail there (RFC 8617 §5.1).
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "filter/sender/arc/arc_sealer.h"

namespace deliver {

class ArcStatement {
 public:
  // By the fields that the filter has written before the mail (mail::Envelope::fields). Nothing: it found out nothing
  // of the sender, so there is nothing to say.
  static std::optional<ArcStatement> Of(std::string_view fields);

  // As ArcSealer::Seal().
  std::string Seal(const filter::sender::ArcSealer& sealer, std::string_view header,
                   const filter::sender::BodyDigest& body, base::WallTime now) const;

  const std::string& results() const { return results_; }
  filter::sender::ArcResult::State chain() const { return chain_; }

 private:
  std::string results_;
  filter::sender::ArcResult::State chain_ = filter::sender::ArcResult::State::kNone;
};

}  // namespace deliver
