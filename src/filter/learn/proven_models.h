// ProvenModels: the site's model that judges mail, the one before it, the latest comparison and the earned threshold.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"
#include "filter/learn/comparison.h"
#include "filter/learn/earned_threshold.h"

namespace filter::learn {

class SiteModel;

// A value that is cheap to copy: its copies share the models, which never change.
struct ProvenModels {
  std::shared_ptr<const SiteModel> in_use{};    // Null: the built-in score stands alone.
  std::shared_ptr<const SiteModel> previous{};  // Null: a rollback leads to the built-in score.
  std::uint32_t takeovers = 0;                  // The number of the newest model.
  bool is_paused = false;                       // No model takes over.
  Comparison latest{};
  EarnedThreshold earned{};

  // It pauses takeovers, because the next candidate has learned the same labels as the model that is given up.
  ProvenModels RolledBack() const {
    return {.in_use = previous, .takeovers = takeovers, .is_paused = true, .latest = latest, .earned = earned};
  }
  // Whether an older program has made one of the models, whose proof did not look for what the ham lacks.
  bool NeedsNewProof() const;

  // docs/format/model.md, "The proven models". `seed` is that of the classifier, whose hashes the models depend on.
  std::string Write(std::uint64_t seed) const;
  // Errors: kCorrupt (the bytes are damaged, or belong to another seed), kUnsupported (a newer program wrote them).
  static base::Result<ProvenModels> Read(std::string_view bytes, std::uint64_t seed);
};

}  // namespace filter::learn
