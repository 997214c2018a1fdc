#include "jmap/submission/vacation.h"

#include <array>
#include <utility>

#include <fmt/format.h>

#include "base/text.h"
#include "jmap/api/collection.h"
#include "jmap/api/state_history.h"
#include "jmap/proto/patch.h"
#include "vobject/time/site_zone.h"

namespace jmap {
namespace {

using async::Task;
using std::chrono::sys_seconds;

constexpr std::string_view kVacationCapability = "urn:ietf:params:jmap:vacationresponse";
constexpr std::string_view kVacationType = "VacationResponse";
constexpr std::string_view kVacationId = "singleton";
constexpr std::array<std::string_view, 7> kVacationProperties{"id",      "isEnabled", "fromDate", "toDate",
                                                              "subject", "textBody",  "htmlBody"};
constexpr std::string_view kDefaultVacationText = "I am away, and will read your mail when I am back.";

struct VacationText {
  std::string_view property;
  std::string_view setting;
};
constexpr std::array<VacationText, 3> kVacationTexts{
    {{"subject", "subject"}, {"textBody", "text"}, {"htmlBody", "html"}}};

std::string VacationSetting(const json::object& settings, std::string_view name) {
  return ObjectReader(&settings).String(name).value_or("");
}

// How far the zone of the settings, or else that of the site, is east of UTC at about this time.
std::chrono::seconds VacationOffset(const json::object& settings, sys_seconds time, std::string_view time_zone) {
  const std::string zone = VacationSetting(settings, "zone");
  if (zone.empty()) return vobject::SiteOffsetAt(time, time_zone);
  const int digits = base::ParseNumber<int>(std::string_view(zone).substr(1)).value_or(0);
  return std::chrono::minutes((digits / 100 * 60) + (digits % 100)) * (zone.front() == '-' ? -1 : 1);
}

// The console gives whole days, and an exact time takes their place.
json::value VacationDate(const json::object& settings, std::string_view exact, std::string_view day, int days_later,
                         std::string_view time_zone) {
  if (const auto time = ParseUtcDate(VacationSetting(settings, exact))) return json::value(FormatUtcDate(*time));
  const std::optional<sys_seconds> midnight = ParseUtcDate(VacationSetting(settings, day) + "T00:00:00Z");
  if (!midnight) return nullptr;
  const sys_seconds local = *midnight + std::chrono::days(days_later);
  return json::value(FormatUtcDate(local - VacationOffset(settings, local, time_zone)));
}

void SetVacationDates(std::optional<sys_seconds> from, std::optional<sys_seconds> to, std::string_view time_zone,
                      json::object* settings) {
  const auto day_of = [settings, time_zone](sys_seconds time) {
    return FormatUtcDate(time + VacationOffset(*settings, time, time_zone))
        .substr(0, std::string_view("2027-01-31").size());
  };
  (*settings)["starts"] = from ? FormatUtcDate(*from) : "";
  (*settings)["ends"] = to ? FormatUtcDate(*to) : "";
  (*settings)["first_day"] = from ? day_of(*from) : "";
  (*settings)["last_day"] = to ? day_of(*to - std::chrono::seconds(1)) : "";
}

Task<Outcome<std::vector<json::object>>> ReadVacation(VacationSettings settings, Context* context,
                                                      const Account* /*account*/) {
  ASSIGN_OR_CO_RETURN(const json::object stored, co_await settings.read(context->user().account));
  const std::string time_zone = co_await settings.time_zone();
  co_return std::vector{VacationOf(stored, time_zone)};
}

// `expected` is the object that "ifInState" has named, or null. Returns what has changed beyond the patch.
Task<Outcome<json::object>> UpdateVacation(const VacationSettings* settings, Context* context,
                                           const json::object* patch, const json::object* expected) {
  const std::string time_zone = co_await settings->time_zone();
  Outcome<> patched;
  json::object asked;
  const auto edit = [&](json::object* stored) -> base::Result<> {
    const json::object before = VacationOf(*stored, time_zone);
    asked = ApplyPatches(before, *patch).value_or(before);
    patched = expected != nullptr && before != *expected ? Failure("stateMismatch")
                                                         : PatchVacation(*patch, time_zone, stored);
    if (patched) return {};
    return base::Error(base::Errc::kInvalid, "the patch is refused");
  };
  const base::Result<> changed = co_await settings->change(&context->login(), edit);
  CO_RETURN_IF_ERROR(patched);
  if (!changed && changed.error().code() == base::Errc::kExists)
    co_return Failure("forbidden", changed.error().message());
  if (!changed && changed.error().code() == base::Errc::kLimit)
    co_return Failure("tooLarge", changed.error().message());
  CO_RETURN_IF_ERROR(changed);
  ASSIGN_OR_CO_RETURN(const json::object stored, co_await settings->read(context->user().account));
  json::object differences = VacationOf(stored, time_zone);
  for (const std::string_view name : kVacationProperties) {
    if (differences[name] == asked[name]) differences.erase(name);
  }
  co_return differences;
}

Task<Reply> SetVacation(VacationSettings settings, Call* call) {
  ASSIGN_OR_CO_RETURN(const SetRequest request, ReadSet(call));
  ASSIGN_OR_CO_RETURN(const auto before, co_await ReadVacation(settings, call->context, call->account));
  std::string old_state = StateOf(DigestRecords(before));
  CO_RETURN_IF_ERROR(CheckState(request.if_in_state, old_state));
  SetResponse response(call);
  for (const auto& [creation_id, record] : request.create) response.NotCreated(creation_id, Failure("singleton"));
  for (const auto& [id, patch] : request.update) {
    Outcome<json::object> updated = Failure("notFound");
    if (id == kVacationId)
      updated = co_await UpdateVacation(&settings, call->context, patch, request.if_in_state ? before.data() : nullptr);
    if (!updated && updated.error().type() == "stateMismatch") co_return updated;
    updated ? response.Updated(id, *std::move(updated)) : response.NotUpdated(id, updated.error());
  }
  for (const std::string& id : request.destroy)
    response.NotDestroyed(id, Failure(id == kVacationId ? "singleton" : "notFound"));
  ASSIGN_OR_CO_RETURN(const auto after, co_await ReadVacation(settings, call->context, call->account));
  co_return std::move(response).Finish(std::move(old_state), StateOf(DigestRecords(after)));
}

std::optional<json::object> DescribeVacation(const Context& /*context*/, const Account& account) {
  return account.is_personal ? std::optional(json::object()) : std::nullopt;
}

}  // namespace

json::object VacationOf(const json::object& settings, std::string_view time_zone) {
  json::object vacation{{"id", kVacationId},
                        {"isEnabled", ObjectReader(&settings).Bool("enabled").value_or(false)},
                        {"fromDate", VacationDate(settings, "starts", "first_day", 0, time_zone)},
                        {"toDate", VacationDate(settings, "ends", "last_day", 1, time_zone)}};
  for (const auto& [property, setting] : kVacationTexts) {
    const std::string text = VacationSetting(settings, setting);
    vacation[property] = text.empty() ? json::value() : json::value(text);
  }
  return vacation;
}

Outcome<> PatchVacation(const json::object& patch, std::string_view time_zone, json::object* settings) {
  const json::object before = VacationOf(*settings, time_zone);
  ASSIGN_OR_RETURN(const json::object after, ApplyPatches(before, patch));
  ObjectReader record(&after);
  if (record.String("id") != kVacationId) record.Reject("id", "cannot be changed");
  record.Require("isEnabled");
  const bool is_enabled = record.Bool("isEnabled").value_or(false);
  const std::optional<sys_seconds> from = record.UtcDate("fromDate");
  const std::optional<sys_seconds> to = record.UtcDate("toDate");
  if (is_enabled && from && to && *to <= *from) record.Reject("toDate", "must be after fromDate");
  json::object changed = *settings;
  for (const auto& [property, setting] : kVacationTexts) changed[setting] = record.String(property).value_or("");
  RETURN_IF_ERROR(record.FinishRecord());
  changed["enabled"] = is_enabled;
  if (is_enabled && changed["text"] == "" && changed["html"] == "") changed["text"] = kDefaultVacationText;
  ObjectReader old(&before);
  if (from != old.UtcDate("fromDate") || to != old.UtcDate("toDate")) SetVacationDates(from, to, time_zone, &changed);
  *settings = std::move(changed);
  return {};
}

void AddVacationMethods(Api* api, const VacationSettings& settings) {
  api->Add(Capability{.uri = kVacationCapability, .describe_account = DescribeVacation});
  AddCollection(api, {.type = kVacationType,
                      .capability = kVacationCapability,
                      .properties = kVacationProperties,
                      .read = std::bind_front(ReadVacation, settings),
                      .has_changes = false});
  api->Add(Method{"VacationResponse/set", kVacationCapability, Method::Access::kWrites,
                  std::bind_front(SetVacation, settings)});
}

}  // namespace jmap
