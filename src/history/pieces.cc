#include "history/pieces.h"

#include <algorithm>

#include "mffs/format/format.h"

namespace history {

// A read under way: there while it lasts, also when it ends by cancellation.
class Pieces::Reading {
 public:
  Reading(Pieces* pieces, Name name) : pieces_(pieces), name_(name) {
    pieces_->reading_[name_] = std::make_shared<async::Notifier>(pieces_->executor_);
  }
  ~Reading() {
    const auto it = pieces_->reading_.find(name_);
    it->second->NotifyAll();
    pieces_->reading_.erase(it);
  }
  Reading(const Reading&) = delete;
  Reading& operator=(const Reading&) = delete;

 private:
  Pieces* pieces_;
  Name name_;
};

async::Task<base::Result<std::string>> Pieces::Read(mffs::Location place, std::uint32_t head_bytes,
                                                    std::uint32_t offset, std::uint32_t size) {
  const std::uint64_t around = std::uint64_t{mffs::RecordHeader::kEncodedSize} + head_bytes;
  if (place.IsNowhere() || place.size < around) {
    co_return base::Error(base::Errc::kNotFound, "the record of the history is gone");
  }
  const auto body_bytes = static_cast<std::uint32_t>(place.size - around);
  if (offset >= body_bytes) co_return std::string();
  size = std::min(size, body_bytes - offset);
  if (size > kKeptBytesMax) co_return co_await volume_->ReadBody(place, offset, size);
  std::string bytes;
  while (bytes.size() < size) {
    const auto at = static_cast<std::uint32_t>(offset + bytes.size());
    ASSIGN_OR_CO_RETURN(const Piece piece, co_await PieceOf({place, at / kPieceBytes}, body_bytes));
    const std::string_view rest =
        std::string_view(*piece).substr(std::min<std::size_t>(at % kPieceBytes, piece->size()));
    if (rest.empty()) break;
    bytes += rest.substr(0, size - bytes.size());
  }
  co_return bytes;
}

async::Task<base::Result<Pieces::Piece>> Pieces::PieceOf(Name name, std::uint32_t body_bytes) {
  // Who waited looks again: the read may have failed, or been given up.
  for (auto read = reading_.find(name); read != reading_.end(); read = reading_.find(name)) {
    const std::shared_ptr<async::Notifier> ended = read->second;
    co_await ended->Wait();
  }
  if (const auto found = by_name_.find(name); found != by_name_.end()) {
    kept_.splice(kept_.begin(), kept_, found->second);
    co_return found->second->second;
  }
  const Reading reading(this, name);
  const std::uint32_t offset = name.second * kPieceBytes;
  ASSIGN_OR_CO_RETURN(std::string bytes,
                      co_await volume_->ReadBody(name.first, offset, std::min(kPieceBytes, body_bytes - offset)));
  auto piece = std::make_shared<const std::string>(std::move(bytes));
  Keep(name, piece);
  co_return piece;
}

void Pieces::Keep(const Name& name, Piece piece) {
  kept_.emplace_front(name, std::move(piece));
  by_name_[name] = kept_.begin();
  if (kept_.size() <= pieces_max_) return;
  by_name_.erase(kept_.back().first);
  kept_.pop_back();
}

}  // namespace history
