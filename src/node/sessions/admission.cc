#include "node/sessions/admission.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>

#include <sys/resource.h>

#include "front/front.h"
#include "node/cluster/fronts.h"
#include "node/outgoing/queue_runner.h"

namespace node {
namespace {

// Connections take a descriptor each, and the volume, the index and mail for others need some too.
double ConnectionsMost(const NodeConfig& config) {
  constexpr double kPartForConnections = 0.9;
  const auto most = static_cast<double>(config.limits_connections);
  rlimit descriptors{};
  if (::getrlimit(RLIMIT_NOFILE, &descriptors) != 0) return most;
  return std::min(most, kPartForConnections * static_cast<double>(descriptors.rlim_cur));
}

// Of the places that the users' connections leave to other servers, which many users with open mail programs may keep
// few: that is no flood.
double ConnectionsInUse(Node::Parts* parts) {
  const auto smtp = static_cast<double>(parts->listeners->sessions("smtp"));
  const double others = std::max(0.0, parts->listeners->connections() - smtp);
  return smtp / std::max(1.0, ConnectionsMost(parts->config) - others);
}

// Without the mail that is kept only because it may be asked for.
double MemoryInUse(const Node::Parts& parts) {
  const std::uint64_t used = parts.buffers->used_bytes();
  const std::uint64_t kept = std::min(parts.log->Status().body_cache_bytes, used);
  return static_cast<double>(used - kept) / static_cast<double>(parts.buffers->budget_bytes());
}

double SpaceInUse(const Node::Parts& parts) {
  const mffs::SpaceStatus space = parts.volume->Status().space;
  return static_cast<double>(space.live_bytes) / static_cast<double>(space.capacity_bytes);
}

front::QueueLoad OwnQueueLoad(Node::Parts* parts) {
  // An operator who has stopped deliveries wants the queue to grow.
  if (parts->config.deliver_workers == 0) return {};
  const queue::MailQueue& queue = *parts->queue;
  const std::chrono::duration<double> within = queue.served_within();
  const double suspect_wait =
      std::min(queue.WaitOf(mail::Class::kSuspect) / within, smtp::LoadReadings::kSuspectWaitMost);
  const double bulk_wait = std::max(queue.WaitOf(mail::Class::kBulk), queue.WaitOfLarge()) / within;
  return {.backlog = std::max({queue.AgeOfFirst(mail::Class::kKnown), queue.AgeOfFirst(mail::Class::kNormal),
                               queue.AgeOfFirst(mail::Class::kUnjudged)}),
          .parked_wait = std::max(suspect_wait, bulk_wait)};
}

}  // namespace

front::QueueLoad QueueLoadOf(Node::Parts* parts) {
  if (!IsFront(*parts)) return OwnQueueLoad(parts);
  const front::QueueLoad site = parts->front->queue_load();
  if (!parts->queue_runner->RunsAny()) return site;
  const front::QueueLoad own = OwnQueueLoad(parts);
  return {.backlog = std::max(site.backlog, own.backlog), .parked_wait = std::max(site.parked_wait, own.parked_wait)};
}

void MakeAdmission(Node::Parts* parts) {
  parts->admission = std::make_unique<smtp::Admission>(
      parts->world.clock, AddAdmissionMetrics(&parts->metrics), [parts] { return parts->volume->HasSpareTime(); },
      parts->buffers->budget_bytes());
  parts->load_watch = std::make_unique<LoadWatch>(
      LoadWatch::World{.executor = parts->executor(),
                       .admission = parts->admission.get(),
                       .queue = parts->queue.get(),
                       .memory = [parts] { return MemoryInUse(*parts); },
                       .connections = [parts] { return ConnectionsInUse(parts); },
                       .space = [parts] { return SpaceInUse(*parts); },
                       .queue_load = [parts] { return QueueLoadOf(parts); },
                       .lobby_wait = [parts] { return parts->listeners->LobbyWait(); },
                       .reputation =
                           [parts](const std::string& client_ip) {
                             return parts->known_senders ? parts->known_senders->PointsOf(client_ip) : 0;
                           },
                       .metrics = &parts->metrics});
  parts->services.Add(service::Phase::kBackground, parts->load_watch.get());
}

}  // namespace node
