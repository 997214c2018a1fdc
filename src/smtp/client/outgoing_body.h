// OutgoingBody: the bytes of one mail as they follow 354, piece by piece.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "mail/envelope/envelope.h"
#include "mail/mime/seven_bit.h"
#include "smtp/client/outgoing_mail.h"
#include "smtp/client/send_plan.h"
#include "smtp/proto/dot_stuffer.h"

namespace smtp {

// Reads the mail once where the server can do what it needs, and up to three times where not: to look for 8-bit bytes,
// to see in which parts they are, and to convert these. A larger mail that begins here is read twice: once for lines
// that are too long.
//
// Thread: one shard. Borrows the bytes. Memory: a piece as it is stored, and the caller's as it is sent.
// Errors of all calls: kIo and kCorrupt, as MailBytes has them.
class OutgoingBody final : private LeavingMail {
 public:
  static constexpr std::uint64_t kPieceBytes = 64u << 10;

  explicit OutgoingBody(MailBytes* bytes) : bytes_(bytes) {}

  // Before MAIL: reads the first piece, and looks at all of them where the choice depends on it.
  async::Task<base::Result<>> Prepare(const mail::Envelope* envelope, const Capabilities* offered);
  const ContentNeeds& needs() const { return needs_; }

  // Goes back to the beginning; `converts` to 7 bits on the way, and to short lines, which Prepare() has found
  // possible.
  void Rewind(bool converts);
  // Behind Rewind(): has the mail signed as it will leave, and goes back to the beginning. The signature is what
  // AppendNext() gives first.
  async::Task<base::Result<>> Sign();
  std::uint64_t signature_bytes() const { return signature_.size(); }
  bool at_end() const { return ended_; }
  // Appends the next piece, dot-stuffed; with the last one the final dot.
  async::Task<base::Result<>> AppendNext(std::string* out);

 private:
  // ---- LeavingMail ----
  async::Task<base::Result<std::string>> Next() override;
  bool is_converted() const override { return writer_.has_value(); }

  async::Task<base::Result<std::string>> ReadAt(std::uint64_t offset);
  async::Task<base::Result<>> LookForLongLines();
  async::Task<base::Result<>> Inspect();
  async::Task<base::Result<>> Survey();

  MailBytes* bytes_;
  std::string first_piece_;
  bool has_first_piece_ = false;
  bool inspected_ = false;
  ContentNeeds needs_;
  mail::SevenBitPlan seven_bit_plan_;

  std::string signature_;
  std::uint64_t offset_ = 0;
  bool ended_ = false;
  DotStuffer stuffer_;
  std::optional<mail::SevenBitWriter> writer_;
};

}  // namespace smtp
