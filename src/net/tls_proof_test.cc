#include "net/tls_proof.h"

#include <filesystem>
#include <span>

#include <gtest/gtest.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <stdlib.h>

#include "base/hex.h"
#include "net/certificate_facts.h"
#include "net/self_signed.h"

namespace net {
namespace {

using base::Errc;

// "3 1 1" of the first certificate in a file, as `posthorn dns` prints it.
TlsaRecord RecordOf(const std::string& path) {
  const std::string digest = ReadCertificateFacts(path, "")->key_digest;
  TlsaRecord record{.usage = 3, .selector = 1, .matching = 1, .data = std::string(digest.size() / 2, '\0')};
  EXPECT_TRUE(base::FromHex(digest, std::as_writable_bytes(std::span(record.data))));
  return record;
}

using File = std::unique_ptr<BIO, int (*)(BIO*)>;
using Certificate = std::unique_ptr<X509, void (*)(X509*)>;

Certificate ReadCertificate(const std::string& path) {
  const File file(BIO_new_file(path.c_str(), "r"), BIO_free);
  return {PEM_read_bio_X509(file.get(), nullptr, nullptr, nullptr), X509_free};
}

void RemoveExtension(X509* certificate, int kind) {
  X509_EXTENSION_free(X509_delete_ext(certificate, X509_get_ext_by_NID(certificate, kind, -1)));
}

// Makes a chain of the server's file: its certificate, signed by the authority, and that one's.
void Certify(const TlsFiles& server, const TlsFiles& authority) {
  const File key_file(BIO_new_file(authority.key.c_str(), "r"), BIO_free);
  const std::unique_ptr<EVP_PKEY, void (*)(EVP_PKEY*)> key(
      PEM_read_bio_PrivateKey(key_file.get(), nullptr, nullptr, nullptr), EVP_PKEY_free);
  const Certificate chain[] = {ReadCertificate(server.certificate), ReadCertificate(authority.certificate)};
  BASIC_CONSTRAINTS may_sign{.ca = 0xff, .pathlen = nullptr};
  X509_add1_ext_i2d(chain[1].get(), NID_basic_constraints, &may_sign, 1, X509V3_ADD_REPLACE);
  const File file(BIO_new_file(server.certificate.c_str(), "w"), BIO_free);
  for (const Certificate& one : chain) {
    for (const int kind : {NID_key_usage, NID_authority_key_identifier}) RemoveExtension(one.get(), kind);
    X509_set_issuer_name(one.get(), X509_get_subject_name(chain[1].get()));
    ASSERT_GT(X509_sign(one.get(), key.get(), EVP_sha256()), 0);
    PEM_write_bio_X509(file.get(), one.get());
  }
}

class TlsProofTest : public testing::Test {
 protected:
  TlsProofTest() {
    char name[] = "/tmp/posthorn-dane-XXXXXX";
    dir_ = ::mkdtemp(name);
    std::filesystem::create_directory(dir_ + "/other");
  }
  ~TlsProofTest() override { std::filesystem::remove_all(dir_); }

  // What the client says of the server's certificate: "verified", or why not.
  static std::string Handshake(TlsContext* server, TlsContext* client) {
    const std::unique_ptr<SSL, void (*)(SSL*)> ends[] = {{client->NewSession(), SSL_free},
                                                         {server->NewSession(), SSL_free}};
    BIO* wires[2];
    BIO_new_bio_pair(&wires[0], 0, &wires[1], 0);
    for (int i = 0; i < 2; ++i) SSL_set_bio(ends[i].get(), wires[i], wires[i]);
    for (int i = 0; i < 20; ++i) {
      if (SSL_do_handshake(ends[i % 2].get()) == 1 && i % 2 == 0) return "verified";
    }
    return X509_verify_cert_error_string(SSL_get_verify_result(ends[0].get()));
  }

  std::string dir_;
};

TEST_F(TlsProofTest, ARecordVouchesForItsCertificateWhateverThatSaysOfItself) {
  // The name is another one and the time is over: RFC 7672 §3.1.1.
  const TlsFiles files = *MakeSelfSigned(dir_, "another.name.test", std::chrono::days(-2));
  std::string out_of_date;
  const auto server = *TlsContext::Load(files, &out_of_date);
  const auto dane = MakeDaneContext({.host = "mx.test", .domain = "test", .records = {RecordOf(files.certificate)}});
  ASSERT_TRUE(dane.has_value()) << dane.error().message();
  EXPECT_EQ(Handshake(server.get(), dane->get()), "verified");
}

TEST_F(TlsProofTest, AnotherCertificateIsRefused) {
  const auto server = *TlsContext::Load(*MakeSelfSigned(dir_, "mx.test"));
  const TlsFiles other = *MakeSelfSigned(dir_ + "/other", "mx.test");
  const auto dane = *MakeDaneContext({.host = "mx.test", .domain = "", .records = {RecordOf(other.certificate)}});
  EXPECT_EQ(Handshake(server.get(), dane.get()), "no matching DANE TLSA records");
}

// RFC 7672 §3.2.2.
TEST_F(TlsProofTest, AnAuthorityVouchesOnlyForTheHostAndItsDomain) {
  const TlsFiles authority = *MakeSelfSigned(dir_, "authority.test");
  TlsaRecord record = RecordOf(authority.certificate);
  record.usage = 2;
  const auto result_for = [&](const std::string& name) {
    const TlsFiles files = *MakeSelfSigned(dir_ + "/other", name);
    Certify(files, authority);
    const DaneServer server{.host = "mx.a.test", .domain = "a.test", .records = {record}};
    std::string result = Handshake(TlsContext::Load(files)->get(), MakeDaneContext(server)->get());
    const auto of_file = VerifyByDane(server, files.certificate);
    EXPECT_EQ(of_file ? "verified" : of_file.error().message(), result) << "without a handshake";
    return result;
  };
  EXPECT_EQ(result_for("mx.a.test"), "verified");
  EXPECT_EQ(result_for("a.test"), "verified");
  EXPECT_EQ(result_for("mx.b.test"), "hostname mismatch");
}

TEST_F(TlsProofTest, OneOfSeveralRecordsIsEnough) {
  const TlsFiles files = *MakeSelfSigned(dir_, "mx.test");
  const TlsFiles other = *MakeSelfSigned(dir_ + "/other", "mx.test");
  const auto server = *TlsContext::Load(files);
  const auto dane = *MakeDaneContext(
      {.host = "mx.test", .domain = "", .records = {RecordOf(other.certificate), RecordOf(files.certificate)}});
  EXPECT_EQ(Handshake(server.get(), dane.get()), "verified");
}

TEST_F(TlsProofTest, RecordsThatMailCannotUseAreNone) {
  const TlsaRecord good = RecordOf(MakeSelfSigned(dir_, "mx.test")->certificate);
  const auto with = [&good](auto change) {
    TlsaRecord record = good;
    change(&record);
    return record;
  };
  const struct {
    const char* label;
    TlsaRecord record;
  } rows[] = {
      {"an authority of the web", with([](TlsaRecord* r) { r->usage = 0; })},
      {"a certificate of the web", with([](TlsaRecord* r) { r->usage = 1; })},
      {"an unknown usage", with([](TlsaRecord* r) { r->usage = 4; })},
      {"an unknown selector", with([](TlsaRecord* r) { r->selector = 2; })},
      {"an unknown digest", with([](TlsaRecord* r) { r->matching = 3; })},
      {"a digest that is cut off", with([](TlsaRecord* r) { r->data.pop_back(); })},
  };
  for (const auto& row : rows) {
    SCOPED_TRACE(row.label);
    const auto dane = MakeDaneContext({.host = "mx.test", .domain = "", .records = {row.record}});
    ASSERT_FALSE(dane.has_value());
    EXPECT_EQ(dane.error().code(), Errc::kUnsupported);
  }
  EXPECT_EQ(MakeDaneContext({.host = "", .domain = "", .records = {good}}).error().code(), Errc::kInvalid);
}

}  // namespace
}  // namespace net
