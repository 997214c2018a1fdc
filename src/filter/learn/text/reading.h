// Reading: what the classifier takes from the bytes of a mail. That is most of its work, and needs nothing that it has
// learned.
#pragma once

#include <cstdint>
#include <string>

#include "filter/learn/general_model.h"
#include "filter/learn/sketch.h"
#include "filter/learn/text/features.h"

namespace filter::learn {

// What a classifier wants to know of a mail.
struct Wanted {
  std::uint64_t seed = 0;
  std::string user{};    // For whom the words are found again; empty: for nobody.
  bool of_site = false;  // Features and the raw sketch.
  bool general = false;
  friend bool operator==(const Wanted&, const Wanted&) = default;
};

struct Reading {
  Wanted wanted;
  FoundFeatures features{};  // Without facts.
  Sketch sketch{};
  Sketch raw_sketch{};  // See ReportedMail.
  GeneralFeatures general{};
};

// A pure function of hostile bytes.
Reading ReadFor(Wanted wanted, const MailText& text);

}  // namespace filter::learn
