// FilterTree: the filter of an Email/query (RFC 8621 §4.4.1), checked and with one test in each leaf.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "imap/proto/search_key.h"
#include "jmap/proto/query.h"
#include "jmap/query/keyword_check.h"
#include "jmap/query/query_scope.h"
#include "jmap/query/search_terms.h"

namespace jmap {

// Of a whole filter. Each text condition may read all messages.
inline constexpr std::size_t kTextConditionsMax = 16;
inline constexpr std::size_t kSearchTermsMax = 32;

// Which members count is said beside the kind.
struct FilterNode {
  enum class Kind : std::uint8_t {
    kAnd,                 // operands; none at all is true.
    kOr,                  // operands.
    kNot,                 // operands: none of them matches.
    kInMailbox,           // mailboxes: none or one.
    kInMailboxOtherThan,  // mailboxes, ascending.
    kBefore,              // date.
    kSmaller,             // size_bytes.
    kKeyword,             // index, into FilterTree::keywords.
    kText,                // index, into FilterTree::texts.
    kHasAttachment,
  };

  Kind kind = Kind::kAnd;
  std::vector<FilterNode> operands{};
  std::vector<store::MailboxId> mailboxes{};
  std::chrono::sys_seconds date{};
  std::uint64_t size_bytes = 0;
  std::size_t index = 0;
};

struct FilterTree {
  FilterNode root{};  // An AND, and none of its operands is one.
  std::vector<KeywordCheck> keywords{};
  std::vector<imap::SearchKey> texts{};
  bool uses_mailboxes = false;
  // What a snippet marks: the terms that a matching Email has, and not those that it must lack.
  std::vector<SearchTerm> subject_terms{};
  std::vector<SearchTerm> body_terms{};
};

// A mailbox that the user does not know of is empty. Errors: invalidArguments, unsupportedFilter.
Outcome<FilterTree> ParseFilterTree(QueryScope scope, const Filter& filter);

}  // namespace jmap
