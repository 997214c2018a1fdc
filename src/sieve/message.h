// Message: a mail as the tests of a script see it. Fields and parts are decoded when they are first asked for.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "mail/address/address_list.h"
#include "mail/header/header.h"
#include "mail/mime/mime.h"

namespace sieve {

class Field {
 public:
  explicit Field(const mail::HeaderField& field) : name_(field.name), body_(field.body), raw_(field.raw) {}

  std::string_view name() const { return name_; }  // Empty: the line is no field.
  bool HasName(std::string_view name) const;
  std::string_view raw() const { return raw_; }    // All its lines.
  std::string_view body() const { return body_; }  // As it is written.
  // Unfolded, trimmed and in UTF-8 (RFC 5228 §2.7.2).
  const std::string& Text();
  const std::vector<mail::ListedAddress>& Addresses();

 private:
  std::string_view name_;
  std::string_view body_;
  std::string_view raw_;
  std::optional<std::string> text_;
  std::optional<std::vector<mail::ListedAddress>> addresses_;
};

// Thread: one at a time.
class Message {
 public:
  // `text` has the whole header. `has_body`: it also has all of the body that tests are to see.
  Message(std::string text, std::uint64_t size_bytes, bool has_body);
  Message(const Message&) = delete;
  Message& operator=(const Message&) = delete;

  std::uint64_t size_bytes() const { return size_bytes_; }
  bool has_body() const { return has_body_; }
  std::size_t seen_bytes() const { return text_.size(); }
  std::span<Field> fields() { return fields_; }

  // The fields of this name, in any case, in their order.
  std::vector<Field*> Find(std::string_view name);
  // The text of the first of them; empty: there is none.
  std::string TextOf(std::string_view name);

  // The three transforms of RFC 5173 §5. Each gives the texts to compare, which live as long as the message.
  std::vector<std::string_view> RawBody() const;
  std::vector<std::string_view> BodyText();
  std::vector<std::string_view> BodyContent(std::string_view content_type);

  // The parts are numbered in the order of their headers: the message is 0, and what a part contains follows it. The
  // number after the last of those.
  std::size_t EndOfPart(std::size_t part) { return Parts()[part].end; }
  std::string_view HeaderOfPart(std::size_t part);
  std::vector<Field*> FindInPart(std::size_t part, std::string_view name);
  // Decoded, and HTML without its markup. Empty if it contains other parts.
  std::string_view TextOfPart(std::size_t part);

 private:
  struct Part {
    const mail::MimePart* mime;
    std::size_t end = 0;
    std::optional<std::string> content{};
    std::optional<std::string> text{};  // Of HTML.
  };

  std::vector<Part>& Parts();
  void AddParts(const mail::MimePart& mime);
  const std::string& ContentOf(Part* part) const;

  std::string text_;
  std::uint64_t size_bytes_;
  bool has_body_;
  std::size_t fields_end_ = 0;
  std::vector<Field> fields_;
  mail::MimePart root_;
  std::vector<Part> parts_;                       // All MIME entities, once a test has needed them.
  std::map<const char*, Field> fields_of_parts_;  // Those that were asked for, by their place in the text.
};

}  // namespace sieve
