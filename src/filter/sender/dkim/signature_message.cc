#include "filter/sender/dkim/signature_message.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.h"

namespace filter::sender {
namespace {

// RFC 6376 §5.4.1. A sealed field is named once more than it is there, so that nobody can add one (§8.15). Mailing
// lists add the others on their way.
struct SignedName {
  std::string_view name;
  bool is_sealed;
};
constexpr std::array kSignedNames = std::to_array<SignedName>({
    {"From", true},
    {"Reply-To", true},
    {"Subject", true},
    {"Date", true},
    {"To", true},
    {"Cc", true},
    {"Message-ID", true},
    {"In-Reply-To", true},
    {"References", true},
    {"MIME-Version", true},
    {"Content-Type", true},
    {"Content-Transfer-Encoding", true},
    {"Content-Disposition", false},
    {"Sender", false},
    {"Resent-From", false},
    {"Resent-Sender", false},
    {"Resent-To", false},
    {"Resent-Cc", false},
    {"Resent-Date", false},
    {"Resent-Message-ID", false},
    {"List-Id", false},
    {"List-Post", false},
    {"List-Help", false},
    {"List-Subscribe", false},
    {"List-Unsubscribe", false},
    {"List-Unsubscribe-Post", false},  // RFC 8058 §4 asks for both.
    {"List-Owner", false},
    {"List-Archive", false},
    {"Auto-Submitted", false},
    {"TLS-Report-Domain", false},  // RFC 8460 §5.3 asks for both.
    {"TLS-Report-Submitter", false},
});
// Of one name. No mail has more of these, and a hostile one shall not make the signature long.
constexpr std::size_t kSameNameMax = 20;

std::vector<std::string_view> NamesToSign(SignatureKind kind, const SignedHeader& header) {
  std::vector<std::string_view> names;
  // RFC 8617 §4.1.2.
  if (kind == SignatureKind::kArcMessage) {
    names.assign(std::min(header.Count("DKIM-Signature"), kSameNameMax), "DKIM-Signature");
  }
  for (const SignedName& signed_name : kSignedNames) {
    const std::size_t count = header.Count(signed_name.name);
    names.insert(names.end(), std::min(count, kSameNameMax) + (signed_name.is_sealed ? 1 : 0), signed_name.name);
  }
  return names;
}

}  // namespace

std::string SignMessage(const DkimSigner& signer, SignatureKind kind, SignedHeader* header, const BodyDigest& body,
                        SignatureText text) {
  const std::vector<std::string_view> names = NamesToSign(kind, *header);
  text.Add("c", "relaxed/relaxed");
  text.AddNames("h", names);
  text.AddBase64("bh", {body.value.data(), body.value.size()});
  Sha256 digest;
  header->Digest(names, Canonical::kRelaxed, header->fields().size(), &digest);
  return FinishField(signer, &digest, std::move(text));
}

void AddSigner(const DkimSigner& signer, base::WallTime now, SignatureText* text) {
  text->Add("a", signer.key().type() == KeyType::kRsa ? "rsa-sha256" : "ed25519-sha256");
  text->Add("d", signer.domain());
  text->Add("s", signer.selector());
  text->Add("t", std::to_string(base::SecondsOf(now)));
}

std::string FinishField(const DkimSigner& signer, Sha256* digest, SignatureText text) {
  text.Add("b", "");
  std::string canonical;
  AppendField(Canonical::kRelaxed, text.text(), &canonical);
  digest->Update(std::string_view(canonical).substr(0, canonical.size() - 2));
  text.AppendBase64(signer.key().Sign(digest->Finish()));
  return text.text() + "\r\n";
}

}  // namespace filter::sender
