#include "net/tls_file.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "net/self_signed.h"

namespace net {
namespace {

using testing::HasSubstr;

template <class T>
using Freed = std::unique_ptr<T, void (*)(T*)>;

class TlsFileTest : public testing::Test {
 protected:
  TlsFileTest() {
    char name[] = "/tmp/posthorn-tls-file-XXXXXX";
    dir_ = ::mkdtemp(name);
    std::filesystem::create_directory(dir_ + "/other");
    pair_ = *MakeSelfSigned(dir_, "mx.example.test");
  }
  ~TlsFileTest() override { std::filesystem::remove_all(dir_); }

  static std::string Read(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(file), {}};
  }
  std::string Write(const std::string& name, std::string_view bytes) const {
    std::ofstream(dir_ + "/" + name, std::ios::binary) << bytes;
    return dir_ + "/" + name;
  }
  // What `write` makes of the pair.
  template <class Writer>
  std::string Made(const std::string& name, Writer write) const {
    const std::string certificate = Read(pair_.certificate);
    const std::string key = Read(pair_.key);
    const auto read = [](const std::string& text, auto* from_pem) {
      const std::unique_ptr<BIO, int (*)(BIO*)> bio(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())),
                                                    BIO_free);
      return from_pem(bio.get(), nullptr, nullptr, nullptr);
    };
    const Freed<X509> x509(read(certificate, PEM_read_bio_X509), X509_free);
    const Freed<EVP_PKEY> pkey(read(key, PEM_read_bio_PrivateKey), EVP_PKEY_free);
    const std::string path = dir_ + "/" + name;
    const std::unique_ptr<BIO, int (*)(BIO*)> out(BIO_new_file(path.c_str(), "w"), BIO_free);
    EXPECT_EQ(write(out.get(), x509.get(), pkey.get()), 1) << name;
    return path;
  }

  std::string CertificateError(const std::string& path) const {
    return ErrorOf({.certificate = path, .key = pair_.key});
  }
  std::string KeyError(const std::string& path) const {
    return ErrorOf({.certificate = pair_.certificate, .key = path});
  }
  static std::string ErrorOf(const TlsFiles& files) {
    const auto loaded = TlsContext::Load(files);
    return loaded ? "loaded" : loaded.error().message();
  }

  std::string dir_;
  TlsFiles pair_;
};

TEST_F(TlsFileTest, OfWindowsAndAuthoritiesGetTheCommandThatMendsThem) {
  const std::string der = Made("leaf.cer", [](BIO* out, X509* one, EVP_PKEY*) { return i2d_X509_bio(out, one); });
  EXPECT_EQ(CertificateError(der),
            der + " is in DER: `openssl x509 -inform DER -in " + der + " -out certificate.pem` writes it as PEM");
  const std::string der_key =
      Made("key.der", [](BIO* out, X509*, EVP_PKEY* key) { return i2d_PrivateKey_bio(out, key); });
  EXPECT_THAT(KeyError(der_key), HasSubstr("`openssl pkey -inform DER -in " + der_key + " -out key.pem`"));
  const std::string pfx = Made("my pair.pfx", [](BIO* out, X509* one, EVP_PKEY* key) {
    const Freed<PKCS12> pair(PKCS12_create("secret", "mx", key, one, nullptr, 0, 0, 0, 0, 0), PKCS12_free);
    return i2d_PKCS12_bio(out, pair.get());
  });
  EXPECT_THAT(CertificateError(pfx), HasSubstr("`openssl pkcs12 -in '" + pfx + "' -nokeys -out certificate.pem`"));
  EXPECT_THAT(KeyError(pfx), HasSubstr("`openssl pkcs12 -in '" + pfx + "' -nocerts -nodes -out key.pem`"));
  const std::string locked = Made("locked.pem", [](BIO* out, X509*, EVP_PKEY* key) {
    char password[] = "secret";
    return PEM_write_bio_PKCS8PrivateKey(out, key, EVP_aes_128_cbc(), password, 6, nullptr, nullptr);
  });
  EXPECT_THAT(KeyError(locked), HasSubstr("locked with a password: `openssl pkey -in " + locked + " -out key.pem`"));
}

TEST_F(TlsFileTest, WithOddTextGetTheCommandThatMendsThem) {
  const std::string pem = Read(pair_.certificate);
  std::string wide = "\xff\xfe";
  for (const char c : pem) wide.append(1, c).push_back('\0');
  EXPECT_THAT(CertificateError(Write("marked.pem", wide)), HasSubstr("`iconv -f UTF-16 -t UTF-8 "));
  EXPECT_THAT(CertificateError(Write("wide.pem", wide.substr(2))), HasSubstr("`iconv -f UTF-16LE -t UTF-8 "));
  std::string windows;
  std::string indented;
  std::string mac = pem;
  std::ranges::replace(mac, '\n', '\r');
  for (std::size_t at = 0, end = 0; at < pem.size(); at = end + 1) {
    end = pem.find('\n', at);
    windows += pem.substr(at, end - at) + "\r\n";
    indented += "  " + pem.substr(at, end - at) + "\n";
  }
  EXPECT_EQ(CertificateError(Write("windows.pem", windows)), "loaded");
  EXPECT_THAT(CertificateError(Write("indented.pem", indented)), HasSubstr("lines that are indented"));
  EXPECT_THAT(CertificateError(Write("mac.pem", mac)), HasSubstr("ended by CR alone: `tr '\\r' '\\n' < "));
}

TEST_F(TlsFileTest, OfOtherKindsAreTold) {
  EXPECT_THAT(ErrorOf({.certificate = pair_.key, .key = pair_.certificate}), HasSubstr("are the two files swapped?"));
  EXPECT_THAT(KeyError(pair_.certificate), HasSubstr("has a certificate and no private key"));
  EXPECT_THAT(CertificateError(Write("request.pem", "-----BEGIN CERTIFICATE REQUEST-----\n")),
              HasSubstr("is a request for a certificate"));
  EXPECT_THAT(KeyError(Write("ssh", "-----BEGIN OPENSSH PRIVATE KEY-----\n")), HasSubstr("is a key of SSH"));
}

TEST_F(TlsFileTest, InTheWrongOrderGetTheCommandThatMendsThem) {
  const TlsFiles authority = *MakeSelfSigned(dir_ + "/other", "ca.example.test");
  const std::string chain = Write("chain.pem", Read(authority.certificate) + Read(pair_.certificate));
  EXPECT_THAT(CertificateError(chain), HasSubstr("the server's own, now number 2, comes first: `(awk "));
  const std::string others = Write("others.pem", Read(authority.certificate));
  EXPECT_THAT(CertificateError(others), HasSubstr("does not belong to the certificate"));
}

TEST_F(TlsFileTest, ThatAreNoneAreRefusedAtOnce) {
  const std::string pipe = dir_ + "/pipe";
  ASSERT_EQ(::mkfifo(pipe.c_str(), 0600), 0);
  EXPECT_EQ(CertificateError(pipe), "the certificate " + pipe + " is a pipe or device: name a file");
  EXPECT_EQ(KeyError(pipe), "the private key " + pipe + " is a pipe or device: name a file");
  EXPECT_EQ(KeyError("/dev/zero"), "the private key /dev/zero is a pipe or device: name a file");
  EXPECT_EQ(CertificateError(dir_), "the certificate " + dir_ + " is a folder: name the file in it");
  EXPECT_EQ(CertificateError(Write("empty.pem", "")),
            "the certificate " + dir_ + "/empty.pem is empty: write it again");
  EXPECT_THAT(TlsContext::ForVerifyingClient("mx.example.test", pipe).error().message(), HasSubstr("is a pipe"));
}

}  // namespace
}  // namespace net
