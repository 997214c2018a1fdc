#include "routing/included_files.h"

#include <utility>
#include <vector>

#include "routing/limits.h"
#include "routing/table_file.h"
#include "routing/table_text.h"

namespace routing {

std::set<std::string> FilesIncludedBy(const std::string& alias_file) {
  const Limits limits;
  const std::string text = ReadTableFile(alias_file, limits.file_bytes_max).value_or("");
  std::set<std::string> paths;
  LogicalLines lines(text, limits.line_bytes_max);
  for (LogicalLines::Line line; paths.size() < limits.includes_max && lines.Next(&line);) {
    const base::Result<AliasLine> alias = SplitAlias(line.text);
    if (!alias) continue;
    std::vector<std::string> left_out;
    auto targets = ParseAliasTargets(*alias, "any.invalid", limits.targets_max, &left_out);
    if (!targets) continue;
    for (Target& target : *targets) {
      if (target.kind == TargetKind::kInclude) paths.insert(std::move(target.text));
    }
  }
  return paths;
}

}  // namespace routing
