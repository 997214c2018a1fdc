// The first sentence of `status` and `cluster status`: whether mail is safe, and what to do. Pure
// functions of the commands' JSON answers.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

namespace admin {

enum class Health : std::uint8_t {
  kOk,
  kWarning,   // Mail is safe and served, but something needs attention.
  kCritical,  // Some mail is not served, is deferred, dropped or damaged, or has lost its redundancy.
};
std::string_view ToString(Health health);

struct HealthSummary {
  Health health = Health::kOk;
  std::string sentence;

  // As "health" and "summary".
  void AddTo(boost::json::object* answer) const;
};

// Of an answer to cluster.status.
HealthSummary SummarizeCluster(const boost::json::object& status);
// Of an answer to status, with or without a cluster.
HealthSummary SummarizeNode(const boost::json::object& status);

// "node 3 (mx3.example.org)"; without a host name "node 3".
std::string NodeName(std::uint64_t node, std::string_view hostname);

}  // namespace admin
