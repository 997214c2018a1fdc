// LocalMail: a mail of a program of this machine, with its envelope; and the file in which it waits while the node is
// down. docs/format/spool.md
//
// Pure functions; a file may hold what any user of the machine has written into it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace mail {

struct LocalMail {
  std::optional<std::uint32_t>
      user_id{};         // Who wrote it. In a file of another user than the node it counts for nothing.
  std::string date{};    // When, as a Date field has it.
  std::string sender{};  // Empty: the null sender.
  std::vector<std::string> recipients{};  // RFC 5321 form, each once.
  std::string notify{};                   // NOTIFY= of RFC 3461, or nothing.
  std::string dsn_return{};               // RET=
  std::string envelope_id{};              // ENVID=, as xtext.
  std::string message{};                  // Every line ends in CRLF.

  friend bool operator==(const LocalMail&, const LocalMail&) = default;
};

std::string EncodeSpoolFile(const LocalMail& mail);
// Errors: kInvalid, kCorrupt (the file is shorter than it says), kUnsupported (it is of a newer version).
base::Result<LocalMail> DecodeSpoolFile(std::string bytes);

}  // namespace mail
