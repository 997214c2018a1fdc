// The operations on rooms.
#pragma once

#include "admin/operations/common.h"

// clang-format off
namespace admin::op {

inline constexpr std::size_t kRoomDomainsMax = 100;
inline constexpr Shape kRoom{"Room", {{kTexts, {"domains"}, "Whose users can book it"}}, &kAddress};

struct RoomAdd : OfAccount {
  static constexpr Declaration kDeclaration{"room.add", kChanges,
      "Create a room that answers invitations by itself, or make a team one", &kRoom};
  std::string name = OptionalText({"name", "What the directory shows", "--name TEXT"}, 256);
  std::vector<std::string> domains = Texts({"domains", "Serve these domains, in place of the earlier ones. It always serves its own",
      "--domain DOMAIN"}, kRoomDomainsMax);
};

struct RoomRemove : OfAccount {
  static constexpr Declaration kDeclaration{"room.remove", kChanges,
      "Make a room an ordinary team, which keeps its bookings", &kAddress};
};

}  // namespace admin::op
