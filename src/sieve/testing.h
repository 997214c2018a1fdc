// For tests: runs scripts on a message, and tells the result as text.
#pragma once

#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "sieve/interpreter.h"

namespace sieve {

inline constexpr std::string_view kTestMail =
    "Received: from a by b; Tue, 14 Nov 2023 23:30:00 +0000\r\n"
    "Received: from c by a; Tue, 14 Nov 2023 22:00:00 +0000\r\n"
    "From: Ann Example <Ann@Example.org>\r\n"
    "To: alice+lists@example.test, Team: bob@example.test, carol@example.net;\r\n"
    "Subject: [acme-users] =?utf-8?q?Gr=C3=BC=C3=9Fe?=\r\n from afar\r\n"
    "Date: Tue, 14 Nov 2023 23:13:20 -0130\r\n"
    "Message-ID: <1@example.org>\r\n"
    "X-Priority: 10 (low)\r\n"
    "Content-Type: multipart/alternative; boundary=b\r\n\r\n"
    "preamble\r\n--b\r\nContent-Transfer-Encoding: base64\r\n\r\ncGxhaW4gd29yZHM=\r\n"
    "--b\r\nContent-Type: text/html\r\n\r\n<p>rich <b>words</b></p>\r\n--b--\r\nepilogue\r\n";

// A require command for all extensions, without a line end.
std::string RequireAll();

// Everything is known, so a run has no Need unless a test takes something away. Each script gets RequireAll().
struct Trial {
  explicit Trial(std::string_view text = kTestMail);

  // Runs "main", between "before" and "after" if there are such scripts.
  std::variant<Plan, Need> Run(const ScriptTexts& texts) const;
  // "fileinto "a"; keep", and after them "failed: ...".
  std::string Effects(const ScriptTexts& texts) const;
  std::string EffectsOf(const std::string& script) const { return Effects({{"main", script}}); }

  Message message;
  Folders folders{{"INBOX"}, {"Junk", "\\Junk"}, {"Work/2026"}};
  ScriptSet global_scripts;
  Inputs inputs;
};

}  // namespace sieve
