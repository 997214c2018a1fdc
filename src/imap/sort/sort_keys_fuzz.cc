// Fuzz target: sort keys and threads of hostile headers, which form feeds separate.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.h"
#include "imap/sort/message_keys.h"
#include "imap/sort/threading.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using imap::SortField;
  std::vector<std::string> keys;
  for (std::string_view rest(reinterpret_cast<const char*>(data), size); !rest.empty();) {
    const imap::KeySource message{.header = std::string(rest.substr(0, rest.find('\f')))};
    rest.remove_prefix(std::min(rest.size(), message.header.size() + 1));
    for (const SortField field : {SortField::kDate, SortField::kSubject, SortField::kFrom, SortField::kDisplayTo}) {
      CHECK(imap::KeyOf(field, message).size() <= imap::kSortKeyBytesMax);
    }
    keys.push_back(imap::KeyOf(std::nullopt, message));
  }
  for (const auto algorithm : {imap::ThreadAlgorithm::kReferences, imap::ThreadAlgorithm::kOrderedSubject}) {
    std::string text;
    imap::MakeThreads(algorithm, std::vector<std::string_view>(keys.begin(), keys.end()))
        .Format(std::vector<std::uint32_t>(keys.size(), 1), &text);
    CHECK(static_cast<std::size_t>(std::ranges::count(text, '1')) == keys.size());
  }
  return 0;
}
