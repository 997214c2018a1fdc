#include "filter/sender/dkim/signature_body.h"

namespace filter::sender {

void SignedBody::Add(std::string_view piece) {
  canonical_.Append(piece, [this](std::string_view bytes) { digest_.Update(bytes); });
}

BodyDigest SignedBody::Finish() {
  canonical_.Finish([this](std::string_view bytes) { digest_.Update(bytes); });
  return {digest_.Finish()};
}

}  // namespace filter::sender
