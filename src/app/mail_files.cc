#include "app/mail_files.h"

#include <cerrno>
#include <filesystem>
#include <fstream>

#include <fmt/format.h>

#include "transfer/from_line.h"
#include "transfer/mbox.h"

namespace app {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kFileBytesMax = 1u << 30;
constexpr std::size_t kReadBytes = 64u << 10;

Result<std::string> ReadWhole(const std::string& path, std::istream& input) {
  std::string bytes;
  while (input) {
    const std::size_t before = bytes.size();
    if (before > kFileBytesMax) {
      return Error(Errc::kInvalid,
                   fmt::format("{} has more than {} MiB; cut it into several files", path, kFileBytesMax >> 20));
    }
    bytes.resize(before + kReadBytes);
    input.read(bytes.data() + before, kReadBytes);
    bytes.resize(before + static_cast<std::size_t>(input.gcount()));
  }
  if (input.bad()) return Error(Errc::kIo, path + " could not be read to its end");
  return bytes;
}

void ForEachMailOfMbox(std::string_view bytes, const std::function<void(std::string_view mail)>& visit) {
  transfer::MboxScanner scanner;
  scanner.Add(bytes);
  scanner.Finish();
  for (const transfer::MboxPlace& place : scanner.Take()) {
    const transfer::MboxMail mail =
        transfer::ParseMboxMail(bytes.substr(place.offset, place.size_bytes), transfer::MboxQuoting::kMboxrd);
    if (!mail.is_pseudo && !mail.is_deleted && !mail.bytes.empty()) visit(mail.bytes);
  }
}

}  // namespace

Result<std::string> ReadMailFile(const std::string& path, std::istream* input) {
  if (path == "-") return ReadWhole(path, *input);
  std::error_code error;
  if (std::filesystem::is_directory(path, error)) return Error(Errc::kInvalid, path + " is a folder; name its files");
  std::ifstream file(path, std::ios::binary);
  if (!file) return base::ErrnoError("read " + path, errno);
  return ReadWhole(path, file);
}

Result<> ForEachMailIn(const std::string& path, std::istream* input,
                       const std::function<void(std::string_view mail)>& visit) {
  ASSIGN_OR_RETURN(const std::string bytes, ReadMailFile(path, input));
  if (bytes.empty()) return Error(Errc::kInvalid, path + " is empty");
  const std::string_view first_line = std::string_view(bytes).substr(0, bytes.find('\n'));
  if (transfer::ReadFromLine(first_line).kind == transfer::FromLine::Kind::kText) {
    visit(bytes);
  } else {
    ForEachMailOfMbox(bytes, visit);
  }
  return {};
}

}  // namespace app
