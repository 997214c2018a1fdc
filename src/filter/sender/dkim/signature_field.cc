#include "filter/sender/dkim/signature_field.h"

#include <algorithm>
#include <utility>

#include "base/hex.h"
#include "filter/sender/dkim/signature_tags.h"
#include "mail/ascii.h"

namespace filter::sender {
namespace {

using State = DkimResult::State;
using MaybeFault = std::optional<SignatureFault>;

constexpr std::uint32_t kInstanceMax = 50;
constexpr std::size_t kNamesMax = 1000;  // Signers name some 30 fields.

SignatureFault Unreadable(std::string detail) {
  return {State::kNeutral, std::move(detail)};
}

MaybeFault ReadNames(SignatureKind kind, const TagList& tags, SignatureField* field);
MaybeFault ReadIdentity(const TagList& tags, SignatureField* field);
MaybeFault ReadAlgorithm(const TagList& tags, SignatureField* field);
MaybeFault ReadSignature(const TagList& tags, SignatureField* field);
MaybeFault ReadForms(const TagList& tags, SignatureField* field);
MaybeFault ReadBody(const TagList& tags, SignatureField* field);
MaybeFault ReadTimes(const TagList& tags, SignatureField* field);
MaybeFault ReadSignedFields(const TagList& tags, SignatureField* field);
bool IsInDomain(std::string_view name, std::string_view domain);

}  // namespace

MaybeFault SignatureField::Read(SignatureKind kind, std::string_view body) {
  const auto tags = TagList::Parse(body);
  if (!tags.has_value()) return Unreadable("the signature cannot be read");
  if (auto fault = ReadNames(kind, *tags, this)) return fault;
  if (kind == SignatureKind::kDkim && tags->Find("v") != "1") return Unreadable("the version is not 1");
  if (auto fault = ReadAlgorithm(*tags, this)) return fault;
  if (auto fault = ReadSignature(*tags, this)) return fault;
  if (kind == SignatureKind::kArcSeal) {
    // RFC 8617 §4.1.3: what it signs is fixed.
    if (tags->Find("h").has_value()) return Unreadable("the seal has h=, which it must not have");
    chain = tags->Find("cv").value_or("");
    return std::nullopt;
  }
  for (const auto read : {ReadForms, ReadBody, ReadTimes, ReadSignedFields}) {
    if (auto fault = read(*tags, this)) return fault;
  }
  // RFC 8617 §4.1.2.
  const auto is_seal = [](std::string_view name) { return mail::EqualsIgnoreCase(name, "arc-seal"); };
  if (kind == SignatureKind::kArcMessage && std::ranges::any_of(names, is_seal)) {
    return Unreadable("h= names ARC-Seal, which it must not");
  }
  return std::nullopt;
}

void SignatureField::ForgetViews() {
  names.clear();
  chain = {};
  whole_signature = {};
}

std::uint32_t ParseInstance(std::string_view value) {
  const std::uint64_t number = ParseTagNumber(value).value_or(0);
  return number <= kInstanceMax ? static_cast<std::uint32_t>(number) : 0;
}

namespace {

MaybeFault ReadNames(SignatureKind kind, const TagList& tags, SignatureField* field) {
  field->domain = mail::LowerAscii(tags.Find("d").value_or(""));
  field->selector = std::string(tags.Find("s").value_or(""));
  if (kind == SignatureKind::kDkim) {
    if (auto fault = ReadIdentity(tags, field)) return fault;
  } else {
    field->instance = ParseInstance(tags.Find("i").value_or(""));
    if (field->instance == 0) return Unreadable("i= is no number from 1 to 50");
  }
  if (!IsPlainName(field->domain)) return Unreadable("d= is no domain");
  if (!IsPlainName(field->selector)) return Unreadable("s= is no selector");
  return std::nullopt;
}

MaybeFault ReadIdentity(const TagList& tags, SignatureField* field) {
  // RFC 6376 §3.5: i= is DKIM-Quoted-Printable (§2.11), in which folding white space is ignored.
  std::string encoded(tags.Find("i").value_or("@" + field->domain));
  std::erase_if(encoded, mail::IsSpace);
  field->identity = base::UnescapeHex(encoded, '=');
  const std::size_t at = field->identity.rfind('@');
  if (at == std::string::npos || !IsInDomain(std::string_view(field->identity).substr(at + 1), field->domain)) {
    return Unreadable("i= is not in the domain of d=");
  }
  return std::nullopt;
}

MaybeFault ReadAlgorithm(const TagList& tags, SignatureField* field) {
  const std::string_view algorithm = tags.Find("a").value_or("");
  if (algorithm == "rsa-sha256") {
    field->key_type = KeyType::kRsa;
  } else if (algorithm == "ed25519-sha256") {
    field->key_type = KeyType::kEd25519;
  } else if (algorithm == "rsa-sha1") {
    return SignatureFault{State::kPolicy, "rsa-sha1 is no longer safe (RFC 8301)"};
  } else {
    return Unreadable("a= is no known algorithm");
  }
  return std::nullopt;
}

MaybeFault ReadSignature(const TagList& tags, SignatureField* field) {
  const TagSpec* const tag = tags.FindTag("b");
  if (tag == nullptr) return Unreadable("b= is missing");
  auto bytes = DecodeTagBase64(tag->value);
  if (!bytes.has_value() || bytes->empty()) return Unreadable("b= is not base64");
  field->signature = *std::move(bytes);
  field->whole_signature = tag->whole;
  return std::nullopt;
}

MaybeFault ReadForms(const TagList& tags, SignatureField* field) {
  const std::string_view forms = tags.Find("c").value_or("simple");
  const std::size_t slash = forms.find('/');
  const auto read = [](std::string_view name, Canonical* form) {
    *form = name == "relaxed" ? Canonical::kRelaxed : Canonical::kSimple;
    return name == "relaxed" || name == "simple";
  };
  const std::string_view of_body = slash == std::string_view::npos ? "simple" : forms.substr(slash + 1);
  if (read(forms.substr(0, slash), &field->header_form) && read(of_body, &field->body_form)) return std::nullopt;
  return Unreadable("c= is no known form");
}

MaybeFault ReadBody(const TagList& tags, SignatureField* field) {
  const auto digest = DecodeTagBase64(tags.Find("bh").value_or(""));
  if (!digest.has_value() || digest->size() != field->body_digest.size()) return Unreadable("bh= is no SHA-256 digest");
  std::ranges::copy(*digest, field->body_digest.begin());
  const auto bytes = tags.Find("l");
  if (!bytes.has_value()) return std::nullopt;
  field->body_bytes = ParseTagNumber(*bytes);
  if (!field->body_bytes.has_value()) return Unreadable("l= is no number");
  return std::nullopt;
}

MaybeFault ReadTimes(const TagList& tags, SignatureField* field) {
  const auto expires = tags.Find("x");
  if (!expires.has_value()) return std::nullopt;
  field->expires = ParseTagNumber(*expires);
  if (!field->expires.has_value()) return Unreadable("x= is no number");
  if (const auto made = tags.Find("t"); made.has_value() && *field->expires <= ParseTagNumber(*made).value_or(0)) {
    return Unreadable("x= is not after t=");
  }
  return std::nullopt;
}

MaybeFault ReadSignedFields(const TagList& tags, SignatureField* field) {
  // RFC 6376 §3.5: other ways to the key would have other names here.
  if (!HasPart(tags.Find("q").value_or("dns/txt"), ':', "dns/txt")) return Unreadable("q= does not lead to the DNS");
  field->names = SplitTagValue(tags.Find("h").value_or(""), ':');
  if (field->names.size() > kNamesMax) return Unreadable("h= names too many fields");
  const auto is_from = [](std::string_view name) { return mail::EqualsIgnoreCase(name, "from"); };
  if (std::ranges::none_of(field->names, is_from)) return Unreadable("h= does not name From");
  return std::nullopt;
}

bool IsInDomain(std::string_view name, std::string_view domain) {
  if (name.size() < domain.size()) return false;
  const std::size_t above = name.size() - domain.size();
  return mail::EqualsIgnoreCase(name.substr(above), domain) && (above == 0 || name[above - 1] == '.');
}

}  // namespace
}  // namespace filter::sender
