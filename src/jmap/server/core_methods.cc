#include "jmap/server/core_methods.h"

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jmap/api/collection.h"
#include "jmap/proto/query.h"

namespace jmap {
namespace {

constexpr std::string_view kQuotaCapability = "urn:ietf:params:jmap:quota";
constexpr std::array<std::string_view, 10> kQuotaProperties{
    "id", "resourceType", "used", "hardLimit", "scope", "name", "types", "warnLimit", "softLimit", "description"};

json::object DescribeCore(const Context& context) {
  const Limits& limits = context.limits();
  return {{"maxSizeUpload", limits.upload_bytes_max},   {"maxConcurrentUpload", limits.concurrent_uploads_max},
          {"maxSizeRequest", limits.request_bytes_max}, {"maxConcurrentRequests", limits.concurrent_requests_max},
          {"maxCallsInRequest", limits.calls_max},      {"maxObjectsInGet", limits.get_objects_max},
          {"maxObjectsInSet", limits.set_objects_max},  {"collationAlgorithms", CollationNames()}};
}

async::Task<Reply> Echo(Call* call) {
  co_return call->arguments.object();
}

// `warn_percent` is 0 if the user is not warned.
json::object QuotaRecord(const Account& account, std::string_view resource, std::uint64_t used, std::uint64_t limit,
                         std::uint64_t warn_percent) {
  limit = std::min<std::uint64_t>(limit, kIntMax);
  return {{"id", resource},
          {"resourceType", resource},
          {"used", used},
          {"hardLimit", limit},
          {"scope", "account"},
          {"name", account.address},
          {"types", json::array(1, "Email")},
          {"warnLimit", warn_percent == 0 ? json::value() : json::value(limit * warn_percent / 100)},
          {"softLimit", nullptr},
          {"description", nullptr}};
}

async::Task<Outcome<std::vector<json::object>>> ReadQuotas(Context* context, const Account* account) {
  std::vector<json::object> records;
  // Despite RFC 9425 §4.1, a quota is shown without the mail capability too, because Bulwark asks so.
  ASSIGN_OR_CO_RETURN(const mailboxes::Quota quota, co_await context->mailboxes().ReadQuota());
  const std::uint64_t percent = context->client()->quota_rule().warn_at.front();
  if (quota.limits.bytes != 0)
    records.push_back(QuotaRecord(*account, "octets", quota.usage.bytes, quota.limits.bytes, percent));
  if (quota.limits.mails != 0)
    records.push_back(QuotaRecord(*account, "count", quota.usage.mails, quota.limits.mails, percent));
  co_return records;
}

// RFC 9425 §4.4.
Outcome<bool> MatchesQuota(const Context& /*context*/, const json::object& condition, const json::object& record) {
  ObjectReader reader(&condition);
  const std::optional<std::string> name = reader.String("name");
  const std::optional<std::string> scope = reader.String("scope");
  const std::optional<std::string> resource = reader.String("resourceType");
  const std::optional<std::string> type = reader.String("type");
  RETURN_IF_ERROR(reader.Finish());
  if (record.empty()) return false;
  const auto key = [](std::string_view text) { return CollationKey(Collation::kUnicodeCasemap, text); };
  return (!name || key(record.at("name").get_string()).contains(key(*name))) && (!scope || scope == "account") &&
         (!resource || record.at("resourceType").get_string() == *resource) && (!type || type == "Email");
}

}  // namespace

void AddCoreMethods(Api* api) {
  api->Add(Capability{kCoreCapability, DescribeCore,
                      [](const Context&, const Account&) { return std::optional(json::object()); }});
  api->Add(Method{"Core/echo", kCoreCapability, Method::Access::kNoAccount, Echo});
}

void AddQuotaMethods(Api* api) {
  // As in IMAP, the quota of another account is not the user's business.
  api->Add(Capability{kQuotaCapability, nullptr, [](const Context&, const Account& account) {
                        return account.is_personal ? std::optional(json::object()) : std::nullopt;
                      }});
  AddCollection(api, {.type = "Quota",
                      .capability = kQuotaCapability,
                      .properties = kQuotaProperties,
                      .read = ReadQuotas,
                      .more_in_changes = {{"updatedProperties", nullptr}},
                      .matches = MatchesQuota,
                      .sorts = {{"name", "name"}, {"used", "used"}}});
}

}  // namespace jmap
