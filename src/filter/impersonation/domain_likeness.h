// Whether a domain resembles another one, of which only keyed hashes are kept. Pure.
// docs/design/impersonation.md, "Look-alike domains"
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "filter/known/name_hash.h"

namespace filter {

// From the least to the most deceptive. The examples resemble brightmetal.com.
enum class Likeness : std::uint8_t {
  kNone,
  kSibling,       // brightmetal.de, as a firm has it for another country.
  kOtherSuffix,   // brightmetal.info
  kAddedWord,     // brightmetal-north.com
  kBusinessWord,  // brightmetalgroup.com, brightmetal-billing.com
  kInFront,       // brightmetal.com.mailhub.net, as mailing services also have it for their customers.
  kTypo,          // brightmettal.com, bright-metal.com, brightmetal.co
  kConfusable,    // brightrnetal.com, or with a Cyrillic letter.
};

// The hashes of a registrable domain. Its label is the part before the suffix. docs/format/known.md
struct DomainPrint {
  std::uint32_t domain = 0;
  std::uint32_t suffix = 0;
  std::uint32_t label = 0;
  std::uint32_t letters = 0;   // Of the label in plain letters, without hyphens.
  std::uint32_t skeleton = 0;  // The same, with "m" for "rn" and so on.
  std::uint32_t core = 0;      // The same, without words such as "group".
  // Of the halves of `letters`, with its size. A typo leaves one of them as it is.
  std::uint16_t head = 0;
  std::uint16_t tail = 0;

  friend bool operator==(const DomainPrint&, const DomainPrint&) = default;
  friend auto Fields(base::Of<DomainPrint> auto& v) {
    return std::tie(v.domain, v.suffix, v.label, v.letters, v.skeleton, v.core, v.head, v.tail);
  }
};

// The texts that the hashes are made of.
struct DomainName {
  DomainName() = default;
  // `registrable` is in lower case and ASCII.
  explicit DomainName(std::string registrable);

  DomainPrint Print(const known::HashKey& key) const;

  std::string domain;
  std::string label;
  std::string suffix;
  std::string letters;
  std::string skeleton;
  std::string core;
  std::vector<std::string> pieces;  // What stands before and after each hyphen.
};

// Compares one domain with any number of prints of one key, each in a few nanoseconds. Borrows the name.
class DomainProbe {
 public:
  // `host` is the name's domain, or a host in it.
  DomainProbe(const DomainName* name, const known::HashKey& key, std::string_view host = {});

  // kNone also for the same domain.
  Likeness LikenessTo(const DomainPrint& known);
  const DomainPrint& print() const { return print_; }

 private:
  Likeness LikenessOfSuffix(const DomainPrint& known) const;
  bool IsTypoOf(const DomainPrint& known);

  const DomainName* name_;
  known::HashKey key_;
  DomainPrint print_;
  std::vector<std::uint32_t> pieces_;
  std::vector<std::uint32_t> fronts_;  // Keys of the domains that the host spells before its own.
  std::vector<std::uint16_t> heads_;   // Keys of the labels that the host may be a typo of.
  std::vector<std::uint16_t> tails_;
  std::vector<std::uint32_t> corrections_;  // All those labels, sorted. Made when a half first matches.
};

// The hash of any text in a print or beside one. Never 0.
std::uint32_t ShortHash(const known::HashKey& key, std::string_view text);

}  // namespace filter
