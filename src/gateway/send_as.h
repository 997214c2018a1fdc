// The right of one account to send mail as another one. docs/design/mail-service.md, "Sending as somebody else"
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "async/asio.h"
#include "base/fields.h"
#include "base/result.h"
#include "gateway/client.h"

namespace gateway {

// A row of the site table. docs/format/accounts.md
struct SendAsRight {
  static constexpr std::string_view kName = "send-as/";
  static constexpr std::uint8_t kRecordVersion = 1;
  static constexpr std::uint32_t kUsersMax = 100;  // Of one owner.

  store::AccountId owner{};  // Whose address may be used.
  store::AccountId user{};

  // What the keys of an owner's rows begin with.
  static std::string PrefixOf(store::AccountId owner);
  std::string Key() const;

  friend bool operator==(const SendAsRight&, const SendAsRight&) = default;
  friend auto Fields(base::Of<SendAsRight> auto& v) { return std::tie(v.owner, v.user); }
};

// By this node's replica of the site table. Both addresses are canonical. It borrows the client. Thread: any.
async::Task<base::Result<bool>> HasSendAsRight(Client* client, std::string owner, std::string user);
// Whether an account has this address, and is no team.
async::Task<base::Result<bool>> IsPersonalAccount(Client* client, std::string address);

}  // namespace gateway
