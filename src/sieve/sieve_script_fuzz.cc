// A hostile script, and after a form feed a hostile message: through the compiler, the interpreter and the replies.
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/check.h"
#include "mail/header/header.h"
#include "sieve/excerpt.h"
#include "sieve/replies.h"
#include "sieve/testing.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  const std::size_t cut = input.find('\f');
  const std::string_view message = cut == std::string_view::npos ? sieve::kTestMail : input.substr(cut + 1);
  sieve::Excerpt excerpt;
  excerpt.Add(message);
  CHECK(size > sieve::kMessageBytesMax || excerpt.Finish() == message);
  sieve::Trial trial(message);
  const sieve::ScriptTexts texts{{"main", std::string(input.substr(0, cut))}};
  auto result = trial.Run(texts);
  while (const auto* const need = std::get_if<sieve::Need>(&result)) {
    CHECK(trial.inputs.is_duplicate.emplace(need->id, size % 2 == 0).second);
    result = trial.Run(texts);
  }
  const sieve::Plan& plan = std::get<sieve::Plan>(result);
  // No message vanishes unless the script says so.
  CHECK(!plan.IsDiscarded() || (plan.Find<sieve::Discard>() != nullptr && plan.failures.empty()));
  CHECK(plan.actions.size() <= sieve::kActionsMax + sieve::kDefaultRedirectsMax + 1);
  for (const sieve::Action& action : plan.actions) {
    if (action.header == nullptr) continue;
    // No edit ends the header early or changes the trace.
    const std::string& fields = action.header->fields;
    CHECK(mail::HeaderSize(fields) == fields.size());
    CHECK(mail::FindHeaders(fields, "Received").size() == trial.message.Find("Received").size());
  }
  if (const sieve::Action* const action = plan.Find<sieve::Vacation>()) {
    const std::string reply =
        sieve::ComposeVacation({.from = {"", {"a", "b.test"}}, .id = "1", .now = {}},
                               std::get<sieve::Vacation>(action->what), {"c", "d.test"}, &trial.message);
    CHECK(mail::FindHeaders(reply, "To").size() == 1 && mail::FindHeaders(reply, "Auto-Submitted").size() == 1);
  }
  return 0;
}
