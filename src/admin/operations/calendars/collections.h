// The operations on calendars and address books, their grants, and feeds.
#pragma once

#include "admin/operations/common.h"

// clang-format off
namespace admin::op {

inline constexpr std::size_t kCollectionNameBytesMax = 300;

inline constexpr Shape kCollectionGrant{"CollectionGrant", {{kText, {"user"}},
    {OneOf("none|freebusy|read|write|admin"), {"level"}}}};
inline constexpr Shape kCollection{"Collection", {{OneOf("calendar|contacts"), {"kind"}}, {kText, {"title", "owner"}},
    {kBool, {"team", "hidden"}}, {OneOf("read|write|admin|owner"), {"level"}},
    {List(kCollectionGrant), {"grants"}, "Empty below the level admin. A team's members need none"}}, &kName};
inline constexpr Shape kCollections{"Collections", {{ForManagersAndUser(List(kCollection), "owner"), {"collections"}}}};

struct OfCollection : OfAccount {
  std::string kind = Word(Required("kind"), "calendar|contacts");
  std::string name = Text({"name", "As `list` shows it: the last segment of its URL", "NAME"}, kCollectionNameBytesMax);
};

struct CollectionList : OfAccount {
  static constexpr Declaration kDeclaration{"collection.list", kReads,
      "List an account's calendars and address books, and those that are shared with it", &kCollections,
      {{"GET", "/accounts/{address}/collections", kHelpDesk, kOrOwn}}};
};

struct CollectionCreate : OfCollection {
  static constexpr Declaration kDeclaration{"collection.create", kChanges, "Create a calendar or an address book",
      &kCollection, {{"POST", "/accounts/{address}/collections", kDomainAdmin, kOrOwn}}, {"{address} {kind} {name}"}};
  std::string title = OptionalText({"title", "What clients show; by default its name", "--title TEXT"}, 256);
};

struct CollectionDelete : OfCollection {
  static constexpr Declaration kDeclaration{"collection.delete", kChanges,
      "Delete a calendar or an address book, or hide one that is shared with the account", &kName,
      {{"DELETE", "/accounts/{address}/collections/{kind}/{name}", kDomainAdmin, kOrOwn}}, {"{address} {kind} {name}"}};
};

struct CollectionUnhide : OfCollection {
  static constexpr Declaration kDeclaration{"collection.unhide", kChanges,
      "Show a shared calendar or address book again that was hidden", &kName,
      {{"POST", "/accounts/{address}/collections/{kind}/{name}/show", kDomainAdmin, kOrOwn}}, {"{address} {kind} {name}"}};
};

inline constexpr Shape kAccountZone{"AccountZone", {{kText, {"zone"}, "Its name, or site"}}, &kAddress};

struct CollectionTimeZone : OfAccount {
  static constexpr Declaration kDeclaration{"collection.time_zone", kChanges,
      "Show or set the time zone in which the all-day events of an account or room lie", &kAccountZone};
  std::string zone = OptionalText({"zone", "Such as America/Los_Angeles, or site for the key time_zone", "[ZONE]"}, 64);
};

struct OfCollectionGrant : OfCollection {
  ScopedAddress user = Address({"user", "An account; anyone stands for all in the owner's domain", "USER"}, kGetsRights);
};

struct CollectionShare : OfCollectionGrant {
  static constexpr Declaration kDeclaration{"collection.share", kChanges, "Share a calendar or an address book",
      &kCollectionGrant,
      {{"PUT", "/accounts/{address}/collections/{kind}/{name}/grants/{user}", kDomainAdmin, kOrOwn, &kCollectionGrant}},
      {"{address} {kind} {name} {user} {level}"}};
  static constexpr Notice kNotice{"{user} was given rights on your {kind} \"{name}\" ({level})"};
  std::string level = Word(Required({"level", "freebusy, read, write, or admin to share it too", "LEVEL"}),
      "freebusy|read|write|admin");
};

struct CollectionUnshare : OfCollectionGrant {
  static constexpr Declaration kDeclaration{"collection.unshare", kChanges,
      "Take a grant on a calendar or an address book away", &kCollectionGrant,
      {{"DELETE", "/accounts/{address}/collections/{kind}/{name}/grants/{user}", kDomainAdmin, kOrOwn}},
      {"{address} {kind} {name} {user}"}};
  static constexpr std::string_view kShownBy = "collection.list";
  static constexpr Notice kNotice{"{user} has lost rights on your {kind} \"{name}\""};
};

// ---- Import and export ----

inline constexpr std::uint64_t kCollectionImportBytesMax = 4u << 20;

inline constexpr Shape kImportedObjects{"ImportedObjects", {{kInteger, {"added", "changed", "unchanged", "failed"}},
    {kInteger, {"kept"}, "They differ, but were changed here"}, {kTexts, {"problems"}, "Of the first 100 that failed"}}};
inline constexpr Shape kExportedObject{"ExportedObject", {{kText, {"uid", "text"}}}};
inline constexpr Shape kExportedObjects{"ExportedObjects", {{kText, {"title", "color"}},
    {List(kExportedObject), {"objects"}, "One that changes meanwhile comes again"}, kNext}};

struct CollectionImport : OfAccount {
  static constexpr Declaration kDeclaration{"collection.import", kChanges,
      "Import events, tasks or cards, without sending invitations", &kImportedObjects, {},
      {.text = "{address} {into}", .is_batch = true}};
  std::string into = OptionalText({"into", "The name or title of the collection, which is created if it is missing"},
      kCollectionNameBytesMax);
  std::string color = OptionalText({"color", "Of a calendar that is created"}, 32);
  bool replace = Flag("replace");
  bool dry_run = DryRun();
  std::uint64_t body_bytes = Body("An .ics, .vcf or CSV file of at most 4 MiB");
};

// It changes nothing, but is audited like a change, because it discloses the account's data.
struct CollectionExport : OfCollection {
  static constexpr Declaration kDeclaration{"collection.export", kChanges,
      "Read the objects of an account's own calendar or address book", &kExportedObjects, {},
      {.text = "{address} {kind} {name}", .is_batch = true}};
  std::string after = OptionalText("after");
};

// ---- Feeds ----

inline constexpr Shape kFeed{"Feed", {{kText, {"id", "calendar", "created"}}}};
inline constexpr Shape kNewFeed{"NewFeed", {{kText, {"url"}, "Whoever has it can read the calendar"}}, &kFeed};
inline constexpr Shape kFeeds{"Feeds", {{List(kFeed), {"feeds"}}}};

struct FeedList : OfAccount {
  static constexpr Declaration kDeclaration{"feed.list", kReads, "List an account's calendar feeds", &kFeeds,
      {{"GET", "/accounts/{address}/feeds", kHelpDesk, kOrOwn}}};
};

struct FeedAdd : OfAccount {
  static constexpr Declaration kDeclaration{"feed.add", kChanges,
      "Create a secret link that shows a calendar without a login, and show it once", &kNewFeed,
      {{"POST", "/accounts/{address}/feeds", kDomainAdmin, kOrOwn}}, {"{address} {calendar}"}};
  static constexpr Notice kNotice{"A secret link to the calendar \"{calendar}\" was created"};
  std::string calendar = Text({"calendar", "The calendar's name", "NAME"}, kCollectionNameBytesMax);
};

struct FeedRevoke : OfAccount {
  static constexpr Declaration kDeclaration{"feed.revoke", kChanges, "Revoke a calendar feed", &kFeed,
      {{"DELETE", "/accounts/{address}/feeds/{id}", kHelpDesk, kOrOwn}}, {"{address} {id}"}};
  std::string id = Text({"id", "As the list of feeds shows it", "ID"}, kSecretNameBytesMax);
};

}  // namespace admin::op
