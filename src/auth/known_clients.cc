#include "auth/known_clients.h"

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdint>
#include <fstream>
#include <optional>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/bounded_table.h"
#include "base/log.h"
#include "base/replace_file.h"

namespace auth {
namespace {

using std::chrono::sys_seconds;

constexpr std::string_view kFirstLine = "posthorn known clients 1";

std::string Line(const KnownClient& client) {
  return fmt::format("{} {} {}\n", client.last.time_since_epoch().count(), client.network, client.account);
}

// "1766545057 192.0.2.0/24 alice@example.test". A name may have spaces, in quotes.
std::optional<KnownClient> ParseLine(std::string_view line) {
  std::int64_t seconds = 0;
  const auto [end, error] = std::from_chars(line.data(), line.data() + line.size(), seconds);
  line.remove_prefix(static_cast<std::size_t>(end - line.data()));
  const std::size_t space = line.find(' ', 1);
  if (error != std::errc() || !line.starts_with(' ') || space == std::string_view::npos || space == 1) {
    return std::nullopt;
  }
  if (space + 1 == line.size()) return std::nullopt;
  return KnownClient{.account = std::string(line.substr(space + 1)),
                     .network = std::string(line.substr(1, space - 1)),
                     .last = sys_seconds(std::chrono::seconds(seconds))};
}

}  // namespace

base::Result<std::vector<KnownClient>> KnownClientsFile::Read(sys_seconds oldest) {
  oldest_ = oldest;
  base::BoundedTable<KnownClient> latest(clients_max_);
  std::ifstream file(path_, std::ios::binary);
  std::string line;
  // The last line of a crash has no end, and may be the beginning of another name.
  while (std::getline(file, line) && !file.eof()) {
    auto client = ParseLine(line);
    if (client.has_value() && client->last >= oldest) {
      latest.Touch(client->network + ' ' + client->account) = *std::move(client);
    }
  }
  std::vector<KnownClient> clients;
  latest.EraseIf([&clients](const std::string&, KnownClient& client) {
    clients.push_back(std::move(client));
    return true;
  });
  RETURN_IF_ERROR(Replace(clients));
  return clients;
}

base::Result<> KnownClientsFile::Remove(std::string_view account) {
  ASSIGN_OR_RETURN(std::vector<KnownClient> clients, Read(oldest_));
  std::erase_if(clients, [account](const KnownClient& client) { return client.account == account; });
  return Replace(clients);
}

base::Result<> KnownClientsFile::Add(const KnownClient& client) {
  if (lines_ >= 3 * clients_max_) RETURN_IF_ERROR(Read(std::max(oldest_, client.last - std::chrono::days(30))));
  std::ofstream file(path_, std::ios::binary | std::ios::app);
  file << Line(client) << std::flush;
  if (!file) return base::ErrnoError("write " + path_, errno);
  lines_ += 1;
  return {};
}

base::Result<> KnownClientsFile::Replace(const std::vector<KnownClient>& clients) {
  std::string text = std::string(kFirstLine) + '\n';
  for (const KnownClient& client : clients) text += Line(client);
  RETURN_IF_ERROR(base::ReplaceFile(path_, text, {.is_durable = false}));
  lines_ = clients.size();
  return {};
}

KnownClients::KnownClients(std::string path, std::size_t clients_max)
    : file_(std::move(path), clients_max), writer_({.name = "known clients"}) {}

std::vector<KnownClient> KnownClients::Read(sys_seconds oldest) {
  auto clients = file_.Read(oldest);
  Report(clients.has_value() ? nullptr : &clients.error());
  return clients.has_value() ? *std::move(clients) : std::vector<KnownClient>();
}

void KnownClients::Keep(KnownClient client) {
  writer_.TryPost([this, client = std::move(client)] {
    const auto added = file_.Add(client);
    Report(added.has_value() ? nullptr : &added.error());
  });
}

async::Task<base::Result<>> KnownClients::Remove(std::string account) {
  ASSIGN_OR_CO_RETURN(base::Result<> removed, co_await writer_.Run([this, &account] { return file_.Remove(account); }));
  co_return removed;
}

void KnownClients::Report(const base::Error* error) {
  if (error != nullptr && !has_failed_) base::LogWarning("known_clients_not_kept", {{"error", error->message()}});
  has_failed_ = error != nullptr;
}

}  // namespace auth
