#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/parse.hpp>
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/seed_testing.h"
#include "base/utf8.h"
#include "jmap/proto/json_text.h"
#include "jmap/proto/object_reader.h"
#include "jmap/proto/patch.h"
#include "jmap/proto/pointer.h"
#include "jmap/proto/query.h"

namespace jmap {
namespace {

struct Row {
  std::string input;
  std::string expected;
};

json::object ObjectOf(std::string_view text) {
  return json::parse(text).as_object();
}

// The text of the value, or the type of the error.
template <class T>
std::string Shown(const Outcome<T>& outcome) {
  return outcome ? Serialize(*outcome) : std::string(outcome.error().type());
}

std::string NameOf(const Problem& problem) {
  return problem.limit.empty() ? problem.type.substr(problem.type.rfind(':') + 1) : problem.limit;
}

std::string RandomText(base::Random* random) {
  constexpr char32_t kCharacters[] = {'a', ':', ',', '"', '\\', '{', '[', '/', '~', '\n', 0xe4, 0x6771, 0x1f600};
  std::string text;
  for (auto left = random->Below(6); left > 0; --left)
    base::AppendUtf8(kCharacters[random->Below(std::size(kCharacters))], &text);
  return text;
}

json::value RandomValue(base::Random* random, int depth) {
  const std::uint64_t kind = random->Below(depth == 0 ? 3 : 6);
  if (kind == 0) return json::value(std::string_view(RandomText(random)));
  if (kind == 1) return static_cast<std::int64_t>(random->Below(1000)) - 500;
  if (kind == 2) return random->Below(2) == 0;
  json::array array;
  json::object object;
  for (auto left = random->Below(5); left > 0; --left) {
    (kind == 3 ? array.emplace_back(nullptr) : object[RandomText(random)]) = RandomValue(random, depth - 1);
  }
  return kind == 3 ? json::value(std::move(array)) : json::value(std::move(object));
}

std::string EscapedToken(std::string_view name) {
  std::string token;
  for (const char c : name) token += c == '~' ? "~0" : c == '/' ? "~1" : std::string(1, c);
  return token;
}

// ---- JSON ----

TEST(JmapJson, RefusesWhatIsNotIJson) {
  const Row rows[] = {{"", "notJSON"},
                      {"{} {}", "notJSON"},
                      {"[1,]", "notJSON"},
                      {"\xef\xbb\xbf{}", "notJSON"},
                      {R"({"a":1,"a":1})", "notJSON"},
                      {R"([{"b":{"a":{"x":1},"\u0061":2}}])", "notJSON"},
                      {R"("\ud800")", "notJSON"},
                      {R"("\udc00x")", "notJSON"},
                      {R"("\uffff")", "notJSON"},
                      {R"({"\ufdd0":1})", "notJSON"},
                      {"\"\xff\"", "notJSON"},
                      {"\"\xed\xa0\x80\"", "notJSON"},
                      {"1e999", "notJSON"},
                      {std::string(kJsonDepthMax + 1, '[') + std::string(kJsonDepthMax + 1, ']'), "maxDepthRequest"},
                      {fmt::format("[{}]", fmt::join(std::vector(kJsonValuesMax, 0), ",")), "maxValuesInRequest"}};
  for (const Row& row : rows) {
    const auto value = ParseJson(row.input);
    ASSERT_FALSE(value.has_value()) << row.input.substr(0, 80);
    EXPECT_EQ(NameOf(value.error()), row.expected) << row.input.substr(0, 80);
  }
  EXPECT_TRUE(ParseJson(std::string(kJsonDepthMax, '[') + std::string(kJsonDepthMax, ']')).has_value());
}

TEST(JmapJson, ReadsWhatItWritesInAnyPieces) {
  base::Random random(base::SeedOfTest());
  for (int round = 0; round < 500; ++round) {
    const json::value value = RandomValue(&random, 4);
    const std::string text = Serialize(value);
    JsonParser parser;
    for (std::size_t at = 0, size = 0; at < text.size(); at += size) {
      size = 1 + random.Below(9);
      ASSERT_TRUE(parser.Feed(std::string_view(text).substr(at, size)).has_value()) << text;
    }
    const auto read = parser.Finish();
    ASSERT_TRUE(read.has_value() && *read == value) << text;
  }
}

TEST(JmapJson, ALongStringMayBeCutWithinACharacterOrAnEscape) {
  const std::string rest(20'000, 'x');
  for (const std::string_view face : {"\xf0\x9f\x98\x80", "\\ud83d\\ude00"}) {
    const std::string text = "\"\\n" + std::string(face) + rest + '"';
    for (std::size_t cut = 1; cut < 20; ++cut) {
      JsonParser parser;
      ASSERT_TRUE(parser.Feed(text.substr(0, cut)) && parser.Feed(text.substr(cut)));
      EXPECT_TRUE(parser.Finish().value().as_string() == "\n\xf0\x9f\x98\x80" + rest) << cut;
    }
  }
}

TEST(JmapJson, WritesOnlyIJsonAndKeepsCharactersAcrossPieces) {
  EXPECT_EQ(Serialize("a\xff\xef\xbf\xbe\xe6\x9d"), "\"a\uFFFD\uFFFD\uFFFD\uFFFD\"");
  for (std::size_t shift = 0; shift < 4; ++shift) {
    std::string text(shift, 'x');
    while (text.size() < JsonWriter::kPieceBytes + 100) text += "\U0001F600";
    EXPECT_TRUE(Serialize(json::value(std::string_view(text + "\x80"))) == '"' + text + "\uFFFD\"") << shift;
  }
}

TEST(JmapRequest, RefusesOtherShapes) {
  const Row rows[] = {{"[]", "notRequest"},
                      {R"({"using":[]})", "notRequest"},
                      {R"({"using":[1],"methodCalls":[]})", "notRequest"},
                      {R"({"using":[],"methodCalls":[["a",{}]]})", "notRequest"},
                      {R"({"using":[],"methodCalls":[["a",[],"0"]]})", "notRequest"},
                      {R"({"using":[],"methodCalls":[["a",{},0]]})", "notRequest"},
                      {R"({"using":[],"methodCalls":[],"createdIds":{"a":"no id"}})", "notRequest"},
                      {R"({"using":[],"methodCalls":[1,2,3]})", "maxCallsInRequest"},
                      {R"({"using":[],"methodCalls":[["a",{},""]],"createdIds":{},"later":1})", "ok"}};
  for (const Row& row : rows) {
    const auto request = ParseRequest(json::parse(row.input), 2);
    EXPECT_EQ(request ? "ok" : NameOf(request.error()), row.expected) << row.input;
  }
}

// ---- Values ----

TEST(JmapValues, ReadsOnlyNormalDates) {
  for (const char* text :
       {"2026-02-29T00:00:00Z", "2026-01-01t00:00:00Z", "2026-01-01T00:00:00z", "2026-01-01T24:00:00Z",
        "2026-01-01T00:00:00", "2026-01-01T00:00:00.Z", "2026-01-01T00:00:00+0100", "2026-01-01",
        "2026-01-01T00:00:00+24:00", "2026-01-01T00:00:00Z ", "2026-00-01T00:00:00Z", "", " 2026-01-01T00:00:00Z",
        "2026-1-01T00:00:00Z", "-026-01-01T00:00:00Z", "2026-01-01T00:00:00+01", "2026-01-01T00:00:00+01:00:00"}) {
    EXPECT_EQ(ParseDate(text), std::nullopt) << text;
  }
  EXPECT_EQ(ParseUtcDate("2014-10-30T06:12:00+00:00"), std::nullopt);
  EXPECT_EQ(ParseUtcDate("2014-10-30T06:12:00.250Z"), ParseDate("2014-10-30T14:12:00+08:00").value().time);
  EXPECT_EQ(FormatUtcDate(std::chrono::sys_seconds(std::chrono::seconds(kIntMax))), "9999-12-31T23:59:59Z");
}

TEST(JmapValues, ReadsTheDatesThatItWrites) {
  base::Random random(base::SeedOfTest());
  for (int round = 0; round < 1000; ++round) {
    const Date date{std::chrono::sys_seconds(
                        std::chrono::seconds(static_cast<std::int64_t>(random.Below(1ull << 37)) - (1ll << 35))),
                    std::chrono::minutes(static_cast<int>(random.Below(2879)) - 1439)};
    EXPECT_TRUE(ParseDate(FormatDate(date)) == date) << FormatDate(date);
  }
}

TEST(JmapValues, KnowsIdsAndSafeIntegers) {
  EXPECT_TRUE(IsId("a-Z_9") && IsId(std::string(255, 'a')) && IsIdOrReference("#a"));
  EXPECT_FALSE(IsId("") || IsId("a=") || IsId("#a") || IsId(std::string(256, 'a')) || IsIdOrReference("#"));
  EXPECT_EQ(IntOf(json::parse("-9007199254740991")), -kIntMax);
  EXPECT_EQ(IntOf(json::parse("1e2")), 100);
  for (const char* text : {"9007199254740992", "18446744073709551615", "0.5", "\"1\""})
    EXPECT_EQ(IntOf(json::parse(text)), std::nullopt) << text;
}

TEST(JmapObjectReader, ListsEveryWrongAndUnreadMember) {
  const json::object object = ObjectOf(R"({"ok":"x","none":null,"flag":null,"count":-1,"ids":["a b"],"other":1})");
  ObjectReader reader(&object);
  EXPECT_EQ(reader.String("ok"), "x");
  EXPECT_FALSE(reader.String("none") || reader.String("absent") || reader.Bool("flag") || reader.UnsignedInt("count") ||
               reader.Ids("ids"));
  reader.Require("needed");
  EXPECT_EQ(Serialize(reader.FinishRecord().error().ToSetError().at("properties")),
            R"(["flag","count","ids","needed","other"])");
  EXPECT_EQ(reader.Finish().error().description(), "flag must not be null");
}

TEST(JmapFailure, NeverShowsAnInternalErrorAsTheClientsOrItsText) {
  using enum base::Errc;
  for (const base::Errc code :
       {kNoSpace, kBusy, kTimeout, kIo, kCorrupt, kReadOnly, kClosed, kUnsupported, kMayBeFull}) {
    const Failure failure(base::Error(code, "segment 17"));
    EXPECT_TRUE(failure.is_internal());
    for (const std::string& text : {Serialize(failure.ToMethodError()), Serialize(failure.ToSetError())}) {
      EXPECT_THAT(text, testing::StartsWith(R"({"type":"server)"));
      EXPECT_THAT(text, testing::Not(testing::HasSubstr("segment")));
    }
  }
  EXPECT_TRUE(Failure(base::Error(kTimeout, "")).ToSetError().at("type") == "serverPartialFail");
}

// ---- References and patches ----

TEST(JmapReferences, FollowPointersAndFlattenStars) {
  const std::vector<Invocation> responses{
      {"A/get",
       ObjectOf(R"({"list":[{"ids":["a","b"],"n":1},{"ids":[],"n":2}],"a/b":{"*":3,"":4},"deep":[[[1]],[[2]]]})"), "0"},
      {"B/set", {}, "0"}};
  const Row rows[] = {{"/list/*/ids", R"({"x":["a","b"]})"},
                      {"/list/*/n", R"({"x":[1,2]})"},
                      {"/list/*/ids/*", R"({"x":["a","b"]})"},
                      {"/deep/*", R"({"x":[[1],[2]]})"},
                      {"/list/1/n", R"({"x":2})"},
                      {"/a~1b/*", R"({"x":3})"},
                      {"/a~1b/", R"({"x":4})"},
                      {"/list/*/ids/0", "invalidResultReference"},
                      {"/list/01", "invalidResultReference"},
                      {"/list/-", "invalidResultReference"},
                      {"/list/0/n/x", "invalidResultReference"},
                      {"/a~2b", "invalidResultReference"},
                      {"list/1/n", R"({"x":2})"}};
  std::size_t left = 100'000;
  for (const Row& row : rows) {
    const auto arguments =
        ObjectOf(fmt::format(R"({{"#x":{{"resultOf":"0","name":"A/get","path":"{}"}}}})", row.input));
    EXPECT_EQ(Shown(ResolveReferences(arguments, responses, &left)), row.expected) << row.input;
  }
  const Row others[] = {{R"({"#x":{"resultOf":"0","name":"B/set","path":""}})", "invalidResultReference"},
                        {R"({"#x":{"resultOf":"1","name":"A/get","path":""}})", "invalidResultReference"},
                        {R"({"#x":"0"})", "invalidResultReference"},
                        {R"({"x":1,"#x":{"resultOf":"0","name":"A/get","path":""}})", "invalidArguments"}};
  for (const Row& row : others)
    EXPECT_EQ(Shown(ResolveReferences(ObjectOf(row.input), responses, &left)), row.expected) << row.input;
}

TEST(JmapReferences, CannotDoubleAValueForEver) {
  std::vector<Invocation> responses{{"E", ObjectOf(R"({"a":1})"), "0"}};
  std::size_t left = 100'000;
  for (int call = 0; left > 0; ++call) {
    ASSERT_LT(call, 20);
    const std::string earlier = fmt::format(R"({{"resultOf":"{}","name":"E","path":""}})", call);
    auto doubled = ResolveReferences(ObjectOf(fmt::format(R"({{"#a":{0},"#b":{0}}})", earlier)), responses, &left);
    EXPECT_EQ(doubled ? "" : doubled.error().type(), left > 0 ? "" : "requestTooLarge");
    if (doubled) responses.push_back({"E", *std::move(doubled), std::to_string(call + 1)});
  }
}

TEST(JmapPatch, FollowsTheRulesOfPaths) {
  const Row rows[] = {{R"({"k/b":true,"k/a":null,"k/c":null})", R"({"k":{"b":true},"l":[1]})"},
                      {R"({"k/a~1b~0":1,"l":[]})", R"({"k":{"a":true,"a/b~":1},"l":[]})"},
                      {R"({"k":{},"kk":1})", R"({"k":{},"l":[1],"kk":1})"},
                      {R"({"l/0":2})", "invalidPatch"},
                      {R"({"none/a":1})", "invalidPatch"},
                      {R"({"k/a/b":1})", "invalidPatch"},
                      {R"({"k/a":1,"k-":1,"k":{}})", "invalidPatch"},
                      {R"({"k/~":1})", "invalidPatch"}};
  for (const Row& row : rows)
    EXPECT_EQ(Shown(ApplyPatches(ObjectOf(R"({"k":{"a":true},"l":[1]})"), ObjectOf(row.input))), row.expected)
        << row.input;
}

void AddPatches(const json::object& from, const json::object& to, const std::string& prefix, json::object* patches) {
  for (const json::key_value_pair& member : from) {
    if (!to.contains(member.key())) (*patches)[prefix + EscapedToken(member.key())] = nullptr;
  }
  for (const json::key_value_pair& member : to) {
    const json::value* const old = from.if_contains(member.key());
    const std::string path = prefix + EscapedToken(member.key());
    if (old != nullptr && old->is_object() && member.value().is_object()) {
      AddPatches(old->get_object(), member.value().get_object(), path + '/', patches);
    } else {
      (*patches)[path] = member.value();
    }
  }
}

TEST(JmapPatch, TheDifferenceOfTwoRecordsTurnsOneIntoTheOther) {
  base::Random random(base::SeedOfTest());
  for (int round = 0; round < 500; ++round) {
    json::object from;
    json::object to;
    json::object patches;
    from["x"] = RandomValue(&random, 3);
    to["x"] = RandomValue(&random, 3);
    AddPatches(from, to, "", &patches);
    const auto patched = ApplyPatches(from, patches);
    ASSERT_TRUE(patched.has_value() && *patched == to) << Serialize(from) << Serialize(patches);
  }
}

// ---- Queries ----

TEST(JmapQuery, EvaluatesOperators) {
  const Row rows[] = {{"null", "true"},
                      {R"({"operator":"AND","conditions":[]})", "true"},
                      {R"({"operator":"OR","conditions":[]})", "false"},
                      {R"({"operator":"AND","conditions":[{"yes":1},{}]})", "false"},
                      {R"({"operator":"OR","conditions":[{},{"yes":1}]})", "true"},
                      {R"({"operator":"NOT","conditions":[{},{"yes":1}]})", "false"},
                      {R"({"operator":"NOT","conditions":[{"operator":"OR","conditions":[{}]}]})", "true"},
                      {R"({"operator":"and","conditions":[]})", "invalidArguments"},
                      {R"({"operator":"AND"})", "invalidArguments"},
                      {R"({"operator":"AND","conditions":[],"yes":1})", "invalidArguments"},
                      {R"({"operator":"AND","conditions":[null]})", "invalidArguments"},
                      {fmt::format(R"({{"operator":"OR","conditions":[{}]}})",
                                   fmt::join(std::vector<std::string>(kFilterNodesMax, "{}"), ",")),
                       "unsupportedFilter"}};
  const auto matches = [](const json::object& condition) { return Outcome<bool>(condition.contains("yes")); };
  for (const Row& row : rows) {
    const json::value value = json::parse(row.input);
    const auto filter = ParseFilter(&value);
    EXPECT_EQ(filter ? Shown(Evaluate(*filter, matches)) : filter.error().type(), row.expected) << row.input;
  }
}

TEST(JmapQuery, ReadsComparators) {
  const Row rows[] = {{R"([{"property":"a","isAscending":false,"collation":"i;octet","more":1}])", "ok"},
                      {R"([{"property":"a","collation":"i;klingon"}])", "unsupportedSort"},
                      {R"([{"property":"a","isAscending":"no"}])", "invalidArguments"},
                      {"[{}]", "invalidArguments"},
                      {"{}", "invalidArguments"}};
  for (const Row& row : rows) {
    const json::value value = json::parse(row.input);
    const auto sort = ParseSort(&value);
    EXPECT_EQ(sort ? "ok" : sort.error().type(), row.expected) << row.input;
  }
  EXPECT_EQ(CollationKey(Collation::kUnicodeCasemap, "ä"), CollationKey(Collation::kUnicodeCasemap, "Ä"));
  EXPECT_LT(CollationKey(Collation::kAsciiCasemap, "z"), CollationKey(Collation::kAsciiCasemap, "_"));
}

TEST(JmapQuery, PlacesTheWindowInTenResultsWithTheAnchorAtFour) {
  const std::pair<Window, std::string> rows[] = {
      {{.limit = 3}, "0-3"},
      {{.position = 8, .limit = 3}, "8-10"},
      {{.position = 12, .limit = 3}, "12-12"},
      {{.position = -2, .anchor_offset = 5, .limit = 9}, "8-10"},
      {{.position = -kIntMax, .limit = 0}, "0-0"},
      {{.position = 7, .anchor = "a", .anchor_offset = -1, .limit = 2}, "3-5"},
      {{.anchor = "a", .anchor_offset = -9, .limit = 2}, "0-2"}};
  for (const auto& [window, expected] : rows) {
    const Slice slice = *PlaceWindow(window, 10, 4);
    EXPECT_EQ(fmt::format("{}-{}", slice.begin, slice.end), expected);
  }
  EXPECT_EQ(PlaceWindow({.anchor = "a"}, 10, std::nullopt).error().type(), "anchorNotFound");
}

}  // namespace
}  // namespace jmap
