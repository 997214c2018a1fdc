#include "jmap/mailbox/mailbox_edit.h"

#include <fmt/format.h>

#include "jmap/mailbox/mailbox_record.h"
#include "jmap/proto/object_reader.h"
#include "jmap/proto/patch.h"
#include "mail/text/composed_text.h"
#include "store/names.h"

namespace jmap {
namespace {

constexpr std::uint64_t kSortOrderMax = (std::uint64_t{1} << 31) - 1;

std::optional<std::string> ReadMailboxName(ObjectReader* reader) {
  reader->Require("name");
  const std::optional<std::string> given = reader->String("name");
  if (!given) return std::nullopt;
  std::string name = mail::Composed(*given);
  if (name.contains('/') || !store::CanonicalMailboxName(name, kMailboxNameBytesMax))
    reader->Reject("name",
                   fmt::format("must have 1 to {} bytes, and no slash or control character", kMailboxNameBytesMax));
  return name;
}

void ReadMailboxRole(ObjectReader* reader, MailboxEdit* edit) {
  const std::optional<std::string> role = reader->String("role");
  edit->is_important = role == kImportantRole;
  const std::optional<store::SpecialUse> use =
      role && !edit->is_important ? UseOfRole(*role) : store::SpecialUse::kNone;
  if (!use) reader->Reject("role", "must be archive, drafts, important, junk, sent, snoozed, trash or null");
  edit->use = use.value_or(store::SpecialUse::kNone);
}

std::uint32_t ReadSortOrder(ObjectReader* reader) {
  reader->RefuseNull("sortOrder");
  const std::uint64_t order = reader->UnsignedInt("sortOrder").value_or(0);
  if (order > kSortOrderMax) reader->Reject("sortOrder", "must be less than 2^31");
  return static_cast<std::uint32_t>(order);
}

}  // namespace

Outcome<MailboxEdit> ReadNewMailbox(const json::object& record) {
  ObjectReader reader(&record);
  MailboxEdit edit{.name = ReadMailboxName(&reader),
                   .parent_id = reader.Id("parentId").value_or(""),
                   .sort_order = ReadSortOrder(&reader),
                   .is_subscribed = reader.Bool("isSubscribed").value_or(true)};
  ReadMailboxRole(&reader, &edit);
  RETURN_IF_ERROR(reader.FinishRecord());
  return edit;
}

// A property that keeps its value is not checked. So a client can send back a whole object, also one whose name it
// could not have given.
Outcome<MailboxEdit> ReadMailboxPatch(const json::object& before, const json::object& patch) {
  ASSIGN_OR_RETURN(json::object changed, ApplyPatches(before, patch));
  json::object reset;
  for (const auto& [property, value] : before) {
    const json::value* const after = changed.if_contains(property);
    if (after == nullptr && !value.is_null()) reset[property] = nullptr;
    if (after != nullptr && *after == value) changed.erase(property);
  }
  ObjectReader reader(&changed);
  const auto is_changed = [&](std::string_view property) {
    return reset.erase(property) > 0 || changed.contains(property);
  };
  MailboxEdit edit;
  if (is_changed("name")) edit.name = ReadMailboxName(&reader);
  if (is_changed("parentId")) edit.parent_id = reader.Id("parentId").value_or("");
  if (is_changed("role")) ReadMailboxRole(&reader, &edit);
  if (is_changed("sortOrder")) edit.sort_order = ReadSortOrder(&reader);
  edit.is_subscribed = reader.Bool("isSubscribed");
  for (const json::key_value_pair& member : reset) reader.Reject(member.key(), "cannot be removed");
  RETURN_IF_ERROR(reader.FinishRecord());
  return edit;
}

}  // namespace jmap
