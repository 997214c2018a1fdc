// Fuzz target: SPF records. What is read is read the same from its own terms, and no macro makes a name that is too
// long.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "filter/sender/dns_name.h"
#include "filter/sender/spf/spf_record.h"

namespace {

void CheckMacro(const filter::sender::SpfMacro& macro) {
  const filter::sender::SpfFacts facts{.local = "a.b-c+d", .domain = "mail.example.test", .helo = "h\r\n"};
  CHECK(filter::sender::ExpandName(macro, facts, "example.test").size() <= filter::sender::kNameBytesMax);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace filter::sender;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto explanation = ParseExplainString(text)) CheckMacro(*explanation);
  const auto record = ParseSpfRecord(text);
  if (!record.has_value()) return 0;
  std::string again = "v=spf1";
  for (const SpfTerm& term : record->terms) {
    CHECK(term.v4_bits >= 0 && term.v4_bits <= 32 && term.v6_bits >= 0 && term.v6_bits <= 128);
    if (term.target.has_value()) CheckMacro(*term.target);
    again += " " + term.text;
  }
  for (const auto& macro : {record->redirect, record->explanation}) {
    if (macro.has_value()) CheckMacro(*macro);
  }
  const auto second = ParseSpfRecord(again);
  CHECK(second.has_value() && second->terms.size() == record->terms.size());
  for (std::size_t i = 0; i < record->terms.size(); ++i) {
    const SpfTerm& a = record->terms[i];
    const SpfTerm& b = second->terms[i];
    CHECK(a.kind == b.kind && a.state == b.state && a.target == b.target && a.network == b.network);
  }
  return 0;
}
