#include "smtp/server/incoming_body.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "mail/header/delivery_fields.h"
#include "mail/header/header.h"

namespace smtp {
namespace {

constexpr std::size_t kScratchBytes = 16u << 10;
// One read at most: what a client pipelined behind its mail has to fit into the session's input.
constexpr std::size_t kReadBytesMax = 64u << 10;
constexpr std::string_view kLongHeader = "5.3.4 The header is longer than this server accepts";

}  // namespace

IncomingBody::IncomingBody(replog::BodyWriter writer, Options options)
    : writer_(std::move(writer)), options_(std::move(options)), scanner_(options_.framing) {
  if (options_.digest != nullptr) options_.digest->Begin();
  if (options_.submission) {
    // A header that is passed on as it came would give the client away.
    if (options_.submission->hides_client) options_.takes_long_header = false;
    submission_.emplace(*std::move(options_.submission));
    holds_header_ = true;
  }
  holds_header_ = holds_header_ || options_.forged_server != nullptr || options_.removes_delivery_fields;
}

async::Task<base::Result<>> IncomingBody::WriteTrace(std::string_view header) {
  trace_bytes_ += header.size();
  return writer_.Write(header);
}

std::span<char> IncomingBody::Space() {
  if (uses_scratch()) {
    scratch_.resize(kScratchBytes);
    return scratch_;
  }
  if (!writer_.TryReserve()) return {};
  const std::span<char> space = writer_.Space();
  return space.first(std::min(space.size(), kReadBytesMax));
}

async::Task<void> IncomingBody::Reserve() {
  const auto reserved = co_await writer_.Reserve();
  if (!reserved) Refuse(RefusalOf(reserved.error()));
}

// A mail whose line ends are mended is longer than what came: it grows over what follows it in the same space.
DataScanner::Step IncomingBody::Scan(std::span<char> bytes) {
  const DataScanner::Step step = scanner_.Scan(bytes);
  following_.assign(bytes.data() + step.taken, bytes.size() - step.taken);
  return step;
}

DataScanner::Step IncomingBody::TakeAtOnce(std::size_t bytes) {
  const std::span<char> space = refusal_ ? std::span<char>(scratch_) : writer_.Space();
  const DataScanner::Step step = Scan(space.first(bytes));
  Count(step, {space.data(), step.kept});
  if (!refusal_) {
    Show({space.data(), step.kept});
    writer_.Commit(step.kept);
    if (received_bytes_ > options_.bytes_max) Refuse({552, "5.3.4 The mail is larger than this server accepts"});
  }
  return step;
}

async::Task<DataScanner::Step> IncomingBody::Take(std::size_t bytes) {
  if (CanTakeAtOnce()) co_return TakeAtOnce(bytes);
  const bool is_in_scratch = uses_scratch();
  const std::span<char> space = is_in_scratch ? std::span<char>(scratch_) : writer_.Space();
  const DataScanner::Step step = Scan(space.first(bytes));
  std::string_view kept(space.data(), step.kept);
  Count(step, kept);
  if (received_bytes_ > options_.bytes_max) Refuse({552, "5.3.4 The mail is larger than this server accepts"});
  if (refusal_) co_return step;
  if (options_.mends_line_ends && scanner_.has_passed_bare_line_end()) BeginMending();
  if (!kept.empty()) last_ = kept.back();
  // Only pieces that have a bare line end are copied for it.
  if (!is_in_scratch && (!normalizer_ || (!step.cr_before && normalizer_->TakeUnchanged(kept)))) {
    Show(kept);
    holds_header_ = holds_header_ && (!header_.is_over() || may_lose_fields());
    if (!holds_header_) {
      writer_.Commit(kept.size());
    } else if (const auto written = co_await WriteOrHold(kept); !written) {
      Refuse(RefusalOf(written.error()));
    }
    co_return step;
  }
  std::string normalized;
  if (normalizer_) {
    if (step.cr_before) normalizer_->Append("\r", normalized);
    normalizer_->Append(kept, normalized);
    kept = normalized;
  }
  Show(kept);
  const auto written = co_await WriteOrHold(kept);
  if (!written) Refuse(RefusalOf(written.error()));
  co_return step;
}

// From where the bytes before have ended.
void IncomingBody::BeginMending() {
  if (normalizer_) return;
  normalizer_.emplace();
  normalizer_->TakeUnchanged({&last_, 1});
}

// The bytes stay until the answer is there.
async::Task<base::Result<>> IncomingBody::WriteOrHold(std::string_view bytes) {
  if (!holds_header_) co_return co_await writer_.Write(bytes);
  if (!submission_) {
    foreign_header_ += bytes;
    const bool is_cut = foreign_header_.size() > SubmissionHeader::kBytesMax;
    if (!header_.is_over() && !is_cut) co_return base::Result<>();
    has_cut_header_ = !header_.is_over();
    co_return co_await WriteForeignHeader();
  }
  submission_->Add(bytes);
  if (submission_->is_too_long() && options_.takes_long_header) {
    holds_header_ = false;
    const std::string unmended = submission_->TakeUnmended();
    co_return co_await writer_.Write(unmended);
  }
  if (submission_->is_too_long()) Refuse({552, std::string(kLongHeader)});
  if (refusal_ || !submission_->is_whole()) co_return base::Result<>();
  holds_header_ = false;
  const std::string mended = submission_->Mend();
  co_return co_await writer_.Write(mended);
}

void IncomingBody::Count(const DataScanner::Step& step, std::string_view kept) {
  received_bytes_ += kept.size() + (step.cr_before ? 1 : 0);
  if (refusal_ || options_.digest == nullptr) return;
  if (step.cr_before) options_.digest->Update("\r");
  options_.digest->Update(kept);
}

void IncomingBody::Show(std::string_view kept) {
  header_.Add(kept);
  if (submission_) unfit_lines_.Add(kept);
  // What was written already cannot be taken out any more. No honest header is so long.
  if (has_hidden_verdict()) Refuse({552, std::string(kLongHeader)});
  if (options_.inspection != nullptr) options_.inspection->Add(kept);
}

// With what followed it in the same piece.
async::Task<base::Result<>> IncomingBody::WriteForeignHeader() {
  holds_header_ = false;
  const std::string held = std::exchange(foreign_header_, {});
  if (!may_lose_fields()) co_return co_await writer_.Write(held);
  if (has_hidden_verdict()) Refuse({552, std::string(kLongHeader)});
  std::string honest;
  std::size_t from = 0;
  const std::string_view header = std::string_view(held).substr(0, mail::HeaderSize(held));
  std::vector<mail::HeaderField> removed;
  if (options_.removes_delivery_fields) removed = mail::FindDeliveryFields(header);
  if (options_.forged_server != nullptr) {
    std::vector<std::string> servers;
    if (options_.find_node_names && header_.has_verdict()) servers = co_await options_.find_node_names();
    servers.push_back(*options_.forged_server);
    // These come after the delivery fields, which stand at the top.
    std::ranges::copy(filter::FindForgedFields(header, servers, options_.spam_fields), std::back_inserter(removed));
  }
  for (const mail::HeaderField& field : removed) {
    honest.append(held, from, field.offset - from);
    from = field.offset + field.raw.size();
  }
  honest.append(held, from);
  co_return co_await writer_.Write(honest);
}

void IncomingBody::Refuse(Refusal refusal) {
  if (!refusal_) refusal_ = std::move(refusal);
}

void IncomingBody::Abandon(Refusal refusal) {
  Refuse(std::move(refusal));
  const replog::BodyWriter gone = std::move(writer_);
}

async::Task<base::Result<>> IncomingBody::End() {
  std::string end;
  if (options_.mends_line_ends && scanner_.has_bare_line_end()) BeginMending();
  if (normalizer_) {
    normalizer_->Finish(end);
  } else if (!scanner_.at_line_start()) {
    end = "\r\n";
  }
  if (!end.empty()) {
    Show(end);
    CO_RETURN_IF_ERROR(co_await WriteOrHold(end));
  }
  if (holds_header_ && !submission_) CO_RETURN_IF_ERROR(co_await WriteForeignHeader());
  if (holds_header_) {
    // All of the mail is header.
    holds_header_ = false;
    const std::string mended = submission_->Mend();
    CO_RETURN_IF_ERROR(co_await writer_.Write(mended));
  }
  co_return base::Result<>();
}

}  // namespace smtp
