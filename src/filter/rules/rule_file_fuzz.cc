#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "base/check.h"
#include "filter/rules/rule_file.h"
#include "filter/rules/rule_set.h"
#include "mail/text/typed_text.h"

// A file of rules looks at its own text.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace filter::rules;
  const std::string text = mail::AsSeen(mail::TextOfFile({reinterpret_cast<const char*>(data), size}));
  Reading reading = ReadRules(text, {.rules_max = 20, .pattern_bytes_max = 100});
  CHECK(reading.rules.size() <= 20);
  for (const Rule& rule : reading.rules)
    CHECK(!rule.name.empty() && rule.pattern.empty() == (rule.place == Place::kRules));
  const auto rules = RuleSet::Make(std::move(reading.rules));
  CHECK(rules.has_value());
  Search search(rules->get());
  for (const Place place : {Place::kField, Place::kBody, Place::kUrl}) {
    search.Begin({.place = place, .field = "Subject", .text = text});
    while (search.Step()) continue;
  }
  CHECK(std::move(search).End().size() <= (*rules)->rules().size());
  return 0;
}
