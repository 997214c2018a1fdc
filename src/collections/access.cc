#include "collections/access.h"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "base/text.h"
#include "collections/damage.h"
#include "gateway/account_records.h"
#include "gateway/sharing.h"
#include "mail/address/removed_address.h"

namespace collections {
namespace {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

constexpr char kOwnerSeparator = '~';

// Nothing: it is the name of an own collection.
std::optional<store::AccountId> OwnerInName(std::string_view name) {
  if (!name.contains(kOwnerSeparator)) return std::nullopt;
  return base::ParseNumber<std::uint64_t>(name.substr(0, name.find(kOwnerSeparator))).transform([](std::uint64_t id) {
    return store::AccountId(id);
  });
}

// It does not tell whether there is such an account, or such a collection.
Error NotInHome() {
  return {Errc::kNotFound, "there is no such calendar or address book"};
}

std::string SettingsKeyOf(const View& view) {
  return RecordKeyOf({view.collection.key.kind, view.name});
}

// The owner's other properties, such as default alarms, are not the reader's. Nor do its events make the reader busy.
void ApplySettings(const ReaderSettings& settings, View* view) {
  Properties& shown = view->properties = view->collection.properties;
  shown.display_name =
      shown.display_name.empty() ? view->owner : fmt::format("{} ({})", shown.display_name, view->owner);
  if (!settings.display_name.empty()) shown.display_name = settings.display_name;
  if (!settings.color.empty()) shown.color = settings.color;
  shown.others = settings.others;
  shown.is_transparent = true;
  view->is_hidden = settings.is_hidden;
}

// What the reader has not changed goes on following the owner.
Result<> TakeChanges(const Properties& before, Properties after, ReaderSettings* settings) {
  if (after.display_name != before.display_name)
    settings->display_name = std::exchange(after.display_name, before.display_name);
  if (after.color != before.color) settings->color = std::exchange(after.color, before.color);
  settings->others = std::exchange(after.others, before.others);
  if (after != before) return Error(Errc::kDenied, "only the owner can change this property");
  if (base::EncodeRecord(*settings).size() > kPropertiesBytesMax)
    return Error(Errc::kLimit, "the properties are too large");
  return {};
}

// `edit` may run more than once.
Task<Result<>> EditSettings(gateway::Client* client, store::AccountId reader, std::string key,
                            std::function<Result<>(ReaderSettings*)> edit) {
  return gateway::UpdateRecord<ReaderSettings>(
      client, reader, std::move(key), [edit = std::move(edit)](std::optional<ReaderSettings>& stored) {
        ReaderSettings settings = stored.value_or(ReaderSettings());
        Result<> edited = edit(&settings);
        stored = settings == ReaderSettings() ? std::nullopt : std::optional(std::move(settings));
        return edited;
      });
}

// Its `is_team` says whether the members get a level on the collections.
Task<Result<store::AccessList>> ReadGrants(gateway::Client* client, store::AccountId owner) {
  ASSIGN_OR_CO_RETURN(store::AccessList list, co_await gateway::ReadAccessList(client, owner));
  if (!list.is_team) co_return list;
  ASSIGN_OR_CO_RETURN(const auto was_personal, co_await gateway::ReadRecord<WasPersonal>(client, owner));
  list.is_team = !was_personal;
  co_return list;
}

Result<> CheckMayShare(const View& view) {
  if (view.level >= Level::kAdminister) return {};
  return Error(Errc::kDenied, "only its owner and its administrators can see or change who has it");
}

// Not AccessList::Set() for Level::kNone, which would leave an exception to the user's rights on mail.
Task<Result<>> StoreGrant(gateway::Client* client, store::AccountId owner, store::Grant grant) {
  return gateway::UpdateRecord<store::AccessList>(
      client, owner, {}, [grant = std::move(grant)](std::optional<store::AccessList>& list) {
        if (!list) list.emplace();
        if (grant.rights != 0) return list->Set(grant);
        std::erase_if(list->grants, [&grant](const store::Grant& old) {
          return old.user == grant.user && old.uid_validity == grant.uid_validity;
        });
        return Result<>();
      });
}

}  // namespace

Task<Result<std::vector<View>>> Access::List() const {
  gateway::Client* const client = collections_->client();
  ASSIGN_OR_CO_RETURN(std::vector<Collection> own, co_await collections_->ListWithDefaults(user_.account));
  std::vector<View> views;
  for (Collection& collection : own) views.push_back(ViewOfOwn(std::move(collection)));
  ASSIGN_OR_CO_RETURN(const std::vector<store::Account> owners,
                      co_await gateway::ListSharingAccounts(client, user_.account));
  if (owners.empty()) co_return views;
  ASSIGN_OR_CO_RETURN(auto settings, co_await gateway::ListRecords<ReaderSettings>(client, user_.account));
  for (const store::Account& owner : owners) {
    ASSIGN_OR_CO_RETURN(std::vector<View> shared, co_await ListOf(owner));
    for (View& view : shared) {
      ApplySettings(settings[SettingsKeyOf(view)], &view);
      if (view.level >= Level::kRead) views.push_back(std::move(view));
    }
  }
  co_return views;
}

Task<Result<View>> Access::Find(Key key) const {
  gateway::Client* const client = collections_->client();
  const std::optional<store::AccountId> owner_id = OwnerInName(key.name);
  if (!owner_id) {
    ASSIGN_OR_CO_RETURN(Collection own, co_await collections_->Find(user_.account, std::move(key)));
    co_return ViewOfOwn(std::move(own));
  }
  if (*owner_id == user_.account || !client->IsMailboxPartition(store::PartitionOf(*owner_id))) co_return NotInHome();
  const Result<store::Account> owner = co_await client->FindAccount(*owner_id);
  if (!owner) co_return owner.error().code() == Errc::kNotFound ? NotInHome() : Error(owner.error());
  ASSIGN_OR_CO_RETURN(std::vector<View> shared, co_await ListOf(*owner));
  for (View& view : shared) {
    if (view.name != key.name || view.collection.key.kind != key.kind || view.level < Level::kRead) continue;
    ASSIGN_OR_CO_RETURN(const auto settings,
                        co_await gateway::ReadRecord<ReaderSettings>(client, user_.account, SettingsKeyOf(view)));
    ApplySettings(settings.value_or(ReaderSettings()), &view);
    co_return std::move(view);
  }
  co_return NotInHome();
}

Task<Result<View>> Access::Create(Key key, Properties properties) const {
  if (OwnerInName(key.name))
    co_return Error(Errc::kInvalid, "a name that begins with a number and a tilde is reserved for what others share");
  ASSIGN_OR_CO_RETURN(Collection created,
                      co_await collections_->Create(user_.account, std::move(key), std::move(properties)));
  co_return ViewOfOwn(std::move(created));
}

Task<Result<>> Access::EditProperties(View view, std::function<Result<>(Properties&)> edit) const {
  if (view.is_own()) co_return co_await collections_->EditProperties(std::move(view.collection), std::move(edit));
  co_return co_await EditSettings(collections_->client(), user_.account, SettingsKeyOf(view),
                                  [&](ReaderSettings* settings) -> Result<> {
                                    ApplySettings(*settings, &view);
                                    Properties edited = view.properties;
                                    RETURN_IF_ERROR(edit(edited));
                                    return TakeChanges(view.properties, std::move(edited), settings);
                                  });
}

Task<Result<>> Access::Remove(View view) const {
  if (!view.is_own()) co_return co_await SetIsHidden(std::move(view), true);
  ASSIGN_OR_CO_RETURN(const std::vector<store::Grant> grants, co_await ListGrants(view));
  CO_RETURN_IF_ERROR(co_await collections_->Remove(view.collection));
  // A grant that is left behind does no harm, since no other mailbox gets this UIDVALIDITY.
  for (const store::Grant& grant : grants) base::Ignore(co_await Share(view, grant.user, Level::kNone));
  co_return Result<>();
}

Task<Result<>> Access::SetIsHidden(View view, bool is_hidden) const {
  if (view.is_own()) co_return Error(Errc::kInvalid, "only what others share can be hidden");
  co_return co_await EditSettings(collections_->client(), user_.account, SettingsKeyOf(view),
                                  [is_hidden](ReaderSettings* settings) {
                                    settings->is_hidden = is_hidden;
                                    return Result<>();
                                  });
}

Task<Result<std::vector<Content>>> Access::Read(const View* view, IndexPtr index,
                                                std::vector<ObjectPtr> objects) const {
  ASSIGN_OR_CO_RETURN(std::vector<Content> contents,
                      co_await ReadDespiteDamage(collections_, std::move(index), std::move(objects)));
  for (Content& content : contents) {
    if (content.object == nullptr || IsDamaged(content)) continue;
    ASSIGN_OR_CO_RETURN(content.bytes, view->Show(*content.object, std::move(content.bytes)));
  }
  co_return contents;
}

Task<Result<std::vector<Collection>>> Access::ListBusyCalendars(store::Account owner, bool sees_as_colleague) const {
  std::vector<Collection> known;
  if (owner.id == user_.account || sees_as_colleague) {
    ASSIGN_OR_CO_RETURN(known, co_await collections_->List(owner.id));
  } else {
    ASSIGN_OR_CO_RETURN(std::vector<View> shared, co_await ListOf(std::move(owner)));
    for (View& view : shared) {
      if (view.collection.key.kind == Kind::kCalendar) known.push_back(std::move(view.collection));
    }
    if (known.empty()) co_return Error(Errc::kDenied, "you may not see when this person is busy");
  }
  std::erase_if(known,
                [](const Collection& one) { return one.key.kind != Kind::kCalendar || one.properties.is_transparent; });
  co_return known;
}

Task<Result<std::vector<store::Grant>>> Access::ListGrants(View view) const {
  CO_RETURN_IF_ERROR(CheckMayShare(view));
  ASSIGN_OR_CO_RETURN(store::AccessList list,
                      co_await gateway::ReadAccessList(collections_->client(), view.collection.account));
  std::erase_if(list.grants, [&view](const store::Grant& grant) {
    return grant.uid_validity != view.collection.mailbox.uid_validity;
  });
  co_return std::move(list.grants);
}

Task<Result<>> Access::Share(View view, std::string grantee, Level level) const {
  CO_RETURN_IF_ERROR(CheckMayShare(view));
  if (level == Level::kOwner || (level == Level::kFreeBusy && view.collection.key.kind != Kind::kCalendar))
    co_return Error(Errc::kInvalid, fmt::format("the level {} cannot be given on this collection", ToString(level)));
  gateway::Client* const client = collections_->client();
  const bool grants = level != Level::kNone;
  Task<Result<>> change =
      StoreGrant(client, view.collection.account, {grantee, view.collection.mailbox.uid_validity, RightsOf(level)});
  if (grantee == store::kAnyone) {
    ASSIGN_OR_CO_RETURN(store::Account owner, co_await client->FindAccount(view.collection.account));
    co_return co_await gateway::ChangeRightsOfAnyone(client, std::move(owner), grants, std::move(change));
  }
  if (grants) CO_RETURN_IF_ERROR(co_await gateway::IntroduceOwner(client, view.owner, std::move(grantee)));
  co_return co_await std::move(change);
}

Task<Result<std::vector<View>>> Access::ListOf(store::Account owner) const {
  std::vector<View> views;
  if (mail::IsRemovedAddress(owner.address)) co_return views;
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await ReadGrants(collections_->client(), owner.id));
  const bool is_member = list.is_team && list.RightsOf(user_.address, store::kAllMailboxes) != 0;
  if (!is_member && std::ranges::none_of(list.grants, &store::Grant::IsOnCollection)) co_return views;
  // A team never logs in, so its members are the first to use its default collections.
  ASSIGN_OR_CO_RETURN(std::vector<Collection> all,
                      co_await (is_member ? collections_->ListWithDefaults(owner.id) : collections_->List(owner.id)));
  for (Collection& collection : all) {
    const Level level = LevelOn(list, owner.address, collection.mailbox.uid_validity, user_.address);
    if (level == Level::kNone) continue;
    std::string name = fmt::format("{}{}{}", owner.id.value(), kOwnerSeparator, collection.key.name);
    views.push_back({.collection = std::move(collection),
                     .properties = {},
                     .name = std::move(name),
                     .owner = owner.address,
                     .user = user_.account,
                     .level = level,
                     .is_team = list.is_team});
  }
  co_return views;
}

View Access::ViewOfOwn(Collection collection) const {
  View view{.collection = std::move(collection),
            .properties = {},
            .name = {},
            .owner = user_.address,
            .user = user_.account,
            .level = Level::kOwner};
  view.properties = view.collection.properties;
  view.name = view.collection.key.name;
  return view;
}

}  // namespace collections
