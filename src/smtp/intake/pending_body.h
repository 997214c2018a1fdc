// PendingBody: the bytes of a mail that has been received in full and is not stored yet.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "filter/external/mail_bytes.h"
#include "gateway/client.h"
#include "mail/mime/seven_bit.h"
#include "mail/splice.h"
#include "replog/body.h"

namespace smtp {

// It is in one of three states. A finished body is ready to be stored; a small mail is finished from the start. A held
// body is a large mail that is still entirely in memory, so that spam costs a busy disk nothing before it has been
// filtered. Any other body is partly on the volume, and cannot be read before Finish().
//
// As MailBytes it shows filters what the client sent, without our trace fields.
//
// Thread: one shard. Borrows the client.
class PendingBody final : public filter::guests::MailBytes {
 public:
  // The writer has all bytes. The first `trace_bytes` of them are our trace fields.
  PendingBody(gateway::Client* mail, replog::BodyWriter writer, std::size_t trace_bytes);

  bool is_finished() const { return !writer_.has_value(); }
  bool is_held() const { return writer_.has_value() && writer_->holds_parts(); }
  // Errors of both: those of replog::BodyWriter.
  async::Task<base::Result<>> WriteHeldPart() { return writer_->WriteHeldPart(); }
  async::Task<base::Result<>> Finish();

  std::uint64_t size_bytes() const override { return stored_bytes() - trace_bytes_; }
  async::Task<base::Result<std::string>> Read(std::uint64_t offset) override;
  // Shows all that Read() gives, piece by piece, and lets other sessions run in between.
  async::Task<base::Result<>> ReadAll(std::function<void(std::string_view)> take);

  // With our trace fields.
  std::uint64_t stored_bytes() const { return writer_.has_value() ? writer_->size_bytes() : body_.size_bytes(); }
  // What storing the finished body still has to write.
  std::uint64_t unwritten_bytes() const { return body_.has_parts() ? 0 : body_.size_bytes(); }
  std::size_t trace_bytes() const { return trace_bytes_; }
  // The first 64 KiB, with our trace fields.
  std::string CopyHead() const;
  // Searches a small body completely, and of a large one only the head, which needs no read from the volume.
  bool MayHaveCalendarPart() const;

  // Writes our trace fields, and what the client has sent with the splices, which ascend. The body must be readable.
  async::Task<base::Result<replog::Body>> CopyTo(replog::BodyWriter writer, std::vector<mail::Splice> splices = {});
  // As CopyTo(), with the parts encoded by a plan, which outlives the task.
  async::Task<base::Result<replog::Body>> ConvertTo(replog::BodyWriter writer, const mail::SevenBitPlan* plan);

  // For a mail that is queued so many times: if it pays, the finished body becomes a shared one. If that fails it stays
  // as it is.
  async::Task<void> ShareAmong(std::size_t copies);
  // One more body with the same bytes. `writer` is used unless the body is shared.
  async::Task<base::Result<replog::Body>> Duplicate(replog::BodyWriter writer);

  // The new body must begin with the same trace fields.
  void Replace(replog::Body body);
  // The finished body.
  replog::Body Take();

 private:
  gateway::Client* mail_;
  std::size_t trace_bytes_;
  std::optional<replog::BodyWriter> writer_;  // Until the body is finished.
  replog::Body body_;                         // From then on.
};

}  // namespace smtp
