#include "filter/sender/dmarc/dmarc.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "async/deadline.h"
#include "filter/sender/dmarc/dmarc_tree.h"
#include "filter/sender/dns_name.h"
#include "filter/sender/timely_resolver.h"

namespace filter::sender {
namespace {

using base::Error;
using base::Result;

constexpr std::size_t kIdentifiersMax = 10;  // Each may cost seven questions.

// A domain that SPF or a signature speaks for.
struct Identifier {
  std::string domain;
  bool is_spf = false;
  bool is_certain = true;  // False: the DNS did not let it be checked.
  friend bool operator==(const Identifier&, const Identifier&) = default;
};

// One mail's evaluation. Thread: one shard.
class Evaluation {
 public:
  Evaluation(net::Resolver* resolver, const DmarcQuestion& question);

  async::Task<Dmarc> Check(std::string author);
  // The same, and a question that is under way when the time is over is given up.
  async::Task<Dmarc> CheckWithin(std::string author, std::chrono::milliseconds time);

 private:
  // Whether the identifier is of the author's organisation, or the very domain when the record wants that.
  async::Task<Result<bool>> IsAligned(const Identifier* identifier, std::string author, const DmarcRecord* record);
  async::Task<Result<std::string>> FindOrganization(std::string domain);
  async::Task<Dmarc::Policy> FindPolicy(std::string author, const PublishedRecord* published);

  net::Resolver* resolver_;
  DmarcTree tree_;
  std::vector<Identifier> identifiers_;
};

std::vector<Identifier> IdentifiersOf(const DmarcQuestion& question);
// Which of the results of two domains of one mail holds for it.
bool Outweighs(const Dmarc& a, const Dmarc& b);
std::string DescribeFailure(const Dmarc& dmarc);

}  // namespace

async::Task<Dmarc> CheckDmarc(net::Resolver* resolver, DmarcQuestion question) {
  if (question.authors.is_cut) {
    co_return Dmarc{.state = Dmarc::State::kPermError, .detail = "the mail shows too many domains as its author's"};
  }
  if (question.authors.domains.empty()) co_return Dmarc{.detail = "the mail shows no domain as its author's"};
  // Each domain has its own share of the time: name servers that hang for one must not hide that another fails.
  const auto share = question.deadline / question.authors.domains.size();
  TimelyResolver timely(resolver, share);
  Evaluation evaluation(&timely, question);
  const bool is_alone = question.authors.domains.size() == 1;
  std::optional<Dmarc> dmarc;
  for (const std::string& author : question.authors.domains) {
    timely.Allow(share);
    Dmarc one = co_await (is_alone ? evaluation.Check(author) : evaluation.CheckWithin(author, share));
    if (!dmarc.has_value() || Outweighs(one, *dmarc)) dmarc = std::move(one);
  }
  co_return *std::move(dmarc);
}

namespace {

bool Outweighs(const Dmarc& a, const Dmarc& b) {
  // Nothing is known of a mail when nothing is known of one of its authors: "none" comes before "pass".
  const auto weight = [](const Dmarc& dmarc) {
    switch (dmarc.state) {
      case Dmarc::State::kFail:
        return 4;
      case Dmarc::State::kTempError:
        return 3;
      case Dmarc::State::kPermError:
        return 2;
      case Dmarc::State::kNone:
        return 1;
      case Dmarc::State::kPass:
        return 0;
    }
    return 0;
  };
  return std::pair(weight(a), a.policy) > std::pair(weight(b), b.policy);
}

Evaluation::Evaluation(net::Resolver* resolver, const DmarcQuestion& question)
    : resolver_(resolver), tree_(resolver), identifiers_(IdentifiersOf(question)) {}

async::Task<Dmarc> Evaluation::Check(std::string author) {
  Dmarc dmarc{.domain = author};
  const auto failed = [&dmarc](const Error& error) {
    dmarc.state = Dmarc::State::kTempError;
    dmarc.detail = fmt::format("the DMARC policy of {} could not be looked up: {}", dmarc.domain, error.message());
    return dmarc;
  };
  // Most authors have a record of their own, and then the domains above may not matter.
  const auto own = co_await tree_.At(author);
  if (!own.has_value()) co_return failed(own.error());
  std::vector<PublishedRecord> found;
  if (own->has_value()) {
    found.push_back({.domain = author, .record = **own});
  } else {
    auto walked = co_await tree_.Walk(author);
    if (!walked.has_value()) co_return failed(walked.error());
    found = *std::move(walked);
  }
  const PublishedRecord* const published = RecordFor(author, found);
  if (published == nullptr || published->record.is_void) {
    dmarc.detail = fmt::format("{} has no DMARC record", author);
    co_return dmarc;
  }
  dmarc.policy_domain = published->domain;
  dmarc.wants_reports = !published->record.reports_to.empty();
  std::optional<std::string> uncertain;
  for (const Identifier& identifier : identifiers_) {
    const auto is_aligned = co_await IsAligned(&identifier, author, &published->record);
    if (is_aligned.has_value() && !*is_aligned) continue;
    if (is_aligned.has_value() && identifier.is_certain) {
      (identifier.is_spf ? dmarc.is_spf_aligned : dmarc.is_dkim_aligned) = true;
    } else {
      uncertain = identifier.domain;
    }
  }
  dmarc.policy = co_await FindPolicy(author, published);
  if (dmarc.is_spf_aligned || dmarc.is_dkim_aligned) {
    dmarc.state = Dmarc::State::kPass;
    dmarc.detail = fmt::format("{} {}",
                               !dmarc.is_dkim_aligned  ? "SPF authenticates"
                               : !dmarc.is_spf_aligned ? "DKIM authenticates"
                                                       : "SPF and DKIM authenticate",
                               author);
  } else if (uncertain.has_value()) {
    dmarc.state = Dmarc::State::kTempError;
    dmarc.detail = fmt::format("a DNS failure leaves open whether {} is aligned with {}", *uncertain, author);
  } else {
    dmarc.state = Dmarc::State::kFail;
    dmarc.detail = DescribeFailure(dmarc);
  }
  co_return dmarc;
}

async::Task<Dmarc> Evaluation::CheckWithin(std::string author, std::chrono::milliseconds time) {
  Result<Dmarc> dmarc = co_await async::WithDeadline(Check(author), time);
  if (dmarc.has_value()) co_return *std::move(dmarc);
  co_return Dmarc{.state = Dmarc::State::kTempError,
                  .domain = author,
                  .detail = fmt::format("the DMARC policy of {} could not be looked up in time", author)};
}

async::Task<Result<bool>> Evaluation::IsAligned(const Identifier* identifier, std::string author,
                                                const DmarcRecord* record) {
  if (identifier->domain == author) co_return true;
  if (identifier->is_spf ? record->is_spf_strict : record->is_dkim_strict) co_return false;
  ASSIGN_OR_CO_RETURN(const std::string organization, co_await FindOrganization(author));
  // Asked for only below the author's organisation: so no stranger's name servers can hold up or spoil the result.
  if (!IsWithin(identifier->domain, organization)) co_return false;
  ASSIGN_OR_CO_RETURN(const std::string other, co_await FindOrganization(identifier->domain));
  co_return other == organization;
}

async::Task<Result<std::string>> Evaluation::FindOrganization(std::string domain) {
  ASSIGN_OR_CO_RETURN(const auto found, co_await tree_.Walk(domain));
  co_return OrganizationOf(domain, found);
}

async::Task<Dmarc::Policy> Evaluation::FindPolicy(std::string author, const PublishedRecord* published) {
  if (published->domain == author) co_return PolicyFor(published->record, Place::kSame);
  const Dmarc::Policy below = PolicyFor(published->record, Place::kBelow);
  const Dmarc::Policy missing = PolicyFor(published->record, Place::kBelowMissing);
  if (below == missing) co_return below;
  // RFC 9989 §3.2.13: a domain is missing when the DNS says so of its name, whatever the type. Unsure: it exists.
  const auto answer = co_await resolver_->LookUp(author, net::DnsType::kA);
  co_return answer.has_value() && answer->kind == net::DnsAnswer::Kind::kNoName ? missing : below;
}

std::vector<Identifier> IdentifiersOf(const DmarcQuestion& question) {
  std::vector<Identifier> identifiers;
  const auto add = [&identifiers](std::string_view domain, bool is_spf, bool is_certain) {
    Identifier identifier{.domain = CanonicalName(domain), .is_spf = is_spf, .is_certain = is_certain};
    const bool is_known = std::ranges::find(identifiers, identifier) != identifiers.end();
    if (is_known || identifiers.size() == kIdentifiersMax || !IsDnsName(identifier.domain)) return;
    identifiers.push_back(std::move(identifier));
  };
  // Those that are certain first, so that no others can take their places.
  for (const bool is_certain : {true, false}) {
    const auto spf = is_certain ? Spf::State::kPass : Spf::State::kTempError;
    const auto dkim = is_certain ? DkimResult::State::kPass : DkimResult::State::kTempError;
    if (question.spf.state == spf) add(question.spf.domain, true, is_certain);
    for (const DkimResult& result : question.dkim) {
      if (result.state == dkim) add(result.domain, false, is_certain);
    }
  }
  return identifiers;
}

std::string DescribeFailure(const Dmarc& dmarc) {
  const std::string_view wish = dmarc.policy == Dmarc::Policy::kReject       ? "asks to reject such mail"
                                : dmarc.policy == Dmarc::Policy::kQuarantine ? "asks to treat such mail as suspect"
                                                                             : "asks for no action";
  return fmt::format("neither SPF nor DKIM authenticates {}, and {} {}", dmarc.domain, dmarc.policy_domain, wish);
}

}  // namespace
}  // namespace filter::sender
