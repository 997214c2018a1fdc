#include "net/resolver_resolv_conf.h"

#include <fstream>
#include <sstream>
#include <utility>

#include <fmt/ranges.h>

#include "base/log.h"

namespace net {
namespace {

constexpr std::size_t kServersMax = 3;  // MAXNS of <resolv.h>.
constexpr const char* kOnThisMachine = "127.0.0.1";

}  // namespace

std::vector<std::string> ReadResolvConf(const std::string& path) {
  std::vector<std::string> servers;
  std::ifstream file(path);
  for (std::string line; servers.size() < kServersMax && std::getline(file, line);) {
    std::istringstream words(line);
    std::string keyword;
    std::string address;
    if (words >> keyword >> address && keyword == "nameserver") servers.push_back(std::move(address));
  }
  if (servers.empty()) servers.emplace_back(kOnThisMachine);
  return servers;
}

base::Result<std::unique_ptr<ResolvConfResolver>> ResolvConfResolver::Open(World world, Make make) {
  std::unique_ptr<ResolvConfResolver> resolver(new ResolvConfResolver(std::move(world), std::move(make)));
  const std::vector<std::string> servers = ReadResolvConf(resolver->world_.path);
  resolver->AreNew(servers);
  base::Result<> used = resolver->Use(servers);
  if (!used.has_value()) return std::move(used).error().In(resolver->world_.path);
  resolver->looked_at_ = resolver->world_.clock->SteadyNow();
  return resolver;
}

// Notes them, also when they are wrong, so that it is said once.
bool ResolvConfResolver::AreNew(const std::vector<std::string>& servers) {
  return servers_.With(
      [&servers](std::vector<std::string>& known) { return std::exchange(known, servers) != servers; });
}

base::Result<> ResolvConfResolver::Use(const std::vector<std::string>& servers) {
  ASSIGN_OR_RETURN(std::shared_ptr<Resolver> made, make_(servers));
  inner_.With([&made](std::shared_ptr<Resolver>& inner) { inner.swap(made); });
  return {};
}

async::Task<base::Result<DnsAnswer>> ResolvConfResolver::LookUp(std::string name, DnsType type) {
  if (world_.clock->SteadyNow() - looked_at_.load() >= kLooksEvery) co_await LookAtFile();
  const std::shared_ptr<Resolver> inner = inner_.With([](const std::shared_ptr<Resolver>& own) { return own; });
  co_return co_await inner->LookUp(std::move(name), type);
}

async::Task<void> ResolvConfResolver::LookAtFile() {
  auto servers = co_await world_.worker->Run([path = world_.path] { return ReadResolvConf(path); });
  looked_at_ = world_.clock->SteadyNow();
  // Another question may have seen the change first.
  if (!servers.has_value() || !AreNew(*servers)) co_return;
  const base::Result<> used = Use(*servers);
  if (used.has_value()) {
    base::LogInfo("dns_servers_changed",
                  {{"file", world_.path}, {"servers", fmt::format("{}", fmt::join(*servers, " "))}});
  } else {
    base::LogError("dns_servers_unchanged",
                   {{"file", world_.path}, {"why", used.error().message()}, {"do", "correct the file"}});
  }
}

}  // namespace net
