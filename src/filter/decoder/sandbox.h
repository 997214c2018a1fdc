// Sandbox: runs a decoder in a child process that can do nothing but compute. docs/design/filter.md, "Decoders"
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace filter::decoder {

// A child has its input as descriptor 0, its output as descriptor 1, and no other file of ours. It has no capabilities,
// and seccomp leaves it no way to make a socket or a process, to signal one, or to write to a file. It is killed when
// it exceeds a limit, or when its parent ends. Unpack() allows a little more.
//
// Thread: forks, so the process must have only one.
class Sandbox {
 public:
  static constexpr std::chrono::seconds kCpuTimeMax{1};
  static constexpr std::size_t kMemoryBytesMax = 512u << 20;

  struct Files {
    int input = -1;  // Is read from its start.
    int output = -1;
    std::size_t output_bytes_max = 0;  // Of the whole file, which the child appends to.
  };
  struct Unpacking {
    std::string file;
    std::string folder;
    std::chrono::seconds cpu_time_max{};
    std::size_t memory_bytes_max = 0;
  };
  struct Exit {
    int code = 0;
    int signal = 0;  // That killed it, or 0.
    std::chrono::microseconds cpu_time{};
  };
  // Gets the input, and returns the output. Nothing: the child exits with the code 1.
  using Function = std::function<std::optional<std::string>(std::string_view)>;

  // Errors: kUnsupported (this system has no seccomp filters), and those of errno.
  static base::Result<Sandbox> Make();

  // The function cannot open any file. Errors: as above.
  base::Result<Exit> Call(const Function& function, const Files& files,
                          std::chrono::seconds cpu_time_max = kCpuTimeMax) const;
  // `command` begins with the path of a program. Landlock lets it read only itself and the system's programs and
  // libraries. Errors: as above, kUnsupported also without Landlock, and kNotFound if the program does not start.
  base::Result<Exit> Run(std::vector<std::string> command, const Files& files,
                         std::chrono::seconds cpu_time_max = kCpuTimeMax) const;
  // As Run(), but the program may also read the file, with root's right to do so, and write below the folder. Its
  // errors go to the output, whose limit holds for each file that it writes.
  static base::Result<Exit> Unpack(std::vector<std::string> command, const Files& files, const Unpacking& unpacking);

 private:
  Sandbox() = default;

  // Compiled once, as BPF.
  std::string filter_of_functions_;
  std::string filter_of_programs_;
};

}  // namespace filter::decoder
