// For tests of policies: counters that belong to nobody's page, and a bed with a DNS and a clock as the test says.
#pragma once

#include <string>
#include <utility>

#include "async/testing.h"
#include "base/metrics.h"
#include "deliver/tls_policy/policies.h"
#include "net/dns_rdata_testing.h"
#include "net/resolver_testing.h"

namespace deliver::tls_policy {

struct TestCounters {
  base::Counter dane_verified, dane_failed, sts_verified, sts_failed, fetched, unfetched;
  PoliciesMetrics metrics() {
    return {.dane_verified = &dane_verified,
            .dane_failed = &dane_failed,
            .sts_verified = &sts_verified,
            .sts_failed = &sts_failed,
            .sts_policies = {.fetched = &fetched, .failed = &unfetched}};
  }
};

struct PolicyBed {
  template <class T>
  T Run(async::Task<T> task) {
    return async::RunTask(context, std::move(task));
  }
  void AddTxt(const std::string& name, const std::string& text) {
    dns.Add(name, net::DnsType::kTxt, net::EncodeTxt(text));
  }

  asio::io_context context;
  base::SimClock clock;
  net::DnsTable dns;
  net::ScriptedResolver resolver{context.get_executor(), &dns};
  TestCounters counters;
};

}  // namespace deliver::tls_policy
