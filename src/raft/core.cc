#include "raft/core.h"

#include <algorithm>

#include <dlfcn.h>
#include <sys/prctl.h>

#include "base/check.h"
#include "raft/wire.h"

namespace raft {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::uint32_t kLayout = 2;  // src/raft/engine/main.go has the other one.
constexpr std::size_t kAnswerSize = 64 * 1024;

// Never closed: its threads outlive every Core. One of them naps for 20 us at a time while the engine is in use, and
// would be woken thousands of times a second. They inherit how late their timers may be; a call that meets
// the collector is now and then as late.
void* OpenObject(const std::filesystem::path& object) {
  constexpr unsigned long kSlackNanoseconds = 20'000'000;
  const int before = prctl(PR_GET_TIMERSLACK);
  prctl(PR_SET_TIMERSLACK, kSlackNanoseconds);
  void* const handle = dlopen(object.c_str(), RTLD_NOW | RTLD_LOCAL | RTLD_NODELETE);
  prctl(PR_SET_TIMERSLACK, static_cast<unsigned long>(std::max(before, 0)));
  return handle;
}

template <class Function>
bool Find(void* object, const char* name, Function*& function) {
  function = reinterpret_cast<Function*>(dlsym(object, name));
  return function != nullptr;
}

}  // namespace

struct Core::Calls {
  std::uint32_t (*layout)() = nullptr;
  std::uint32_t (*make)(std::uint32_t, std::uint32_t, std::uint32_t) = nullptr;
  void (*free)(std::uint32_t) = nullptr;
  std::int64_t (*turn)(std::uint32_t, const void*, std::uint64_t, void*, std::uint64_t) = nullptr;
  std::int64_t (*answer)(std::uint32_t, void*, std::uint64_t) = nullptr;
  void (*seed)(std::uint64_t) = nullptr;
};

Result<std::unique_ptr<Core>> Core::Load(const std::filesystem::path& object, CoreOptions options) {
  void* const handle = OpenObject(object);
  if (handle == nullptr) {
    return Error(Errc::kNotFound, std::string("a node of a cluster needs the Raft engine: ") + dlerror() +
                                      ". The Debian package has it. In the sources, run "
                                      "`scripts/install/install-dependencies.sh cluster`, then `make build`");
  }
  auto calls = std::make_unique<Calls>();
  const bool has_all =
      Find(handle, "posthorn_raft_layout", calls->layout) && Find(handle, "posthorn_raft_new", calls->make) &&
      Find(handle, "posthorn_raft_free", calls->free) && Find(handle, "posthorn_raft_turn", calls->turn) &&
      Find(handle, "posthorn_raft_answer", calls->answer) && Find(handle, "posthorn_raft_seed", calls->seed);
  if (!has_all || calls->layout() != kLayout) {
    return Error(Errc::kUnsupported,
                 object.string() + " belongs to another version of Posthorn; install both from one package");
  }
  return std::unique_ptr<Core>(new Core(std::move(calls), options));
}

Core::Core(std::unique_ptr<Calls> calls, const CoreOptions& options)
    : calls_(std::move(calls)),
      number_(calls_->make(options.election_ticks, options.heartbeat_ticks, options.open_entries_max)),
      answer_(kAnswerSize, '\0') {}

Core::~Core() {
  calls_->free(number_);
}

Result<std::vector<Report>> Core::Turn(std::span<const Order> orders) {
  orders_.clear();
  for (const Order& order : orders) Encode(order, orders_);
  std::int64_t size = calls_->turn(number_, orders_.data(), orders_.size(), answer_.data(), answer_.size());
  if (size < 0) return Error(Errc::kCorrupt, "the Raft engine cannot read what it was told");
  if (static_cast<std::uint64_t>(size) > answer_.size()) {
    answer_.resize(static_cast<std::size_t>(size));
    CHECK(calls_->answer(number_, answer_.data(), answer_.size()) == size);
  }
  return DecodeReports(std::string_view(answer_).substr(0, static_cast<std::size_t>(size)));
}

void Core::SeedElections(std::uint64_t seed) {
  calls_->seed(seed);
}

}  // namespace raft
