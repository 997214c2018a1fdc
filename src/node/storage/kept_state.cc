#include "node/storage/kept_state.h"

#include <utility>

#include "base/log.h"
#include "mail/address.h"
#include "node/node_parts.h"

namespace node {

async::Task<base::Result<>> MakeDevAccounts(Node::Parts* parts) {
  for (const DevAccount& account : parts->config.dev_accounts) {
    auto address = mail::Address::Parse(account.address, {.utf8 = true});
    if (!address) co_return std::move(address).error().In("[[account]] " + account.address);
    const std::string key = address->CanonicalKey();
    auto found = co_await parts->mail->FindAccount(key);
    // In a cluster the node that has it may be missing: the others are served all the same.
    if (found || found.error().code() == base::Errc::kBusy) continue;
    if (found.error().code() != base::Errc::kNotFound) co_return std::move(found).error();
    auto made =
        co_await parts->file_worker.Run([authenticator = parts->authenticator.get(), password = account.password] {
          return authenticator->MakeCredentials(password);
        });
    CO_RETURN_IF_ERROR(made);
    CO_RETURN_IF_ERROR(*made);
    auto created = co_await parts->mail->CreateAccount(
        key, {.password_hash = std::move((*made)->password_hash), .scram_keys = std::move((*made)->scram_keys)});
    CO_RETURN_IF_ERROR(created);
    base::LogInfo("account_created", {{"account", key}});
  }
  co_return base::Result<>();
}

async::Task<base::Result<>> LoadKeptState(Node::Parts* parts) {
  CO_RETURN_IF_ERROR(co_await parts->signing_keys->Load());
  if (parts->teacher) co_await parts->teacher->Load();
  if (parts->implicit_labels) parts->implicit_labels->Resume();
  CO_RETURN_IF_ERROR(co_await parts->held_mail->Load());
  CO_RETURN_IF_ERROR(co_await parts->forwarding->Load());
  if (parts->known_keeper) co_await parts->known_keeper->Load();
  co_return base::Result<>();
}

}  // namespace node
