#include "admin/console/rule_script.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "base/printable.h"
#include "mail/ascii.h"
#include "mail/html/html.h"
#include "mail/mime/composer.h"
#include "oidc/jwt.h"
#include "sieve/lexer.h"
#include "store/names.h"

namespace admin {
namespace {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using sieve::StringLiteral;

constexpr std::size_t kFilingRulesMax = 100;
constexpr std::size_t kConditionsMax = 10;
constexpr std::size_t kForwardTargetsMax = 4;  // Sieve's limit of redirects.
constexpr std::size_t kRuleTextBytesMax = 500;
constexpr std::size_t kVacationTextBytesMax = 8000;
constexpr std::size_t kVacationHtmlBytesMax = 16'000;

// Reads an object of the settings, and copies what it has read, so that nothing unchecked is stored or shown.
class SettingsReader {
 public:
  explicit SettingsReader(const json::object& given) : given_(given) {}

  Result<std::string> Text(std::string_view name, std::size_t bytes_max = kRuleTextBytesMax,
                           std::string_view controls = {}) {
    ASSIGN_OR_RETURN(const std::string typed, given_.OptionalText(name, bytes_max));
    std::string text = base::ReplaceUnprintable(mail::Trim(typed), "", controls);
    read_[name] = text;
    return text;
  }
  Result<std::string> Word(std::string_view name, std::initializer_list<std::string_view> words) {
    ASSIGN_OR_RETURN(std::string word, Text(name));
    if (std::ranges::count(words, word) > 0) return word;
    return Error(Errc::kInvalid, fmt::format("\"{}\" must be one of: {}", name, fmt::join(words, ", ")));
  }
  // Empty, or like `form` with a digit for each 9 and a sign for '+'.
  Result<std::string> Digits(std::string_view name, std::string_view form) {
    ASSIGN_OR_RETURN(std::string text, Text(name));
    const auto fits = [](char c, char wanted) {
      return wanted == '9' ? mail::IsAsciiDigit(c) : c == wanted || (wanted == '+' && c == '-');
    };
    if (text.empty() || std::ranges::equal(text, form, fits)) return text;
    return Error(Errc::kInvalid, fmt::format("\"{}\" must have the form {}", name, form));
  }
  Result<bool> Flag(std::string_view name) {
    ASSIGN_OR_RETURN(const bool flag, given_.Flag(name));
    read_[name] = flag;
    return flag;
  }

  const Arguments& given() const { return given_; }
  json::object& read() { return read_; }

 private:
  Arguments given_;
  json::object read_;
};

class VacationTextOfHtml final : public mail::HtmlVisitor {
 public:
  explicit VacationTextOfHtml(std::string_view html) {
    mail::HtmlReader reader(this);
    reader.Add(html);
    reader.Finish();
  }
  std::string text() const { return std::string(mail::Trim(text_)); }

 private:
  void OnStart(const mail::HtmlElement& element) override {
    constexpr std::array<std::string_view, 5> kLineStarts{"br", "p", "div", "li", "tr"};
    if (!text_.empty() && std::ranges::count(kLineStarts, element.name) > 0) text_ = text() + '\n';
  }
  void OnEnd(std::string_view /*name*/) override {}
  void OnText(std::string_view text, bool is_visible) override {
    if (text.starts_with(' ') && text_.ends_with('\n')) text.remove_prefix(1);
    if (is_visible) text_ += text;
  }

  std::string text_;
};

// The last arguments of "vacation".
std::string VacationReason(const std::string& text, const std::string& html) {
  if (html.empty()) return StringLiteral(text);
  constexpr mail::PartEncoding kEncoding = mail::PartEncoding::kQuotedPrintable;
  const mail::BodyPart both{
      .type = "multipart/alternative",
      .parts = {{.content = text.empty() ? VacationTextOfHtml(html).text() : text, .encoding = kEncoding},
                {.type = "text/html; charset=utf-8", .content = html, .encoding = kEncoding}}};
  std::string entity = mail::ComposeMessage({}, both).substr(mail::ComposeHeader({}).size());
  std::erase(entity, '\r');
  return ":mime " + StringLiteral(entity);
}

// The tests for the start and the end of the absence.
Result<std::vector<std::string>> VacationTests(SettingsReader* vacation, bool is_on) {
  constexpr std::string_view kTimeForm = "9999-99-99T99:99:99Z";
  ASSIGN_OR_RETURN(const std::string first, vacation->Digits("first_day", "9999-99-99"));
  ASSIGN_OR_RETURN(const std::string last, vacation->Digits("last_day", "9999-99-99"));
  ASSIGN_OR_RETURN(const std::string zone, vacation->Digits("zone", "+9999"));
  ASSIGN_OR_RETURN(const std::string starts, vacation->Digits("starts", kTimeForm));
  ASSIGN_OR_RETURN(const std::string ends, vacation->Digits("ends", kTimeForm));
  if (is_on && ((!last.empty() && last < first) || (!ends.empty() && ends <= starts)))
    return Error(Errc::kInvalid, "the last day of the out-of-office reply is before its first day");
  std::vector<std::string> tests{"true"};
  for (const auto& [relation, day, exact_relation, time] :
       {std::tuple("ge", first, "ge", starts), std::tuple("le", last, "lt", ends)}) {
    if (!time.empty()) {
      tests.push_back(fmt::format(R"(currentdate :zone "+0000" :value "{}" "iso8601" "{}")", exact_relation, time));
    } else if (!day.empty()) {
      tests.push_back(fmt::format(R"(currentdate {}:value "{}" "date" "{}")",
                                  zone.empty() ? "" : ":zone " + StringLiteral(zone) + ' ', relation, day));
    }
  }
  return tests;
}

Result<std::string> VacationCommand(SettingsReader* vacation) {
  ASSIGN_OR_RETURN(const bool is_on, vacation->Flag("enabled"));
  ASSIGN_OR_RETURN(const std::string subject, vacation->Text("subject"));
  ASSIGN_OR_RETURN(const std::string text, vacation->Text("text", kVacationTextBytesMax, "\n\t"));
  ASSIGN_OR_RETURN(const std::string html, vacation->Text("html", kVacationHtmlBytesMax, "\n\t"));
  if (is_on && text.empty() && html.empty()) return Error(Errc::kInvalid, "the out-of-office reply needs a text");
  ASSIGN_OR_RETURN(const std::vector<std::string> tests, VacationTests(vacation, is_on));
  // Settings without them stay as older releases have stored them.
  for (const std::string_view name : {"html", "starts", "ends"}) {
    if (vacation->read().at(name) == "") vacation->read().stable_erase(name);
  }
  if (!is_on) return "";
  return fmt::format("  # rule:[out of office]\r\n  if allof ({}) {{\r\n    vacation {}{};\r\n  }}\r\n",
                     fmt::join(tests, ", "), subject.empty() ? "" : ":subject " + StringLiteral(subject) + ' ',
                     VacationReason(text, html));
}

Result<std::string> ForwardCommands(SettingsReader* forward) {
  ASSIGN_OR_RETURN(const bool keeps, forward->Flag("keep"));
  ASSIGN_OR_RETURN(std::vector<std::string> targets,
                   forward->given().Texts("to", kForwardTargetsMax, kRuleTextBytesMax));
  std::string commands;
  for (std::string& target : targets) {
    ASSIGN_OR_RETURN(target, CanonicalAddress(target));
    commands +=
        fmt::format("  # rule:[forwarding]\r\n  redirect {}{};\r\n", keeps ? ":copy " : "", StringLiteral(target));
  }
  forward->read()["to"] = JsonTexts(targets);
  return commands;
}

Result<std::string> TestOfCondition(SettingsReader* condition) {
  ASSIGN_OR_RETURN(const std::string field, condition->Word("field", {"from", "to", "subject", "list", "body"}));
  ASSIGN_OR_RETURN(const std::string test, condition->Word("test", {"contains", "lacks", "is"}));
  ASSIGN_OR_RETURN(const std::string value, condition->Text("value"));
  if (value.empty()) return Error(Errc::kInvalid, "a condition needs a text to look for");
  const std::map<std::string, std::string_view> headers{
      {"from", R"("from")"}, {"to", R"(["to", "cc"])"}, {"subject", R"("subject")"}, {"list", R"("list-id")"}};
  const std::string_view negation = test == "lacks" ? "not " : "";
  const std::string_view match = test == "is" ? ":is" : ":contains";
  if (field == "body") return fmt::format("{}body :text {} {}", negation, match, StringLiteral(value));
  const bool is_of_address = test == "is" && (field == "from" || field == "to");
  return fmt::format("{}{} {} {} {}", negation, is_of_address ? "address" : "header", match, headers.at(field),
                     StringLiteral(value));
}

Result<std::string> ActionOfRule(SettingsReader* rule) {
  ASSIGN_OR_RETURN(const std::string action, rule->Word("action", {"move", "flag", "read", "forward", "discard"}));
  ASSIGN_OR_RETURN(const std::string target, rule->Text("target"));
  if (action == "flag" || action == "read")
    return fmt::format("addflag {};", StringLiteral(action == "flag" ? "\\Flagged" : "\\Seen"));
  if (action == "discard") return "discard; stop;";
  if (target.empty()) return Error(Errc::kInvalid, action == "move" ? "it needs a folder" : "it needs an address");
  ASSIGN_OR_RETURN(const std::string name, action == "move" ? store::CanonicalMailboxName(target, kRuleTextBytesMax)
                                                            : CanonicalAddress(target));
  return action == "move" ? fmt::format("fileinto :create {}; stop;", StringLiteral(name))
                          : fmt::format("redirect :copy {};", StringLiteral(name));
}

Result<std::string> RuleCommand(SettingsReader* rule) {
  ASSIGN_OR_RETURN(const std::string name, rule->Text("name"));
  ASSIGN_OR_RETURN(const std::string match, rule->Word("match", {"all", "any"}));
  ASSIGN_OR_RETURN(const std::vector<Arguments> conditions, rule->given().Objects("conditions", kConditionsMax));
  if (conditions.empty()) return Error(Errc::kInvalid, "it needs a condition");
  std::vector<std::string> tests;
  json::array read;
  for (const Arguments& given : conditions) {
    SettingsReader condition(given.members());
    ASSIGN_OR_RETURN(tests.emplace_back(), TestOfCondition(&condition));
    read.push_back(std::move(condition.read()));
  }
  rule->read()["conditions"] = std::move(read);
  ASSIGN_OR_RETURN(const std::string action, ActionOfRule(rule));
  return fmt::format("  # rule:[{}]\r\n  if {}of ({}) {{\r\n    {}\r\n  }}\r\n", name, match, fmt::join(tests, ", "),
                     action);
}

Result<std::string> CommandsOfSettings(const json::object& given, json::object* read) {
  std::string commands;
  for (const auto& [name, make] : {std::pair("vacation", &VacationCommand), std::pair("forward", &ForwardCommands)}) {
    if (!given.contains(name)) continue;
    if (!given.at(name).is_object()) return Error(Errc::kInvalid, fmt::format("\"{}\" must be an object", name));
    SettingsReader part(given.at(name).get_object());
    ASSIGN_OR_RETURN(const std::string more, make(&part));
    commands += more;
    (*read)[name] = std::move(part.read());
  }
  ASSIGN_OR_RETURN(const std::vector<Arguments> rules, given.contains("rules")
                                                           ? Arguments(given).Objects("rules", kFilingRulesMax)
                                                           : std::vector<Arguments>());
  json::array& read_rules = (*read)["rules"].emplace_array();
  for (const Arguments& one : rules) {
    SettingsReader rule(one.members());
    Result<std::string> more = RuleCommand(&rule);
    if (!more) return std::move(more).error().In(fmt::format("rule {}", read_rules.size() + 1));
    commands += *more;
    read_rules.push_back(std::move(rule.read()));
  }
  return commands;
}

// If one mail met more than Sieve allows, the whole script would fail.
std::size_t RedirectsIn(std::string_view commands) {
  std::set<std::string> targets;
  bool is_in_redirect = false;
  for (const sieve::Token& token : sieve::Tokenize(commands).value_or(std::vector<sieve::Token>())) {
    if (is_in_redirect && token.kind == sieve::Token::Kind::kString) targets.insert(token.text);
    if (token.kind == sieve::Token::Kind::kIdentifier) is_in_redirect = token.text == "redirect";
  }
  return targets.size();
}

}  // namespace

Result<RuleScript> MakeRuleScript(const json::object& settings) {
  RuleScript script;
  ASSIGN_OR_RETURN(const std::string commands, CommandsOfSettings(settings, &script.settings));
  if (RedirectsIn(commands) > kForwardTargetsMax)
    return Error(Errc::kLimit,
                 fmt::format("forwarding and rules together may forward to {} addresses", kForwardTargetsMax));
  if (commands.empty()) return script;
  // Spam stays in Junk: it is not forwarded, and a forged sender does not get it into a folder that the user trusts.
  // Mail with the verdict "held" gets here only if somebody has released it.
  script.text = fmt::format(
      "require [\"body\", \"comparator-i;ascii-numeric\", \"copy\", \"date\", \"fileinto\", \"imap4flags\",\r\n"
      "  \"mailbox\", \"relational\", \"spamtest\", \"vacation\"];\r\n"
      "if anyof (spamtest :value \"lt\" :comparator \"i;ascii-numeric\" \"6\",\r\n"
      "    header :matches \"x-posthorn-verdict\" \"held;*\") {{\r\n{}}}\r\n",
      commands);
  return script;
}

json::object ReadRuleSettings(std::string_view stored) {
  return MakeRuleScript(oidc::ParseObject(stored).value_or(json::object())).value_or(RuleScript()).settings;
}

json::object WithoutForwarding(json::object settings, const std::function<bool(std::string_view target)>& stays) {
  const auto is_kept = [&stays](std::string_view target) {
    return stays && stays(CanonicalAddress(std::string(target)).value_or(""));
  };
  json::array targets;
  if (const json::value* const forward = settings.if_contains("forward")) {
    for (const json::value& target : ListIn(forward->as_object(), "to")) {
      if (is_kept(target.as_string())) targets.push_back(target);
    }
  }
  if (targets.empty()) {
    settings.erase("forward");
  } else {
    settings["forward"].as_object()["to"] = std::move(targets);
  }
  json::array rules;
  for (const json::value& rule : ListIn(settings, "rules")) {
    if (StringIn(rule.as_object(), "action") != "forward" || is_kept(StringIn(rule.as_object(), "target")))
      rules.push_back(rule);
  }
  settings["rules"] = std::move(rules);
  return settings;
}

std::string SetRulesAside(std::string_view ending, sieve::ConsoleRules remaining, sieve::ScriptListing* listing) {
  std::string name = fmt::format("console-rules-{}", ending);
  for (int number = 2; listing->texts.contains(name); ++number)
    name = fmt::format("console-rules-{}-{}", ending, number);
  // A thief could fill the account with scripts to keep the rules in force, so its limits do not apply here.
  listing->texts[name] = std::exchange(listing->rules, std::move(remaining)).script;
  return name;
}

bool SendsVacationReply(std::string_view text) {
  return std::ranges::any_of(sieve::Tokenize(text).value_or(std::vector<sieve::Token>()),
                             [](const sieve::Token& token) {
                               return token.kind == sieve::Token::Kind::kIdentifier && token.text == "vacation";
                             });
}

}  // namespace admin
