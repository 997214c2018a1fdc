// LIST and LSUB (RFC 3501 §6.3.8) with selection and return options (RFC 5258, RFC 5819, RFC 6154 §3).
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "imap/proto/argument_parsers.h"
#include "imap/proto/mailbox_name.h"

namespace imap {
namespace {

using base::Errc;
using base::Error;
using base::Result;

struct OptionName {
  std::string_view name;
  std::uint8_t option;
};
// REMOTE asks for what lies on other servers too: there is none.
constexpr std::array<OptionName, 4> kSelections = {{
    {"SUBSCRIBED", List::kSubscribed},
    {"SPECIAL-USE", List::kSpecialUse},
    {"RECURSIVEMATCH", List::kRecursiveMatch},
    {"REMOTE", 0},
}};
// CHILDREN and SPECIAL-USE are told in any case.
constexpr std::array<OptionName, 3> kReturns = {{
    {"SUBSCRIBED", List::kSubscribed},
    {"CHILDREN", 0},
    {"SPECIAL-USE", List::kSpecialUse},
}};

// "(SUBSCRIBED REMOTE)", behind its parenthesis. `status` is null where STATUS is no option.
template <class Table>
Result<std::uint8_t> ParseOptions(Lexer& in, const Table& known, std::string_view what,
                                  std::vector<StatusItem>* status) {
  std::uint8_t options = 0;
  if (in.Take(')')) return options;
  do {
    ASSIGN_OR_RETURN(const std::string name, in.Word());
    if (name == "STATUS" && status != nullptr) {
      RETURN_IF_ERROR(in.Space());
      ASSIGN_OR_RETURN(*status, ParseStatusItems(in));
      continue;
    }
    const auto found = std::ranges::find(known, name, &OptionName::name);
    if (found == known.end()) {
      return Error(Errc::kInvalid, fmt::format("unknown LIST {} option {}", what, name.substr(0, 40)));
    }
    options |= found->option;
  } while (in.Continues());
  RETURN_IF_ERROR(in.Closing());
  return options;
}

// A pattern or a reference that is no modified UTF-7 matches no name, and is no fault of the command.
Result<> ParsePattern(Lexer& in, List* list) {
  ASSIGN_OR_RETURN(const std::string text, in.ListPattern());
  auto pattern = DecodeMailboxName(text, in.names());
  if (pattern.has_value()) list->patterns.push_back(*std::move(pattern));
  return {};
}

// What stands before the patterns. False: nothing below it can match.
Result<bool> ParseReference(Lexer& in, List* list) {
  ASSIGN_OR_RETURN(const std::string text, in.AString());
  auto reference = DecodeMailboxName(text, in.names());
  if (!reference.has_value()) return false;
  list->reference = *std::move(reference);
  return true;
}

Result<> ParsePatterns(Lexer& in, const ParseLimits& limits, List* list) {
  if (!in.TakeOpening()) {
    return ParsePattern(in, list);
  }
  list->extended = true;
  std::size_t count = 0;
  do {
    if (count++ == limits.list_patterns_max) {
      return Error(Errc::kInvalid, fmt::format("at most {} patterns may be listed at once", limits.list_patterns_max));
    }
    RETURN_IF_ERROR(ParsePattern(in, list));
  } while (in.Continues());
  return in.Closing();
}

Result<> ParseReturn(Lexer& in, List* list) {
  if (!in.Continues()) return {};
  if (!in.TakeText("RETURN")) return Error(Errc::kInvalid, "after the patterns of LIST only RETURN may stand");
  list->extended = true;
  RETURN_IF_ERROR(in.Space());
  RETURN_IF_ERROR(in.Opening());
  ASSIGN_OR_RETURN(list->returns, ParseOptions(in, kReturns, "return", &list->status));
  return {};
}

}  // namespace

Result<Command> ParseList(Lexer& in, const ParseLimits& limits) {
  List list;
  RETURN_IF_ERROR(in.Space());
  if (in.TakeOpening()) {
    list.extended = true;
    ASSIGN_OR_RETURN(list.selection, ParseOptions(in, kSelections, "selection", nullptr));
    // RFC 5258 §3: it says how another one is to be understood.
    if (list.selection == List::kRecursiveMatch) {
      return Error(Errc::kInvalid, "RECURSIVEMATCH stands beside another selection option");
    }
    RETURN_IF_ERROR(in.Space());
  }
  ASSIGN_OR_RETURN(const bool can_match, ParseReference(in, &list));
  RETURN_IF_ERROR(in.Space());
  RETURN_IF_ERROR(ParsePatterns(in, limits, &list));
  if (!can_match) list.patterns.clear();
  RETURN_IF_ERROR(ParseReturn(in, &list));
  return Command(std::move(list));
}

Result<Command> ParseXlist(Lexer& in, const ParseLimits& limits) {
  ASSIGN_OR_RETURN(Command command, ParseList(in, limits));
  std::get<List>(command).xlist = true;
  return command;
}

Result<Command> ParseLsub(Lexer& in, const ParseLimits&) {
  List list{.lsub = true};
  RETURN_IF_ERROR(in.Space());
  ASSIGN_OR_RETURN(const bool can_match, ParseReference(in, &list));
  RETURN_IF_ERROR(in.Space());
  RETURN_IF_ERROR(ParsePattern(in, &list));
  if (!can_match) list.patterns.clear();
  return Command(std::move(list));
}

}  // namespace imap
