// RemoteCourier::Attempt: what the domain of the next hop asks of TLS (deliver/tls_policy).
#include <utility>

#include "deliver/remote/hop_policy.h"
#include "deliver/remote/remote_attempt.h"
#include "deliver/tls_policy/report_mail.h"

namespace deliver {

using tls_policy::Demand;

bool RemoteCourier::Attempt::FollowsPolicies() const {
  return courier_->tls_policies_ != nullptr && HasPolicyOfDomain(hop_, *courier_->world_.table) &&
         claim_.envelope.origin != mail::Origin::kTlsReport;
}

async::Task<Demand> RemoteCourier::Attempt::DemandOf(Endpoint endpoint) {
  const tls_policy::MailHostName host = PolicyNameOf(hop_, endpoint);
  Demand demand = co_await courier_->tls_policies_->DemandOf(host, sts_);
  if (demand.way == Demand::Way::kNever) courier_->tls_policies_->Note(host, demand, tls_policy::TlsEnd::kFailed);
  co_return demand;
}

std::string RemoteCourier::Attempt::PoolScope(const Endpoint& endpoint, const Demand& demand) const {
  // A domain with settings of its own may ask for TLS, which connections that were made for others can lack.
  const bool is_as_all = courier_->world_.table->SettingsOf(hop_) == nullptr;
  return hop_.kind == NextHop::Kind::kMx && is_as_all ? "mx" + demand.Scope(endpoint.name) : "";
}

async::Task<base::Result<HopSession>> RemoteCourier::Attempt::OpenAsDemanded(Endpoint endpoint, const Demand* demand) {
  base::Result<HopSession> opened = co_await Open(endpoint, demand);
  if (FollowsPolicies()) NoteTls(courier_->tls_policies_, PolicyNameOf(hop_, endpoint), *demand, opened);
  const bool tls_failed = !opened.has_value() && opened.error().code() == base::Errc::kUnsupported;
  const bool is_demanded = demand->way != Demand::Way::kAsBefore;
  if (tls_failed && is_demanded && !demand->is_binding) {
    const Demand none;
    opened = co_await Open(endpoint, &none);
    if (opened.has_value()) opened->scope = PoolScope(endpoint, none);
    co_return opened;
  }
  if (!opened.has_value()) {
    if (tls_failed && is_demanded) co_return std::move(opened).error().In(demand->NameOfPolicy());
    co_return opened;
  }
  opened->scope = PoolScope(endpoint, *demand);
  opened->verified_by = demand->VerifiedBy();
  co_return opened;
}

}  // namespace deliver
