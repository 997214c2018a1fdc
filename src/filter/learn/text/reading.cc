#include "filter/learn/text/reading.h"

#include <utility>

#include "filter/learn/text/mail_sketch.h"

namespace filter::learn {

Reading ReadFor(Wanted wanted, const MailText& text) {
  Reading reading{.wanted = std::move(wanted)};
  reading.sketch = SketchOfMail(text, reading.wanted.seed);
  if (reading.wanted.of_site) {
    reading.features = FindFeatures(text, reading.wanted.user, reading.wanted.seed);
    reading.raw_sketch = SketchOf(reading.features.all.Of(kTextWords));
  }
  if (reading.wanted.general) reading.general = FindGeneralFeatures(text);
  return reading;
}

}  // namespace filter::learn
