#include "filter/decoder/documents/document_decoder.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/crc32c.h"
#include "base/record.h"
#include "base/text.h"
#include "filter/decoder/archive_reader.h"
#include "filter/decoder/decoder_process.h"
#include "filter/decoder/documents/document_format.h"
#include "filter/decoder/documents/office_text.h"
#include "filter/decoder/documents/text_collector.h"

namespace filter::decoder {
namespace {

// Raise it when one of our readers learns to read more.
constexpr std::uint32_t kOwnReadersVersion = 1;
// At the lowest priority a decoder gets little of a busy CPU, so the limit that matters is the one on its CPU time.
constexpr std::chrono::minutes kDocumentWaitMax{10};

// Gathers the text of one attachment from as many requests as that takes. Whatever a decoder writes is hostile, because
// the file may have taken it over. Borrows the process.
class TextExtraction {
 public:
  TextExtraction(DecoderProcess* process, std::string poppler_folder, std::stop_token stop)
      : process_(process), poppler_folder_(std::move(poppler_folder)), stop_(std::move(stop)) {}

  void AddPdf(std::string_view file);
  void AddOfficeFile(std::string_view file);
  DocumentText Finish();

 private:
  DecodedFile Decode(Request request, std::string_view file);
  void AddHyphenatedLines(std::string_view lines);
  void Worsen(TextOutcome outcome) { outcome_ = std::max(outcome_, outcome); }

  DecoderProcess* process_;
  std::string poppler_folder_;
  std::stop_token stop_;
  TextCollector text_;
  TextOutcome outcome_ = TextOutcome::kExtracted;
  std::string problem_;
  std::chrono::microseconds cpu_time_{};
};

void TextExtraction::AddPdf(std::string_view file) {
  const DecodedFile decoded = Decode({.format = FileFormat::kPdf}, file);
  text_.AddWords(decoded.output);
  // pdftotext has one exit code for both causes. ISO 32000-1 §7.6.1 names the key.
  if (decoded.reply.outcome == Outcome::kUnreadable)
    Worsen(file.contains("/Encrypt") ? TextOutcome::kEncrypted : TextOutcome::kUnreadable);
  if (decoded.reply.outcome != Outcome::kDecoded || text_.is_full()) return;
  if (decoded.output.find_first_not_of(" \n\f") == std::string::npos) return Worsen(TextOutcome::kNoText);
  AddHyphenatedLines(Decode({.format = FileFormat::kPdf, .keeps_lines = true}, file).output);
}

// Nobody can tell whether a hyphen at the end of a line belongs to its word, as in a double name. The text so far has
// such words without it, so their lines are added once more with it. pdftotext's -raw alone would not do: it loses the
// spaces of tightly set lines.
void TextExtraction::AddHyphenatedLines(std::string_view lines) {
  for (bool continues_word = false; !lines.empty();) {
    std::string_view line = base::TakeUntil(&lines, '\n');
    base::TakePrefix(&line, "\f");
    if (!continues_word) text_.EndWord();
    if (continues_word || line.ends_with('-')) text_.Add(line);
    continues_word = line.ends_with('-');
  }
}

void TextExtraction::AddOfficeFile(std::string_view file) {
  const DecodedFile decoded = Decode({.format = FileFormat::kOffice}, file);
  if (decoded.reply.outcome >= Outcome::kAborted) return;
  const auto read = base::DecodeRecord<OfficeText>(decoded.output);
  if (!read || read->record.outcome == TextOutcome::kUnavailable) return Worsen(TextOutcome::kUnreadable);
  Worsen(read->record.outcome);
  text_.Add(read->record.text);
  for (const std::string& pdf : read->record.pdfs) {
    if (outcome_ == TextOutcome::kUnavailable || text_.is_full()) return;
    if (cpu_time_ >= kDocumentCpuTimeMax) return Worsen(TextOutcome::kTooLarge);
    AddPdf(pdf);
  }
}

DecodedFile TextExtraction::Decode(Request request, std::string_view file) {
  request.wants_text = true;
  request.poppler_folder = poppler_folder_;
  DecodedFile decoded = process_->Decode(request, file, std::chrono::steady_clock::now() + kDocumentWaitMax, stop_);
  const Reply& reply = decoded.reply;
  cpu_time_ += std::chrono::microseconds(reply.cpu_microseconds);
  if (reply.outcome == Outcome::kAborted) Worsen(TextOutcome::kTooLarge);
  if (reply.outcome > Outcome::kAborted) {
    Worsen(TextOutcome::kUnavailable);
    problem_ = reply.outcome == Outcome::kTimedOut ? "the decoder got too little CPU time" : reply.problem;
  }
  return decoded;
}

DocumentText TextExtraction::Finish() {
  if (outcome_ == TextOutcome::kUnavailable) return {.outcome = outcome_, .problem = std::move(problem_)};
  return {.outcome = text_.OutcomeAfter(outcome_), .text = text_.Take()};
}

}  // namespace

// Debian replaces pdftotext with each new version of poppler's library.
Readers IdentifyReaders(const std::string& poppler_folder) {
  struct stat program{};
  ::stat((poppler_folder + "/pdftotext").c_str(), &program);
  const std::string versions =
      fmt::format("{} {} {} {}", kOwnReadersVersion, VersionOfLibarchive(), program.st_size, program.st_mtime);
  return {.version = base::Crc32c(std::as_bytes(std::span(versions))),
          .has_character_maps = ::access("/usr/share/poppler/cMap", F_OK) == 0};
}

std::string_view NameOf(TextOutcome outcome) {
  static constexpr auto kNames = std::to_array<std::string_view>(
      {"extracted", "cut", "no_text", "encrypted", "unreadable", "too_large", "unavailable"});
  static_assert(kNames.size() == static_cast<std::size_t>(LastOf(TextOutcome{})) + 1);
  return kNames[static_cast<std::size_t>(outcome)];
}

DocumentDecoder::DocumentDecoder(std::string program, std::string poppler_folder)
    : process_(std::make_unique<DecoderProcess>(std::move(program))), poppler_folder_(std::move(poppler_folder)) {}

DocumentDecoder::~DocumentDecoder() = default;

DocumentText DocumentDecoder::Extract(std::string_view file, const std::stop_token& stop) {
  if (file.size() > kDocumentBytesMax) return {.outcome = TextOutcome::kTooLarge};
  TextExtraction extraction(process_.get(), poppler_folder_, stop);
  if (FormatOfDocument(file) == DocumentFormat::kPdf) {
    extraction.AddPdf(file);
  } else {
    extraction.AddOfficeFile(file);
  }
  return extraction.Finish();
}

}  // namespace filter::decoder
