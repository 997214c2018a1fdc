#include "filter/signals/sender_name.h"

#include <algorithm>
#include <ranges>
#include <vector>

#include "mail/ascii.h"
#include "mail/text/charset.h"
#include "mail/text/confusables.h"

namespace filter::signals {
namespace {

constexpr std::size_t kTellingLettersMin = 4;  // Shorter words occur inside of others by chance.

// Any sender may have these in its name, so they identify nobody.
constexpr std::string_view kServiceWords =
    " access account accounts admin administrator alert alerts antivirus app bank banking billing card care center"
    " centre cloud co com confirmation corp customer delivery department dept desk document documents email express"
    " help helpdesk id inc info invoice jp lifelock llc login ltd mail mailbox manager membership message net news no"
    " noreply notice notification notifications office online order orders package parcel pay payment payments plus"
    " post postmaster prime protection renewal reply rewards sales secure security server service services shipping"
    " shop sign store subscription support system team the tracking update updates verification web webmail ";

bool IsServiceWord(std::string_view word) {
  return kServiceWords.contains(' ' + std::string(word) + ' ');
}

std::vector<std::string> WordsOfName(std::string_view name) {
  std::vector<std::string> words;
  for (const auto word : std::views::split(LatinWords(name), ' ')) {
    if (!word.empty()) words.emplace_back(word.begin(), word.end());
  }
  return words;
}

// Domains spell "ü" as "u" or "ue", and join words with a hyphen or without.
std::string InOneSpelling(std::string_view word) {
  std::string spelled;
  for (const char c : word) {
    const bool is_umlaut = c == 'e' && !spelled.empty() && std::string_view("aou").contains(spelled.back());
    if (!is_umlaut && c != '-') spelled += c;
  }
  return spelled;
}

}  // namespace

std::string LatinWords(std::string_view text) {
  std::string words;
  words.reserve(text.size());
  for (const char c : mail::FoldLetters(text)) {
    if (mail::IsAsciiAlnum(c)) {
      words += mail::LowerAscii(c);
    } else if (!words.ends_with(' ')) {
      words += ' ';
    }
  }
  return words;
}

std::string FoldName(std::string_view name) {
  return mail::IsAscii(name) ? mail::LowerAscii(name) : mail::FoldUtf8(mail::FoldLetters(name));
}

std::string WithoutServiceWords(std::string_view label) {
  std::string core;
  for (const std::string& word : WordsOfName(label)) core += IsServiceWord(word) ? "" : word;
  return core;
}

bool IsServiceOf(std::string_view brand, std::string_view name) {
  return std::ranges::all_of(WordsOfName(name),
                             [brand](const std::string& word) { return word == brand || IsServiceWord(word); });
}

bool NameMatchesLabel(std::string_view name, std::string_view label) {
  if (label.size() < 2 || IsServiceWord(label)) return false;
  const std::string wanted = InOneSpelling(label);
  std::string joined;
  std::string initials;
  for (const std::string& word : WordsOfName(name)) {
    const std::string spelled = InOneSpelling(word);
    if (spelled == wanted) return true;
    if (word.size() >= kTellingLettersMin && !IsServiceWord(word) && wanted.contains(spelled)) return true;
    joined += spelled;
    initials += word.front();
  }
  return initials == label || joined == wanted || (wanted.size() >= kTellingLettersMin && joined.contains(wanted));
}

bool NameIsUnlikeMailbox(std::string_view name, std::string_view local_part) {
  const std::string mailbox = InOneSpelling(local_part);
  std::string initials;
  for (const std::string& word : WordsOfName(name)) {
    const std::string spelled = InOneSpelling(word);
    if (word.size() > 2 ? mailbox.contains(spelled.substr(0, kTellingLettersMin)) : mailbox == spelled) return false;
    initials += word.front();
  }
  return !initials.empty() && initials != local_part;
}

}  // namespace filter::signals
