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

// False: AddAttachedLinks() would find nothing.
bool HasAttachments(const Mail& mail);

// After Mail::EndReading(), and before the steps. Appends to the URLs of `mail->parsed`, and notes scripts and password
// fields there, and programs inside archives in `mail->parts`. Waits for the decoders for Settings::wait at most, and
// half as long again if it has large pages. Returns the reason `attachment_unread` if a file may have links that were
// not seen.
async::Task<std::optional<mail::Reason>> AddAttachedLinks(Mail* mail, Decoding decoding);

}  // namespace filter
