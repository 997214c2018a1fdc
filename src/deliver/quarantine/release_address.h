// Release addresses: each held mail has one for each user that it is for. A mail to it lets the held one through, for
// that user alone.
//
//   held-80000001-2a-0-k7y3bqf2m5xw4tza6hd2nrcvje@example.test
//
// It names the mail and the recipient, and proves that we have made it. Nothing is stored. Pure functions of hostile
// bytes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "queue/mail_queue.h"

namespace deliver::held {

// The local part of a release address. Fits into the 64 bytes that each server takes (RFC 5321 §4.5.3.1.1).
struct ReleaseName {
  queue::QueueId mail;
  std::uint32_t recipient = 0;  // Its place in the mail's envelope.
  std::string proof;

  std::string ToString() const;
  // Nothing: it is a name like others. In any case, since some servers change it.
  static std::optional<ReleaseName> Parse(std::string_view local);
  friend bool operator==(const ReleaseName&, const ReleaseName&) = default;
};

// A keyed checksum (HMAC-SHA-256, 130 bits of it) over the place and the id of a mail and the address that it is for:
// of a volume that was put back from a copy, another mail may have the same place.
std::string ProofOf(std::string_view key, const ReleaseName& name, std::string_view mail_id, std::string_view account);
// Takes as long wherever they differ.
bool IsSameProof(std::string_view a, std::string_view b);

}  // namespace deliver::held
