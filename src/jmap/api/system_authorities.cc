#include "jmap/api/system_authorities.h"

#include <chrono>
#include <utility>

namespace jmap {

async::Task<base::Result<net::TlsAuthorities>> SystemAuthorities::Current() {
  if (net::TlsAuthorities fresh = Fresh()) co_return fresh;
  ASSIGN_OR_CO_RETURN(base::Result<net::TlsAuthorities> loaded, co_await file_worker_->Run([this] { return Load(); }));
  co_return loaded;
}

net::TlsAuthorities SystemAuthorities::Fresh() {
  const base::SteadyTime now = clock_->SteadyNow();
  return loaded_.With([now](const Loaded& loaded) { return now < loaded.expire ? loaded.authorities : nullptr; });
}

base::Result<net::TlsAuthorities> SystemAuthorities::Load() {
  if (net::TlsAuthorities fresh = Fresh()) return fresh;  // By a job that came first.
  ASSIGN_OR_RETURN(net::TlsAuthorities authorities, net::LoadAuthorities());
  const base::SteadyTime expire = clock_->SteadyNow() + std::chrono::minutes(10);
  loaded_.With([&](Loaded& loaded) { loaded = {authorities, expire}; });
  return authorities;
}

}  // namespace jmap
