#include "net/certificate_facts.h"

#include <chrono>
#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>
#include <sys/stat.h>

#include "net/self_signed.h"

namespace net {
namespace {

using std::chrono::days;

class CertificateFactsTest : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_NE(::mkdtemp(folder_.data()), nullptr); }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  CertificateFacts FactsOf(days lifetime, const std::string& server_name) {
    const TlsFiles files = MakeSelfSigned(folder_, "mx.example.test", lifetime).value();
    return ReadCertificateFacts(files.certificate, server_name).value();
  }

  std::string folder_ = std::filesystem::temp_directory_path() / "posthorn_certificate_XXXXXX";
};

TEST_F(CertificateFactsTest, TellWhetherItIsTimeToRenew) {
  EXPECT_FALSE(FactsOf(days(90), "mx.example.test").ends_soon);
  EXPECT_TRUE(FactsOf(days(0), "mx.example.test").ends_soon);
  EXPECT_TRUE(FactsOf(days(-1), "mx.example.test").ends_soon);
}

TEST_F(CertificateFactsTest, TellWhetherClientsOfTheServerTakeIt) {
  EXPECT_TRUE(FactsOf(days(90), "mx.example.test").IsValidFor("MX.example.test"));
  EXPECT_FALSE(FactsOf(days(90), "mail.example.test").IsValidFor("mail.example.test"));
}

TEST_F(CertificateFactsTest, AreNotWaitedForAtAPipe) {
  const std::string pipe = folder_ + "/pipe";
  ASSERT_EQ(::mkfifo(pipe.c_str(), 0600), 0);
  EXPECT_EQ(ReadCertificateFacts(pipe, "mx.example.test").error().code(), base::Errc::kInvalid);
  EXPECT_EQ(ReadCertificateFacts(folder_ + "/none", "mx.example.test").error().code(), base::Errc::kNotFound);
}

}  // namespace
}  // namespace net
