// SignedHeader: finds the fields of a header that a signature names, and digests them (RFC 6376 §5.4.2, §3.7).
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "filter/sender/dkim/signature_canonical.h"
#include "filter/sender/dkim/signature_digest.h"
#include "mail/header/header.h"

namespace filter::sender {

// Thread: one at a time. Reusable. Takes n log n steps for n fields and names, whatever they are.
class SignedHeader {
 public:
  // Borrows `header` until the next call.
  void Read(std::string_view header);

  const std::vector<mail::HeaderField>& fields() const { return fields_; }
  std::size_t Count(std::string_view name) const;
  std::vector<std::size_t> Find(std::string_view name) const;  // Indexes into fields(), from the top.

  // Adds to `digest` the fields that `names` names: of those with the same name the last first, and nothing for a name
  // that is left over. `own` is the signature's own field, which never signs itself that way; fields().size(): none.
  void Digest(std::span<const std::string_view> names, Canonical form, std::size_t own, Sha256* digest);

 private:
  struct Row {
    std::uint32_t hash;  // Of the name in lower case.
    std::uint32_t index;
  };
  bool Precedes(const Row& row, std::uint32_t hash, std::string_view name) const;
  std::span<const Row> RowsOf(std::string_view name) const;

  std::vector<mail::HeaderField> fields_;
  std::vector<Row> rows_;             // By name, and the fields of a name from the top.
  std::vector<std::uint32_t> taken_;  // In Digest(): how many of a name, at the place of its first row.
  std::string canonical_;
};

// A signature's own field as it was signed, in canonical form: without the signature (`whole_signature`, a view into
// `raw`), and without its line end (RFC 6376 §3.7).
std::string OwnFieldText(std::string_view raw, std::string_view whole_signature, Canonical form);

}  // namespace filter::sender
