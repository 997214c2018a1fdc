#include "mail/text/collation.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include <unicode/normalizer2.h>
#include <unicode/uchar.h>
#include <unicode/unistr.h>

#include "base/check.h"
#include "base/text.h"
#include "mail/ascii.h"

namespace mail {
namespace {

std::string WithSingleSpaces(std::string text) {
  std::ranges::replace(text, '\t', ' ');
  const auto rest = std::ranges::unique(text, [](char a, char b) { return a == ' ' && b == ' '; });
  text.erase(rest.begin(), rest.end());
  return text;
}

bool TakeSuffix(std::string_view* text, std::string_view suffix) {
  if (!text->ends_with(suffix)) return false;
  text->remove_suffix(suffix.size());
  return true;
}

// The text after a subj-blob such as "[list] ". All of it if it begins with none.
std::string_view AfterBlob(std::string_view text) {
  if (!text.starts_with('[')) return text;
  const std::size_t end = text.find_first_of("[]", 1);
  if (end == std::string_view::npos || text[end] != ']') return text;
  text.remove_prefix(end + 1);
  base::TakePrefix(&text, " ");
  return text;
}

// subj-refwd: "RE:", "FWD [2]:".
bool TakeReplyMark(std::string_view* subject) {
  std::string_view text = *subject;
  if (!base::TakePrefix(&text, "RE") && !base::TakePrefix(&text, "FWD") && !base::TakePrefix(&text, "FW")) return false;
  base::TakePrefix(&text, " ");
  text = AfterBlob(text);
  if (!base::TakePrefix(&text, ":")) return false;
  *subject = text;
  return true;
}

// Step 2. Returns whether it has removed the mark of a forward.
bool RemoveTrailers(std::string_view* subject) {
  bool is_forward = false;
  TakeSuffix(subject, " ");
  while (TakeSuffix(subject, "(FWD)")) {
    is_forward = true;
    TakeSuffix(subject, " ");
  }
  return is_forward;
}

// Steps 3 to 5. Returns whether it has removed the mark of a reply or a forward.
bool RemoveLeaders(std::string_view* subject) {
  bool is_reply = false;
  for (;;) {
    base::TakePrefix(subject, " ");
    if (TakeReplyMark(subject)) {
      is_reply = true;
      continue;
    }
    const std::string_view rest = AfterBlob(*subject);
    if (rest.empty() || rest.size() == subject->size()) return is_reply;
    *subject = rest;
  }
}

// Steps 2 to 6, on a subject in upper case. Returns whether it was marked as a reply or a forward.
bool RemoveArtifacts(std::string_view* subject) {
  bool is_reply = false;
  for (;;) {
    is_reply = RemoveTrailers(subject) || is_reply;
    is_reply = RemoveLeaders(subject) || is_reply;
    if (!subject->ends_with(']') || !base::TakePrefix(subject, "[FWD:")) return is_reply;
    subject->remove_suffix(1);
    is_reply = true;
  }
}

std::string CollationKeyOfUnicode(std::string_view text) {
  UErrorCode status = U_ZERO_ERROR;
  const icu::Normalizer2* const nfkd = icu::Normalizer2::getNFKDInstance(status);
  CHECK(nfkd != nullptr);
  const auto wide = icu::UnicodeString::fromUTF8({text.data(), static_cast<std::int32_t>(text.size())});
  icu::UnicodeString mapped;
  icu::UnicodeString decomposed;
  for (std::int32_t at = 0; at < wide.length(); at = wide.moveIndex32(at, 1)) {
    const UChar32 title = u_totitle(wide.char32At(at));
    if (nfkd->getDecomposition(title, decomposed) != 0) {
      mapped.append(decomposed);
    } else {
      mapped.append(title);
    }
  }
  std::string key;
  mapped.toUTF8String(key);
  return key;
}

}  // namespace

std::string CollationKey(std::string_view text) {
  std::string key(text);
  for (char& c : key) {
    if (static_cast<unsigned char>(c) >= 0x80) return CollationKeyOfUnicode(text);
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
  return key;
}

BaseSubject BaseSubjectOf(std::string_view subject) {
  const std::string mapped = WithSingleSpaces(CollationKey(subject));
  std::string_view rest = mapped;
  const bool is_reply = RemoveArtifacts(&rest);
  return {.key = std::string(rest), .is_reply = is_reply};
}

std::string BaseSubjectTextOf(std::string_view subject) {
  const std::string text = WithSingleSpaces(std::string(subject));
  std::string upper = text;
  for (char& c : upper) c = UpperAscii(c);
  std::string_view rest = upper;
  RemoveArtifacts(&rest);
  return text.substr(static_cast<std::size_t>(rest.data() - upper.data()), rest.size());
}

}  // namespace mail
