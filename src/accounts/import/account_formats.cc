#include "accounts/import/account_formats.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "auth/foreign_hash.h"
#include "auth/passlib_hash.h"
#include "auth/password_mistakes.h"
#include "base/size.h"
#include "mail/address/address.h"
#include "mail/ascii.h"
#include "mail/text/typed_text.h"
#include "routing/table_text.h"

namespace accounts {

using base::Errc;
using base::Error;
using base::Result;

Result<std::string> AccountCollector::AddressOf(std::string_view text) const {
  std::string typed = mail::TypedAddress(std::string(text));
  if (typed.empty()) return Error(Errc::kInvalid, "the address is missing");
  if (!typed.contains('@') && options_->domain.empty())
    return Error(Errc::kInvalid, "the address has no domain; --domain gives one");
  if (!typed.contains('@')) typed += "@" + options_->domain;
  const auto address = mail::Address::Parse(typed, {.utf8 = true});
  if (!address) return Error(Errc::kInvalid, "the address is not valid: " + address.error().message());
  return address->CanonicalKey();
}

Result<> AccountCollector::Add(AccountLine account, const Result<>& read) {
  const auto [first, is_new] = lines_.try_emplace(account.address, account.line);
  if (!account.false_password.empty()) file_.false_passwords.emplace_back(account.address, account.false_password);
  if (!read) return AddError(account.line, read.error());
  if (!is_unicode_ && !mail::IsAscii(account.password)) {
    return AddError(account.line, Error(Errc::kInvalid,
                                        "the password has characters outside ASCII, and the file is not UTF-8; save it "
                                        "as \"CSV UTF-8\", or convert it with iconv"));
  }
  if (!is_new) {
    return AddError(account.line,
                    Error(Errc::kInvalid, fmt::format("{} is in line {} already", account.address, first->second)));
  }
  file_.accounts.push_back(std::move(account));
  return {};
}

Result<> AccountCollector::AddError(std::uint32_t line, const Error& error) {
  return AddLineError(line, error, &file_.errors);
}

void AccountCollector::Ignore(std::string_view column) {
  constexpr std::size_t kIgnoredMax = 200;
  if (ignored_.size() < kIgnoredMax && ignored_.emplace(column).second) file_.ignored_columns.emplace_back(column);
}

void AccountCollector::Note(std::string_view what, std::string name) {
  notes_[std::string(what)].push_back(std::move(name));
}

AccountFile AccountCollector::Finish() && {
  // An alias of the same address would take the account's mail, unless it is the account's own forwarding.
  std::erase_if(file_.aliases, [this](const AliasLine& alias) {
    if (alias.is_forwarding || !lines_.contains(alias.address)) return false;
    Note("aliases that are left out, because an account has their address", alias.address);
    return true;
  });
  for (const auto& [what, names] : notes_) file_.notes.push_back(fmt::format("{}: {}", what, NameSome(names)));
  return std::move(file_);
}

Result<std::uint64_t> ParseQuotaSize(std::string_view text) {
  std::string plain = mail::LowerAscii(mail::AsSeen(std::string(text)));
  std::erase(plain, ' ');
  if (plain == "none" || plain == "unlimited") return 0;
  const Result<std::uint64_t> bytes = base::ParseSize(plain);
  if (!bytes || *bytes > 1ull << 60) {
    return Error(Errc::kInvalid,
                 fmt::format("the quota {} is not a size, such as 5GB or 500MB", routing::Quoted(text)));
  }
  if (*bytes > 0 && *bytes < 1u << 16) {
    return Error(Errc::kInvalid,
                 fmt::format("the quota {} would hold no mail; give it a unit, such as MB", routing::Quoted(text)));
  }
  return *bytes;
}

Result<bool> ParseYesOrNo(std::string_view name, std::string_view text) {
  constexpr std::string_view kYes[] = {"yes", "true", "1", "x", "t"};  // PostgreSQL writes "t" and "f".
  constexpr std::string_view kNo[] = {"no", "false", "0", "", "f"};
  const std::string word = mail::LowerAscii(mail::Trim(mail::AsSeen(std::string(text))));
  if (std::ranges::count(kYes, word) > 0) return true;
  if (std::ranges::count(kNo, word) > 0) return false;
  return Error(Errc::kInvalid, fmt::format("{} must be yes or no, not {}", name, routing::Quoted(text)));
}

Result<> ReadPlainPassword(std::string_view text, AccountLine* account) {
  const Result<> checked = auth::CheckIsPassword(text);
  (checked ? account->password : account->false_password) = text;
  return auth::IsPlaceholder(text) ? Result<>() : checked;
}

Result<> ReadHash(std::string_view text, std::string_view scheme, AccountLine* account) {
  const std::size_t marks = std::min(text.find_first_not_of("!*"), text.size());
  if (marks == text.size() || auth::HasHashForm(text.substr(marks))) {
    account->is_locked = account->is_locked || text.starts_with('!') || (marks > 0 && marks < text.size());
    text.remove_prefix(marks);
  }
  if (text.empty()) return {};
  if (auth::IsPlaceholder(text)) return ReadPlainPassword(text, account);
  Result<auth::ForeignPassword> parsed = auth::ParseForeignPassword(text, scheme);
  // Older releases took a hash that they did not know for the password.
  if (!parsed || auth::IsPasslibHash(text)) account->false_password = text;
  RETURN_IF_ERROR(parsed);
  if (parsed->is_plaintext) return ReadPlainPassword(parsed->text, account);
  const bool is_des = !parsed->text.starts_with('$') && !parsed->text.starts_with('{');
  account->password_hash = (is_des ? "{CRYPT}" : "") + parsed->text;
  return {};
}

}  // namespace accounts
