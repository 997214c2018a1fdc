// What it costs to check and to make signatures of mail, beside the cryptography alone that is in them.
// `make bench-dkim` runs it; it writes bench-results/dkim.jsonl.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <functional>
#include <string>

#include <openssl/evp.h>

#include "async/testing.h"
#include "base/check.h"
#include "filter/sender/dkim/dkim_signer.h"
#include "filter/sender/dkim/dkim_verifier.h"
#include "mail/header/header.h"
#include "net/dns_rdata_testing.h"
#include "net/resolver.h"

namespace {

using namespace filter::sender;

constexpr base::WallTime kNow{std::chrono::seconds(1'800'000'000)};

void Print(const std::string& name, const std::string& metric, double micros) {
  std::printf("  %-28s %-28s %8.2f us\n", name.c_str(), metric.c_str(), micros);
  std::ofstream("bench-results/dkim.jsonl", std::ios::app)
      << R"({"bench": "dkim", "case": ")" << name << R"(", "metric": ")" << metric << R"(", "value": )" << micros
      << R"(, "unit": "us", "peer": null, "peer_value": null, "ratio": null, "bar": null, "holds": null, "runs": 9, )"
      << R"("machine": ""})" << '\n';
}

// Of one call: the best of nine rounds of some 10 ms, since others use the machine too.
double Micros(const std::function<void()>& call) {
  using Clock = std::chrono::steady_clock;
  double best = 1e9;
  for (int round = 0; round < 9; ++round) {
    const Clock::time_point start = Clock::now();
    int calls = 0;
    for (; Clock::now() - start < std::chrono::milliseconds(10); ++calls) call();
    best = std::min(best, std::chrono::duration<double, std::micro>(Clock::now() - start).count() / calls);
  }
  return best;
}

// Has one answer, at once.
class ReadyResolver final : public net::Resolver {
 public:
  explicit ReadyResolver(std::string text) : rdata_(net::EncodeTxt(text)) {}
  async::Task<base::Result<net::DnsAnswer>> LookUp(std::string, net::DnsType) override {
    co_return net::DnsAnswer{.kind = net::DnsAnswer::Kind::kRecords, .records = {rdata_}};
  }

 private:
  std::string rdata_;
};

std::string MailOf4KiB() {
  std::string mail =
      "Received: from client.example.org (client.example.org [192.0.2.1])\r\n\tby mx.example.org with ESMTPS id 1;\r\n"
      "\tFri, 11 Jul 2003 21:01:54 -0700\r\nFrom: Joe <joe@example.org>\r\nTo: Sue <sue@example.net>\r\n"
      "Subject: a mail of common size\r\nDate: Fri, 11 Jul 2003 21:00:37 -0700\r\nMessage-ID: <1@example.org>\r\n"
      "MIME-Version: 1.0\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: 8bit\r\n\r\n";
  while (mail.size() < 4096) mail += "A line of text, as people write them to each other in a mail.\r\n";
  return mail;
}

void MeasureKey(const std::string& name, KeyType type) {
  const SigningKey key = SigningKey::Make(type);
  const DkimSigner signer = *DkimSigner::Make(key, "example.org", "mail");
  const std::string plain = MailOf4KiB();
  const std::size_t header_bytes = mail::HeaderSize(plain);
  SignedBody body;
  const auto sign = [&] {
    body.Add(std::string_view(plain).substr(header_bytes));
    return signer.Sign(std::string_view(plain).substr(0, header_bytes), body.Finish(), kNow);
  };
  const std::string mail = sign() + plain;
  const std::string_view header = std::string_view(mail).substr(0, mail::HeaderSize(mail));

  // The cryptography alone: the digest of as many bytes, and one signature.
  KeyCache keys;
  VerifyingKey& verifying = (*keys.Find(key.RecordText()))->key;
  Sha256 digest;
  const Sha256Value some{};
  const std::string signature = key.Sign(some);
  Print(name, "crypto alone", Micros([&] {
          digest.Update(mail);
          digest.Finish();
          CHECK(verifying.Verify(some, signature));
        }));

  asio::io_context context;
  ReadyResolver resolver(key.RecordText());
  DkimVerifier verifier(&keys);
  const auto verify = [&](std::string_view of_header) {
    verifier.Header(of_header);
    verifier.Body(std::string_view(mail).substr(header.size()));
    return async::RunTask(context, verifier.Finish(&resolver, kNow));
  };
  Print(name, "verify", Micros([&] { CHECK(verify(header).dkim.at(0).state == DkimResult::State::kPass); }));
  KeyCache one_key(1);
  verifier = DkimVerifier(&one_key);
  Print(name, "verify, key not kept", Micros([&] {
          CHECK(!one_key.Find("").has_value());
          CHECK(verify(header).dkim.at(0).state == DkimResult::State::kPass);
        }));
  Print(name, "mail without a signature",
        Micros([&] { CHECK(verify(std::string_view(plain).substr(0, header_bytes)).dkim.empty()); }));
  Print(name, "sign", Micros([&] { CHECK(!sign().empty()); }));
}

}  // namespace

int main() {
  std::filesystem::create_directories("bench-results");
  std::puts("a mail of 4 KiB, one signature:");
  MeasureKey("rsa-2048", KeyType::kRsa);
  MeasureKey("ed25519", KeyType::kEd25519);
}
