// The commands of ManageSieve (RFC 5804 §2, §4), and its strings. Pure functions of hostile bytes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace managesieve {

struct Word {
  std::string text;
  bool is_string = false;  // Quoted, or a literal. Otherwise an atom or a number.
  friend bool operator==(const Word&, const Word&) = default;
};

enum class Verb : std::uint8_t {
  kBad,
  kCapability,
  kNoop,
  kLogout,
  kStartTls,
  kAuthenticate,
  // Those from here on need a login.
  kHaveSpace,
  kPutScript,
  kCheckScript,
  kListScripts,
  kGetScript,
  kSetActive,
  kRenameScript,
  kDeleteScript,
};

struct Command {
  Verb verb = Verb::kBad;
  std::vector<std::string> strings{};  // Its string arguments. Of kBad: what is wrong.
  std::uint64_t number = 0;            // Of HAVESPACE.
};

Command ParseCommand(std::vector<Word> words);

// Quoted if that is possible, else a literal.
std::string FormatString(std::string_view text);
std::string FormatLiteral(std::string_view text);
// `NO (QUOTA) "text"` with its CRLF. The code may be empty.
std::string FormatResponse(std::string_view status, std::string_view code, std::string_view text);

}  // namespace managesieve
