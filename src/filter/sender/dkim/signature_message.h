// What the signatures of our own have in common: a DKIM-Signature, an ARC-Message-Signature and an ARC-Seal.
#pragma once

#include <string>

#include "base/clock.h"
#include "filter/sender/dkim/dkim_signer.h"
#include "filter/sender/dkim/signature_field.h"
#include "filter/sender/dkim/signature_header.h"
#include "filter/sender/dkim/signature_text.h"

namespace filter::sender {

// Completes `text`, which has the tags that come first, to a signature of the mail. Returns the field with its line
// end.
std::string SignMessage(const DkimSigner& signer, SignatureKind kind, SignedHeader* header, const BodyDigest& body,
                        SignatureText text);

// Adds who signs, how, and when.
void AddSigner(const DkimSigner& signer, base::WallTime now, SignatureText* text);

// Completes `text` with the signature, which covers what `digest` has, and the field itself.
std::string FinishField(const DkimSigner& signer, Sha256* digest, SignatureText text);

}  // namespace filter::sender
