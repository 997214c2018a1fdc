// Reads and writes whole messages in memory and checks what must hold of any, for tests and fuzz targets.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include <boost/json/serialize.hpp>

#include "base/check.h"
#include "jmap/mime/body_parser.h"
#include "jmap/mime/draft_content.h"
#include "jmap/mime/summary.h"
#include "jmap/proto/request.h"
#include "mail/header/header.h"
#include "mail/wrappers/unpacked_message.h"

namespace jmap {

// The header and body properties that the arguments of Email/parse ask for. The message is read in such pieces.
inline json::object ParseWholeMessage(std::string_view message, const json::object& arguments,
                                      std::size_t piece_bytes = 1 << 16) {
  ObjectReader reader(&arguments);
  EmailShape shape = ReadBodyArguments(&reader);
  shape.properties = ParseEmailProperties(reader.Strings("properties"), DefaultProperties::kOfParse).value();
  CHECK(reader.Finish().has_value());
  mail::UnpackedMessage unpacked(mail::ScanMime(message), message.size());
  unpacked.Complete(message);
  const mail::MimePart& root = unpacked.root();
  const BodySummary summary = SummaryOf(root, unpacked.BytesOf(PreviewRangeOf(root), message));
  json::object email;
  for (const Property<EmailField>& property : shape.properties) {
    if (property.field == EmailField::kHeader) email[property.name] = HeaderValue(message, property.header);
    if (property.field == EmailField::kHeaders) email[property.name] = HeaderList(message);
    if (property.field == EmailField::kPreview) email[property.name] = summary.preview;
    if (property.field == EmailField::kHasAttachment) email[property.name] = summary.has_attachment;
  }
  BodyParser parser(&root, &shape, "B");
  while (!parser.done()) parser.Step(unpacked.BytesOf(parser.wanted(), message).substr(0, piece_bytes));
  parser.MoveInto(&email);
  CHECK(mail::IsValidUtf8(json::serialize(email)));
  return email;
}

// SMTP can carry it, and each line of its header is a field or continues one.
inline void CheckIsWellFormed(std::string_view message) {
  CHECK(message.ends_with("\r\n") && !message.contains('\0'));
  mail::LineEndNormalizer line_ends;
  CHECK(line_ends.TakeUnchanged(message));
  mail::LongLineWatch long_line;
  long_line.Add(message);
  CHECK(!long_line.found());
  mail::HeaderReader reader(message);
  while (const auto field = reader.Next()) CHECK(!field->name.empty());
}

// A blob that is not among `blobs` is empty.
inline Outcome<std::string> WriteWholeMessage(const json::object& email, std::map<std::string, std::string> blobs = {},
                                              std::size_t piece_bytes = 1 << 16) {
  ObjectReader reader(&email);
  const DraftDefaults defaults{.now = base::kEarliestNow, .message_id = "new@example.test", .boundary_token = "t0ken"};
  ASSIGN_OR_RETURN(DraftPart draft, ReadDraft(&reader, defaults));
  const auto content_of = [&](const DraftPart& part) {
    return part.blob_id.empty() ? part.value : std::string_view(blobs[part.blob_id]);
  };
  std::size_t size_bytes = 0;
  for (DraftPart* const part : ContentPartsOf(&draft)) {
    const std::string_view content = content_of(*part);
    ContentSurvey survey(*part, content.size());
    for (std::size_t at = 0; at < content.size() && survey.needs_content(); at += piece_bytes) {
      survey.Add(content.substr(at, piece_bytes));
    }
    const ContentSurvey::Choice choice = survey.Finish();
    part->encoding = choice.encoding;
    size_bytes += choice.size_bytes;
  }
  std::string message;
  for (const DraftSegment& segment : SegmentsOf(draft)) {
    message += segment.text;
    size_bytes += segment.text.size();
    if (segment.content == nullptr) continue;
    const std::string_view content = content_of(*segment.content);
    ContentEncoder encoder(segment.content->encoding, segment.content->ends_message);
    for (std::size_t at = 0; at < content.size(); at += piece_bytes)
      message += encoder.Add(content.substr(at, piece_bytes));
    message += encoder.Finish();
  }
  CHECK(message.size() == size_bytes);
  CheckIsWellFormed(message);
  return message;
}

}  // namespace jmap
