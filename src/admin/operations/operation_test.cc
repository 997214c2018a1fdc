#include "admin/operations/operation.h"

#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include <boost/json.hpp>
#include <gtest/gtest.h>

#include "admin/commands/user_commands.h"

namespace admin::op {
namespace {

// An address cannot be declared without a scope, and no account is found by one that was declared as text.
struct OpenRequest : Request {
  using Request::Address;
};
template <class... Parameters>
concept DeclaresAddress = requires(OpenRequest request, Parameters... given) { request.Address(given...); };
template <class T>
concept FindsAccount = requires(const UserCommands users, T address) { users.FindNamedAccount(address); };
template <class T>
concept NamesAccount = requires(const UserCommands users, T address) { users.NameOf(address); };
template <class T>
concept NamesNewAccount = requires(const UserCommands users, T address) { users.NewAddress(address); };

static_assert(DeclaresAddress<Label, Scope> && !DeclaresAddress<Label>);
static_assert(!std::is_constructible_v<ScopedAddress, std::string> && !std::is_default_constructible_v<ScopedAddress>);
static_assert(FindsAccount<ScopedAddress> && !FindsAccount<std::string>);
static_assert(NamesAccount<ScopedAddress> && !NamesAccount<std::string>);
static_assert(NamesNewAccount<ScopedAddress> && !NamesNewAccount<std::string>);

constexpr Shape kSampleRow{"Row", {{OneOf("in|out"), {"way"}}, {Optional(kInteger), {"count"}, "Of all"}}};
constexpr Shape kSample{"Sample", {{List(kSampleRow), {"rows"}}, {Optional(kCounts), {"by_name"}}}, &kAddress};

struct Forward : OfAccount {
  static constexpr Declaration kDeclaration{
      "forward", kChanges, "", &kSample, {{"PUT", "/forward/{address}", kHelpDesk, kOrOwn}}, {"{address} to {to}"}};
  ScopedAddress to = Address("to", kPeer);
  std::string pin = OptionalText(Secret("pin"));
  std::optional<bool> keep = IfGiven(Flag("keep"));
  std::uint32_t days = Count("days", 7, 30);
  std::string way = Word("way", "in|out");
  std::string limit = Limit("limit");
  bool trial = DryRun("trial");
};

Arguments GivenAs(const char* text) {
  return Arguments(boost::json::parse(text).as_object());
}

TEST(Operation, ParsesItsArgumentsWithTheirDefaults) {
  const auto least = Parse<Forward>(GivenAs(R"({"address":"a@x.test","to":"b@x.test"})"));
  ASSERT_TRUE(least);
  EXPECT_EQ(least->to.text(), "b@x.test");
  EXPECT_EQ(least->keep, std::nullopt);
  EXPECT_EQ(least->days, 7u);
  const auto more = Parse<Forward>(GivenAs(R"({"address":"","to":"","keep":false,"days":30,"limit":1024})"));
  ASSERT_TRUE(more);
  EXPECT_EQ(more->keep, false);
  EXPECT_EQ(more->days, 30u);
  EXPECT_EQ(more->limit, "1024");
}

TEST(Operation, ReportsTheFirstWrongArgument) {
  const std::pair<const char*, const char*> rows[] = {
      {R"({"days":0})", R"(the argument "address" is missing; give it as a string)"},
      {R"({"address":"","to":1,"days":0})", R"(the argument "to" must be a string)"},
      {R"({"address":"","to":"","keep":"yes"})", R"(the argument "keep" must be true or false)"},
      {R"({"address":"","to":"","days":31})", R"(the argument "days" must be a whole number from 1 to 30)"},
      {R"({"address":"","to":"","limit":true})", R"(the argument "limit" must be a string)"},
  };
  for (const auto& [given, error] : rows) {
    const auto parsed = Parse<Forward>(GivenAs(given));
    EXPECT_EQ(parsed ? "" : parsed.error().message(), error) << given;
  }
}

TEST(Operation, AuditsByItsTextAndWithoutSecrets) {
  const Operation forward = Describe<Forward>();
  const Arguments given = GivenAs(R"({"address":"a@x.test","pin":"1234","to":"b@x.test"})");
  EXPECT_EQ(forward.AuditTarget(given), "a@x.test to b@x.test");
  EXPECT_EQ(forward.AuditDetails(given), R"({"address":"a@x.test","to":"b@x.test"})");
  EXPECT_FALSE(forward.IsDryRun(given));
  EXPECT_TRUE(forward.IsDryRun(GivenAs(R"({"trial":true})")));
}

TEST(Operation, SumsUpABatchForTheAuditLog) {
  const Arguments given = GivenAs(R"({"accounts":[{"address":"a@x.test","password":"p"},{"address":"z@x.test"}]})");
  EXPECT_EQ(Describe<UserImport>().AuditTarget(given), "2 accounts, a@x.test to z@x.test");
  EXPECT_EQ(Describe<UserImport>().AuditDetails(given), "");
}

TEST(Operation, RefusesADeclarationThatIsUnsafeOrContradictsItself) {
  const auto fault_after = [](void (*change)(Operation*)) {
    Operation operation = Describe<Forward>();
    change(&operation);
    const base::Result<> valid = operation.Validate();
    return valid ? "" : valid.error().message();
  };
  EXPECT_EQ(fault_after([](Operation*) {}), "");
  EXPECT_EQ(fault_after([](Operation* one) { one->arguments.front().scope = kNoAddress; }),
            "forward: a route for a lower role needs an argument with a scope");
  EXPECT_EQ(fault_after([](Operation* one) { one->arguments.front().scope = kDomain; }),
            "forward: a route for the own account needs its address");
  EXPECT_EQ(fault_after([](Operation* one) { one->arguments.front().name = "account"; }),
            "forward: the path names an unknown argument");
  EXPECT_EQ(fault_after([](Operation* one) { one->audit.text = "{pin}"; }),
            "forward: the audit text names a secret or an unknown argument");
  EXPECT_EQ(fault_after([](Operation* one) { one->result = nullptr; }), "forward: a route needs a declared result");
}

struct OwnersSetSender : OfAccount {
  static constexpr Declaration kDeclaration{
      "sender", kChanges, "", &kSample, {{"PUT", "/sender/{address}", kDomainAdmin, kOrListOwner}}};
  ScopedAddress sender = Address("sender", kSentAs);
};

TEST(Operation, RefusesAUseThatNeedsARoleOnARouteThatNeedsNone) {
  const base::Result<> valid = Describe<OwnersSetSender>().Validate();
  EXPECT_EQ(valid ? "" : valid.error().message(),
            "sender: a route for members or owners cannot have an address that needs a role");
}

TEST(Operation, DescribesItsArgumentsAsASchema) {
  boost::json::object schemas;
  const boost::json::value schema = Describe<Forward>().SchemaOfArguments(&schemas);
  EXPECT_EQ(schema.at("required"), boost::json::parse(R"(["address","to"])"));
  EXPECT_EQ(schema.at("properties").at("way"), boost::json::parse(R"({"type":"string","enum":["in","out"]})"));
  EXPECT_EQ(schema.at("properties").at("days"),
            boost::json::parse(R"({"type":"integer","minimum":1,"maximum":30,"default":7})"));
}

TEST(Shape, FindsEachKindOfDrift) {
  const std::pair<const char*, const char*> rows[] = {
      {R"({"address":"","rows":[{"way":"in","count":1},{"way":"out"}],"by_name":{"a":1}})", ""},
      {R"({"rows":[]})", "address: missing"},
      {R"({"address":"","rows":[],"more":true})", "more: not declared"},
      {R"({"address":"","rows":{}})", "rows: not of the declared type"},
      {R"({"address":"","rows":[{"way":"up"}]})", "rows: way: not of the declared type"},
      {R"({"address":"","rows":[{"way":"in","count":1.5}]})", "rows: count: not of the declared type"},
      {R"({"address":"","rows":[],"by_name":{"a":"1"}})", "by_name: a: not of the declared type"},
  };
  for (const auto& [value, error] : rows) {
    const base::Result<> checked = CheckValue(kSample, boost::json::parse(value));
    EXPECT_EQ(checked ? "" : checked.error().message(), error) << value;
  }
}

TEST(Shape, BecomesASchemaWithTheShapesThatItUses) {
  boost::json::object schemas;
  EXPECT_EQ(SchemaOf(kSample, &schemas).at("$ref"), "#/components/schemas/Sample");
  EXPECT_EQ(schemas.at("Sample").at("required"), boost::json::parse(R"(["address","rows"])"));
  EXPECT_EQ(schemas.at("Row"), boost::json::parse(R"({"type":"object","required":["way"],"properties":{
      "way":{"type":"string","enum":["in","out"]},"count":{"type":"integer","description":"Of all"}}})"));
}

}  // namespace
}  // namespace admin::op
