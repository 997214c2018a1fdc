#include "managesieve/proto/request_reader.h"

#include <algorithm>
#include <charconv>
#include <string>
#include <utility>

namespace managesieve {
namespace {

constexpr std::size_t kWordsMax = 4;

// Takes "{12+}" from the end of the line. Clients of the drafts before RFC 5804 leave out the '+'.
std::optional<std::uint64_t> TakeLiteralSize(std::string_view* line) {
  const std::size_t open = line->rfind('{');
  if (!line->ends_with('}') || open == std::string_view::npos) return std::nullopt;
  const std::string_view digits = line->substr(open + 1, line->size() - open - (line->ends_with("+}") ? 3 : 2));
  std::uint32_t size = UINT32_MAX;  // An overflow leaves it so.
  const char* const end = digits.data() + digits.size();
  if (digits.empty() || std::from_chars(digits.data(), digits.data() + digits.size(), size).ptr != end)
    return std::nullopt;
  line->remove_suffix(line->size() - open);
  return size;
}

// Nothing: the closing quote is missing.
std::optional<Word> TakeWord(std::string_view* line) {
  Word word{.is_string = line->starts_with('"')};
  if (!word.is_string) {
    word.text = line->substr(0, line->find(' '));
    line->remove_prefix(word.text.size());
    return word;
  }
  for (std::size_t i = 1; i < line->size(); ++i) {
    if ((*line)[i] == '"') {
      line->remove_prefix(i + 1);
      return word;
    }
    if ((*line)[i] == '\\' && i + 1 < line->size()) ++i;
    word.text += (*line)[i];
  }
  return std::nullopt;
}

}  // namespace

std::optional<Request> RequestReader::Read(base::LineBuffer* input, const RequestLimits& limits) {
  while (request_.fault != Request::Fault::kFatal) {
    const std::string_view bytes = input->buffered().substr(0, missing_bytes_);
    if (!bytes.empty() && request_.fault == Request::Fault::kNone) request_.words.back().text += bytes;
    input->Consume(bytes.size());
    missing_bytes_ -= bytes.size();
    if (missing_bytes_ > 0) return std::nullopt;
    const auto line = input->TakeLine(limits.line_bytes_max);
    if (!line) return std::nullopt;
    // It may have announced a literal, whose text must not be taken for commands.
    if (line->is_too_long) SetFault(Request::Fault::kFatal);
    const std::optional<std::uint64_t> literal = AddLine(line->text);
    if (!literal) break;
    missing_bytes_ = *literal;
    literal_bytes_ += *literal;
    if (literal_bytes_ > limits.literal_bytes_max) {
      SetFault(literal_bytes_ > limits.dropped_bytes_max ? Request::Fault::kFatal : Request::Fault::kTooLarge);
    }
  }
  return std::exchange(*this, {}).request_;
}

std::optional<std::uint64_t> RequestReader::AddLine(std::string_view line) {
  const std::optional<std::uint64_t> literal = TakeLiteralSize(&line);
  while (request_.fault == Request::Fault::kNone) {
    line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
    if (line.empty()) break;
    std::optional<Word> word = TakeWord(&line);
    if (!word) SetFault(Request::Fault::kSyntax);
    if (word) AddWord(*std::move(word));
  }
  if (literal) AddWord({.is_string = true});
  return literal;
}

void RequestReader::AddWord(Word word) {
  if (request_.words.size() == kWordsMax) SetFault(Request::Fault::kSyntax);
  if (request_.fault == Request::Fault::kNone) request_.words.push_back(std::move(word));
}

void RequestReader::SetFault(Request::Fault fault) {
  request_.fault = std::max(request_.fault, fault);
}

}  // namespace managesieve
