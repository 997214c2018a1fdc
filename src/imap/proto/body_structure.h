// ENVELOPE, BODY and BODYSTRUCTURE (RFC 3501 §7.4.2).
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "mail/header/envelope_fields.h"
#include "mail/mime/mime.h"

namespace imap {

// Writes an ENVELOPE step by step, for a caller that must not compute for long in one go. Borrows the fields.
class EnvelopeWriter {
 public:
  explicit EnvelopeWriter(const mail::EnvelopeFields* envelope) : envelope_(envelope) {}

  // Appends the next element. False: that was the last.
  bool Step(std::string& out);

 private:
  const mail::EnvelopeFields* envelope_;
  std::size_t steps_ = 0;
};

// The ENVELOPE of an enclosed message: asked for once for each message/rfc822 part.
using EnvelopeSource = std::function<std::string_view(const mail::MimePart& message)>;

// `extended`: with the extension data, as BODYSTRUCTURE has it and BODY has not.
void AppendBodyStructure(std::string& out, const mail::MimePart& part, bool extended,
                         const EnvelopeSource& envelope_of);

// The same step by step, for a caller that must not compute for long in one go. Borrows the structure.
class BodyStructureWriter {
 public:
  // `rev2`: message/global is shown as message/rfc822 is (RFC 9051 §7.5.2).
  BodyStructureWriter(const mail::MimePart* root, bool extended, EnvelopeSource envelope_of, bool rev2 = false);

  // Appends the beginning or the end of the next part. False: that was the last.
  bool Step(std::string& out);
  // The enclosed message whose ENVELOPE the next step asks for; null: it asks for none.
  const mail::MimePart* NextEnclosed() const;

 private:
  struct Open {
    const mail::MimePart* part = nullptr;
    std::size_t children_shown = 0;
  };

  bool extended_;
  bool rev2_;
  EnvelopeSource envelope_of_;
  std::vector<Open> open_;  // The innermost last.
};

}  // namespace imap
