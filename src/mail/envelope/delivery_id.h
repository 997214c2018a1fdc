// DeliveryId: what makes a delivery into a mailbox idempotent.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <string>

#include "base/bytes.h"

namespace mail {

// Form kQueued names the queue entry and recipient it comes from. Mail that does not go through the queue has none: it
// is delivered by the one entry that accepts it. Form kDirect is a digest that one mailbox remembers for two days.
// Some copies for legal holds have it, and so had the direct deliveries of older programs.
struct DeliveryId {
  enum class Form : std::uint8_t { kNone = 0, kQueued = 1, kDirect = 2 };

  Form form = Form::kDirect;
  std::array<std::uint8_t, 16>
      bytes{};  // kQueued: partition u32, recipient u32, index u64. kDirect: 128 bits of digest or random. kNone: 0.

  static DeliveryId None() {
    DeliveryId id;
    id.form = Form::kNone;
    return id;
  }
  static DeliveryId Queued(std::uint32_t partition, std::uint64_t index, std::uint32_t recipient) {
    DeliveryId id;
    id.form = Form::kQueued;
    base::StoreLe(id.bytes.data(), partition);
    base::StoreLe(id.bytes.data() + 4, recipient);
    base::StoreLe(id.bytes.data() + 8, index);
    return id;
  }

  void EncodeTo(base::Encoder& out) const {
    out.U8(static_cast<std::uint8_t>(form));
    if (form == Form::kNone) return;
    for (const std::uint8_t byte : bytes) out.U8(byte);
  }
  // An unknown form decodes as it is; the caller checks decoder.ok().
  static DeliveryId DecodeFrom(base::Decoder& in) {
    DeliveryId id;
    id.form = static_cast<Form>(in.U8());
    if (id.form == Form::kNone) return id;
    for (std::uint8_t& byte : id.bytes) byte = in.U8();
    return id;
  }
  friend auto operator<=>(const DeliveryId&, const DeliveryId&) = default;
};

}  // namespace mail
