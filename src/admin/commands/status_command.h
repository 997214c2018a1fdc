// StatusCommand: `status`: a node at a glance.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/object.hpp>

#include "admin/control/command_table.h"
#include "admin/findings/finding_list.h"
#include "base/clock.h"
#include "base/result.h"
#include "gateway/queues.h"
#include "mffs/volume.h"
#include "replog/log.h"

namespace admin {

// What a node knows of the site's health.
struct Assessment {
  FindingList findings;
  std::uint32_t self = 0;         // The node's number, or 0 without a cluster.
  bool has_all_nodes = true;      // Every node has told its findings.
  boost::json::object cluster{};  // The answer of `cluster status`, or empty without a cluster.
};

// Whom a node serves.
struct Serving {
  std::vector<std::string> domains;
  std::vector<std::string> relay_domains;
  std::optional<std::uint64_t> accounts{};  // Nothing: the index cannot be read.
  bool has_more_accounts = false;           // Than were counted.
  bool awaits_join = false;                 // It is empty, and defers all mail until it is in a cluster.
  std::string certificate{};                // Its file; empty: a self-signed one.
  std::string certificate_until{};          // "2027-03-24", of the one that expires first; empty: not known.
  struct Certificate {
    std::vector<std::string> names;
    std::string until;
  };
  std::vector<Certificate> certificates{};  // Those in use.
};

// Thread: the node's shard. Answers from memory, whatever the disk does. Whom it serves is left out if the disk keeps
// it waiting.
class StatusCommand {
 public:
  using Assess = std::function<async::Task<Assessment>()>;
  using FindServing = std::function<async::Task<Serving>()>;
  using FindSpace = std::function<async::Task<boost::json::object>()>;
  using FindBackups = std::function<boost::json::object()>;
  using FindAttachmentSearch = std::function<std::optional<boost::json::object>()>;

  // As in NodeParts.
  struct Parts {
    gateway::Queues queues;
    const mffs::Volume* volume;
    const replog::Log* log;
    const base::Clock* clock;
    std::string version;
    std::string hostname;
    std::function<std::vector<std::pair<std::string, std::uint64_t>>()> sessions;
    Assess assess{};                           // If it is null, there are no findings.
    FindServing serving{};                     // Null: it is not told.
    FindSpace space{};                         // Likewise.
    FindBackups backups{};                     // Likewise.
    FindAttachmentSearch attachment_search{};  // Null, or it gives nothing: likewise.
  };
  // The uptime counts from here.
  explicit StatusCommand(Parts parts) : parts_(std::move(parts)), started_at_(parts_.clock->SteadyNow()) {}

  void AddTo(CommandTable* table);

 private:
  async::Task<base::Result<boost::json::object>> Status();
  async::Task<boost::json::object> QueueJson() const;

  Parts parts_;
  base::SteadyTime started_at_;
};

boost::json::object ToJson(const mffs::VolumeStatus& status);
boost::json::object ToJson(const mffs::RecoveryReport& report);
boost::json::object ToJson(const replog::LogStatus& status);
boost::json::object ToJson(const queue::QueueStatus& status);

}  // namespace admin
