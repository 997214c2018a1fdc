// For tests: the proof of a classifier without the built-in reference.
#pragma once

#include <string>
#include <vector>

#include "filter/learn/classifier.h"
#include "filter/learn/proof.h"

namespace filter::learn {

inline Comparison ProveAndUse(Classifier* classifier, const std::vector<std::string>& reference_mail = {}) {
  Reference reference;
  for (const std::string& message : reference_mail) {
    reference.Add({.features = FindFeatures(ReadMail(message), classifier->seed()).all});
  }
  classifier->Use(Prove(classifier->training(), {.reference = &reference}, classifier->proven()));
  return classifier->proven().latest;
}

}  // namespace filter::learn
