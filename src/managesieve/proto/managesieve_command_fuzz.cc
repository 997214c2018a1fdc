// Hostile bytes of a ManageSieve client through the reader and the parser.
#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "base/check.h"
#include "managesieve/proto/request_reader.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr managesieve::RequestLimits kLimits{.line_bytes_max = 64, .literal_bytes_max = 64, .dropped_bytes_max = 200};
  std::string_view bytes(reinterpret_cast<const char*>(data), size);
  base::LineBuffer input;
  managesieve::RequestReader reader;
  while (!bytes.empty()) {
    const std::span<char> space = input.Space();
    const std::size_t copied = bytes.copy(space.data(), std::min(space.size(), 1 + size % 31));
    input.Commit(copied);
    bytes.remove_prefix(copied);
    while (auto request = reader.Read(&input, kLimits)) {
      if (request->fault == managesieve::Request::Fault::kFatal) return 0;
      for (const managesieve::Word& word : request->words) CHECK(word.text.size() <= 64);
      const managesieve::Command command = managesieve::ParseCommand(std::move(request->words));
      CHECK(command.verb != managesieve::Verb::kBad || command.strings.size() == 1);
    }
  }
  return 0;
}
