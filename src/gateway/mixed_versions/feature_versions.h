// The cluster versions that features without an entry or a call of their own wait for: Client::AllNodesHaveVersion().
#pragma once

#include <cstdint>

namespace gateway {

// Nodes read envelopes that have mail::Recipient::sent_to.
inline constexpr std::uint32_t kVersionWithSentTo = 5;
// Their search indexes and filters go by mail/text/search_text.h.
inline constexpr std::uint32_t kVersionWithVisibleText = 5;
// They know store::kAnyone. An older node would drop its exceptions, and let it follow an owner to another domain.
inline constexpr std::uint32_t kVersionWithAnyone = 5;
// They know front::word::AskBindTurn. An older node would end the conversation at it.
inline constexpr std::uint32_t kVersionWithBindTurns = 5;
// They migrate with a master user or OAuth, and read the states of a dry run.
inline constexpr std::uint32_t kVersionWithSiteLogin = 5;
// They check passwords against the hashes of auth/passlib_hash.h.
inline constexpr std::uint32_t kVersionWithPasslibHashes = 5;
// They run the Sieve extensions of sieve::Extensions::HasRecent().
inline constexpr std::uint32_t kVersionWithSieveMime = 5;
// They know the entries, rows and calls of JMAP.
inline constexpr std::uint32_t kVersionWithJmap = 5;
// They know the entry and the calls of calendars and address books, and hide their mailboxes.
inline constexpr std::uint32_t kVersionWithCollections = 6;
// They know accounts::Alias::is_pattern. An older node would take such an alias literally, and refuse its mail.
inline constexpr std::uint32_t kVersionWithAliasPatterns = 6;
// They enforce the policy settings from accounts::Setting::kReceiving on.
inline constexpr std::uint32_t kVersionWithMailPolicies = 6;
// They know accounts::MailingList::takes_posts and mail::ListRole. An older node would pass the moderator by.
inline constexpr std::uint32_t kVersionWithListPosts = 6;

}  // namespace gateway
