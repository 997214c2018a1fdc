#include "mail/address/address_list.h"

#include <utility>

#include "mail/address/address_list_parser.h"
#include "mail/ascii.h"
#include "mail/header/header.h"

namespace mail {
namespace {

bool IsListSpecial(char c) {
  return c == ',' || c == ';' || c == ':' || c == '<' || c == '>' || c == '@';
}
bool IsWordByte(char c) {
  return !IsListSpecial(c) && !IsSpace(c) && c != '(' && c != '"';
}

// The size of the encoded word with which `text` begins, if it is a word of a name; else 0. RFC 2047 §5 forbids commas
// and the like in it, but programs write "=?iso-8859-2?Q?Nov=E1k,_Jan?=". It can hide no address.
std::size_t SizeOfEncodedName(std::string_view text) {
  if (!text.starts_with("=?")) return 0;
  std::size_t at = 0;
  for (int marks = 0; marks < 4; ++at) {
    if (at == text.size() || IsSpace(text[at]) || std::string_view("<>@\"").contains(text[at])) return 0;
    marks += text[at] == '?' ? 1 : 0;
  }
  const bool is_ended = at + 1 < text.size() && text[at] == '=' && (IsSpace(text[at + 1]) || text[at + 1] == '<');
  return is_ended ? at + 1 : 0;
}

std::optional<std::string> NoneIfEmpty(std::string text) {
  if (text.empty()) return std::nullopt;
  return text;
}

std::string WithoutNul(std::string_view text) {
  std::string clean(text);
  std::erase(clean, '\0');
  return clean;
}

std::string CommentText(std::string_view comment) {
  std::string text;
  for (std::size_t at = 0; at < comment.size(); ++at) {
    if (comment[at] == '\\' && at + 1 < comment.size()) ++at;
    text.push_back(comment[at]);
  }
  return Unfold(text);
}

}  // namespace

std::vector<ListedAddress> ParseAddressList(std::string_view body, std::size_t addresses_max) {
  ListParser parser(body, addresses_max);
  while (parser.Step()) {
  }
  return parser.TakeAddresses();
}

bool IsOneFullAddress(std::string_view body) {
  const auto is_plain = [](char c) { return IsAsciiAlnum(c) || (c != '\0' && std::string_view(".-_+=").contains(c)); };
  body = Trim(body);
  if (body.ends_with('>')) {
    const std::size_t angle = body.find('<');
    if (angle == std::string_view::npos) return false;
    std::string_view name = Trim(body.substr(0, angle));
    if (name.size() > 1 && name.starts_with('"') && name.ends_with('"')) name = name.substr(1, name.size() - 2);
    if (!std::ranges::all_of(name, [&](char c) { return is_plain(c) || c == ' '; })) return false;
    body = body.substr(angle + 1, body.size() - angle - 2);
  }
  const std::size_t at = body.find('@');
  if (at == std::string_view::npos) return false;
  const std::string_view local = body.substr(0, at);
  const std::string_view domain = body.substr(at + 1);
  return !local.empty() && !domain.empty() && std::ranges::all_of(local, is_plain) &&
         std::ranges::all_of(domain, is_plain);
}

std::vector<BareName> FindBareNames(std::string_view body, std::size_t addresses_max) {
  // With domains the names would run into what comes behind the NULs, which readers leave out.
  if (body.contains('\0')) return {};
  ListParser parser(body, addresses_max);
  while (parser.Step()) {
  }
  return parser.TakeBareNames();
}

bool ListParser::Step() {
  if (lexer_.AtEnd() || list_.size() >= addresses_max_) {
    if (std::exchange(is_in_group_, false)) list_.emplace_back();
    return false;
  }
  ReadElement();
  SkipRubbish();
  if (lexer_.Accept(';') && is_in_group_) {
    list_.emplace_back();
    is_in_group_ = false;
  } else {
    lexer_.Accept(',');
  }
  return true;
}

void ListParser::ReadElement() {
  lexer_.TakeComment();
  ReadWords();
  if (lexer_.Peek() == ':' && !is_in_group_ && !words_.empty()) {
    lexer_.Skip();
    list_.push_back({.mailbox = JoinPhrase(words_.size())});
    is_in_group_ = true;
    if (list_.size() >= addresses_max_) return;
    lexer_.TakeComment();
    ReadWords();
  }
  if (ReadAddress()) {
    // What follows without a comma is an address or nothing: "bob@example.test Bob" names one.
    do {
      ReadWords();
      if (words_.empty() && lexer_.Peek() != '<') return;
    } while (list_.size() < addresses_max_ && ReadAddress());
  } else if (!words_.empty()) {
    const char special = lexer_.Peek();
    if (lexer_.AtEnd() || special == ',' || special == ';') MarkLocalPart(0, words_.back().end);
    Push({.name = NoneIfEmpty(CommentText(lexer_.TakeComment())), .mailbox = JoinPhrase(words_.size())});
  }
}

bool ListParser::ReadAddress() {
  ListedAddress address;
  const char special = lexer_.Peek();
  if (special == '@') {
    ReadAddrSpec(address);
  } else if (special == '<') {
    address.name = NoneIfEmpty(JoinPhrase(words_.size()));
    lexer_.Skip();
    ReadAngleAddress(address);
  } else {
    return false;
  }
  lexer_.SkipSpace();
  if (!address.name) address.name = NoneIfEmpty(CommentText(lexer_.TakeComment()));
  Push(std::move(address));
  return true;
}

void ListParser::ReadWords() {
  words_.clear();
  for (;;) {
    const std::size_t before = lexer_.position();
    lexer_.SkipSpace();
    const bool is_apart = lexer_.position() != before;
    if (lexer_.AtEnd() || IsListSpecial(lexer_.Peek())) return;
    const std::size_t begin = lexer_.position();
    const std::size_t name_end = begin + SizeOfEncodedName(body_.substr(begin));
    const auto is_of_word = [this, name_end](char c) { return IsWordByte(c) || lexer_.position() < name_end; };
    std::string text = lexer_.Peek() == '"' ? lexer_.TakeQuoted() : WithoutNul(lexer_.TakeWhile(is_of_word));
    words_.push_back({.text = std::move(text), .is_apart = is_apart, .begin = begin, .end = lexer_.position()});
  }
}

void ListParser::ReadAddrSpec(ListedAddress& address) {
  const std::size_t start = LocalPartStart();
  address.name = NoneIfEmpty(JoinPhrase(start));
  address.mailbox = JoinLocalPart(start);
  lexer_.Skip();
  MarkLocalPart(start, lexer_.position());
  address.host = ReadHost();
  lexer_.SkipSpace();
  if (lexer_.Peek() != '<') return;
  // "bob@example.test <bob@example.test>": an address for a display name, unquoted. Wrong and common.
  address = {.name = *address.mailbox + "@" + *address.host};
  lexer_.Skip();
  ReadAngleAddress(address);
}

void ListParser::ReadAngleAddress(ListedAddress& address) {
  lexer_.SkipSpace();
  if (lexer_.Peek() == '@') {
    const std::string_view route = lexer_.TakeWhile([](char c) { return c != ':' && c != '>'; });
    address.adl = NoneIfEmpty(Unfold(route));
    lexer_.Accept(':');
  }
  ReadWords();
  address.mailbox = JoinLocalPart(0);
  MarkLocalPart(0, words_.empty() ? 0 : words_.back().end);
  if (lexer_.Accept('@')) {
    MarkLocalPart(0, lexer_.position());
    address.host = ReadHost();
  }
  local_part_.is_in_angle_brackets = true;
  // A '>' that is missing must not swallow the next address.
  lexer_.TakeWhile([](char c) { return c != '>' && c != ','; });
  lexer_.Accept('>');
}

std::string ListParser::ReadHost() {
  std::string host;
  lexer_.SkipSpace();
  if (lexer_.Peek() == '[') {
    host = WithoutNul(lexer_.TakeWhile([](char c) { return c != ']' && c != '>' && c != ',' && !IsSpace(c); }));
    if (lexer_.Accept(']')) host.push_back(']');
    return host;
  }
  for (;;) {
    const std::string_view word = lexer_.TakeWhile(IsWordByte);
    host.append(WithoutNul(word));
    lexer_.SkipSpace();
    // Obsolete syntax allows white space around the dots of a domain.
    if (word.empty() || (lexer_.Peek() != '.' && !host.ends_with('.'))) return host;
  }
}

void ListParser::SkipRubbish() {
  for (;;) {
    lexer_.SkipSpace();
    if (lexer_.AtEnd() || lexer_.Peek() == ',' || lexer_.Peek() == ';') return;
    if (lexer_.Peek() == '"') {
      lexer_.TakeQuoted();
    } else {
      lexer_.Skip();
    }
  }
}

std::string ListParser::JoinPhrase(std::size_t count) const {
  std::string phrase;
  for (std::size_t i = 0; i < count; ++i) {
    if (!phrase.empty() && words_[i].is_apart) phrase.push_back(' ');
    phrase.append(words_[i].text);
  }
  return phrase;
}

std::size_t ListParser::LocalPartStart() const {
  if (words_.empty()) return 0;
  std::size_t start = words_.size() - 1;
  while (start > 0 &&
         (!words_[start].is_apart || words_[start].text.starts_with('.') || words_[start - 1].text.ends_with('.'))) {
    --start;
  }
  return start;
}

std::string ListParser::JoinLocalPart(std::size_t start) const {
  std::string local;
  for (std::size_t i = start; i < words_.size(); ++i) local.append(words_[i].text);
  return local;
}

void ListParser::MarkLocalPart(std::size_t start, std::size_t end) {
  local_part_ = {};
  if (start >= words_.size()) return;
  // What stands in its place must not take a comment away.
  for (std::size_t i = start; i < words_.size(); ++i) {
    const std::size_t next = i + 1 < words_.size() ? words_[i + 1].begin : end;
    if (body_.substr(words_[i].end, next - words_[i].end).contains('(')) return;
  }
  local_part_ = {.begin = words_[start].begin, .end = end};
}

void ListParser::Push(ListedAddress address) {
  BareName local_part = std::exchange(local_part_, {});
  if (!address.mailbox || address.mailbox->empty()) {
    address.mailbox = kMissingMailbox;
    local_part = {};
  }
  // Without a host it would be read as the start of a group.
  if (!address.host || address.host->empty()) {
    address.host = kMissingHost;
    local_part.local = *address.mailbox;
    if (local_part.end > 0) bare_names_.push_back(std::move(local_part));
  }
  list_.push_back(std::move(address));
}

}  // namespace mail
