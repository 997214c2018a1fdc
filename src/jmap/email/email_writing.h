// EmailWriting: what Email/set, Email/import and Email/copy have in common: states, and the making of new Emails.
// docs/design/jmap.md, "Changing Emails"
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "jmap/api/standard_methods.h"
#include "jmap/email/email_properties.h"

namespace jmap {

// The bytes of a new message.
struct MessageSource {
  std::uint64_t size_bytes = 0;
  // Nothing: that was all.
  std::function<async::Task<Outcome<std::optional<std::string>>>()> next;
};

// A new message in the first of its folders.
struct StoredMessage {
  Placement placement;
  std::uint32_t uid = 0;
};

// One method call. Thread: the context's. Borrows the call.
class EmailWriting {
 public:
  explicit EmailWriting(Call* call) : call_(call), response_(call) {}

  // Errors: stateMismatch, and those of Context::View().
  async::Task<Outcome<>> Begin(std::optional<std::string> if_in_state);

  Call* call() const { return call_; }
  Context* context() const { return call_->context; }
  mailboxes::AccountView* view() const { return view_; }
  SetResponse* response() { return &response_; }

  // Checks the rights on all folders, the space and the quota, and only then reads the message. Bare line ends become
  // CRLF. Its errors are SetErrors.
  async::Task<Outcome<StoredMessage>> Store(Placement placement, MessageSource source) const;

  // Makes an Email of each entry, and reports it. `store` ends with Store(), and runs for several entries at a time.
  using StoreEntry = std::function<async::Task<Outcome<StoredMessage>>(const json::object* record)>;
  async::Task<Outcome<>> Create(std::span<const SetRequest::Entry> entries, StoreEntry store);

  // As mailboxes::Snoozes::Edit. `snoozes` may be null if there are no such changes.
  async::Task<std::vector<base::Result<>>> Edit(std::vector<mailboxes::EmailEdit> edits,
                                                const mailboxes::Snoozes* snoozes, mailboxes::Snoozes::Changes changes);

  // As Email/get gives them. Errors: its own, and notFound.
  async::Task<Outcome<json::object>> ReadProperties(store::EmailId id, std::vector<std::string> properties) const;

  struct States {
    std::optional<std::string> before;  // Nothing: somebody else has changed Emails meanwhile.
    std::string after;
  };
  async::Task<Outcome<States>> End();

 private:
  struct Creation;
  async::Task<Outcome<>> Place(std::span<Creation> creations);
  async::Task<void> Report(const Creation* creation);

  Call* call_;
  SetResponse response_;
  mailboxes::AccountView* view_ = nullptr;
  std::string old_state_;
  std::set<store::EmailId> touched_;
};

}  // namespace jmap
