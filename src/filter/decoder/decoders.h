// Decoders: finds the links of PDFs and images and the names in archives, in confined processes.
// docs/design/filter.md, "Decoders"
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "async/worker_pool.h"
#include "base/bounded_table.h"
#include "base/clock.h"
#include "base/guarded.h"
#include "base/metrics.h"
#include "filter/decoder/decoder_health.h"
#include "filter/decoder/decoder_process.h"
#include "filter/decoder/settings.h"

namespace filter::decoder {

// Clients with a good reputation have decoders of their own, so that they never wait behind a flood from strangers.
enum class Lane : std::uint8_t { kKnownClients, kOthers };

// One for a node. Each lane has a process for every four cores, which starts with its first file.
//
// Thread: any. Memory: the links of the last 4,096 files, at most 8 MiB.
class Decoders {
 public:
  struct File {
    FileFormat format = FileFormat::kImage;
    std::string_view bytes{};
    // The results.
    std::string lines{};  // For ParseLinkLines(), or for ParseListing() if the file is an archive.
    Outcome outcome = Outcome::kSkipped;
  };

  // `program` is the path of `posthorn`. Borrows the clock and the registry.
  Decoders(const std::string& program, const base::Clock* clock, base::MetricsRegistry* metrics);

  // Takes `settings->wait` at most, and no time if the lane's queue is full. A file that could not be decoded keeps the
  // lines that were found until then. The arguments outlive the task, which is not cancelled with its caller.
  async::Task<void> Decode(std::vector<File>* files, const Settings* settings, Lane lane);
  // Runs other work that is too long for a session's thread on a thread of the lane. False: the lane was too busy.
  async::Task<bool> RunInLane(std::function<void()> work, const Settings* settings, Lane lane);
  // Counts a file that there was no memory for.
  void CountSkipped(FileFormat format);

  // What the operator should know, for `posthorn status`.
  std::vector<std::string> Warnings(const Settings& settings);

 private:
  struct Pending {
    File* file;
    std::string digest;
  };
  struct Workers {
    Workers(const std::string& program, std::size_t count);
    base::Guarded<std::vector<std::unique_ptr<DecoderProcess>>> idle;  // One for each thread that has no job.
    async::WorkerPool threads;                                         // Last: its jobs end before the processes do.
  };

  Workers& WorkersOf(Lane lane) { return lane == Lane::kKnownClients ? of_known_clients_ : of_others_; }
  void DecodeInTurn(const std::vector<Pending>& pending, const Settings& settings, base::SteadyTime deadline,
                    DecoderProcess* process);
  bool Recall(const Pending& pending);
  void Count(FileFormat format, const Reply& reply);

  const base::Clock* clock_;
  std::array<base::Counter*, static_cast<std::size_t>(LastOf(Outcome{})) + 1> outcomes_{};
  base::Counter* repeated_;
  std::array<base::Histogram*, 3> cpu_seconds_{};  // One each for images, PDFs and archives.
  base::Guarded<DecoderHealth> health_;
  base::Guarded<base::BoundedTable<DecodedFile>> remembered_;  // By digest.
  Workers of_known_clients_;
  Workers of_others_;
};

}  // namespace filter::decoder
