#include "admin/commands/user_commands.h"

#include <algorithm>
#include <charconv>
#include <functional>
#include <optional>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/control/json_values.h"
#include "auth/password_mistakes.h"
#include "gateway/account_records.h"
#include "gateway/sharing.h"
#include "mail/address.h"
#include "mail/ascii.h"
#include "mail/typed_text.h"
#include "store/sharing/access_list.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kAddressBytesMax = 1024;  // mail::Address has the real limits; this one is for error sentences.
constexpr std::size_t kPasswordBytesMax = 4096;
constexpr std::uint32_t kPageDefault = 100;
constexpr std::uint32_t kPageMax = 1000;
constexpr std::size_t kAliasesNamedMax = 20;

// An error of a call about this account, for the operator.
Error OfAccount(const Error& error, const std::string& address) {
  if (error.code() != Errc::kNotFound) return error;
  return Error(Errc::kNotFound, fmt::format("there is no account {}; `posthorn user list` shows all", address));
}

constexpr std::size_t kLimitBytesMax = 20;  // Of a number of 64 bits.

// A limit as an operator gives it: "default", "none" (0 means the same) or a number; empty text leaves it as it is.
Result<> ReadLimit(std::string_view name, std::string_view text, std::optional<std::uint64_t>* limit) {
  if (text.empty()) return {};
  if (text == "default") {
    limit->reset();
    return {};
  }
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool is_number = error == std::errc() && end == text.data() + text.size() && number != UINT64_MAX;
  if (text != "none" && !is_number) {
    return Error(Errc::kInvalid, fmt::format("{} must be a number, \"none\" or \"default\"", name));
  }
  *limit = number;
  return {};
}

async::Task<Result<>> CheckIsNoTeam(gateway::Client* mail, std::string address) {
  const Result<store::Account> account = co_await mail->FindAccount(address);
  if (!account) co_return OfAccount(account.error(), address);
  ASSIGN_OR_CO_RETURN(const auto list, co_await gateway::ReadRecord<store::AccessList>(mail, account->id));
  if (!list || !list->is_team) co_return Result<>();
  co_return Error(Errc::kInvalid, address + " is a team and has no password; its members log in as themselves");
}

}  // namespace

void UserCommands::AddTo(CommandTable* table) {
  table->Add("user.add", {.effect = Effect::kChanges,
                          .arguments = {"address", "password"},
                          .handler = std::bind_front(&UserCommands::Add, this)});
  table->Add("user.restore", {.effect = Effect::kChanges,
                              .arguments = {"address", "password_hash", "scram_keys"},
                              .handler = std::bind_front(&UserCommands::Restore, this)});
  table->Add("user.passwd", {.effect = Effect::kChanges,
                             .arguments = {"address", "password", "keep_sessions"},
                             .handler = std::bind_front(&UserCommands::SetPassword, this)});
  table->Add(
      "user.remove",
      {.effect = Effect::kChanges, .arguments = {"address"}, .handler = std::bind_front(&UserCommands::Remove, this)});
  table->Add("user.quota", {.effect = Effect::kChanges,
                            .arguments = {"address", "bytes_max", "mails_max"},
                            .handler = std::bind_front(&UserCommands::Quota, this)});
  table->Add("user.list", {.effect = Effect::kReads,
                           .arguments = {"after", "limit"},
                           .handler = std::bind_front(&UserCommands::List, this)});
  table->Add("user.sessions", {.effect = Effect::kReads,
                               .arguments = {"address", "after", "limit"},
                               .handler = std::bind_front(&UserCommands::Sessions, this)});
  table->Add(
      "user.kick",
      {.effect = Effect::kChanges, .arguments = {"address"}, .handler = std::bind_front(&UserCommands::Kick, this)});
}

UserCommands::Answer UserCommands::Add(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string text, arguments.Text("address", kAddressBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string password, arguments.Text("password", kPasswordBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string address,
                      AccountAddress(text, *parts_.domains, parts_.recipient_delimiter->front()));
  ASSIGN_OR_CO_RETURN(store::Credentials made, co_await MakeCredentials(password));
  const auto account = co_await parts_.mail->CreateAccount(address, std::move(made));
  if (!account && account.error().code() == Errc::kExists) {
    co_return Error(Errc::kExists,
                    fmt::format("the account {} exists; `posthorn user passwd` sets its password", address));
  }
  CO_RETURN_IF_ERROR(account);
  parts_.authenticator->Forget(address);
  json::object answer = ToJson(*account);
  if (parts_.is_bypassed && parts_.is_bypassed(address)) answer["bypassed"] = true;
  co_return answer;
}

async::Task<Result<store::Account>> UserCommands::AddWithoutPassword(std::string text, bool may_exist) {
  ASSIGN_OR_CO_RETURN(const std::string address,
                      AccountAddress(text, *parts_.domains, parts_.recipient_delimiter->front()));
  const store::Credentials none{.password_hash = "!", .scram_keys = {}};
  Result<store::Account> account = co_await parts_.mail->CreateAccount(address, none);
  if (account || account.error().code() != Errc::kExists || !may_exist) co_return account;
  Result<> set = co_await parts_.mail->SetCredentials(address, none);
  CO_RETURN_IF_ERROR(co_await EndSessions(address, std::move(set), auth::EndReason::kPasswordChanged));
  co_return co_await FindAccount(address);
}

UserCommands::Answer UserCommands::Restore(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string text, arguments.Text("address", kAddressBytesMax));
  ASSIGN_OR_CO_RETURN(std::string password_hash, arguments.Text("password_hash", kPasswordBytesMax));
  ASSIGN_OR_CO_RETURN(std::string scram_keys, arguments.OptionalText("scram_keys", store::kScramKeysBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string address,
                      AccountAddress(text, *parts_.domains, parts_.recipient_delimiter->front()));
  const auto account = co_await parts_.mail->CreateAccount(
      address, {.password_hash = std::move(password_hash), .scram_keys = std::move(scram_keys)});
  const bool existed = !account && account.error().code() == Errc::kExists;
  if (!existed) CO_RETURN_IF_ERROR(account);
  json::object answer{{"address", JsonText(address)}, {"made", !existed}};
  co_return answer;
}

UserCommands::Answer UserCommands::SetPassword(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string text, arguments.Text("address", kAddressBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string password, arguments.Text("password", kPasswordBytesMax));
  ASSIGN_OR_CO_RETURN(const bool keeps_sessions, arguments.Flag("keep_sessions"));
  ASSIGN_OR_CO_RETURN(const std::string address, co_await NameOf(text));
  CO_RETURN_IF_ERROR(co_await CheckIsNoTeam(parts_.mail, address));
  ASSIGN_OR_CO_RETURN(store::Credentials made, co_await MakeCredentials(password));
  if (keeps_sessions) co_return co_await SetPasswordKeepingSessions(address, std::move(made));
  Result<> set = co_await parts_.mail->SetCredentials(address, std::move(made));
  co_return co_await EndSessions(address, std::move(set), auth::EndReason::kPasswordChanged);
}

UserCommands::Answer UserCommands::SetPasswordKeepingSessions(std::string address, store::Credentials credentials) {
  const auto old = co_await parts_.mail->FindCredentials(address);
  if (!old) co_return OfAccount(old.error(), address);
  const Result<> set = co_await parts_.mail->SetCredentials(address, credentials);
  if (!set) co_return OfAccount(set.error(), address);
  sessions_.Keep({.account = address, .password_hash = old->password_hash}, credentials.password_hash);
  parts_.authenticator->Forget(address);
  json::object answer;
  answer["address"] = JsonText(address);
  co_return answer;
}

UserCommands::Answer UserCommands::Remove(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string text, arguments.Text("address", kAddressBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string address, co_await NameOf(text));
  if (const Result<> revoked = co_await gateway::RevokeRightsEverywhere(parts_.mail, address); !revoked) {
    co_return OfAccount(revoked.error(), address);
  }
  Result<> removed = co_await parts_.mail->RemoveAccount(address);
  ASSIGN_OR_CO_RETURN(json::object answer,
                      co_await EndSessions(address, std::move(removed), auth::EndReason::kAccountRemoved));
  if (!parts_.aliases_of) co_return answer;
  // The account is gone, whether or not they can be found.
  const auto aliases = co_await parts_.aliases_of(address);
  if (!aliases) co_return answer;
  json::array named;
  for (std::size_t i = 0; i < std::min(aliases->size(), kAliasesNamedMax); ++i)
    named.push_back(JsonText((*aliases)[i]));
  answer["aliases"] = std::move(named);
  answer["alias_count"] = aliases->size();
  co_return answer;
}

UserCommands::Answer UserCommands::EndSessions(std::string address, Result<> changed, auth::EndReason reason) {
  // After a failover nobody knows whether the change was committed. If it was not, the clients log in again.
  const bool is_in_doubt =
      !changed && (changed.error().code() == Errc::kTimeout || changed.error().code() == Errc::kClosed);
  if (!changed && !is_in_doubt) co_return OfAccount(changed.error(), address);
  parts_.authenticator->Forget(address);
  json::object answer = co_await sessions_.End(address, reason);
  CO_RETURN_IF_ERROR(changed);
  co_return answer;
}

UserCommands::Answer UserCommands::Sessions(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string text, arguments.OptionalText("address", kAddressBytesMax));
  auth::SessionQuery query;
  ASSIGN_OR_CO_RETURN(query.after, arguments.OptionalText("after", 2 * kAddressBytesMax));
  ASSIGN_OR_CO_RETURN(query.limit, arguments.Count("limit", kPageDefault, kPageMax));
  if (!text.empty()) {
    ASSIGN_OR_CO_RETURN(query.account, co_await NameOf(text));
    CO_RETURN_IF_ERROR(co_await FindAccount(query.account));
  }
  co_return co_await sessions_.List(std::move(query));
}

UserCommands::Answer UserCommands::Kick(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string text, arguments.Text("address", kAddressBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string address, co_await NameOf(text));
  // First, since that needs no store. A mistyped address must not look like an account without sessions.
  json::object answer = co_await sessions_.End(address, auth::EndReason::kKicked);
  if (answer.at("sessions_ended") == 0) CO_RETURN_IF_ERROR(co_await FindAccount(address));
  co_return answer;
}

async::Task<Result<store::Account>> UserCommands::FindNamedAccount(Arguments arguments) const {
  ASSIGN_OR_CO_RETURN(const std::string text, arguments.Text("address", kAddressBytesMax));
  ASSIGN_OR_CO_RETURN(std::string address, co_await NameOf(text));
  co_return co_await FindAccount(std::move(address));
}

async::Task<Result<store::Account>> UserCommands::FindAccount(std::string address) const {
  auto account = co_await parts_.mail->FindAccount(address);
  if (!account) co_return OfAccount(account.error(), address);
  co_return account;
}

// Without a limit it only tells.
UserCommands::Answer UserCommands::Quota(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string text, arguments.Text("address", kAddressBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string bytes_max, arguments.OptionalText("bytes_max", kLimitBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string mails_max, arguments.OptionalText("mails_max", kLimitBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string address, co_await NameOf(text));
  auto account = co_await FindAccount(address);
  CO_RETURN_IF_ERROR(account);
  if (bytes_max.empty() && mails_max.empty()) co_return ToJson(*account);
  store::OwnQuota own = account->own_quota;
  CO_RETURN_IF_ERROR(ReadLimit("bytes_max", bytes_max, &own.bytes));
  CO_RETURN_IF_ERROR(ReadLimit("mails_max", mails_max, &own.mails));
  auto set = co_await parts_.mail->SetQuota(address, own);
  if (!set) co_return OfAccount(set.error(), address);
  account->own_quota = own;
  co_return ToJson(*account);
}

// Limits that are 0 are none.
json::object UserCommands::ToJson(const store::Account& account) const {
  const store::QuotaLimits limits = store::LimitsOf(account.own_quota, parts_.mail->quota_rule().limits);
  json::object out;
  out["address"] = JsonText(account.address);
  out["mails"] = account.usage.mails;
  out["bytes"] = account.usage.bytes;
  out["mails_max"] = limits.mails;
  out["bytes_max"] = limits.bytes;
  out["percent"] = store::PercentOf(account.usage, limits);
  out["own_mails_max"] = account.own_quota.mails.has_value();
  out["own_bytes_max"] = account.own_quota.bytes.has_value();
  out["scram"] = account.has_scram_keys;
  return out;
}

UserCommands::Answer UserCommands::List(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(std::string after, arguments.OptionalText("after", kAddressBytesMax));
  ASSIGN_OR_CO_RETURN(const std::uint32_t limit, arguments.Count("limit", kPageDefault, kPageMax));
  ASSIGN_OR_CO_RETURN(const auto accounts, co_await parts_.mail->ListAccounts(std::move(after), limit));
  json::array rows;
  for (const store::Account& account : accounts) rows.push_back(ToJson(account));
  json::object answer;
  answer["accounts"] = std::move(rows);
  if (accounts.size() == limit) answer["next"] = JsonText(accounts.back().address);
  co_return answer;
}

async::Task<Result<std::string>> UserCommands::NameOf(std::string text) const {
  // An account may have been made of characters that nobody sees.
  if (const auto literal = mail::Address::Parse(text, {.utf8 = true}); literal && !mail::IsAscii(text)) {
    std::string address = literal->CanonicalKey();
    if (co_await parts_.mail->FindAccount(address)) co_return address;
  }
  ASSIGN_OR_CO_RETURN(const mail::Address typed, mail::Address::Parse(mail::TypedAddress(text), {.utf8 = true}));
  co_return typed.CanonicalKey();
}

async::Task<Result<store::Credentials>> UserCommands::MakeCredentials(std::string password) {
  CO_RETURN_IF_ERROR(auth::CheckIsNoHash(password));
  ASSIGN_OR_CO_RETURN(auto made, co_await parts_.hashing->Run([password, authenticator = parts_.authenticator] {
    return authenticator->MakeCredentials(password);
  }));
  if (!made) co_return std::move(made).error().In("set the password");
  co_return store::Credentials{.password_hash = std::move(made->password_hash),
                               .scram_keys = std::move(made->scram_keys)};
}

Result<std::string> AccountAddress(std::string_view text, const std::vector<std::string>& domains,
                                   char recipient_delimiter) {
  auto parsed = mail::Address::Parse(mail::TypedAddress(std::string(text)), {.utf8 = true});
  if (!parsed) {
    return Error(Errc::kInvalid,
                 fmt::format("\"{}\" is not an address ({}); write it as name@domain", text, parsed.error().message()));
  }
  if (std::ranges::find(domains, parsed->domain) == domains.end()) {
    const std::string ours = domains.empty() ? "it has none yet" : fmt::format("it has {}", fmt::join(domains, ", "));
    return Error(Errc::kInvalid, fmt::format("{} is not a domain of this node ({}); add it to mail.domains in the "
                                             "configuration and reload, or use another",
                                             parsed->domain, ours));
  }
  if (!parsed->Detail(recipient_delimiter).empty() || *parsed != parsed->WithoutDetail(recipient_delimiter)) {
    return Error(
        Errc::kInvalid,
        fmt::format("\"{}\" in {} starts a sub-address, which has no account of its own; use {}", recipient_delimiter,
                    parsed->ToString(), parsed->WithoutDetail(recipient_delimiter).ToString()));
  }
  return parsed->CanonicalKey();
}

}  // namespace admin
