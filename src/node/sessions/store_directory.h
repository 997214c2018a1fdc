// StoreDirectory: the accounts of the store, as auth asks for them.
#pragma once

#include <string>

#include "auth/authenticator.h"
#include "gateway/client.h"
#include "node/cluster/join_gate.h"

namespace node {

// Thread: any shard. Borrows the client and the gate.
class StoreDirectory final : public auth::Directory {
 public:
  StoreDirectory(gateway::Client* mail, JoinGate* gate) : mail_(mail), gate_(gate) {}

  async::Task<base::Result<auth::Credentials>> Find(std::string address) override {
    // A mail client that hears "wrong password" asks its user for a new one.
    if (co_await gate_->IsClosed()) co_return base::Error(base::Errc::kBusy, std::string(kAwaitsJoin));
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
  JoinGate* gate_;
};

}  // namespace node
