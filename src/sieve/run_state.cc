#include "sieve/run_state.h"

#include <utility>

namespace sieve {
namespace {

// This also limits the memory that expanded strings can take.
constexpr std::size_t kCopiedBytesPerStep = 16;
constexpr std::size_t kFieldsPerStep = 16;

}  // namespace

bool RunState::Ask(Need::Kind kind, std::string id) {
  if (!is_halted()) need = {kind, std::move(id)};
  return false;
}

bool RunState::Fail(std::string message) {
  if (!is_halted()) failure = {std::move(message), origin};
  return false;
}

std::string RunState::Expand(const Text& text) {
  if (is_halted()) return {};
  std::string value = text.has_variables ? scope->Expand(text.value) : text.value;
  budget.Spend(1 + (text.value.size() + value.size()) / kCopiedBytesPerStep);
  return value;
}

std::vector<std::string> RunState::Expand(const Texts& texts) {
  std::vector<std::string> values;
  for (const Text& text : texts) values.push_back(Expand(text));
  return values;
}

std::string RunState::Expand(const Call& call, Group group) {
  const Option* const option = call.Find(group);
  return option == nullptr ? std::string() : Expand(option->texts.front());
}

std::vector<Field*> RunState::FindFields(std::string_view name) {
  if (!budget.Spend(inputs->message->field_count() / kFieldsPerStep)) return {};
  std::vector<Field*> fields = inputs->message->Find(name);
  for (const Field* const field : fields) budget.Spend(1 + field->body().size() / kCopiedBytesPerStep);
  if (is_halted()) fields.clear();
  return fields;
}

std::vector<std::string> RunState::FlagsIn(std::string_view variable) {
  if (variable.empty()) return flags;
  const std::string_view value = scope->Get(variable);
  std::vector<std::string> found;
  if (budget.Spend(value.size())) AddFlags(value, &found);
  return found;
}

}  // namespace sieve
