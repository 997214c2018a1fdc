#include "lists/unsubscribe_link.h"

#include <utility>

#include <fmt/format.h>

#include "accounts/domain/rename.h"
#include "auth/scram_keys.h"
#include "base/base64_url.h"
#include "deliver/quarantine/release_address.h"

namespace lists {
namespace {

constexpr std::size_t kProofBytes = 16;

std::string ProofOfLink(const List& list, std::string_view addresses) {
  return std::string(auth::View(auth::ScramHmac(list.row.link_key, addresses)).substr(0, kProofBytes));
}

}  // namespace

std::string MakeUnsubscribeToken(const List& list, std::string_view member) {
  const std::string addresses = fmt::format("{}\n{}", list.address, member);
  return base::EncodeBase64Url(ProofOfLink(list, addresses) + addresses);
}

std::optional<Subscription> ReadUnsubscribeToken(const store::SiteTable& table, std::string_view token) {
  const std::string bytes = base::DecodeBase64Url(token).value_or("");
  if (bytes.size() < kProofBytes) return std::nullopt;
  const std::string addresses = bytes.substr(kProofBytes);
  const std::size_t end = addresses.find('\n');
  if (end == std::string::npos || addresses.find('@') > end) return std::nullopt;
  std::optional<List> list = FindList(table, addresses.substr(0, end));
  // A list that never had the List- fields has no key, so anybody could make its proof.
  if (!list || !list->row.has_list_fields) return std::nullopt;
  if (!deliver::held::IsSameProof(ProofOfLink(*list, addresses), bytes.substr(0, kProofBytes))) return std::nullopt;
  std::string member = accounts::AddressAfterDomainRename(table, addresses.substr(end + 1));
  return Subscription{*std::move(list), accounts::CurrentAddress(table, std::move(member))};
}

}  // namespace lists
