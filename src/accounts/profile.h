// Profile: what is known of the person who has an account. docs/format/accounts.md
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/fields.h"
#include "base/result.h"
#include "gateway/account_records.h"
#include "mail/ascii.h"

namespace accounts {

struct AdministratorLogin {
  base::WallTime time{};
  std::string administrator{};
  std::string service{};
  std::string client_ip{};

  friend bool operator==(const AdministratorLogin&, const AdministratorLogin&) = default;
  friend auto Fields(base::Of<AdministratorLogin> auto& v) {
    return std::tie(v.time, v.administrator, v.service, v.client_ip);
  }
};

// An account record.
struct Profile {
  static constexpr std::string_view kName = "profile";
  static constexpr std::uint8_t kRecordVersion = 1;
  static constexpr std::size_t kTextBytesMax = 256;
  static constexpr std::size_t kAdministratorLoginsMax = 20;

  std::string name{};
  std::string given_name{};
  std::string family_name{};
  std::string external_id{};      // SCIM's.
  bool is_deprovisioned = false;  // A SCIM client has deleted it, which locks it and keeps its mail.
  std::vector<std::string> former_addresses{};
  std::vector<AdministratorLogin> administrator_logins{};  // The newest last.
  std::string user_name{};  // At the identity provider; empty: the address. See identity/user_name.h.
  base::WallTime user_name_since{};
  bool is_locked_by_provider = false;  // Its lock is SCIM's `active: false`, and no administrator's.
  bool is_offboarded = false;          // Its lock, if it still has one, is that of `user offboard`.
  bool is_room = false;                // It is a team account that answers invitations by itself.
  std::string title{};
  std::string department{};
  std::string company{};
  std::string phone{};
  std::string mobile{};
  bool is_offboarding_unfinished = false;     // What its user has set up may still be in force.
  std::vector<std::uint64_t> room_domains{};  // The DomainIdentity::id of each domain that a room is granted to.

  friend bool operator==(const Profile&, const Profile&) = default;
  friend auto Fields(base::Of<Profile> auto& v) {
    return std::tie(v.name, v.given_name, v.family_name, v.external_id, v.is_deprovisioned, v.former_addresses,
                    v.administrator_logins, v.user_name, v.user_name_since, v.is_locked_by_provider, v.is_offboarded,
                    v.is_room, v.title, v.department, v.company, v.phone, v.mobile, v.is_offboarding_unfinished,
                    v.room_domains);
  }
};

// What describes the person, by its name in operations, in footers and in a directory's answers.
inline constexpr auto kPersonFields =
    std::to_array<std::pair<std::string_view, std::string Profile::*>>({{"name", &Profile::name},
                                                                        {"given_name", &Profile::given_name},
                                                                        {"family_name", &Profile::family_name},
                                                                        {"title", &Profile::title},
                                                                        {"department", &Profile::department},
                                                                        {"company", &Profile::company},
                                                                        {"phone", &Profile::phone},
                                                                        {"mobile", &Profile::mobile}});

// The name to show, which is made of its parts if a directory has given only those.
inline std::string FullNameOf(const Profile& profile) {
  if (!profile.name.empty()) return profile.name;
  return std::string(mail::Trim(profile.given_name + ' ' + profile.family_name));
}

inline async::Task<base::Result<Profile>> ReadProfile(gateway::Client* mail, store::Account account) {
  if (account.values_revision == store::kNoRevision) co_return Profile();
  ASSIGN_OR_CO_RETURN(const std::optional<Profile> profile, co_await gateway::ReadRecord<Profile>(mail, account.id));
  co_return profile.value_or(Profile());
}

// `edit` may run more than once.
inline async::Task<base::Result<>> EditProfile(gateway::Client* mail, store::AccountId account,
                                               std::function<void(Profile*)> edit) {
  return gateway::UpdateRecord<Profile>(mail, account, {}, [edit = std::move(edit)](std::optional<Profile>& stored) {
    Profile profile = stored.value_or(Profile());
    edit(&profile);
    if (stored || profile != Profile()) stored = std::move(profile);
    return base::Result<>();
  });
}

}  // namespace accounts
