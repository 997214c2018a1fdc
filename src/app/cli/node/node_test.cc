// Commands that ask a node, over its control socket.
#include "admin/operations/node.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <optional>
#include <sstream>
#include <streambuf>
#include <string>
#include <vector>

#include <boost/asio/local/stream_protocol.hpp>
#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "admin/control/control_server.h"
#include "admin/operations/accounts.h"
#include "app/cli/testing.h"
#include "async/shard.h"
#include "async/testing.h"
#include "routing/testing.h"

namespace app {
namespace {

namespace json = boost::json;
using admin::Arguments;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using testing::HasSubstr;

// The node's side of the socket: what the real commands answer, without the parts behind them.
Task<Result<json::object>> AddUser(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string address, arguments.Text("address", 100));
  ASSIGN_OR_CO_RETURN(const std::string password, arguments.Text("password", 100));
  if (password != "secret word") co_return Error(Errc::kInvalid, "the password came as " + password);
  json::object answer;
  answer["address"] = address;
  if (address.starts_with("team@"))
    answer["warnings"] = boost::json::array{"it gets no mail: an alias sends that elsewhere"};
  co_return answer;
}

// Three accounts, two a page.
Task<Result<json::object>> ListUsers(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string after, arguments.OptionalText("after", 100));
  json::object answer;
  if (after.empty()) {
    answer["accounts"] = {{{"address", "a@example.test"}, {"mails", 1}, {"bytes", 917}, {"scram", true}},
                          {{"address", "bob@example.test"},
                           {"mails", 12'000},
                           {"bytes", 5'000'000},
                           {"bytes_max", 5u << 20},
                           {"mails_max", 100},
                           {"percent", 96}}};
    answer["next"] = "bob@example.test";
  } else {
    answer["accounts"] =
        json::array{json::object{{"address", "\xc3\xa9ric\x1b@example.test"}, {"mails", 0}, {"bytes", 0}}};
  }
  co_return answer;
}

Task<Result<json::object>> Named(Arguments arguments) {
  json::object answer = arguments.members();
  co_return answer;
}

Task<Result<json::object>> Status(Arguments) {
  co_return json::parse(R"({"hostname":"mx","version":"9.9","uptime_seconds":300,"sessions":{"imap":3,"smtp":0},
    "volume":{"capacity_bytes":1073741824,"live_bytes":536870912,"segments":16,"free_segments":8,"read_only":true,
              "read_only_reason":"write failed"},
    "recovery":{"corruption_count":1,"corruptions":["segment 3 is damaged"]},"log":{},"queue":{"mails":4}})")
      .as_object();
}

class CommandsTest : public testing::Test {
 protected:
  explicit CommandsTest(admin::ControlServerOptions options = {}) {
    char name[] = "/tmp/posthorn-commands-XXXXXX";
    folder_ = ::mkdtemp(name);
    path_ = folder_ + "/control.sock";
    table_.Add<admin::op::UserAdd>([](const admin::op::UserAdd& request) { return AddUser(request.given()); });
    table_.Add<admin::op::UserList>([](const admin::op::UserList& request) { return ListUsers(request.given()); });
    table_.Add<admin::op::UserRemove>([](const admin::op::UserRemove& request) { return Named(request.given()); });
    table_.Add<admin::op::Status>([](const admin::op::Status& request) { return Status(request.given()); });
    shard_.emplace("commands test");
    server_.emplace(shard_->executor(), *admin::ControlSocket::Open(path_), &table_, options);
    server_->Start();
    shard_->Start();
    ::setenv("POSTHORN_SOCKET", path_.c_str(), 1);
  }
  ~CommandsTest() override {
    ::unsetenv("POSTHORN_SOCKET");
    asio::io_context context;
    async::RunTask(context, shard_->Run(server_->Stop()));
    shard_->Join();
    server_.reset();
    std::filesystem::remove_all(folder_);
  }

  std::string folder_;
  std::string path_;
  admin::CommandTable table_;
  std::optional<async::Shard> shard_;
  std::optional<admin::ControlServer> server_;
};

TEST_F(CommandsTest, AddsAnAccountWithThePasswordOfStandardInput) {
  const Ran ran = RunPosthorn({"user", "add", "ann@example.test", "--password-stdin"}, "secret word\nnot this\n");
  EXPECT_EQ(ran.exit_code, 0) << ran.err;
  EXPECT_EQ(ran.out, "added ann@example.test\n");
  EXPECT_EQ(ran.err, "");
  const Ran as_json = RunPosthorn({"user", "add", "ann@example.test", "--password-stdin", "--json"}, "secret word");
  EXPECT_EQ(as_json.out, "{\"address\":\"ann@example.test\"}\n");
}

TEST_F(CommandsTest, WarnsOfAnAccountWhoseMailAnAliasTakes) {
  const Ran ran = RunPosthorn({"user", "add", "team@example.test", "--password-stdin"}, "secret word\n");
  EXPECT_EQ(ran.exit_code, 0);
  EXPECT_EQ(ran.out, "added team@example.test\n");
  EXPECT_THAT(ran.err, testing::StartsWith("warning: it gets no mail: "));
}

TEST_F(CommandsTest, SaysWhatIsWrongWithAPasswordThatIsNotUtf8) {
  const Ran ran = RunPosthorn({"user", "add", "ann@example.test", "--password-stdin"}, "Gr\xfc\xdf\n");
  EXPECT_EQ(ran.exit_code, 1);
  EXPECT_THAT(ran.err, HasSubstr("the password has characters that are not UTF-8"));
  EXPECT_THAT(RunPosthorn({"user", "remove", "J\xf6rg@example.test", "--yes"}).err,
              HasSubstr("the input is not valid UTF-8"));
}

// Standard input of somebody who thinks until the node has closed all connections that were silent meanwhile.
class Thinker : public std::streambuf {
 public:
  Thinker(std::string socket, std::string words) : socket_(std::move(socket)), words_(std::move(words)) {}

 private:
  int_type underflow() override {
    if (egptr() != nullptr) return traits_type::eof();
    asio::io_context context;
    asio::local::stream_protocol::socket connection(context);
    connection.connect(socket_);
    char byte = 0;
    boost::system::error_code closed;
    connection.read_some(asio::buffer(&byte, 1), closed);
    setg(words_.data(), words_.data(), words_.data() + words_.size());
    return traits_type::to_int_type(words_.front());
  }

  std::string socket_;
  std::string words_;
};

class ImpatientNodeTest : public CommandsTest {
 protected:
  ImpatientNodeTest() : CommandsTest(admin::ControlServerOptions{.idle_max = std::chrono::milliseconds(500)}) {}
};

TEST_F(ImpatientNodeTest, TakesAPasswordThatSomebodyThoughtAboutForLong) {
  Thinker thinker(path_, "secret word\n");
  std::istream in(&thinker);
  std::ostringstream out;
  std::ostringstream err;
  const char* const arguments[] = {"posthorn", "user", "add", "ann@example.test", "--password-stdin"};
  EXPECT_EQ(RunCommandLine(static_cast<int>(std::size(arguments)), arguments, {.in = &in, .out = &out, .err = &err}), 0)
      << err.str();
  EXPECT_EQ(out.str(), "added ann@example.test\n");
}

TEST_F(CommandsTest, ChecksWithTheNodeWhetherAliasesLeadToAccounts) {
  const routing::TableFolder folder;
  const std::string aliases =
      folder.Write("aliases", "info: bob\nroot: alice\nabroad: x@remote.test\npostmaster: bob\n");
  const std::string config = folder.Write(
      "posthorn.toml", "dev = true\n[mail]\ndomains = [\"example.test\"]\nalias_files = [\"" + aliases + "\"]\n");
  const Ran ran = RunPosthorn({"config", "check", "--config", config.c_str(), "--socket", path_.c_str()});
  EXPECT_EQ(ran.exit_code, 1);
  EXPECT_EQ(ran.out, aliases +
                         ":2: root@example.test: there is no account alice@example.test; create it, or remove it from "
                         "the table\n");
  const Ran without_node = RunPosthorn({"config", "check", "--config", config.c_str(), "--socket", "/nonexistent"});
  EXPECT_EQ(without_node.exit_code, 0) << without_node.out;
}

TEST_F(CommandsTest, WarnsWhenNobodyGetsMailToPostmaster) {
  const routing::TableFolder folder;
  const std::string aliases = folder.Write("aliases", "postmaster: bob\n");
  const struct {
    std::string mail;
    std::string_view advice;  // Empty: somebody does.
  } rows[] = {
      {"", "name an account here"},
      {"postmaster = \"nobody@example.test\"", "create the account nobody@example.test, or name another"},
      {"postmaster = \"bob@example.test\"", ""},
      {"alias_files = [\"" + aliases + "\"]", ""},
  };
  for (const auto& row : rows) {
    const std::string config = folder.Write(
        "posthorn.toml",
        "dev = true\nhostname = \"mx.example.test\"\n[mail]\ndomains = [\"example.test\"]\n" + row.mail + "\n");
    const Ran ran = RunPosthorn({"config", "check", "--config", config.c_str(), "--socket", path_.c_str()});
    EXPECT_EQ(ran.exit_code, 0) << ran.out;
    if (row.advice.empty()) {
      EXPECT_EQ(ran.out, config + ": all is well\n");
    } else {
      EXPECT_THAT(ran.out,
                  testing::StartsWith("warning: mail.postmaster: nobody gets mail to postmaster@example.test"));
      EXPECT_THAT(ran.out, testing::EndsWith(std::string(row.advice) + "\n"));
    }
  }
}

TEST_F(CommandsTest, ListsAllPagesAsAnAlignedTable) {
  const Ran ran = RunPosthorn({"user", "list"});
  EXPECT_EQ(ran.exit_code, 0) << ran.err;
  EXPECT_EQ(ran.out,
            "ADDRESS             MAILS     SIZE               QUOTA  USED  SCRAM\n"
            "a@example.test          1    917 B                   -     -  yes\n"
            "bob@example.test    12000  4.8 MiB  5.0 MiB, 100 mails   96%  no\n"
            "\xc3\xa9ric?@example.test      0      0 B                   -     -  no\n");
  const Ran as_json = RunPosthorn({"--json", "user", "list"});
  EXPECT_EQ(std::count(as_json.out.begin(), as_json.out.end(), '\n'), 3);
  EXPECT_THAT(as_json.out,
              testing::StartsWith("{\"address\":\"a@example.test\",\"mails\":1,\"bytes\":917,\"scram\":true}\n"));
}

TEST_F(CommandsTest, ShowsTheStatusWithItsAlarms) {
  const Ran ran = RunPosthorn({"status"});
  EXPECT_EQ(ran.exit_code, 0) << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("node      mx, version 9.9, up for 5 min\n"));
  EXPECT_THAT(ran.out, HasSubstr("sessions  imap 3, smtp 0\n"));
  EXPECT_THAT(
      ran.out,
      HasSubstr("volume    512.0 MiB of 1.0 GiB used (50.0 %), 8 of 16 segments free; READ-ONLY: write failed\n"));
  EXPECT_THAT(ran.out, HasSubstr("segment 3 is damaged\n"));
  const json::value as_json = json::parse(RunPosthorn({"status", "--json"}).out);
  EXPECT_EQ(as_json.at("queue").at("mails").as_int64(), 4);
}

TEST_F(CommandsTest, FindsTheSocketByOptionConfigurationOrEnvironment) {
  const std::string config = folder_ + "/posthorn.toml";
  std::ofstream(config) << "data_folder = \"" << folder_ << "\"\n";
  EXPECT_EQ(RunPosthorn({"status", "--socket", path_.c_str()}).exit_code, 0);
  EXPECT_EQ(RunPosthorn({"status"}).exit_code, 0) << "by $POSTHORN_SOCKET";
  ::setenv("POSTHORN_SOCKET", "/nowhere", 1);
  EXPECT_EQ(RunPosthorn({"status"}).exit_code, 75);
  EXPECT_EQ(RunPosthorn({"--config", config.c_str(), "status"}).exit_code, 0);
  EXPECT_EQ(RunPosthorn({"status", "--config", config.c_str()}).exit_code, 0);
  EXPECT_EQ(RunPosthorn({"status", "--config", config.c_str(), "--socket", "/nowhere"}).exit_code, 75);
  const Ran missing = RunPosthorn({"status", "--config", (folder_ + "/missing.toml").c_str()});
  EXPECT_EQ(missing.exit_code, 1);
  EXPECT_THAT(missing.err, HasSubstr("missing.toml"));
}

TEST_F(CommandsTest, SaysThatNoNodeRunsAndHowToStartIt) {
  const std::string socket = folder_ + "/none.sock";
  const Ran ran = RunPosthorn({"user", "list", "--socket", socket.c_str()});
  EXPECT_EQ(ran.exit_code, 75);
  EXPECT_EQ(ran.out, "");
  EXPECT_THAT(ran.err, HasSubstr("no node listens on " + socket));
  EXPECT_THAT(ran.err, HasSubstr("posthorn serve"));
  EXPECT_EQ(std::count(ran.err.begin(), ran.err.end(), '\n'), 1);
}

}  // namespace
}  // namespace app
