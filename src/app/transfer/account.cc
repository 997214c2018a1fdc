#include "app/transfer/account.h"

#include <algorithm>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>

#include "app/cli/pages.h"
#include "base/base64.h"
#include "base/text.h"
#include "store/types.h"
#include "transfer/special_folders.h"
#include "transfer/text_pieces.h"

namespace app {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using transfer::TargetMail;

namespace {

Result<const json::array*> ArrayIn(const json::object& answer, std::string_view name) {
  const json::value* const rows = answer.if_contains(name);
  if (rows == nullptr || !rows->is_array()) return Error(Errc::kUnsupported, "the node's response is invalid");
  return &rows->get_array();
}

TargetMail ParseMail(const json::object& row) {
  TargetMail mail{.uid = static_cast<std::uint32_t>(NumberOf(row, "uid")),
                  .flags = {},
                  .date_us = 0,
                  .size_bytes = NumberOf(row, "size"),
                  .uidl = TextOf(row, "uidl"),
                  .modseq = NumberOf(row, "modseq")};
  const json::value* const date = row.if_contains("date");
  if (date != nullptr && date->is_int64()) mail.date_us = date->get_int64();
  const json::value* const flags = row.if_contains("flags");
  if (flags == nullptr || !flags->is_array()) return mail;
  for (const json::value& flag : flags->get_array()) {
    if (flag.is_string() && !store::IsSeenMark(flag.get_string())) mail.flags.emplace_back(flag.get_string());
  }
  return mail;
}

// Returns where the next page begins; 0 at the end.
Result<std::uint64_t> AppendPageOfMails(TransferNode* node, const std::string& mailbox_id, std::uint64_t after,
                                        std::vector<TargetMail>* mails) {
  ASSIGN_OR_RETURN(const json::object answer,
                   node->Call("mailbox.mails", {{"id", mailbox_id}, {"after", after}, {"limit", 1000}}));
  ASSIGN_OR_RETURN(const json::array* const rows, ArrayIn(answer, "mails"));
  for (const json::value& row : *rows) {
    if (row.is_object()) mails->push_back(ParseMail(row.get_object()));
  }
  return NumberOf(answer, "next");
}

Result<std::string> ReadPieceOfMail(TransferNode* node, const std::string& mailbox_id, std::uint32_t uid,
                                    std::uint64_t offset) {
  ASSIGN_OR_RETURN(const json::object answer,
                   node->Call("mailbox.read", {{"id", mailbox_id}, {"uid", uid}, {"offset", offset}}));
  return base::DecodeBase64(TextOf(answer, "base64"));
}

}  // namespace

Result<AccountListing> ListAccount(TransferNode* node, const std::string& address) {
  AccountListing listing;
  std::string after;
  do {
    ASSIGN_OR_RETURN(const json::object answer, node->Call("mailbox.list", {{"address", address}, {"after", after}}));
    ASSIGN_OR_RETURN(const json::array* const rows, ArrayIn(answer, "mailboxes"));
    listing.uidl_format = TextOf(answer, "uidl_format");
    listing.export_id = TextOf(answer, "export_id");
    for (const json::value& value : *rows) {
      const json::object* const row = value.if_object();
      if (row == nullptr) continue;
      if (FlagOf(*row, "subscribed")) listing.subscriptions.insert(TextOf(*row, "name"));
      if (!FlagOf(*row, "exists")) continue;
      if (TextOf(*row, "name") == "INBOX") listing.era = NumberOf(*row, "era");
      AccountMailbox& mailbox = listing.mailboxes.emplace_back();
      mailbox.id = TextOf(*row, "id");
      mailbox.use = TextOf(*row, "use");
      mailbox.messages = static_cast<std::uint32_t>(NumberOf(*row, "mails"));
      mailbox.target.name = TextOf(*row, "name");
      mailbox.target.uid_validity = static_cast<std::uint32_t>(NumberOf(*row, "uid_validity"));
      mailbox.target.uid_next = static_cast<std::uint32_t>(NumberOf(*row, "uid_next"));
      mailbox.target.subscribed = FlagOf(*row, "subscribed");
    }
    after = TextOf(answer, "next");
  } while (!after.empty());
  return listing;
}

std::vector<store::Mailbox> MailboxesOf(const AccountListing& account) {
  std::vector<store::Mailbox> mailboxes;
  for (const AccountMailbox& mailbox : account.mailboxes) {
    mailboxes.push_back({.id = store::MailboxId(base::ParseNumber<std::uint64_t>(mailbox.id).value_or(0)),
                         .name = mailbox.target.name,
                         .use = transfer::UseNamed(mailbox.use),
                         .uid_validity = mailbox.target.uid_validity,
                         .uid_next = mailbox.target.uid_next});
  }
  return mailboxes;
}

Result<std::vector<store::Mailbox>> NodeAccount::ListMailboxes() {
  ASSIGN_OR_RETURN(const AccountListing account, ListAccount(node_, address_));
  return MailboxesOf(account);
}

Result<std::vector<store::KnownOrigin>> NodeAccount::FindOrigins(store::MailboxId mailbox,
                                                                 const std::vector<transfer::Origin>& origins) {
  return app::FindOrigins(node_, std::to_string(mailbox.value()), origins);
}

Result<std::vector<transfer::StoredMail>> NodeAccount::ListSome(store::MailboxId mailbox, std::uint32_t first_uid) {
  std::vector<TargetMail> listed;
  RETURN_IF_ERROR(AppendPageOfMails(node_, std::to_string(mailbox.value()), first_uid - 1, &listed));
  std::vector<transfer::StoredMail> mails;
  for (const TargetMail& one : listed)
    mails.push_back({.uid = one.uid, .date_us = one.date_us, .size_bytes = one.size_bytes});
  return mails;
}

Result<std::string> NodeAccount::ReadPiece(store::MailboxId mailbox, std::uint32_t uid, std::uint64_t offset) {
  return ReadPieceOfMail(node_, std::to_string(mailbox.value()), uid, offset);
}

Result<std::vector<store::KnownOrigin>> FindOrigins(TransferNode* node, const std::string& mailbox_id,
                                                    const std::vector<transfer::Origin>& origins) {
  constexpr std::size_t kOriginsAtOnce = 1000;
  std::vector<store::KnownOrigin> answers;
  for (std::size_t at = 0; at < origins.size(); at += kOriginsAtOnce) {
    const std::size_t count = std::min(origins.size() - at, kOriginsAtOnce);
    json::array list;
    for (std::size_t i = 0; i < count; ++i) list.push_back(json::string(transfer::HexOf(origins[at + i])));
    ASSIGN_OR_RETURN(const json::object answer,
                     node->Call("mailbox.known", {{"id", mailbox_id}, {"origins", std::move(list)}}));
    const std::string known = TextOf(answer, "known");
    const json::value* const uids = answer.if_contains("uids");
    if (known.size() != count || uids == nullptr || !uids->is_array() || uids->get_array().size() != count) {
      return Error(Errc::kUnsupported,
                   "the node's response is invalid; the node and this program must be the same version");
    }
    for (std::size_t i = 0; i < count; ++i) {
      const std::int64_t* const uid = uids->get_array()[i].if_int64();
      answers.push_back({.uid = uid != nullptr ? static_cast<std::uint32_t>(*uid) : 0, .is_here = known[i] == '1'});
    }
  }
  return answers;
}

Result<AccountValues> ListValues(TransferNode* node, const std::string& address) {
  AccountValues values;
  std::string after;
  do {
    ASSIGN_OR_RETURN(const json::object answer, node->Call("user.values", {{"address", address}, {"after", after}}));
    for (const json::object& row : RowsOf(answer, "values"))
      values[TextOf(row, "name")] = {.revision = NumberOf(row, "revision"), .size_bytes = NumberOf(row, "bytes")};
    after = TextOf(answer, "next");
  } while (!after.empty());
  return values;
}

Result<std::vector<TargetMail>> ListMails(TransferNode* node, const std::string& mailbox_id) {
  std::vector<TargetMail> mails;
  std::uint64_t after = 0;
  do {
    ASSIGN_OR_RETURN(after, AppendPageOfMails(node, mailbox_id, after, &mails));
  } while (after != 0);
  return mails;
}

Result<ReadMails> ReadSmallMails(TransferNode* node, const std::string& mailbox_id,
                                 const std::vector<const TargetMail*>& mails) {
  json::array uids;
  for (const TargetMail* mail : mails) uids.push_back(mail->uid);
  ASSIGN_OR_RETURN(const json::object answer,
                   node->Call("mailbox.read_many", {{"id", mailbox_id}, {"uids", std::move(uids)}}));
  ASSIGN_OR_RETURN(const json::array* const rows, ArrayIn(answer, "mails"));
  ReadMails read;
  for (const json::value& value : *rows) {
    const json::object* const row = value.if_object();
    if (row == nullptr) continue;
    ASSIGN_OR_RETURN(read[static_cast<std::uint32_t>(NumberOf(*row, "uid"))],
                     base::DecodeBase64(TextOf(*row, "base64")));
  }
  return read;
}

Result<std::string> ReadMail(TransferNode* node, const std::string& mailbox_id, const TargetMail& mail) {
  std::string bytes;
  do {
    ASSIGN_OR_RETURN(const std::string piece, ReadPieceOfMail(node, mailbox_id, mail.uid, bytes.size()));
    if (piece.empty() && mail.size_bytes > 0) return Error(Errc::kCorrupt, "the mail is shorter than its size says");
    bytes += piece;
  } while (bytes.size() < mail.size_bytes);
  return bytes;
}

}  // namespace app
