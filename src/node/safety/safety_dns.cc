#include "node/safety/safety_dns.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <deque>
#include <string>
#include <utility>

#include "async/deadline.h"
#include "async/side_by_side.h"
#include "node/dns/dns_check.h"

namespace node {
namespace {

constexpr std::size_t kRecordChecksAtOnce = 32;
constexpr std::chrono::seconds kRecordChecksTakeMax{20};

async::Task<void> WorkOffRecordChecks(net::Resolver* resolver, const CheckedServer* server,
                                      std::deque<CheckedRecord*>* waiting) {
  while (!waiting->empty()) {
    CheckedRecord* const record = waiting->front();
    waiting->pop_front();
    base::Result<net::DnsAnswer> answer = co_await resolver->LookUp(record->needed.name, record->needed.type);
    record->finding = co_await CheckDnsRecord(resolver, server, record->needed, std::move(answer));
  }
}

async::Task<void> RunRecordChecks(net::Resolver* resolver, CheckedServer server, std::deque<CheckedRecord*> waiting) {
  std::vector<async::Task<void>> workers;
  for (std::size_t i = 0; i < std::min(kRecordChecksAtOnce, waiting.size()); ++i)
    workers.push_back(WorkOffRecordChecks(resolver, &server, &waiting));
  co_await async::RunAtMost(async::SideBySide(std::move(workers)), kRecordChecksTakeMax);
}

async::Task<void> CheckRecordsOfMachine(net::Resolver* resolver, NodeConfig config, MachineFacts* machine) {
  config.hostname = machine->hostname;
  std::vector<DnsRecord> needed = NeededDnsRecords(config, machine->addresses);
  // If the host name is also a domain, its SPF record is checked with that domain.
  const bool is_domain = std::ranges::count(config.domains, needed.front().name) > 0;
  std::erase_if(needed, [is_domain, host = needed.front().name](const DnsRecord& record) {
    const bool is_spf_of_host = record.purpose == DnsRecord::Purpose::kSpf && record.name == host && !is_domain;
    return record.purpose != DnsRecord::Purpose::kAddress && !is_spf_of_host;
  });
  if (machine->addresses.empty()) {
    const base::Result<net::DnsAnswer> answer = co_await resolver->LookUp(needed.front().name, needed.front().type);
    machine->addresses = AddressesToName({}, needed.front(), answer);
  }
  for (const std::string& ip : machine->addresses) needed.push_back(ReverseRecord(config, ip));
  for (DnsRecord& record : needed) machine->records.push_back({.needed = std::move(record)});
  std::deque<CheckedRecord*> waiting;
  for (CheckedRecord& record : machine->records) waiting.push_back(&record);
  co_await RunRecordChecks(resolver, {.config = &config, .addresses = machine->addresses}, std::move(waiting));
}

}  // namespace

async::Task<void> CheckRecordsOfMachines(net::Resolver* resolver, const NodeConfig* config,
                                         std::vector<MachineFacts>* machines) {
  std::vector<async::Task<void>> checks;
  for (MachineFacts& machine : *machines) checks.push_back(CheckRecordsOfMachine(resolver, *config, &machine));
  return async::SideBySide(std::move(checks));
}

async::Task<void> CheckRecordsOfDomains(net::Resolver* resolver, const NodeConfig* config,
                                        const std::vector<MachineFacts>* machines, std::vector<DomainFacts>* domains) {
  CheckedServer server{.config = config};
  for (const MachineFacts& machine : *machines) {
    server.addresses.insert(server.addresses.end(), machine.addresses.begin(), machine.addresses.end());
    server.cluster_hosts.push_back(machine.hostname);
  }
  std::deque<CheckedRecord*> waiting;
  for (DomainFacts& domain : *domains) {
    for (CheckedRecord& record : domain.records) waiting.push_back(&record);
  }
  return RunRecordChecks(resolver, std::move(server), std::move(waiting));
}

}  // namespace node
