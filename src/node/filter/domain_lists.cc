#include "node/filter/domain_lists.h"

#include <string>
#include <utility>

#include "base/log.h"
#include "routing/table_file.h"

namespace node {

using filter::signals::DomainLists;

base::Result<std::shared_ptr<const DomainLists>> LoadDomainLists(const NodeConfig& config) {
  constexpr std::uint64_t kDomainListsBytesMax = 8u << 20;
  const std::string& path = config.filter_domain_lists;
  base::Result<std::string> text;
  if (!path.empty()) text = routing::ReadTableFile(path, kDomainListsBytesMax);
  if (!text) return std::move(text).error().In(path);
  auto lists = DomainLists::Make(*text);
  if (!lists) return std::move(lists).error().In(path);
  return std::make_shared<const DomainLists>(*std::move(lists));
}

void UseDomainLists(Node::Parts* parts) {
  parts->reloader.Add("domain lists", [parts](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    ASSIGN_OR_RETURN(auto lists, LoadDomainLists(effective));
    return [parts, lists] { parts->domain_lists = lists; };
  });
  auto lists = LoadDomainLists(parts->config);
  if (!lists) {
    base::LogWarning("domain_lists_bad", {{"why", lists.error().message()},
                                          {"do", "correct the file and reload; until then the built-in lists apply"}});
    lists = LoadDomainLists({});
  }
  parts->domain_lists = *std::move(lists);
}

}  // namespace node
