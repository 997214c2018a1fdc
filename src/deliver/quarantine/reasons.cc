#include "deliver/quarantine/reasons.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace deliver::held {
namespace {

constexpr std::size_t kSentencesMax = 3;

struct PlainWords {
  std::string_view reason;  // As in docs/reference/filter.md; one that ends in '_' is a prefix.
  std::string_view words;
};
constexpr PlainWords kPlainWords[] = {
    {"program_attached", "A program is attached."},
    {"program_in_archive", "There is a program in an attached archive."},
    {"script_attached", "Its attachment would run a program when you open it."},
    {"parts_unread", "Not all of its attachments can be checked."},
    {"attachment_unread", "One of its attachments cannot be checked for links."},
    {"virus_scan_skipped", "It is too large to be checked for viruses."},
    {"text_unread", "It is too long to be checked completely."},
    {"own_domain", "It claims to be from one of our own users, but the sender did not log in."},
    {"dmarc_fail", "Its sender could not be verified."},
    {"from_domain_missing", "Its sender's domain does not exist."},
    {"spf_", "It was not sent by one of its sender's mail servers."},
    {"several_from", "It names several authors."},
    {"too_many_authors", "It names several authors."},
    {"header_too_long", "It hides who wrote it and what it says."},
    {"no_from", "It does not say who wrote it."},
    {"no_date", "It lacks header fields that every mail client writes."},
    {"no_message_id", "It lacks header fields that every mail client writes."},
    {"helo_is_ours", "The server that it came from pretends to be ours."},
    {"helo_", "The server that it came from does not say its name."},
    {"no_reverse_dns", "The server that it came from has no name."},
    {"reverse_dns_differs", "The server that it came from has a wrong name."},
    {"dns_list", "The server that it came from is on a spam blocklist."},
    {"dns_domain_list", "Its sender or one of its links is on a blocklist of spam domains."},
    {"milter_spam", "An external filter classified it as spam."},
    {"reported", "Mail like it is known to be spam."},
    {"spam_trap", "It was also sent to an address that only spammers use."},
    {"looks_like_spam", "Its text reads like spam."},
};

std::string SentenceOf(const mail::Reason& reason) {
  for (const PlainWords& plain : kPlainWords) {
    const bool is_it =
        plain.reason.ends_with('_') ? reason.name.starts_with(plain.reason) : reason.name == plain.reason;
    if (is_it) return std::string(plain.words);
  }
  std::string name = reason.name;
  std::ranges::replace(name, '_', ' ');
  return fmt::format("It matches the rule \"{}\".", name);
}

}  // namespace

std::string WhyHeld(const mail::Verdict& verdict) {
  std::vector<std::string> sentences;
  for (const mail::Reason& reason : verdict.reasons) {
    if (reason.weight <= 0 || sentences.size() == kSentencesMax) continue;
    std::string sentence = SentenceOf(reason);
    const bool is_new = std::ranges::find(sentences, sentence) == sentences.end();
    if (is_new) sentences.push_back(std::move(sentence));
  }
  return sentences.empty() ? "It looks like spam." : fmt::format("{}", fmt::join(sentences, " "));
}

}  // namespace deliver::held
