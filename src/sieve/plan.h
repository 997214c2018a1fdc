// Plan: what the scripts have decided for one recipient of a message. Nothing of it has been done yet.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "mail/address/address.h"
#include "sieve/addresses.h"

namespace sieve {

// The command that an action or a failure comes from.
struct Origin {
  std::string script{};
  std::uint32_t line = 0;  // 0: none, as for the implicit keep.
  std::string rule{};
  bool is_site = false;  // It ran as part of a site script.
};

// fileinto, or keep.
struct Store {
  std::optional<std::string> folder{};  // Nothing: keep, which means where the mail would go without a script.
  std::string special_use{};            // A folder with this attribute is preferred (RFC 8579).
  bool creates = false;
  std::vector<std::string> flags{};
};

struct Redirect {
  mail::Address to;
};

struct Discard {};

struct Reject {
  std::string reason;
};

struct Vacation {
  std::string text;
  bool is_mime = false;
  std::string subject{};  // Empty: derived from that of the message.
  std::string from{};
  std::vector<std::string> addresses{};
  std::chrono::seconds period{};
  std::string handle{};  // Replies with the same handle count as the same.
};

struct Notify {
  Mailto mailto;
  std::string from{};
  std::string importance{};
  std::string message{};
  std::optional<std::string> draft_id{};  // By which `denotify` finds it. Nothing: it is one of RFC 5435.
};

// What `addheader` and `deleteheader` have made of the header, without the fields that delivery puts before it.
struct EditedHeader {
  std::string fields;  // In place of the first `replaced_bytes` of the message.
  std::uint64_t replaced_bytes = 0;
  std::vector<std::string> authors{};  // The bodies of the From and Sender fields that a user's script has added.
};

struct Action {
  std::variant<Store, Redirect, Discard, Reject, Vacation, Notify> what;
  Origin origin{};
  // Of a Store or a Redirect; null: as it came. Shared by the actions between which nothing was edited.
  std::shared_ptr<const EditedHeader> header{};
};

struct Failure {
  std::string message;
  Origin origin{};
};

// What a `duplicate` test has looked for. It is to be remembered once the message is delivered (RFC 7352 §3).
struct TrackedId {
  std::string id;
  std::chrono::seconds period{};
  bool renews = false;  // The period starts again with each duplicate.
};

struct Plan {
  std::vector<Action> actions{};    // In the order of their commands; a keep is the last.
  std::vector<Failure> failures{};  // A script that failed has no action here, and has kept the message.
  std::vector<TrackedId> tracked{};

  // Null: there is no action of this kind.
  template <class Kind>
  const Action* Find() const {
    for (const Action& action : actions) {
      if (std::holds_alternative<Kind>(action.what)) return &action;
    }
    return nullptr;
  }
  // Whether a discard leaves nothing of the message.
  bool IsDiscarded() const {
    return Find<Store>() == nullptr && Find<Redirect>() == nullptr && Find<Reject>() == nullptr;
  }
  // The discard that keeps the message out of the account's folders, whether or not it is also redirected. Null: none.
  const Action* FinalDiscard() const;
};

// For people, on one line: `rule "Boss", main:4`, `fileinto "Work" \Seen`, and a failure with its origin.
std::string Describe(const Origin& origin);
std::string DescribeEffect(const Action& action);
std::string Describe(const Failure& failure);

}  // namespace sieve
