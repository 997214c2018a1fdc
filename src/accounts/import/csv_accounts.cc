// Tables with a header row: spreadsheets, the exports of Google Workspace, Microsoft 365 and PostfixAdmin, and the
// table "mailbox" of PostfixAdmin and mailcow.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/import/account_formats.h"
#include "accounts/profile.h"
#include "auth/password_mistakes.h"
#include "base/utf8.h"
#include "mail/ascii.h"
#include "mail/text/csv.h"
#include "mail/text/typed_text.h"

namespace accounts {
namespace {

using base::Errc;
using base::Error;
using base::Result;

enum class Column : std::uint8_t {
  kAddress,
  kPrincipalName,
  kUsername,
  kProxyAddresses,
  kPassword,
  kHash,
  kScheme,
  kName,
  kGivenName,
  kFamilyName,
  kRecoveryAddress,
  kQuota,
  kQuotaInMegabytes,
  kLocked,
  kBlocked,
  kActive,
  kStatus,
  kKind,
};

// In lower case, and without all that is no letter.
constexpr std::pair<std::string_view, Column> kTitles[] = {{"address", Column::kAddress},
                                                           {"email", Column::kAddress},
                                                           {"emailaddress", Column::kAddress},
                                                           {"mail", Column::kAddress},
                                                           {"userprincipalname", Column::kPrincipalName},
                                                           {"username", Column::kUsername},
                                                           {"proxyaddresses", Column::kProxyAddresses},
                                                           {"password", Column::kPassword},
                                                           {"passwordhash", Column::kHash},
                                                           {"hash", Column::kHash},
                                                           {"passwordhashfunction", Column::kScheme},
                                                           {"name", Column::kName},
                                                           {"fullname", Column::kName},
                                                           {"displayname", Column::kName},
                                                           {"firstname", Column::kGivenName},
                                                           {"givenname", Column::kGivenName},
                                                           {"lastname", Column::kFamilyName},
                                                           {"familyname", Column::kFamilyName},
                                                           {"surname", Column::kFamilyName},
                                                           {"recoveryaddress", Column::kRecoveryAddress},
                                                           {"recoveryemail", Column::kRecoveryAddress},
                                                           {"alternateemailaddress", Column::kRecoveryAddress},
                                                           {"quota", Column::kQuota},
                                                           {"quotamb", Column::kQuotaInMegabytes},
                                                           {"locked", Column::kLocked},
                                                           {"blockcredential", Column::kBlocked},
                                                           {"disabled", Column::kBlocked},
                                                           {"suspended", Column::kBlocked},
                                                           {"active", Column::kActive},
                                                           {"enabled", Column::kActive},
                                                           {"accountenabled", Column::kActive},
                                                           {"status", Column::kStatus},
                                                           {"kind", Column::kKind},
                                                           {"usertype", Column::kKind}};

// The details that fill footers. An export may have several columns for one, so the first here with a value counts.
constexpr std::pair<std::string_view, std::string_view> kDetailTitles[] = {
    {"jobtitle", "title"},    {"employeetitle", "title"},   {"title", "title"},          {"department", "department"},
    {"company", "company"},   {"companyname", "company"},   {"organization", "company"}, {"workphone", "phone"},
    {"officephone", "phone"}, {"telephonenumber", "phone"}, {"primaryphone", "phone"},   {"phonenumber", "phone"},
    {"phone", "phone"},       {"mobilephone", "mobile"},    {"mobile", "mobile"}};

// Google Workspace adds remarks: "Email Address [Required]".
std::string PlainTitle(const std::string& cell) {
  std::string title = mail::LowerAscii(mail::AsSeen(cell));
  title.resize(std::min(title.find('[', 1), title.size()));
  std::erase_if(title, [](char c) { return !mail::IsAsciiAlpha(c); });
  return title;
}

struct AccountColumns {
  std::vector<std::string> titles{};
  std::map<Column, std::size_t> places{};
  std::vector<std::pair<std::string_view, std::size_t>> details{};  // With their places, as kDetailTitles orders them.
  bool has_only_hashes = false;

  bool Has(Column column) const { return places.contains(column); }
};

// PostfixAdmin and mailcow call the address "username". Beside another column of addresses, that is just a login name.
void AdaptToMailboxTable(AccountColumns* columns) {
  using enum Column;
  if (columns->Has(kAddress) || columns->Has(kPrincipalName)) columns->places.erase(kUsername);
  if (!columns->Has(kUsername) || !columns->Has(kActive)) return;
  columns->has_only_hashes = true;
  // PostfixAdmin's download has this title and megabytes. Its database has "modified" and bytes.
  const bool is_download = std::ranges::count(columns->titles, "lastmodified", PlainTitle) > 0;
  if (auto quota = is_download ? columns->places.extract(kQuota) : decltype(columns->places)::node_type())
    columns->places.emplace(kQuotaInMegabytes, quota.mapped());
}

void FindDetailColumns(AccountColumns* columns) {
  // The "phone" of a mailbox table is a private number for resetting the password.
  if (columns->has_only_hashes) return;
  std::map<std::string, std::size_t, std::less<>> places;
  for (std::size_t i = 0; i < columns->titles.size(); ++i) places.emplace(PlainTitle(columns->titles[i]), i);
  for (const auto& [title, name] : kDetailTitles) {
    if (const auto place = places.find(title); place != places.end())
      columns->details.emplace_back(name, place->second);
  }
}

Result<AccountColumns> ReadHeader(const mail::CsvRow& header) {
  AccountColumns columns{.titles = header.cells};
  for (std::size_t i = 0; i < header.cells.size(); ++i) {
    const auto* const known =
        std::ranges::find(kTitles, PlainTitle(header.cells[i]), &std::pair<std::string_view, Column>::first);
    if (known != std::end(kTitles) && !columns.places.emplace(known->second, i).second) {
      return Error(Errc::kInvalid,
                   fmt::format("line {}: two columns mean \"{}\"; remove one", header.line, known->first));
    }
  }
  AdaptToMailboxTable(&columns);
  FindDetailColumns(&columns);
  if (columns.Has(Column::kAddress) || columns.Has(Column::kPrincipalName) || columns.Has(Column::kUsername))
    return columns;
  return Error(
      Errc::kInvalid,
      fmt::format("line {}: the first line must name the columns in English, such as: address,password,name,quota",
                  header.line));
}

struct ProxyAddress {
  std::string_view text;
  bool is_primary = false;
};

// The mail addresses in "SMTP:ann@x.test+smtp:a+b@x.test+SIP:ann@x.test". A name may have a '+', but a domain may not.
std::vector<ProxyAddress> SplitProxyAddresses(std::string_view text) {
  std::vector<ProxyAddress> addresses;
  for (std::size_t at = text.find('@'); at != std::string_view::npos; at = text.find('@')) {
    const std::size_t begin = text.find_last_of(":;,| \n", at) + 1;
    const std::size_t end = std::min(text.find_first_of("+;,| \n\"]", at), text.size());
    const std::string_view type = text.substr(0, begin);
    const std::string_view address = text.substr(begin, end - begin);
    // An X.500 name may end with a mail address, and its spaces part it from its type.
    const bool is_x500 = mail::LowerAscii(address).contains("/cn=");
    if (!is_x500 && (!type.ends_with(':') || mail::LowerAscii(type).ends_with("smtp:")))
      addresses.push_back({.text = address, .is_primary = type.ends_with("SMTP:")});
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return addresses;
}

// Such a domain stays with Microsoft. Its guests have their principal names there, too.
bool IsMicrosoftTenantAddress(std::string_view address) {
  return mail::LowerAscii(address).ends_with(".onmicrosoft.com");
}

// One row below the header.
class AccountRow {
 public:
  AccountRow(const mail::CsvRow* row, const AccountColumns* columns, AccountCollector* collector)
      : row_(row), columns_(columns), collector_(collector), account_{.line = row->line} {}

  Result<> Collect() && {
    if (row_->cells.size() > columns_->titles.size()) {
      return collector_->AddError(
          row_->line, Error(Errc::kInvalid,
                            "it has more cells than the first line; put a text that contains the separator in quotes"));
    }
    const std::vector<ProxyAddress> proxies = SplitProxyAddresses(Cell(Column::kProxyAddresses));
    const std::string_view address = ChooseAddress(proxies);
    if (const std::string_view why = WhyLeftOut(address); !why.empty()) {
      collector_->Note(why, std::string(address));
      return {};
    }
    const Result<> read = Read(address, proxies);
    return collector_->Add(std::move(account_), read);
  }

 private:
  std::string_view RawCell(Column column) const {
    const auto place = columns_->places.find(column);
    if (place == columns_->places.end() || place->second >= row_->cells.size()) return {};
    return row_->cells[place->second];
  }

  std::string_view Cell(Column column) const { return mail::Trim(RawCell(column)); }

  std::string_view ChooseAddress(const std::vector<ProxyAddress>& proxies) const {
    const auto primary = std::ranges::find_if(proxies, &ProxyAddress::is_primary);
    std::string_view fallback;
    for (const std::string_view address : {Cell(Column::kAddress), primary == proxies.end() ? "" : primary->text,
                                           Cell(Column::kPrincipalName), Cell(Column::kUsername)}) {
      if (!address.empty() && !IsMicrosoftTenantAddress(address)) return address;
      if (fallback.empty()) fallback = address;
    }
    return fallback;
  }

  std::string_view WhyLeftOut(std::string_view address) const {
    const std::string kind = mail::LowerAscii(Cell(Column::kKind));
    if (columns_->Has(Column::kPrincipalName) && (kind == "guest" || Cell(Column::kPrincipalName).contains("#EXT#")))
      return "guests are left out";
    if (IsMicrosoftTenantAddress(address)) return "accounts at onmicrosoft.com are left out";
    if (columns_->has_only_hashes && (kind == "location" || kind == "thing" || kind == "group"))
      return "calendar resources are left out";
    return {};
  }

  Result<> Read(std::string_view address, const std::vector<ProxyAddress>& proxies) {
    ASSIGN_OR_RETURN(account_.address, collector_->AddressOf(address));
    RETURN_IF_ERROR(ReadAliases(proxies));
    RETURN_IF_ERROR(ReadLock());
    account_.given_name = Cell(Column::kGivenName);
    account_.family_name = Cell(Column::kFamilyName);
    account_.name = Cell(Column::kName);
    if (account_.name.empty()) account_.name = mail::Trim(account_.given_name + " " + account_.family_name);
    account_.recovery_address = mail::Trim(mail::AsSeen(std::string(Cell(Column::kRecoveryAddress))));
    ReadDetails();
    RETURN_IF_ERROR(ReadQuota());
    return ReadPassword();
  }

  void ReadDetails() {
    for (const auto& [name, place] : columns_->details) {
      std::string_view cell = place < row_->cells.size() ? mail::Trim(row_->cells[place]) : std::string_view();
      // Exports write an apostrophe so that a spreadsheet does not take the number for a formula.
      if (cell.starts_with("'+")) cell.remove_prefix(1);
      if (!cell.empty()) account_.details.emplace(name, base::CutText(cell, Profile::kTextBytesMax));
    }
  }

  Result<> ReadAliases(const std::vector<ProxyAddress>& proxies) {
    const std::string_view login = Cell(Column::kPrincipalName);
    if (!login.empty() && collector_->AddressOf(login) != account_.address)
      collector_->Note("these accounts have their mail address, and not their user principal name", account_.address);
    for (const ProxyAddress& proxy : proxies) {
      ASSIGN_OR_RETURN(std::string alias, collector_->AddressOf(proxy.text));
      if (IsMicrosoftTenantAddress(alias)) {
        collector_->Note("aliases at onmicrosoft.com are left out", std::move(alias));
      } else if (alias != account_.address) {
        collector_->AddAlias({.line = row_->line, .address = std::move(alias), .targets = {account_.address}});
      }
    }
    return {};
  }

  Result<> ReadLock() {
    for (const Column column : {Column::kLocked, Column::kBlocked, Column::kActive}) {
      if (!columns_->Has(column)) continue;
      // With 2, mailcow accepts mail but no login, as a lock does.
      const std::string_view cell = column == Column::kActive && Cell(column) == "2" ? "0" : Cell(column);
      ASSIGN_OR_RETURN(const bool is_set, ParseYesOrNo(columns_->titles[columns_->places.at(column)], cell));
      account_.is_locked = account_.is_locked || is_set != (column == Column::kActive);
    }
    // Other systems have other words in a column of this name, so an unknown one is no error.
    const std::string status = mail::LowerAscii(mail::AsSeen(std::string(Cell(Column::kStatus))));
    for (const std::string_view word : {"suspended", "archived", "disabled", "inactive"})
      account_.is_locked = account_.is_locked || status.contains(word);
    return {};
  }

  Result<> ReadQuota() {
    std::string quota(Cell(Column::kQuota));
    if (quota.empty()) quota = Cell(Column::kQuotaInMegabytes);
    if (quota.empty() || (columns_->has_only_hashes && quota == "-1")) return {};  // PostfixAdmin without quotas.
    if (Cell(Column::kQuota).empty() && mail::IsAsciiDigit(quota.back())) quota += " MB";
    ASSIGN_OR_RETURN(account_.quota_bytes, ParseQuotaSize(quota));
    return {};
  }

  Result<> ReadPassword() {
    const std::string_view password = RawCell(Column::kPassword);
    const std::string_view hash = Cell(Column::kHash);
    if (!password.empty() && !hash.empty()) return Error(Errc::kInvalid, "it has a password and a hash; leave one");
    const std::string_view scheme = Scheme();
    if (password.empty()) return ReadHash(hash, scheme, &account_);
    if (columns_->has_only_hashes || !scheme.empty() || auth::HasHashForm(mail::Trim(password)))
      return ReadHash(mail::Trim(password), scheme, &account_);
    if (mail::Trim(password) != password) return Error(Errc::kInvalid, "the password begins or ends with a space");
    if (!auth::MayBeBareDigest(password)) return ReadPlainPassword(password, &account_);
    account_.false_password = password;
    return Error(
        Errc::kInvalid,
        "the password may be a hash; put its scheme in front, such as {SHA1}, or {PLAIN} if it is none, or give --scheme");
  }

  // Google Workspace writes "SHA-1" for Dovecot's "SHA1".
  std::string_view Scheme() const {
    const std::string_view cell = Cell(Column::kScheme);
    if (mail::EqualsIgnoreCase(cell, "SHA-1")) return "SHA1";
    if (mail::EqualsIgnoreCase(cell, "MD5")) return "PLAIN-MD5";
    return cell.empty() ? collector_->options().scheme : cell;
  }

  const mail::CsvRow* row_;
  const AccountColumns* columns_;
  AccountCollector* collector_;
  AccountLine account_;
};

}  // namespace

Result<> ReadCsvAccounts(std::string_view text, AccountCollector* collector) {
  mail::CsvReader reader(text);
  ASSIGN_OR_RETURN(std::optional<mail::CsvRow> row, reader.Next());
  if (!row) return {};
  ASSIGN_OR_RETURN(const AccountColumns columns, ReadHeader(*row));
  for (std::size_t i = 0; i < columns.titles.size(); ++i) {
    const auto is_here = [i](const auto& place) { return place.second == i; };
    const bool is_used = std::ranges::any_of(columns.places, is_here) || std::ranges::any_of(columns.details, is_here);
    if (!is_used && !mail::Trim(columns.titles[i]).empty()) collector->Ignore(columns.titles[i]);
  }
  while (true) {
    ASSIGN_OR_RETURN(row, reader.Next());
    if (!row) return {};
    RETURN_IF_ERROR(AccountRow(&*row, &columns, collector).Collect());
  }
}

Result<> CheckCsvHeader(std::string_view start) {
  const std::optional<mail::CsvRow> header = mail::CsvReader(start).Next().value_or(std::nullopt);
  if (header) RETURN_IF_ERROR(ReadHeader(*header));
  return {};
}

}  // namespace accounts
