// StatisticsCommands: statistics.day, statistics.reasons, reports.show: what the console plots and tabulates.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "admin/accounts/parts.h"
#include "admin/operations/addresses.h"
#include "admin/operations/node.h"
#include "admin/operations/queue.h"
#include "console/statistics.h"

namespace admin {

// Thread: the node's shard.
class StatisticsCommands {
 public:
  // All borrowed.
  struct World {
    const AccountParts* parts = nullptr;
    // Stores this node's counts of these domains.
    std::function<async::Task<base::Result<>>(std::vector<std::string> domains)> flush;
    // Reads the reports that have come for this domain.
    std::function<async::Task<base::Result<>>(std::string domain)> read_reports;
  };

  explicit StatisticsCommands(World world) : world_(std::move(world)) {}

  void AddTo(CommandTable* table);

 private:
  Answer ShowDay(op::StatisticsDay request) const;
  Answer ShowReasons(op::StatisticsReasons request) const;
  Answer ShowReports(op::ReportsShow request) const;
  Answer FlushHere(op::NodeFlushStatistics request) const;
  // Of today and the days before it, with all that the nodes have counted so far. No domains: the whole site.
  async::Task<base::Result<console::DayStatistics>> Read(std::vector<std::string> domains, std::uint32_t days) const;
  std::uint32_t Today() const;

  World world_;
  const CommandTable* table_ = nullptr;
};

}  // namespace admin
