#include "campaign/resemblance.h"

#include <algorithm>
#include <cstddef>
#include <set>

#include "filter/training/learn_sample.h"
#include "mail/ascii.h"
#include "mail/header/header.h"

namespace campaign {
namespace {

constexpr double kTextsAlikeFrom = 0.65;
constexpr std::size_t kBodyBytesCompared = 32u << 10;

std::set<std::string> WordsOfSubject(std::string_view subject) {
  std::set<std::string> words;
  std::string word;
  for (const char c : std::string(subject) + ' ') {
    if (mail::IsAsciiAlnum(c) || mail::IsHighByte(c)) {
      word.push_back(mail::LowerAscii(c));
      continue;
    }
    if (!word.empty() && word.find_first_of("0123456789") == std::string::npos) words.insert(word);
    word.clear();
  }
  return words;
}

// A saved file may have other line ends than the stored message.
std::string ComparableBodyOf(std::string_view message) {
  std::string body;
  for (const char c : message.substr(mail::HeaderSize(message))) {
    if (c != '\r' && c != '\n' && body.size() < kBodyBytesCompared) body.push_back(c);
  }
  return body;
}

}  // namespace

MailTraits TraitsOf(std::string_view stored, const filter::learn::Sketch& sketch) {
  const filter::KeptMail kept = filter::ReadKeptMail(stored);
  return {.sketch = sketch,
          .body = sketch == filter::learn::Sketch{} ? ComparableBodyOf(stored) : std::string(),
          .has_passed_dmarc = std::ranges::count(kept.facts, "dmarc_pass") > 0};
}

bool AreSubjectsAlike(std::string_view a, std::string_view b) {
  const std::set<std::string> of_a = WordsOfSubject(a);
  const std::set<std::string> of_b = WordsOfSubject(b);
  const auto shared =
      static_cast<std::size_t>(std::ranges::count_if(of_a, [&](const auto& word) { return of_b.contains(word); }));
  return 2 * shared >= of_a.size() + of_b.size() - shared;
}

bool AreTextsAlike(const MailTraits& a, const MailTraits& b) {
  if (a.has_passed_dmarc != b.has_passed_dmarc) return false;
  if (a.sketch == filter::learn::Sketch{} || b.sketch == filter::learn::Sketch{})
    return a.sketch == b.sketch && a.body == b.body;
  return filter::learn::Likeness(a.sketch, b.sketch) >= kTextsAlikeFrom;
}

bool IsSameMessage(std::string_view a, std::string_view b) {
  const auto id_of = [](std::string_view text) {
    return mail::Unfold(mail::FindHeader(text, "Message-ID").value_or(""));
  };
  return id_of(a) == id_of(b) && ComparableBodyOf(a) == ComparableBodyOf(b);
}

}  // namespace campaign
