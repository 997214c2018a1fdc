// For tests of signatures: a DNS with keys, mails, and a verifier that is fed them in pieces.
#pragma once

#include <algorithm>
#include <chrono>
#include <functional>
#include <string>
#include <string_view>

#include "async/testing.h"
#include "base/clock.h"
#include "filter/sender/dkim/dkim_signer.h"
#include "filter/sender/dkim/dkim_verifier.h"
#include "mail/header/header.h"
#include "net/dns_rdata_testing.h"
#include "net/resolver_testing.h"

namespace filter::sender {

inline constexpr base::WallTime kTestNow{std::chrono::seconds(1'800'000'000)};

// Literals have "\n".
inline std::string WithCrlf(std::string_view text) {
  std::string mail;
  for (const char c : text) mail += c == '\n' ? "\r\n" : std::string(1, c);
  return mail;
}

class SignatureRig {
 public:
  net::DnsTable dns;
  DkimLimits limits;
  base::WallTime now = kTestNow;
  std::size_t piece_bytes = 7;
  std::chrono::milliseconds dns_deadline{5'000};

  void AddRecord(std::string_view selector, std::string_view domain, std::string_view text) {
    dns.Add(KeyRecordName(selector, domain), net::DnsType::kTxt, net::EncodeTxt(text));
  }
  // Publishes the key too.
  DkimSigner Signer(const SigningKey& key, std::string_view domain, std::string_view selector) {
    AddRecord(selector, domain, key.RecordText());
    return *DkimSigner::Make(key, domain, selector);
  }

  MailSignatures Verify(std::string_view mail) {
    net::ScriptedResolver resolver(context_.get_executor(), &dns, dns_deadline);
    DkimVerifier verifier(&keys_, limits);
    const std::size_t header_bytes = mail::HeaderSize(mail);
    verifier.Header(mail.substr(0, header_bytes));
    for (std::size_t at = header_bytes; at < mail.size(); at += piece_bytes) {
      verifier.Body(mail.substr(at, piece_bytes));
    }
    MailSignatures signatures = async::RunTask(context_, verifier.Finish(&resolver, now));
    questions = resolver.asked().size();
    return signatures;
  }
  std::size_t questions = 0;  // Of the last Verify().

 private:
  asio::io_context context_;
  KeyCache keys_;
};

inline BodyDigest DigestOfBody(std::string_view mail) {
  SignedBody body;
  body.Add(mail.substr(mail::HeaderSize(mail)));
  return body.Finish();
}

inline std::string Signed(const DkimSigner& signer, std::string_view mail) {
  return signer.Sign(mail.substr(0, mail::HeaderSize(mail)), DigestOfBody(mail), kTestNow) + std::string(mail);
}

// Both take long to find: one of each a test program.
inline const SigningKey& TestRsaKey() {
  static const SigningKey key = SigningKey::Make(KeyType::kRsa);
  return key;
}
inline const SigningKey& TestEd25519Key() {
  static const SigningKey key = SigningKey::Make(KeyType::kEd25519);
  return key;
}

}  // namespace filter::sender
