// For tests: the proof of a classifier without the built-in reference.
#pragma once

#include <string>
#include <vector>

#include "base/random.h"
#include "filter/learn/classifier.h"
#include "filter/learn/proof.h"

namespace filter::learn {

// Returns `count` of a language's 100 everyday words, which its good mail and its spam share.
inline std::string WordsOfLanguage(const std::string& language, int count, base::Random* random) {
  std::string words;
  for (int i = 0; i < count; ++i) {
    words += language + static_cast<char>('a' + random->Below(10)) + static_cast<char>('a' + random->Below(10)) + ' ';
  }
  return words;
}

inline Comparison ProveAndUse(Classifier* classifier, const std::vector<std::string>& reference_mail = {}) {
  Reference reference;
  for (const std::string& message : reference_mail) {
    reference.Add({.features = FindFeatures(ReadMail(message), classifier->seed()).all});
  }
  classifier->Use(Prove(classifier->training(), {.reference = &reference}, classifier->proven()));
  return classifier->proven().latest;
}

}  // namespace filter::learn
