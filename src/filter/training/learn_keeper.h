// ModelKeeper: keeps what the classifier has learned in the volume. docs/design/filter.md, "Saving the model"
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "async/worker_pool.h"
#include "base/result.h"
#include "filter/learn/classifier.h"
#include "filter/learn/proven_models.h"
#include "store/mail_store.h"

namespace filter {

// The whole model is a site value; so is each part that tells what has changed since. When the parts together reach
// half of the whole, it is written anew: so a mail that is learned costs some 100 KiB in all, and never the whole.
//
// Thread: the store's shard. Both are borrowed.
class ModelKeeper {
 public:
  ModelKeeper(store::MailStore* store, async::WorkerPool* worker) : store_(store), worker_(worker) {}

  // Nothing: nothing was kept, or it cannot be read; the log tells that, and what is kept next takes its place.
  async::Task<std::optional<learn::Classifier>> Load();

  // What is to be kept next. Takes long (some 0.2 s for the whole): for a worker, while nobody learns and no other call
  // runs. Afterwards the classifier forgets its changes, and Put() is due: if it does not come to its end, the next
  // value is a whole one.
  struct Value {
    std::string name;
    std::string bytes;
    bool is_whole = false;
  };
  Value Make(const learn::Classifier& classifier);
  // Errors: those of the store.
  async::Task<base::Result<>> Put(Value value);

  // The models that have passed the proof, for the classifier with this seed. Nothing: as for Load().
  async::Task<std::optional<learn::ProvenModels>> LoadProven(std::uint64_t seed);
  // Returns how many bytes were written. Errors: those of the store.
  async::Task<base::Result<std::size_t>> PutProven(learn::ProvenModels proven, std::uint64_t seed);
  // Whether one of these two has succeeded since Load().
  bool has_proven() const { return has_proven_; }
  // Saves the threshold and its record without the models, which a full volume refuses. Until the next PutProven(),
  // LoadProven() returns it in place of the one that was saved with them. Errors: those of the store.
  async::Task<base::Result<>> PutRaisedThreshold(learn::EarnedThreshold earned);

 private:
  async::Task<base::Result<std::optional<learn::Classifier>>> LoadKept();
  async::Task<base::Result<learn::ProvenModels>> ReadProven(std::uint64_t seed);
  async::Task<std::optional<learn::EarnedThreshold>> ReadRaisedThreshold();
  base::Result<> CheckThatAllWasRead() const;
  async::Task<void> RemoveOldParts();
  std::string NameOfPart(std::uint32_t part) const;

  store::MailStore* store_;
  async::WorkerPool* worker_;
  std::optional<base::Error> unread_;  // Why the store did not give what it may still have.
  bool has_proven_ = false;
  bool needs_whole_ = true;
  std::uint32_t whole_number_ = 0;  // The parts that belong to it have it in their names.
  std::size_t whole_bytes_ = 0;
  std::uint32_t parts_ = 0;
  std::size_t parts_bytes_ = 0;
};

}  // namespace filter
