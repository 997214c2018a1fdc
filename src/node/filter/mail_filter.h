// The filter of a node: its steps and thresholds, as the configuration has them.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "filter/decoder/settings.h"
#include "filter/dnsbl/list_set.h"
#include "filter/filter.h"
#include "filter/rules/rule_set.h"
#include "filter/training/learn_shared.h"
#include "node/config/config.h"
#include "node/node_parts.h"

namespace node {

// What the filter's steps know beside the configuration. Any of it may be missing.
struct FilterKnowledge {
  std::shared_ptr<const filter::SharedClassifier> classifier{};  // What it has learned outlives a reload.
  std::shared_ptr<const filter::rules::RuleSet> own_rules{};     // The operator's.
  std::shared_ptr<const filter::signals::DomainLists> domain_lists{};
  filter::dnsbl::Lists dns_lists{};
  std::function<bool(std::string_view domain)> is_managed_domain{};
  std::shared_ptr<filter::decoder::Decoders> decoders{};
};

// What filter::Rules are made of: these hold the steps, and cannot be compared.
struct FilterKeys {
  bool is_on = true;
  std::uint64_t suspect_at = 0;
  bool takes_earned_threshold = true;
  std::uint64_t held_at = 0;
  std::chrono::seconds dns_wait{};
  bool judges_after_commit = false;
  bool enforces_dmarc = false;
  std::vector<std::string> steps_off;
  filter::guests::GuestRules guests;
  filter::decoder::Settings decoding;
  std::string hostname;
  std::vector<std::string> domains;
  std::vector<std::string> relays_in_front;

  filter::Rules Rules(FilterKnowledge knowledge) const;
  friend bool operator==(const FilterKeys&, const FilterKeys&) = default;
};
FilterKeys FilterKeysOf(const NodeConfig& config);

// Whether a server that hands on what strangers have sent has the address.
bool IsInFront(const NodeConfig& config, const std::string& ip);

// What is released was good mail: the classifier learns that, as the word of `account`. Empty: of an operator, for all.
async::Task<void> LearnFromReleased(Node::Parts* parts, queue::QueueId id, std::string account);

// Gives the sessions their judge, and the classifier its teacher. After the resolver was made.
void MakeJudge(Node::Parts* parts);
// Call it after MakeJudge() has made a filter, when the table of commands exists.
void MakeWithdrawals(Node::Parts* parts);
// Just before these threads start; and before they stop, when their last session has ended.
void MakeJudgesOfSessionThreads(Node::Parts* parts);
async::Task<void> StopJudgesOfSessionThreads(Node::Parts* parts);

// For all judges. Session threads have them when SessionThreads::Update() returns.
void SetFilterRules(Node::Parts* parts, const FilterKeys& keys);

}  // namespace node
