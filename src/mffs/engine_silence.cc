// Another part of Volume::Engine: a device that kept silent for so long that the volume became read-only answers again.
#include "base/log.h"
#include "mffs/engine.h"

namespace mffs {

void Volume::Engine::OnReadOnly() {
  checkpoint_wanted_.Set();
  if (!options_.answers_again || !(writer_.fell_silent() || superblock_is_overdue_)) return;
  // It ends when the device answers.
  device_->Flush([this, alive = std::weak_ptr(alive_)](const base::Result<>& flushed) {
    if (!flushed.has_value() || alive.expired()) return;
    answers_again_ = true;
    checkpoint_wanted_.Set();
  });
  device_->Submit();
}

void Volume::Engine::TellIfItAnswersAgain() {
  if (!answers_again_ || writer_.HasOverdue()) return;
  answers_again_ = false;
  base::LogWarning("mffs_answers_again",
                   {{"device", device_->name()}, {"note", "the volume can write again once it is reopened"}});
  options_.answers_again();
}

}  // namespace mffs
