#include "jmap/push/subscription_methods.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/base64_url.h"
#include "base/random.h"
#include "gateway/email_log.h"
#include "jmap/api/standard_methods.h"
#include "jmap/proto/patch.h"
#include "jmap/push/state_watch.h"

namespace jmap {
namespace {

using async::Task;
using base::Result;

constexpr std::string_view kVapidCapability = "urn:ietf:params:jmap:webpush-vapid";
constexpr std::chrono::days kSubscriptionLifetimeMax{7};
constexpr std::size_t kDeviceClientIdBytesMax = 255;
constexpr std::array<std::string_view, 7> kSubscriptionProperties = {"id",      "deviceClientId",   "url",  "keys",
                                                                     "expires", "verificationCode", "types"};

SubscriptionStore SubscriptionsOf(const Context& context) {
  return {context.client(), &context.clock(), context.user().account};
}

// Those that were created with the credentials of this request, and not before a restore.
Task<Result<PushSubscriptions>> ReadOwnSubscriptions(const Context* context) {
  const SubscriptionStore store = SubscriptionsOf(*context);
  ASSIGN_OR_CO_RETURN(PushSubscriptions stored, co_await store.Read());
  if (stored.list.empty()) co_return stored;
  const gateway::EmailLog log(context->client(), context->user().account);
  ASSIGN_OR_CO_RETURN(const std::uint64_t era, co_await log.Era());
  std::erase_if(stored.list, [&](const PushSubscription& one) {
    return one.era != era || one.credentials != context->login().credentials;
  });
  co_return stored;
}

std::string ExpiryText(base::WallTime expires) {
  return FormatUtcDate(std::chrono::floor<std::chrono::seconds>(expires));
}

// Without "url" and "keys", which are never returned. The code is the proof that the client gets the messages, so it is
// shown only once the client has given it.
json::object SubscriptionJson(const PushSubscription& subscription) {
  return {{"id", subscription.id},
          {"deviceClientId", subscription.device_client_id},
          {"verificationCode", subscription.is_verified ? json::value(subscription.verification_code) : nullptr},
          {"expires", ExpiryText(subscription.expires)},
          {"types", subscription.types ? json::value(ArrayOf(*subscription.types)) : nullptr}};
}

Task<Reply> GetSubscriptions(Call* call) {
  ASSIGN_OR_CO_RETURN(const GetRequest request, ReadGet(call, kSubscriptionProperties));
  if (request.properties && (request.Wants("url") || request.Wants("keys"))) {
    co_return Failure("forbidden", "The url and the keys of a subscription are never returned.");
  }
  ASSIGN_OR_CO_RETURN(PushSubscriptions own, co_await ReadOwnSubscriptions(call->context));
  std::vector<std::string> all;
  for (const PushSubscription& subscription : own.list) all.push_back(subscription.id);
  json::array list;
  std::vector<std::string> not_found;
  for (const std::string& id : request.ids.value_or(all)) {
    if (const PushSubscription* const found = own.Find(id)) {
      list.push_back(SelectProperties(SubscriptionJson(*found), request));
    } else {
      not_found.push_back(id);
    }
  }
  co_return json::object{{"list", std::move(list)}, {"notFound", ArrayOf(not_found)}};
}

// ---- /set ----

// Reads "expires" and "types", which a client may change.
void ReadSubscriptionSettings(const Context& context, ObjectReader* reader, PushSubscription* subscription) {
  const base::WallTime now = context.clock().WallNow();
  const auto latest = std::chrono::floor<std::chrono::seconds>(std::min<base::WallTime>(
      now + kSubscriptionLifetimeMax, context.login().expires.value_or(base::WallTime::max())));
  subscription->expires = std::min(reader->UtcDate("expires").value_or(latest), latest);
  if (subscription->expires <= now) reader->Reject("expires", "must lie in the future");
  subscription->types = reader->Strings("types");
  if (!IsValidFilter(subscription->types)) reader->Reject("types", "must be a short list of type names");
}

std::optional<PushKeys> ReadPushKeys(ObjectReader* reader) {
  const json::object* const object = reader->Object("keys");
  if (object == nullptr) return std::nullopt;
  ObjectReader members(object);
  PushKeys keys{.public_key = base::DecodeBase64Url(members.String("p256dh").value_or("")).value_or(""),
                .auth_secret = base::DecodeBase64Url(members.String("auth").value_or("")).value_or("")};
  if (!members.Finish() || !AreValidPushKeys(keys)) {
    reader->Reject("keys", "must have p256dh, an uncompressed point of P-256, and auth, 16 bytes, both in base64url");
  }
  return keys;
}

Outcome<PushSubscription> ReadNewSubscription(const Context& context, const json::object* object) {
  ObjectReader reader(object);
  PushSubscription subscription{.id = "P" + base::RandomHex(12),
                                .credentials = context.login().credentials,
                                .device_client_id = reader.String("deviceClientId").value_or(""),
                                .url = reader.String("url").value_or(""),
                                .keys = ReadPushKeys(&reader),
                                .verification_code = base::RandomHex(16)};
  if (subscription.device_client_id.empty() || subscription.device_client_id.size() > kDeviceClientIdBytesMax) {
    reader.Reject("deviceClientId", "must have 1 to 255 bytes");
  }
  if (!ParsePushUrl(subscription.url)) reader.Reject("url", "must be an https URL with a host name");
  if (reader.Value("verificationCode") != nullptr) reader.Reject("verificationCode", "must be null");
  ReadSubscriptionSettings(context, &reader, &subscription);
  RETURN_IF_ERROR(reader.FinishRecord());
  return subscription;
}

// RFC 8620 §8.6. It is counted before the DNS is asked, since that is a request to a stranger too.
Task<Outcome<>> CountCreation(const Context* context) {
  const SubscriptionStore store = SubscriptionsOf(*context);
  bool is_counted = false;
  CO_RETURN_IF_ERROR(co_await store.Update([&](PushSubscriptions& stored) {
    is_counted = stored.creations.size() < PushSubscriptions::kCreationsMax;
    if (is_counted) stored.creations.push_back(context->clock().WallNow());
    return Result<>();
  }));
  if (!is_counted) co_return Failure("rateLimit", "Too many push subscriptions were created within the last hour.");
  co_return Outcome<>();
}

Task<Outcome<json::object>> CreateSubscription(const WebPush* web_push, const Context* context,
                                               const json::object* object) {
  if (!web_push->is_on()) co_return Failure("forbidden", "The operator has turned Web Push off.");
  ASSIGN_OR_CO_RETURN(PushSubscription subscription, ReadNewSubscription(*context, object));
  // This refuses an administrator who has logged in as the user.
  CO_RETURN_IF_ERROR(co_await context->api().services().check_credentials(context->user(), subscription.credentials));
  CO_RETURN_IF_ERROR(co_await CountCreation(context));
  // The same answer for a private address and for none, or it would tell which names the local network has.
  if (!co_await web_push->client().IsReachable(ParsePushUrl(subscription.url).value().host)) {
    co_return InvalidProperties({"url"}, "The host of the url has no public address.");
  }
  const gateway::EmailLog log(context->client(), context->user().account);
  ASSIGN_OR_CO_RETURN(subscription.era, co_await log.Era());
  const SubscriptionStore store = SubscriptionsOf(*context);
  CO_RETURN_IF_ERROR(co_await store.Update([&subscription](PushSubscriptions& stored) -> Result<> {
    if (stored.list.size() >= PushSubscriptions::kCountMax) {
      return base::Error(base::Errc::kLimit, "the account has too many push subscriptions");
    }
    stored.list.push_back(subscription);
    return {};
  }));
  json::object created = SubscriptionJson(subscription);
  if (!object->contains("keys")) created["keys"] = nullptr;
  co_return created;
}

// The subscription after the patch. "url" and "keys" are refused whatever their value, or a guess could be checked.
Outcome<PushSubscription> PatchSubscription(const Context& context, PushSubscription subscription,
                                            const json::object& patch) {
  ASSIGN_OR_RETURN(const json::object patched, ApplyPatches(SubscriptionJson(subscription), patch));
  ObjectReader reader(&patched);
  if (reader.String("id") != subscription.id) reader.Reject("id", "cannot be changed");
  if (reader.String("deviceClientId") != subscription.device_client_id) {
    reader.Reject("deviceClientId", "cannot be changed");
  }
  for (const std::string_view name : {"url", "keys"}) {
    if (patch.contains(name)) reader.Reject(name, "cannot be changed");
  }
  const std::optional<std::string> code = reader.String("verificationCode");
  if (code ? *code != subscription.verification_code : subscription.is_verified) {
    reader.Reject("verificationCode", "is not the code that was sent");
  }
  subscription.is_verified = code.has_value();
  ReadSubscriptionSettings(context, &reader, &subscription);
  RETURN_IF_ERROR(reader.FinishRecord());
  return subscription;
}

// Returns what has changed beyond the patch.
Task<Outcome<json::object>> UpdateSubscription(const Context* context, PushSubscription before,
                                               const json::object* patch) {
  ASSIGN_OR_CO_RETURN(PushSubscription after, PatchSubscription(*context, before, *patch));
  const bool becomes_verified = after.is_verified && !before.is_verified;
  KnownStates known;
  if (becomes_verified) known.Learn(co_await ReadStates(&context->api(), &context->login(), &after.types));
  const SubscriptionStore store = SubscriptionsOf(*context);
  // Only what the patch changes is written, because another request may have changed the rest meanwhile.
  CO_RETURN_IF_ERROR(co_await store.Update([&](PushSubscriptions& stored) -> Result<> {
    PushSubscription* const current = stored.Find(before.id);
    if (current == nullptr) return base::Error(base::Errc::kNotFound, "the push subscription is gone");
    if (after.expires != before.expires) current->expires = after.expires;
    if (after.types != before.types) current->types = after.types;
    if (becomes_verified && !std::exchange(current->is_verified, true)) current->push_state = known.push_state();
    return {};
  }));
  const std::string expires = ExpiryText(after.expires);
  const bool is_as_asked =
      patch->contains("expires") ? patch->at("expires") == expires.c_str() : after.expires == before.expires;
  co_return is_as_asked ? json::object() : json::object{{"expires", expires}};
}

// Errors: kNotFound, also for a subscription of other credentials.
Task<Result<PushSubscription>> FindOwnSubscription(const Context* context, std::string id) {
  ASSIGN_OR_CO_RETURN(PushSubscriptions own, co_await ReadOwnSubscriptions(context));
  PushSubscription* const found = own.Find(context->ResolveId(id).value_or(""));
  if (found == nullptr) co_return base::Error(base::Errc::kNotFound, "there is no such push subscription");
  co_return std::move(*found);
}

Task<Outcome<json::object>> FindAndUpdateSubscription(const Context* context, SetRequest::Entry update) {
  ASSIGN_OR_CO_RETURN(PushSubscription before, co_await FindOwnSubscription(context, update.id));
  co_return co_await UpdateSubscription(context, std::move(before), update.object);
}

Task<Outcome<>> DestroySubscription(const Context* context, std::string id) {
  ASSIGN_OR_CO_RETURN(const PushSubscription found, co_await FindOwnSubscription(context, std::move(id)));
  const SubscriptionStore store = SubscriptionsOf(*context);
  CO_RETURN_IF_ERROR(co_await store.Update([&found](PushSubscriptions& stored) {
    stored.Remove(found.id);
    return Result<>();
  }));
  co_return Outcome<>();
}

Task<Reply> SetSubscriptions(const WebPush* web_push, Call* call) {
  ASSIGN_OR_CO_RETURN(const SetRequest request, ReadSet(call));
  if (request.if_in_state) co_return InvalidArguments("Push subscriptions have no state.");
  SetResponse response(call);
  for (const SetRequest::Entry& entry : request.create) {
    Outcome<json::object> created = co_await CreateSubscription(web_push, call->context, entry.object);
    created ? response.Created(entry.id, *std::move(created)) : response.NotCreated(entry.id, created.error());
  }
  for (const SetRequest::Entry& entry : request.update) {
    Outcome<json::object> updated = co_await FindAndUpdateSubscription(call->context, entry);
    updated ? response.Updated(entry.id, *std::move(updated)) : response.NotUpdated(entry.id, updated.error());
  }
  for (const std::string& id : request.destroy) {
    const Outcome<> destroyed = co_await DestroySubscription(call->context, id);
    destroyed ? response.Destroyed(id) : response.NotDestroyed(id, destroyed.error());
  }
  co_return std::move(response).Finish(std::nullopt, "");
}

// If the key cannot be stored, as on a full volume, the rest of the session is still of use.
Task<bool> OffersVapid(const WebPush* web_push) {
  if (!web_push->is_on()) co_return false;
  base::Ignore(co_await web_push->vapid().EnsureKey());
  co_return web_push->vapid().PublicKey().has_value();
}

json::object DescribeVapid(const WebPush* web_push, const Context& /*context*/) {
  return {{"applicationServerKey", web_push->vapid().PublicKey().value_or("")}};
}

}  // namespace

void AddPushSubscriptions(Api* api, const WebPush* web_push) {
  api->Add(Method{"PushSubscription/get", kCoreCapability, Method::Access::kNoAccount, GetSubscriptions});
  api->Add(Method{"PushSubscription/set", kCoreCapability, Method::Access::kNoAccount,
                  std::bind_front(SetSubscriptions, web_push)});
  api->Add(Capability{.uri = kVapidCapability,
                      .describe = std::bind_front(DescribeVapid, web_push),
                      .is_offered = std::bind_front(OffersVapid, web_push)});
}

}  // namespace jmap
