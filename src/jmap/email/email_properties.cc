#include "jmap/email/email_properties.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "jmap/email/keywords.h"
#include "jmap/proto/patch.h"
#include "store/flags.h"

namespace jmap {
namespace {

using mailboxes::AccountView;
using mailboxes::SnoozeDetails;
using mailboxes::ViewedFolder;

constexpr std::size_t kSnoozeKeywordsMax = 16;
constexpr std::string_view kMailboxIdsRule = "must have the value true for one or more mailboxes of the account";
constexpr std::string_view kKeywordsRule =
    "must have the value true for each keyword, a valid one of at most 128 bytes";
constexpr std::string_view kSnoozedRule =
    "must be valid SnoozeDetails of an Email in the mailbox with the role snoozed of the user's own account";

Failure TooManyKeywords() {
  return Failure("tooManyKeywords",
                 fmt::format("a mailbox can have {} different keywords", store::kKeywordsPerMailboxMax));
}

Failure TooManyMailboxes() {
  return Failure("tooManyMailboxes", fmt::format("an Email can be in {} mailboxes", mailboxes::kFoldersPerEmailMax));
}

bool IsTrue(const json::value& value) {
  return value.is_bool() && value.get_bool();
}

// ---- Keywords and mailboxes. False: the value is invalid. ----

bool AddKeyword(std::string_view keyword, store::Flags* flags) {
  std::optional<store::Flags> flag = FlagOfKeyword(keyword);
  if (!flag || keyword.size() > store::kKeywordBytesMax) return false;
  flags->system |= flag->system;
  for (std::string& name : flag->keywords) {
    if (std::ranges::none_of(flags->keywords, std::bind_front(store::KeywordEquals, std::string_view(name))))
      flags->keywords.push_back(std::move(name));
  }
  return true;
}

bool HaveCommonFlag(const store::Flags& one, const store::Flags& other) {
  return (one.system & other.system) != 0 ||
         std::ranges::find_first_of(one.keywords, other.keywords, store::KeywordEquals) != one.keywords.end();
}

Outcome<bool> ReadKeywords(const json::value& value, store::Flags* flags) {
  if (!value.is_object()) return value.is_null();
  if (value.get_object().size() > store::kKeywordsPerMailboxMax) return TooManyKeywords();
  return std::ranges::all_of(value.get_object(), [flags](const json::key_value_pair& member) {
    return IsTrue(member.value()) && AddKeyword(member.key(), flags);
  });
}

const ViewedFolder* FindNamedFolder(const Context& context, const AccountView& view, std::string_view id) {
  const std::optional<store::FolderId> folder = store::ParseFolderId(context.ResolveId(id).value_or(""));
  return folder ? view.FindFolder(*folder) : nullptr;
}

bool AddFolder(const ViewedFolder* folder, std::vector<store::MailboxId>* folders) {
  if (folder == nullptr || folder->is_placeholder) return false;
  if (std::ranges::find(*folders, folder->id) == folders->end()) folders->push_back(folder->id);
  return true;
}

bool ReadFolders(const Context& context, const AccountView& view, const json::value& value,
                 std::vector<store::MailboxId>* folders) {
  return value.is_object() && !value.get_object().empty() &&
         std::ranges::all_of(value.get_object(), [&](const json::key_value_pair& member) {
           return IsTrue(member.value()) && AddFolder(FindNamedFolder(context, view, member.key()), folders);
         });
}

// ---- Snooze ----

bool ReadKeywordsToSet(const json::object& keywords, SnoozeDetails* details) {
  const auto read = [details](const json::key_value_pair& member) {
    return member.value().is_bool() &&
           AddKeyword(member.key(), IsTrue(member.value()) ? &details->add : &details->remove);
  };
  return keywords.size() <= kSnoozeKeywordsMax && std::ranges::all_of(keywords, read) &&
         !HaveCommonFlag(details->add, details->remove);
}

// `folders` are those that the Email is going to be in.
std::optional<SnoozeDetails> ReadSnooze(const Context& context, const AccountView& view, const json::value& value,
                                        const std::vector<store::MailboxId>& folders) {
  const ViewedFolder* const snoozed = view.FindFolder(store::SpecialUse::kSnoozed);
  const bool is_own = view.account().kind == mailboxes::ReachedAccount::Kind::kOwn;
  if (!value.is_object() || !is_own || snoozed == nullptr || std::ranges::find(folders, snoozed->id) == folders.end())
    return std::nullopt;
  ObjectReader reader(&value.get_object());
  reader.Require("until");
  SnoozeDetails details{.until = reader.UtcDate("until").value_or(std::chrono::sys_seconds())};
  if (const std::optional<std::string> id = reader.Id("moveToMailboxId")) {
    const ViewedFolder* const to = FindNamedFolder(context, view, *id);
    if (to == nullptr || to->is_placeholder || to->id == snoozed->id) return std::nullopt;
    details.return_to = {to->object_id, to->path};
  }
  const json::object* const keywords = reader.Object("setKeywords");
  if ((keywords != nullptr && !ReadKeywordsToSet(*keywords, &details)) || !reader.FinishRecord()) return std::nullopt;
  return details;
}

// ---- Patches ----

Outcome<bool> PatchKeywords(const Patch& patch, mailboxes::EmailEdit* edit) {
  if (patch.path.size() == 1) {
    edit->removes_other_flags = true;
    return ReadKeywords(*patch.value, &edit->add);
  }
  store::Flags* const flags = patch.value->is_null() ? &edit->remove : &edit->add;
  if (flags->keywords.size() == store::kKeywordsPerMailboxMax) return TooManyKeywords();
  const bool is_valid = AddKeyword(patch.path[1], flags);
  // To remove what cannot be there does nothing.
  return patch.value->is_null() || (is_valid && IsTrue(*patch.value));
}

bool PatchFolders(const Context& context, const AccountView& view, const Patch& patch, mailboxes::EmailEdit* edit) {
  if (patch.path.size() == 1) {
    edit->leaves_other_folders = true;
    return ReadFolders(context, view, *patch.value, &edit->join);
  }
  const ViewedFolder* const folder = FindNamedFolder(context, view, patch.path[1]);
  if (!patch.value->is_null()) return IsTrue(*patch.value) && AddFolder(folder, &edit->join);
  AddFolder(folder, &edit->leave);
  return true;
}

// The properties that are invalid, each with the reason.
using Mistakes = std::map<std::string, std::string_view>;

Outcome<> PatchEdit(const Context& context, const AccountView& view, const json::object& patch_object,
                    mailboxes::EmailEdit* edit, Mistakes* mistakes) {
  ASSIGN_OR_RETURN(const std::vector<Patch> patches, ParsePatches(patch_object));
  for (const Patch& patch : patches) {
    const std::string& property = patch.path.front();
    if (property != "keywords" && property != "mailboxIds") continue;
    if (patch.path.size() > 2) return Failure("invalidPatch", "the values of " + property + " have no members");
    if (property == "keywords") {
      ASSIGN_OR_RETURN(const bool is_valid, PatchKeywords(patch, edit));
      if (!is_valid) mistakes->emplace(property, kKeywordsRule);
    } else if (!PatchFolders(context, view, patch, edit)) {
      mistakes->emplace(property, kMailboxIdsRule);
    }
  }
  if (HaveCommonFlag(edit->add, edit->remove) ||
      std::ranges::find_first_of(edit->join, edit->leave) != edit->join.end())
    return Failure("invalidPatch", "the same keyword or mailbox is both added and removed");
  return {};
}

}  // namespace

json::value SnoozedValue(const SnoozeDetails* details) {
  if (details == nullptr) return nullptr;
  json::object value{{"until", FormatUtcDate(std::chrono::floor<std::chrono::seconds>(details->until))}};
  if (details->return_to) value["moveToMailboxId"] = store::FormatId(details->return_to->id);
  json::object keywords = KeywordsOf(details->add);
  for (const json::key_value_pair& removed : KeywordsOf(details->remove)) keywords[removed.key()] = false;
  if (!keywords.empty()) value["setKeywords"] = std::move(keywords);
  return value;
}

Outcome<Placement> ReadPlacement(const Context& context, const AccountView& view, ObjectReader* record) {
  Placement placement;
  const json::value* const folders = record->Value("mailboxIds");
  if (folders == nullptr || !ReadFolders(context, view, *folders, &placement.folders))
    record->Reject("mailboxIds", kMailboxIdsRule);
  if (placement.folders.size() > mailboxes::kFoldersPerEmailMax) return TooManyMailboxes();
  if (const json::value* const keywords = record->Value("keywords")) {
    ASSIGN_OR_RETURN(const bool is_valid, ReadKeywords(*keywords, &placement.flags.emplace()));
    if (!is_valid) record->Reject("keywords", kKeywordsRule);
  }
  if (const auto date = record->UtcDate("receivedAt")) placement.received_at = *date;
  if (const json::value* const snoozed = context.Uses(kSnoozeCapability) ? record->Value("snoozed") : nullptr) {
    placement.snooze = ReadSnooze(context, view, *snoozed, placement.folders);
    if (!placement.snooze) record->Reject("snoozed", kSnoozedRule);
  }
  return placement;
}

Outcome<EmailPatch> ReadEmailPatch(const Context& context, const AccountView& view, const mailboxes::Email& email,
                                   const SnoozeDetails* snooze, const json::object& patch_object) {
  EmailPatch patch{.edit = {.id = email.id()}};
  Mistakes mistakes;
  RETURN_IF_ERROR(PatchEdit(context, view, patch_object, &patch.edit, &mistakes));
  const std::vector<store::MailboxId> folders = patch.edit.FoldersAfter(email);
  if (folders.empty()) mistakes.emplace("mailboxIds", kMailboxIdsRule);
  if (folders.size() > mailboxes::kFoldersPerEmailMax && folders.size() > email.mailboxes().size())
    return TooManyMailboxes();

  json::object snooze_patches;
  for (const auto& [key, value] : patch_object) {
    const std::string_view property = PropertyOfPatch(key);
    // Email/get gives an empty bodyValues unless it is asked for some.
    if (property == "keywords" || property == "mailboxIds" || (key == "bodyValues" && value == json::object()))
      continue;
    (property == "snoozed" && context.Uses(kSnoozeCapability) ? snooze_patches : patch.others)[key] = value;
  }
  if (!snooze_patches.empty()) {
    const json::value before = SnoozedValue(snooze);
    ASSIGN_OR_RETURN(json::object patched, ApplyPatches({{"snoozed", before}}, snooze_patches));
    const json::value& after = patched["snoozed"];
    if (after != before) patch.snooze.emplace(ReadSnooze(context, view, after, folders));
    if (patch.snooze && !*patch.snooze && !after.is_null()) mistakes.emplace("snoozed", kSnoozedRule);
  }
  if (mistakes.empty()) return patch;
  std::vector<std::string> properties;
  for (const auto& [property, reason] : mistakes) properties.push_back(property);
  return InvalidProperties(properties, fmt::format("{} {}", mistakes.begin()->first, mistakes.begin()->second));
}

Failure FailureOfEdit(const base::Error& error) {
  if (error.code() == base::Errc::kOverQuota) return Failure("overQuota", error.message());
  if (error.code() == base::Errc::kLimit) return Failure("tooManyKeywords", error.message());
  if (error.code() == base::Errc::kInvalid) return InvalidProperties({"mailboxIds"}, error.message());
  return Failure(error);
}

Failure TooManySnoozes() {
  return Failure("overQuota", fmt::format("an account can have {} snoozed Emails", mailboxes::Snoozes::kSnoozesMax));
}

}  // namespace jmap
