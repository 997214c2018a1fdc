// Fetches one account's mail from the old server, the newest first. docs/design/accounts.md, "Migration"
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/clock.h"
#include "base/fields.h"
#include "gateway/client.h"
#include "migration/old_server.h"

namespace migration {

// An account record for each folder of the old server, by a digest of its name there. docs/format/accounts.md
struct FolderProgress {
  static constexpr std::string_view kName = "migration/";
  static constexpr std::uint8_t kRecordVersion = 1;

  store::MailboxId mailbox{};  // Where its mail goes, also after the user has renamed that.
  std::uint32_t uid_validity = 0;
  std::uint32_t uids_done = 0;  // All mail below this UID has been gone through.
  std::uint64_t mails = 0;      // Of that.
  std::uint64_t mails_left_out = 0;
  std::string name{};  // At the old server. Empty: written by a version that could skip messages unnoticed.
  std::vector<std::uint32_t> uids_left_out{};  // Ascending. Each round tries them again.
  std::string why_left_out{};                  // For the last of them that was tried.

  friend bool operator==(const FolderProgress&, const FolderProgress&) = default;
  friend auto Fields(base::Of<FolderProgress> auto& v) {
    return std::tie(v.mailbox, v.uid_validity, v.uids_done, v.mails, v.mails_left_out, v.name, v.uids_left_out,
                    v.why_left_out);
  }
};

struct Fetched {
  std::uint64_t mails = 0;                        // By all turns, as far as this one has seen.
  std::optional<std::uint64_t> mails_left_out{};  // Nothing: the turn failed before it knew.
  std::string trouble{};                          // What failed, and the messages that are left out.
  bool is_complete = false;  // Each message that the server lists is here, or in a FolderProgress::uids_left_out.
  bool is_out_of_time = false;
};

// The newest messages of every folder come first, then the rest, until `slice` is over. It may be stopped at any
// moment: no message is stored twice. Thread: the engine's.
async::Task<Fetched> FetchMail(gateway::Client* mail, store::AccountId account, OldServer* server,
                               std::chrono::seconds slice);

}  // namespace migration
