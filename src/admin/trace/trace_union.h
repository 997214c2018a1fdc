// TraceUnion: one answer to trace.find, made of those of several nodes.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include <boost/json/object.hpp>

namespace admin {

// A mail that several nodes know counts once, as the one told it that knows how it came. Its copy may have moved away
// since: what other nodes know of later times is added.
class TraceUnion {
 public:
  explicit TraceUnion(std::uint32_t limit) : limit_(limit) {}

  void Add(boost::json::object answer);
  void AddSilent(std::uint32_t node) { silent_.insert(node); }
  // The newest first. With "silent_nodes", if there are any.
  boost::json::object Take();

 private:
  const std::uint32_t limit_;
  std::map<std::string, boost::json::object> mails_;  // By their ids.
  std::set<std::uint32_t> silent_;
  bool has_more_ = false;
};

}  // namespace admin
