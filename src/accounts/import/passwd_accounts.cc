// Dovecot's passwd-file, and docker-mailserver's postfix-accounts.cf, from which that server writes one.
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "accounts/import/account_formats.h"
#include "base/text.h"
#include "mail/ascii.h"

namespace accounts {
namespace {

using base::Result;

// "NAME" or "NAME=VALUE".
Result<> ReadExtraField(std::string_view field, AccountCollector* collector, AccountLine* account) {
  const std::string_view name = base::TakeUntil(&field, '=');
  const bool is_rule =
      name == "userdb_quota_rule" && (field.starts_with("*:storage=") || field.starts_with("*:bytes="));
  if (is_rule || name == "userdb_quota_storage_size") {
    const bool counts_kilobytes = is_rule && base::TakeUntil(&field, '=') == "*:storage";
    std::string size(base::TakeUntil(&field, ':'));
    if (counts_kilobytes && !size.empty() && mail::IsAsciiDigit(size.back())) size += 'k';
    ASSIGN_OR_RETURN(account->quota_bytes, ParseQuotaSize(size));
  } else if (name == "nologin" || name == "fail") {
    account->is_locked = true;
  } else if (name == "allow_nets" || name == "allow_real_nets") {
    account->is_locked = true;
    collector->Note(
        "accounts with allow_nets arrive locked; run `policy set --login-networks` for each, then `user unlock`",
        account->address);
  } else if (!name.empty()) {
    collector->Ignore(name);
  }
  return {};
}

// user:password:uid:gid:gecos:home:shell:extra_fields, or user|password|extra_fields.
Result<> ReadPasswdLine(std::string_view line, char separator, AccountCollector* collector, AccountLine* account) {
  if (!line.contains(separator))
    return base::Error(base::Errc::kInvalid, std::string("it is not user") + separator + "password");
  std::array<std::string_view, 7> fields;
  for (std::size_t i = 0; i < (separator == ':' ? fields.size() : 2); ++i)
    fields[i] = base::TakeUntil(&line, separator);
  ASSIGN_OR_RETURN(account->address, collector->AddressOf(fields[0]));
  account->name = base::TakeUntil(&fields[4], ',');
  while (!line.empty()) RETURN_IF_ERROR(ReadExtraField(base::TakeUntil(&line, ' '), collector, account));
  const std::string& scheme = collector->options().scheme;
  return ReadHash(mail::Trim(fields[1]), scheme.empty() ? "CRYPT" : scheme, account);
}

}  // namespace

Result<> ReadPasswdAccounts(std::string_view text, char separator, AccountCollector* collector) {
  for (std::uint32_t number = 1; !text.empty(); ++number) {
    const std::string_view line = mail::Trim(base::TakeUntil(&text, '\n'));
    if (line.empty() || line.starts_with('#')) continue;
    AccountLine account{.line = number};
    const Result<> read = ReadPasswdLine(line, separator, collector, &account);
    RETURN_IF_ERROR(collector->Add(std::move(account), read));
  }
  return {};
}

}  // namespace accounts
