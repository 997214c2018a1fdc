#include "filter/decoder/decoder_main.h"

#include <algorithm>
#include <clocale>
#include <csignal>
#include <fstream>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/record.h"
#include "filter/decoder/archive_listing.h"
#include "filter/decoder/documents/document_decoder.h"
#include "filter/decoder/documents/office_text.h"
#include "filter/decoder/found_links.h"
#include "filter/decoder/gray_image.h"
#include "filter/decoder/protocol.h"
#include "filter/decoder/qr_codes.h"
#include "filter/decoder/sandbox.h"
#include "mail/text/charset.h"

namespace filter::decoder {
namespace {

// The node's threads get three times as much of a busy CPU.
constexpr int kDecoderNiceness = 5;
// No mail waits for the text of a document.
constexpr int kDocumentNiceness = 19;
// A compressed tar file is unpacked to its end, and one that takes too long goes to Junk.
constexpr std::chrono::seconds kListingCpuTimeMax{3};
// Two square pages of 1,754 pixels a side take 6 MB.
constexpr std::size_t kPopplerOutputBytesMax = 8u << 20;

// One request. Borrows the sandbox and both descriptors.
class FileDecoding {
 public:
  FileDecoding(const Sandbox* sandbox, int file, int output) : sandbox_(sandbox), file_(file), output_(output) {}

  Reply OfImage();
  Reply OfArchive();
  Reply OfPdf(const std::string& poppler_folder);
  Reply OfDocument(const Request& request);

 private:
  void RunPoppler(std::vector<std::string> command, const Sandbox::Function& find_links);
  void FindLines(int input, const Sandbox::Function& find_lines);
  void Note(std::string_view decoder, const base::Result<Sandbox::Exit>& exit);

  const Sandbox* sandbox_;
  int file_;
  int output_;
  Reply reply_;
};

Reply Answer(const base::Result<Sandbox>& sandbox, const Packet& packet);

}  // namespace

bool IsDecoderProcess(std::string_view program) {
  return program == kProcessName;
}

int RunDecoderProcess() {
  ::prctl(PR_SET_NAME, std::string(kProcessName).c_str());
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  [[maybe_unused]] const int niceness = ::nice(kDecoderNiceness);
  std::ofstream("/proc/self/oom_score_adj") << 1000;  // When memory runs out, a decoder goes before the node.
  mail::PreloadCharsets();
  // libarchive converts names to the locale's charset.
  std::setlocale(LC_CTYPE, "C.UTF-8");  // NOLINT(concurrency-mt-unsafe): this process has one thread.
  const base::Result<Sandbox> sandbox = Sandbox::Make();
  for (;;) {
    const base::Result<Packet> packet = ReceivePacket(STDIN_FILENO);
    if (!packet) return packet.error().code() == base::Errc::kClosed ? 0 : 1;
    if (!SendPacket(STDIN_FILENO, base::EncodeRecord(Answer(sandbox, *packet)), {})) return 1;
  }
}

namespace {

Reply Answer(const base::Result<Sandbox>& sandbox, const Packet& packet) {
  if (!sandbox) return {.outcome = Outcome::kUnavailable, .problem = sandbox.error().message()};
  const auto request = base::DecodeRecord<Request>(packet.bytes);
  if (!request || packet.descriptors.size() != 2) {
    return {.outcome = Outcome::kUnavailable, .problem = "the decoder process did not get the whole request"};
  }
  FileDecoding decoding(&*sandbox, packet.descriptors[0].get(), packet.descriptors[1].get());
  if (request->record.wants_text) return decoding.OfDocument(request->record);
  if (request->record.format == FileFormat::kArchive) return decoding.OfArchive();
  return request->record.format == FileFormat::kPdf ? decoding.OfPdf(request->record.poppler_folder)
                                                    : decoding.OfImage();
}

std::optional<std::string> LinesOfImage(std::string_view file) {
  std::optional<GrayImage> image = DecodeImage(file);
  if (!image) return std::nullopt;
  return LinesOfQrCodes(ReadQrCodes(*std::move(image)));
}

std::string LinesOfPages(std::string_view pages) {
  std::vector<std::string> codes;
  while (std::optional<GrayImage> page = TakePgmPage(&pages)) {
    std::ranges::move(ReadQrCodes(*std::move(page)), std::back_inserter(codes));
  }
  return LinesOfQrCodes(codes);
}

Reply FileDecoding::OfImage() {
  FindLines(file_, LinesOfImage);
  return reply_;
}

Reply FileDecoding::OfArchive() {
  const Sandbox::Files files{.input = file_, .output = output_, .output_bytes_max = kLinkLinesBytesMax};
  Note("the decoder", sandbox_->Call(ListArchive, files, kListingCpuTimeMax));
  return reply_;
}

// The cheapest first: a file that is too slow to draw keeps the links that were found before.
Reply FileDecoding::OfPdf(const std::string& poppler_folder) {
  const auto [info, to_text, to_pixels] = kPopplerPrograms;
  const auto path = [&poppler_folder](std::string_view name) { return fmt::format("{}/{}", poppler_folder, name); };
  RunPoppler({path(info), "-url", "-l", "200", "-"}, LinesOfAnnotations);
  if (reply_.outcome == Outcome::kUnreadable || reply_.outcome == Outcome::kUnavailable) return reply_;
  RunPoppler({path(to_text), "-raw", "-l", "20", "-", "-"}, LinesOfText);
  // A4 at 150 dpi, where a code of 2 cm has three pixels for each module. No page has more pixels, however large it is.
  RunPoppler({path(to_pixels), "-gray", "-cropbox", "-scale-to", "1754", "-l", "2", "-"}, LinesOfPages);
  return reply_;
}

Reply FileDecoding::OfDocument(const Request& request) {
  ::setpriority(PRIO_PROCESS, 0, kDocumentNiceness);
  const Sandbox::Files files{.input = file_, .output = output_, .output_bytes_max = kTextOutputBytesMax};
  if (request.format == FileFormat::kPdf) {
    // Without -layout it follows the columns of a page, and joins words that are hyphenated at the end of a line.
    const std::string program = request.poppler_folder + "/pdftotext";
    Note(program, sandbox_->Run({program, "-enc", "UTF-8", "-", "-"}, files, kDocumentCpuTimeMax));
  } else {
    const auto read = [](std::string_view file) { return base::EncodeRecord(ReadOfficeText(file)); };
    Note("the decoder", sandbox_->Call(read, files, kDocumentCpuTimeMax));
  }
  return reply_;
}

// What a program has written before it failed is still looked at.
void FileDecoding::RunPoppler(std::vector<std::string> command, const Sandbox::Function& find_links) {
  const std::string program = command.front();
  const base::Result<base::Descriptor> output = MakeMemoryFile();
  if (!output) return Note(program, base::Error(output.error()));
  const Sandbox::Files files{.input = file_, .output = output->get(), .output_bytes_max = kPopplerOutputBytesMax};
  Note(program, sandbox_->Run(std::move(command), files));
  if (::lseek(output->get(), 0, SEEK_END) > 0) FindLines(output->get(), find_links);
}

void FileDecoding::FindLines(int input, const Sandbox::Function& find_lines) {
  Note("the decoder",
       sandbox_->Call(find_lines, {.input = input, .output = output_, .output_bytes_max = kLinkLinesBytesMax}));
}

// The worst outcome stands.
void FileDecoding::Note(std::string_view decoder, const base::Result<Sandbox::Exit>& exit) {
  const auto worsen = [this](Outcome outcome, std::string problem) {
    if (outcome <= reply_.outcome) return;
    reply_.outcome = outcome;
    reply_.problem = std::move(problem);
  };
  if (!exit) {
    const bool is_missing = exit.error().code() == base::Errc::kNotFound;
    return worsen(Outcome::kUnavailable, exit.error().message() + (is_missing ? "; install poppler-utils" : ""));
  }
  reply_.cpu_microseconds += static_cast<std::uint64_t>(exit->cpu_time.count());
  if (exit->code != 0) worsen(Outcome::kUnreadable, {});
  if (exit->signal == 0) return;
  worsen(Outcome::kAborted, fmt::format("{} crashed or exceeded a limit (signal {})", decoder, exit->signal));
}

}  // namespace
}  // namespace filter::decoder
