// SubmissionHeader: the header of a mail that one of our users or a trusted client sends, held back until it is whole,
// then mended (RFC 6409 §8). Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "mail/address/address.h"

namespace smtp {

// What a mail gets that has none of its own.
struct MissingFields {
  std::string date;           // As mail::FormatDate has it.
  std::string message_id;     // With its angle brackets.
  std::string author{};       // The address in a From field; empty: none is added.
  std::string domain{};       // Of addresses without one; empty: they stay so.
  bool reads_authors = true;  // False: nobody will ask for authors().
  bool hides_client = false;  // Fields that tell where the client is are removed (client_fields.h).
  bool allows_utf8 = false;   // The client said SMTPUTF8, so fields in UTF-8 are valid.
};

// Fed a mail from its first byte, however it is cut, with CRLF line ends. Memory: the header, and the piece of the body
// that came with its end.
class SubmissionHeader {
 public:
  // A mail to a thousand recipients names them all in its header.
  static constexpr std::size_t kBytesMax = 256u << 10;

  explicit SubmissionHeader(MissingFields missing) : missing_(std::move(missing)) {}

  void Add(std::string_view bytes);
  // The empty line has come, or a line that is no field: Mend() now. A mail without either is all header: Mend() at its
  // end.
  bool is_whole() const { return is_whole_; }
  // Whether the fields so far include a DKIM-Signature.
  bool is_signed() const { return is_signed_; }
  // The header is longer than kBytesMax; nothing more is taken.
  bool is_too_long() const { return header_bytes_ > kBytesMax; }

  // All bytes so far, with what was missing before them, and without Bcc and Resent-Bcc (RFC 5322 §3.6.3). Addresses
  // without a domain have one (RFC 6409 §4.2). An empty line is put before the first line that is no field. What is
  // still invalid then is repaired (mail/header/valid_header.h). Of a signed mail each field stays as it is. Once.
  std::string Mend();
  // All bytes so far as they came, in place of Mend().
  std::string TakeUnmended() { return std::exchange(bytes_, {}); }

  // Whom the mail says it is from, in all From fields; after Mend().
  const std::vector<mail::Address>& authors() const { return authors_; }
  // There is a From field, and it names addresses only.
  bool names_authors() const { return names_authors_ && !authors_.empty(); }

 private:
  // `line` begins at `line_begin_`, and has its CRLF unless it is too long for a header.
  bool EndsHeader(std::string_view line);
  void ReadAuthors(std::string_view body);

  MissingFields missing_;
  std::string bytes_;
  std::size_t header_bytes_ = 0;  // Of `bytes_`, as far as the header has come.
  std::size_t line_begin_ = 0;    // Of the first line that is not known to belong to the header.
  bool is_signed_ = false;        // By a field before that line.
  bool is_whole_ = false;
  bool names_authors_ = true;
  std::vector<mail::Address> authors_;
};

}  // namespace smtp
