// IncomingBody: the bytes of one mail as DATA or BDAT bring them, on their way into the store's buffers.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "filter/forged_fields.h"
#include "filter/judge.h"
#include "mail/digest.h"
#include "mail/header/header_watch.h"
#include "mail/line_ends.h"
#include "mail/mime/seven_bit.h"
#include "replog/body.h"
#include "smtp/intake/mail_intake.h"
#include "smtp/proto/data_scanner.h"
#include "smtp/submission/submission_header.h"

namespace smtp {

// Thread: the session's shard. Memory: that of its BodyWriter, and 16 KiB while it discards or holds back a header,
// which is memory of its own.
class IncomingBody {
 public:
  struct Options {
    DataScanner::Framing framing = DataScanner::Framing::kDots;
    std::uint64_t bytes_max = 0;
    bool mends_line_ends = false;    // A bare CR or LF becomes CRLF.
    mail::Digest* digest = nullptr;  // Begun anew and fed the mail's bytes without our trace; null: nobody asks for it.
    // The mail is one of our users' or of a trusted client: its header is held back, and gets these where it has none.
    // It is written mended; the digest sees it as it came, so that a mail that is sent again is known
    // again.
    std::optional<MissingFields> submission{};
    bool takes_long_header = false;  // One that is too long to be held back is written as it came, not refused.
    filter::Inspection* inspection = nullptr;  // Sees the mail's bytes too. Null: nobody does.
    // Our name, when the header is held back and fields that claim to be our filter's are taken out. Null: it stays as
    // it is.
    const std::string* forged_server = nullptr;
    // Gives the names of the cluster's nodes, which count like `forged_server`. May be empty.
    std::function<async::Task<std::vector<std::string>>()> find_node_names{};
    filter::SpamFields spam_fields = filter::SpamFields::kForged;
    // The header is held back, and loses what mail::FindDeliveryFields() finds, because we write those fields too.
    bool removes_delivery_fields = false;
  };
  IncomingBody(replog::BodyWriter writer, Options options);

  // Puts our trace header before the mail. Before the first Space().
  async::Task<base::Result<>> WriteTrace(std::string_view header);

  // Where the next bytes may be read to. Empty: call Reserve() first.
  std::span<char> Space();
  // Waits for memory; never fails: when there is none in time the mail is refused and the rest discarded.
  async::Task<void> Reserve();

  // Takes the `bytes` that were read to the front of Space(). The answer tells how many of them belonged to the mail,
  // and whether it has ended. Errors of the store become the refusal.
  async::Task<DataScanner::Step> Take(std::size_t bytes);
  // The same without waiting; only when CanTakeAtOnce().
  bool CanTakeAtOnce() const { return !options_.mends_line_ends && !holds_header_; }
  DataScanner::Step TakeAtOnce(std::size_t bytes);
  // What came behind the mail's end, with the last bytes of it: the next commands.
  std::string TakeFollowing() { return std::exchange(following_, {}); }

  void Refuse(Refusal refusal);
  // The same, and its buffers are given back at once. The writer is gone then.
  void Abandon(Refusal refusal);
  const std::optional<Refusal>& refusal() const { return refusal_; }
  std::uint64_t received_bytes() const { return received_bytes_; }
  // Of a submission, once its header was written; null: of other mail.
  const SubmissionHeader* submission() const { return submission_.has_value() ? &*submission_ : nullptr; }
  // After the last byte: a line ended in a bare CR or LF, and that is not mended.
  bool has_bare_line_end() const { return !options_.mends_line_ends && scanner_.has_bare_line_end(); }

  // After the last byte: ends the last line if the client did not (in BDAT it may). Then the writer has all.
  async::Task<base::Result<>> End();
  // False for a small mail whose last line has ended, which saves the call.
  bool needs_end() const { return !writer_.is_small() || uses_scratch() || !scanner_.at_line_start(); }
  std::uint64_t buffer_bytes() const { return writer_.buffer_bytes(); }
  // The mail, once it has ended without a refusal. The writer is gone then.
  ReceivedMail TakeMail() {
    return {std::move(writer_), trace_bytes_, header_.received_count(), options_.digest, unfit_lines_.found()};
  }

 private:
  // The first piece of a stranger's mail is read to where it stays: mostly it has the whole header, and nothing forged.
  bool uses_scratch() const {
    const bool may_stay = !submission_ && !options_.mends_line_ends && foreign_header_.empty();
    return refusal_.has_value() || (holds_header_ && !may_stay);
  }
  DataScanner::Step Scan(std::span<char> bytes);
  bool may_lose_fields() const { return header_.has_verdict() || options_.removes_delivery_fields; }
  bool has_hidden_verdict() const {
    return has_cut_header_ && header_.has_verdict() && options_.forged_server != nullptr;
  }
  void BeginMending();
  async::Task<base::Result<>> WriteOrHold(std::string_view bytes);
  void Count(const DataScanner::Step& step, std::string_view kept);
  void Show(std::string_view kept);
  async::Task<base::Result<>> WriteForeignHeader();

  replog::BodyWriter writer_;
  Options options_;
  DataScanner scanner_;
  std::optional<mail::LineEndNormalizer> normalizer_;  // From the first bare line end on: most mail has none.
  char last_ = '\n';                                   // Of the bytes kept before.
  mail::HeaderWatch header_;
  std::optional<SubmissionHeader> submission_;
  mail::UnfitLineWatch unfit_lines_;  // Sees only a submission.
  bool holds_header_ = false;         // `submission_`, or else `foreign_header_`, is not whole yet.
  std::string foreign_header_;
  bool has_cut_header_ = false;  // The rest of it was too long to be held.
  std::optional<Refusal> refusal_;
  std::string scratch_;
  std::string following_;
  std::uint64_t received_bytes_ = 0;
  std::size_t trace_bytes_ = 0;
};

}  // namespace smtp
