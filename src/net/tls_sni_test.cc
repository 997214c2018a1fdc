#include "net/tls_sni.h"

#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>
#include <openssl/ssl.h>

#include "base/hex.h"
#include "net/certificate_testing.h"
#include "net/tls_proof.h"

namespace net {
namespace {

class TlsSniTest : public testing::Test {
 protected:
  using Ssl = std::unique_ptr<SSL, void (*)(SSL*)>;

  void SetUp() override { ASSERT_NE(::mkdtemp(folder_.data()), nullptr); }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  TlsFiles Write(const std::string& certificates, const std::string& keys) {
    const std::string stem = folder_ + "/" + std::to_string(++files_);
    std::ofstream(stem + ".pem") << certificates;
    std::ofstream(stem + ".key") << keys;
    return {stem + ".pem", stem + ".key"};
  }

  // A client that names the server, unless the name is empty.
  static Ssl Client(const std::string& name, TlsVersion version = TlsVersion::kNewest) {
    Ssl client(TlsContext::ForClient(version)->NewSession(), SSL_free);
    if (!name.empty()) SSL_set_tlsext_host_name(client.get(), name.c_str());
    return client;
  }

  // In memory, until the client has its ticket.
  static Ssl Connect(TlsContext* context, Ssl client) {
    const Ssl server(context->NewSession(), SSL_free);
    BIO* wires[2];
    BIO_new_bio_pair(&wires[0], 0, &wires[1], 0);
    SSL_set_bio(client.get(), wires[0], wires[0]);
    SSL_set_bio(server.get(), wires[1], wires[1]);
    char byte = 0;
    for (int i = 0; i < 8; ++i) SSL_read(i % 2 == 0 ? client.get() : server.get(), &byte, 1);
    EXPECT_EQ(SSL_is_init_finished(client.get()), 1);
    return client;
  }

  static std::string FirstName(const Ssl& client) {
    X509* const shown = SSL_get0_peer_certificate(client.get());
    return shown == nullptr ? "none" : FactsOfCertificate(shown).names.front();
  }

  std::string folder_ = std::filesystem::temp_directory_path() / "posthorn_sni_XXXXXX";
  int files_ = 0;
  const TestCertificate authority_{{}};
  const TestCertificate first_{{.names = {"mx.first.test"}, .issuer = &authority_}};
  const TestCertificate wildcard_{{.names = {"*.second.test"}, .issuer = &authority_}};
  const TestCertificate exact_{{.names = {"Mail.Second.test", "third.test"}, .issuer = &authority_}};
  const std::string keys_ = exact_.KeyPem() + first_.KeyPem() + wildcard_.KeyPem();
  const std::string chains_ = first_.Pem() + authority_.Pem() + wildcard_.Pem() + exact_.Pem() + authority_.Pem();
};

TEST_F(TlsSniTest, AClientGetsTheCertificateForItsNameOrElseTheFirst) {
  const auto context = TlsContext::Load(Write(chains_, keys_)).value();
  const std::pair<const char*, const char*> cases[] = {
      {"mx.first.test", "mx.first.test"},     {"", "mx.first.test"},
      {"unknown.test", "mx.first.test"},      {"imap.second.test", "*.second.test"},
      {"IMAP.Second.TEST.", "*.second.test"}, {"second.test", "mx.first.test"},
      {"a.b.second.test", "mx.first.test"},   {"mail.second.test", "mail.second.test"},
      {"third.test", "mail.second.test"}};
  for (const auto& [asked, shown] : cases) {
    for (const TlsVersion version : {TlsVersion::kTls12, TlsVersion::kNewest}) {
      for (TlsContext* const server : {context.get(), context->opportunistic()}) {
        const Ssl client = Connect(server, Client(asked, version));
        EXPECT_EQ(FirstName(client), shown) << asked;
        EXPECT_EQ(sk_X509_num(SSL_get_peer_cert_chain(client.get())), 2) << asked;
      }
    }
  }
}

TEST_F(TlsSniTest, TheTypeOfTheKeyDoesNotOverruleTheName) {
  const TestCertificate rsa({.names = {"rsa.test"}, .is_rsa = true});
  const auto context = TlsContext::Load(Write(first_.Pem() + rsa.Pem(), keys_ + rsa.KeyPem())).value();
  EXPECT_EQ(FirstName(Connect(context.get(), Client("rsa.test"))), "rsa.test");
  EXPECT_EQ(FirstName(Connect(context.get(), Client("rsa.test", TlsVersion::kTls12))), "rsa.test");
}

TEST_F(TlsSniTest, ASessionIsResumedOnlyUnderItsOwnName) {
  const auto context = TlsContext::Load(Write(chains_, keys_)).value();
  for (const TlsVersion version : {TlsVersion::kTls12, TlsVersion::kNewest}) {
    for (const std::string name : {"third.test", "THIRD.test", "mx.first.test", ""}) {
      const Ssl earlier = Connect(context.get(), Client("third.test", version));
      Ssl client = Client(name, version);
      SSL_set_session(client.get(), SSL_get_session(earlier.get()));
      client = Connect(context.get(), std::move(client));
      const bool is_same = name.size() == std::string_view("third.test").size();
      EXPECT_EQ(SSL_session_reused(client.get()) == 1, is_same) << name;
      EXPECT_EQ(FirstName(client), is_same ? "mail.second.test" : "mx.first.test") << name;
    }
  }
}

TEST_F(TlsSniTest, AnEarlierFileWinsEvenWithAWildcard) {
  const auto context = TlsContext::LoadAll({Write(wildcard_.Pem(), keys_), Write(exact_.Pem(), keys_)}).value();
  EXPECT_EQ(FirstName(Connect(context.get(), Client("mail.second.test"))), "*.second.test");
  EXPECT_EQ(FirstName(Connect(context.get(), Client("third.test"))), "mail.second.test");
}

TEST_F(TlsSniTest, AReloadReplacesAllCertificates) {
  const auto context = TlsContext::Load(Write(first_.Pem(), keys_)).value();
  context->Adopt(TlsContext::Load(Write(chains_, keys_))->get());
  EXPECT_EQ(FirstName(Connect(context->opportunistic(), Client("third.test"))), "mail.second.test");
}

TEST_F(TlsSniTest, ALaterCertificateWithoutKeyIsLeftOutAndAnExpiredOneCountsForTheExpiry) {
  const base::WallTime long_ago(std::chrono::days(10'000));
  const TestCertificate expired({.names = {"old.test"}, .not_before = long_ago});
  const auto context = TlsContext::Load(Write(chains_ + expired.Pem(), first_.KeyPem() + expired.KeyPem())).value();
  EXPECT_EQ(context->Certificates().size(), 2u);
  EXPECT_EQ(FirstName(Connect(context.get(), Client("third.test"))), "mx.first.test");
  EXPECT_EQ(context->CertificateExpiry(), long_ago + std::chrono::days(90));
}

TEST_F(TlsSniTest, ACertificateThatStandsTwiceKeepsItsChain) {
  const auto context = TlsContext::Load(Write(first_.Pem() + first_.Pem() + authority_.Pem(), keys_)).value();
  const Ssl client = Connect(context.get(), Client(""));
  EXPECT_EQ(X509_cmp(sk_X509_value(SSL_get_peer_cert_chain(client.get()), 1), authority_.x509.get()), 0);
}

TEST_F(TlsSniTest, TheFirstCertificateKeepsIssuersThatFollowAnotherServersCertificate) {
  const TestCertificate intermediate({.names = {}, .issuer = &authority_});
  const TestCertificate leaf({.names = {"leaf.test"}, .issuer = &intermediate});
  const std::string bundle = leaf.Pem() + intermediate.Pem() + first_.Pem() + authority_.Pem();
  const auto context = TlsContext::Load(Write(bundle, leaf.KeyPem())).value();
  const Ssl client = Connect(context.get(), Client(""));
  ASSERT_EQ(sk_X509_num(SSL_get_peer_cert_chain(client.get())), 3);
  EXPECT_EQ(X509_cmp(sk_X509_value(SSL_get_peer_cert_chain(client.get()), 2), authority_.x509.get()), 0);
}

TEST_F(TlsSniTest, ADamagedLaterCertificateIsAnError) {
  const std::string damaged = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
  EXPECT_FALSE(TlsContext::Load(Write(first_.Pem() + damaged + exact_.Pem(), keys_)).has_value());
}

TEST_F(TlsSniTest, DaneIsCheckedAgainstTheCertificateOfTheHost) {
  const std::string path = Write(chains_, keys_).certificate;
  TlsaRecord record{.usage = 3, .selector = 1, .matching = 1, .data = std::string(32, '\0')};
  ASSERT_TRUE(base::FromHex(ReadCertificateFacts(path, "third.test")->key_digest,
                            std::as_writable_bytes(std::span(record.data))));
  EXPECT_TRUE(VerifyByDane({.host = "third.test", .domain = "", .records = {record}}, path).has_value());
  EXPECT_FALSE(VerifyByDane({.host = "mx.first.test", .domain = "", .records = {record}}, path).has_value());
}

TEST_F(TlsSniTest, OnlyAValidationOfItsNameGetsTheChallenge) {
  const auto context = TlsContext::Load(Write(chains_, keys_)).value();
  const TestCertificate challenge({.names = {"challenge.test", "third.test"}});
  context->SetAcmeChallenge(
      std::make_shared<CertificateChain>(ReadChainsWithKeys(Write(challenge.Pem(), challenge.KeyPem()))->front()));
  const auto answer = [&](const std::string& name, const std::string& protocol) {
    Ssl client = Client(name);
    const std::string list = static_cast<char>(protocol.size()) + protocol;
    SSL_set_alpn_protos(client.get(), reinterpret_cast<const unsigned char*>(list.data()), protocol.size() + 1);
    client = Connect(context.get(), std::move(client));
    const unsigned char* chosen = nullptr;
    unsigned size = 0;
    SSL_get0_alpn_selected(client.get(), &chosen, &size);
    return FirstName(client) + " " + std::string(chosen, chosen + size);
  };
  EXPECT_EQ(answer("third.test", "acme-tls/1"), "challenge.test acme-tls/1");
  EXPECT_EQ(answer("third.test", "http/1.1"), "mail.second.test ");
  EXPECT_EQ(answer("mx.first.test", "acme-tls/1"), "mx.first.test ");
  context->SetAcmeChallenge(nullptr);
  EXPECT_EQ(answer("third.test", "acme-tls/1"), "mail.second.test ");
}

TEST(TlsServerName, IsReadOnlyFromAWholeExtension) {
  const std::string extension(
      "\0\x09\0\0\x06"
      "A.test",
      11);
  EXPECT_EQ(ParseServerName(extension), "a.test");
  for (std::size_t size = 0; size < extension.size(); ++size) EXPECT_EQ(ParseServerName(extension.substr(0, size)), "");
  EXPECT_EQ(ParseServerName(std::string("\0\x09\x01\0\x06"
                                        "A.test",
                                        11)),
            "");
}

}  // namespace
}  // namespace net
