#include "deliver/tls_policy/text_record.h"

#include <algorithm>

#include "base/hex.h"
#include "base/text.h"
#include "mail/address/address.h"
#include "mail/ascii.h"
#include "net/dns_rdata.h"

namespace deliver::tls_policy {
namespace {

constexpr std::size_t kIdBytesMax = 32;
constexpr std::string_view kByMail = "mailto:";
constexpr std::string_view kToAPage = "https://";

// RFC 6068: what follows a '?' would be header fields of the mail.
std::optional<ReportTarget> ReadMailto(std::string_view uri) {
  const auto address = mail::Address::Parse(base::UnescapeHex(uri.substr(0, uri.find('?')), '%'), {.utf8 = true});
  if (!address.has_value()) return std::nullopt;
  return ReportTarget{.address = address->ToString()};
}

// No byte of it may end a line of the request.
std::optional<ReportTarget> ReadPage(std::string_view uri) {
  constexpr std::string_view kUsualPort = ":443";
  constexpr std::size_t kHostBytesMax = 253;
  const std::size_t host_end = std::min(uri.size(), uri.find_first_of("/?#"));
  std::string host = mail::LowerAscii(uri.substr(0, host_end));
  if (host.ends_with(kUsualPort)) host.resize(host.size() - kUsualPort.size());
  const auto is_of_host = [](char c) { return mail::IsAsciiAlnum(c) || c == '-' || c == '.'; };
  if (host.empty() || host.size() > kHostBytesMax || !std::ranges::all_of(host, is_of_host)) return std::nullopt;
  std::string path(uri.substr(host_end, uri.find('#', host_end) - host_end));
  if (!std::ranges::all_of(path, [](char c) { return c > ' ' && c <= '~'; })) return std::nullopt;
  if (!path.starts_with('/')) path.insert(0, 1, '/');
  return ReportTarget{.host = std::move(host), .path = std::move(path)};
}

}  // namespace

std::optional<std::string> OnlyRecord(const std::vector<std::string>& rdatas, std::string_view version) {
  std::optional<std::string> only;
  for (const std::string& rdata : rdatas) {
    const std::optional<std::string> text = net::ParseTxt(rdata);
    if (!text.has_value()) continue;
    std::string_view rest(*text);
    if (mail::Trim(base::TakeUntil(&rest, ';')) != version) continue;
    if (only.has_value()) return std::nullopt;
    only = std::string(rest);
  }
  return only;
}

std::optional<std::string_view> FieldOf(std::string_view record, std::string_view name) {
  while (!record.empty()) {
    std::string_view value = mail::Trim(base::TakeUntil(&record, ';'));
    if (mail::Trim(base::TakeUntil(&value, '=')) == name) return mail::Trim(value);
  }
  return std::nullopt;
}

std::optional<std::string> ReadStsId(const std::vector<std::string>& rdatas) {
  const std::optional<std::string> record = OnlyRecord(rdatas, "v=STSv1");
  if (!record.has_value()) return std::nullopt;
  const std::optional<std::string_view> id = FieldOf(*record, "id");
  const bool is_id =
      id.has_value() && !id->empty() && id->size() <= kIdBytesMax && std::ranges::all_of(*id, mail::IsAsciiAlnum);
  return is_id ? std::optional(std::string(*id)) : std::nullopt;
}

std::vector<ReportTarget> ReadReportTargets(const std::vector<std::string>& rdatas, std::size_t count_max) {
  std::vector<ReportTarget> targets;
  const std::optional<std::string> record = OnlyRecord(rdatas, "v=TLSRPTv1");
  if (!record.has_value()) return targets;
  std::string_view uris = FieldOf(*record, "rua").value_or("");
  while (!uris.empty() && targets.size() < count_max) {
    const std::string_view uri = mail::Trim(base::TakeUntil(&uris, ','));
    auto target = mail::StartsWithIgnoreCase(uri, kByMail)    ? ReadMailto(uri.substr(kByMail.size()))
                  : mail::StartsWithIgnoreCase(uri, kToAPage) ? ReadPage(uri.substr(kToAPage.size()))
                                                              : std::nullopt;
    if (target.has_value()) targets.push_back(*std::move(target));
  }
  return targets;
}

}  // namespace deliver::tls_policy
