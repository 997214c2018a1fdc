#include "admin/compliance/mail_query.h"

#include <chrono>
#include <cstddef>
#include <initializer_list>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "admin/accounts/parts.h"
#include "base/utc_time.h"
#include "mail/time_text.h"
#include "smtp/submission/envelope_record.h"

namespace admin {
namespace {

using base::Result;
using imap::SearchKey;

Result<std::chrono::sys_days> ParseSoughtDay(const std::string& text) {
  const auto midnight = mail::ParseTimeAs(text, "%E4Y-%m-%d");
  if (midnight && base::FormatUtc(*midnight, "%Y-%m-%d") == text)
    return std::chrono::floor<std::chrono::days>(*midnight);
  return base::Error(base::Errc::kInvalid, fmt::format("\"{}\" is not a day; write it as 2026-12-24", text));
}

}  // namespace

Result<SearchScope> ScopeOfQuery(const op::MailQuery& request) {
  SearchScope scope;
  for (const std::string& address : request.accounts) {
    ASSIGN_OR_RETURN(scope.addresses.emplace_back(), CanonicalAddress(address));
  }
  for (const std::string& domain : request.domains) {
    ASSIGN_OR_RETURN(scope.domains.emplace_back(), CanonicalDomainName(domain));
  }
  return scope;
}

Result<SearchKey> KeyOfQuery(const op::MailQuery& request) {
  SearchKey all;
  std::size_t header_keys = 0;
  const auto seek = [&](const std::string& text, std::initializer_list<std::string_view> fields) {
    SearchKey any{.kind = SearchKey::Kind::kOr};
    if (text.empty()) return;
    for (const std::string_view field : fields)
      any.children.push_back(
          {.kind = SearchKey::Kind::kHeader, .field = std::string(field), .text = text, .text_index = header_keys++});
    all.children.push_back(std::move(any));
  };
  seek(request.from, {"From"});
  seek(request.to, {"To", "Cc", "Bcc", "Delivered-To", smtp::kEnvelopeToField});
  seek(request.subject, {"Subject"});
  if (!request.text.empty()) all.children.push_back({.kind = SearchKey::Kind::kText, .text = request.text});
  if (!request.since.empty()) {
    ASSIGN_OR_RETURN(const std::chrono::sys_days first, ParseSoughtDay(request.since));
    all.children.push_back({.kind = SearchKey::Kind::kSince, .date = first});
  }
  if (!request.until.empty()) {
    ASSIGN_OR_RETURN(const std::chrono::sys_days last, ParseSoughtDay(request.until));
    all.children.push_back({.kind = SearchKey::Kind::kBefore, .date = last + std::chrono::days(1)});
  }
  return all;
}

}  // namespace admin
