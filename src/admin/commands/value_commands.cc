#include "admin/commands/value_commands.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/commands/mailbox_json.h"
#include "admin/control/json_values.h"
#include "base/base64.h"

namespace admin {
namespace {

constexpr std::uint32_t kValuesPerPageMax = 1000;
constexpr std::size_t kValuePreviewBytes = 40;

boost::json::object DescribeValue(const store::AccountValue& value) {
  boost::json::object row{{"name", JsonText(value.name)},
                          {"bytes", value.bytes.size()},
                          {"revision", value.revision},
                          {"secret", store::IsSecretName(value.name)}};
  if (!store::IsSecretName(value.name))
    row["preview"] = JsonText(std::string_view(value.bytes).substr(0, kValuePreviewBytes));
  return row;
}

}  // namespace

void ValueCommands::AddTo(CommandTable* table) {
  table->Add("user.values", {.effect = Effect::kReads,
                             .arguments = {"address", "prefix", "after", "limit"},
                             .handler = std::bind_front(&ValueCommands::List, this)});
  table->Add("user.values.get", {.effect = Effect::kReads,
                                 .arguments = {"address", "name"},
                                 .handler = std::bind_front(&ValueCommands::Get, this)});
  table->Add("user.values.set", {.effect = Effect::kChanges,
                                 .arguments = {"address", "name", "if_revision", kBodyBytesArgument},
                                 .body_handler = std::bind_front(&ValueCommands::Set, this),
                                 .target = TargetFrom({"address", "name"})});
  table->Add("user.values.remove", {.effect = Effect::kChanges,
                                    .arguments = {"address", "name", "if_revision"},
                                    .handler = std::bind_front(&ValueCommands::Remove, this),
                                    .target = TargetFrom({"address", "name"})});
}

ValueCommands::Answer ValueCommands::List(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(std::string prefix, arguments.OptionalText("prefix", store::kValueNameBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string after, arguments.OptionalText("after", store::kValueNameBytesMax));
  ASSIGN_OR_CO_RETURN(const std::uint32_t limit, arguments.Count("limit", kValuesPerPageMax, kValuesPerPageMax));
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await users_->FindNamedAccount(arguments));
  ASSIGN_OR_CO_RETURN(const store::ValueListing listing, co_await mail_->ListValues(account.id, std::move(prefix)));
  boost::json::array rows;
  auto next = std::ranges::upper_bound(listing.values, after, {}, &store::AccountValue::name);
  for (; next != listing.values.end() && rows.size() < limit; ++next) rows.push_back(DescribeValue(*next));
  boost::json::object answer{{"revision", listing.revision}};
  if (next != listing.values.end()) answer["next"] = rows.back().at("name");
  answer["values"] = std::move(rows);
  co_return answer;
}

ValueCommands::Answer ValueCommands::Get(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string name, arguments.Text("name", store::kValueNameBytesMax));
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await users_->FindNamedAccount(arguments));
  ASSIGN_OR_CO_RETURN(const auto value, co_await mail_->GetValue(account.id, name));
  if (!value) {
    co_return base::Error(
        base::Errc::kNotFound,
        fmt::format("{0} has no value {1}; `posthorn user values {0}` lists all", account.address, name));
  }
  boost::json::object answer = DescribeValue(*value);
  if (!store::IsSecretName(name)) answer["base64"] = base::EncodeBase64(value->bytes);
  co_return answer;
}

ValueCommands::Answer ValueCommands::Set(Arguments arguments, RequestBody* body) {
  ASSIGN_OR_CO_RETURN(const std::uint64_t size,
                      NumberIn(arguments.members(), kBodyBytesArgument, kRequestBodyBytesMax));
  if (size > store::kValueBytesMax) {
    co_return base::Error(base::Errc::kLimit,
                          fmt::format("a value may have at most {} KiB", store::kValueBytesMax >> 10));
  }
  ASSIGN_OR_CO_RETURN(std::string bytes, co_await ReadFromBody(body, size));
  co_return co_await Change(std::move(arguments), std::move(bytes));
}

ValueCommands::Answer ValueCommands::Remove(Arguments arguments) {
  // Else a mistyped name would look like a success, and the value would stay.
  CO_RETURN_IF_ERROR(co_await Get(arguments));
  co_return co_await Change(std::move(arguments), std::nullopt);
}

ValueCommands::Answer ValueCommands::Change(Arguments arguments, std::optional<std::string> bytes) {
  ASSIGN_OR_CO_RETURN(const std::string name, arguments.Text("name", store::kValueNameBytesMax));
  std::vector<store::ValueChange> changes(1);
  changes.front() = {.name = name, .bytes = std::move(bytes)};
  if (arguments.members().contains("if_revision")) {
    ASSIGN_OR_CO_RETURN(changes.front().expected_revision, NumberIn(arguments.members(), "if_revision", INT64_MAX));
  }
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await users_->FindNamedAccount(arguments));
  ASSIGN_OR_CO_RETURN(const std::uint64_t revision, co_await mail_->ChangeValues(account.id, std::move(changes)));
  boost::json::object answer{{"address", JsonText(account.address)}, {"name", JsonText(name)}, {"revision", revision}};
  co_return answer;
}

}  // namespace admin
