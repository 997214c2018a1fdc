#include "sieve/compared_values.h"

#include <algorithm>
#include <optional>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/header/parameters.h"
#include "mail/text/text.h"
#include "sieve/dates.h"

namespace sieve {
namespace {

constexpr std::uint64_t kStepsOfBodyTransform = 100;
constexpr std::size_t kPartsPerStep = 4;
constexpr std::size_t kParameterBytesPerStep = 16;

// RFC 5703 §4.1.
void AddMimeValues(const Option& option, const Field& field, RunState* state, Matcher* matcher) {
  if (!field.HasName("Content-Type") && !field.HasName("Content-Disposition")) return matcher->Add("");
  const mail::ParameterizedValue parsed = mail::ParseParameterized(field.body(), mail::MimeLimits().parameters_max);
  std::string_view subtype = parsed.value;
  const std::string_view type = base::TakeUntil(&subtype, '/');
  if (option.tag->name == "type") matcher->Add(type);
  if (option.tag->name == "subtype") matcher->Add(subtype);
  if (option.tag->name == "contenttype") matcher->Add(parsed.value);
  for (const std::string& wanted : state->Expand(option.texts)) {
    for (const auto& [name, value] : parsed.parameters) {
      // RFC 2047 forbids encoded words here, but many programs write file names in that way.
      const bool is_wanted =
          state->budget.Spend(1 + value.size() / kParameterBytesPerStep) && mail::EqualsIgnoreCase(name, wanted);
      if (is_wanted) matcher->Add(value.contains("=?") ? mail::DecodeHeaderText(value) : value);
    }
  }
}

void AddFields(const Call& test, RunState* state, Matcher* matcher) {
  const Option* const option = test.Find(Group::kMimeValue);
  for (Field* const field : ChosenFields(test, state)) {
    if (state->is_halted()) return;
    option == nullptr ? matcher->Add(field->Text()) : AddMimeValues(*option, *field, state, matcher);
  }
}

// RFC 5228 §2.7.4, RFC 5233 §4.
void AddAddressPart(const Call& test, const mail::Address& address, char delimiter, Matcher* matcher) {
  // RFC 5231 §4.2 counts addresses, whether or not they have the part.
  const std::string_view part = matcher->is_counting() ? "all" : test.TagOf(Group::kAddressPart);
  const std::string_view local = address.local;
  const std::size_t split = local.find(delimiter, 1);
  if (part == "localpart") matcher->Add(local);
  if (part == "domain") matcher->Add(address.domain);
  if (part == "user") matcher->Add(local.substr(0, split));
  if (part == "detail" && split != std::string_view::npos) matcher->Add(local.substr(split + 1));
  if (part == "all" || part.empty()) matcher->Add(address.ToString());
}

void AddAddresses(const Call& test, Field* field, char delimiter, Matcher* matcher) {
  bool has_valid = false;
  bool has_invalid = false;
  for (const mail::ListedAddress& listed : field->Addresses()) {
    if (IsComplete(listed)) {
      has_valid = true;
      AddAddressPart(test, {.local = *listed.mailbox, .domain = *listed.host}, delimiter, matcher);
    } else if (listed.host) {
      has_invalid = true;
    }
  }
  // What is no address has no parts, but :all can still find it, or "undisclosed-recipients:;", in the field's text.
  const bool wants_all = !test.Has(Group::kAddressPart) || test.TagOf(Group::kAddressPart) == "all";
  if ((has_invalid || !has_valid) && wants_all && !matcher->is_counting()) matcher->Add(field->Text());
}

void AddEnvelope(const Call& test, RunState* state, Matcher* matcher) {
  const Inputs& inputs = *state->inputs;
  for (const std::string& part : state->Expand(test.operands.front())) {
    const bool is_sender = mail::EqualsIgnoreCase(part, "from");
    if (!is_sender && !mail::EqualsIgnoreCase(part, "to")) continue;
    const auto address = mail::Address::Parse(is_sender ? inputs.sender : inputs.recipient, mail::kStoredAddress);
    if (address) AddAddressPart(test, *address, inputs.delimiter, matcher);
    // RFC 5228 §5.4: the null sender is the empty string, whatever the part. RFC 5231 §4.2 does not count it.
    if (!address && !matcher->is_counting()) matcher->Add("");
  }
}

void AddBody(const Call& test, RunState* state, Matcher* matcher) {
  Message* const message = state->WholeMessage();
  if (message == nullptr) return;
  const auto add_all = [matcher](const std::vector<std::string_view>& texts) {
    for (const std::string_view text : texts) matcher->Add(text);
  };
  if (test.TagOf(Group::kTransform) == "raw") return add_all(message->RawBody());
  const std::uint64_t steps = kStepsOfBodyTransform + message->EndOfPart(0) / kPartsPerStep;
  if (test.TagOf(Group::kTransform) != "content") {
    if (state->budget.Spend(steps)) add_all(message->BodyText());
    return;
  }
  for (const std::string& type : state->Expand(test.Find(Group::kTransform)->texts)) {
    if (state->budget.Spend(steps)) add_all(message->BodyContent(type));
  }
}

// RFC 5260 §4: only one field is looked at, and in Received the date follows the last semicolon.
std::optional<mail::HeaderDate> DateOf(const Call& test, RunState* state) {
  if (test.op() == Op::kCurrentDate) return mail::HeaderDate{.time = state->inputs->now};
  const std::vector<Field*> fields = ChosenFields(test, state);
  if (fields.empty()) return std::nullopt;
  const std::string_view body = fields.front()->body();
  return mail::ParseDate(body.substr(body.rfind(';') + 1));
}

void AddDate(const Call& test, RunState* state, Matcher* matcher) {
  std::optional<mail::HeaderDate> date = DateOf(test, state);
  if (!date) return;
  if (!test.Has(Group::kOriginalZone)) date->zone = state->inputs->local_zone;
  if (test.Has(Group::kZone)) {
    const auto zone = ParseZone(state->Expand(test, Group::kZone));
    if (!state->Check(zone)) return;
    date->zone = *zone;
  }
  const auto part = FormatDatePart(*date, state->Expand(test.operands[test.operands.size() - 2].front()));
  if (state->Check(part)) matcher->Add(*part);
}

void AddFlagsOfVariables(const Call& test, RunState* state, Matcher* matcher) {
  std::vector<std::string> variables = state->Expand(test.operands.front());
  if (variables.empty()) variables.emplace_back();
  for (const std::string& variable : variables) {
    for (const std::string& flag : state->FlagsIn(variable)) matcher->Add(flag);
  }
}

// RFC 5235 §3: 0 means not tested, 1 surely not spam, 10 surely spam.
void AddSpamScore(const Call& test, const Inputs& inputs, Matcher* matcher) {
  if (!inputs.spam_percent) {
    if (!matcher->is_counting()) matcher->Add("0");
    return;
  }
  const std::uint32_t percent = *inputs.spam_percent;
  matcher->Add(std::to_string(test.Has(Group::kPercent) ? percent : std::min(1 + percent / 10, 10u)));
}

// RFC 5436 §2.2: nobody knows whether the reader of a mail is online.
void AddNotifyCapability(const Call& test, RunState* state, Matcher* matcher) {
  const bool is_known = mail::EqualsIgnoreCase(state->Expand(test.operands[1].front()), "online");
  if (is_known && ParseMailto(state->Expand(test.operands[0].front()))) matcher->Add("maybe");
}

// RFC 5183 §4.1. Nothing: the item is unknown.
std::optional<std::string_view> EnvironmentItem(const Environment& environment, std::string_view name) {
  const std::string_view host = environment.host;
  const std::pair<std::string_view, std::string_view> items[] = {
      {"domain", host.substr(std::ranges::count(host, '.') < 2 ? 0 : host.find('.') + 1)},
      {"host", host},
      {"location", "MDA"},
      {"name", "Posthorn"},
      {"phase", "during"},
      {"remote-ip", environment.remote_ip},
      {"version", environment.version},
      {"vnd.posthorn.sent-to", environment.sent_to}};
  for (const auto& [item, value] : items) {
    if (item == name && !value.empty()) return value;
  }
  return std::nullopt;
}

// For an unknown item the test is false, even with :count.
void AddEnvironmentItem(const Call& test, RunState* state, Matcher* matcher) {
  const auto item = EnvironmentItem(state->inputs->environment, state->Expand(test.operands.front().front()));
  item ? matcher->Add(*item) : matcher->DropKeys();
}

void AddStrings(const Call& test, RunState* state, Matcher* matcher) {
  for (const std::string& text : state->Expand(test.operands.front())) {
    if (!text.empty() || !matcher->is_counting()) matcher->Add(text);  // RFC 5229 §5.
  }
}

}  // namespace

std::vector<Field*> ChosenFields(const Call& call, RunState* state) {
  std::vector<Field*> fields;
  for (const std::string& name : state->Expand(call.operands.front())) {
    const std::vector<Field*> found = state->FindFields(call, name);
    fields.insert(fields.end(), found.begin(), found.end());
  }
  const Option* const index = call.Find(Group::kIndex);
  if (index == nullptr) return fields;
  if (index->number > fields.size()) return {};
  return {fields[call.Has(Group::kLast) ? fields.size() - index->number : index->number - 1]};
}

void AddComparedValues(const Call& test, RunState* state, Matcher* matcher) {
  switch (test.op()) {
    case Op::kHeader:
      return AddFields(test, state, matcher);
    case Op::kEnvironment:
      return AddEnvironmentItem(test, state, matcher);
    case Op::kAddress:
      for (Field* const field : ChosenFields(test, state)) AddAddresses(test, field, state->inputs->delimiter, matcher);
      return;
    case Op::kEnvelope:
      return AddEnvelope(test, state, matcher);
    case Op::kBody:
      return AddBody(test, state, matcher);
    case Op::kDate:
    case Op::kCurrentDate:
      return AddDate(test, state, matcher);
    case Op::kHasFlag:
      return AddFlagsOfVariables(test, state, matcher);
    case Op::kSpamTest:
      return AddSpamScore(test, *state->inputs, matcher);
    case Op::kNotifyMethodCapability:
      return AddNotifyCapability(test, state, matcher);
    default:
      return AddStrings(test, state, matcher);
  }
}

}  // namespace sieve
