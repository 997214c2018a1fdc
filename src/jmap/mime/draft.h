// A draft: the MIME entities that an Email object for creation describes (RFC 8621 §4.6). Pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "jmap/proto/object_reader.h"

namespace jmap {

inline constexpr std::size_t kDraftPartsMax = 1000;
inline constexpr std::size_t kDraftDepthMax = 16;
inline constexpr std::size_t kDraftHeaderBytesMax = 512u << 10;  // Of the fields of all parts together.

enum class ContentKind : std::uint8_t {
  kText,     // Its line ends become CRLF.
  kMessage,  // The same, but it is encoded only if SMTP cannot carry it otherwise (RFC 2046 §5.2.1).
  kBytes,    // It is kept exactly.
};

enum class ContentEncoding : std::uint8_t { k7Bit, k8Bit, kQuotedPrintable, kBase64 };

struct DraftPart {
  std::string fields{};  // All but Content-Transfer-Encoding. The root also has those of the message.

  // Of a multipart.
  std::string boundary{};
  std::vector<DraftPart> parts{};

  // Of any other part.
  ContentKind kind = ContentKind::kText;
  std::string blob_id{};     // Empty: the content is `value`.
  std::string_view value{};  // Borrowed from the Email object.
  bool ends_message = false;
  ContentEncoding encoding = ContentEncoding::k7Bit;  // To be set from a ContentSurvey.
};

struct DraftDefaults {
  base::WallTime now;
  std::string message_id;  // Without angle brackets.
  // Letters and digits that the client cannot foresee, so that no content has a boundary that is made of them.
  std::string boundary_token;
};

// Reads the header and body properties, and finishes the reader. Errors: invalidProperties, which names a property
// within a part by its path, such as "attachments/0/blobId"; tooLarge.
Outcome<DraftPart> ReadDraft(ObjectReader* email, const DraftDefaults& defaults);

}  // namespace jmap
