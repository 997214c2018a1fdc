// MailReader: makes the MailText of a message of any size, while its bytes come.
#pragma once

#include <memory>
#include <string_view>

#include "filter/learn/text/mail_text.h"
#include "mail/mime/part_stream.h"

namespace filter::learn {

// The result is the same however the message is cut. The time of a call is linear in its bytes. Memory: about 100 KiB
// for ordinary mail, and 5 MiB at most.
class MailReader {
 public:
  explicit MailReader(const ReadLimits& limits);
  MailReader() : MailReader(ReadLimits()) {}
  ~MailReader();
  MailReader(MailReader&&) noexcept;
  MailReader& operator=(MailReader&&) noexcept;

  // `parts` hears of all parts too, so that none is decoded twice. It is the same in each call, and may be null.
  void Add(std::string_view bytes, mail::PartVisitor* parts = nullptr);
  // Once. `header` is how the message began; the result has views into it.
  MailText Finish(std::string_view header, mail::PartVisitor* parts = nullptr);
  // False: a limit was reached, so a mail client may find other parts. Valid after Finish().
  bool has_found_all_parts() const { return has_found_all_parts_; }

 private:
  class Parts;
  std::unique_ptr<Parts> parts_;
  bool has_found_all_parts_ = true;
};

}  // namespace filter::learn
