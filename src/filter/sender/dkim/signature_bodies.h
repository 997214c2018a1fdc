// SignedBodies: the digests of one body that several signatures ask for, in one pass over it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "filter/sender/dkim/signature_canonical.h"
#include "filter/sender/dkim/signature_digest.h"

namespace filter::sender {

// Thread: one at a time. Reusable: digests are kept for the next mail. What nobody asked for costs nothing.
class SignedBodies {
 public:
  // Makes ready for another body.
  void Begin();
  // Before the first byte: asks for the digest of the canonical body, or of its first `bytes_max` (l=). Gives the
  // number by which to ask for it; signatures that want the same share it.
  std::size_t Want(Canonical form, std::optional<std::uint64_t> bytes_max);
  void Add(std::string_view piece);
  void Finish();

  // After Finish():
  const Sha256Value& value(std::size_t wanted) const { return wanted_[wanted].value; }
  // Of the whole body in canonical form.
  std::uint64_t bytes(Canonical form) const { return bytes_[Slot(form)]; }

 private:
  struct Wanted {
    Canonical form = Canonical::kSimple;
    std::optional<std::uint64_t> bytes_max;
    Sha256 digest;
    Sha256Value value{};
  };
  static std::size_t Slot(Canonical form) { return form == Canonical::kSimple ? 0 : 1; }
  void Take(Canonical form, std::string_view bytes);

  std::vector<Wanted> wanted_;  // The first `count_` are of this body.
  std::size_t count_ = 0;
  bool is_wanted_[2] = {false, false};
  std::uint64_t bytes_[2] = {0, 0};
  SimpleBody simple_;
  RelaxedBody relaxed_;
};

}  // namespace filter::sender
