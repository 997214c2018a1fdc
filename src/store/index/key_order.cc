#include "store/index/key_order.h"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <string_view>

#include "base/bytes.h"

// RocksDB's public header calls this function, but its library has it inline, and the build for arm64 does not export
// it. The header guarantees the format: a varint, and so many bytes.
rocksdb::Slice rocksdb::GetLengthPrefixedSlice(const char* data) {
  std::size_t length = 0;
  for (unsigned shift = 0;; shift += 7) {
    const auto byte = static_cast<unsigned char>(*data++);
    length |= std::size_t{byte & 0x7fu} << shift;
    if (byte < 0x80) return {data, length};
  }
}

namespace store {
namespace {

constexpr std::size_t kWord = sizeof(std::uint64_t);

std::string_view KeyOf(const char* row) {
  const auto length = static_cast<unsigned char>(*row);
  return length < 0x80 ? std::string_view(row + 1, length) : rocksdb::GetLengthPrefixedSlice(row).ToStringView();
}

std::uint64_t WordAt(std::string_view key, std::size_t at) {
  return base::LoadLe<std::uint64_t>(key.data() + at);
}

int Compare(std::string_view a, std::string_view b) {
  const std::size_t a_size = a.size() - kWord;
  const std::size_t b_size = b.size() - kWord;
  const std::size_t shared = std::min(a_size, b_size);
  for (std::size_t at = 0; at < shared; at += kWord) {
    // The last word may reach into the eight bytes at the end.
    const std::size_t surplus_bits = 8 * (kWord - std::min(kWord, shared - at));
    const std::uint64_t a_word = std::byteswap(WordAt(a, at)) >> surplus_bits;
    const std::uint64_t b_word = std::byteswap(WordAt(b, at)) >> surplus_bits;
    if (a_word != b_word) return a_word < b_word ? -1 : 1;
  }
  if (a_size != b_size) return a_size < b_size ? -1 : 1;
  const std::uint64_t a_number = WordAt(a, a_size) >> 8;
  const std::uint64_t b_number = WordAt(b, b_size) >> 8;
  if (a_number != b_number) return a_number > b_number ? -1 : 1;
  return 0;
}

class Memtables final : public rocksdb::SkipListFactory {
 public:
  using SkipListFactory::CreateMemTableRep;
  rocksdb::MemTableRep* CreateMemTableRep(const rocksdb::MemTableRep::KeyComparator& /*its_own*/,
                                          rocksdb::Allocator* allocator, const rocksdb::SliceTransform* prefixes,
                                          rocksdb::Logger* log) override {
    return SkipListFactory::CreateMemTableRep(order_, allocator, prefixes, log);
  }

 private:
  const KeyOrder order_{};
};

}  // namespace

std::shared_ptr<rocksdb::MemTableRepFactory> KeyOrder::MakeMemtables() {
  return std::make_shared<Memtables>();
}

int KeyOrder::operator()(const char* row, const char* other_row) const {
  return Compare(KeyOf(row), KeyOf(other_row));
}

int KeyOrder::operator()(const char* row, const rocksdb::Slice& key) const {
  return Compare(KeyOf(row), key.ToStringView());
}

}  // namespace store
