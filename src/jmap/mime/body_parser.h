// BodyParser: the properties bodyStructure, textBody, htmlBody, attachments and bodyValues (RFC 8621 §4.1.4).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jmap/mime/body_parts.h"
#include "jmap/mime/body_value.h"
#include "jmap/mime/email_shape.h"
#include "mail/mime/mime.h"
#include "mail/mime/transfer_decoder.h"

namespace jmap {

// Works in short steps, and asks only for those bytes of the message that the shape needs:
//
//   while (!parser.done()) parser.Step(the bytes of parser.wanted());
//
// Pure. Borrows the structure and the shape. Memory: the result, and the header of one part.
class BodyParser {
 public:
  // `blob_id` is that of the message.
  BodyParser(const mail::MimePart* root, const EmailShape* shape, std::string blob_id);
  BodyParser(const BodyParser&) = delete;
  BodyParser& operator=(const BodyParser&) = delete;

  bool done() const { return next_ == parts_.size(); }
  // May be empty.
  mail::Range wanted() const { return wanted_; }
  // The start of wanted(): at least one byte, unless that is empty.
  void Step(std::string_view bytes);
  // Of the result so far, approximately.
  std::uint64_t size_bytes() const { return size_bytes_ + (value_.has_value() ? value_->size_bytes() : 0); }

  // Once done: sets those of the five properties that the shape has.
  void MoveInto(json::object* email);

 private:
  struct Part {
    const mail::MimePart* mime = nullptr;
    const LeafPart* leaf = nullptr;  // Null: a multipart.
    std::size_t uses = 0;            // How many of the properties list it.
    bool has_value = false;
    json::object object{};
  };
  enum class Stage : std::uint8_t { kHeader, kContent, kProperties };

  void AddParts(const mail::MimePart& mime, std::size_t* leaf_count);
  void BeginPart();
  void BeginContent();
  void AddContent(std::string_view bytes);
  void AddProperties();
  json::value ValueOf(const Property<PartField>& property) const;
  std::string TypeOfPart() const;
  json::array ListOf(EmailField field) const;
  json::object TakeStructure(std::size_t* index);

  const EmailShape* shape_;
  const std::string blob_id_;
  const std::vector<LeafPart> leaves_;
  std::vector<Part> parts_;  // Depth first.
  json::object values_;
  std::uint64_t size_bytes_ = 0;

  // Of parts_[next_].
  std::size_t next_ = 0;
  Stage stage_ = Stage::kHeader;
  mail::Range wanted_;
  std::string header_;
  std::optional<mail::TransferDecoder> decoder_;
  bool counts_content_ = false;
  std::uint64_t content_bytes_ = 0;
  std::optional<BodyValue> value_;
  std::size_t next_property_ = 0;
};

}  // namespace jmap
