#include "node/config/config_warnings.h"

#include <chrono>
#include <fstream>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "net/self_signed.h"
#include "routing/testing.h"

namespace node {
namespace {

using testing::AllOf;
using testing::Contains;
using testing::HasSubstr;
using testing::Not;

std::vector<std::string> WarningsOf(std::string_view text) {
  const auto config = ParseConfig(text, "test");
  EXPECT_TRUE(config.has_value()) << config.error().message();
  std::vector<std::string> texts;
  for (const routing::Problem& warning : ConfigWarnings(*config)) texts.push_back(warning.ToString());
  return texts;
}

TEST(ConfigWarnings, NameASourceAddressThatThisMachineDoesNotHave) {
  EXPECT_THAT(WarningsOf("dev = true\n[deliver]\nsource_addresses = [\"127.0.0.1\"]\n"),
              Not(Contains(HasSubstr("source_addresses"))));
  EXPECT_THAT(WarningsOf("dev = true\n[deliver]\nsource_addresses = [\"192.0.2.1\"]\n"),
              Contains(HasSubstr("this machine has no address 192.0.2.1")));
}

TEST(ConfigWarnings, NameAListenAddressThatThisMachineDoesNotHave) {
  const std::vector<std::string> warnings =
      WarningsOf("dev = true\n[smtp]\nlisten = [\"127.0.0.1:25\", \"127.7.7.7:25\", \"192.0.2.1:25\"]\n");
  EXPECT_THAT(warnings, Contains(HasSubstr("listen: this machine has no address 192.0.2.1")));
  EXPECT_THAT(warnings, Not(Contains(HasSubstr("no address 127."))));
}

TEST(ConfigWarnings, NameAProxyNetworkThatSendmailConnectsFrom) {
  const auto warnings = [](std::string_view listen, std::string_view proxy) {
    return WarningsOf(fmt::format("dev = true\nsmtp.listen = [\"{}\"]\nproxy.networks = [\"{}\"]\n", listen, proxy));
  };
  EXPECT_THAT(warnings("0.0.0.0:25", "127.0.0.0/8"), Contains(HasSubstr("sendmail connects from 127.0.0.1")));
  EXPECT_THAT(warnings("10.0.0.1:25", "10.0.0.0/24"), Contains(HasSubstr("sendmail connects from 10.0.0.1")));
  EXPECT_THAT(warnings("0.0.0.0:25", "127.0.0.2"), Not(Contains(HasSubstr("proxy.networks"))));
}

TEST(ConfigWarnings, NameALoginToAnotherMachineWithOpportunisticTls) {
  const auto warnings = [](std::string_view host, std::string_view keys) {
    return WarningsOf(fmt::format("dev = true\n[[next_hop]]\nhop = 'smtp:{}'\nusername = 'site'\n{}\n", host, keys));
  };
  EXPECT_THAT(warnings("relay.example.org", "tls = 'opportunistic'"), Contains(HasSubstr("any certificate")));
  EXPECT_THAT(warnings("relay.example.org", ""), Not(Contains(HasSubstr("any certificate"))));
  EXPECT_THAT(warnings("127.0.0.1", ""), Not(Contains(HasSubstr("any certificate"))));
}

// A node whose files are in a folder of their own.
class FilesTest : public testing::Test {
 protected:
  std::string WithCertificate(const net::TlsFiles& files) const {
    return fmt::format(
        "hostname = \"mx.example.test\"\ndata_folder = \"{}\"\n[tls]\ncertificate = \"{}\"\nkey = \"{}\"\n", path_,
        files.certificate, files.key);
  }
  routing::TableFolder folder_;
  const std::string path_ = folder_.Path(".");
};

TEST_F(FilesTest, AreMissedBeforeTheNextStartNeedsThem) {
  net::TlsFiles files = net::MakeSelfSigned(path_, "mx.example.test").value();
  EXPECT_THAT(WarningsOf(WithCertificate(files)), Not(Contains(HasSubstr("tls."))));
  files.key += ".none";
  EXPECT_THAT(WarningsOf(WithCertificate(files)),
              Contains(AllOf(HasSubstr("tls.key"), HasSubstr(files.key), HasSubstr("will not start again"))));
}

TEST_F(FilesTest, NeedAFolderThatIsThere) {
  const std::string text = "dev = true\ndata_folder = \"/nonexistent/data\"\ncontrol_socket = \"{}/control.sock\"\n";
  const auto none = HasSubstr("there is no folder");
  EXPECT_THAT(WarningsOf(fmt::format(fmt::runtime(text), path_)), Not(Contains(none)));
  EXPECT_THAT(WarningsOf(fmt::format(fmt::runtime(text), "/nonexistent/data/")), Not(Contains(none))) << "it is made";
  EXPECT_THAT(WarningsOf(fmt::format(fmt::runtime(text), "/nonexistent/run")),
              Contains(HasSubstr("control_socket: there is no folder /nonexistent/run")));
  EXPECT_THAT(WarningsOf("dev = true\n[volume]\npath = \"/nonexistent/volume\"\n"),
              Contains(HasSubstr("volume.path: there is no folder /nonexistent")));
}

TEST_F(FilesTest, AreNotMadeForAVolumeOfASizeThatNoneCanHave) {
  const auto refusal = [this](std::string_view volume) {
    const auto config = ParseConfig(fmt::format("dev = true\ndata_folder = \"{}\"\n[volume]\n{}\n", path_, volume), "");
    const auto checked = CheckFirstStart(*config);
    return checked ? "" : checked.error().message();
  };
  EXPECT_EQ(refusal("size = \"18MiB\""), "");
  EXPECT_THAT(refusal("size = \"17MiB\""), HasSubstr("volume.size: 17MiB have space for 15 segments of 1MiB"));
  EXPECT_THAT(refusal("size = 0"), HasSubstr("volume.size: "));
  EXPECT_THAT(refusal("size = \"1GiB\"\nsegment_size = \"100MiB\""), HasSubstr("or volume.segment_size smaller"));
  EXPECT_THAT(refusal("size = \"1TiB\"\nsegment_size = \"4GiB\""), HasSubstr("volume.segment_size: must be at most"));
  // Of one that is there the size does not count.
  std::ofstream(path_ + "/volume.mffs") << "A volume.";
  EXPECT_EQ(refusal("size = 0"), "");
}

TEST_F(FilesTest, OfACertificateAreNamedWhenItEndsSoonOrIsForAnother) {
  const auto ending = net::MakeSelfSigned(path_, "mx.example.test", std::chrono::days(0)).value();
  EXPECT_THAT(WarningsOf(WithCertificate(ending)), Contains(HasSubstr("should have been renewed")));
  const auto of_other = net::MakeSelfSigned(path_, "other.example.test").value();
  EXPECT_THAT(WarningsOf(WithCertificate(of_other)), Contains(HasSubstr("is not valid for mx.example.test")));
}

TEST_F(FilesTest, AreNotMadeForAConfigurationThatNobodyHasFilledIn) {
  const std::string text = fmt::format("data_folder = \"{}\"\n", path_);
  const auto refused = CheckFirstStart(*ParseConfig(text, "test"));
  ASSERT_FALSE(refused.has_value());
  EXPECT_THAT(refused.error().message(), HasSubstr("posthorn setup you@your-domain"));
  EXPECT_TRUE(CheckFirstStart(*ParseConfig(text + "[mail]\ndomains = [\"a.test\"]\n", "test")).has_value());
  EXPECT_TRUE(CheckFirstStart(*ParseConfig(text + "[deliver]\nroutes = [\"* smtp:a.test:25\"]\n", "test")).has_value());
  std::ofstream(path_ + "/volume.mffs") << "A volume.";
  EXPECT_TRUE(CheckFirstStart(*ParseConfig(text, "test")).has_value());
}

}  // namespace
}  // namespace node
