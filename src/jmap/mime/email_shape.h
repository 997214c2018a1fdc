// EmailShape: which properties Email/get or Email/parse is asked for (RFC 8621 §4.2, §4.9).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jmap/mime/header_forms.h"
#include "jmap/proto/object_reader.h"

namespace jmap {

// Of each of the two lists. A header is searched once for each.
inline constexpr std::size_t kEmailPropertiesMax = 256;

// In the order of how much of the message they need.
enum class EmailField : std::uint8_t {
  kId,
  kBlobId,
  kThreadId,
  kMailboxIds,
  kKeywords,
  kSize,
  kReceivedAt,
  kSnoozed,
  kHeader,
  kHeaders,
  kHasAttachment,
  kPreview,
  kBodyStructure,
  kTextBody,
  kHtmlBody,
  kAttachments,
  kBodyValues,
};

enum class PartField : std::uint8_t {
  kPartId,
  kBlobId,
  kSize,
  kName,
  kType,
  kCharset,
  kDisposition,
  kCid,
  kLanguage,
  kLocation,
  kSubParts,
  kHeader,
  kHeaders,
};

template <class Field>
struct Property {
  std::string name;  // As the client wrote it.
  Field field;
  HeaderProperty header{};  // Of kHeader.
};

struct EmailShape {
  std::vector<Property<EmailField>> properties{};
  std::vector<Property<PartField>> part_properties{};
  bool has_text_values = false;
  bool has_html_values = false;
  bool has_all_values = false;
  std::uint64_t value_bytes_max = 0;  // 0: no limit.

  bool Has(EmailField field) const;
  bool Has(PartField field) const;
};

// Reads the arguments that the two methods share, but for "properties". Mistakes are left in the reader.
EmailShape ReadBodyArguments(ObjectReader* arguments);

enum class DefaultProperties : std::uint8_t { kOfGet, kOfParse };
// Errors: invalidArguments.
Outcome<std::vector<Property<EmailField>>> ParseEmailProperties(const std::optional<std::vector<std::string>>& names,
                                                                DefaultProperties defaults);

}  // namespace jmap
