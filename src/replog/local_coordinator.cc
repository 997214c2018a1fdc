#include "replog/local_coordinator.h"

#include <algorithm>
#include <cerrno>
#include <charconv>

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include "base/crc32c.h"
#include "base/random.h"
#include "base/replace_file.h"

namespace replog {
namespace {

constexpr std::string_view kMagic = "PHEPOCH2\n";
constexpr std::string_view kMagicWithoutEnds = "PHEPOCH1\n";

// Blocking: on the worker.
base::Result<std::string> ReadWholeFile(const std::string& path) {
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0 && errno == ENOENT) return std::string();
  if (fd < 0) return base::ErrnoError("open " + path, errno);
  std::string text;
  char piece[4096];
  ssize_t got = 0;
  while ((got = ::read(fd, piece, sizeof piece)) > 0) text.append(piece, static_cast<std::size_t>(got));
  const int read_errno = errno;
  ::close(fd);
  if (got < 0) return base::ErrnoError("read " + path, read_errno);
  return text;
}

// Takes a decimal number and `end` from the front.
template <class T>
bool TakeNumber(std::string_view* text, char end, T* value) {
  const auto [stop, error] = std::from_chars(text->data(), text->data() + text->size(), *value);
  if (error != std::errc() || stop == text->data() + text->size() || *stop != end) return false;
  text->remove_prefix(static_cast<std::size_t>(stop - text->data()) + 1);
  return true;
}

// Each version begins with the same word and its number.
bool IsOfNewerVersion(std::string_view text) {
  constexpr std::string_view kWord = kMagic.substr(0, kMagic.find_first_of("0123456789"));
  const auto version_of = [&kWord](std::string_view file) {
    std::uint32_t version = 0;
    file.remove_prefix(kWord.size());
    return TakeNumber(&file, '\n', &version) ? version : 0;
  };
  return text.starts_with(kWord) && version_of(text) > version_of(kMagic);
}

// Two nodes that began with copies of one volume must not come to the same epoch by counting their starts.
std::uint64_t SomeSteps() {
  return 1 + base::SecureRandom64() % (std::uint64_t{1} << 20);
}

// A line without its partition.
bool TakeEpochOfLine(std::string_view* line, bool has_end, LocalEpoch* epoch) {
  std::uint64_t taken = 0;
  if (!has_end) {
    const bool is_read = TakeNumber(line, '\n', &taken);
    *epoch = {.taken = Epoch(taken), .end = {.epoch = Epoch(taken), .index = Index(0)}};
    return is_read;
  }
  std::uint64_t end = 0;
  std::uint64_t index = 0;
  std::uint8_t put_back = 0;
  const bool is_read = TakeNumber(line, ' ', &taken) && TakeNumber(line, ' ', &end) && TakeNumber(line, ' ', &index) &&
                       TakeNumber(line, '\n', &put_back) && put_back <= 1;
  *epoch = {.taken = Epoch(taken), .end = {.epoch = Epoch(end), .index = Index(index)}, .is_put_back = put_back == 1};
  return is_read;
}

}  // namespace

LocalCoordinator::LocalCoordinator(async::Executor executor, async::WorkerPool* worker, std::string path)
    : worker_(worker), path_(std::move(path)), written_(executor) {}

async::Task<base::Result<>> LocalCoordinator::Load() {
  ASSIGN_OR_CO_RETURN(base::Result<std::string> text,
                      co_await worker_->Run([path = path_] { return ReadWholeFile(path); }));
  CO_RETURN_IF_ERROR(text);
  if (text->empty()) co_return base::Result<>();
  base::Result<LocalEpochs> epochs = DecodeEpochs(*text);
  if (!epochs.has_value()) {
    if (epochs.error().code() == base::Errc::kUnsupported) {
      co_return base::Error(epochs.error().code(), path_ + ": " + epochs.error().message());
    }
    co_return base::Error(epochs.error().code(), path_ + " is damaged: " + epochs.error().message() +
                                                     "; move it away, the log knows its epochs too");
  }
  epochs_ = *std::move(epochs);
  co_return base::Result<>();
}

async::Task<base::Result<Epoch>> LocalCoordinator::TakeEpoch(PartitionId partition, Epoch own_log) {
  LocalEpoch& recorded = epochs_[partition];
  const Epoch taken(std::max(recorded.taken, own_log).value() + SomeSteps());
  recorded.taken = taken;
  // The log begins here: there is no longer one that could come back.
  if (own_log == Epoch(0)) recorded = {.taken = taken, .end = {.epoch = taken, .index = Index(0)}};
  CO_RETURN_IF_ERROR(co_await MakeDurable(++version_));
  co_return taken;
}

bool LocalCoordinator::IsOwnLog(PartitionId partition, LogEnd end) {
  // Made durable by TakeEpoch, which follows: a start that is cut short forgets nothing.
  LocalEpoch& recorded = epochs_[partition];
  const bool goes_on = end.epoch == recorded.end.epoch && end.index >= recorded.end.index;
  // A start was cut short behind its first entry, and before the end was noted: nobody was served.
  const bool has_begun = end.epoch == recorded.taken && recorded.taken != recorded.end.epoch;
  recorded.is_put_back = recorded.is_put_back || !(goes_on || has_begun);
  return !recorded.is_put_back;
}

async::Task<base::Result<>> LocalCoordinator::NoteEnds(std::vector<std::pair<PartitionId, LogEnd>> ends) {
  for (const auto& [partition, end] : ends) {
    LocalEpoch& recorded = epochs_[partition];
    recorded.end = end;
    recorded.is_put_back = false;
  }
  return MakeDurable(++version_);
}

async::Task<base::Result<>> LocalCoordinator::MakeDurable(std::uint64_t version) {
  while (durable_version_ < version) {
    if (writing_) {
      co_await written_.Wait();
      continue;
    }
    writing_ = true;
    const std::uint64_t now = version_;
    const base::Result<base::Result<>> ran =
        co_await worker_->Run([path = path_, text = EncodeEpochs(epochs_)] { return base::ReplaceFile(path, text); });
    writing_ = false;
    written_.NotifyAll();
    CO_RETURN_IF_ERROR(ran);
    CO_RETURN_IF_ERROR(*ran);
    durable_version_ = std::max(durable_version_, now);
  }
  co_return base::Result<>();
}

std::string EncodeEpochs(const LocalEpochs& epochs) {
  std::string text(kMagic);
  for (const auto& [partition, epoch] : epochs) {
    text += fmt::format("{} {} {} {} {}\n", partition.value(), epoch.taken.value(), epoch.end.epoch.value(),
                        epoch.end.index.value(), epoch.is_put_back ? 1 : 0);
  }
  const std::uint32_t checksum = base::Crc32c(base::AsBytes(text));
  text += fmt::format("end {}\n", checksum);
  return text;
}

base::Result<LocalEpochs> DecodeEpochs(std::string_view text) {
  const auto damaged = [](std::string_view what) { return base::Error(base::Errc::kCorrupt, std::string(what)); };
  if (IsOfNewerVersion(text)) {
    return base::Error(base::Errc::kUnsupported, "a newer Posthorn wrote it, so run that one; leave the file as it is");
  }
  const bool has_ends = text.starts_with(kMagic);
  if (!has_ends && !text.starts_with(kMagicWithoutEnds)) return damaged("it does not begin with PHEPOCH2");
  static_assert(kMagic.size() == kMagicWithoutEnds.size());
  const std::size_t end = text.rfind("end ");
  if (end == std::string_view::npos) return damaged("its end is missing");
  std::string_view last = text.substr(end + 4);
  std::uint32_t checksum = 0;
  if (!TakeNumber(&last, '\n', &checksum) || !last.empty()) return damaged("its end is missing");
  if (checksum != base::Crc32c(base::AsBytes(text.substr(0, end)))) return damaged("its checksum is wrong");
  LocalEpochs epochs;
  std::string_view lines = text.substr(kMagic.size(), end - kMagic.size());
  while (!lines.empty()) {
    std::uint32_t partition = 0;
    LocalEpoch epoch;
    if (!TakeNumber(&lines, ' ', &partition) || !TakeEpochOfLine(&lines, has_ends, &epoch)) {
      return damaged("a line cannot be read");
    }
    epochs[PartitionId(partition)] = epoch;
  }
  return epochs;
}

}  // namespace replog
