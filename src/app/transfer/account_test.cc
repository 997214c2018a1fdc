#include "app/transfer/account.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "admin/control/control_client.h"
#include "admin/control/testing.h"
#include "admin/operations/mail.h"
#include "admin/operations/restores.h"

namespace app {
namespace {

namespace json = boost::json;
using async::Task;
using base::Result;
using Calls = std::vector<std::string>;

Task<Result<json::object>> ImportAtSecondCall(Calls* calls, admin::op::MailboxImport request) {
  std::string body(100, '\0');
  ASSIGN_OR_CO_RETURN(const std::size_t size_bytes, co_await request.given().body()->Read(body));
  calls->push_back(body.substr(0, size_bytes));
  const json::object busy{{"code", ToString(base::Errc::kBusy)}, {"error", "packing"}};
  co_return json::object{{"mails", json::array{calls->size() == 1 ? busy : json::object{{"uid", 2}}}}};
}

Task<Result<json::object>> Expunge(Calls* calls) {
  calls->push_back("expunge");
  co_return json::object();
}

class ReplaceMailTest : public admin::ControlServerFixture {};

TEST_F(ReplaceMailTest, AsksABusyNodeAgainBeforeItExpunges) {
  Calls calls;
  table_.Add<admin::op::MailboxImport>(ImportAtSecondCall, &calls);
  table_.Add<admin::op::MailboxExpunge>(Expunge, &calls);
  StartServer();
  TransferNode node([this] { return admin::ControlClient::Connect(path_); });
  ASSERT_TRUE(node.Open().has_value());
  const Result<> replaced = ReplaceMail(&node, "1", {.uid = 1}, "text");
  EXPECT_TRUE(replaced.has_value()) << replaced.error().message();
  StopServer();
  EXPECT_EQ(calls, (Calls{"text", "text", "expunge"}));
}

}  // namespace
}  // namespace app
