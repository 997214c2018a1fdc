#include "mail/envelope/old_form.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/bytes.h"
#include "base/crc32c.h"

namespace mail {
namespace {

// The next marks stand in the place of ORCPT. No client can give them, because they have spaces.
constexpr std::string_view kPolicyCopyMark = "Copy of sent mail";
constexpr std::string_view kTeamSentCopyMark = "Sent folder";
constexpr std::string_view kShardMark = "Archive shard ";  // The address of the shard follows.
static_assert(std::max({kPolicyCopyMark.size(), kTeamSentCopyMark.size(), kShardMark.size()}) == kRoleMarkBytesMax);

// Stands in the place of the protocol.
constexpr std::string_view kTlsReportMark = "TLSRPT";

// Such mail has these in either form, but only the old one takes its meaning from them.
constexpr std::string_view kRedirectField = "X-Sieve-Redirected-From: ";
constexpr std::string_view kRuleReportField = "X-Sieve-Report: failure\r\n";
constexpr std::string_view kPostmasterOriginal = "rfc822;postmaster@";

void WriteMark(Recipient* recipient) {
  recipient->original = std::string(MarkedOriginal(recipient->role, recipient->original));
  if (!recipient->shard.empty()) recipient->original = std::string(kShardMark) + std::exchange(recipient->shard, {});
  if (recipient->role > Role::kListMember) recipient->role = Role::kAddressee;
}

void ReadMark(Recipient* recipient) {
  if (recipient->role != Role::kAddressee) return;
  recipient->role = TakeMarkedRole(&recipient->original);
  if (!recipient->original.starts_with(kShardMark) || recipient->original == kShardMark) return;
  recipient->role = Role::kArchive;
  recipient->shard = std::exchange(recipient->original, {}).substr(kShardMark.size());
}

std::vector<std::string> RedirectorsIn(std::string_view fields) {
  std::vector<std::string> accounts;
  for (std::size_t at = fields.find(kRedirectField); at != std::string_view::npos;
       at = fields.find(kRedirectField, at + 1)) {
    const std::string_view rest = fields.substr(at + kRedirectField.size());
    if (at == 0 || fields[at - 1] == '\n') accounts.emplace_back(rest.substr(0, rest.find('\r')));
  }
  return accounts;
}

Origin OriginOfOwnMail(const Envelope& envelope) {
  if (envelope.fields == kRuleReportField) return Origin::kRuleReport;
  const auto is_of_list = [](const Recipient& one) { return one.role == Role::kListMember; };
  const auto is_postmaster = [](const Recipient& one) { return one.original.starts_with(kPostmasterOriginal); };
  if (envelope.sender.empty() && std::ranges::any_of(envelope.recipients, is_postmaster))
    return Origin::kPostmasterNotice;
  if (std::ranges::any_of(envelope.recipients, is_of_list)) return Origin::kList;
  return envelope.cls == Class::kBulk && !envelope.sender.empty() ? Origin::kDmarcReport : Origin::kNotice;
}

Origin OriginOf(const Envelope& envelope) {
  constexpr std::array<std::pair<std::string_view, Origin>, 5> kProtocols{{{kRuleMark, Origin::kRule},
                                                                           {kTlsReportMark, Origin::kTlsReport},
                                                                           {"JMAP", Origin::kJmap},
                                                                           {"CalDAV", Origin::kCalendar},
                                                                           {"LMTP", Origin::kLmtp}}};
  for (const auto& [word, origin] : kProtocols) {
    if (envelope.protocol.contains(word)) return origin;
  }
  if (!envelope.auth_account.empty()) return Origin::kSubmission;
  return envelope.client_ip.empty() && envelope.protocol.empty() ? OriginOfOwnMail(envelope) : Origin::kSmtp;
}

}  // namespace

Envelope WithMarks(Envelope envelope) {
  for (Recipient& recipient : envelope.recipients) WriteMark(&recipient);
  if (envelope.origin == Origin::kTlsReport) envelope.protocol = kTlsReportMark;
  if (envelope.origin != Origin::kRule) return envelope;
  envelope.protocol = kRuleMark;
  // Older programs find the owner in the first alias, and rate limit the mail by HELO.
  envelope.helo = fmt::format("{:08x}", base::Crc32c(base::AsBytes(envelope.owner.address)));
  if (envelope.redirectors.empty()) envelope.aliases.insert(envelope.aliases.begin(), envelope.owner.address);
  return envelope;
}

void ReadMarks(Envelope* envelope) {
  for (Recipient& recipient : envelope->recipients) ReadMark(&recipient);
  envelope->origin = OriginOf(*envelope);
  envelope->redirectors = RedirectorsIn(envelope->fields);
  envelope->owner.id = {};
  envelope->owner.address = envelope->redirectors.empty() ? envelope->auth_account : envelope->redirectors.back();
  if (envelope->origin != Origin::kRule && envelope->origin != Origin::kTlsReport) return;
  envelope->protocol.clear();
  envelope->helo.clear();
  if (envelope->origin != Origin::kRule || !envelope->redirectors.empty() || envelope->aliases.empty()) return;
  envelope->owner.address = std::move(envelope->aliases.front());
  envelope->aliases.erase(envelope->aliases.begin());
}

std::string_view MarkedOriginal(Role role, std::string_view original) {
  if (role == Role::kPolicyCopy) return kPolicyCopyMark;
  return role == Role::kTeamSentCopy ? kTeamSentCopyMark : original;
}

Role TakeMarkedRole(std::string* original) {
  if (*original != kPolicyCopyMark && *original != kTeamSentCopyMark) return Role::kAddressee;
  return std::exchange(*original, {}) == kPolicyCopyMark ? Role::kPolicyCopy : Role::kTeamSentCopy;
}

}  // namespace mail
