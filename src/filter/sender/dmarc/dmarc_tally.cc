#include "filter/sender/dmarc/dmarc_tally.h"

#include <algorithm>
#include <utility>

namespace filter::sender {
namespace {

constexpr std::size_t kSignaturesMax = 10;
constexpr std::size_t kSelectorBytesMax = 255;
// Of a row beside its texts: nodes, and what their allocation takes.
constexpr std::size_t kRowBytes = 400;
constexpr std::size_t kSignatureBytes = 100;
// Domains that only have `left_out` are counted too.
constexpr std::size_t kDomainBytes = 200;

std::vector<DmarcRow::Signature> SignaturesOf(const std::vector<DkimResult>& results) {
  std::vector<DmarcRow::Signature> signatures;
  for (const DkimResult& result : results) {
    if (result.domain.empty()) continue;  // It could not be read.
    signatures.push_back({.domain = result.domain,
                          .selector = result.selector.substr(0, kSelectorBytesMax),
                          .result = std::string(ToString(result.state))});
  }
  // Those that pass tell more (RFC 9990 §3.1.3).
  std::ranges::sort(signatures, [](const auto& a, const auto& b) {
    const bool a_passes = a.result == "pass";
    const bool b_passes = b.result == "pass";
    return a_passes != b_passes ? a_passes : a < b;
  });
  if (signatures.size() > kSignaturesMax) signatures.resize(kSignaturesMax);
  return signatures;
}

DmarcRow RowOf(const DmarcTally::Mail& mail) {
  DmarcRow row{.client_ip = std::string(mail.client_ip),
               .author = mail.dmarc->domain,
               .is_spf_aligned = mail.dmarc->is_spf_aligned,
               .is_dkim_aligned = mail.dmarc->is_dkim_aligned,
               .state = mail.dmarc->state,
               .policy = mail.dmarc->policy,
               .was_suspect = mail.is_suspect,
               .was_refused = mail.is_refused};
  if (mail.spf != nullptr) {
    row.spf_domain = mail.spf->domain;
    row.spf_result = ToString(mail.spf->state);
    row.is_spf_of_helo = mail.spf->is_of_helo;
  }
  if (mail.signatures != nullptr) row.signatures = SignaturesOf(*mail.signatures);
  return row;
}

std::size_t BytesOf(const DmarcRow& row) {
  std::size_t bytes = kRowBytes + row.client_ip.size() + row.author.size() + row.spf_domain.size();
  for (const DmarcRow::Signature& signature : row.signatures) {
    bytes += kSignatureBytes + signature.domain.size() + signature.selector.size();
  }
  return bytes;
}

}  // namespace

void DmarcTally::SetOn(bool is_on) {
  const auto hold = lock_.ToChange();
  is_on_ = is_on;
  if (is_on) return;
  bytes_ = 0;
  counts_.clear();
}

void DmarcTally::Add(const Mail& mail) {
  const bool is_known = mail.dmarc->state == Dmarc::State::kPass || mail.dmarc->state == Dmarc::State::kFail;
  if (!mail.dmarc->wants_reports || !is_known) return;
  const auto hold = lock_.ToChange();
  if (!is_on_) return;
  DmarcCounts* const counts = CountsOf(mail.dmarc->policy_domain);
  if (counts != nullptr) Count(RowOf(mail), 1, counts);
}

void DmarcTally::Load(const std::map<std::string, DmarcCounts>& counts) {
  const auto hold = lock_.ToChange();
  if (!is_on_) return;
  for (const auto& [domain, before] : counts) {
    DmarcCounts* const now = CountsOf(domain);
    if (now == nullptr) return;
    now->left_out += before.left_out;
    for (const auto& [row, mails] : before.rows) Count(row, mails, now);
  }
}

DmarcCounts* DmarcTally::CountsOf(const std::string& domain) {
  const auto known = counts_.find(domain);
  if (known != counts_.end()) return &known->second;
  if (bytes_ + kDomainBytes > bytes_max_) return nullptr;
  bytes_ += kDomainBytes + domain.size();
  return &counts_[domain];
}

void DmarcTally::Count(DmarcRow row, std::uint64_t mails, DmarcCounts* counts) {
  if (const auto known = counts->rows.find(row); known != counts->rows.end()) {
    known->second += mails;
    return;
  }
  const std::size_t bytes = BytesOf(row);
  if (bytes_ + bytes > bytes_max_) {
    counts->left_out += mails;
    return;
  }
  bytes_ += bytes;
  counts->rows.emplace(std::move(row), mails);
}

std::map<std::string, DmarcCounts> DmarcTally::counts() const {
  const auto hold = lock_.ToRead();
  return counts_;
}

std::map<std::string, DmarcCounts> DmarcTally::Take() {
  const auto hold = lock_.ToChange();
  bytes_ = 0;
  return std::exchange(counts_, {});
}

}  // namespace filter::sender
