// SharedClassifier: a classifier by which many threads judge, and that one teaches.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <utility>

#include "base/read_write_lock.h"
#include "filter/known/account_names.h"
#include "filter/learn/classifier.h"

namespace filter {

// Thread: Judge(), JudgeFor() and names() on any. All else is the teacher's, one call at a time.
class SharedClassifier {
 public:
  explicit SharedClassifier(learn::Classifier classifier, known::AccountNames names = {})
      : classifier_(std::move(classifier)), names_(std::move(names)) {}

  // For learn::Sample::user.
  const known::AccountNames& names() const { return names_; }

  learn::Opinion Judge(const learn::Sample& sample) const {
    const auto hold = lock_.ToRead();
    return classifier_.Judge(sample);
  }
  learn::Opinions JudgeFor(std::span<const std::string> users, const learn::Sample& sample,
                           std::optional<learn::CommonPoints> earlier) const {
    const auto hold = lock_.ToRead();
    return classifier_.JudgeFor(users, sample, earlier);
  }

  // `change` gets the classifier, while nobody judges.
  template <class Change>
  auto With(Change change) {
    const auto hold = lock_.ToChange();
    return change(classifier_);
  }
  // Who alone changes it needs no lock to read.
  const learn::Classifier& ForTeacher() const { return classifier_; }

 private:
  base::ReadWriteLock lock_;
  learn::Classifier classifier_;
  known::AccountNames names_;
};

}  // namespace filter
