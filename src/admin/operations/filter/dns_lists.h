// The operations on the DNS lists that Posthorn offers.
#pragma once

#include "admin/operations/common.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kDnsListZone{"DnsListZone", {{kText, {"zone"}},
    {List(kNumber), {"points"}, "Of each of its entries"},
    {kBool, {"configured"}, "The configuration names it, and its entries there apply"},
    {OneOf("off|untested|working|refused|no_answer|no_test_entry|lists_everything"), {"state"},
     "The result of its last health check"},
    {Optional(kText), {"warning"}, "What is wrong, and what to do"}}};
inline constexpr Shape kDnsListOffer{"DnsListOffer", {{kText, {"name", "purpose"}},
    {kText, {"terms"}, "A summary of the terms of use at `terms_url`"}, {kText, {"terms_url"}},
    {List(OneOf("client_addresses|sender_domains|link_domains")), {"discloses"}, "What the queries tell its provider"},
    {kBool, {"accepted"}, "It was enabled by a command or in the console"},
    {List(kDnsListZone), {"zones"}}}};
inline constexpr Shape kDnsLists{"DnsLists", {{List(kDnsListOffer), {"offers"}},
    {List(kDnsListZone), {"others"}, "The other lists of the configuration"},
    {Optional(kTexts), {"warnings"}}}};

struct DnsListShow : Request {
  static constexpr Declaration kDeclaration{"filter.dns_lists", kReads,
      "Show the offered DNSBLs with their terms of use, and the health of those in use", &kDnsLists,
      {{"GET", "/filter/dns-lists", kAdmin}}};
};

struct OfDnsLists : Request {
  std::vector<std::string> names = Texts(Required({"names", "Names of offered lists, or all", "NAMES"}), 32);
};

struct DnsListEnable : OfDnsLists {
  static constexpr Declaration kDeclaration{"filter.enable_dns_lists", kChanges,
      "Accept the terms of use of offered DNSBLs, and query them on all nodes", &kDnsLists,
      {{"POST", "/filter/dns-lists/enable", kAdmin}}, {"{names}"}};
};

struct DnsListDisable : OfDnsLists {
  static constexpr Declaration kDeclaration{"filter.disable_dns_lists", kChanges,
      "Stop querying offered DNSBLs", &kDnsLists,
      {{"POST", "/filter/dns-lists/disable", kAdmin}}, {"{names}"}};
};

}  // namespace admin::op
