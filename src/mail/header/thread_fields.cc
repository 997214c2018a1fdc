#include "mail/header/thread_fields.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/text/text.h"

namespace mail {
namespace {

constexpr std::size_t kComparedSubjectBytesMax = 4096;
constexpr std::size_t kSubjectPrefixesMax = 32;
constexpr std::size_t kSubjectPrefixBytesMax = 40;

// A prefix may have a counter, as in "AW [2]:", and two words outside ASCII, as in Arabic and Vietnamese.
std::optional<std::string_view> AfterSubjectPrefix(std::string_view subject) {
  const std::size_t colon = subject.substr(0, kSubjectPrefixBytesMax).find(':');
  if (colon == std::string_view::npos) return std::nullopt;
  std::string_view words = subject.substr(0, colon);
  words = words.substr(0, words.find_last_not_of(" 0123456789[]()") + 1);
  const bool is_ascii = std::ranges::all_of(words, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
  if (words.empty() || std::ranges::count(words, ' ') > (is_ascii ? 0 : 1)) return std::nullopt;
  // "Room 12:" and "Lunch 12:30" have no counter.
  if (subject.substr(words.size()).starts_with(' ') && subject[colon - 1] >= '0' && subject[colon - 1] <= '9')
    return std::nullopt;
  return subject.substr(colon + 1);
}

std::vector<std::string> ValidMessageIdsOf(std::string_view header, std::string_view field) {
  std::string_view body = FindHeader(header, field).value_or("");
  std::vector<std::string> ids;
  for (std::size_t end = body.find('>'); end != std::string_view::npos; end = body.find('>')) {
    if (const std::size_t begin = body.rfind('<', end); begin != std::string_view::npos) {
      std::string id(body.substr(begin + 1, end - begin - 1));
      std::erase_if(id, [](char c) { return c == '"' || IsSpace(c); });
      if (id.contains('@')) ids.push_back(std::move(id));
    }
    body.remove_prefix(end + 1);
  }
  return ids;
}

}  // namespace

BaseSubject BaseSubjectIn(std::string_view header) {
  return BaseSubjectOf(
      DecodeHeaderText(FindHeader(header, "subject").value_or(""), {.header_bytes_max = kComparedSubjectBytesMax}));
}

std::vector<std::string> SubjectsWithoutPrefixesIn(std::string_view header) {
  std::vector<std::string> subjects{BaseSubjectIn(header).key};
  while (subjects.size() <= kSubjectPrefixesMax) {
    const std::optional<std::string_view> rest = AfterSubjectPrefix(subjects.back());
    if (!rest) break;
    subjects.push_back(BaseSubjectTextOf(*rest));
  }
  return subjects;
}

std::string OwnMessageIdIn(std::string_view header) {
  std::vector<std::string> ids = ValidMessageIdsOf(header, "message-id");
  return ids.empty() ? std::string() : std::move(ids.front());
}

std::vector<std::string> AncestorsIn(std::string_view header, std::size_t count_max) {
  std::vector<std::string> ids = ValidMessageIdsOf(header, "references");
  if (ids.size() > count_max) ids.erase(ids.begin() + 1, ids.end() - static_cast<std::ptrdiff_t>(count_max - 1));
  if (!ids.empty()) return ids;
  // What follows the first ID of In-Reply-To is often an address.
  ids = ValidMessageIdsOf(header, "in-reply-to");
  if (ids.size() > 1) ids.resize(1);
  return ids;
}

}  // namespace mail
