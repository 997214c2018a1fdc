#include "filter/sender/dkim/dkim_signer.h"

#include <utility>

#include <fmt/format.h>

#include "filter/sender/dkim/signature_message.h"
#include "filter/sender/dkim/signature_tags.h"
#include "filter/sender/dkim/signature_text.h"
#include "mail/address/address.h"

namespace filter::sender {

using base::Errc;
using base::Error;
using base::Result;

DkimSigner::DkimSigner(SigningKey key, std::string domain, std::string selector)
    : key_(std::move(key)), domain_(std::move(domain)), selector_(std::move(selector)) {}

Result<DkimSigner> DkimSigner::Make(SigningKey key, std::string_view domain, std::string_view selector) {
  auto canonical = mail::CanonicalDomain(domain, {.utf8 = true, .underscores = true});
  if (!canonical.has_value()) return std::move(canonical).error().In(fmt::format("cannot sign for \"{}\"", domain));
  if (!IsPlainName(*canonical)) {
    return Error(Errc::kInvalid, fmt::format("cannot sign for \"{}\": it is no domain name", domain));
  }
  if (!IsPlainName(selector)) {
    return Error(Errc::kInvalid, fmt::format("\"{}\" is no selector: it takes letters, digits and hyphens", selector));
  }
  return DkimSigner(std::move(key), *std::move(canonical), std::string(selector));
}

std::string DkimSigner::Sign(std::string_view header, const BodyDigest& body, base::WallTime now) const {
  SignedHeader fields;
  fields.Read(header);
  SignatureText text("DKIM-Signature");
  text.Add("v", "1");
  AddSigner(*this, now, &text);
  return SignMessage(*this, SignatureKind::kDkim, &fields, body, std::move(text));
}

}  // namespace filter::sender
