// Archives for tests, which libarchive writes.
#pragma once

#include <string>
#include <vector>

namespace filter::decoder {

struct PackedFile {
  std::string name;
  std::string bytes;
};

// `format`, `filter` and `options` are libarchive's. The archive must be smaller than 1 MiB.
std::string PackFiles(int format, int filter, const std::vector<PackedFile>& files, const char* options = "");
// With "encryption" among the options, the files get a password.
std::string ZipFiles(const std::vector<PackedFile>& files, const char* options = "");

}  // namespace filter::decoder
