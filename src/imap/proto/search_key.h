// The expression of a SEARCH (RFC 3501 §6.4.4) as a tree.
#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "imap/proto/sequence_set.h"

namespace imap {

// A node. Which fields count is said beside the kind.
struct SearchKey {
  enum class Kind {
    kAnd,       // children; none at all is ALL.
    kOr,        // two children.
    kNot,       // one child.
    kSequence,  // set, message sequence numbers.
    kUid,       // set.
    kFlag,      // flag: one bit of SystemFlag.
    kKeyword,   // text.
    kRecent,
    kBefore,  // date: the internal date, without regard to time and zone. Likewise the next two.
    kOn,
    kSince,
    kOlder,       // number: the internal date lies so many seconds back, or more (RFC 5032).
    kYounger,     // number: so many, or fewer.
    kSentBefore,  // date: the Date field. Likewise the next two.
    kSentOn,
    kSentSince,
    kLarger,    // number.
    kSmaller,   // number.
    kHeader,    // field, text, of_addresses: the field holds the text; any field of that name when the text is empty.
    kBody,      // text.
    kText,      // text: in the header or the body.
    kModseq,    // modseq: changed since then, or at it (RFC 7162 §3.1.5).
    kSaved,     // saved_uids: "$" (RFC 5182).
    kEmailId,   // text (RFC 8474 §6). mailboxes::ResolveObjectIds() fills `ranges` with UIDs.
    kThreadId,  // Likewise.
  };
  Kind kind = Kind::kAnd;
  std::vector<SearchKey> children{};
  SequenceSet set{};
  std::vector<NumberRange> ranges{};          // Of `set`, filled by ResolveSets() when the command runs.
  std::span<const NumberRange> saved_uids{};  // Likewise.
  std::uint8_t flag = 0;
  std::uint32_t number = 0;
  std::uint64_t modseq = 0;
  std::chrono::sys_days date{};
  std::chrono::sys_seconds moment{};  // Of kOlder and kYounger, filled by ResolveIntervals() when the command runs.
  std::string field{};
  std::string text{};  // UTF-8.
  bool of_addresses =
      false;  // FROM, TO, CC, BCC: looked for in the addresses as ENVELOPE tells them, not in the field.
  // IMAP has no syntax for these two.
  bool is_whole_words = false;   // kHeader, kBody, kText: the text does not begin or end within a word.
  bool of_shown_fields = false;  // kText: of the header, only the bodies of From, To, Cc, Bcc and Subject count.
  // kBody, kText: which of the command's texts this is, from 0 in the order of the command. kHeader: likewise of its
  // header keys.
  std::size_t text_index = 0;
};

}  // namespace imap
