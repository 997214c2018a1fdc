#include "filter/steps/rules_texts.h"

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <utility>

#include "filter/attachments/mail_parts.h"
#include "mail/ascii.h"
#include "mail/eight_bytes.h"
#include "mail/header/header.h"
#include "mail/mime/file_name.h"
#include "mail/text/composed_text.h"
#include "mail/text/text.h"
#include "mail/text/typed_text.h"

namespace filter {
namespace {

using rules::Place;

constexpr std::size_t kUsualTexts = 32;

// Whether they have no white space but single spaces.
bool IsAsOnOneLine(char before, std::uint64_t eight) {
  constexpr std::uint64_t kSpaces = ' ' * mail::kEachByte;
  const std::uint64_t earlier = eight << 8 | static_cast<unsigned char>(before);
  return !mail::HasByteBelow(eight, ' ') && !mail::HasByteBelow((eight ^ kSpaces) | (earlier ^ kSpaces), 1);
}

// Patterns have plain spaces, quotes and hyphens, since the file was read so; and nobody foresees where a line breaks.
std::string OnOneLine(std::string text) {
  text = mail::Composed(mail::AsSeen(std::move(text)));
  char* const bytes = text.data();
  const std::size_t size = text.size();
  std::size_t out = 0;
  char before = ' ';
  for (std::size_t at = 0; at < size;) {
    if (at + 8 <= size && IsAsOnOneLine(before, base::LoadLe<std::uint64_t>(bytes + at))) {
      before = bytes[at + 7];
      std::memmove(bytes + out, bytes + at, 8);
      at += 8;
      out += 8;
      continue;
    }
    for (const std::size_t end = std::min(at + 8, size); at < end; ++at) {
      const char c = mail::IsSpace(bytes[at]) ? ' ' : bytes[at];
      if (c != ' ' || before != ' ') bytes[out++] = c;
      before = c;
    }
  }
  if (out > 0 && text[out - 1] == ' ') --out;
  text.resize(out);
  return text;
}

void AddFields(const rules::RuleSet& rules, const Mail& mail, std::vector<rules::Text>* texts) {
  mail::HeaderReader reader(mail.header());
  while (const auto field = reader.Next()) {
    if (!rules.LooksAtField(field->name)) continue;
    const std::string name(field->name);
    std::string text = OnOneLine(mail::DecodeHeaderText(field->body));
    if (rules.LooksAt(Place::kHeaderLine)) {
      texts->push_back({.place = Place::kHeaderLine, .field = name, .text = name + ": " + text});
    }
    texts->push_back({.place = Place::kField, .field = name, .text = std::move(text)});
  }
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
  texts.reserve(kUsualTexts);
  const auto add = [&](Place place, std::string text, const std::string& field = {}) {
    // Without the last line's end: '$' stands before it, and an empty line would be behind it.
    if (text.ends_with('\n')) text.pop_back();
    const bool is_empty_list = text.empty() && (place == Place::kFile || place == Place::kUrl);
    if (rules.LooksAt(place) && !is_empty_list)
      texts.push_back({.place = place, .field = field, .text = std::move(text)});
  };
  AddFields(rules, mail, &texts);
  if (rules.LooksAt(Place::kBody) || rules.LooksAt(Place::kUrl)) {
    // One text for the body and one for each attachment, so that a hit can name its place.
    const std::vector<learn::Url>& all = mail.content().urls;
    for (auto url = all.begin(); url != all.end();) {
      const std::string& attachment = url->attachment;
      std::string urls;
      for (; url != all.end() && url->attachment == attachment; ++url) (urls += url->url) += '\n';
      add(Place::kUrl, mail::AsSeen(std::move(urls)), attachment);
    }
    add(Place::kBody, OnOneLine(mail.content().text));
  }
  if (rules.LooksAt(Place::kFile) || rules.LooksAt(Place::kType)) {
    std::string files;
    std::string types;
    for (const MailPart& part : mail.parts.all()) {
      types += part.fields.type + '/' + part.fields.subtype + '\n';
      if (std::string name = mail::DecodeFileName(part.fields); !name.empty())
        files += OnOneLine(std::move(name)) + '\n';
    }
    add(Place::kFile, std::move(files));
    add(Place::kType, std::move(types));
  }
  add(Place::kSender, mail.sender);
  add(Place::kClient, mail.client_ip + '\n' + UnlikeAnAddress(mail.helo));
  return texts;
}

}  // namespace filter
