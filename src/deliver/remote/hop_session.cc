#include "deliver/remote/hop_session.h"

#include <utility>

#include <fmt/format.h>

namespace deliver {
namespace {

async::Task<base::Result<HopSession>> OpenOnce(const Dial* dial, Endpoint endpoint, smtp::ClientSettings settings) {
  HopSession opened{.settings = std::make_shared<const smtp::ClientSettings>(std::move(settings)),
                    .session = nullptr,
                    .heard = nullptr,
                    .endpoint = endpoint,
                    .opened_at = {}};
  auto connection = co_await (*dial)(std::move(endpoint));
  if (!connection.has_value()) co_return base::Error(base::Errc::kNotFound, connection.error().message());
  auto heard = std::make_unique<HeardConnection>(*std::move(connection));
  opened.heard = heard->heard();
  ASSIGN_OR_CO_RETURN(opened.session, co_await smtp::ClientSession::Open(std::move(heard), opened.settings.get()));
  co_return opened;
}

}  // namespace

std::string Endpoint::ToString() const {
  return ip.empty() ? name : fmt::format("{}[{}]:{}", name, ip, port);
}

async::Task<base::Result<HopSession>> OpenHopSession(const Dial* dial, const base::Clock* clock, Endpoint endpoint,
                                                     smtp::ClientSettings settings, AfterFailedTls after_failed_tls) {
  const std::string where = endpoint.ToString();
  const bool wants_tls = settings.tls != smtp::ClientTls::kNever;
  const bool is_optional = settings.tls == smtp::ClientTls::kOpportunistic;
  base::Result<HopSession> opened = co_await OpenOnce(dial, endpoint, settings);
  const bool tls_failed = !opened.has_value() && opened.error().code() == base::Errc::kUnsupported;
  if (tls_failed && is_optional && after_failed_tls == AfterFailedTls::kGoWithout) {
    settings.tls = smtp::ClientTls::kNever;
    opened = co_await OpenOnce(dial, std::move(endpoint), std::move(settings));
  }
  if (!opened.has_value()) co_return std::move(opened).error().In(where);
  opened->opened_at = clock->SteadyNow();
  opened->is_stopgap = wants_tls && opened->session->lacks_tls();
  co_return opened;
}

}  // namespace deliver
