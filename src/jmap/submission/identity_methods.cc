// Identity/get, /changes and /set. RFC 8621 §6
#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "base/random.h"
#include "base/record.h"
#include "jmap/api/collection.h"
#include "jmap/proto/patch.h"
#include "jmap/submission/guarded_writes.h"
#include "jmap/submission/identities.h"

namespace jmap {
namespace {

using async::Task;

// This property is our own, and only identities with a managed signature have it.
constexpr std::string_view kIsManaged = "isSignatureManaged";
constexpr std::array<std::string_view, 9> kIdentityProperties{
    "id", "name", "email", "replyTo", "bcc", "textSignature", "htmlSignature", "mayDelete", kIsManaged};
constexpr std::size_t kIdentityNameBytesMax = 500;
constexpr std::size_t kIdentityAddressesMax = 20;
constexpr std::size_t kIdentityBytesMax = 100'000;
constexpr std::size_t kStoredIdentitiesMax = 200;
constexpr std::size_t kStoredIdentitiesBytesMax = 512u << 10;

json::value JsonOfIdentityAddresses(const StoredIdentity::Addresses& addresses) {
  if (!addresses) return nullptr;
  json::array list;
  for (const auto& [name, email] : *addresses)
    list.push_back(json::object{{"name", name ? json::value(*name) : json::value()}, {"email", email}});
  return list;
}

json::object JsonOfIdentity(const Identity& identity) {
  const StoredIdentity& stored = identity.stored;
  json::object record{{"id", identity.id},
                      {"name", stored.name},
                      {"email", identity.email},
                      {"replyTo", JsonOfIdentityAddresses(stored.reply_to)},
                      {"bcc", JsonOfIdentityAddresses(stored.bcc)},
                      {"textSignature", stored.text_signature},
                      {"htmlSignature", stored.html_signature},
                      {"mayDelete", identity.may_delete()}};
  if (identity.managed_signature.empty()) return record;
  record["textSignature"] = identity.managed_signature.text;
  record["htmlSignature"] = identity.managed_signature.html;
  record[kIsManaged] = true;
  return record;
}

std::vector<json::object> JsonOfIdentities(const std::vector<Identity>& identities) {
  std::vector<json::object> records;
  records.reserve(identities.size());
  for (const Identity& identity : identities) records.push_back(JsonOfIdentity(identity));
  return records;
}

Task<Outcome<std::vector<json::object>>> ReadIdentities(const SendingWorld* world, Context* context,
                                                        const Account* account) {
  ASSIGN_OR_CO_RETURN(const std::vector<Identity> identities, co_await ListIdentities(world, context, account));
  co_return JsonOfIdentities(identities);
}

StoredIdentity::Addresses ReadIdentityAddresses(ObjectReader* record, std::string_view name) {
  const json::array* const list = record->Array(name);
  if (list == nullptr) return std::nullopt;
  StoredIdentity::Addresses addresses(std::in_place);
  for (const json::value& element : *list) {
    if (!element.is_object()) break;
    ObjectReader address(&element.get_object());
    std::pair read(address.String("name"), address.String("email").value_or(""));
    if (!address.Finish() || !mail::Address::Parse(read.second, {.utf8 = true, .underscores = true})) break;
    addresses->push_back(std::move(read));
  }
  if (addresses->size() != list->size() || list->size() > kIdentityAddressesMax)
    record->Reject(name, fmt::format("must be a list of at most {} valid addresses", kIdentityAddressesMax));
  return addresses;
}

// The user's own signature is kept beneath a managed one, and returns when the policy ends.
void ReadIdentitySignature(ObjectReader* record, Identity* identity) {
  mail::Footer given{record->String("textSignature").value_or(""), record->String("htmlSignature").value_or("")};
  const mail::Footer& managed = identity->managed_signature;
  if (record->Bool(kIsManaged).value_or(false) == managed.empty()) record->Reject(kIsManaged, "is set by the server");
  if (managed.empty()) {
    identity->stored.text_signature = std::move(given.text);
    identity->stored.html_signature = std::move(given.html);
  } else if (given != managed) {
    record->Reject(given.text != managed.text ? "textSignature" : "htmlSignature", "is managed by the administrator");
  }
}

// Reads what can be set into `identity`. The other properties may only be given as they are.
Outcome<> ReadIdentitySettings(const json::object& given, Identity* identity) {
  ObjectReader record(&given);
  StoredIdentity& stored = identity->stored;
  stored.name = record.String("name").value_or("");
  if (stored.name.size() > kIdentityNameBytesMax) record.Reject("name", "is too long");
  stored.reply_to = ReadIdentityAddresses(&record, "replyTo");
  stored.bcc = ReadIdentityAddresses(&record, "bcc");
  ReadIdentitySignature(&record, identity);
  if (record.String("email") != identity->email) record.Reject("email", "is required, and cannot be changed");
  const bool is_new = identity->id.empty();
  if (record.String("id") != (is_new ? std::nullopt : std::optional(identity->id)))
    record.Reject("id", "is set by the server");
  if (record.Bool("mayDelete") != (is_new ? std::nullopt : std::optional(identity->may_delete())))
    record.Reject("mayDelete", "is set by the server");
  return record.FinishRecord();
}

class IdentitySet {
 public:
  IdentitySet(const SendingWorld* world, Call* call)
      : world_(world), call_(call), user_(call->context->user()), writes_(world->mail, user_.account, "Identity") {}

  Task<Reply> Run() {
    ASSIGN_OR_CO_RETURN(const SetRequest request, ReadSet(call_));
    if (request.if_in_state) CO_RETURN_IF_ERROR(co_await writes_.Arm());
    ASSIGN_OR_CO_RETURN(std::string old_state, co_await ReadState());
    CO_RETURN_IF_ERROR(CheckState(request.if_in_state, old_state));
    SetResponse response(call_);
    for (const auto& [creation_id, record] : request.create) {
      Outcome<json::object> created = co_await Create(record);
      created ? response.Created(creation_id, *std::move(created)) : response.NotCreated(creation_id, created.error());
    }
    for (const auto& [id, patch] : request.update) {
      const Outcome<> updated = co_await Update(id, patch);
      updated ? response.Updated(id) : response.NotUpdated(id, updated.error());
    }
    for (const std::string& id : request.destroy) {
      const Outcome<> destroyed = co_await Destroy(id);
      destroyed ? response.Destroyed(id) : response.NotDestroyed(id, destroyed.error());
    }
    if (writes_.is_overtaken()) co_return Failure("stateMismatch");
    ASSIGN_OR_CO_RETURN(const std::string new_state, co_await ReadState());
    co_return std::move(response).Finish(std::move(old_state), new_state);
  }

 private:
  Task<Outcome<std::string>> ReadState() {
    ASSIGN_OR_CO_RETURN(identities_, co_await ListIdentities(world_, call_->context, call_->account));
    const std::vector<json::object> records = JsonOfIdentities(identities_);
    co_return co_await PublishState(call_, "Identity", &records);
  }

  Outcome<Identity*> Find(const std::string& id) {
    const auto found = std::ranges::find(identities_, call_->context->ResolveId(id).value_or(""), &Identity::id);
    if (found == identities_.end()) return Failure("notFound");
    return &*found;
  }

  Task<Outcome<json::object>> Create(const json::object* record) {
    const std::string email = ObjectReader(record).String("email").value_or("");
    Identity identity{"", email, "", {.email = email, .shared_account = SharedIdOf(*call_->account)}};
    CO_RETURN_IF_ERROR(ReadIdentitySettings(*record, &identity));
    if (!mail::Address::Parse(email, {.utf8 = true, .underscores = true}))
      co_return InvalidProperties({"email"}, "it is not a mail address");
    if (const auto refusal = co_await world_->CheckRight(user_.address, email))
      co_return Failure(IsPermanent(*refusal) ? "forbiddenFrom" : "serverUnavailable", refusal->text);
    identity.id = identity.key = 'I' + base::RandomHex(8);
    ASSIGN_OR_CO_RETURN(identity.managed_signature, co_await FindManagedSignature(world_, user_.address, email));
    CO_RETURN_IF_ERROR(co_await Store({}, &identity));
    identities_.push_back(identity);
    json::object created = JsonOfIdentity(identity);
    // RFC 8620 §5.3: the client learns of a signature that has replaced its own.
    for (const auto& given : *record) {
      if (identity.managed_signature.empty() || !given.key().ends_with("Signature")) created.erase(given.key());
    }
    co_return created;
  }

  Task<Outcome<>> Update(std::string id, const json::object* patch) {
    for (int attempt = 1;; ++attempt) {
      ASSIGN_OR_CO_RETURN(Identity* const identity, Find(id));
      ASSIGN_OR_CO_RETURN(const json::object patched, ApplyPatches(JsonOfIdentity(*identity), *patch));
      Identity changed = *identity;
      CO_RETURN_IF_ERROR(ReadIdentitySettings(patched, &changed));
      if (changed.stored == identity->stored) co_return Outcome<>();
      const Outcome<> stored = co_await Store(identity->stored, &changed);
      if (stored) *identity = std::move(changed);
      const bool is_conflict =
          !stored && stored.error().cause() && stored.error().cause()->code() == base::Errc::kExists;
      if (!is_conflict) co_return stored;
      if (attempt == 3) co_return Failure("serverUnavailable", "another client keeps changing the identity");
      ASSIGN_OR_CO_RETURN(identities_, co_await ListIdentities(world_, call_->context, call_->account));
    }
  }

  Task<Outcome<>> Destroy(std::string id) {
    ASSIGN_OR_CO_RETURN(const Identity* const identity, Find(id));
    if (!identity->may_delete())
      co_return Failure("forbidden", "it exists for as long as you may send with its address");
    std::vector<store::ValueChange> removal{{.name = std::string(StoredIdentity::kName) + identity->key}};
    CO_RETURN_IF_ERROR(co_await WriteGuarded(identity->stored, {}, std::move(removal)));
    co_return Outcome<>();
  }

  Task<Outcome<>> Store(StoredIdentity before, Identity* identity) {
    std::vector<store::ValueChange> changes{{.name = std::string(StoredIdentity::kName) + identity->key,
                                             .bytes = base::EncodeRecord(identity->stored),
                                             .expected_revision = identity->revision}};
    std::size_t bytes = changes.front().bytes->size();
    if (bytes > kIdentityBytesMax)
      co_return Failure("tooLarge", fmt::format("an identity may have {} bytes", kIdentityBytesMax));
    ASSIGN_OR_CO_RETURN(auto others,
                        co_await world_->mail->ListValues(user_.account, std::string(StoredIdentity::kName)));
    std::erase_if(others.values, [&changes](const auto& value) { return value.name == changes.front().name; });
    for (const store::AccountValue& value : others.values) bytes += value.bytes.size();
    if (others.values.size() >= kStoredIdentitiesMax || bytes > kStoredIdentitiesBytesMax)
      co_return Failure("overQuota", "the account has too many identities, or their signatures are too long");
    ASSIGN_OR_CO_RETURN(identity->revision,
                        co_await WriteGuarded(std::move(before), identity->stored, std::move(changes)));
    co_return Outcome<>();
  }

  // Returns the new revision.
  Task<base::Result<std::uint64_t>> WriteGuarded(StoredIdentity before, StoredIdentity after,
                                                 std::vector<store::ValueChange> changes) {
    std::uint64_t revision = 0;
    accounts::IdentityChange change{std::move(before), std::move(after), [&] { return Write(changes, &revision); }};
    CO_RETURN_IF_ERROR(
        co_await world_->guard_identity(user_.account, call_->context->login().peer.ip, std::move(change)));
    co_return revision;
  }

  Task<base::Result<>> Write(std::vector<store::ValueChange> changes, std::uint64_t* revision) {
    ASSIGN_OR_CO_RETURN(*revision, co_await writes_.Write(std::move(changes)));
    co_return base::Result<>();
  }

  const SendingWorld* const world_;
  Call* const call_;
  const mailboxes::Actor user_;
  GuardedWrites writes_;
  std::vector<Identity> identities_;
};

Task<Reply> SetIdentities(const SendingWorld* world, Call* call) {
  IdentitySet set(world, call);
  co_return co_await set.Run();
}

}  // namespace

void AddIdentityMethods(Api* api, const SendingWorld* world) {
  AddCollection(api, {.type = "Identity",
                      .capability = kSubmissionCapability,
                      .properties = kIdentityProperties,
                      .read = std::bind_front(ReadIdentities, world)});
  api->Add(
      Method{"Identity/set", kSubmissionCapability, Method::Access::kWrites, std::bind_front(SetIdentities, world)});
}

}  // namespace jmap
