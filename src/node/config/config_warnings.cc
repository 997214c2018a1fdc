#include "node/config/config_warnings.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <initializer_list>
#include <iterator>
#include <string>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include "backup/target/mounts.h"
#include "mffs/format/format.h"
#include "net/certificate_chain.h"
#include "net/certificate_facts.h"
#include "net/interface_addresses.h"
#include "net/listen_socket.h"
#include "node/addresses/address_sources.h"
#include "node/addresses/routes.h"
#include "node/config/config_files.h"
#include "node/config/first_account.h"
#include "node/filter/decoder_settings.h"
#include "node/filter/filter_rules.h"
#include "node/filter/known_senders.h"
#include "node/public/public_site.h"
#include "node/sessions/listeners.h"
#include "node/storage/volume_space_risk.h"
#include "node/tls/acme_config.h"
#include "routing/networks.h"

namespace node {
namespace {

using routing::Problem;

void WarnOfHostname(const NodeConfig& config, std::vector<Problem>* warnings) {
  const std::string name = config.HostName();
  // A developer's node speaks to nobody else.
  if (config.dev || name.find('.') != std::string::npos) return;
  warnings->push_back({"hostname", 0,
                       fmt::format("\"{}\" is not a fully qualified name: other servers reject or distrust such a HELO "
                                   "name; write one that the DNS knows, such as \"mx.example.org\"",
                                   name)});
}

void WarnOfNextHops(const NodeConfig& config, std::vector<Problem>* warnings) {
  const auto table = ReadRoutes(config);
  if (!table) return;
  for (const NextHopConfig& named : config.next_hops) {
    const auto hop = ParseHop(named.hop);
    if (!hop || table->LeadsTo(*hop)) continue;
    warnings->push_back({"next_hop", 0,
                         fmt::format("no route leads to \"{}\", so its settings are never used: name the same server, "
                                     "with the same port, in deliver.routes",
                                     named.hop)});
  }
}

void WarnOfUnverifiedLogins(const NodeConfig& config, std::vector<Problem>* warnings) {
  for (const NextHopConfig& named : config.next_hops) {
    if (named.username.empty() || !HasWeakenedTls(named)) continue;
    warnings->push_back(
        {"next_hop", 0,
         fmt::format(R"(the password for "{}" goes to a server with any certificate: set tls = "required")",
                     named.hop)});
  }
}

// It may come later: with a lease, or from the machine that failed.
void WarnOfSourceAddresses(const NodeConfig& config, std::vector<Problem>* warnings) {
  const auto here = net::InterfaceAddresses();
  if (!here) return;
  for (const std::string& source : config.source_addresses) {
    if (std::ranges::count(*here, source) > 0) continue;
    warnings->push_back(
        {"deliver.source_addresses", 0,
         fmt::format("this machine has no address {}: mail to other servers waits until it has", source)});
  }
}

bool IsOnLoopback(const std::string& text) {
  const auto address = ParseListenAddress(text);
  return address && (address->ip.starts_with("127.") || address->ip == "::1");
}

// Nobody there, or on this machine alone: a proxy in front of the node, perhaps, but more often an untouched line.
bool IsReached(std::initializer_list<const std::vector<std::string>*> lists) {
  return std::ranges::any_of(
      lists, [](const std::vector<std::string>* list) { return !std::ranges::all_of(*list, IsOnLoopback); });
}

void WarnOfListeners(const NodeConfig& config, std::vector<Problem>* warnings) {
  const bool takes_mail = !config.domains.empty() || !config.relay_domains.empty();
  if (config.dev || !takes_mail) return;
  const bool has_lmtp = !config.lmtp_listen.empty() || !config.lmtp_socket.empty();
  if (!has_lmtp && !IsReached({&config.smtp_listen})) {
    warnings->push_back(
        {"smtp.listen", 0,
         "no other machine reaches it: mail from other servers does not come in; listen on \"[::]:25\""});
  }
  const bool is_read = config.domains.empty() || IsReached({&config.imap_listen, &config.imap_listen_tls,
                                                            &config.pop3_listen, &config.pop3_listen_tls});
  if (!is_read) {
    warnings->push_back({"imap.listen_tls", 0,
                         "no other machine reaches IMAP or POP3: nobody can read mail there; listen on \"[::]:993\""});
  }
}

// sendmail connects from the address that it connects to, or from 127.0.0.1 to any other address of 127.0.0.0/8.
void WarnOfProxyNetworks(const NodeConfig& config, std::vector<Problem>* warnings) {
  const auto address = LocalSmtpAddress(config);
  if (!address) return;
  const std::string source = address->ip.starts_with("127.") ? "127.0.0.1" : address->ip;
  if (!routing::Networks::Of(config.proxy_networks).Contains(source)) return;
  warnings->push_back({"proxy.networks", 0,
                       fmt::format("sendmail connects from {} without a PROXY header, so local mail is not accepted: "
                                   "name only the load balancer, and give one on this machine an address of its own "
                                   "(haproxy: `source 127.0.0.2`)",
                                   source)});
}

// A remote target is no path, and so cannot be found here.
void WarnOfBackupBesideVolume(const NodeConfig& config, std::vector<Problem>* warnings) {
  // A stat of a network mount that hangs would block the thread that all checks for findings share.
  if (backup::IsOnAnotherMachine(config.backup_target) && !backup::IsOnAnotherMachine(config.VolumePath())) return;
  struct stat target{};
  struct stat volume{};
  if (config.dev || ::stat(config.backup_target.c_str(), &target) != 0 ||
      ::stat(config.VolumePath().c_str(), &volume) != 0)
    return;
  if (!S_ISREG(volume.st_mode) || target.st_dev != volume.st_dev) return;
  warnings->push_back(
      {"backup.target", 0,
       "it is on the same file system as the volume, so one failure loses both: choose another disk or machine"});
}

void WarnOfVolumeSize(const NodeConfig& config, std::vector<Problem>* warnings) {
  std::error_code unknown;
  const std::string path = config.VolumePath();
  const bool has_own_limit = config.volume_size_max != 0 && config.volume_size_max != NodeConfig().volume_size_max;
  if (has_own_limit && std::filesystem::is_block_file(path, unknown)) {
    warnings->push_back(
        {"volume.size_max", 0, path + " is a block device, which cannot grow by itself: remove this key"});
  }
  // A block device is used whole.
  if (!std::filesystem::is_regular_file(path, unknown)) return;
  const std::uint64_t bytes = std::filesystem::file_size(path, unknown);
  if (unknown) return;
  if (config.volume_size_max != 0 && bytes > config.volume_size_max) {
    warnings->push_back({"volume.size_max", 0,
                         fmt::format("{} already has {}, so it does not grow, and a volume never shrinks: raise this "
                                     "key, or remove it",
                                     path, FormatBytes(bytes))});
  }
  if (bytes >= config.volume_size) return;  // One that has grown is larger than its key.
  warnings->push_back({"volume.size", 0,
                       fmt::format("{} has {}, and no restart changes that: `posthorn mffs grow {}` makes it larger",
                                   path, FormatBytes(bytes), FormatBytes(config.volume_size))});
}

// With a lease, or from the machine that failed, it may come later.
void WarnOfListenAddresses(const NodeConfig& config, std::vector<Problem>* warnings) {
  for (const std::string& text : ListenAddressesOf(config)) {
    auto address = ParseListenAddress(text);
    if (!address) continue;
    // The kernel knows best: it may allow others than those of the interfaces (ip_nonlocal_bind). With any port that is
    // free, since a node that runs has its own.
    address->port = 0;
    const auto bound = net::ListenSocket::Bind(*address, 1);
    if (bound || bound.error().code() != base::Errc::kInvalid) continue;
    warnings->push_back(
        {"listen", 0,
         fmt::format("this machine has no address {}: the node does not start before it has it", address->ip)});
  }
}

// The node makes its data folder and no other. With a disk that is mounted late it may come later.
void WarnOfFolders(const NodeConfig& config, std::vector<Problem>* warnings) {
  const auto normal = [](const std::filesystem::path& folder) { return (folder / "").lexically_normal(); };
  const std::pair<const char*, const std::string*> files[] = {{"volume.path", &config.volume_path},
                                                              {"control_socket", &config.control_socket}};
  for (const auto& [key, file] : files) {
    const std::filesystem::path folder = std::filesystem::path(*file).parent_path();
    if (folder.empty() || normal(folder) == normal(config.data_folder)) continue;
    std::error_code unknown;
    if (std::filesystem::exists(folder, unknown) || unknown) continue;
    warnings->push_back(
        {key, 0, fmt::format("there is no folder {}: the node does not start before it is there", folder.string())});
  }
}

// By who is not root, and by the node itself: what it has read at its start, it reads again at the next one.
void WarnOfFiles(const NodeConfig& config, std::vector<Problem>* warnings) {
  for (const NamedFile& file : FilesOf(config)) {
    const int opened = ::open(file.path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    const int why = errno;
    const bool is_needed = file.key == "next_hop" || file.key == "directory" || file.key.starts_with("tls.");
    if (opened >= 0) {
      ::close(opened);
    } else if (why == EACCES || is_needed) {
      warnings->push_back({file.key, 0,
                           fmt::format("{}: a reload fails, and the node will not start again",
                                       base::ErrnoError("read " + file.path, why).message())});
    }
  }
}

// The file's name is enough if it has only one.
std::string TitleOfCertificate(const NodeConfig& config, const net::CertificateFacts& facts, std::size_t count) {
  if (count == 1 || facts.names.empty()) return config.tls_certificate;
  return fmt::format("the certificate for {} in {}", facts.names.front(), config.tls_certificate);
}

void WarnOfCertificates(const NodeConfig& config, std::vector<Problem>* warnings) {
  if (config.tls_certificate.empty()) return;
  const auto with_keys = net::ReadChainsWithKeys({config.tls_certificate, config.tls_key});
  const auto chains = with_keys ? with_keys : net::ReadChains(config.tls_certificate);
  if (!chains) return;
  for (const net::CertificateChain& chain : *chains) {
    const std::string title = TitleOfCertificate(config, chain.facts, chains->size());
    if (with_keys && chain.key == nullptr) {
      warnings->push_back({"tls.certificate", 0,
                           fmt::format("{} is not used, because {} lacks its private key: append the key to that file",
                                       title, config.tls_key)});
    } else if (chain.facts.ends_soon) {
      warnings->push_back(
          {"tls.certificate", 0,
           fmt::format("{} expires on {}, so it should have been renewed: see why it was not (with "
                       "certbot: `certbot renew`), or whether a hook has copied the new one to this place",
                       title, chain.facts.last_day)});
    }
  }
}

// Others may have to know the server by another name, so this is told to who asks for a check only.
void WarnOfNameInCertificate(const NodeConfig& config, std::vector<Problem>* warnings) {
  if (config.dev || config.tls_certificate.empty() || !config.acme_directory.empty()) return;
  const auto facts = net::ReadCertificateFacts(config.tls_certificate, config.HostName());
  if (!facts || facts->IsValidFor(config.HostName())) return;
  warnings->push_back({"tls.certificate", 0,
                       fmt::format("{} is not valid for {}: mail clients that connect to that name reject it",
                                   config.tls_certificate, config.HostName())});
}

// Whether mffs::Volume::Format takes the sizes. Asked before the space is reserved.
base::Result<> CheckNewVolume(const NodeConfig& config) {
  const auto invalid = [](std::string sentence) { return base::Error(base::Errc::kInvalid, std::move(sentence)); };
  const bool is_chosen = config.volume_segment_size != 0;  // Else of a small volume they are the smallest.
  const std::uint64_t segment_bytes = is_chosen ? config.volume_segment_size : mffs::kMiB;
  if (segment_bytes > mffs::kSegmentBytesMax) {
    return invalid("volume.segment_size: must be at most " + FormatBytes(mffs::kSegmentBytesMax));
  }
  const mffs::Geometry geometry =
      mffs::Geometry{.segment_bytes = static_cast<std::uint32_t>(segment_bytes)}.On(config.volume_size);
  if (geometry.segment_count >= mffs::kSegmentsMin) return {};
  return invalid(
      fmt::format("volume.size: {} have space for {} segments of {}, and a volume needs at least {}: make it larger{}",
                  FormatBytes(config.volume_size), geometry.segment_count, FormatBytes(segment_bytes),
                  mffs::kSegmentsMin, is_chosen ? ", or volume.segment_size smaller" : ""));
}

// As mail finds its way: through aliases, then to accounts, else to whom the catch-all names.
bool Arrives(const routing::AddressBook& book, const mail::Address& recipient,
             const routing::AddressBook::AccountTest& exists) {
  const auto is_there = [&](const routing::Destination& d) { return !d.is_local() || exists(d.account); };
  const routing::Expansion expansion = book.Resolve(recipient);
  if (expansion.outcome == routing::Outcome::kPending) return true;
  return std::ranges::any_of(expansion.destinations, [&](const routing::Destination& destination) {
    return is_there(destination) ||
           std::ranges::any_of(book.ResolveUnknown(destination.address).destinations, is_there);
  });
}

}  // namespace

std::vector<Problem> ConfigWarnings(const NodeConfig& config) {
  std::vector<Problem> warnings = AddressWarnings(config);
  std::ranges::move(ReachWarnings(config), std::back_inserter(warnings));
  std::ranges::move(FilterRuleWarnings(config), std::back_inserter(warnings));
  std::ranges::move(DecoderWarnings(config), std::back_inserter(warnings));
  if (const auto files = ReadSenderFiles(config)) {
    std::ranges::move(SenderFileWarnings(**files), std::back_inserter(warnings));
  }
  WarnOfHostname(config, &warnings);
  WarnOfNextHops(config, &warnings);
  WarnOfSourceAddresses(config, &warnings);
  WarnOfListenAddresses(config, &warnings);
  WarnOfFolders(config, &warnings);
  if (auto risk = FindVolumeSpaceRisk(config.VolumePath()); risk && risk->needs_action) {
    warnings.push_back({"volume.path", 0, std::move(risk->text)});
  }
  WarnOfNameInCertificate(config, &warnings);
  return warnings;
}

std::vector<Problem> ReachWarnings(const NodeConfig& config) {
  std::vector<Problem> warnings;
  WarnOfListeners(config, &warnings);
  WarnOfProxyNetworks(config, &warnings);
  WarnOfUnverifiedLogins(config, &warnings);
  std::ranges::move(SiteWarnings(config), std::back_inserter(warnings));
  WarnOfVolumeSize(config, &warnings);
  WarnOfBackupBesideVolume(config, &warnings);
  WarnOfFiles(config, &warnings);
  WarnOfCertificates(config, &warnings);
  std::ranges::move(AcmeConfigWarnings(config), std::back_inserter(warnings));
  return warnings;
}

base::Result<> CheckFirstStart(const NodeConfig& config) {
  std::error_code unknown;
  if (std::filesystem::exists(config.VolumePath(), unknown)) return {};
  const bool is_set_up = !config.domains.empty() || !config.relay_domains.empty() || !config.routes.empty();
  if (!config.dev && !is_set_up) {
    return base::Error(
        base::Errc::kInvalid,
        fmt::format(
            "no domain is served yet, and the first start would take {} of the disk permanently: run `posthorn "
            "setup you@your-domain`, or set mail.domains and volume.size (in a container: POSTHORN_MAIL__DOMAINS)",
            FormatBytes(config.volume_size)));
  }
  // A node that has had a volume makes none: its disk is not mounted yet, and has the size that it has.
  if (std::filesystem::exists(config.IndexFolder(), unknown)) return {};
  if (!config.first_account_address.empty()) RETURN_IF_ERROR(ReadFirstAccount(config));
  return CheckNewVolume(config);
}

std::vector<Problem> PostmasterWarnings(const NodeConfig& config, const routing::AddressBook& book,
                                        const routing::AddressBook::AccountTest& exists,
                                        const std::set<std::string>& lost_in_directories) {
  std::vector<std::string> lost;
  for (const std::string& domain : config.domains) {
    const mail::Address postmaster{.local = "postmaster", .domain = domain};
    if (lost_in_directories.contains(postmaster.ToString()) || !Arrives(book, postmaster, exists))
      lost.push_back(postmaster.ToString());
  }
  if (lost.empty()) return {};
  std::string advice = "name an account here";
  if (!config.postmaster.empty()) {
    advice = exists(config.postmaster)
                 ? fmt::format("an alias sends it elsewhere; `posthorn config resolve {}` says where", lost.front())
                 : "create the account " + config.postmaster + ", or name another";
  }
  return {{"mail.postmaster", 0,
           fmt::format("nobody gets mail to {}, where other servers report what is wrong (RFC 5321 §4.5.1): {}",
                       fmt::join(lost, ", "), advice)}};
}

}  // namespace node
