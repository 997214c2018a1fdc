#include "filter/sender/spf/spf.h"

#include <utility>

#include <fmt/format.h>

#include "filter/sender/dns_name.h"
#include "filter/sender/spf/spf_evaluation.h"
#include "filter/sender/timely_resolver.h"

namespace filter::sender {
namespace {

std::string Describe(const Spf& spf, std::string_view client, std::string_view why);

}  // namespace

async::Task<Spf> CheckSpf(net::Resolver* resolver, SpfQuestion question) {
  // RFC 7208 §2.4 and §4.3: without an address it is the postmaster of the client.
  const std::size_t at = question.sender.rfind('@');
  const std::string local = at == std::string::npos || at == 0 ? "postmaster" : question.sender.substr(0, at);
  Spf spf = UnknownSpf(question.sender, question.helo);
  // RFC 7208 §5: an IPv4-mapped client counts as IPv4.
  const auto client = net::ParseIpAddress(question.client_ip);
  if (!client.has_value() || !IsDnsName(spf.domain) || LabelsOf(spf.domain) < 2 || spf.domain.starts_with('[')) {
    spf.state = Spf::State::kNone;
    spf.detail = client.has_value() ? fmt::format("\"{}\" is no domain that could be asked", spf.domain)
                                    : "the client has no IP address";
    co_return spf;
  }
  TimelyResolver timely(resolver, question.deadline);
  SpfEvaluation evaluation(&timely, {.local = local,
                                     .domain = spf.domain,
                                     .client = *client,
                                     .helo = std::move(question.helo),
                                     .receiver = std::move(question.receiver),
                                     .now = question.now});
  const SpfEvaluation::Outcome outcome = co_await evaluation.Check(spf.domain);
  spf.state = outcome.state;
  spf.detail = Describe(spf, client->to_string(), outcome.why);
  if (outcome.state == Spf::State::kFail) spf.explanation = co_await evaluation.Explain(&outcome);
  co_return spf;
}

Spf UnknownSpf(std::string_view sender, std::string_view helo) {
  const std::size_t at = sender.rfind('@');
  Spf spf;
  spf.state = Spf::State::kTempError;
  spf.is_of_helo = at == std::string_view::npos;
  spf.domain = CanonicalName(spf.is_of_helo ? helo : sender.substr(at + 1));
  return spf;
}

namespace {

std::string Describe(const Spf& spf, std::string_view client, std::string_view why) {
  switch (spf.state) {
    case Spf::State::kNone:
      return fmt::format("{} does not say which hosts send its mail", spf.domain);
    case Spf::State::kNeutral:
      return fmt::format("{} leaves open whether {} sends its mail ({})", spf.domain, client, why);
    case Spf::State::kPass:
      return fmt::format("{} lets {} send its mail ({})", spf.domain, client, why);
    case Spf::State::kFail:
      return fmt::format("{} does not let {} send its mail ({})", spf.domain, client, why);
    case Spf::State::kSoftFail:
      return fmt::format("{} probably does not let {} send its mail ({})", spf.domain, client, why);
    case Spf::State::kTempError:
      return fmt::format("the SPF record of {} could not be looked up: {}", spf.domain, why);
    case Spf::State::kPermError:
      return fmt::format("the SPF record of {} is wrong: {}", spf.domain, why);
  }
  return "";
}

}  // namespace
}  // namespace filter::sender
