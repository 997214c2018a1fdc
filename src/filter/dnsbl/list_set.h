// The DNS lists of a configuration, made from its entries and its file of secret keys. Pure.
#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "filter/dnsbl/dns_list.h"
#include "filter/dnsbl/offers.h"

namespace filter::dnsbl {

// Shared by the monitor and by the steps of all threads. Mail that is being judged keeps them over a reload.
using Lists = std::vector<std::shared_ptr<DnsList>>;
// By their names.
using Keys = std::map<std::string, std::string>;

// Lines of "NAME KEY", with comments from "#" on. Errors: kInvalid, a sentence that names the line and quotes nothing.
base::Result<Keys> ParseKeys(std::string_view text);

// Errors: kInvalid, a sentence that names the entry by its number and quotes nothing.
base::Result<std::vector<ListEntry>> ParseEntries(std::span<const std::string> texts, ListKind kind);

// One list a zone, so that entries which differ in their codes share their queries. Errors: those of ParseEntries();
// kNotFound (`keys` lacks one).
base::Result<Lists> MakeLists(std::span<const std::string> texts, ListKind kind, const Keys& keys);

Lists ListsOfKind(Lists lists, ListKind kind);
// Returns the list of that zone, whatever its entries, or null.
std::shared_ptr<DnsList> FindList(const Lists& lists, const OfferedZone& zone);

// Returns `configured` and the lists of the accepted offers. A zone that is configured keeps its entries.
Lists AddAcceptedLists(Lists configured, const AcceptedOffers& accepted);

}  // namespace filter::dnsbl
