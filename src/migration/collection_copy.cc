#include "migration/collection_copy.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "accounts/site.h"
#include "base/hex.h"
#include "base/utf8.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "mail/line_ends.h"
#include "migration/old_dav_server.h"
#include "scheduling/room_admission.h"

namespace migration {
namespace {

using base::Errc;
using base::Error;
using base::Result;
using collections::ImportCounts;
using collections::Kind;

constexpr std::size_t kRecordedTextBytesMax = 300;
constexpr std::size_t kDescribedItemsMax = 10;

std::string KeyOfKind(Kind kind) {
  return std::string(kind == Kind::kCalendar ? CollectionProgress::kCalendar : CollectionProgress::kAddressBook);
}

std::string LastSegmentOf(std::string_view path) {
  while (path.ends_with('/')) path.remove_suffix(1);
  return base::UnescapeHex(path.substr(path.rfind('/') + 1), '%');
}

// The user's main collection becomes the default one here, into which invitations go. Google ends the path of every
// calendar with "events", and names the main one by the user's address.
bool IsMainCollection(const dav::RemoteCollection& remote, std::string_view login) {
  constexpr std::string_view kUsualNames[] = {"calendar", "contacts", "default", "personal"};
  return std::ranges::count(kUsualNames, mail::LowerAscii(LastSegmentOf(remote.path))) > 0 ||
         base::UnescapeHex(remote.path, '%').contains(fmt::format("/{}/events", login));
}

// A valid object keeps its bytes. Another is mended as if it were a file.
Result<vobject::ValidObject> ObjectOfRemote(const std::string& bytes, bool is_card) {
  // XML turns CRLF into LF, unless the server escapes it.
  std::string with_crlf;
  mail::LineEndNormalizer normalizer;
  normalizer.Append(bytes, with_crlf);
  normalizer.Finish(with_crlf);
  if (Result<vobject::ValidObject> object = vobject::Validate(std::move(with_crlf), is_card)) return object;
  return vobject::Mend(bytes, is_card);
}

}  // namespace

Result<bool> CollectionCopy::TakeFirstTurn() {
  if (!world_.settings->has_dav_server()) return false;
  ASSIGN_OR_RETURN(saved_, world_.link->Await(
                               gateway::ListRecords<CollectionProgress>(world_.store->client(), world_.row->account)));
  const auto is_of_round = [this](const auto& one) { return one.second.round == world_.row->round; };
  if (std::ranges::any_of(saved_, is_of_round)) return false;
  RETURN_IF_ERROR(CopyAll());
  return true;
}

Result<> CollectionCopy::Conclude(TurnResult* turn) {
  if (!world_.settings->has_dav_server() || !turn->is_through) return {};
  RETURN_IF_ERROR(CopyAll());
  const auto append = [](std::string* all, const std::string& name, const std::string& text) {
    *all += fmt::format("{}{}{}{}", all->empty() ? "" : "; ", name, name.empty() ? "" : ": ", text);
  };
  for (const auto& [key, progress] : saved_) {
    if (!progress.trouble.empty()) append(&turn->trouble, progress.name, progress.trouble);
    if (!progress.described.empty()) append(&turn->left_out, progress.name, "left out " + progress.described.front());
    turn->totals.mails_left_out += progress.items_left_out;
  }
  return {};
}

Result<> CollectionCopy::CopyAll() {
  RETURN_IF_ERROR(CopyKind(Kind::kCalendar));
  return CopyKind(Kind::kAddressBook);
}

Result<> CollectionCopy::CopyKind(Kind kind) {
  const bool reads_cards = kind == Kind::kAddressBook;
  const std::optional<dav::Client> client =
      DavClientOf(*world_.settings, reads_cards, {world_.row->login, world_.password}, world_.breaker);
  Result<std::vector<dav::RemoteCollection>> listed =
      client ? client->ListCollections() : std::vector<dav::RemoteCollection>();
  if (listed && listed->size() > collections::kCollectionsMax)
    listed = Error(Errc::kLimit, "it has too many collections");
  const std::string prefix = KeyOfKind(kind);
  if (!listed) {
    const char* const url_key = reads_cards ? "migration.carddav_url" : "migration.caldav_url";
    return Save(prefix,
                {.round = world_.row->round, .trouble = fmt::format("{}: {}", url_key, listed.error().message())});
  }
  const auto main = std::ranges::find_if(*listed, [&](const dav::RemoteCollection& one) {
    return !one.is_shared && (listed->size() == 1 || IsMainCollection(one, world_.row->login));
  });
  std::set<std::string> keys;
  for (const dav::RemoteCollection& remote : *listed) {
    const std::string digest = mail::HexDigestOf(remote.path);
    const std::string& key = *keys.insert(fmt::format("{}/{}", prefix, digest)).first;
    CollectionProgress progress = saved_[key];
    progress.name = remote.name.empty() ? LastSegmentOf(remote.path) : remote.name;
    progress.skipped = remote.is_shared ? transfer::Skipped::kShared : transfer::Skipped::kNo;
    const std::string name_here(&remote == std::to_address(main) ? collections::kDefaultName : digest);
    const Result<> copied = remote.is_shared ? Result<>() : CopyOne(*client, remote, {kind, name_here}, &progress);
    progress.is_complete = copied.has_value();
    progress.trouble = copied ? "" : copied.error().message();
    RETURN_IF_ERROR(Save(key, std::move(progress)));
  }
  for (const auto& [key, old] : saved_) {
    if (!key.starts_with(prefix + "/") || keys.contains(key)) continue;
    RETURN_IF_ERROR(Save(
        key, {.name = old.name, .name_here = old.name_here, .skipped = transfer::Skipped::kGone, .is_complete = true}));
  }
  return Save(prefix, {.round = world_.row->round, .is_complete = true});
}

Result<> CollectionCopy::CopyOne(const dav::Client& client, const dav::RemoteCollection& remote, collections::Key key,
                                 CollectionProgress* progress) const {
  ASSIGN_OR_RETURN(const std::vector<dav::RemoteItem> items, client.ListItems(remote));
  std::string listing;
  for (const dav::RemoteItem& item : items) listing += item.path + '\n' + item.etag + '\n';
  listing = mail::HexDigestOf(listing);
  if (progress->round == world_.row->round && progress->is_complete && progress->listing == listing) return {};
  // A collection that the user has deleted here is not made again.
  const bool was_made = !progress->name_here.empty();
  if (was_made) key.name = progress->name_here;
  const collections::Collection wanted{
      .account = world_.row->account,
      .key = key,
      .mailbox = {},
      .properties = {.display_name = std::string(base::CutText(progress->name, kRecordedTextBytesMax)),
                     .description = std::string(base::CutText(remote.description, 4u << 10)),
                     .color = std::string(base::CutText(remote.color, 32))}};
  ASSIGN_OR_RETURN(const collections::View target,
                   world_.link->Await(collections::EnsureImportTarget(world_.store, wanted, is_dry_run() || was_made)));
  if (!is_dry_run()) progress->name_here = key.name;
  ImportCounts counts{.kept = items.size()};
  if (!was_made || target.collection.mailbox.id != store::MailboxId()) {
    ASSIGN_OR_RETURN(counts, CopyItems(client, remote, items, target));
  }
  progress->round = world_.row->round;
  progress->listing = std::move(listing);
  progress->source_items = items.size();
  progress->copied_items = counts.unchanged + counts.kept + (is_dry_run() ? 0 : counts.added + counts.changed);
  progress->items_left_out = counts.failed;
  progress->described = std::move(counts.problems);
  return {};
}

Result<ImportCounts> CollectionCopy::CopyItems(const dav::Client& client, const dav::RemoteCollection& remote,
                                               std::span<const dav::RemoteItem> items,
                                               const collections::View& target) const {
  ImportCounts counts;
  std::set<std::string> uids;
  const bool is_card = target.collection.key.kind == Kind::kAddressBook;
  collections::ImportOptions options{.is_dry_run = is_dry_run(),
                                     .origin = mail::HexDigestOf(remote.path).substr(0, 8) + '-'};
  ASSIGN_OR_RETURN(options.admission, world_.link->Await(scheduling::FindAdmission(world_.store, world_.row->account)));
  for (std::size_t at = 0; at < items.size(); at += collections::kPutsMax) {
    if (world_.must_stop()) return Error(Errc::kClosed, "the round has ended");
    const std::span<const dav::RemoteItem> some = items.subspan(at, std::min(collections::kPutsMax, items.size() - at));
    ASSIGN_OR_RETURN(const std::vector<Result<std::string>> fetched, client.Fetch(remote, some));
    std::vector<vobject::ValidObject> objects;
    for (std::size_t i = 0; i < some.size(); ++i) {
      Result<vobject::ValidObject> object =
          fetched[i] ? ObjectOfRemote(*fetched[i], is_card) : Error(fetched[i].error());
      if (object && !uids.insert(object->summary.uid).second)
        object = Error(Errc::kInvalid, "another item has its UID");
      if (object) {
        objects.push_back(*std::move(object));
      } else {
        counts.Fail(fmt::format("{}: {}", LastSegmentOf(some[i].path), object.error().message()));
      }
    }
    ASSIGN_OR_RETURN(const ImportCounts more,
                     world_.link->Await(collections::Import(world_.store, target, std::move(objects), options)));
    counts.Add(more);
  }
  // An empty list may be a fault of the server, and the UID of an item that cannot be read is unknown.
  if (is_dry_run() || items.empty() || counts.failed > 0) return counts;
  RETURN_IF_ERROR(
      world_.link->Await(collections::CancelMissingEvents(world_.store, target, options.origin, std::move(uids))));
  return counts;
}

Result<> CollectionCopy::Save(const std::string& key, CollectionProgress progress) {
  const auto cut = [](std::string& text) { text.resize(base::CutText(text, kRecordedTextBytesMax).size()); };
  cut(progress.name);
  cut(progress.trouble);
  progress.described.resize(std::min(progress.described.size(), kDescribedItemsMax));
  std::ranges::for_each(progress.described, cut);
  if (progress == saved_[key]) return {};
  RETURN_IF_ERROR(
      world_.link->Await(world_.store->client()->ChangeValues(world_.row->account, {accounts::PutRow(key, progress)})));
  saved_[key] = std::move(progress);
  return {};
}

}  // namespace migration
