// Pages: the routes of the public listener for mail clients and for MTA-STS. docs/reference/protocols.md lists them.
#pragma once

#include <memory>

#include "base/clock.h"
#include "base/guarded.h"
#include "discovery/site.h"
#include "net/http/router.h"

namespace discovery {

// A request is answered on its own thread from a snapshot of the site, so the Internet cannot use these routes to load
// the node's main thread or its disk.
//
// Thread: any. It borrows the clock, and outlives the requests of the routers that it was added to.
class Pages {
 public:
  Pages(const base::Clock* clock, Site site);

  // The router may serve both HTTP and HTTPS.
  void AddTo(net::http::Router* router);
  // For the requests from now on.
  void SetSite(Site site);

 private:
  std::shared_ptr<const Site> CurrentSite();

  const base::Clock* clock_;
  base::Guarded<std::shared_ptr<const Site>> site_;
};

}  // namespace discovery
