// The readers of the formats behind ParseAccountFile(), and what they share. docs/reference/accounts.md
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "accounts/import/account_file.h"

namespace accounts {

// Collects what a file has, each address once, and what is left out of it. Borrows the options.
class AccountCollector {
 public:
  // `is_unicode`: the file was UTF-8 or had a byte order mark. Otherwise only passwords in ASCII are taken, because a
  // wrong guess at the charset would give a user a password that nobody can type.
  AccountCollector(const AccountFileOptions* options, bool is_unicode) : options_(options), is_unicode_(is_unicode) {}

  const AccountFileOptions& options() const { return *options_; }
  // Canonical, and with the options' domain if it has none.
  base::Result<std::string> AddressOf(std::string_view text) const;

  // `read` tells whether the line was understood. Errors: kInvalid (so many were not that reading on is useless).
  base::Result<> Add(AccountLine account, const base::Result<>& read);
  base::Result<> AddError(std::uint32_t line, const base::Error& error);
  void AddAlias(AliasLine alias) { file_.aliases.push_back(std::move(alias)); }
  void Ignore(std::string_view column);
  // The note becomes "`what`: a, b and 3 more".
  void Note(std::string_view what, std::string name);

  AccountFile Finish() &&;

 private:
  const AccountFileOptions* options_;
  bool is_unicode_;
  AccountFile file_;
  std::unordered_map<std::string, std::uint32_t> lines_;
  std::set<std::string, std::less<>> ignored_;
  std::map<std::string, std::vector<std::string>> notes_;
};

// Each takes valid UTF-8 with LF as line ends. Errors: kInvalid (the file as a whole).
base::Result<> ReadCsvAccounts(std::string_view text, AccountCollector* collector);
// Dovecot's passwd-file with ':' as the separator, or docker-mailserver's postfix-accounts.cf with '|'.
base::Result<> ReadPasswdAccounts(std::string_view text, char separator, AccountCollector* collector);
base::Result<> ReadMailuAccounts(std::string_view text, AccountCollector* collector);

// Whether the first row names the columns, if `start` has a whole one.
base::Result<> CheckCsvHeader(std::string_view start);

// The errors of these are sentences about one line, and never repeat a password.
base::Result<std::uint64_t> ParseQuotaSize(std::string_view text);
base::Result<bool> ParseYesOrNo(std::string_view name, std::string_view text);
// With a placeholder the account gets no password.
base::Result<> ReadPlainPassword(std::string_view text, AccountLine* account);
// As in /etc/shadow, a '!' before the hash locks the account, and a '*' or '!' alone is no password.
base::Result<> ReadHash(std::string_view text, std::string_view scheme, AccountLine* account);

}  // namespace accounts
