// SpfEvaluation: follows the SPF records of a domain through the DNS: check_host() of RFC 7208 §4, with its limits.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "filter/sender/spf/spf_macro.h"
#include "filter/sender/spf/spf_record.h"
#include "filter/sender/spf/spf_result.h"
#include "net/resolver.h"

namespace filter::sender {

// Of one check: it counts the look-ups. Thread: one shard.
class SpfEvaluation {
 public:
  // RFC 7208 §4.6.4.
  static constexpr int kTermsMax = 10;          // Terms that ask the DNS, those of included records too.
  static constexpr int kVoidsMax = 2;           // Names that a term names and that have nothing.
  static constexpr std::size_t kHostsMax = 10;  // Of an MX or PTR answer.

  struct Outcome {
    Spf::State state = Spf::State::kNone;
    std::string why;  // The term that matched, "-all", or what is wrong.
    // Where the explanation is, and the domain whose record says so.
    std::optional<SpfMacro> explanation;
    std::string domain;
  };

  // `resolver` outlives this.
  SpfEvaluation(net::Resolver* resolver, SpfFacts facts) : resolver_(resolver), facts_(std::move(facts)) {}

  async::Task<Outcome> Check(std::string domain);
  // The domain's own words for a mail that fails: printable ASCII; empty when it has none that can be used.
  async::Task<std::string> Explain(const Outcome* outcome);

 private:
  // Errors of what is below: kInvalid and kLimit stand for a permanent error, all others for a temporary one.
  async::Task<base::Result<std::optional<SpfRecord>>> FetchRecord(std::string domain);
  async::Task<base::Result<bool>> Matches(const SpfTerm* term, std::string domain);
  async::Task<base::Result<bool>> MatchesInclude(std::string target);
  async::Task<base::Result<bool>> MatchesAddress(const SpfTerm* term, std::string target);
  async::Task<base::Result<bool>> MatchesMx(const SpfTerm* term, std::string target);
  async::Task<bool> MatchesClientName(std::string target);
  base::Result<> CountTerm();
  // The name that a macro stands for.
  async::Task<std::string> NameOf(const SpfMacro* macro, std::string current);
  // Names that the client's address leads to and that lead back to it (RFC 7208 §5.5).
  async::Task<const std::vector<std::string>*> ClientNames();
  // Empty: there are none, which `counts` makes a void look-up.
  async::Task<base::Result<std::vector<std::string>>> LookUp(std::string name, net::DnsType type, bool counts);
  // Whether a host's addresses are within the term's network.
  async::Task<base::Result<bool>> HasClient(std::string host, const SpfTerm* term, bool counts);

  net::Resolver* resolver_;
  SpfFacts facts_;
  int terms_ = 0;
  int voids_ = 0;
  std::optional<std::vector<std::string>> client_names_;
};

}  // namespace filter::sender
