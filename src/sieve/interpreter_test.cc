#include "sieve/interpreter.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sieve/testing.h"

namespace sieve {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

TEST(SieveInterpreter, CollectsActions) {
  const std::pair<std::string, std::string> rows[] = {
      {"", "keep"},
      {R"(fileinto "a"; fileinto "a"; stop; fileinto "b";)", R"(fileinto "a")"},
      {R"(fileinto :copy "a"; redirect :copy "Ann <a@b.test>"; redirect :copy "A@b.test";)",
       R"(fileinto "a"; redirect a@b.test; keep)"},
      {"keep; discard;", "discard; keep"},
      {R"(if false { discard; } elsif true { fileinto "a"; } else { discard; } if true { keep; })",
       R"(fileinto "a"; keep)"},
      {R"(vacation "away"; notify "mailto:a@b.test";)", "vacation; notify a@b.test; keep"},
      {R"(ereject "no";)", "reject"},
      {R"(addflag ["\\seen a", "A b( \\Recent"]; fileinto :copy "x"; removeflag "\\Seen";)",
       R"(fileinto "x" \Seen a; keep a)"},
      {R"(setflag "v" "a b"; if hasflag "v" "x B" { keep :flags "${v}"; })", "keep a b"},
      {R"(if header :matches "subject" "[*-*]*" { fileinto "${2}/${1}${7}"; })", R"(fileinto "users/acme")"},
      {R"(if header :regex "from" "<(.*)@(x)?" { set :upperfirst :lower "N" "${1}"; fileinto "${n}${2}${ ${}"; })",
       R"(fileinto "Ann${ ${}")"},
      {R"(set :length "a" "Grüße"; set :quotewildcard :encodeurl "b" "a*"; fileinto "${a} ${b}";)",
       R"(fileinto "5 a%5C%2A")"},
  };
  const Trial trial;
  for (const auto& [script, effects] : rows) EXPECT_EQ(trial.EffectsOf(script), effects) << script;
}

TEST(SieveInterpreter, AFailureDropsTheActionsAndKeepsTheMessage) {
  const auto repeated = [](std::string_view command, int times) {
    std::string script;
    for (int i = 0; i < times; ++i) script += fmt::format(fmt::runtime(command), i);
    return script;
  };
  const std::pair<std::string, std::string> rows[] = {
      {R"(fileinto "a"; reject "no";)", "reject cannot be combined"},
      {R"(reject "no"; keep;)", "reject cannot be combined"},
      {R"(vacation "a"; vacation "b";)", "only once"},
      {R"(discard; redirect "${none}";)", "is not a mail address"},
      {R"(set "p" "("; if not header :regex "to" "${p}" { discard; })", "regular expression"},
      {R"(include "none";)", "there is no script \"none\""},
      {R"(include "main";)", "includes itself"},
      {"frob;", "the script \"main\" is invalid: line 1"},
      {repeated("redirect \"a{}@b.test\";", 5), "at most 4 addresses"},
      {repeated("notify \"mailto:a{}@b.test\";", 3), "at most 2 notifications"},
      {repeated("fileinto \"{}\";", 33), "at most 32 actions"},
      {repeated("set \"v{}\" \"\";", 256), "at most 255 variables"},
      {"set \"a\" \"aaaa\";" + repeated("set \"a\" \"${{a}}${{a}}\";", 4000), "more than 4000000 steps"},
  };
  const Trial trial;
  for (const auto& [script, error] : rows) {
    EXPECT_THAT(trial.EffectsOf(script), testing::AllOf(StartsWith("keep; failed: "), HasSubstr(error)));
  }
}

TEST(SieveInterpreter, ActionsNameTheirScriptLineAndRule) {
  const Plan plan = std::get<Plan>(Trial().Run(
      {{"main",
        "\n# rule:[First]\nif false {} else {\n fileinto \"a\"; }\nfileinto \"b\";\n# rule:[Rest]\ninclude \"x\";"},
       {"x", "\ndiscard;"}}));
  ASSERT_EQ(plan.actions.size(), 3u);
  EXPECT_EQ(Describe(plan.actions[0].origin), R"(rule "First", main:4)");
  EXPECT_EQ(Describe(plan.actions[1].origin), R"(main:5)");
  EXPECT_EQ(Describe(plan.actions[2].origin), R"(rule "Rest", x:2)");
}

TEST(SieveInterpreter, IncludesShareOnlyGlobalVariables) {
  Trial trial;
  trial.global_scripts = ScriptSet({{"g", RequireAll() + R"(set "global.b" "G"; return; discard;)"}}, {"g"});
  EXPECT_EQ(trial.Effects({{"main", R"(global "a"; set "l" "L"; include "x"; include :once "x"; include :global "g";
                                       include :optional "none"; fileinto "${a}${l}${b}${global.b}";)"},
                           {"x", R"(global "a"; set "a" "${a}A${l}"; set "l" "X";)"}}),
            R"(fileinto "ALG")");
}

TEST(SieveInterpreter, LimitsIncludes) {
  ScriptTexts texts{{"main", R"(include "0";)"}, {"9", ""}};
  for (int i = 0; i < 9; ++i) texts[std::to_string(i)] = fmt::format(R"(include "{0}"; include "{0}";)", i + 1);
  EXPECT_THAT(Trial().Effects(texts), HasSubstr("at most 255 includes"));
}

TEST(SieveInterpreter, OnlyAKeptMessageGoesOnToTheNextScript) {
  const Trial trial;
  const std::string after = R"(fileinto "after";)";
  EXPECT_EQ(trial.Effects({{"before", R"(addflag "a"; stop;)"}, {"main", "keep;"}, {"after", after}}),
            R"(fileinto "after" a)");
  EXPECT_EQ(trial.Effects({{"before", R"(fileinto "Junk";)"}, {"main", "discard;"}}), R"(fileinto "Junk")");
  EXPECT_THAT(trial.Effects({{"before", R"(fileinto :copy "a";)"}, {"main", "frob;"}, {"after", after}}),
              StartsWith(R"(fileinto "a"; keep; failed)"));
}

TEST(SieveInterpreter, TheUsersScriptRunsAlsoAfterTheSitesHasFailed) {
  EXPECT_THAT(Trial().Effects({{"before", R"(discard; include "none";)"}, {"main", R"(fileinto "a";)"}}),
              StartsWith(R"(fileinto "a"; failed)"));
}

TEST(SieveInterpreter, AReleasedMessagePassesOnlyTheSitesDiscard) {
  Trial trial;
  trial.inputs.ignores_site_discard = true;
  EXPECT_EQ(trial.Effects({{"before", "discard; stop;"}, {"main", ""}}), "keep");
  EXPECT_EQ(trial.Effects({{"before", "discard; stop;"}, {"main", "discard;"}}), "discard");
}

TEST(SieveInterpreter, AsksOnlyForWhatATestReaches) {
  Trial trial;
  Message header("Message-ID: <1@a>\r\n\r\n", 1u << 20, false);
  trial.inputs = {.message = &header, .steps_max = 500};
  const auto need_of = [&trial](const std::string& script) { return std::get<Need>(trial.Run({{"main", script}})); };
  EXPECT_EQ(trial.EffectsOf(R"(if allof (false, body "a", mailboxexists "a", duplicate) {})"), "keep");
  EXPECT_EQ(need_of(R"(if body "a" {})").kind, Need::Kind::kBody);
  EXPECT_EQ(need_of(R"(if mailboxexists "a" {})").kind, Need::Kind::kFolders);
  EXPECT_EQ(need_of(R"(include :global "a";)").kind, Need::Kind::kGlobalScripts);
  EXPECT_EQ(need_of("addflag \"" + std::string(1000, 'a') + "\";").kind, Need::Kind::kMoreSteps);
  trial.inputs.is_duplicate[need_of("if duplicate {}").id] = true;
  EXPECT_EQ(trial.EffectsOf("if duplicate { discard; }"), "discard");
  EXPECT_EQ(need_of(R"(if duplicate :handle "h" {})").kind, Need::Kind::kDuplicate);
  EXPECT_TRUE(std::get<Plan>(trial.Run({{"main", R"(if duplicate { include "none"; })"}})).tracked.empty());
}

}  // namespace
}  // namespace sieve
