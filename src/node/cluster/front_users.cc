#include "node/cluster/front_users.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "async/deadline.h"
#include "async/given.h"
#include "async/hop.h"
#include "front/front.h"
#include "node/cluster/fronts.h"
#include "node/config/secret_file.h"
#include "node/node_parts.h"

namespace node {
namespace {

using async::Task;
using Locked = base::Result<std::optional<pop3::MaildropLocks::Lock>>;

// Only the node that serves learns, and tells the others what it has learned.
class FarLabels final : public filter::Labels {
 public:
  explicit FarLabels(Node::Parts* parts) : parts_(parts) {}

  void Add(filter::LabelledMails mails) override {
    if (!parts_->cluster->PassesOn()) return parts_->implicit_labels->Add(std::move(mails));
    parts_->front->Tell(front::word::Labelled{std::move(mails)});
  }

 private:
  Node::Parts* const parts_;
};

// `otherwise` takes no hop, since nobody may wait for an engine that stands still.
template <class T, class... Params>
std::function<Task<T>(Params...)> AskedOfHome(Node::Parts* parts, Task<T> (front::FarUsers::*ask)(Params...),
                                              T otherwise) {
  return [parts, ask, otherwise](Params... values) {
    if (!IsFront(*parts)) return async::Given(otherwise);
    return async::WaitOn(parts->executor(),
                         [parts, ask, values...] { return (parts->front->users().*ask)(values...); });
  };
}

Task<Locked> TryLock(Node::Parts* parts, store::AccountId account) {
  if (!parts->cluster->PassesOn()) return async::Given<Locked>(parts->maildrop_locks.TryLock(account));
  return async::RunOn(parts->executor(), [parts, account] { return parts->front->users().TryLock(account); });
}

// RFC 1939 §6: who has the answer to QUIT may come again at once, sooner than the word that he has left.
Task<Locked> LockEverywhere(Node::Parts* parts, store::AccountId account) {
  constexpr std::chrono::milliseconds kWordTakes{200};
  Locked first = co_await TryLock(parts, account);
  if (!first || first->has_value()) co_return first;
  co_await async::Sleep(kWordTakes);
  co_return co_await TryLock(parts, account);
}

}  // namespace

void LetUsersUseFront(Node::Parts* parts) {
  parts->authenticator->SetOtherNodes(
      {.reserve = AskedOfHome(parts, &front::FarUsers::Reserve, {}),
       .tell = [parts](const auth::Attempt& attempt,
                       bool is_right) { TellOtherNodes(parts, front::word::Login{attempt, is_right}); },
       .forget = [parts](const std::string& address) { TellOtherNodes(parts, front::word::NewCredentials{address}); }});
  parts->submission_limit.SetEcho(
      [parts](std::string_view account, std::uint64_t recipients, const smtp::SubmissionLimit::Rates& rates) {
        TellOtherNodes(parts, front::word::Submitted{std::string(account), recipients, rates});
      });
  parts->imap_services.far_recent = AskedOfHome(parts, &front::FarUsers::FirstRecent, {});
  parts->pop3_services.lock_everywhere = std::bind_front(LockEverywhere, parts);
  if (parts->teacher == nullptr) return;
  parts->far_labels = std::make_unique<FarLabels>(parts);
  parts->imap_services.labels = parts->far_labels.get();
}

std::string ScramSecretPath(const NodeConfig& config) {
  return config.data_folder + "/scram.secret";
}

void KeepScramSecret(Node::Parts* parts, std::string secret) {
  // If that fails, the node that serves tells it again after the next start.
  parts->file_worker.Post([path = ScramSecretPath(parts->config), secret = std::move(secret)] {
    base::Ignore(WriteSecretFile(path, secret));
  });
}

}  // namespace node
