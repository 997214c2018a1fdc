#include "smtp/proto/parameters.h"

#include <charconv>
#include <iterator>

#include <boost/locale/utf.hpp>

#include "base/format.h"
#include "base/text.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"

namespace smtp {
namespace {

struct Parameter {
  std::string_view name;
  std::string_view value;
  bool has_value = false;
};

// Takes the next parameter off `text`; nothing at the end.
std::optional<Parameter> TakeParameter(std::string_view& text) {
  while (!text.empty() && text.front() == ' ') text.remove_prefix(1);
  if (text.empty()) return std::nullopt;
  const std::string_view word = text.substr(0, text.find(' '));
  text.remove_prefix(word.size());
  const std::size_t equals = word.find('=');
  if (equals == std::string_view::npos) return Parameter{word, {}, false};
  return Parameter{word.substr(0, equals), word.substr(equals + 1), true};
}

// RFC 3461 §4 "xtext": printable ASCII; '+' and '=' only as "+hex".
bool IsXtext(std::string_view text, std::size_t size_max) {
  if (text.empty() || text.size() > size_max) return false;
  for (const char c : text) {
    if (c < '!' || c > '~' || c == '=') return false;
  }
  return true;
}

// RFC 6533 §3: an address of type utf-8 may stand in ORCPT as it is, and then gets the notation that is ASCII, which
// may go everywhere. `text` is valid UTF-8.
std::string WithoutHighBytes(std::string_view text) {
  std::string ascii;
  for (const char* at = text.begin(); at != text.end();) {
    const auto character = boost::locale::utf::utf_traits<char>::decode(at, text.end());
    if (character < 0x80) {
      ascii.push_back(static_cast<char>(character));
    } else {
      base::AppendFormat(&ascii, "\\x{{{:X}}}", character);
    }
  }
  return ascii;
}

bool ReadOriginal(std::string_view text, std::string& original) {
  const bool is_utf8 = mail::StartsWithIgnoreCase(text, "utf-8;") && mail::IsValidUtf8(text);
  original = is_utf8 ? WithoutHighBytes(text) : std::string(text);
  return text.contains(';') && IsXtext(original, 500);
}

bool ReadSize(std::string_view text, std::uint64_t& size) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), size);
  return error == std::errc() && end == text.data() + text.size() && text.size() <= 20;
}

std::optional<std::uint8_t> ReadNotify(std::string_view text) {
  if (mail::EqualsIgnoreCase(text, "NEVER")) return mail::kNotifyNever;
  std::uint8_t bits = 0;
  while (!text.empty()) {
    const std::string_view word = base::TakeUntil(&text, ',');
    if (mail::EqualsIgnoreCase(word, "SUCCESS")) {
      bits |= mail::kNotifySuccess;
    } else if (mail::EqualsIgnoreCase(word, "FAILURE")) {
      bits |= mail::kNotifyFailure;
    } else if (mail::EqualsIgnoreCase(word, "DELAY")) {
      bits |= mail::kNotifyDelay;
    } else {
      return std::nullopt;
    }
  }
  if (bits == 0) return std::nullopt;
  return bits;
}

BadCommand BadValue(std::string_view name) {
  return {501, "5.5.4 Bad value of " + std::string(name)};
}
BadCommand Unknown(std::string_view name) {
  return {555, "5.5.4 Parameter " + std::string(name.substr(0, 40)) + " is not supported"};
}

bool SetBody(std::string_view value, mail::BodyType& body) {
  if (mail::EqualsIgnoreCase(value, "7BIT")) {
    body = mail::BodyType::k7Bit;
  } else if (mail::EqualsIgnoreCase(value, "8BITMIME")) {
    body = mail::BodyType::k8BitMime;
  } else {
    return false;
  }
  return true;
}

bool SetReturn(std::string_view value, mail::DsnReturn& dsn_return) {
  if (mail::EqualsIgnoreCase(value, "FULL")) {
    dsn_return = mail::DsnReturn::kFull;
  } else if (mail::EqualsIgnoreCase(value, "HDRS")) {
    dsn_return = mail::DsnReturn::kHeaders;
  } else {
    return false;
  }
  return true;
}

}  // namespace

std::optional<BadCommand> ParseMailParameters(std::string_view text, MailFrom& mail_from) {
  while (const auto parameter = TakeParameter(text)) {
    const auto& [name, value, has_value] = *parameter;
    if (mail::EqualsIgnoreCase(name, "SIZE")) {
      if (!ReadSize(value, mail_from.size_bytes)) return BadValue("SIZE");
    } else if (mail::EqualsIgnoreCase(name, "BODY")) {
      if (!SetBody(value, mail_from.body)) return BadValue("BODY");
    } else if (mail::EqualsIgnoreCase(name, "SMTPUTF8")) {
      if (has_value) return BadValue("SMTPUTF8");
      mail_from.smtputf8 = true;
    } else if (mail::EqualsIgnoreCase(name, "RET")) {
      if (!SetReturn(value, mail_from.dsn_return)) return BadValue("RET");
    } else if (mail::EqualsIgnoreCase(name, "ENVID")) {
      if (!IsXtext(value, 100)) return BadValue("ENVID");
      mail_from.envelope_id = value;
    } else if (mail::EqualsIgnoreCase(name, "AUTH")) {
      // RFC 4954 §5: accepted from everybody, and believed from nobody: the same as AUTH=<>.
      if (!has_value) return BadValue("AUTH");
    } else {
      return Unknown(name);
    }
  }
  return std::nullopt;
}

std::optional<BadCommand> ParseRcptParameters(std::string_view text, RcptTo& rcpt) {
  while (const auto parameter = TakeParameter(text)) {
    const auto& [name, value, has_value] = *parameter;
    if (mail::EqualsIgnoreCase(name, "NOTIFY")) {
      const auto notify = ReadNotify(value);
      if (!notify) return BadValue("NOTIFY");
      rcpt.notify = *notify;
    } else if (mail::EqualsIgnoreCase(name, "ORCPT")) {
      if (!ReadOriginal(value, rcpt.original)) return BadValue("ORCPT");
    } else {
      return Unknown(name);
    }
  }
  return std::nullopt;
}

}  // namespace smtp
