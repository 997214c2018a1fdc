#include "node/storage/replaced_modseq.h"

#include <fstream>
#include <string>

#include "base/replace_file.h"

namespace node {
namespace {

std::string ReplacedModseqPath(const NodeConfig& config) {
  return config.data_folder + "/replaced-modseq";
}

}  // namespace

std::uint64_t ReadReplacedModseq(const NodeConfig& config) {
  std::uint64_t modseq = 0;
  std::ifstream(ReplacedModseqPath(config)) >> modseq;
  return modseq;
}

base::Result<> RaiseReplacedModseq(const NodeConfig& config, std::uint64_t modseq) {
  if (modseq <= ReadReplacedModseq(config)) return {};
  return base::ReplaceFile(ReplacedModseqPath(config), std::to_string(modseq) + "\n");
}

}  // namespace node
