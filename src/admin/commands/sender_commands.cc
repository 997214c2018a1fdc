#include "admin/commands/sender_commands.h"

#include <chrono>
#include <functional>
#include <optional>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "async/deadline.h"
#include "mail/address.h"
#include "mail/typed_text.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using filter::known::Opinion;
using filter::known::SenderLists;

namespace {

constexpr std::size_t kAddressBytesMax = 1024;

json::object ToJson(const SenderLists::Entry& entry) {
  json::object out{{"sender", JsonText(entry.sender)}, {"opinion", ToString(entry.opinion)}};
  if (!entry.user.empty()) out["user"] = JsonText(entry.user);
  return out;
}

std::string SenderArgument(const Arguments& arguments) {
  return arguments.OptionalText("sender", kAddressBytesMax).value_or("");
}

Result<std::string> SenderOf(const Arguments& arguments) {
  ASSIGN_OR_RETURN(const std::string text, arguments.Text("sender", kAddressBytesMax));
  return filter::known::ParseListed(text);
}

}  // namespace

void SenderCommands::AddTo(CommandTable* table) {
  table->Add("senders.list", {.effect = Effect::kReads,
                              .arguments = {"user", "address", "site_only"},
                              .handler = std::bind_front(&SenderCommands::List, this)});
  table->Add("senders.put", {.effect = Effect::kChanges,
                             .arguments = {"sender", "opinion", "user", "address"},
                             .handler = std::bind_front(&SenderCommands::Put, this),
                             .target = SenderArgument});
  table->Add("senders.remove", {.effect = Effect::kChanges,
                                .arguments = {"sender", "user", "address"},
                                .handler = std::bind_front(&SenderCommands::Remove, this),
                                .target = SenderArgument});
}

async::Task<void> SenderCommands::AwaitTurn(const Arguments* arguments) {
  if (arguments->caller().actor.empty()) co_return;
  const async::TaskLock::Held held = co_await changing_.Take();
  co_await async::Sleep(std::chrono::milliseconds(100));
}

async::Task<Result<std::string>> SenderCommands::UserOf(const Arguments* arguments) {
  ASSIGN_OR_CO_RETURN(const std::string text,
                      arguments->OptionalText(arguments->Has("address") ? "address" : "user", kAddressBytesMax));
  if (text.empty()) co_return std::string();
  const auto address = mail::Address::Parse(mail::TypedAddress(text), {.utf8 = true});
  if (!address) co_return Error(address.error()).In("--user " + text);
  std::string account = address->CanonicalKey();
  const auto found = co_await mail_->FindAccount(account);
  if (!found) {
    if (found.error().code() != Errc::kNotFound) co_return Error(found.error());
    co_return Error(Errc::kNotFound, fmt::format("there is no account {}; `posthorn user list` shows all", account));
  }
  co_return account;
}

SenderCommands::Answer SenderCommands::List(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string user, co_await UserOf(&arguments));
  json::array senders;
  ASSIGN_OR_CO_RETURN(const bool is_site_only, arguments.Flag("site_only"));
  const auto wanted = user.empty() && !is_site_only ? std::nullopt : std::optional(user);
  ASSIGN_OR_CO_RETURN(const auto entries, co_await senders_->List(wanted));
  for (const SenderLists::Entry& entry : entries) senders.push_back(ToJson(entry));
  co_return json::object{{"senders", std::move(senders)}};
}

SenderCommands::Answer SenderCommands::Put(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(std::string sender, SenderOf(arguments));
  CO_RETURN_IF_ERROR(filter::known::CheckHasNoWildcard(sender));
  ASSIGN_OR_CO_RETURN(const std::string opinion, arguments.Text("opinion", kAddressBytesMax));
  if (opinion != "good" && opinion != "bad") {
    co_return Error(Errc::kInvalid, "\"opinion\" must be \"good\" or \"bad\"");
  }
  ASSIGN_OR_CO_RETURN(std::string user, co_await UserOf(&arguments));
  const SenderLists::Entry entry{.user = std::move(user),
                                 .sender = std::move(sender),
                                 .opinion = opinion == "good" ? Opinion::kGood : Opinion::kBad};
  co_await AwaitTurn(&arguments);
  CO_RETURN_IF_ERROR(co_await senders_->Put(entry));
  co_return ToJson(entry);
}

SenderCommands::Answer SenderCommands::Remove(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string sender, SenderOf(arguments));
  ASSIGN_OR_CO_RETURN(const std::string user, co_await UserOf(&arguments));
  co_await AwaitTurn(&arguments);
  CO_RETURN_IF_ERROR(co_await senders_->Remove(user, sender));
  co_return json::object{{"sender", JsonText(sender)}};
}

}  // namespace admin
