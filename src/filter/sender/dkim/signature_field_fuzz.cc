// Fuzzes the header as signatures see it: each DKIM-Signature and ARC set is read and digested, and signed again.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "filter/sender/arc/arc_chain.h"
#include "filter/sender/dkim/signature_check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace filter::sender;
  const std::string_view header(reinterpret_cast<const char*>(data), size);
  SignedMail mail;
  mail.header.Read(header);
  for (std::size_t i = 0; i < mail.header.fields().size(); ++i) {
    SignatureField field;
    const bool reads = !field.Read(SignatureKind::kDkim, mail.header.fields()[i].body).has_value();
    const SignatureCheck check = SignatureCheck::OfMessage(SignatureKind::kDkim, i, &mail);
    CHECK(check.fault().has_value() != reads);
    if (!reads) continue;
    CHECK(!field.domain.empty() && !field.selector.empty() && !field.signature.empty() && !field.names.empty());
    CHECK(field.identity.contains('@'));
    for (const std::string_view name : field.names) {
      const std::size_t count = mail.header.Count(name);
      CHECK(mail.header.Find(name).size() == count && count <= mail.header.fields().size());
    }
  }
  ArcChain chain = ArcChain::Of(&mail);
  mail.bodies.Add("body\r\n");
  mail.bodies.Finish();
  chain.JudgeBody(mail.bodies, {});
  CHECK(chain.OpenChecks().size() <= 51);
  chain.Result();
  return 0;
}
