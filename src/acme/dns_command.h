// The operator's program that creates and removes the TXT record of a DNS-01 challenge (RFC 8555 §8.4).
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "acme/challenge.h"
#include "async/asio.h"
#include "async/worker_pool.h"
#include "base/result.h"

namespace acme {

struct DnsCommand {
  std::vector<std::string> words{};  // The program's path and its first arguments.
  std::chrono::milliseconds timeout{};
};

// Runs it without a shell, with three more arguments: `action`, the record's name with its last dot, and its value. It
// is killed with its process group at the timeout, or when the caller is cancelled. The worker starts it, since that
// reads the disk. Errors: one sentence, with the end of what it has printed.
async::Task<base::Result<>> RunDnsCommand(async::WorkerPool* worker, DnsCommand command, std::string action,
                                          Challenge challenge);

}  // namespace acme
