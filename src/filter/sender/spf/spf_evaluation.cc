#include "filter/sender/spf/spf_evaluation.h"

#include <algorithm>

#include <fmt/format.h>

#include "filter/sender/dns_name.h"
#include "net/dns_rdata.h"

namespace filter::sender {
namespace {

using base::Errc;
using base::Error;
using base::Result;
using net::DnsType;

constexpr std::size_t kExplanationBytesMax = 400;  // Leaves a line of a reply (RFC 5321 §4.5.3.1.5) room for more.

SpfEvaluation::Outcome Failed(const Error& error) {
  const bool is_permanent = error.code() == Errc::kInvalid || error.code() == Errc::kLimit;
  return {.state = is_permanent ? Spf::State::kPermError : Spf::State::kTempError, .why = error.message()};
}

// Which of the names "%{p}" is: the domain itself, else one below it, else any (RFC 7208 §7.3).
std::string ChooseClientName(const std::vector<std::string>& names, std::string_view current) {
  const std::string domain = CanonicalName(current);
  if (std::ranges::find(names, domain) != names.end()) return domain;
  const auto below = std::ranges::find_if(names, [&](const std::string& name) { return IsWithin(name, domain); });
  if (below != names.end()) return *below;
  return names.empty() ? "unknown" : names.front();
}

}  // namespace

async::Task<SpfEvaluation::Outcome> SpfEvaluation::Check(std::string domain) {
  for (bool is_redirected = false;; is_redirected = true) {
    auto record = co_await FetchRecord(domain);
    if (!record.has_value()) co_return Failed(record.error());
    if (!record->has_value()) {
      if (!is_redirected) co_return Outcome{};
      co_return Outcome{.state = Spf::State::kPermError, .why = fmt::format("{} has no record", domain)};
    }
    const SpfRecord& rules = **record;
    for (const SpfTerm& term : rules.terms) {
      const auto matches = co_await Matches(&term, domain);
      if (!matches.has_value()) co_return Failed(matches.error());
      if (!*matches) continue;
      co_return Outcome{.state = term.state, .why = term.text, .explanation = rules.explanation, .domain = domain};
    }
    if (!rules.redirect.has_value()) co_return Outcome{.state = Spf::State::kNeutral, .why = "nothing matches"};
    if (const auto counted = CountTerm(); !counted.has_value()) co_return Failed(counted.error());
    domain = co_await NameOf(&*rules.redirect, domain);
  }
}

async::Task<std::string> SpfEvaluation::Explain(const Outcome* outcome) {
  if (!outcome->explanation.has_value()) co_return "";
  const std::string name = co_await NameOf(&*outcome->explanation, outcome->domain);
  const auto texts = co_await LookUp(name, DnsType::kTxt, false);
  // RFC 7208 §6.2: whatever is wrong with it, there is no explanation then.
  if (!texts.has_value() || texts->size() != 1) co_return "";
  const auto text = net::ParseTxt(texts->front());
  if (!text.has_value() || text->size() > kSpfRecordBytesMax) co_return "";
  const auto macro = ParseExplainString(*text);
  if (!macro.has_value()) co_return "";
  if (macro->NeedsClientName()) facts_.client_name = ChooseClientName(*co_await ClientNames(), outcome->domain);
  std::string explanation = Expand(*macro, facts_, outcome->domain);
  // The sender's address and the HELO name may have brought other bytes in. They must not get into a reply.
  if (!std::ranges::all_of(explanation, [](char c) { return c >= ' ' && c < '\x7f'; })) co_return "";
  explanation.resize(std::min(explanation.size(), kExplanationBytesMax));
  co_return explanation;
}

async::Task<Result<std::optional<SpfRecord>>> SpfEvaluation::FetchRecord(std::string domain) {
  const auto texts = co_await LookUp(domain, DnsType::kTxt, false);
  if (!texts.has_value()) co_return Error(texts.error());
  std::optional<std::string> found;
  for (const std::string& rdata : *texts) {
    auto text = net::ParseTxt(rdata);
    if (!text.has_value() || !IsSpfRecord(*text)) continue;
    if (found.has_value()) co_return Error(Errc::kInvalid, fmt::format("{} has several records", domain));
    found = std::move(text);
  }
  if (!found.has_value()) co_return std::optional<SpfRecord>();
  auto record = ParseSpfRecord(*found);
  if (record.has_value()) co_return *std::move(record);
  if (domain == facts_.domain) co_return std::move(record.error());
  co_return std::move(record.error()).In(fmt::format("the record of {}", domain));
}

async::Task<Result<bool>> SpfEvaluation::Matches(const SpfTerm* term, std::string domain) {
  if (term->kind == SpfTerm::Kind::kAll) co_return true;
  if (term->kind == SpfTerm::Kind::kIp) {
    co_return net::IsInNetwork(facts_.client, term->network, term->network.is_v6() ? term->v6_bits : term->v4_bits);
  }
  CO_RETURN_IF_ERROR(CountTerm());
  const std::string target = term->target.has_value() ? co_await NameOf(&*term->target, domain) : domain;
  switch (term->kind) {
    case SpfTerm::Kind::kInclude:
      co_return co_await MatchesInclude(target);
    case SpfTerm::Kind::kMx:
      co_return co_await MatchesMx(term, target);
    case SpfTerm::Kind::kPtr:
      co_return co_await MatchesClientName(target);
    case SpfTerm::Kind::kExists: {
      // IPv4 even when the client has IPv6 (RFC 7208 §5.7).
      const auto addresses = co_await LookUp(target, DnsType::kA, true);
      if (!addresses.has_value()) co_return Error(addresses.error());
      co_return !addresses->empty();
    }
    default:
      co_return co_await HasClient(target, term, true);
  }
}

async::Task<Result<bool>> SpfEvaluation::MatchesInclude(std::string target) {
  const Outcome outcome = co_await Check(target);
  switch (outcome.state) {
    case Spf::State::kPass:
      co_return true;
    case Spf::State::kNone:
      co_return Error(Errc::kInvalid, fmt::format("{}, which is included, has no record", target));
    case Spf::State::kPermError:
      co_return Error(Errc::kInvalid, outcome.why);
    case Spf::State::kTempError:
      co_return Error(Errc::kIo, outcome.why);
    default:
      co_return false;
  }
}

async::Task<Result<bool>> SpfEvaluation::MatchesMx(const SpfTerm* term, std::string target) {
  const auto records = co_await LookUp(target, DnsType::kMx, true);
  if (!records.has_value()) co_return Error(records.error());
  if (records->size() > kHostsMax) {
    co_return Error(Errc::kLimit, fmt::format("{} has more than {} MX records", target, kHostsMax));
  }
  for (const std::string& rdata : *records) {
    const auto host = ExchangeOf(rdata);
    if (!host.has_value() || host->empty()) continue;
    // Not counted as void: that an MX host has no IPv6 address is common, and no fault of the record.
    const auto has_client = co_await HasClient(*host, term, false);
    if (!has_client.has_value() || *has_client) co_return has_client;
  }
  co_return false;
}

async::Task<bool> SpfEvaluation::MatchesClientName(std::string target) {
  const std::vector<std::string>* names = co_await ClientNames();
  const std::string domain = CanonicalName(target);
  co_return std::ranges::any_of(*names, [&](const std::string& name) { return IsWithin(name, domain); });
}

Result<> SpfEvaluation::CountTerm() {
  if (++terms_ <= kTermsMax) return {};
  return Error(Errc::kLimit, fmt::format("more than {} terms ask the DNS", kTermsMax));
}

async::Task<std::string> SpfEvaluation::NameOf(const SpfMacro* macro, std::string current) {
  if (macro->NeedsClientName()) facts_.client_name = ChooseClientName(*co_await ClientNames(), current);
  co_return ExpandName(*macro, facts_, current);
}

async::Task<const std::vector<std::string>*> SpfEvaluation::ClientNames() {
  if (client_names_.has_value()) co_return &*client_names_;
  client_names_.emplace();
  const SpfTerm whole_address;
  // Errors are no names (RFC 7208 §5.5).
  SpfMacro reverse;
  reverse.parts = {{.letter = 'i', .is_reversed = true}, {.literal = "."}, {.letter = 'v'}, {.literal = ".arpa"}};
  auto records = co_await LookUp(ExpandName(reverse, facts_, ""), DnsType::kPtr, false);
  if (!records.has_value()) co_return &*client_names_;
  records->resize(std::min(records->size(), kHostsMax));
  for (const std::string& rdata : *records) {
    const auto name = net::ParsePtr(rdata);
    if (!name.has_value()) continue;
    const auto has_client = co_await HasClient(*name, &whole_address, false);
    if (has_client.has_value() && *has_client) client_names_->push_back(*name);
  }
  co_return &*client_names_;
}

async::Task<Result<std::vector<std::string>>> SpfEvaluation::LookUp(std::string name, DnsType type, bool counts) {
  net::DnsAnswer answer{.kind = net::DnsAnswer::Kind::kNoName};
  // RFC 7208 §4.3: what cannot be a name is one that does not exist.
  if (IsDnsName(name)) {
    ASSIGN_OR_CO_RETURN(answer, co_await resolver_->LookUp(name, type));
  }
  if (answer.records.empty() && counts && ++voids_ > kVoidsMax) {
    co_return Error(Errc::kLimit, fmt::format("more than {} names have nothing, {} is the last", kVoidsMax, name));
  }
  co_return std::move(answer.records);
}

async::Task<Result<bool>> SpfEvaluation::HasClient(std::string host, const SpfTerm* term, bool counts) {
  const DnsType type = facts_.client.is_v6() ? DnsType::kAaaa : DnsType::kA;
  const auto records = co_await LookUp(std::move(host), type, counts);
  if (!records.has_value()) co_return Error(records.error());
  for (const std::string& rdata : *records) {
    const auto text = net::ParseIp(type, rdata);
    const auto ip = text.has_value() ? net::ParseIpAddressAsWritten(*text) : std::nullopt;
    if (ip.has_value() && net::IsInNetwork(facts_.client, *ip, ip->is_v6() ? term->v6_bits : term->v4_bits))
      co_return true;
  }
  co_return false;
}

}  // namespace filter::sender
