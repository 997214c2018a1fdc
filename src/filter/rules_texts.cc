#include "filter/rules_texts.h"

#include <algorithm>
#include <utility>

#include "filter/learn/mail_text.h"
#include "filter/mail_parts.h"
#include "mail/ascii.h"
#include "mail/header.h"
#include "mail/text.h"
#include "mail/typed_text.h"

namespace filter {
namespace {

using rules::Place;

// Patterns have plain spaces, quotes and hyphens, since the file was read so; and nobody foresees where a line breaks.
std::string OnOneLine(std::string text) {
  text = mail::AsSeen(std::move(text));
  std::size_t out = 0;
  for (const char c : text) {
    const bool is_space = mail::IsSpace(c);
    if (is_space && (out == 0 || text[out - 1] == ' ')) continue;
    text[out++] = is_space ? ' ' : c;
  }
  if (out > 0 && text[out - 1] == ' ') --out;
  text.resize(out);
  return text;
}

void AddFields(const rules::RuleSet& rules, const Mail& mail, std::vector<rules::Text>* texts) {
  mail::HeaderReader reader(mail.header());
  while (const auto field = reader.Next()) {
    if (!rules.LooksAtField(field->name)) continue;
    texts->push_back({.place = Place::kField,
                      .field = std::string(field->name),
                      .text = OnOneLine(mail::DecodeHeaderText(field->body))});
  }
}

// Files and types of all parts.
void AddParts(const mail::MimePart& part, std::string* files, std::string* types) {
  *types += part.type + '/' + part.subtype + '\n';
  if (std::string name = FileNameOf(part); !name.empty()) *files += OnOneLine(std::move(name)) + '\n';
  for (const mail::MimePart& child : part.children) AddParts(child, files, types);
}

bool EndsUrl(char c) {
  return mail::IsSpace(c) || std::string_view("<>\"'`()[]{}").contains(c);
}

// Where an address begins that stands in the word; npos: none does.
std::size_t BeginOfUrl(std::string_view word) {
  std::size_t begin = word.find("://");
  if (begin == std::string_view::npos) return mail::StartsWithIgnoreCase(word, "www.") ? 0 : begin;
  while (begin > 0 && mail::IsAsciiAlnum(word[begin - 1])) --begin;
  return begin;
}

// Anybody can say any name, and must not pass for the address that a rule trusts.
std::string UnlikeAnAddress(const std::string& helo) {
  const std::size_t behind_digits = helo.find_first_not_of("0123456789");
  const bool begins_with_number = behind_digits > 0 && behind_digits != std::string::npos && helo[behind_digits] == '.';
  return begins_with_number || (helo.contains(':') && !helo.starts_with('[')) ? '[' + helo + ']' : helo;
}

}  // namespace

std::vector<rules::Text> TextsFor(const rules::RuleSet& rules, const Mail& mail) {
  std::vector<rules::Text> texts;
  const auto add = [&](Place place, std::string text) {
    // Without the last line's end: '$' stands before it, and an empty line would be behind it.
    if (text.ends_with('\n')) text.pop_back();
    const bool is_empty_list = text.empty() && (place == Place::kFile || place == Place::kUrl);
    if (rules.LooksAt(place) && !is_empty_list) texts.push_back({.place = place, .text = std::move(text)});
  };
  AddFields(rules, mail, &texts);
  if (rules.LooksAt(Place::kBody) || rules.LooksAt(Place::kUrl)) {
    learn::MailText read = learn::ReadMail(mail.text);
    add(Place::kUrl, mail::AsSeen(std::move(read.links)) + FindUrls(read.text));
    add(Place::kBody, OnOneLine(std::move(read.text)));
  }
  if (rules.LooksAt(Place::kFile) || rules.LooksAt(Place::kType)) {
    std::string files;
    std::string types;
    AddParts(MailParts(mail).root(), &files, &types);
    add(Place::kFile, std::move(files));
    add(Place::kType, std::move(types));
  }
  add(Place::kSender, mail.sender);
  add(Place::kClient, mail.client_ip + '\n' + UnlikeAnAddress(mail.helo));
  return texts;
}

std::string FindUrls(std::string_view text) {
  std::string urls;
  while (!text.empty()) {
    const auto* const end = std::ranges::find_if(text, EndsUrl);
    std::string_view word = text.substr(0, static_cast<std::size_t>(end - text.begin()));
    text.remove_prefix(std::min(word.size() + 1, text.size()));
    while (!word.empty() && std::string_view(".,;:!?").contains(word.back())) word.remove_suffix(1);
    const std::size_t begin = BeginOfUrl(word);
    if (begin != std::string_view::npos) (urls += word.substr(begin)) += '\n';
  }
  return urls;
}

}  // namespace filter
