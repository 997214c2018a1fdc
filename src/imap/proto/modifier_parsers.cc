// The parameters of SELECT and the modifiers of FETCH (RFC 4466, RFC 7162 §7, RFC 9394 §4).
#include <string>

#include "imap/proto/argument_parsers.h"

namespace imap {
namespace {

using base::Errc;
using base::Error;
using base::Result;

// Sample pairs of numbers and UIDs, with which a server may shorten its response. They are read and not used.
Result<> SkipSequenceMatchData(Lexer& in) {
  RETURN_IF_ERROR(in.Opening());
  RETURN_IF_ERROR(in.SetText());
  RETURN_IF_ERROR(in.Space());
  RETURN_IF_ERROR(in.SetText());
  return in.Closing();
}

Result<KnownState> ParseKnownState(Lexer& in, const ParseLimits& limits) {
  KnownState known;
  RETURN_IF_ERROR(in.Space());
  RETURN_IF_ERROR(in.Opening());
  ASSIGN_OR_RETURN(known.uid_validity, in.NonZeroNumber());
  RETURN_IF_ERROR(in.Space());
  ASSIGN_OR_RETURN(known.modseq, in.ModSequence());
  std::string_view uids = "1:*";
  bool has_more = in.Continues();
  if (has_more && in.Peek() != '(') {
    ASSIGN_OR_RETURN(uids, in.SetText());
    has_more = in.Continues();
  }
  ASSIGN_OR_RETURN(known.uids, SequenceSet::Parse(uids, limits.set_ranges_max));
  if (has_more) RETURN_IF_ERROR(SkipSequenceMatchData(in));
  RETURN_IF_ERROR(in.Closing());
  return known;
}

}  // namespace

Result<> ParseSelectParameters(Lexer& in, const ParseLimits& limits, Select* select) {
  RETURN_IF_ERROR(in.Opening());
  do {
    ASSIGN_OR_RETURN(const std::string name, in.Word());
    if (name == "CONDSTORE") {
      select->condstore = true;
    } else if (name == "QRESYNC") {
      ASSIGN_OR_RETURN(select->qresync, ParseKnownState(in, limits));
    } else {
      return Error(Errc::kInvalid, "unknown SELECT parameter " + name.substr(0, 40));
    }
  } while (in.Continues());
  return in.Closing();
}

Result<> ParseFetchModifiers(Lexer& in, Fetch* fetch) {
  RETURN_IF_ERROR(in.Opening());
  do {
    ASSIGN_OR_RETURN(const std::string name, in.Word());
    if (name == "CHANGEDSINCE" && !fetch->changed_since) {
      RETURN_IF_ERROR(in.Space());
      ASSIGN_OR_RETURN(fetch->changed_since, in.ModSequence());
    } else if (name == "VANISHED" && fetch->uid) {
      fetch->vanished = true;
    } else if (name == "PARTIAL" && fetch->uid) {
      ASSIGN_OR_RETURN(fetch->partial, ParsePartialRange(in));
    } else {
      return Error(Errc::kInvalid, "FETCH takes the modifier CHANGEDSINCE, and UID FETCH also VANISHED and PARTIAL");
    }
  } while (in.Continues());
  if (fetch->vanished && !fetch->changed_since) return Error(Errc::kInvalid, "VANISHED needs CHANGEDSINCE");
  return in.Closing();
}

Result<PartialRange> ParsePartialRange(Lexer& in) {
  PartialRange range;
  RETURN_IF_ERROR(in.Space());
  range.is_from_end = in.Take('-');
  ASSIGN_OR_RETURN(range.from, in.NonZeroNumber());
  RETURN_IF_ERROR(in.Expect(':'));
  if (range.is_from_end) RETURN_IF_ERROR(in.Expect('-'));
  ASSIGN_OR_RETURN(range.to, in.NonZeroNumber());
  return range;
}

}  // namespace imap
