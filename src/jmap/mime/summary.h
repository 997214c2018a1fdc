// What a list of Emails shows of a message's body: preview and hasAttachment (RFC 8621 §4.1.4). Pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "mail/mime/mime.h"

namespace jmap {

struct BodySummary {
  std::string preview{};
  bool has_attachment = false;
  friend bool operator==(const BodySummary&, const BodySummary&) = default;
};

// The bytes of the message that the preview is made of.
mail::Range PreviewRangeOf(const mail::MimePart& root);
BodySummary SummaryOf(const mail::MimePart& root, std::string_view preview_bytes);

// The same from the start of a message, if the rest cannot change it: a large message usually has its text first, and
// is large because of the attachment that follows.
std::optional<BodySummary> SummaryOfStart(std::string_view start);

}  // namespace jmap
