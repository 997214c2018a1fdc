#include "admin/commands/mailbox_commands.h"

#include <algorithm>
#include <utility>

#include <boost/json/value.hpp>
#include <fmt/format.h>

#include "accounts/lifecycle/uid_validities.h"
#include "admin/commands/mailbox_json.h"
#include "admin/control/json_values.h"
#include "admin/operations/mail.h"
#include "base/base64.h"
#include "gateway/sharing.h"
#include "mail/address/address.h"
#include "mailboxes/ensure_folder.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::uint32_t kReadBytesMax = 256u << 10;
constexpr std::size_t kOriginsMax = 2000;
constexpr std::size_t kUidsMax = 256;  // Their mails are in memory together.

}  // namespace

void MailboxCommands::AddTo(CommandTable* table) {
  table->Add<op::MailboxList>(&MailboxCommands::List, this);
  table->Add<op::MailboxPrepare>(&MailboxCommands::Prepare, this);
  table->Add<op::MailboxRename>(&MailboxCommands::Rename, this);
  table->Add<op::MailboxSubscribe>(&MailboxCommands::Subscribe, this);
  table->Add<op::MailboxMails>(&MailboxCommands::Mails, this);
  table->Add<op::MailboxRead>(&MailboxCommands::Read, this);
  table->Add<op::MailboxReadMany>(&MailboxCommands::ReadMany, this);
  table->Add<op::MailboxKnown>(&MailboxCommands::Known, this);
  table->Add<op::MailboxFlags>(&MailboxCommands::ImportFlags, this);
  table->Add<op::MailboxImport>(&MailboxCommands::Import, this);
}

async::Task<Result<store::AccountId>> MailboxCommands::FindAccount(op::ScopedAddress given) {
  const std::string& address = given.text();
  ASSIGN_OR_CO_RETURN(const mail::Address parsed, mail::Address::Parse(address, {.utf8 = true}));
  const std::string key = parsed.CanonicalKey();
  if (const auto known = parts_.mail->FindKnownAccount(key); known.has_value()) co_return *known;
  const auto account = co_await parts_.mail->FindAccount(key);
  if (!account && account.error().code() == Errc::kNotFound) {
    co_return Error(Errc::kNotFound,
                    fmt::format("there is no account {}; `posthorn user add {}` creates it", address, address));
  }
  CO_RETURN_IF_ERROR(account);
  co_return account->id;
}

Answer MailboxCommands::List(op::MailboxList request) {
  ASSIGN_OR_CO_RETURN(const store::AccountId account, co_await FindAccount(request.address));
  ASSIGN_OR_CO_RETURN(const auto mailboxes, co_await parts_.mail->ListMailboxes(account));
  json::array rows;
  for (const store::Mailbox& mailbox : mailboxes) {
    if (rows.size() == request.limit) break;
    if (mailbox.name > request.after) rows.push_back(ToJson(mailbox));
  }
  json::object answer;
  if (rows.size() == request.limit) answer["next"] = rows.back().at("name");
  answer["mailboxes"] = std::move(rows);
  answer["uidl_format"] = JsonText(parts_.uidl_format.text());
  answer["export_id"] = JsonText(ExportIdOf(parts_.volume_id, account));
  co_return answer;
}

// Makes the mailbox if it is missing, and says in "uids_kept" whether it has the UIDVALIDITY that was asked for.
Answer MailboxCommands::Prepare(op::MailboxPrepare request) {
  ASSIGN_OR_CO_RETURN(const store::AccountId account, co_await FindAccount(request.address));
  ASSIGN_OR_CO_RETURN(const auto ensured,
                      co_await mailboxes::EnsureFolder(parts_.mail, account, request.mailbox, {.subscribes = false}));
  const store::Mailbox* const mailbox = &ensured.mailbox;
  Result<> set;
  if (request.uid_validity != 0 || request.uid_next != 0) {
    const auto uid_validity = static_cast<std::uint32_t>(request.uid_validity);
    if (uid_validity != mailbox->uid_validity && !request.skips_lost_uids)
      set = co_await accounts::CheckUidValidityIsUnused(parts_.mail, account, uid_validity);
    if (set)
      set = co_await parts_.mail->SetUids(mailbox->id, uid_validity, static_cast<std::uint32_t>(request.uid_next));
  }
  // The UIDVALIDITY of a folder that the account has deleted is refused.
  const auto past = set && !request.skips_lost_uids ? gateway::MailboxPast::kNone : gateway::MailboxPast::kPossible;
  CO_RETURN_IF_ERROR(co_await gateway::RestrictRecreated(parts_.mail, account, ensured.created, past));
  if (!set && set.error().code() != Errc::kExists && set.error().code() != Errc::kInvalid) co_return Error(set.error());
  if (request.subscribed && *request.subscribed != mailbox->subscribed) {
    CO_RETURN_IF_ERROR(co_await parts_.mail->Subscribe(account, mailbox->name, *request.subscribed));
  }
  ASSIGN_OR_CO_RETURN(const store::Mailbox state, co_await parts_.mail->MailboxState(mailbox->id));
  json::object answer = ToJson(state);
  answer["message_bytes_max"] = *parts_.message_bytes_max;
  answer["uids_kept"] = set.has_value();
  if (!set) answer["why"] = JsonText(set.error().message());
  co_return answer;
}

Answer MailboxCommands::Rename(op::MailboxRename request) {
  ASSIGN_OR_CO_RETURN(const store::AccountId account, co_await FindAccount(request.address));
  CO_RETURN_IF_ERROR(co_await parts_.mail->RenameMailbox(account, request.mailbox, request.to));
  co_return json::object{{"name", JsonText(request.to)}};
}

Answer MailboxCommands::Subscribe(op::MailboxSubscribe request) {
  ASSIGN_OR_CO_RETURN(const store::AccountId account, co_await FindAccount(request.address));
  CO_RETURN_IF_ERROR(co_await parts_.mail->Subscribe(account, request.mailbox, request.subscribed));
  co_return json::object{{"name", JsonText(request.mailbox)}};
}

Answer MailboxCommands::Mails(op::MailboxMails request) {
  ASSIGN_OR_CO_RETURN(const store::MailboxId mailbox, MailboxIdOf(request.id));
  ASSIGN_OR_CO_RETURN(const auto messages,
                      co_await parts_.mail->ListMessages(mailbox, static_cast<std::uint32_t>(request.after) + 1,
                                                         UINT32_MAX, request.limit));
  json::array rows;
  for (const store::Message& message : messages) rows.push_back(ToJson(message));
  json::object answer;
  if (rows.size() == request.limit) answer["next"] = messages.back().uid;
  answer["mails"] = std::move(rows);
  co_return answer;
}

Answer MailboxCommands::Read(op::MailboxRead request) {
  ASSIGN_OR_CO_RETURN(const store::MailboxId mailbox, MailboxIdOf(request.id));
  ASSIGN_OR_CO_RETURN(const std::string bytes,
                      co_await parts_.mail->ReadMessage(mailbox, request.uid, request.offset, kReadBytesMax));
  json::object answer;
  answer["base64"] = base::EncodeBase64(bytes);
  co_return answer;
}

Answer MailboxCommands::ReadMany(op::MailboxReadMany request) {
  ASSIGN_OR_CO_RETURN(const store::MailboxId mailbox, MailboxIdOf(request.id));
  ASSIGN_OR_CO_RETURN(const std::vector<std::uint32_t> uids, ParseUids(request.uids, kUidsMax));
  ASSIGN_OR_CO_RETURN(const auto texts, co_await parts_.mail->ReadMany(mailbox, uids, store::MailPart::kWhole));
  json::array mails;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < uids.size(); ++i) {
    if (!texts[i].has_value()) continue;
    bytes += texts[i]->size();
    // Encoding takes the node's time: the rest is asked for again.
    if (!mails.empty() && bytes > kReadBytesMax) break;
    mails.push_back(json::object{{"uid", uids[i]}, {"base64", base::EncodeBase64(*texts[i])}});
  }
  json::object answer;
  answer["mails"] = std::move(mails);
  co_return answer;
}

Answer MailboxCommands::Known(op::MailboxKnown request) {
  ASSIGN_OR_CO_RETURN(const store::MailboxId mailbox, MailboxIdOf(request.id));
  const json::array* const list = request.origins.if_array();
  if (list == nullptr || list->size() > kOriginsMax) {
    co_return Error(Errc::kInvalid, fmt::format("\"origins\" must be a list of at most {} strings", kOriginsMax));
  }
  std::vector<store::Origin> origins;
  for (const json::value& value : *list) {
    const json::string* const text = value.if_string();
    ASSIGN_OR_CO_RETURN(const store::Origin origin, ParseOrigin(text != nullptr ? std::string_view(*text) : ""));
    origins.push_back(origin);
  }
  ASSIGN_OR_CO_RETURN(const std::vector<store::KnownOrigin> known,
                      co_await parts_.mail->FindOrigins(mailbox, std::move(origins)));
  json::string digits;
  json::array uids;
  for (const store::KnownOrigin& origin : known) {
    digits.push_back(origin.uid == 0 ? '0' : origin.is_here ? '1' : '2');
    uids.push_back(origin.uid);
  }
  json::object answer;
  answer["known"] = std::move(digits);
  answer["uids"] = std::move(uids);
  co_return answer;
}

}  // namespace admin
