// FrontSessions: how the coordinator lists and ends the sessions at its fronts, and how a front answers.
// docs/design/mail-flow.md, "Ending sessions"
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "auth/session_registry.h"
#include "front/talk.h"

namespace front {

// Thread: the engine's.
class FrontSessions final : public auth::RemoteSessions {
 public:
  using Talks = std::vector<std::shared_ptr<Talk>>;
  // `talks` gives those with the fronts that are connected now; `other_nodes` counts all other nodes of the cluster.
  FrontSessions(std::function<Talks()> talks, std::function<std::size_t()> other_nodes)
      : talks_(std::move(talks)), other_nodes_(std::move(other_nodes)) {}

  async::Task<Listed> List(auth::SessionQuery query) override;
  async::Task<Ended> End(std::string account, auth::EndReason reason) override;
  void Keep(auth::SessionCredentials old, std::string new_password_hash) override;

 private:
  // The replies that have come in time.
  template <class Reply>
  async::Task<std::vector<Reply>> AskAll(Word question);
  std::uint32_t CountSilent(std::size_t replies) const;

  const std::function<Talks()> talks_;
  const std::function<std::size_t()> other_nodes_;
};

// At a front. False: the word is not about sessions.
bool TakeSessionWord(auth::SessionRegistry* sessions, const Talk::Heard& heard, Talk* talk);

}  // namespace front
