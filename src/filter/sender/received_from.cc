#include "filter/sender/received_from.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>
#include <vector>

#include "mail/ascii.h"
#include "mail/header/header.h"
#include "net/ip_text.h"

namespace filter::sender {
namespace {

constexpr std::size_t kFieldsMax = 30;  // More servers of ours stand in no row.
constexpr std::size_t kHeloBytesMax = 255;

// What stands between "from" and "by".
struct Clause {
  std::string_view name;                   // The first word.
  std::vector<std::string_view> comments;  // Without their parentheses.
};

Clause ReadClause(std::string_view text);
// Takes a comment with those in it from the front; one that does not end, ends with the text.
std::string_view TakeComment(std::string_view* text);
// "192.0.2.1", "IPv6:2001:db8::1" or nothing; of an IPv4 address in IPv6 clothes the former.
std::string ToAddress(std::string_view text);
// What follows "HELO " (qmail) or "helo=" (Exim) in a comment; empty: it says none.
std::string_view HeloIn(std::string_view comment);
// Whether a comment has only what the client said of itself: qmail's, and Exim's of a client without a name.
bool IsClientsWord(std::string_view comment);
std::string AddressIn(std::string_view comment);
bool IsLoopback(std::string_view ip);

}  // namespace

std::optional<ReceivedFrom> ParseReceivedFrom(std::string_view body) {
  constexpr std::string_view kFrom = "from";
  const std::string unfolded = mail::Unfold(body);
  std::string_view text = mail::Trim(unfolded);
  const bool has_client =
      mail::StartsWithIgnoreCase(text, kFrom) && text.size() > kFrom.size() && mail::IsSpace(text[kFrom.size()]);
  if (!has_client) return std::nullopt;
  text.remove_prefix(kFrom.size());
  const Clause clause = ReadClause(text);
  std::string_view helo;
  std::optional<std::string> address;
  for (const std::string_view comment : clause.comments) {
    if (helo.empty()) helo = HeloIn(comment);
    // The server's own word of the client is the first one; later ones may quote what the client said.
    if (!address.has_value() && !IsClientsWord(comment)) address = AddressIn(comment);
  }
  const bool is_literal = clause.name.starts_with('[');
  if (!address.has_value() && is_literal) address = ToAddress(clause.name.substr(1, clause.name.find(']') - 1));
  if (helo.empty()) helo = clause.name;
  return ReceivedFrom{.client_ip = address.value_or(""), .helo = std::string(helo.substr(0, kHeloBytesMax))};
}

ReceivedFrom FindOutsideClient(std::string_view header, const std::function<bool(const std::string& ip)>& is_ours) {
  mail::HeaderReader reader(header);
  std::size_t fields = 0;
  while (const auto field = reader.Next()) {
    if (!mail::EqualsIgnoreCase(field->name, "Received")) continue;
    if (++fields > kFieldsMax) break;
    std::optional<ReceivedFrom> from = ParseReceivedFrom(field->body);
    if (!from.has_value()) continue;  // From a program on the same machine, which had it from somewhere.
    if (from->client_ip.empty()) break;
    if (!IsLoopback(from->client_ip) && !is_ours(from->client_ip)) return *std::move(from);
  }
  return {};
}

namespace {

Clause ReadClause(std::string_view text) {
  Clause clause;
  while (!text.empty()) {
    if (mail::IsSpace(text.front())) {
      text.remove_prefix(1);
      continue;
    }
    if (text.front() == '(') {
      clause.comments.push_back(TakeComment(&text));
      continue;
    }
    const std::string_view word = text.substr(0, text.find_first_of(" \t("));
    if (word.starts_with(';') || mail::EqualsIgnoreCase(word, "by")) break;
    if (clause.name.empty()) clause.name = word;
    text.remove_prefix(word.size());
  }
  return clause;
}

std::string_view TakeComment(std::string_view* text) {
  std::size_t depth = 0;
  std::size_t at = 0;
  for (; at < text->size(); ++at) {
    const char c = (*text)[at];
    if (c == '\\') {
      ++at;
    } else if (c == '(') {
      ++depth;
    } else if (c == ')' && --depth == 0) {
      break;
    }
  }
  const std::string_view comment = text->substr(1, at < text->size() ? at - 1 : std::string_view::npos);
  text->remove_prefix(std::min(text->size(), at + 1));
  return comment;
}

std::string ToAddress(std::string_view text) {
  constexpr std::string_view kIpv6 = "IPv6:";
  if (mail::StartsWithIgnoreCase(text, kIpv6)) text.remove_prefix(kIpv6.size());
  const auto address = net::ParseIpAddress(text);
  return address.has_value() ? address->to_string() : std::string();
}

std::string_view HeloIn(std::string_view comment) {
  for (const std::string_view word : {"HELO ", "EHLO "}) {
    if (mail::StartsWithIgnoreCase(comment, word)) return mail::Trim(comment.substr(word.size()));
  }
  constexpr std::string_view kExim = "helo=";
  const std::size_t at = comment.find(kExim);
  const bool is_word = at == 0 || (at != std::string_view::npos && comment[at - 1] == ' ');
  if (!is_word) return {};
  const std::string_view helo = comment.substr(at + kExim.size());
  return helo.substr(0, helo.find(' '));
}

bool IsClientsWord(std::string_view comment) {
  constexpr std::array<std::string_view, 5> kWords = {"HELO ", "EHLO ", "helo=", "port=", "ident="};
  for (const std::string_view word : kWords) {
    if (mail::StartsWithIgnoreCase(comment, word)) return true;
  }
  return false;
}

// "[192.0.2.1] helo=..." of Exim, where what follows is the client's word; "name [192.0.2.1]" of most, where what
// stands before may be; "192.0.2.1" of Exchange and "ident@192.0.2.1" of qmail.
std::string AddressIn(std::string_view comment) {
  comment = mail::Trim(comment.substr(0, comment.find('(')));
  const std::size_t open = comment.starts_with('[') ? 0 : comment.rfind('[');
  if (open == std::string_view::npos) return ToAddress(comment.substr(comment.rfind('@') + 1));
  const std::string_view inner = comment.substr(open + 1);
  return ToAddress(inner.substr(0, inner.find(']')));
}

bool IsLoopback(std::string_view ip) {
  return ip.starts_with("127.") || ip == "::1";
}

}  // namespace
}  // namespace filter::sender
