// What a FETCH asks for (RFC 3501 §6.4.5).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "mail/mime/section.h"

namespace imap {

enum class FetchField {
  kBody,
  kBodyStructure,
  kEnvelope,
  kFlags,
  kInternalDate,
  kRfc822Size,
  kUid,
  kModseq,
  kPreview,
  kEmailId,
  kThreadId,
};

// BODY[...], BODY.PEEK[...], the three old names that mean the same, and BINARY[...] (RFC 3516).
struct FetchSection {
  struct Partial {
    std::uint32_t offset = 0;
    std::uint32_t size = 0;  // Not 0.
  };

  // The last two have a section that is only a path.
  enum class Form : std::uint8_t { kAsStored, kDecoded, kDecodedSize };

  mail::Section section{};
  bool peek = false;  // Does not set \Seen.
  std::optional<Partial> partial{};
  std::string label{};  // The item's name in the response when it is not made of the rest: "RFC822.HEADER".
  Form form = Form::kAsStored;
};

using FetchItem = std::variant<FetchField, FetchSection>;

// "BODY[1.HEADER.FIELDS (To From)]<0>", as the response names the section; the origin octet only for a partial.
std::string SectionLabel(const FetchSection& item);

}  // namespace imap
