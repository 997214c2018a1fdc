#include "mail/outside_mark.h"

#include <cstddef>

#include <fmt/format.h>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/mime/composer.h"
#include "mail/text/text.h"

namespace mail {
namespace {

constexpr std::string_view kSubject = "Subject";
constexpr std::size_t kEncodedLineBytesMax = 76;  // RFC 2047 §2.
constexpr std::size_t kDecodedSubjectBytesMax = 4096;

// Removes the tags that replies have left behind a prefix such as "Re:" or "[list]". One within a sentence is text.
std::string WithoutEarlierTags(std::string_view subject) {
  std::string kept;
  for (std::size_t at = subject.find(kOutsideTag); at != std::string_view::npos; at = subject.find(kOutsideTag)) {
    kept += subject.substr(0, at);
    subject.remove_prefix(at);
    const std::string_view before = Trim(kept);
    if (before.empty() || before.ends_with(':') || before.ends_with("：") || before.ends_with(']')) {
      subject = AfterOutsideTag(subject);
    } else {
      kept += kOutsideTag;
      subject.remove_prefix(kOutsideTag.size());
    }
  }
  return kept.append(subject);
}

// The sender's bytes follow the tag as they are, so their charset and encoding do not matter.
std::string TaggedField(std::string_view body) {
  const std::string_view text = Trim(body);
  const std::string start = fmt::format("{}: {}", kSubject, kOutsideTag);
  if (text.empty()) return start + "\r\n";
  const bool fits = start.size() + 1 + text.substr(0, text.find('\r')).size() <= kEncodedLineBytesMax;
  return fmt::format("{}{}{}\r\n", start, fits ? " " : "\r\n ", text);
}

// A tag that the sender has written never counts as ours, because an encoding might hide it from a mail client.
std::string TaggedSubject(std::string_view body) {
  if (body.size() > kDecodedSubjectBytesMax) return TaggedField(body);
  const std::string decoded = DecodeHeaderText(body);
  const std::string untagged = WithoutEarlierTags(decoded);
  if (untagged == decoded) return TaggedField(body);
  return TaggedField(FormatTextField(kSubject, untagged).substr(kSubject.size() + 1));
}

}  // namespace

// Mail clients show the first or the last of several Subject fields. Tagging thousands would make the copy so much
// larger that a withdrawal, which goes by the size, would miss it.
std::string WithOutsideTag(std::string_view fields) {
  const std::size_t count = FindHeaders(fields, kSubject).size();
  std::size_t seen = 0;
  std::string tagged;
  HeaderReader reader(fields);
  while (const auto field = reader.Next()) {
    const bool is_subject = EqualsIgnoreCase(field->name, kSubject);
    if (is_subject) ++seen;
    if (is_subject && (seen == 1 || seen == count)) {
      tagged += TaggedSubject(field->body);
    } else {
      tagged += field->raw;
    }
  }
  if (count > 0) return tagged;
  if (!tagged.empty() && !tagged.ends_with('\n')) tagged += "\r\n";
  return tagged + TaggedField("");
}

std::string_view AfterOutsideTag(std::string_view subject) {
  if (base::TakePrefix(&subject, kOutsideTag)) base::TakePrefix(&subject, " ");
  return subject;
}

}  // namespace mail
