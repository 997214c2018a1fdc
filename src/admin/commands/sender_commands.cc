#include "admin/commands/sender_commands.h"

#include <chrono>
#include <optional>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "admin/operations/queue.h"
#include "async/deadline.h"
#include "mail/address/address.h"
#include "mail/text/typed_text.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using filter::known::Opinion;
using filter::known::SenderLists;

namespace {

json::object ToJson(const SenderLists::Entry& entry) {
  json::object out{{"sender", JsonText(entry.sender)}, {"opinion", ToString(entry.opinion)}};
  if (!entry.user.empty()) out["user"] = JsonText(entry.user);
  return out;
}

}  // namespace

void SenderCommands::AddTo(CommandTable* table) {
  table->Add<op::SendersList>(&SenderCommands::List, this);
  table->Add<op::SendersPut>(&SenderCommands::Put, this);
  table->Add<op::SendersRemove>(&SenderCommands::Remove, this);
}

async::Task<void> SenderCommands::AwaitTurn(const op::OfSenders* request) {
  if (request->caller().actor.empty()) co_return;
  const async::TaskLock::Held held = co_await changing_.Take();
  co_await async::Sleep(std::chrono::milliseconds(100));
}

async::Task<Result<std::string>> SenderCommands::UserOf(const op::OfSenders* request) {
  const std::string text = request->address.value_or(request->user).text();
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

Answer SenderCommands::List(op::SendersList request) {
  ASSIGN_OR_CO_RETURN(const std::string user, co_await UserOf(&request));
  json::array senders;
  const auto wanted = user.empty() && !request.site_only ? std::nullopt : std::optional(user);
  ASSIGN_OR_CO_RETURN(const auto entries, co_await senders_->List(wanted));
  for (const SenderLists::Entry& entry : entries) senders.push_back(ToJson(entry));
  co_return json::object{{"senders", std::move(senders)}};
}

Answer SenderCommands::Put(op::SendersPut request) {
  ASSIGN_OR_CO_RETURN(std::string sender, filter::known::ParseListed(request.sender.text()));
  CO_RETURN_IF_ERROR(filter::known::CheckHasNoWildcard(sender));
  if (request.opinion != "good" && request.opinion != "bad") {
    co_return Error(Errc::kInvalid, "\"opinion\" must be \"good\" or \"bad\"");
  }
  ASSIGN_OR_CO_RETURN(std::string user, co_await UserOf(&request));
  const bool is_own_domain = !sender.contains('@') && (user.ends_with("@" + sender) || user.ends_with("." + sender));
  if (request.opinion == "bad" && is_own_domain) {
    co_return Error(Errc::kInvalid, fmt::format("{} is the domain of {}, so this would block all colleagues and the "
                                                "site's own notices; block single addresses instead",
                                                sender, user));
  }
  const SenderLists::Entry entry{.user = std::move(user),
                                 .sender = std::move(sender),
                                 .opinion = request.opinion == "good" ? Opinion::kGood : Opinion::kBad};
  co_await AwaitTurn(&request);
  CO_RETURN_IF_ERROR(co_await senders_->Put(entry));
  co_return ToJson(entry);
}

Answer SenderCommands::Remove(op::SendersRemove request) {
  ASSIGN_OR_CO_RETURN(const std::string sender, filter::known::ParseListed(request.sender.text()));
  ASSIGN_OR_CO_RETURN(const std::string user, co_await UserOf(&request));
  // It awaits no turn, because each entry can go only once, and securing an account removes up to a thousand.
  CO_RETURN_IF_ERROR(co_await senders_->Remove(user, sender));
  co_return json::object{{"sender", JsonText(sender)}};
}

}  // namespace admin
