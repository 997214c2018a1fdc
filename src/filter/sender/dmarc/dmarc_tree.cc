#include "filter/sender/dmarc/dmarc_tree.h"

#include <algorithm>

#include "filter/sender/dns_name.h"
#include "net/dns_rdata.h"

namespace filter::sender {
namespace {

using base::Error;
using base::Result;

constexpr std::size_t kLabelsKept = 7;  // RFC 9989 §4.10, step 4: of a longer name, after the name itself.

// The one DMARC record among the TXT records of a name. Several are none.
std::optional<DmarcRecord> SelectRecord(const std::vector<std::string>& texts) {
  std::optional<DmarcRecord> found;
  for (const std::string& rdata : texts) {
    const auto text = net::ParseTxt(rdata);
    auto record = text.has_value() ? ParseDmarcRecord(*text) : std::nullopt;
    if (!record.has_value()) continue;
    if (found.has_value()) return std::nullopt;
    found = record;
  }
  return found;
}

}  // namespace

std::vector<std::string> NamesToWalk(std::string_view domain) {
  std::vector<std::string> names{std::string(domain)};
  std::string_view name = ParentOf(domain);
  while (LabelsOf(name) > kLabelsKept) name = ParentOf(name);
  for (; !name.empty(); name = ParentOf(name)) names.emplace_back(name);
  return names;
}

std::string OrganizationOf(std::string_view start, const std::vector<PublishedRecord>& found) {
  for (const PublishedRecord& one : found) {
    if (one.record.public_suffix == DmarcRecord::PublicSuffix::kNo) return one.domain;
    if (one.record.public_suffix != DmarcRecord::PublicSuffix::kYes || one.domain == start) continue;
    // The name one label below the suffix.
    const std::string_view below = start.substr(0, start.size() - one.domain.size() - 1);
    const std::size_t dot = below.rfind('.');
    return std::string(start.substr(dot == std::string_view::npos ? 0 : dot + 1));
  }
  return found.empty() ? std::string(start) : found.back().domain;
}

const PublishedRecord* RecordFor(std::string_view author, const std::vector<PublishedRecord>& found) {
  if (found.empty()) return nullptr;
  if (found.front().domain == author) return &found.front();
  const std::string organization = OrganizationOf(author, found);
  const auto own = std::ranges::find(found, organization, &PublishedRecord::domain);
  return own != found.end() ? &*own : &found.back();
}

async::Task<Result<std::optional<DmarcRecord>>> DmarcTree::At(std::string domain) {
  if (const auto known = known_.find(domain); known != known_.end()) co_return known->second;
  const std::string name = "_dmarc." + domain;
  std::optional<DmarcRecord> record;
  if (IsDnsName(name)) {
    ASSIGN_OR_CO_RETURN(const net::DnsAnswer answer, co_await resolver_->LookUp(name, net::DnsType::kTxt));
    record = SelectRecord(answer.records);
  }
  known_.emplace(std::move(domain), record);
  co_return record;
}

async::Task<Result<std::vector<PublishedRecord>>> DmarcTree::Walk(std::string start) {
  std::vector<PublishedRecord> found;
  for (const std::string& name : NamesToWalk(start)) {
    const auto record = co_await At(name);
    if (!record.has_value()) {
      // Some top-level domains never answer such questions. Their domains would have no result for good.
      if (LabelsOf(name) == 1) break;
      co_return Error(record.error());
    }
    if (!record->has_value()) continue;
    found.push_back({.domain = name, .record = **record});
    if ((*record)->public_suffix != DmarcRecord::PublicSuffix::kUnknown) break;
  }
  co_return found;
}

}  // namespace filter::sender
