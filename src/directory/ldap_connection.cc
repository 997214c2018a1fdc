#include "directory/ldap_connection.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "directory/ldap_session.h"
#include "directory/placeholders.h"
#include "mail/ascii.h"

namespace directory {
namespace {

using base::Result;

constexpr std::size_t kGroupEntriesMax = 5000;

class LdapConnection final : public Connection {
 public:
  LdapConnection(const Settings* settings, std::unique_ptr<LdapSession> session)
      : settings_(settings), session_(std::move(session)) {}

  int socket() const override { return session_->socket(); }

  Result<Entry> Find(const std::string& address, Wanted wanted) override {
    if (address.starts_with('@')) return Entry();
    RETURN_IF_ERROR(BindAsService());
    ASSIGN_OR_RETURN(const std::vector<LdapEntry> people,
                     session_->SearchBelow(settings_->base, FillFilter(settings_->user_filter, address),
                                           {settings_->address_attribute, settings_->quota_attribute, IdAttribute()}));
    if (people.empty() && wanted == Wanted::kAll) return FindGroup(address);
    Entry entry;
    for (const LdapEntry& person : people) {
      // The first address of a person is that of the account. All others that the filter finds are aliases.
      std::string own = AddressOf(person).value_or(address);
      if (own == address && entry.user) {
        return base::Error(base::Errc::kInvalid,
                           fmt::format("both {} and {} have this address", entry.user->dn, person.dn));
      }
      if (own == address) {
        ASSIGN_OR_RETURN(entry.user, ReadUser(person));
      }
      entry.targets.push_back(std::move(own));
    }
    return entry;
  }

  Result<std::optional<std::string>> FindAddress(const UserId& id) override {
    if (id.value.empty() || id.source != IdAttribute()) return std::nullopt;
    RETURN_IF_ERROR(BindAsService());
    std::string escaped;  // RFC 4515 §3. An objectGUID is binary.
    for (const char c : id.value) escaped += fmt::format("\\{:02x}", static_cast<unsigned char>(c));
    ASSIGN_OR_RETURN(const std::vector<LdapEntry> people,
                     session_->SearchBelow(settings_->base, fmt::format("({}={})", id.source, escaped),
                                           {settings_->address_attribute}));
    return people.size() == 1 ? AddressOf(people.front()) : std::nullopt;
  }

  Result<bool> CheckPassword(const User& user, const std::string& password) override {
    // RFC 4513 §5.1: with an empty name or password the bind is anonymous, and succeeds.
    if (user.dn.empty() || password.empty()) return false;
    is_service_ = false;
    return session_->Bind(user.dn, password);
  }

 private:
  Result<> BindAsService() {
    if (is_service_) return {};
    ASSIGN_OR_RETURN(is_service_, session_->Bind(settings_->username, settings_->password));
    if (is_service_) return {};
    return base::Error(base::Errc::kInvalid, "the server refuses the username and the password of [[directory]]");
  }

  std::string IdAttribute() const {
    return settings_->id_attribute == "none" ? std::string() : mail::LowerAscii(settings_->id_attribute);
  }

  std::optional<std::string> AddressOf(const LdapEntry& entry) const {
    return CanonicalAddress(entry.FirstOf(settings_->address_attribute));
  }

  Result<User> ReadUser(const LdapEntry& person) {
    ASSIGN_OR_RETURN(const std::vector<LdapEntry> disabled,
                     session_->Read({person.dn}, settings_->disabled_filter, {}));
    return User{.dn = person.dn,
                .quota_bytes = ParseQuota(person.FirstOf(settings_->quota_attribute)),
                .is_disabled = !disabled.empty(),
                .id = {.source = IdAttribute(), .value = std::string(person.FirstOf(IdAttribute()))}};
  }

  // With the members of the groups within it, which need no address of their own.
  Result<Entry> FindGroup(const std::string& address) {
    const std::vector<std::string> attributes{settings_->address_attribute, settings_->member_attribute};
    ASSIGN_OR_RETURN(std::vector<LdapEntry> level,
                     session_->SearchBelow(settings_->base, FillFilter(settings_->group_filter, address), attributes));
    Entry entry{.is_group = !level.empty()};
    std::set<std::string> seen;
    while (!level.empty()) {
      std::vector<std::string> members;
      for (const LdapEntry& one : level) {
        const std::vector<std::string>& named = one.ValuesOf(settings_->member_attribute);
        const std::optional<std::string> own = AddressOf(one);
        if (named.empty() && own && own != address) entry.targets.push_back(*own);
        std::ranges::copy_if(named, std::back_inserter(members), [&seen](const std::string& dn) {
          return !dn.empty() && seen.insert(mail::LowerAscii(dn)).second;
        });
      }
      if (seen.size() > kGroupEntriesMax) {
        return base::Error(base::Errc::kInvalid, fmt::format("the group has more than {} members", kGroupEntriesMax));
      }
      ASSIGN_OR_RETURN(level, session_->Read(members, "(objectClass=*)", attributes));
    }
    return entry;
  }

  const Settings* settings_;
  std::unique_ptr<LdapSession> session_;
  bool is_service_ = false;  // The last bind was that of the settings.
};

}  // namespace

Result<std::unique_ptr<Connection>> ConnectToLdap(const Settings* settings, net::SocketBreaker* breaker) {
  ASSIGN_OR_RETURN(std::unique_ptr<LdapSession> session, LdapSession::Open(*settings, breaker));
  return std::make_unique<LdapConnection>(settings, std::move(session));
}

}  // namespace directory
