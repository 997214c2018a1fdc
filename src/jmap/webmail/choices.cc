#include "jmap/webmail/choices.h"

#include <map>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "gateway/account_records.h"

namespace jmap {

using mailboxes::WebmailChoices;

async::Task<Reply> UpdateChoices(Call* call) {
  call->arguments.Require("changes");
  const json::object* const changes = call->arguments.Object("changes");
  CO_RETURN_IF_ERROR(call->arguments.Finish());
  WebmailChoices stored;
  const auto edit = [changes, &stored](std::optional<WebmailChoices>& record) {
    base::Result<> changed = ChangeChoices(*changes, &record);
    stored = record.value_or(WebmailChoices());
    return changed;
  };
  CO_RETURN_IF_ERROR(
      co_await gateway::UpdateRecord<WebmailChoices>(call->context->client(), call->context->user().account, "", edit));
  json::object values;
  for (const auto& [name, value] : stored.entries) values[name] = value;
  json::object response;
  response["values"] = std::move(values);
  co_return response;
}

base::Result<> ChangeChoices(const json::object& changes, std::optional<WebmailChoices>* record) {
  WebmailChoices choices = record->value_or(WebmailChoices());
  std::map<std::string, std::string> values(choices.entries.begin(), choices.entries.end());
  for (const auto& [name, value] : changes) {
    if (value.is_null()) {
      values.erase(std::string(name));
    } else if (value.is_string()) {
      values[std::string(name)] = std::string(value.get_string());
    } else {
      return base::Error(base::Errc::kInvalid, "each value of changes must be a string or null");
    }
  }
  choices.entries.assign(values.begin(), values.end());
  if (base::EncodeRecord(choices).size() > kChoicesBytesMax) {
    return base::Error(base::Errc::kLimit,
                       fmt::format("an account's choices may have {} bytes; remove some first", kChoicesBytesMax));
  }
  *record = values.empty() ? std::nullopt : std::optional(std::move(choices));
  return {};
}

}  // namespace jmap
