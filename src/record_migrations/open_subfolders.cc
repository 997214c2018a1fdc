#include "accounts/rights/open_subfolders.h"

#include "record_migrations/steps.h"

namespace record_migrations {

async::Task<base::Result<>> CloseFoldersBelowHidden(const accounts::Site* site, store::AccountId account) {
  return accounts::CloseOpenSubfolders(site, account);
}

}  // namespace record_migrations
