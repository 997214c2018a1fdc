#include "filter/decoder/documents/document_decoder.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/record.h"
#include "filter/decoder/decoder_process.h"
#include "filter/decoder/documents/office_text.h"
#include "filter/decoder/documents/text_collector.h"
#include "filter/learn/text/attached_format.h"
#include "mail/ascii.h"
#include "mail/mime/file_name.h"

namespace filter::decoder {
namespace {

// At the lowest priority a decoder gets little of a busy CPU, so the limit that matters is the one on its CPU time.
constexpr std::chrono::minutes kDocumentWaitMax{10};

// The bytes of `decoded` are hostile, because the file may have taken its decoder over.
OfficeText TextOfDecoded(DecodedFile decoded, std::string_view file, bool is_pdf) {
  if (decoded.reply.outcome == Outcome::kAborted) return {TextOutcome::kTooLarge, is_pdf ? decoded.output : ""};
  if (!is_pdf) {
    auto read = base::DecodeRecord<OfficeText>(decoded.output);
    if (!read || read->record.outcome == TextOutcome::kUnavailable) return {TextOutcome::kUnreadable};
    return std::move(read->record);
  }
  if (decoded.reply.outcome == Outcome::kDecoded) return {TextOutcome::kExtracted, std::move(decoded.output)};
  // pdftotext has one exit code for both causes. ISO 32000-1 §7.6.1 names the key.
  return {file.contains("/Encrypt") ? TextOutcome::kEncrypted : TextOutcome::kUnreadable, std::move(decoded.output)};
}

}  // namespace

bool MayBeDocument(std::string_view media_type, std::string_view file_name) {
  static constexpr auto kTypePrefixes = std::to_array<std::string_view>(
      {"application/pdf", "application/x-pdf", "application/rtf", "application/msword", "application/vnd.ms-word",
       "application/vnd.ms-excel", "application/vnd.ms-powerpoint", "application/vnd.openxmlformats-officedocument.",
       "application/vnd.oasis.opendocument."});
  constexpr std::string_view kEndings =
      " doc docm docx dotm dotx odg odp ods odt otp ots ott pdf potx pps ppsx ppt pptm pptx rtf xls xlsm xlsx xlt xltx ";
  const std::string type = mail::LowerAscii(media_type);
  if (std::ranges::any_of(kTypePrefixes, [&type](std::string_view one) { return type.starts_with(one); })) return true;
  const std::string ending = mail::FileNameEnding(file_name);
  if (ending.empty()) return type == "application/octet-stream";  // Only its bytes can tell.
  return kEndings.contains(' ' + ending + ' ');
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
  const bool is_pdf = learn::FormatByContent(file) == learn::AttachedFormat::kPdf;
  DecodedFile decoded = process_->Decode({.format = is_pdf ? FileFormat::kPdf : FileFormat::kOffice,
                                          .wants_text = true,
                                          .poppler_folder = poppler_folder_},
                                         file, std::chrono::steady_clock::now() + kDocumentWaitMax, stop);
  if (decoded.reply.outcome == Outcome::kTimedOut) decoded.reply.problem = "the decoder got too little CPU time";
  if (decoded.reply.outcome > Outcome::kAborted) {
    return {.outcome = TextOutcome::kUnavailable, .problem = std::move(decoded.reply.problem)};
  }
  const OfficeText found = TextOfDecoded(std::move(decoded), file, is_pdf);
  TextCollector text;
  text.Add(found.text);
  return {.outcome = text.OutcomeAfter(found.outcome), .text = text.Take()};
}

}  // namespace filter::decoder
