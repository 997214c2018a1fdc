// Adds the links of a mail's attachments to those of its body, so that every step sees them.
#pragma once

#include <optional>

#include "async/asio.h"
#include "filter/decoder/decoders.h"
#include "filter/step.h"

namespace filter {

// All borrowed.
struct Decoding {
  decoder::Decoders* decoders = nullptr;  // Null: PDFs and images are left alone.
  const decoder::Settings* settings = nullptr;
  decoder::Lane lane = decoder::Lane::kOthers;
};

// What AddAttachedLinks() has not read.
struct UnreadFiles {
  std::optional<mail::Reason> reason{};  // `attachment_unread`.
  // A busy or missing decoder, or a lack of memory, has kept us from seeing the files in an archive or a wrapper.
  bool needs_retry = false;
};

// False: AddAttachedLinks() would find nothing.
bool HasAttachments(const Mail& mail);

// After Mail::EndReading(), and before the steps. Appends to the URLs of `mail->parsed`, and notes scripts and password
// fields there. Notes in `mail->parts` which archives have a program, or could not be listed. Waits for the decoders
// for Settings::wait at most, and half as long again if it has large pages.
async::Task<UnreadFiles> AddAttachedLinks(Mail* mail, Decoding decoding);

}  // namespace filter
