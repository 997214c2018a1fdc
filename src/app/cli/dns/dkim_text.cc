#include "app/cli/dns/dkim_text.h"

#include <algorithm>

#include <fmt/format.h>

#include "app/cli/pages.h"
#include "app/cli/text.h"

namespace app {

namespace json = boost::json;

namespace {

// Of a string in a zone file: a TXT record joins them, and a terminal's line holds one.
constexpr std::size_t kStringBytes = 68;

// "2026-12-24" of "2026-12-24T08:00:00Z".
std::string DayOf(const json::object& key, std::string_view member) {
  return TextOf(key, member).substr(0, 10);
}

std::string StateText(const json::object& key) {
  const std::string state = TextOf(key, "state");
  if (state == "signing") return "signs since " + DayOf(key, "signs_since");
  if (state == "old") return "old, record needed until " + DayOf(key, "record_can_go");
  return "waits for its record";
}

std::string TypeText(const json::object& key) {
  return TextOf(key, "type") == "ed25519" ? "Ed25519" : "RSA";
}

}  // namespace

std::string KeyTable(const json::object& answer) {
  TextTable table({{"DOMAIN"}, {"SELECTOR"}, {"TYPE"}, {"STATE"}});
  std::string warnings;
  for (const json::object& key : RowsOf(answer, "keys")) {
    table.AddRow({TextOf(key, "domain"), TextOf(key, "selector"), TypeText(key), StateText(key)});
  }
  for (const std::string& warning : TextsOf(answer, "warnings")) warnings += WrapParagraph("warning: " + warning);
  for (const std::string& domain : TextsOf(answer, "without_key")) table.AddRow({domain, "-", "-", "no key: unsigned"});
  return table.size() == 0 ? "no domain has a key; `posthorn dkim add DOMAIN` creates one\n"
                           : table.ToString() + warnings;
}

std::string KeyRecordText(const json::object& key) {
  const std::string name = Printable(TextOf(key, "record_name"));
  const std::string record = Printable(TextOf(key, "record"));
  std::string text = fmt::format("In zone file format:\n  {}. TXT (\n", name);
  for (std::size_t at = 0; at < record.size(); at += kStringBytes) {
    text += fmt::format("    \"{}\"\n", record.substr(at, kStringBytes));
  }
  return text + fmt::format("  )\nFor a web form, the name and then the value:\n{}\n{}\n", name, record);
}

std::string NewKeyText(const json::object& key, std::string_view command) {
  const std::string domain = TextOf(key, "domain");
  const std::string selector = TextOf(key, "selector");
  const bool is_signing = TextOf(key, "state") == "signing";
  const bool is_roll = command == "roll";
  std::string text =
      FlagOf(key, "new")
          ? WrapParagraph(fmt::format("{} has a new {} key, {}.", domain, TypeText(key), selector))
          : WrapParagraph(fmt::format("{} has its {} key already, {}.", domain, TypeText(key), selector));
  text += "Put this TXT record into the DNS. " + KeyRecordText(key);
  if (is_signing) {
    return text +
           WrapParagraph("It signs from now on. Until the record is published, receivers treat this mail as unsigned.");
  }
  text +=
      WrapParagraph(fmt::format("It signs as soon as the record is published: the node checks every 5 minutes, and "
                                "`posthorn dkim check {}` checks now.",
                                domain));
  if (is_roll) text += WrapParagraph("Until then the previous key signs. Keep its record in the DNS.");
  return text;
}

std::string CheckedKeyText(const json::object& key) {
  const std::string name = fmt::format("{} ({})", TextOf(key, "record_name"), TypeText(key));
  const std::string state = TextOf(key, "state");
  const std::string dns = TextOf(key, "dns");
  const std::string found = TextOf(key, "found");
  constexpr std::size_t kIndent = 9;
  const auto line = [&name](std::string_view word, const std::string& rest) {
    return WrapParagraph(fmt::format("{:<8} {}: {}", word, name, rest), kIndent);
  };
  if (dns == "unknown") return line("unknown", found + "; the previous key keeps signing");
  if (state == "old") {
    if (dns == "ok") return line("old", "this record is needed until " + DayOf(key, "record_can_go"));
    return line("old", "its record is gone, and the key was deleted");
  }
  if (dns == "ok")
    return line("ok", FlagOf(key, "began") ? "the record is there, and the key signs from now on" : "signs");
  const std::string instead = dns == "other" ? "another record is there: " + found : "the record is not there";
  const std::string effect =
      state == "signing" ? "; receivers treat the mail as unsigned" : "; the key does not sign yet";
  return line(dns, instead + effect) + KeyRecordText(key) +
         WrapParagraph("A new record may take some minutes to appear, up to the zone's negative caching TTL.");
}

}  // namespace app
