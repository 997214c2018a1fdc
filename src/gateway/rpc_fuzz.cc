// A question of another node, or its answer: what can be read can be written, and reads the same again.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "base/check.h"
#include "gateway/calls.h"
#include "gateway/rpc.h"

namespace {

using namespace gateway;

template <class Values>
void Check(std::string_view bytes) {
  std::string before;
  for (const bool is_again : {false, true}) {
    Values values;
    base::FieldReader in(is_again ? std::string_view(before) : bytes);
    in.GetAll(values);
    CHECK(in.AtEnd() || !is_again);
    if (!in.AtEnd()) return;
    std::string written;
    base::FieldWriter(written).PutAll(values);
    CHECK(!is_again || written == before);
    before = written;
  }
}

template <class Call>
void CheckIfItIs(const Question& question) {
  if (question.call != call::NumberOf<Call>()) return;
  Check<typename Call::Arguments>(question.arguments);
  Check<std::tuple<typename Call::Answer>>(question.arguments);
}

template <class... Calls>
void CheckAny(const Question& question, std::tuple<Calls...>* /*all*/) {
  (CheckIfItIs<Calls>(question), ...);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto question = DecodeQuestion(std::string_view(reinterpret_cast<const char*>(data), size));
  if (question.has_value()) CheckAny(*question, static_cast<call::All*>(nullptr));
  Check<std::tuple<FenceReply>>(std::string_view(reinterpret_cast<const char*>(data), size));
  return 0;
}
