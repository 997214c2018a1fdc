#include "admin/commands/mailbox_commands.h"

#include <algorithm>
#include <functional>
#include <utility>

#include <boost/json/value.hpp>
#include <fmt/format.h>

#include "mailboxes/ensure_folder.h"
#include "admin/commands/mailbox_json.h"
#include "admin/control/json_values.h"
#include "base/base64.h"
#include "gateway/sharing.h"
#include "mail/address.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kAddressBytesMax = 1024;
constexpr std::size_t kNameBytesMax = 4096;  // The store has the real limit.
constexpr std::uint32_t kPageDefault = 500;
constexpr std::uint32_t kPageMax = 1000;
constexpr std::uint32_t kReadBytesMax = 256u << 10;
constexpr std::size_t kOriginsMax = 2000;
constexpr std::size_t kUidsMax = 256;  // Their mails are in memory together.

Error BadSubscribedArgument() {
  return Error(Errc::kInvalid, "the argument \"subscribed\" must be true or false");
}

}  // namespace

void MailboxCommands::AddTo(CommandTable* table) {
  table->Add("mailbox.list", {.effect = Effect::kReads,
                              .arguments = {"address", "after", "limit"},
                              .handler = std::bind_front(&MailboxCommands::List, this)});
  table->Add("mailbox.prepare", {.effect = Effect::kChanges,
                                 .arguments = {"address", "mailbox", "uid_validity", "uid_next", "subscribed"},
                                 .handler = std::bind_front(&MailboxCommands::Prepare, this)});
  table->Add("mailbox.rename", {.effect = Effect::kChanges,
                                .arguments = {"address", "mailbox", "to"},
                                .handler = std::bind_front(&MailboxCommands::Rename, this)});
  table->Add("mailbox.subscribe", {.effect = Effect::kChanges,
                                   .arguments = {"address", "mailbox", "subscribed"},
                                   .handler = std::bind_front(&MailboxCommands::Subscribe, this)});
  table->Add("mailbox.mails", {.effect = Effect::kReads,
                               .arguments = {"id", "after", "limit"},
                               .handler = std::bind_front(&MailboxCommands::Mails, this)});
  table->Add("mailbox.read", {.effect = Effect::kReads,
                              .arguments = {"id", "uid", "offset"},
                              .handler = std::bind_front(&MailboxCommands::Read, this)});
  table->Add("mailbox.read_many", {.effect = Effect::kReads,
                                   .arguments = {"id", "uids"},
                                   .handler = std::bind_front(&MailboxCommands::ReadMany, this)});
  table->Add("mailbox.known", {.effect = Effect::kReads,
                               .arguments = {"id", "origins"},
                               .handler = std::bind_front(&MailboxCommands::Known, this)});
  table->Add("mailbox.flags", {.effect = Effect::kChanges,
                               .arguments = {"id", "mails"},
                               .handler = std::bind_front(&MailboxCommands::ImportFlags, this),
                               .is_batch = true});
  table->Add("mailbox.import", {.effect = Effect::kChanges,
                                .arguments = {"id", "mails", kBodyBytesArgument},
                                .body_handler = std::bind_front(&MailboxCommands::Import, this),
                                .is_batch = true});
}

async::Task<Result<store::AccountId>> MailboxCommands::FindAccount(std::string address) {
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

MailboxCommands::Answer MailboxCommands::List(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(std::string address, arguments.Text("address", kAddressBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string after, arguments.OptionalText("after", kNameBytesMax));
  ASSIGN_OR_CO_RETURN(const std::uint32_t limit, arguments.Count("limit", kPageDefault, kPageMax));
  ASSIGN_OR_CO_RETURN(const store::AccountId account, co_await FindAccount(std::move(address)));
  ASSIGN_OR_CO_RETURN(const auto mailboxes, co_await parts_.mail->ListMailboxes(account));
  json::array rows;
  for (const store::Mailbox& mailbox : mailboxes) {
    if (rows.size() == limit) break;
    if (mailbox.name > after) rows.push_back(ToJson(mailbox));
  }
  json::object answer;
  if (rows.size() == limit) answer["next"] = rows.back().at("name");
  answer["mailboxes"] = std::move(rows);
  answer["uidl_format"] = JsonText(parts_.uidl_format.text());
  answer["export_id"] = JsonText(ExportIdOf(parts_.volume_id, account));
  co_return answer;
}

// Makes the mailbox if it is missing, and says in "uids_kept" whether it has the UIDVALIDITY that was asked for.
MailboxCommands::Answer MailboxCommands::Prepare(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(std::string address, arguments.Text("address", kAddressBytesMax));
  ASSIGN_OR_CO_RETURN(std::string name, arguments.Text("mailbox", kNameBytesMax));
  ASSIGN_OR_CO_RETURN(const std::uint64_t uid_validity, NumberIn(arguments.members(), "uid_validity", UINT32_MAX));
  ASSIGN_OR_CO_RETURN(const std::uint64_t uid_next, NumberIn(arguments.members(), "uid_next", UINT32_MAX));
  ASSIGN_OR_CO_RETURN(const store::AccountId account, co_await FindAccount(std::move(address)));
  const json::value* const subscribed = arguments.members().if_contains("subscribed");
  if (subscribed != nullptr && !subscribed->is_bool()) co_return BadSubscribedArgument();
  ASSIGN_OR_CO_RETURN(const auto ensured, co_await mailboxes::EnsureFolder(parts_.mail, account, std::move(name), {.subscribes = false}));
  const store::Mailbox* const mailbox = &ensured.mailbox;
  Result<> set;
  if (uid_validity != 0 || uid_next != 0) {
    set = co_await parts_.mail->SetUids(mailbox->id, static_cast<std::uint32_t>(uid_validity),
                                        static_cast<std::uint32_t>(uid_next));
    const bool is_refused = !set && (set.error().code() == Errc::kExists || set.error().code() == Errc::kInvalid);
    if (!set && !is_refused) co_return Error(set.error());
  }
  if (subscribed != nullptr && subscribed->get_bool() != mailbox->subscribed) {
    CO_RETURN_IF_ERROR(co_await parts_.mail->Subscribe(account, mailbox->name, subscribed->get_bool()));
  }
  ASSIGN_OR_CO_RETURN(const store::Mailbox state, co_await parts_.mail->MailboxState(mailbox->id));
  if (ensured.is_new) CO_RETURN_IF_ERROR(co_await gateway::RestrictRecreated(parts_.mail, account, state.uid_validity));
  json::object answer = ToJson(state);
  answer["message_bytes_max"] = *parts_.message_bytes_max;
  answer["uids_kept"] = set.has_value();
  if (!set) answer["why"] = JsonText(set.error().message());
  co_return answer;
}

MailboxCommands::Answer MailboxCommands::Rename(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(std::string address, arguments.Text("address", kAddressBytesMax));
  ASSIGN_OR_CO_RETURN(std::string from, arguments.Text("mailbox", kNameBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string to, arguments.Text("to", kNameBytesMax));
  ASSIGN_OR_CO_RETURN(const store::AccountId account, co_await FindAccount(std::move(address)));
  CO_RETURN_IF_ERROR(co_await parts_.mail->RenameMailbox(account, std::move(from), to));
  co_return json::object{{"name", JsonText(to)}};
}

MailboxCommands::Answer MailboxCommands::Subscribe(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(std::string address, arguments.Text("address", kAddressBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string name, arguments.Text("mailbox", kNameBytesMax));
  const json::value* const subscribed = arguments.members().if_contains("subscribed");
  if (subscribed == nullptr || !subscribed->is_bool()) co_return BadSubscribedArgument();
  ASSIGN_OR_CO_RETURN(const store::AccountId account, co_await FindAccount(std::move(address)));
  CO_RETURN_IF_ERROR(co_await parts_.mail->Subscribe(account, name, subscribed->get_bool()));
  co_return json::object{{"name", JsonText(name)}};
}

MailboxCommands::Answer MailboxCommands::Mails(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const store::MailboxId mailbox, MailboxIdOf(arguments));
  ASSIGN_OR_CO_RETURN(const std::uint64_t after, NumberIn(arguments.members(), "after", UINT32_MAX - 1));
  ASSIGN_OR_CO_RETURN(const std::uint32_t limit, arguments.Count("limit", kPageDefault, kPageMax));
  ASSIGN_OR_CO_RETURN(const auto messages, co_await parts_.mail->ListMessages(
                                               mailbox, static_cast<std::uint32_t>(after) + 1, UINT32_MAX, limit));
  json::array rows;
  for (const store::Message& message : messages) rows.push_back(ToJson(message));
  json::object answer;
  if (rows.size() == limit) answer["next"] = messages.back().uid;
  answer["mails"] = std::move(rows);
  co_return answer;
}

MailboxCommands::Answer MailboxCommands::Read(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const store::MailboxId mailbox, MailboxIdOf(arguments));
  ASSIGN_OR_CO_RETURN(const std::uint32_t uid, arguments.Count("uid", 0, UINT32_MAX));
  ASSIGN_OR_CO_RETURN(const std::uint64_t offset, NumberIn(arguments.members(), "offset", INT64_MAX));
  ASSIGN_OR_CO_RETURN(const std::string bytes, co_await parts_.mail->ReadMessage(mailbox, uid, offset, kReadBytesMax));
  json::object answer;
  answer["base64"] = base::EncodeBase64(bytes);
  co_return answer;
}

MailboxCommands::Answer MailboxCommands::ReadMany(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const store::MailboxId mailbox, MailboxIdOf(arguments));
  const json::value* const list = arguments.members().if_contains("uids");
  if (list == nullptr || !list->is_array() || list->get_array().size() > kUidsMax) {
    co_return Error(Errc::kInvalid, fmt::format("\"uids\" must be a list of at most {} numbers", kUidsMax));
  }
  std::vector<std::uint32_t> uids;
  for (const json::value& value : list->get_array()) {
    const std::int64_t* const uid = value.if_int64();
    if (uid == nullptr || *uid < 1 || *uid > UINT32_MAX) {
      co_return Error(Errc::kInvalid, "\"uids\" must be whole numbers from 1 on");
    }
    uids.push_back(static_cast<std::uint32_t>(*uid));
  }
  std::ranges::sort(uids);
  const auto repeated = std::ranges::unique(uids);
  uids.erase(repeated.begin(), repeated.end());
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

MailboxCommands::Answer MailboxCommands::Known(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const store::MailboxId mailbox, MailboxIdOf(arguments));
  const json::value* const list = arguments.members().if_contains("origins");
  if (list == nullptr || !list->is_array() || list->get_array().size() > kOriginsMax) {
    co_return Error(Errc::kInvalid, fmt::format("\"origins\" must be a list of at most {} strings", kOriginsMax));
  }
  std::vector<store::Origin> origins;
  for (const json::value& value : list->get_array()) {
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
