// The values of an account (store/account_value.h). No result and no log line has the bytes of a secret one.
#include <algorithm>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/commands.h"
#include "admin/control/json_values.h"
#include "admin/operations/mail.h"
#include "base/base64.h"

namespace admin {
namespace {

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

// Without bytes it removes the value.
Answer ChangeValue(const NodeParts* parts, op::ValueChange request, std::optional<std::string> bytes) {
  std::vector<store::ValueChange> changes(1);
  changes.front() = {.name = request.name, .bytes = std::move(bytes), .expected_revision = request.if_revision};
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const std::uint64_t revision, co_await parts->mail->ChangeValues(account.id, std::move(changes)));
  boost::json::object answer{
      {"address", JsonText(account.address)}, {"name", JsonText(request.name)}, {"revision", revision}};
  co_return answer;
}

Answer ListValues(const NodeParts* parts, op::UserValues request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const store::ValueListing listing, co_await parts->mail->ListValues(account.id, request.prefix));
  boost::json::array rows;
  auto next = std::ranges::upper_bound(listing.values, request.after, {}, &store::AccountValue::name);
  for (; next != listing.values.end() && rows.size() < request.limit; ++next) rows.push_back(DescribeValue(*next));
  boost::json::object answer{{"revision", listing.revision}};
  if (next != listing.values.end()) answer["next"] = rows.back().at("name");
  answer["values"] = std::move(rows);
  co_return answer;
}

Answer GetValue(const NodeParts* parts, op::OfValue request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const auto value, co_await parts->mail->GetValue(account.id, request.name));
  if (!value) {
    co_return base::Error(
        base::Errc::kNotFound,
        fmt::format("{0} has no value {1}; `posthorn user values {0}` lists all", account.address, request.name));
  }
  boost::json::object answer = DescribeValue(*value);
  if (!store::IsSecretName(request.name)) answer["base64"] = base::EncodeBase64(value->bytes);
  co_return answer;
}

Answer SetValue(const NodeParts* parts, op::UserValuesSet request) {
  if (request.body_bytes > store::kValueBytesMax) {
    co_return base::Error(base::Errc::kLimit,
                          fmt::format("a value may have at most {} KiB", store::kValueBytesMax >> 10));
  }
  ASSIGN_OR_CO_RETURN(std::string bytes, co_await ReadFromBody(request.given().body(), request.body_bytes));
  co_return co_await ChangeValue(parts, request, std::move(bytes));
}

Answer RemoveValue(const NodeParts* parts, op::UserValuesRemove request) {
  // Else a mistyped name would look like a success, and the value would stay.
  CO_RETURN_IF_ERROR(co_await GetValue(parts, request));
  co_return co_await ChangeValue(parts, request, std::nullopt);
}

}  // namespace

void AddValueCommands(const NodeParts* parts, CommandTable* table) {
  table->Add<op::UserValues>(ListValues, parts);
  table->Add<op::UserValuesGet>(GetValue, parts);
  table->Add<op::UserValuesSet>(SetValue, parts);
  table->Add<op::UserValuesRemove>(RemoveValue, parts);
}

}  // namespace admin
