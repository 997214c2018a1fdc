// Which DNS records the domains of a configuration need, and what the answers of the DNS say about them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "filter/sender/dmarc/dmarc_result.h"
#include "net/resolver.h"
#include "node/config/config.h"

namespace node {

struct DnsRecord {
  enum class Purpose : std::uint8_t {
    kAddress,      // Of the host name.
    kMx,           // Where others send mail for a domain.
    kSpf,          // RFC 7208: who sends mail of a domain.
    kDmarc,        // RFC 7489: what becomes of others' mail in its name, and who hears of it.
    kMailProgram,  // RFC 6186, RFC 8314: programs find the server.
    kReverse,      // The name of an address.
    kDkim,         // RFC 6376: a key that signs mail. The running node knows them, and not the configuration.
    kDane,         // RFC 7672: the certificate that senders must find. Optional.
    kPublicName,   // A host name of the public listener.
    kSts,          // RFC 8461: the domain has an MTA-STS policy.
  };
  Purpose purpose = Purpose::kAddress;
  std::string name;  // Without the last dot.
  net::DnsType type = net::DnsType::kA;
  std::string value;  // As a zone file has it; of a TXT record the bare text. Empty: an address that is not known here.
  bool is_optional = false;  // It may be missing.
  friend bool operator==(const DnsRecord&, const DnsRecord&) = default;
};

// "MX", "SPF", "DMARC", "DKIM", "MTA-STS", else the type: as operators call it.
std::string_view CommonName(const DnsRecord& record);

// In the order in which they are best made. `addresses` are those by which others know this machine; empty where none
// is known, as behind a router.
std::vector<DnsRecord> NeededDnsRecords(const NodeConfig& config, const std::vector<std::string>& addresses);
// Returns the MX, SPF and DMARC records of one domain, or only the MX record if the domain's mail is relayed.
std::vector<DnsRecord> MailRecordsOf(const NodeConfig& config, const std::string& domain, bool is_relayed);
// Those that lead to the public listener; none without it. All are optional. A node that has no MTA-STS policy has
// kSts records without a value, since one that is published all the same must be checked.
std::vector<DnsRecord> PublicDnsRecords(const NodeConfig& config);
// The PTR record of an address, which leads to the host name.
DnsRecord ReverseRecord(const NodeConfig& config, const std::string& ip);
// What stands before the host name in the name of a mail server's TLSA record.
inline constexpr std::string_view kTlsaPrefix = "_25._tcp.";
// The TLSA record for the key of the host name's certificate. Its value is empty if that cannot be read. Blocks on the
// file.
DnsRecord DaneRecord(const NodeConfig& config);
// Those for the names of the node's other certificates, which matter if an MX record has such a name. Blocks likewise.
std::vector<DnsRecord> OtherDaneRecords(const NodeConfig& config);

// An entry of mail.domain_aliases, in A-labels. An invalid target is empty.
struct DomainAlias {
  std::string name;
  std::string target;
};
std::vector<DomainAlias> DomainAliasesOf(const NodeConfig& config);

// Whether a DKIM key of this domain would sign for the host name or for a domain of the configuration.
bool HasUseForKey(const NodeConfig& config, const std::string& domain);

// Those of a machine's addresses that others on the Internet can know, and that mail leaves from.
std::vector<std::string> PublicAddresses(const NodeConfig& config, const std::vector<std::string>& of_machine);

// Returns the addresses whose PTR records others look up: the known ones, or else those in the answer for `host`.
std::vector<std::string> AddressesToName(std::vector<std::string> known, const DnsRecord& host,
                                         const base::Result<net::DnsAnswer>& answer);

// The port of the first of these addresses that others can reach; nothing: none does.
std::optional<std::uint16_t> PublicPort(const std::vector<std::string>& listen);

// The server that takes all mail for others ("smtp:relay.example.org:587"); empty: mail goes where the DNS says.
std::string SmarthostOf(const NodeConfig& config);
// What the SPF record of NeededDnsRecords() lacks, and only the operator can add. Empty: nothing.
std::string SpfAdviceOf(const NodeConfig& config);

// The DMARC policy that receivers apply to a domain.
struct AppliedDmarc {
  filter::sender::Dmarc::Policy policy = filter::sender::Dmarc::Policy::kNone;
  std::string record{};  // Empty: the policy is that of a parent domain.
};

// What the DNS has in a record's place. The texts are for people and may hold bytes of strangers.
struct DnsFinding {
  enum class State : std::uint8_t {
    kOk,
    kMissing,
    kOther,    // Something else stands there.
    kUnknown,  // The DNS did not answer, or the record cannot be judged from here.
  };
  State state = State::kOk;
  std::string found;                    // What is there; with kUnknown, why there was no answer.
  std::string advice;                   // What to do; empty: nothing. With kOk: what could be better.
  bool is_unanswered = false;           // With kUnknown: the DNS did not answer.
  std::optional<AppliedDmarc> dmarc{};  // Set for a DMARC record that is kOk.

  static DnsFinding Unanswered(std::string why) { return {State::kUnknown, std::move(why), {}, true}; }
};
// Compares values only: kOk if one of the answer's equals the needed one. For what others make of MX, SPF, DMARC, DKIM
// and TLSA records see dns_check.h.
DnsFinding JudgeDnsAnswer(const DnsRecord& needed, const base::Result<net::DnsAnswer>& answer);

}  // namespace node
