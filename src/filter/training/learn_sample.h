// A mail that lies in a mailbox, in the queue or in a file, as the classifier saw it, or would have seen it, when it
// came: to learn from it what will be judged by.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "filter/learn/earned_threshold.h"
#include "filter/step.h"

namespace filter {

struct KeptMail {
  std::string_view excerpt{};                           // An excerpt of what the client sent, without our fields.
  std::string_view text{};                              // The excerpt's head.
  std::vector<std::string> facts{};                     // What the steps found, by the fields that we put before it.
  bool was_judged = false;                              // The message has a verdict of ours.
  bool was_suspect = false;                             // The message was taken for spam.
  std::optional<learn::StrangerVerdict> of_stranger{};  // Empty: it has no verdict, or its sender was known.
};

// So much of a kept mail has our fields and the head of its excerpt.
inline constexpr std::size_t kKeptBytesRead = Mail::kTextBytesMax + (16u << 10);

// A pure function of hostile bytes.
KeptMail ReadKeptMail(std::string_view bytes);

// Whether the header says that some filter took the mail for spam.
bool IsTaggedAsSpam(std::string_view bytes);

// The same facts of a mail that is being judged.
std::vector<std::string> FactsOf(const Findings& known);

}  // namespace filter
