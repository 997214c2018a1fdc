// Written names: under how many people's names an address has sent mail that users have kept. A ticket system or a list
// writes under many, and a person under one.
//
// They are counted in the reputation table, like the reporters of good_record.h. docs/format/known.md
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "filter/known/reputation.h"

namespace filter::known {

bool WritesUnderSeveralNames(const Reputation& reputation, std::string_view address, Minute now);

// What the reputation has to learn, as good mail of each of these "domains", so that a name is counted once.
struct WrittenName {
  std::array<std::string, 2> names;
  float weight = 0;
};
WrittenName WrittenNameOf(const Reputation& reputation, std::string_view address, std::string_view name_key,
                          Minute now);

}  // namespace filter::known
