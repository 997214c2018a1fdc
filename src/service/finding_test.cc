#include "service/finding.h"

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <map>
#include <string>
#include <string_view>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace service {
namespace {

std::string_view NameOfFindingScope(FindingScope scope) {
  if (scope == FindingScope::kNode) return "node";
  return scope == FindingScope::kSite ? "site" : "cluster";
}

std::string_view NameOfFindingMail(FindingMail mail) {
  if (mail == FindingMail::kNever) return "no";
  return mail == FindingMail::kBeginAndEnd ? "yes" : "at once";
}

std::string FindingTableAsMarkdown() {
  std::map<std::string_view, FindingKind> by_name;
  for (const FindingKind& kind : FindingKinds()) by_name.emplace(kind.name, kind);
  std::string table = "| Code | Severity | Scope | Mail | Meaning | Remedy |\n| --- | --- | --- | --- | --- | --- |\n";
  for (const auto& [name, kind] : by_name) {
    table += fmt::format("| `{}` | {} | {} | {} | {} | {} |\n", name, ToString(kind.severity),
                         NameOfFindingScope(kind.scope), NameOfFindingMail(kind.mail), kind.meaning, kind.remedy);
  }
  return table;
}

TEST(FindingTable, FindsEachCodeByItsName) {
  for (const FindingKind& kind : FindingKinds()) EXPECT_TRUE(FindingCodeNamed(kind.name) == kind.code) << kind.name;
  EXPECT_FALSE(FindingCodeNamed("").has_value());
}

TEST(FindingTable, IsDocumentedCodeByCode) {
  const std::string path = "docs/reference/findings.md";
  std::ifstream file(path);
  const std::string page(std::istreambuf_iterator<char>{file}, {});
  const std::string wanted = page.substr(0, page.find("| Code | Severity |")) + FindingTableAsMarkdown();
  if (std::getenv("POSTHORN_WRITE_DOCS") != nullptr) {
    std::ofstream(path) << wanted;
    return;
  }
  EXPECT_EQ(page, wanted) << "run `make docs`";
}

}  // namespace
}  // namespace service
