#include "jmap/query/message_keys.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "jmap/email/email_bytes.h"
#include "jmap/mime/body_parts.h"
#include "jmap/mime/header_forms.h"
#include "jmap/mime/mail_text.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/text/collation.h"
#include "mailboxes/read/email_messages.h"

namespace jmap {
namespace {

using base::Result;
using mailboxes::Email;

constexpr std::size_t kSortedFieldBytesMax = 4096;

// RFC 8621 §4.1.3: a property shows the last field of its name.
std::string_view LastFieldBody(std::string_view header, std::string_view name) {
  std::string_view body;
  mail::HeaderReader fields(header);
  while (const auto field = fields.Next()) {
    if (mail::EqualsIgnoreCase(field->name, name)) body = field->body;
  }
  return body.substr(0, kSortedFieldBytesMax);
}

// RFC 8621 §4.4.2.
std::string TextToSortBy(MessageKey::Property property, std::string_view header) {
  if (property == MessageKey::Property::kSubject)
    return mail::BaseSubjectTextOf(HeaderText(LastFieldBody(header, "subject")));
  const std::vector<EmailAddress> addresses =
      HeaderAddresses(LastFieldBody(header, property == MessageKey::Property::kFrom ? "from" : "to"));
  if (addresses.empty()) return {};
  return addresses.front().name.empty() ? addresses.front().email : addresses.front().name;
}

// An Email without a date is sorted by its arrival, as in IMAP.
std::string KeyOfHeader(MessageKey key, const Email& email, std::string_view header) {
  if (key.property != MessageKey::Property::kSentAt)
    return CollationKey(key.collation, TextToSortBy(key.property, header)).substr(0, imap::kSortKeyBytesMax);
  return imap::KeyOf(imap::SortField::kDate, {.arrival = std::chrono::floor<std::chrono::seconds>(email.received_at()),
                                              .header = "Date:" + std::string(LastFieldBody(header, "date")) + "\r\n"});
}

// The column of one folder. Borrows the group and the Emails.
class FolderColumn {
 public:
  FolderColumn(QueryScope scope, MessageKey key, const mailboxes::FolderGroup* group)
      : scope_(scope),
        key_(key),
        group_(group),
        name_{.mailbox = group->folder->id.value(),
              .uid_validity = group->folder->uid_validity,
              .variant = static_cast<std::uint16_t>((std::to_underlying(key.property) + 1) << 8 |
                                                    std::to_underlying(key.collation))} {}

  // On a worker.
  void FindCached(std::span<const Email> emails) {
    column_ = scope_.services.keys->Find(name_);
    // This is how the keys of expunged messages leave the cache.
    if (column_ == nullptr || column_->size() / 2 > scope_.view->EmailsIn(group_->folder->id).size())
      column_ = std::make_shared<imap::KeyColumn>();
    lacking_uids_ = column_->Lacking(group_->uids);
    for (const std::uint32_t uid : lacking_uids_) {
      const auto at = std::ranges::lower_bound(group_->uids, uid) - group_->uids.begin();
      lacking_.push_back(emails[group_->positions[static_cast<std::size_t>(at)]]);
    }
  }

  async::Task<Result<>> ReadLacking() {
    read_.resize(lacking_.size());
    const bool needs_body = key_.property == MessageKey::Property::kHasAttachment;
    if (needs_body) CO_RETURN_IF_ERROR(co_await scope_.context->Reserve(MemoryOfReadingEach(lacking_)));
    co_return co_await ReadEach(scope_.view, lacking_,
                                needs_body ? store::MailPart::kWhole : store::MailPart::kListFields, scope_.turn(),
                                std::bind_front(&FolderColumn::ReadKey, this));
  }

  // On a worker.
  void AddTo(MessageKeys* loaded) {
    imap::KeyColumn added;
    imap::KeyColumn unreadable;  // Not for the cache: another user, or a later request, may be able to read them.
    for (std::size_t i = 0; i < read_.size(); ++i)
      (read_[i].has_value() ? added : unreadable).Add(lacking_uids_[i], read_[i].value_or(""));
    if (added.size() > 0) {
      column_ = std::make_shared<imap::KeyColumn>(column_->MergedWith(added));
      scope_.services.keys->Put(name_, column_);
    }
    if (unreadable.size() > 0) column_ = std::make_shared<imap::KeyColumn>(column_->MergedWith(unreadable));
    const std::vector<std::string_view> keys = column_->KeysOf(group_->uids);
    for (std::size_t i = 0; i < keys.size(); ++i) loaded->keys[group_->positions[i]] = keys[i];
    loaded->columns.push_back(column_);
  }

 private:
  async::Task<Result<>> ReadKey(std::size_t position, mailboxes::MessageReader* reader) {
    if (key_.property == MessageKey::Property::kHasAttachment) {
      ASSIGN_OR_CO_RETURN(const mail::MimePart* const root, co_await reader->UnpackedStructureInTurn());
      read_[position] = HasAttachment(*root) ? "1" : "";
    } else {
      ASSIGN_OR_CO_RETURN(const std::string_view header, co_await reader->Header());
      read_[position] = KeyOfHeader(key_, lacking_[position], header);
    }
    co_return Result<>();
  }

  QueryScope scope_;
  MessageKey key_;
  const mailboxes::FolderGroup* group_;
  imap::KeyCache::Name name_;
  std::shared_ptr<const imap::KeyColumn> column_;
  std::vector<std::uint32_t> lacking_uids_;
  std::vector<Email> lacking_;
  std::vector<std::optional<std::string>> read_;  // Of each of them.
};

}  // namespace

async::Task<Result<MessageKeys>> LoadMessageKeys(QueryScope scope, MessageKey key, std::span<const Email> emails) {
  std::vector<mailboxes::FolderGroup> groups;
  std::vector<FolderColumn> columns;
  CO_RETURN_IF_ERROR(co_await scope.services.workers->Run([&] {
    groups = GroupByFolder(*scope.view, emails);
    for (const mailboxes::FolderGroup& group : groups) columns.emplace_back(scope, key, &group).FindCached(emails);
  }));
  for (FolderColumn& column : columns) CO_RETURN_IF_ERROR(co_await column.ReadLacking());
  MessageKeys loaded{.keys = std::vector<std::string_view>(emails.size())};
  CO_RETURN_IF_ERROR(co_await scope.services.workers->Run([&] {
    for (FolderColumn& column : columns) column.AddTo(&loaded);
    columns.clear();
  }));
  co_return loaded;
}

}  // namespace jmap
