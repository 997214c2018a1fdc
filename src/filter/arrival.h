// Arrival: what is known of a mail beside its bytes.
#pragma once

#include <string_view>
#include <vector>

#include "base/clock.h"
#include "mail/envelope/class.h"
#include "mail/envelope/verdict.h"

namespace filter {

// Plain values; all of them hold during the call only.
struct Arrival {
  std::string_view client_ip;
  std::string_view helo;     // As the client said it; empty: it said nothing.
  std::string_view account;  // Logged in as; empty: not.
  bool is_trusted = false;   // The client may send mail to anywhere without a login.
  std::string_view sender;   // Empty for <>.
  std::vector<std::string_view> recipients;
  std::vector<std::string_view> accounts{};  // Whose mailbox each is, in the same order; empty: it lies elsewhere.
  mail::Class cls = mail::Class::kNormal;    // That it has so far.
  std::string_view id{};                     // Of the mail.
  bool is_queued = false;                    // It was accepted: no client is there any more.
  const std::vector<mail::Reason>* found = nullptr;  // What was found in it before that; null: nothing.
  bool is_trial = false;  // Somebody only wants to know its verdict: nothing is learned from it.
  bool may_ask_dns = true;
  base::WallTime received{};  // Of a mail in the queue; else it comes now.
  // mail::CopyVerdicts::evidence of a mail that has been judged, and now gets verdicts for further accounts.
  std::string_view evidence{};
};

}  // namespace filter
