// Correspondents: whom our users have written to.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"
#include "filter/known/keyed_table.h"
#include "filter/known/name_hash.h"

namespace filter::known {

// One mail is remembered for half a year, each further one a month longer, up to two years. Where there is no room,
// who would be forgotten first gives way: so a newsletter to thousands drives out no friend.
//
// Thread: the owner's. Memory: 16 bytes for each, 4 MiB at most. Pure but for its key.
class Correspondents {
 public:
  static constexpr std::size_t kMax = 256u << 10;
  static constexpr std::string_view kKind = "correspondents";

  explicit Correspondents(const HashKey& key) : key_(key) {}
  // Errors: kCorrupt, kUnsupported.
  static base::Result<Correspondents> Read(std::string_view text);
  std::string Write(Minute now) const;

  // `account` and `address` in the form of mail::Address::CanonicalKey().
  void AddWrittenTo(std::string_view account, std::string_view address, Minute now);
  bool Knows(std::string_view account, std::string_view address, Minute now) const {
    return Until(account, address) > now;
  }
  // When it is forgotten; 0: it is not known.
  Minute Until(std::string_view account, std::string_view address) const;
  // One that was known before.
  void Restore(std::string_view account, std::string_view address, Minute until, Minute now);
  // False: it has all that were ever added and have not expired.
  bool may_lack_some() const { return bonds_.is_at_limit(); }

 private:
  struct Bond {
    Minute until = 0;
    float Worth(Minute now) const { return until > now ? static_cast<float>(until - now) : 0; }
    void Encode(base::Encoder* out) const { out->U32(until); }
    static Bond Decode(base::Decoder* in) { return {.until = in->U32()}; }
  };

  HashKey key_;
  KeyedTable<Bond> bonds_{kMax};
};

}  // namespace filter::known
