#include "filter/decoder/documents/compound_file.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "base/bytes.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"

namespace filter::decoder {
namespace {

constexpr std::size_t kCompoundHeaderBytes = 512;
constexpr std::size_t kDirectoryEntryBytes = 128;
constexpr std::size_t kMiniSectorBytes = 64;
constexpr std::size_t kMiniStreamCutoffBytes = 4096;
constexpr std::uint32_t kEndOfChain = 0xfffffffe;

// Hands each sector out only once, so that neither a loop nor chains that share sectors can multiply the file.
class Sectors {
 public:
  Sectors(std::string_view bytes, std::size_t sector_bytes)
      : bytes_(bytes), sector_bytes_(sector_bytes), is_taken_((bytes.size() + sector_bytes - 1) / sector_bytes) {}

  // Empty: there is no such sector, or it was taken before.
  std::string_view Take(std::uint32_t number) {
    if (number >= is_taken_.size() || is_taken_[number]) return {};
    is_taken_[number] = true;
    return bytes_.substr(number * sector_bytes_, sector_bytes_);
  }
  // `table` has the number of the next sector for each sector. A stream ends at its size, because PhpSpreadsheet and
  // related writers put all streams into one chain.
  std::string TakeChain(std::uint32_t first, std::string_view table, std::size_t bytes_max = std::string::npos);

 private:
  std::string_view bytes_;
  std::size_t sector_bytes_;
  std::vector<bool> is_taken_;
};

// Beyond the end it is kEndOfChain, which is the number of no sector and no directory entry.
std::uint32_t NumberAt(std::string_view bytes, std::size_t offset) {
  return offset + 4 <= bytes.size() ? base::LoadLe<std::uint32_t>(bytes.data() + offset) : kEndOfChain;
}

std::string Sectors::TakeChain(std::uint32_t first, std::string_view table, std::size_t bytes_max) {
  std::string chain;
  for (std::uint32_t number = first; chain.size() < bytes_max; number = NumberAt(table, 4uz * number)) {
    const std::string_view sector = Take(number);
    if (sector.empty()) break;
    chain += sector.substr(0, bytes_max - chain.size());
  }
  return chain;
}

// [MS-CFB] 2.5: the header lists the first 109 sectors of the table. Each further list ends with the number of the
// next.
std::string TakeAllocationTable(std::string_view header, Sectors* sectors) {
  std::string list(header.substr(0x4c));
  std::string_view more = sectors->Take(NumberAt(header, 0x44));
  for (; more.size() > 4; more = sectors->Take(NumberAt(more, more.size() - 4)))
    list += more.substr(0, more.size() - 4);
  std::string table;
  for (std::size_t at = 0; at < list.size(); at += 4) {
    const std::string_view sector = sectors->Take(NumberAt(list, at));
    if (sector.empty()) break;
    table += sector;
  }
  return table;
}

std::string NameOfEntry(std::string_view entry) {
  const std::string name = mail::ToUtf8(entry.substr(0, 64), "utf-16le");
  return mail::LowerAscii(name.substr(0, name.find('\0')));
}

}  // namespace

bool IsCompoundFile(std::string_view begin) {
  return begin.starts_with("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1");
}

// The offsets are those of [MS-CFB] 2.2 for the header, and of 2.6.1 for a directory entry.
Streams ReadRootStreams(std::string_view file) {
  if (file.size() < kCompoundHeaderBytes) return {};
  const std::string_view header = file.substr(0, kCompoundHeaderBytes);
  const std::size_t sector_bytes = header[0x1e] == 12 ? 4096 : 512;
  Sectors sectors(file.substr(std::min(sector_bytes, file.size())), sector_bytes);
  const std::string table = TakeAllocationTable(header, &sectors);
  const std::string directory = sectors.TakeChain(NumberAt(header, 0x30), table);
  const std::string mini_table = sectors.TakeChain(NumberAt(header, 0x3c), table);
  Sectors entries(directory, kDirectoryEntryBytes);
  const std::string_view root = entries.Take(0);
  const std::string mini_stream = sectors.TakeChain(NumberAt(root, 0x74), table, NumberAt(root, 0x78));
  Sectors mini_sectors(mini_stream, kMiniSectorBytes);

  Streams streams;
  // The children of a storage form a tree of left and right siblings.
  for (std::vector<std::uint32_t> pending = {NumberAt(root, 0x4c)}; !pending.empty();) {
    const std::string_view entry = entries.Take(pending.back());
    pending.pop_back();
    if (entry.size() < kDirectoryEntryBytes) continue;
    pending.insert(pending.end(), {NumberAt(entry, 0x44), NumberAt(entry, 0x48)});
    constexpr char kStream = 2;
    const std::uint32_t first = NumberAt(entry, 0x74);
    const std::size_t size = NumberAt(entry, 0x78);
    if (entry[0x42] != kStream) continue;
    streams[NameOfEntry(entry)] = size < kMiniStreamCutoffBytes ? mini_sectors.TakeChain(first, mini_table, size)
                                                                : sectors.TakeChain(first, table, size);
  }
  return streams;
}

}  // namespace filter::decoder
