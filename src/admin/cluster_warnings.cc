#include "admin/cluster_warnings.h"

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include <boost/json/array.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cluster/member/copy_steps.h"

namespace admin {

namespace json = boost::json;

namespace {

void AddWarningsOfNode(const json::object& node, std::vector<std::string>* warnings) {
  const auto number = node.at("node").to_number<std::uint32_t>();
  const json::value* const behind = node.if_contains("clock_behind_milliseconds");
  if (behind != nullptr && std::chrono::milliseconds(std::abs(behind->as_int64())) >= cluster::member::kClockOff) {
    warnings->push_back(fmt::format("the clocks of node {} and this one differ by {} s; run an NTP client", number,
                                    std::abs(behind->as_int64()) / 1000));
  }
  std::vector<std::string> keys;
  for (const json::value& key : node.at("config_differs").as_array()) keys.emplace_back(key.as_string());
  if (keys.empty()) return;
  warnings->push_back(
      fmt::format("the files of node {} differ from the cluster's configuration in {}", number, fmt::join(keys, ", ")));
}

}  // namespace

std::vector<std::string> WarningsOf(const json::object& status) {
  std::vector<std::string> warnings;
  if (const json::value* const failure = status.if_contains("failure")) {
    warnings.push_back("this node is silent in the cluster: " + std::string(failure->as_string()));
  }
  if (status.at("has_one_copy").as_bool()) {
    warnings.emplace_back(
        "only the node that serves has all mail: no other one is in step. With cluster.copies_min = 2 "
        "new mail is refused meanwhile");
  }
  if (status.at("needs_restart").as_bool()) {
    warnings.emplace_back(
        "this node keeps no copies of the others' mail, and they none of its own, until it is restarted");
  }
  if (status.at("map_leader").to_number<std::uint32_t>() == 0) {
    warnings.emplace_back(
        "nobody leads the user map: a majority of the nodes that vote must run and reach each other. "
        "Until then it cannot change");
  }
  for (const json::value& node : status.at("nodes").as_array()) AddWarningsOfNode(node.as_object(), &warnings);
  return warnings;
}

}  // namespace admin
