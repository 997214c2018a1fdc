#include "filter/sender/keys/key_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/base64.h"
#include "filter/sender/dkim/signature_testing.h"

namespace filter::sender {
namespace {

// RFC 8463, appendix A.
constexpr std::string_view kRfcSeed = "nWGxne/9WmC6hEr0kuwsxERJxWl7MmkZcDusAxyuf2A=";
constexpr std::string_view kRfcPublicKey = "11qYAYKxCrfVS/7TyWQHOg7hcvPapiMlrwIaaPcHURo=";

// The key's DNS record, or the error.
std::string RecordOfKeyFile(std::string bytes) {
  const auto key = ParseKeyFile(std::move(bytes));
  return key ? key->RecordText() : key.error().message();
}

std::string WithLineEnds(std::string_view text, std::string_view line_end) {
  std::string changed;
  for (const char c : text) changed += c == '\n' ? std::string(line_end) : std::string(1, c);
  return changed;
}

std::string Base64OfPem(std::string_view pem) {
  const std::size_t begin = pem.find('\n');
  return WithLineEnds(pem.substr(begin, pem.find("-----END") - begin), "");
}

TEST(ParseKeyFile, ReadsTheSameKeyFromEachFormat) {
  for (const SigningKey& key : {TestRsaKey(), TestEd25519Key()}) {
    const std::string pem = key.ToPem();
    std::string utf16 = "\xff\xfe";
    for (const char c : WithLineEnds(pem, "\r\n")) utf16 += {c, '\0'};
    const std::pair<const char*, std::string> files[] = {{"PEM", pem},
                                                         {"CR line ends", WithLineEnds(pem, "\r")},
                                                         {"one line", WithLineEnds(pem, " ")},
                                                         {"indented", WithLineEnds(pem, "\n\t ")},
                                                         {"after other text", "made: 1\n" + pem},
                                                         {"UTF-16", utf16},
                                                         {"base64", Base64OfPem(pem)},
                                                         {"DER", base::DecodeBase64(Base64OfPem(pem)).value()}};
    for (const auto& [label, file] : files) EXPECT_EQ(RecordOfKeyFile(file), key.RecordText()) << label;
  }
}

TEST(ParseKeyFile, ReadsRawEd25519Keys) {
  const std::string record = "v=DKIM1; k=ed25519; p=" + std::string(kRfcPublicKey);
  const std::string seed = base::DecodeBase64(kRfcSeed).value();
  EXPECT_EQ(RecordOfKeyFile(std::string(kRfcSeed) + "\n"), record);
  EXPECT_EQ(RecordOfKeyFile(base::EncodeBase64(seed + base::DecodeBase64(kRfcPublicKey).value())), record);
  EXPECT_THAT(RecordOfKeyFile(base::EncodeBase64(seed + seed)), testing::HasSubstr("parts do not match"));
}

TEST(ParseKeyFile, SaysWhatAFileIsInstead) {
  const std::pair<std::string, const char*> rows[] = {
      {"-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n", "openssl pkey"},
      {"-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n", "openssl pkey"},
      {"-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----\n", "a public key"},
      {"mail._domainkey IN TXT ( \"v=DKIM1; k=rsa; p=AAAA\" )", "a public key"},
      {"no key!", "PEM, DER or base64"},
      {"", "no private key"}};
  for (const auto& [file, error] : rows) EXPECT_THAT(RecordOfKeyFile(file), testing::HasSubstr(error)) << file;
}

TEST(ParseKeyFile, NeverReadsAnotherKeyFromATruncatedPemFile) {
  const SigningKey key = TestEd25519Key();
  const std::string pem = key.ToPem();
  for (std::size_t size = 0; size < pem.size(); ++size) {
    const auto read = ParseKeyFile(pem.substr(0, size));
    EXPECT_TRUE(!read || read->RecordText() == key.RecordText()) << size;
  }
}

}  // namespace
}  // namespace filter::sender
