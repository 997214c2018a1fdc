// A word of another node, and the fact in it: what can be read can be written, and reads the same again.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "base/check.h"
#include "filter/reputation/known_facts.h"
#include "front/words.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto word = front::DecodeWord(std::string_view(reinterpret_cast<const char*>(data), size));
  if (!word) return 0;
  const std::string written = front::Encode(*word);
  const auto again = front::DecodeWord(written);
  CHECK(again.has_value() && front::Encode(*again) == written);

  const auto* const carried = std::get_if<front::word::Fact>(&*word);
  const auto fact = carried != nullptr ? filter::DecodeFact(carried->bytes) : std::nullopt;
  if (!fact) return 0;
  const std::string fact_written = filter::Encode(*fact);
  const auto fact_again = filter::DecodeFact(fact_written);
  CHECK(fact_again.has_value() && filter::Encode(*fact_again) == fact_written);
  return 0;
}
