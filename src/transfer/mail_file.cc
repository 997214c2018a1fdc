#include "transfer/mail_file.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include <sys/stat.h>

#include "base/descriptor.h"
#include "mail/unwrapped_mail.h"

namespace transfer {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kPieceBytes = 64u << 10;
// A few megabytes can be made to hold terabytes.
constexpr std::uint64_t kDecompressedBytesMax = 1ull << 40;

// A file that an editor or a copy has saved in another form than mail has.
class Unwrapping final : public Decompressor {
 public:
  explicit Unwrapping(std::unique_ptr<mail::MailUnwrapper> unwrapper) : unwrapper_(std::move(unwrapper)) {}

  // MailFile gives no input at the end of the file only.
  Result<std::size_t> Decompress(std::string_view* input, std::span<char> output) override {
    if (given_ == text_.size()) {
      is_whole_ = input->empty();
      text_ = is_whole_ ? unwrapper_->Finish() : unwrapper_->Add(std::exchange(*input, {}));
      given_ = 0;
    }
    const std::size_t size = std::min(output.size(), text_.size() - given_);
    std::copy_n(text_.data() + given_, size, output.data());
    given_ += size;
    return size;
  }
  bool IsWhole() const override { return is_whole_ && given_ == text_.size(); }

 private:
  std::unique_ptr<mail::MailUnwrapper> unwrapper_;
  std::string text_;  // Of the input so far, not yet all given.
  std::size_t given_ = 0;
  bool is_whole_ = false;
};

}  // namespace

Result<MailFile> MailFile::Open(base::Descriptor file) {
  struct stat status{};
  if (::fstat(file.get(), &status) != 0) return base::ErrnoError("look at it", errno);
  if (!S_ISREG(status.st_mode)) return Error(Errc::kInvalid, "this is no regular file");
  MailFile mails(std::move(file));
  mails.size_bytes_ = static_cast<std::uint64_t>(status.st_size);
  RETURN_IF_ERROR(mails.Begin());
  return mails;
}

Result<> MailFile::Begin() {
  static_assert(mail::MailUnwrapper::kBeginningBytes >= kSignatureBytes);
  ASSIGN_OR_RETURN(const std::string beginning, ReadPart(file_.get(), 0, mail::MailUnwrapper::kBeginningBytes));
  ASSIGN_OR_RETURN(decompressor_, DecompressorFor(beginning));
  if (decompressor_ == nullptr) {
    if (auto unwrapper = mail::MailUnwrapper::For(beginning)) {
      decompressor_ = std::make_unique<Unwrapping>(std::move(unwrapper));
    }
  }
  position_ = 0;
  input_.clear();
  input_taken_ = 0;
  input_end_ = 0;
  return {};
}

Result<std::string> MailFile::Read(std::uint64_t offset, std::uint64_t bytes) {
  if (decompressor_ == nullptr) {
    return ReadPart(file_.get(), offset, std::min(bytes, size_bytes_ - std::min(size_bytes_, offset)));
  }
  if (offset < position_) RETURN_IF_ERROR(Begin());
  std::array<char, kPieceBytes> passed_over;
  while (position_ < offset) {
    const std::size_t wanted = std::min<std::uint64_t>(passed_over.size(), offset - position_);
    ASSIGN_OR_RETURN(const std::size_t got, Next(std::span(passed_over).first(wanted)));
    if (got == 0) return std::string();
  }
  std::string text;
  while (text.size() < bytes) {
    const std::size_t have = text.size();
    text.resize(have + std::min<std::uint64_t>(kPieceBytes, bytes - have));
    ASSIGN_OR_RETURN(const std::size_t got, Next(std::span(text).subspan(have)));
    text.resize(have + got);
    if (got == 0) break;
  }
  return text;
}

Result<std::size_t> MailFile::Next(std::span<char> into) {
  for (;;) {
    if (input_taken_ == input_.size()) {
      ASSIGN_OR_RETURN(input_, ReadPart(file_.get(), input_end_, kPieceBytes));
      input_taken_ = 0;
      input_end_ += input_.size();
    }
    const bool is_at_end = input_.empty();
    if (is_at_end && decompressor_->IsWhole()) return 0;
    std::string_view input = std::string_view(input_).substr(input_taken_);
    ASSIGN_OR_RETURN(const std::size_t got, decompressor_->Decompress(&input, into));
    input_taken_ = input_.size() - input.size();
    position_ += got;
    if (position_ > kDecompressedBytesMax) {
      return Error(Errc::kInvalid, "it is compressed, and holds more than 1 TiB: no mail does");
    }
    if (got > 0) return got;
    if (is_at_end && decompressor_->IsWhole()) return 0;
    if (is_at_end) return Error(Errc::kCorrupt, "it is compressed, and its end is missing");
  }
}

}  // namespace transfer
