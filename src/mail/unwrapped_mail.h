// Mails from files, as they were before an editor, a shell or a copy saved them in another form: in UTF-16 or UTF-32,
// as programs of Windows save "Unicode", behind the mark of UTF-8, or with CR CR LF, where CRLF was written as text.
// Pure functions of hostile bytes, linear in their input.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "mail/text/charset.h"

namespace mail {

// Gives the mail piece by piece, however the file is cut.
class MailUnwrapper {
 public:
  // How much of a file tells its form: a line of mail is no longer.
  static constexpr std::size_t kBeginningBytes = 1024;
  // By the first kBeginningBytes of a file, or all of a shorter one. Null: the file is as mail is.
  static std::unique_ptr<MailUnwrapper> For(std::string_view beginning);

  std::string Add(std::string_view bytes);
  // What was held back at the end. Once.
  std::string Finish();

 private:
  MailUnwrapper() = default;
  std::string Plain(std::string_view text);

  std::optional<Utf8Converter> to_utf8_;  // Nothing: one byte a character, of whatever charset.
  std::string mark_;                      // What the text has begun with, as long as that may be its mark.
  bool is_behind_mark_ = false;
  std::size_t returns_ = 0;  // CRs that a LF may follow.
};

// The same for a whole file.
std::string UnwrappedMail(std::string bytes);

}  // namespace mail
