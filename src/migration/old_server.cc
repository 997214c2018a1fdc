#include "migration/old_server.h"

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "net/url.h"

namespace migration {

using base::Errc;
using base::Error;
using base::Result;

Result<transfer::ImapUrl> ParseServer(std::string_view text) {
  const Result<net::Url> url = net::ParseUrl(text);
  if (!url || (url->scheme != "imap" && url->scheme != "imaps") || url->host.empty() || url->path.size() > 1) {
    return Error(Errc::kInvalid, "must be \"imaps://HOST\", or \"imap://HOST\" for STARTTLS, with :PORT if needed");
  }
  const bool is_tls = url->scheme == "imaps";
  const std::uint16_t usual_port = is_tls ? 993 : 143;
  return transfer::ImapUrl{
      .user = {}, .host = url->host, .port = url->port == 0 ? usual_port : url->port, .is_tls = is_tls};
}

async::Task<Result<OldServer>> OldServer::LogIn(async::WorkerPool* pool, Settings settings, std::string login,
                                                std::string password) {
  using Source = std::shared_ptr<transfer::ImapSource>;
  // Dovecot delays a login by up to 15 s after others from the same address have failed.
  constexpr std::chrono::seconds kLoginTakesMax{25};
  transfer::ImapSourceOptions options;
  ASSIGN_OR_CO_RETURN(options.url, ParseServer(settings.server));
  options.url.user = std::move(login);
  options.password = std::move(password);
  options.ca_file = settings.ca_file;
  options.uidl_format = pop3::UidlFormat::Parse(settings.uidl_format).value_or(pop3::UidlFormat());
  const auto log_in = [options](net::SocketBreaker* breaker) mutable -> Result<Source> {
    options.breaker = breaker;
    Result<transfer::ImapSource> source = transfer::ImapSource::Connect(options);
    if (!source) return Error(Errc::kBusy, source.error().message());
    RETURN_IF_ERROR(source->LogIn());
    return std::make_shared<transfer::ImapSource>(*std::move(source));
  };
  ASSIGN_OR_CO_RETURN(Source source, co_await net::CallBlocking<Source>(pool, kLoginTakesMax, log_in));
  co_return OldServer(pool, std::move(source));
}

}  // namespace migration
