// MailParts: the parts of a mail, as far as the filter keeps them.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "filter/attachments/file_kind.h"
#include "filter/decoder/settings.h"
#include "filter/learn/text/attached_format.h"
#include "mail/mime/mime.h"
#include "mail/mime/part_stream.h"

namespace filter {

struct MailPart {
  mail::MimePart fields;  // Its type, encoding and disposition. Without offsets and children.
  bool has_parts = false;
  bool is_enclosed = false;                  // The part belongs to an enclosed mail.
  std::string bytes{};                       // How its body begins, with the transfer encoding undone.
  bool is_cut = false;                       // The body goes on.
  bool lacked_memory = false;                // The body is cut because other mails had used up DocumentMemory.
  std::optional<FileKind> packed_program{};  // Found in the directory of a ZIP archive, or by a decoder.
  bool needs_listing = false;                // The part may be an archive whose names only a decoder can read.
  bool hides_files = false;                  // The decoder has not read all of those names.

  // Not the text of a mail, and no container.
  bool IsAttachment() const;
  learn::AttachedFormat Format() const;
};

// What the mails of one thread may keep of their documents together, beyond the beginnings.
struct DocumentMemory {
  std::size_t bytes_left = 64u << 20;
};

// Collects them while the mail comes, wherever in it they lie. Memory: about 3 MiB at most, and
// kDocumentBytesMax and kArchiveBytesMax.
class MailParts final : public mail::PartVisitor {
 public:
  static constexpr std::size_t kPartsMax = 1000;
  static constexpr std::size_t kDocumentBytesMax = 16u << 20;  // The total of all documents but archives.
  static constexpr std::size_t kArchiveBytesMax = 48u << 20;   // More than fits into a mail of the default size.

  // Before the first part. Documents are the attachments in which links are looked for, and are kept whole: pages and
  // calendars, and the files that will be decoded by these settings, if any. `memory` outlives this object.
  void KeepDocuments(DocumentMemory* memory, const decoder::Settings* decoding);
  // Leaves only their beginnings.
  void ShortenDocuments();

  void OnPart(const mail::EntityWalk::Entity& entity, const mail::MimePart& fields) override;
  bool WantsBody() const override;
  void OnBody(std::string_view bytes) override;
  // Reads the directory of the present part, if that is an archive. The last part needs this call.
  void EndPart();
  // `index` is a position in all().
  void NotePackedProgram(std::size_t index, FileKind program) { all_.at(index).packed_program = std::move(program); }
  void NoteHiddenFiles(std::size_t index) { all_.at(index).hides_files = true; }
  void NoteLostParts() { is_whole_ = false; }

  // The mail itself, then its parts and theirs in the order of the text.
  const std::vector<MailPart>& all() const { return all_; }
  // False: it may have more parts than these.
  bool is_whole() const { return is_whole_; }

 private:
  // Gives its bytes back when it ends.
  struct Loan {
    std::size_t bytes;
    void operator()(DocumentMemory* lender) const { lender->bytes_left += bytes; }
  };

  void KeepEnding(std::string_view bytes);
  void ShortenLast();
  std::size_t& RoomOfLast() { return is_last_an_archive_ ? archive_bytes_left_ : document_bytes_left_; }
  std::size_t BeginningBytes() const;
  bool IsDocument(const MailPart& part) const;

  std::vector<MailPart> all_;
  std::size_t earlier_bytes_ = 0;              // Of the beginnings of the bodies before the last.
  std::optional<std::string> archive_ending_;  // The latest bytes of the present part, if it is labelled as an archive.
  std::unique_ptr<DocumentMemory, Loan> loan_;
  std::size_t document_bytes_left_ = kDocumentBytesMax;
  std::size_t archive_bytes_left_ = kArchiveBytesMax;
  bool is_last_an_archive_ = false;  // Known once the part goes on behind its beginning.
  bool keeps_pdfs_ = false;
  bool keeps_images_ = false;
  bool keeps_archives_ = false;
  std::size_t parameter_bytes_ = 0;
  bool is_whole_ = true;
};

}  // namespace filter
