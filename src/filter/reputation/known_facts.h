// Facts: what changes KnownSenders, as values that can go to the other nodes of a cluster. docs/format/fronts.md
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "filter/known/account_habits.h"
#include "filter/known/reputation.h"

namespace filter {

namespace fact {

// A mail, or what somebody said of one, speaks for or against where it came from.
struct Outcome {
  known::Origin origin;
  bool is_spam = false;
  float weight = 0;
};
struct Sent {
  std::string_view account;
  std::vector<std::string_view> recipients;
  float spam = 0;
  bool is_by_hand = false;
};
struct UnknownRecipient {
  std::string_view account;
  bool is_here = false;
};
struct Trusted {
  std::string_view account;
  std::uint64_t recipients = 0;
};
// A mail was not taken for spam, but nothing vouches for it.
struct Uncaught {
  known::Origin origin;
};
// From the account's own record.
struct Habit {
  std::string_view account;
  known::AccountHabits::LongTerm saved;
};
// The last two take the place of all that was known of their kind.
struct Lists {
  std::string_view text;
};
struct Table {
  std::uint8_t part = 0;  // KnownSenders::Part.
  std::string_view text;
};

}  // namespace fact

// A fact's number is its place here: never put one between others. All of them borrow their texts.
using Fact = std::variant<fact::Outcome, fact::Sent, fact::UnknownRecipient, fact::Trusted, fact::Lists, fact::Table,
                          fact::Uncaught, fact::Habit>;

std::string Encode(const Fact& fact);
// Of hostile bytes, into which it points. Nothing: they are no fact.
std::optional<Fact> DecodeFact(std::string_view bytes);

// False for what an operator has changed, and for whole tables.
bool IsOfOneMail(std::string_view bytes);

}  // namespace filter
