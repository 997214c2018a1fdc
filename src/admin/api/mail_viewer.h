// MailViewer: whose history somebody may see who is no administrator. docs/design/accounts.md, "History and quarantine"
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "accounts/role.h"
#include "accounts/site.h"

namespace admin::api {

// That of the viewer's own account and of the accounts that the role may manage, under whichever address they had.
//
// Thread: the node's shard. Borrows the site. It caches rights, and so serves one request.
class MailViewer {
 public:
  // `own_address` is empty for a token without an account.
  MailViewer(const accounts::Site* site, std::string own_address, accounts::Role role)
      : site_(site), own_address_(std::move(own_address)), role_(std::move(role)) {}

  // Of the account that had this canonical address at that time.
  async::Task<base::Result<bool>> SeesOwner(std::string address, base::WallTime time);
  // The same for an address as a mail has it, which may have a detail or an alias domain, or be remote.
  async::Task<base::Result<bool>> SeesAddress(std::string text, base::WallTime time);
  // Of the account that has this canonical address now. True also for an unused address of the role's domains.
  async::Task<base::Result<bool>> SeesAccount(std::string address);
  // Whether the site has this domain, and it is neither the role's nor that of the viewer's address, under any name.
  bool IsOtherDomain(std::string_view domain) const;

  // The canonical address that an address of a mail stood for at that time. Empty: it is remote.
  std::string AccountAddressOf(const std::string& text, base::WallTime time) const;

  const accounts::Site* site() const { return site_; }
  const std::string& own_address() const { return own_address_; }

 private:
  const accounts::Site* site_;
  const std::string own_address_;
  const accounts::Role role_;
  std::map<std::string, bool> may_manage_;
};

}  // namespace admin::api
