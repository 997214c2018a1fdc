// MailMark: what a mail is known by when its client sends it again. docs/design/mail-flow.md, "Deduplication"
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace smtp {

struct MailMark {
  using Digest = std::array<std::uint8_t, 16>;

  Digest digest{};                        // Of all bytes that the client sent, and of the sender.
  std::vector<std::uint32_t> recipients;  // ChecksumOf each address, ascending: the digest does the rest.

  static std::uint32_t ChecksumOf(std::string_view address);
  // Puts `recipients` in order and removes repetitions.
  void SortRecipients();

  // docs/format/store.md "mark". Never empty.
  std::string Encode() const;
  // Nothing: not a mark.
  static std::optional<MailMark> Decode(std::string_view text);

  friend bool operator==(const MailMark&, const MailMark&) = default;
};

}  // namespace smtp
