#include "mail/thread_fields.h"

#include <utility>

#include "mail/ascii.h"
#include "mail/header.h"
#include "mail/text.h"

namespace mail {
namespace {

constexpr std::size_t kComparedSubjectBytesMax = 4096;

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
