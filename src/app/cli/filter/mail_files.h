// Files of mail that a command is given: one mail or an mbox, compressed or not.
#pragma once

#include <cstdint>
#include <deque>
#include <istream>
#include <optional>
#include <string>
#include <utility>

#include "base/result.h"
#include "transfer/mail_file.h"
#include "transfer/mbox.h"

namespace app {

// Gives each mail of an mbox, or any other file whole. Every error names the file.
//
// Thread: one. Memory: one mail, however large the mbox is; but all of a pipe.
class MailFileReader {
 public:
  // The path "-" means `input`. Errors: kNotFound, kInvalid (an empty file is one), kUnsupported, kIo.
  static base::Result<MailFileReader> Open(const std::string& path, std::istream* input);

  // Nothing: the end. Errors: kInvalid (a mail is too large), kCorrupt, kIo.
  base::Result<std::optional<std::string>> Next();
  // The same, but a file that is no mail is an error (kInvalid) that says what it is.
  base::Result<std::optional<std::string>> NextMail();

  const std::string& path() const { return path_; }
  // Of the mail that was given last: its number from 1, and "spam.mbox, mail 2" or, for the first, "spam.mbox".
  std::uint64_t number() const { return number_; }
  std::string Name() const;

 private:
  MailFileReader(std::string path, transfer::MailFile file) : path_(std::move(path)), file_(std::move(file)) {}
  base::Result<> ReadPiece();
  std::optional<std::string> TakeFromMbox();

  std::string path_;
  transfer::MailFile file_;
  bool is_mbox_ = false;
  bool is_at_end_ = false;
  std::string text_;               // What was read and not yet given.
  std::uint64_t text_offset_ = 0;  // Where it begins in the file.
  transfer::MboxScanner scanner_;
  std::deque<transfer::MboxPlace> found_;
  std::uint64_t number_ = 0;
};

// As it came over the wire: files mostly have the line ends of their system.
std::string WithCrlf(std::string_view bytes);

}  // namespace app
