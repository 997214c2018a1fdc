// MailParts: the parts of a mail, as far as the filter has kept them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "filter/step.h"
#include "mail/mime.h"

namespace filter {

// Of Mail::text and Mail::later_parts together. Borrows the mail.
class MailParts {
 public:
  explicit MailParts(const Mail& mail);
  MailParts(const MailParts&) = delete;
  MailParts& operator=(const MailParts&) = delete;

  // The mail itself, then its parts and theirs in the order of the text.
  const std::vector<const mail::MimePart*>& all() const { return all_; }
  // False: it may have more parts than these.
  bool is_whole() const { return is_whole_; }
  // The first bytes of a part without children, without its transfer encoding.
  std::string BeginOf(const mail::MimePart& part) const;

 private:
  std::string joined_;  // Empty where all is in Mail::text.
  std::string_view text_;
  mail::MimePart root_;
  std::vector<const mail::MimePart*> all_;
  bool is_whole_;
};

// Decoded. Empty: it has none.
std::string FileNameOf(const mail::MimePart& part);

}  // namespace filter
