#include "node/accounts/erased_spans.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "accounts/tenure.h"

namespace node {
namespace {

using async::Task;
using base::Result;

// `is_named`: the erasure names the tenure's address.
Task<Result<bool>> IsErasedTenure(gateway::Client* mail, store::AccountId erased, store::AccountId holder,
                                  bool is_named) {
  const store::AccountId unknown;
  if (holder == unknown) co_return is_named;
  if (erased != unknown || !is_named) co_return holder == erased;
  const Result<store::Account> account = co_await mail->FindAccount(holder);
  if (!accounts::IsNotFound(account)) CO_RETURN_IF_ERROR(account);
  co_return !account;
}

}  // namespace

Task<Result<std::vector<history::AddressSpan>>> FindErasedSpans(gateway::Client* mail, store::AccountId account,
                                                                std::vector<std::string> addresses) {
  std::vector<history::AddressSpan> spans;
  ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListAllRows<accounts::Tenures>(mail));
  for (const auto& [address, row] : rows) {
    const bool is_named = std::erase(addresses, address) > 0;
    base::WallTime after = base::WallTime::min();
    for (const accounts::Tenure& tenure : row.ended) {
      ASSIGN_OR_CO_RETURN(const bool is_erased, co_await IsErasedTenure(mail, account, tenure.account, is_named));
      if (is_erased) spans.push_back({address, after, tenure.until + std::chrono::milliseconds(tenure.doubt_ms)});
      after = tenure.until;
    }
    if (!is_named) continue;
    const Result<store::Account> successor = co_await mail->FindAccount(address);
    if (!accounts::IsNotFound(successor)) CO_RETURN_IF_ERROR(successor);
    if (!successor) spans.push_back({.address = address, .after = after});
  }
  for (std::string& address : addresses) spans.push_back({.address = std::move(address)});
  co_return spans;
}

}  // namespace node
