// What IMAP's ENVELOPE tells of a message (RFC 3501 §7.4.2), read from its header. Not the SMTP envelope
// (mail/envelope/envelope.h).
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "mail/address/address_list.h"
#include "mail/address/address_list_parser.h"
#include "mail/header/header.h"

namespace mail {

// Texts are unfolded, hold no CR, LF or NUL, and have their encoded words left as they are. They may hold 8-bit bytes.
struct EnvelopeFields {
  std::optional<std::string> date;
  std::optional<std::string> subject;
  std::vector<ListedAddress> from;
  std::vector<ListedAddress> sender;  // `from` when the message has none; so is `reply_to`.
  std::vector<ListedAddress> reply_to;
  std::vector<ListedAddress> to;
  std::vector<ListedAddress> cc;
  std::vector<ListedAddress> bcc;
  std::optional<std::string> in_reply_to;
  std::optional<std::string> message_id;
};

struct EnvelopeLimits {
  std::size_t addresses_max = 10'000;  // Of each list.
};

// Of several fields of one name the first counts; address lists are joined.
EnvelopeFields ParseEnvelopeFields(std::string_view header, const EnvelopeLimits& limits = {});

// The same step by step, for a caller that must not compute for long in one go. Borrows the header.
class EnvelopeFieldsReader {
 public:
  explicit EnvelopeFieldsReader(std::string_view header, const EnvelopeLimits& limits = {})
      : reader_(header), limits_(limits) {}

  // Reads the next field, or the next address of one. False: there is none.
  bool Step();
  // After the last step.
  EnvelopeFields Take() { return std::move(fields_); }

 private:
  struct OpenList {
    std::vector<ListedAddress> EnvelopeFields::* addresses = nullptr;
    ListParser parser;
  };
  void BeginField(const HeaderField& field);

  HeaderReader reader_;
  EnvelopeLimits limits_;
  EnvelopeFields fields_;
  std::optional<OpenList> list_;  // The field whose addresses are being read.
};

}  // namespace mail
