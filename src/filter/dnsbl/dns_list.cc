#include "filter/dnsbl/dns_list.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "base/log.h"

namespace filter::dnsbl {
namespace {

struct TestEntries {
  std::string unlisted;
  std::vector<std::string> listed;  // One of them is enough.
};

TestEntries TestEntriesOf(ListKind kind, std::string_view zone) {
  if (kind == ListKind::kAddresses) {
    // The second is ::ffff:7f00:2, for lists that have IPv6 addresses only.
    return {"1.0.0.127", {"2.0.0.127", "2.0.0.0.0.0.f.7.f.f.f.f.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0"}};
  }
  // SURBL and URIBL document a test entry below their own domain: test.surbl.org, test.uribl.com. The last one
  // is Spam Eating Monkey's.
  while (std::ranges::count(zone, '.') >= 2) zone.remove_prefix(zone.find('.') + 1);
  return {"invalid", {"test", fmt::format("test.{}", zone), "_dnsbl_.test"}};
}

// Spamhaus refuses with 127.255.255.x, dnswl.org with 127.0.0.255, SURBL and URIBL with 127.0.0.1. In some lists of
// addresses 127.0.0.1 is a real code.
bool IsRefusal(ListKind kind, Code code) {
  if (code[1] == 255 && code[2] == 255) return true;
  return code == Code{127, 0, 0, 255} || (kind == ListKind::kDomains && code == Code{127, 0, 0, 1});
}

bool IsFault(ListState state) {
  return state != ListState::kUntested && state != ListState::kWorking;
}

std::string_view AdviceOn(ListState state) {
  switch (state) {
    case ListState::kRefused:
      return "refuses our queries; most lists refuse public resolvers (set dns.from_root = true), wrong keys, and "
             "sites over their quota";
    case ListState::kNoAnswer:
      return "does not answer; check its name and the DNS servers";
    case ListState::kNoTestEntry:
      return "lacks its test entry (RFC 5782); check its name, and that the DNS server is no public resolver and "
             "does not drop answers in 127.0.0.0/8";
    case ListState::kListsEverything:
      return "lists an address that must never be listed (RFC 5782), so it has probably shut down; stop using it";
    case ListState::kUntested:
    case ListState::kWorking:
      break;
  }
  return {};
}

}  // namespace

std::string_view ToString(ListState state) {
  constexpr std::array<std::string_view, 6> kNames = {"untested",  "working",       "refused",
                                                      "no_answer", "no_test_entry", "lists_everything"};
  return kNames.at(static_cast<std::size_t>(state));
}

DnsList::DnsList(ListKind kind, std::string zone, std::vector<ListEntry> entries)
    : kind_(kind), zone_(std::move(zone)), entries_(std::move(entries)), public_name_(entries_.at(0).PublicName()) {}

ListState DnsList::state() const {
  return health_.With([](const Health& health) { return health.state; });
}

std::optional<std::string> DnsList::Warning() const {
  const ListState now = state();
  return IsFault(now) ? std::optional(Describe(now)) : std::nullopt;
}

async::Task<void> DnsList::Test(net::Resolver* resolver) {
  Record(co_await QueryTestEntries(resolver));
}

async::Task<bool> DnsList::IsUsable(net::Resolver* resolver) {
  if (state() == ListState::kUntested) co_await Test(resolver);
  const ListState now = state();
  co_return std::ranges::any_of(entries_, [&](const ListEntry& entry) { return GivesPoints(entry, now); });
}

async::Task<std::vector<DnsList::Hit>> DnsList::LookUp(net::Resolver* resolver, std::string subject) {
  const Answer answer = co_await Query(resolver, std::move(subject));
  // A quota can run out between two tests, and the answers to these may come from a cache.
  if (answer.is_refusal) Record(ListState::kRefused);
  if (!answer.codes.empty()) {
    // A list can begin to list everything between two tests. The resolver usually has this answer in its cache.
    const Answer unlisted = co_await Query(resolver, TestEntriesOf(kind_, zone_).unlisted);
    if (unlisted.is_refusal) Record(ListState::kRefused);
    if (!unlisted.codes.empty()) Record(ListState::kListsEverything);
  }
  const ListState now = state();
  std::vector<Hit> hits;
  for (const ListEntry& entry : entries_) {
    const auto code =
        std::ranges::find_if(answer.codes, [&](Code c) { return !entry.codes || entry.codes->Matches(c); });
    if (code != answer.codes.end() && GivesPoints(entry, now)) hits.push_back({.entry = &entry, .code = *code});
  }
  co_return hits;
}

async::Task<DnsList::Answer> DnsList::Query(net::Resolver* resolver, std::string subject) const {
  const auto found = co_await resolver->LookUp(subject + '.' + zone_, net::DnsType::kA);
  if (!found) co_return Answer{.has_failed = true};
  Answer answer;
  for (const std::string& rdata : found->records) {
    Code code{};
    // Addresses outside of 127.0.0.0/8 are those of a parked domain, or of a resolver that redirects unknown names.
    if (rdata.size() != code.size() || rdata.front() != 127) continue;
    std::ranges::copy(rdata, code.begin());
    if (IsRefusal(kind_, code)) co_return Answer{.is_refusal = true};
    answer.codes.push_back(code);
  }
  co_return answer;
}

async::Task<ListState> DnsList::QueryTestEntries(net::Resolver* resolver) const {
  const TestEntries tests = TestEntriesOf(kind_, zone_);
  const Answer unlisted = co_await Query(resolver, tests.unlisted);
  if (unlisted.has_failed) co_return ListState::kNoAnswer;
  if (unlisted.is_refusal) co_return ListState::kRefused;
  if (!unlisted.codes.empty()) co_return ListState::kListsEverything;
  for (const std::string& subject : tests.listed) {
    const Answer listed = co_await Query(resolver, subject);
    if (listed.has_failed) co_return ListState::kNoAnswer;
    if (listed.is_refusal) co_return ListState::kRefused;
    if (!listed.codes.empty()) co_return ListState::kWorking;
  }
  co_return ListState::kNoTestEntry;
}

bool DnsList::GivesPoints(const ListEntry& entry, ListState state) const {
  // Sites' own lists often lack the test entry, and configurations that name one as "ZONE POINTS" have to keep working.
  const bool is_plain = kind_ == ListKind::kAddresses && !entry.codes && entry.key_name.empty();
  return state == ListState::kWorking || (state == ListState::kNoTestEntry && is_plain);
}

std::string DnsList::Describe(ListState state) const {
  const bool counts = std::ranges::any_of(entries_, [&](const ListEntry& entry) { return GivesPoints(entry, state); });
  return fmt::format("{} {}{}", public_name_, counts ? "" : "gives no points: it ", AdviceOn(state));
}

void DnsList::Record(ListState found) {
  const auto [before, after] = health_.With([found](Health& health) {
    const ListState old = health.state;
    // One lost packet shall not switch off a list that works.
    const bool is_first_miss = found == ListState::kNoAnswer && !health.has_missed_test;
    health.has_missed_test = found == ListState::kNoAnswer;
    if (!is_first_miss || old != ListState::kWorking) health.state = found;
    return std::pair(old, health.state);
  });
  if (after == before) return;
  if (IsFault(after)) {
    base::LogWarning("dns_list_failing",
                     {{"list", public_name_}, {"state", ToString(after)}, {"why", Describe(after)}});
  } else if (IsFault(before)) {
    base::LogInfo("dns_list_recovered", {{"list", public_name_}});
  }
}

}  // namespace filter::dnsbl
