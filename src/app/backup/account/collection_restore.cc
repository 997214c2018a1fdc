#include "app/backup/account/collection_restore.h"

#include <algorithm>
#include <ranges>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/operations/calendars/deleted_objects.h"
#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "base/record.h"
#include "collections/readable.h"
#include "store/account_record.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;

// A message's prefix is its header. Empty: it is no object.
std::string UidOfSavedObject(const backup::AccountReader::Message& message) {
  return collections::DecodeMessage(message.prefix).value_or(collections::StoredMessage()).uid;
}

collections::Properties SavedPropertiesOf(const backup::SavedAccount& account, const store::Mailbox& mailbox) {
  using collections::Properties;
  const collections::Key key = collections::KeyOfMailbox(mailbox.name).value_or(collections::Key());
  const std::string name = std::string(Properties::kName) + collections::RecordKeyOf(key);
  const auto value = std::ranges::find(account.values.values, name, &store::AccountValue::name);
  if (value == account.values.values.end()) return {};
  const auto decoded = store::DecodeValue<Properties>(*value);
  return decoded ? decoded->record : Properties();
}

}  // namespace

Result<> CollectionRestore::Run(bool replaces) {
  replaces_ = replaces;
  const std::vector<store::Mailbox>& mailboxes = reader_->account().collections;
  if (mailboxes.empty()) return {};
  std::vector<std::vector<Message>> messages;
  std::set<std::string> uids;
  for (const store::Mailbox& mailbox : mailboxes) {
    RETURN_IF_ERROR(reader_->VisitMessages(mailbox, {}, [&, own = &messages.emplace_back()](Message message) {
      uids.insert(UidOfSavedObject(message));
      own->push_back(std::move(message));
    }));
  }
  for (const std::string& damage : reader_->TakeDamage()) {
    counts_.damaged += 1;
    tell_(Printable(damage + "; restore from another backup as well"));
  }
  RETURN_IF_ERROR(UndeleteNewerVersions(uids));
  for (std::size_t i = 0; i < mailboxes.size(); ++i) RETURN_IF_ERROR(Restore(mailboxes[i], messages[i]));
  if (counts_.not_replaced > 0) {
    tell_(fmt::format(
        "meetings that keep their version, because the organizer has changed them since, or scheduling refuses: {}",
        counts_.not_replaced));
  }
  return {};
}

// An object may have been changed after the backup and then deleted. The backup's version would take its name, and the
// later one could not be undeleted any more.
Result<> CollectionRestore::UndeleteNewerVersions(const std::set<std::string>& uids) {
  std::set<std::string> folders;
  for (const store::Mailbox& mailbox : reader_->account().collections)
    folders.insert(collections::ReadableMailboxName(mailbox.name));
  json::object query{{"address", address_}, {"after", ""}};
  do {
    ASSIGN_OR_RETURN(const json::object page, node_->Call(admin::op::CalendarDeleted::kDeclaration.name, query));
    json::array ids;
    for (const json::object& item : RowsOf(page, "items")) {
      const bool is_saved =
          item.contains("uid") ? uids.contains(TextOf(item, "uid")) : folders.erase(TextOf(item, "collection")) > 0;
      if (is_saved && TextOf(item, "state") != "replaced") ids.emplace_back(NumberOf(item, "id"));
    }
    for (json::object request{{"address", address_}, {"ids", ids}}; !ids.empty();) {
      ASSIGN_OR_RETURN(const json::object answer, node_->Call(admin::op::CalendarUndelete::kDeclaration.name, request));
      counts_.collections += NumberOf(answer, "collections");
      counts_.objects += NumberOf(answer, "objects");
      if (!answer.contains("next")) break;
      request["after"] = answer.at("next");
    }
    query["after"] = TextOf(page, "next");
  } while (query["after"] != "");
  return {};
}

Result<> CollectionRestore::Restore(const store::Mailbox& mailbox, const std::vector<Message>& messages) {
  collections::LostObjects batch{.mailbox_name = mailbox.name,
                                 .properties = SavedPropertiesOf(reader_->account(), mailbox)};
  std::vector<const Message*> newest_first;
  for (auto message = messages.rbegin(); message != messages.rend(); ++message) newest_first.push_back(&*message);
  RETURN_IF_ERROR(reader_->Locate(newest_first));
  const std::uint64_t damaged_before = counts_.damaged;
  for (const Message* const message : newest_first) {
    Result<std::string> bytes = reader_->Read(*message, backup::AccountReader::kWhole);
    if (!bytes && bytes.error().code() != base::Errc::kCorrupt) return std::move(bytes).error();
    const bool has_twin = !sent_uids_.insert(UidOfSavedObject(*message)).second;
    // The node counts an empty message as damaged.
    batch.objects.push_back({.message = std::move(bytes).value_or(""), .has_twin = has_twin});
    if (batch.IsFull()) RETURN_IF_ERROR(Send(mailbox, &batch));
  }
  RETURN_IF_ERROR(Send(mailbox, &batch));
  if (counts_.damaged == damaged_before) return {};
  tell_(Printable(fmt::format("objects of {} that are damaged in the backup: {}; restore from another backup as well",
                              collections::ReadableMailboxName(mailbox.name), counts_.damaged - damaged_before)));
  return {};
}

Result<> CollectionRestore::Send(const store::Mailbox& mailbox, collections::LostObjects* batch) {
  json::object request{{"address", address_}};
  if (replaces_) request["replace"] = true;
  ASSIGN_OR_RETURN(const json::object answer, node_->CallWithBody(admin::op::CalendarRestore::kDeclaration.name,
                                                                  request, {base::EncodeRecord(*batch)}));
  batch->objects.clear();
  counts_.collections += NumberOf(answer, "collections");
  counts_.objects += NumberOf(answer, "objects");
  counts_.were_there += NumberOf(answer, "were_there");
  counts_.damaged += NumberOf(answer, "damaged");
  counts_.replaced += NumberOf(answer, "replaced");
  counts_.not_replaced += NumberOf(answer, "not_replaced");
  uid_validities_[mailbox.uid_validity] = static_cast<std::uint32_t>(NumberOf(answer, "uid_validity"));
  return {};
}

}  // namespace app
