// What the parts of this module work with, and the checks that creating and sending a mail share.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "accounts/stored_identity.h"
#include "async/asio.h"
#include "base/clock.h"
#include "base/result.h"
#include "gateway/client.h"
#include "jmap/proto/failure.h"
#include "smtp/submission/submission_context.h"

namespace jmap {

inline constexpr std::string_view kSubmissionCapability = "urn:ietf:params:jmap:submission";

// The pointers are borrowed, and outlive the module. Thread: any, unless a member says otherwise.
struct SendingWorld {
  gateway::Client* mail = nullptr;
  const base::Clock* clock = nullptr;
  // The settings and services of submission on the calling thread.
  std::function<smtp::SubmissionContext()> submission;
  // The addresses that the account may be allowed to send as, beside its own. "@domain" is a catch-all.
  std::function<async::Task<base::Result<std::vector<std::string>>>(store::Account)> other_addresses{};
  // The identity without the Bcc and Reply-To that the account's policy forbids.
  std::function<async::Task<base::Result<accounts::StoredIdentity>>(store::AccountId, accounts::StoredIdentity)>
      permitted_identity{};
  // Either refuses the change by that policy, or commits it and tells the user.
  std::function<async::Task<base::Result<>>(store::AccountId, std::string client_ip, accounts::IdentityChange)>
      guard_identity{};

  // ---- For Sender, on the engine's thread ----
  // A thread on which sessions run.
  std::function<async::Executor()> session_thread{};
  // As accounts::Notices::PutOnce.
  std::function<async::Task<base::Result<>>(store::AccountId, std::string occasion, std::string subject,
                                            std::string text)>
      notify{};
  // The result of trace.find for a mail id.
  std::function<async::Task<base::Result<json::object>>(std::string mail_id)> trace{};
  // As smtp::Services::on_accepted, on a session's thread. May be null.
  std::function<void(std::string_view account, const std::vector<smtp::Accepted>&)> on_accepted{};

  // Borrows both texts.
  smtp::SubmissionContext ContextOf(std::string_view account, std::string_view client_ip) const;
  // Whether the user may use the address, whatever the configuration allows mail clients. `address` may begin with
  // "*@".
  async::Task<std::optional<smtp::Refusal>> CheckRight(std::string user, std::string address) const;
};

inline bool IsPermanent(const smtp::Refusal& refusal) {
  return refusal.code >= 500;
}
std::string ReplyOf(const smtp::Refusal& refusal);

}  // namespace jmap
