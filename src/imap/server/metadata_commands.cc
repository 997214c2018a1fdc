#include "imap/server/metadata_commands.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "imap/server/special_use_names.h"
#include "mailboxes/mailbox_metadata.h"

namespace imap {
namespace {

using base::Result;
using mailboxes::MailboxMetadata;
using Annotations = std::map<std::string, std::string>;

constexpr std::size_t kAnnotationBytesMax = 32u << 10;
// Of one mailbox.
constexpr std::size_t kAnnotationsMax = 100;
constexpr std::size_t kAnnotationsBytesMax = 100u << 10;
// RFC 6154 §4. It shows the mailbox's attribute, and is not stored.
constexpr std::string_view kSpecialUseEntry = "/private/specialuse";

// For the server, one without a UIDVALIDITY. Nothing for a mailbox of another account, whose annotations are its
// owner's alone.
async::Task<Result<std::optional<store::Mailbox>>> FindAnnotated(Conversation* c, std::string name) {
  if (name.empty()) co_return store::Mailbox();
  ASSIGN_OR_CO_RETURN(mailboxes::FoundFolder found,
                      co_await c->mail->Find(std::move(name), store::MailboxDetail::kName));
  if (!found.folder.is_owner()) co_return std::nullopt;
  co_return std::move(found.listing.mailbox);
}

Annotations AnnotationsOf(const std::optional<MailboxMetadata>& record) {
  return record ? Annotations(record->entries.begin(), record->entries.end()) : Annotations();
}

bool IsAskedFor(const GetMetadata& get, const std::string& name) {
  return std::ranges::any_of(get.entries, [&](const std::string& asked) {
    if (name == asked) return true;
    if (get.depth == GetMetadata::Depth::kEntry || !name.starts_with(asked + '/')) return false;
    return get.depth == GetMetadata::Depth::kAll || name.rfind('/') == asked.size();
  });
}

// Returns the size of the longest value that MAXSIZE has excluded, or 0.
std::size_t TellAnnotations(Conversation* c, const GetMetadata& get, const Annotations& annotations) {
  std::string list;
  std::size_t excluded_bytes_max = 0;
  for (const auto& [name, value] : annotations) {
    if (!IsAskedFor(get, name)) continue;
    if (value.size() > get.value_bytes_max) {
      excluded_bytes_max = std::max(excluded_bytes_max, value.size());
      continue;
    }
    AppendAString(list += ' ', name);
    AppendString(list += ' ', value);
  }
  for (const std::string& name : get.entries) {
    if (get.depth != GetMetadata::Depth::kEntry || annotations.contains(name)) continue;
    AppendAString(list += ' ', name);
    list += " NIL";
  }
  if (list.empty()) return excluded_bytes_max;
  c->out.Add("* METADATA ");
  AppendMailbox(c->out.buffer(), get.mailbox, c->names);
  c->out.Add(" (" + list.substr(1) + ")\r\n");
  return excluded_bytes_max;
}

std::optional<Reply> RefusalOf(const SetMetadata& set) {
  for (const auto& [name, value] : set.entries) {
    if (name == kSpecialUseEntry) return No(kCodeUseAttribute, "a mailbox gets its special use when it is created");
    if (set.mailbox.empty() && name.starts_with("/shared/"))
      return No(kCodeNoPermission, "the server has no shared entries");
    if (value && value->size() > kAnnotationBytesMax) {
      return No(fmt::format("METADATA MAXSIZE {}", kAnnotationBytesMax), "the value is too large");
    }
  }
  return std::nullopt;
}

Result<> ChangeAnnotations(const SetMetadata& set, std::optional<MailboxMetadata>* record) {
  Annotations annotations = AnnotationsOf(*record);
  for (const auto& [name, value] : set.entries) {
    annotations.erase(name);
    if (value) annotations.emplace(name, *value);
  }
  std::size_t bytes = 0;
  for (const auto& [name, value] : annotations) bytes += name.size() + value.size();
  if (annotations.size() > kAnnotationsMax || bytes > kAnnotationsBytesMax) {
    return base::Error(base::Errc::kLimit, fmt::format("a mailbox may have {} annotations of {} bytes in all",
                                                       kAnnotationsMax, kAnnotationsBytesMax));
  }
  record->reset();
  if (!annotations.empty()) *record = MailboxMetadata{.entries = {annotations.begin(), annotations.end()}};
  return {};
}

}  // namespace

async::Task<Reply> Run(Conversation* c, GetMetadata get) {
  const auto found = co_await FindAnnotated(c, get.mailbox);
  if (!found) co_return ReplyTo(found.error());
  const std::optional<store::Mailbox>& mailbox = *found;
  if (!mailbox) {
    TellAnnotations(c, get, {});
    co_return Ok("GETMETADATA completed");
  }
  const auto record = co_await c->mail->ReadMetadata(mailbox->uid_validity);
  if (!record) co_return ReplyTo(record.error());
  Annotations annotations = AnnotationsOf(*record);
  if (mailbox->use != store::SpecialUse::kNone) annotations.emplace(kSpecialUseEntry, AttributeOf(mailbox->use));
  Reply reply = Ok("GETMETADATA completed");
  if (const std::size_t excluded = TellAnnotations(c, get, annotations); excluded > 0) {
    reply.code = fmt::format("METADATA LONGENTRIES {}", excluded);
  }
  co_return reply;
}

async::Task<Reply> Run(Conversation* c, SetMetadata set) {
  if (std::optional<Reply> refusal = RefusalOf(set)) co_return *std::move(refusal);
  const auto found = co_await FindAnnotated(c, set.mailbox);
  if (!found) co_return ReplyTo(found.error());
  const std::optional<store::Mailbox>& mailbox = *found;
  if (!mailbox) co_return No(kCodeNoPermission, "only its owner can annotate a mailbox");
  const Result<> changed = co_await c->mail->EditMetadata(
      mailbox->uid_validity,
      [&set](std::optional<MailboxMetadata>& record) { return ChangeAnnotations(set, &record); });
  if (changed) co_return Ok("SETMETADATA completed");
  co_return changed.error().code() == base::Errc::kLimit ? No("METADATA TOOMANY", changed.error().message())
                                                         : ReplyTo(changed.error());
}

}  // namespace imap
