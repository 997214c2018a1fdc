// Renames that nobody has typed, and that therefore have to complete by themselves: those of a directory and those of a
// whole domain. docs/design/identity.md, "Moves"
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include "accounts/site.h"
#include "base/fields.h"

namespace accounts {

// A row of the site table while the move is under way, by KeyOf() the account. docs/format/accounts.md
struct AccountMove {
  static constexpr std::string_view kName = "move/";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::string from{};
  std::string to{};
  // The record of an Alias or a MailingList that has the account's own address. A rename needs that row for itself.
  std::optional<std::string> alias{};
  std::optional<std::string> list{};

  friend bool operator==(const AccountMove&, const AccountMove&) = default;
  friend auto Fields(base::Of<AccountMove> auto& v) { return std::tie(v.from, v.to, v.alias, v.list); }
};

// The caller of both holds Site::changes.

// As RenameAccount(), but an alias that forwards the account's own address moves along. After an error that is
// no refusal, ResumeMoves() completes it.
async::Task<base::Result<>> MoveAccount(const Site* site, store::Account account, std::string to);
async::Task<base::Result<>> ResumeMoves(const Site* site);

// Whether something is in the way, which an administrator has to remove.
bool IsRefusedMove(const base::Result<>& moved);

}  // namespace accounts
