#include "accounts/import/account_file.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "accounts/import/account_formats.h"
#include "base/text.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"
#include "mail/text/typed_text.h"

namespace accounts {
namespace {

using base::Result;

enum class AccountFormat : std::uint8_t { kCsv, kPasswdFile, kDockerMailserver, kMailu };

// By the first line that is neither empty nor a comment.
AccountFormat DetectAccountFormat(std::string_view text) {
  std::string_view line;
  while (!text.empty() && (line.empty() || line.starts_with('#'))) line = mail::Trim(base::TakeUntil(&text, '\n'));
  const std::size_t end = std::min(line.find_first_of(":|,;\t\""), line.size());
  constexpr std::string_view kSections[] = {"config", "domain", "user", "alias", "relay"};
  const bool is_section =
      std::ranges::count(kSections, line.substr(0, end)) > 0 && (line.substr(end) == ":" || line.substr(end) == ": []");
  if (is_section || line == "---" || line.starts_with('{')) return AccountFormat::kMailu;
  if (line.substr(end).starts_with(':')) return AccountFormat::kPasswdFile;
  const bool has_address = line.substr(0, end).contains('@');
  return has_address && line.substr(end).starts_with('|') ? AccountFormat::kDockerMailserver : AccountFormat::kCsv;
}

Result<> ReadAccountsOf(std::string_view text, AccountCollector* collector) {
  switch (DetectAccountFormat(text)) {
    case AccountFormat::kCsv:
      return ReadCsvAccounts(text, collector);
    case AccountFormat::kPasswdFile:
      return ReadPasswdAccounts(text, ':', collector);
    case AccountFormat::kDockerMailserver:
      return ReadPasswdAccounts(text, '|', collector);
    case AccountFormat::kMailu:
      return ReadMailuAccounts(text, collector);
  }
  std::unreachable();
}

}  // namespace

Result<AccountFile> ParseAccountFile(std::string bytes, const AccountFileOptions& options) {
  std::string labelled = mail::LabelledTextOfFile(std::move(bytes));
  RETURN_IF_ERROR(CheckIsText(labelled));
  AccountCollector collector(&options, mail::IsValidUtf8(labelled));
  const std::string text = mail::TextOfFile(std::move(labelled));
  RETURN_IF_ERROR(ReadAccountsOf(text, &collector));
  return std::move(collector).Finish();
}

Result<> CheckAccountFileStart(std::string bytes) {
  const std::string text = mail::TextOfFile(std::move(bytes));
  RETURN_IF_ERROR(CheckIsText(text));
  const std::string_view whole_lines = std::string_view(text).substr(0, text.rfind('\n') + 1);
  return DetectAccountFormat(whole_lines) == AccountFormat::kCsv ? CheckCsvHeader(whole_lines) : Result<>();
}

}  // namespace accounts
