#include "node/config/config_relocation.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <toml++/toml.h>

#include "cluster/member/peer_links.h"
#include "node/config/config.h"
#include "node/config/config_hint.h"
#include "node/config/config_text.h"
#include "node/sessions/listeners.h"

namespace node {
namespace {

using base::Errc;
using base::Error;
using base::Result;
using Addresses = std::vector<std::string>;

std::optional<toml::table> TryParseToml(std::string_view text) {
  try {
    return toml::parse(text);
  } catch (const toml::parse_error&) {
    return std::nullopt;
  }
}

// The parser counts lines and characters from 1.
std::size_t OffsetOfPosition(std::string_view text, toml::source_position position) {
  std::size_t offset = 0;
  for (std::size_t line = 1; line < position.line && offset < text.size(); ++line) {
    offset = std::min(text.find('\n', offset), text.size() - 1) + 1;
  }
  const auto continues = [text](std::size_t at) { return (static_cast<unsigned char>(text[at]) & 0xc0) == 0x80; };
  for (std::size_t column = 1; column < position.column && offset < text.size(); ++column) {
    ++offset;
    while (offset < text.size() && continues(offset)) ++offset;
  }
  return offset;
}

std::string TomlList(Addresses addresses) {
  for (std::string& address : addresses) address = TomlString(address);
  return fmt::format("[{}]", fmt::join(addresses, ", "));
}

std::string ListenAddressText(const std::string& ip, std::uint16_t port) {
  return ip.contains(':') ? fmt::format("[{}]:{}", ip, port) : fmt::format("{}:{}", ip, port);
}

class Relocation {
 public:
  Relocation(std::string text, toml::table table, const NewPlace* place)
      : place_(place), table_(std::move(table)), result_{.text = std::move(text), .changes = {}} {}

  Result<RelocatedConfig> Run() {
    ASSIGN_OR_RETURN(const net::HostAndPort peer, cluster::member::ParsePeerAddress(place_->address));
    for (const std::string& text : ListOf("cluster.listen")) {
      if (const auto address = ParseListenAddress(text)) old_ips_.push_back(address->ip);
    }
    for (const ConfigKey& key : ConfigKeys()) {
      const bool listens = key.name.ends_with(".listen") || key.name.ends_with(".listen_tls");
      if (listens && key.name != "cluster.listen") RETURN_IF_ERROR(SetList(key.name, Moved(ListOf(key.name))));
    }
    const char* const any = peer.host.contains(':') ? "::" : "0.0.0.0";
    const std::string listen = ListenAddressText(place_->ip.empty() ? any : place_->ip, peer.port);
    RETURN_IF_ERROR(SetList("cluster.listen", {listen}));
    RETURN_IF_ERROR(SetList("cluster.addresses", listen == place_->address ? Addresses() : Addresses{place_->address}));
    if (!table_.at_path("cluster.zone").value_or(std::string()).empty())
      RETURN_IF_ERROR(Set("cluster.zone", TomlString("")));
    return std::move(result_);
  }

 private:
  Addresses ListOf(std::string_view key) const {
    const auto value = table_.at_path(key);
    if (value.is_string()) return {value.value_or(std::string())};
    Addresses texts;
    if (const toml::array* const array = value.as_array()) {
      for (const toml::node& item : *array) texts.push_back(item.value_or(std::string()));
    }
    return texts;
  }

  bool IsOfOldMachine(const std::string& ip) const {
    if (ip == "0.0.0.0" || ip == "::" || ip == "127.0.0.1" || ip == "::1") return false;
    return std::ranges::count(old_ips_, ip) > 0 || !place_->is_own(ip);
  }

  // Never to all interfaces, which might publish a port that was private.
  Addresses Moved(const Addresses& before) const {
    Addresses after;
    for (std::string text : before) {
      const auto address = ParseListenAddress(text);
      if (address && IsOfOldMachine(address->ip))
        text = ListenAddressText(place_->ip.empty() ? "127.0.0.1" : place_->ip, address->port);
      if (std::ranges::count(after, text) == 0) after.push_back(std::move(text));
    }
    return after;
  }

  Result<> SetList(std::string_view key, const Addresses& addresses) {
    return addresses == ListOf(key) ? Result<>() : Set(key, TomlList(addresses));
  }

  Result<> Set(std::string_view key, const std::string& value) {
    for (std::string& text : TextsWith(key, value)) {
      std::optional<toml::table> table = TryParseToml(text);
      if (!table || !table->at_path(key)) continue;
      table_ = *std::move(table);
      result_.text = std::move(text);
      result_.changes.push_back(fmt::format("{} = {}", key, value));
      return {};
    }
    return Error(Errc::kInvalid, fmt::format("set {} = {} in it yourself", key, value));
  }

  // A new key belongs at the top, or below the header of its table if there is one. Only one of the two parses.
  std::vector<std::string> TextsWith(std::string_view key, const std::string& value) const {
    const std::string& text = result_.text;
    if (const toml::node* const node = table_.at_path(key).node()) {
      const std::size_t begin = OffsetOfPosition(text, node->source().begin);
      return {text.substr(0, begin) + value + text.substr(OffsetOfPosition(text, node->source().end))};
    }
    std::vector<std::string> texts{fmt::format("{} = {}\n{}", key, value, text)};
    const std::size_t dot = key.find('.');
    if (const toml::node* const table = table_.get(key.substr(0, dot))) {
      const std::size_t end = std::min(text.find('\n', OffsetOfPosition(text, table->source().begin)), text.size());
      texts.push_back(fmt::format("{}\n{} = {}{}", text.substr(0, end), key.substr(dot + 1), value, text.substr(end)));
    }
    return texts;
  }

  const NewPlace* place_;
  toml::table table_;  // Of result_.text.
  RelocatedConfig result_;
  std::vector<std::string> old_ips_;
};

}  // namespace

Result<RelocatedConfig> RelocateConfig(std::string_view text, const NewPlace& place) {
  constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  // A file from a word processor is TOML only after PlainToml(), which also drops its comments.
  for (std::string source : {std::string(text), PlainToml(text)}) {
    if (std::optional<toml::table> table = TryParseToml(source))
      return Relocation(std::move(source), *std::move(table), &place).Run();
  }
  return Error(Errc::kInvalid, "it is not valid TOML");
}

std::string WithoutRemovedKeys(std::string text) {
  for (const std::string_view key : kRemovedKeys) {
    const std::optional<toml::table> table = TryParseToml(text);
    if (!table || !table->at_path(key)) continue;
    if (table->at_path(key.substr(0, key.rfind('.'))).as_table()->is_inline()) continue;
    const toml::source_region place = table->at_path(key).node()->source();
    if (place.begin.line == place.end.line) text.insert(OffsetOfPosition(text, {place.begin.line, 1}), "# ");
  }
  return text;
}

}  // namespace node
