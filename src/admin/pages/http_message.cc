#include "admin/pages/http_message.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "base/hex.h"
#include "mail/ascii.h"

namespace admin {
namespace {

std::string Unescape(std::string_view text) {
  std::string spaced(text);
  std::ranges::replace(spaced, '+', ' ');
  return base::UnescapeHex(spaced, '%');
}

bool IsUnreserved(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '.' ||
         c == '_' || c == '~';
}

// Removes the text up to the next separator, and the separator.
std::string_view TakeListItem(std::string_view* list, char separator) {
  const std::string_view item = list->substr(0, list->find(separator));
  list->remove_prefix(std::min(item.size() + 1, list->size()));
  return mail::Trim(item);
}

double WeightIn(std::string_view parameters) {
  double weight = 1;
  while (!parameters.empty()) {
    const std::string_view parameter = TakeListItem(&parameters, ';');
    if (!parameter.starts_with("q=") && !parameter.starts_with("Q=")) continue;
    std::from_chars(parameter.data() + 2, parameter.data() + parameter.size(), weight);
  }
  return weight >= 0 && weight <= 1 ? weight : 0;
}

}  // namespace

HttpAnswer PlainTextAnswer(unsigned status, std::string_view text) {
  return {.status = status, .content_type = "text/plain; charset=utf-8", .body = std::string(text)};
}

HttpAnswer BrowserPage(std::string content_type, std::string body) {
  return {.status = 200,
          .content_type = std::move(content_type),
          .body = std::move(body),
          .fields =
              "Content-Security-Policy: default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
              "img-src data:; form-action 'self'; base-uri 'none'; frame-ancestors 'none'\r\n"
              "Cross-Origin-Resource-Policy: same-origin\r\n"
              "Referrer-Policy: no-referrer\r\n"};
}

std::string_view CookieIn(std::string_view field, std::string_view name) {
  while (!field.empty()) {
    std::string_view pair = field.substr(0, field.find(';'));
    field.remove_prefix(std::min(pair.size() + 1, field.size()));
    pair.remove_prefix(std::min(pair.find_first_not_of(' '), pair.size()));
    if (pair.starts_with(name) && pair.substr(name.size()).starts_with('=')) return pair.substr(name.size() + 1);
  }
  return {};
}

double AcceptWeight(std::string_view field, std::string_view media_type) {
  double weight = 0;
  while (!field.empty()) {
    std::string_view range = TakeListItem(&field, ',');
    if (mail::EqualsIgnoreCase(TakeListItem(&range, ';'), media_type)) weight = std::max(weight, WeightIn(range));
  }
  return weight;
}

std::string_view PathOf(std::string_view target) {
  constexpr std::string_view kScheme = "http://";
  if (target.starts_with(kScheme)) {
    target.remove_prefix(kScheme.size());
    const std::size_t slash = target.find('/');
    target = slash == std::string_view::npos ? "/" : target.substr(slash);
  }
  return target.substr(0, target.find('?'));
}

std::vector<std::pair<std::string, std::string>> ParametersOf(std::string_view target, std::size_t count_max) {
  std::vector<std::pair<std::string, std::string>> parameters;
  const std::size_t begin = target.find('?');
  std::string_view query = begin == std::string_view::npos ? "" : target.substr(begin + 1);
  query = query.substr(0, query.find('#'));
  while (!query.empty() && parameters.size() < count_max) {
    const std::string_view part = query.substr(0, query.find('&'));
    query.remove_prefix(std::min(part.size() + 1, query.size()));
    if (part.empty()) continue;
    const std::size_t equals = std::min(part.find('='), part.size());
    const std::string_view value = part.substr(std::min(equals + 1, part.size()));
    parameters.emplace_back(Unescape(part.substr(0, equals)), Unescape(value));
  }
  return parameters;
}

std::string EscapeParameter(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (IsUnreserved(c)) {
      out.push_back(c);
    } else {
      out += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
  }
  return out;
}

}  // namespace admin
