// StoreDirectory: the accounts of the store, as auth asks for them.
#pragma once

#include <string>

#include "auth/authenticator.h"
#include "gateway/client.h"

namespace node {

// Thread: any shard. Borrows the client.
class StoreDirectory final : public auth::Directory {
 public:
  explicit StoreDirectory(gateway::Client* mail) : mail_(mail) {}

  async::Task<base::Result<auth::Credentials>> Find(std::string address) override {
    ASSIGN_OR_CO_RETURN(store::Credentials found, co_await mail_->FindCredentials(std::move(address)));
    co_return auth::Credentials{.password_hash = std::move(found.password_hash),
                                .scram_keys = std::move(found.scram_keys)};
  }
  async::Task<base::Result<>> AddScramKeys(std::string address, auth::Credentials credentials) override {
    return mail_->AddScramKeys(std::move(address), {.password_hash = std::move(credentials.password_hash),
                                                    .scram_keys = std::move(credentials.scram_keys)});
  }
  bool AllHaveScramKeys() const override { return mail_->AllHaveScramKeys(); }

 private:
  gateway::Client* mail_;
};

}  // namespace node
