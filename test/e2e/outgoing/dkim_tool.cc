// Signs and verifies mail as the node does, for tests against other programs (dkim_peers_test.py). Reads the mail from
// standard input. RECORDS is a file of key records in place of the DNS: a name, white space, the text.
//
//   dkim_tool make rsa|ed25519                     prints a private key
//   dkim_tool record KEY                           prints the text of its DNS record
//   dkim_tool sign KEY DOMAIN SELECTOR             prints the mail, signed
//   dkim_tool seal KEY DOMAIN SELECTOR RECORDS     prints the mail with a set of ARC fields, after checking its chain
//   dkim_tool verify RECORDS                       prints a line for each signature, then one for the ARC chain
#include <cstdio>
#include <fstream>
#include <iostream>
#include <iterator>
#include <string>
#include <vector>

#include "async/testing.h"
#include "base/clock.h"
#include "filter/sender/arc/arc_sealer.h"
#include "filter/sender/dkim/dkim_signer.h"
#include "filter/sender/dkim/dkim_verifier.h"
#include "mail/header/header.h"
#include "net/dns_rdata_testing.h"
#include "net/resolver_testing.h"

namespace {

using filter::sender::DkimSigner;
using filter::sender::MailSignatures;
using filter::sender::SigningKey;

[[noreturn]] void Stop(const std::string& why) {
  std::cerr << "dkim_tool: " << why << '\n';
  std::exit(2);
}

std::string ReadAll(std::istream& in) {
  return {std::istreambuf_iterator<char>(in), {}};
}

template <class T>
T Must(base::Result<T> result) {
  if (!result.has_value()) Stop(result.error().message());
  return *std::move(result);
}

SigningKey ReadKey(const std::string& path) {
  std::ifstream file(path);
  return Must(SigningKey::FromPem(ReadAll(file)));
}

struct Mail {
  explicit Mail(std::string all) : text(std::move(all)), header_bytes(mail::HeaderSize(text)) {}
  std::string_view header() const { return std::string_view(text).substr(0, header_bytes); }
  std::string_view body() const { return std::string_view(text).substr(header_bytes); }
  filter::sender::BodyDigest digest() const {
    filter::sender::SignedBody signed_body;
    signed_body.Add(body());
    return signed_body.Finish();
  }

  std::string text;
  std::size_t header_bytes;
};

MailSignatures Verify(const Mail& mail, const std::string& records) {
  net::DnsTable dns;
  std::ifstream file(records);
  if (!file) Stop("cannot read " + records);
  std::string name;
  std::string text;
  while (file >> name && std::getline(file >> std::ws, text)) dns.Add(name, net::DnsType::kTxt, net::EncodeTxt(text));
  asio::io_context context;
  net::ScriptedResolver resolver(context.get_executor(), &dns);
  filter::sender::KeyCache keys;
  filter::sender::DkimVerifier verifier(&keys);
  verifier.Header(mail.header());
  verifier.Body(mail.body());
  return async::RunTask(context, verifier.Finish(&resolver, base::SystemClock().WallNow()));
}

void Print(const MailSignatures& signatures) {
  constexpr const char* kStates[] = {"pass", "fail", "policy", "neutral", "temperror", "permerror"};
  for (const filter::sender::DkimResult& result : signatures.dkim) {
    std::cout << "dkim " << kStates[static_cast<int>(result.state)] << ' ' << result.domain << ' ' << result.selector
              << ' ' << result.identity << ' ' << result.detail << '\n';
  }
  constexpr const char* kChains[] = {"none", "pass", "fail", "temperror"};
  std::cout << "arc " << kChains[static_cast<int>(signatures.arc.state)] << ' ' << signatures.arc.detail << '\n';
}

std::string Seal(const Mail& mail, const DkimSigner& signer, const std::string& records) {
  const auto sealer = Must(filter::sender::ArcSealer::Make(signer));
  const std::string results = signer.domain() + "; spf=pass smtp.mailfrom=joe@example.org; dkim=none";
  return sealer.Seal(mail.header(), mail.digest(), {.results = results, .chain = Verify(mail, records).arc.state},
                     base::SystemClock().WallNow());
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv + 1, argv + argc);
  const std::string command = words.empty() ? "" : words[0];
  if (command == "make" && words.size() == 2) {
    const auto type = words[1] == "rsa" ? filter::sender::KeyType::kRsa : filter::sender::KeyType::kEd25519;
    std::cout << SigningKey::Make(type).ToPem();
  } else if (command == "record" && words.size() == 2) {
    std::cout << ReadKey(words[1]).RecordText() << '\n';
  } else if (command == "sign" && words.size() == 4) {
    const Mail mail(ReadAll(std::cin));
    const DkimSigner signer = Must(DkimSigner::Make(ReadKey(words[1]), words[2], words[3]));
    std::cout << signer.Sign(mail.header(), mail.digest(), base::SystemClock().WallNow()) << mail.text;
  } else if (command == "seal" && words.size() == 5) {
    const Mail mail(ReadAll(std::cin));
    std::cout << Seal(mail, Must(DkimSigner::Make(ReadKey(words[1]), words[2], words[3])), words[4]) << mail.text;
  } else if (command == "verify" && words.size() == 2) {
    Print(Verify(Mail(ReadAll(std::cin)), words[1]));
  } else {
    Stop("see the top of dkim_tool.cc for its use");
  }
}
