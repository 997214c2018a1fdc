#include "app/backup/account/restored_access.h"

#include <algorithm>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/login/login_state.h"
#include "accounts/profile.h"
#include "app/cli/pages.h"
#include "base/base64.h"
#include "store/sharing/access_list.h"

namespace app {

namespace json = boost::json;
using accounts::LoginState;
using base::Result;

RestoredAccess RestoredAccess::OfNewAccount(const backup::SavedAccount& saved, const CurrentAccount& current) {
  RestoredAccess result(saved);
  result.fate_ = current.state;
  if (current.state == AccountFate::kUnknown) return result;
  // A removed account that cannot be undeleted has no digests, so this copy of it gets no access.
  result.revoked_ = admin::RemoveRevokedAccess(current.access_digests, &result.access_);
  result.revoked_settings_ = admin::RemoveRevokedSettings(current.access_digests, &result.access_);
  // Without a password, a directory or an OAuth provider would still let its user in.
  LoginState login = LoginState::Of(result.access_.credentials.password_hash);
  if (current.was_locked || current.state != AccountFate::kPurged || result.revoked_.lacks_second_factor)
    login.is_locked = true;
  result.access_.credentials.password_hash = login.ToStored();
  return result;
}

Result<RestoredAccess> RestoredAccess::OfExistingAccount(TransferNode* node, const std::string& address,
                                                         const backup::SavedAccount& saved,
                                                         const CurrentAccount& current) {
  ASSIGN_OR_RETURN(const AccountValues present, ListValues(node, address));
  const auto is_script = [](std::string_view name) { return name.starts_with(store::kScriptPrefix); };
  // Scripts include each other, so adding one to the account's own could switch forwarding on.
  const bool has_scripts = std::ranges::any_of(present, [&](const auto& value) { return is_script(value.first); });
  RestoredAccess result(saved);
  std::erase_if(result.access_.values, [&](const store::AccountValue& value) {
    return present.contains(value.name) || (has_scripts && is_script(value.name));
  });
  result.revoked_ = admin::RemoveRevokedAccess({}, &result.access_);
  result.revoked_.has_password = false;
  if (current.state != AccountFate::kUnknown)
    result.revoked_settings_ = admin::RemoveRevokedSettings(current.access_digests, &result.access_);
  return result;
}

bool RestoredAccess::MayHaveBeenSecured() const {
  return fate_ != AccountFate::kUnknown && !LoginState::Of(access_.credentials.password_hash).has_password();
}

std::vector<std::string> RestoredAccess::Describe(TransferNode* node, const std::string& address) const {
  if (fate_ == AccountFate::kUnknown) return DescribeUnchecked(node, address);
  std::string_view why = "it may have been revoked after the backup";
  if (fate_ == AccountFate::kErased) why = "the account was erased";
  if (fate_ == AccountFate::kPurged) why = "it was changed or revoked after the backup";
  std::vector<std::string> sentences;
  const auto left_out = [&](const std::string& what) {
    sentences.push_back(fmt::format("{} is not restored, because {}", what, why));
  };
  if (revoked_.has_password) left_out("the password");
  if (revoked_.has_password) sentences.back() += fmt::format("; `posthorn user passwd {}` sets one", address);
  if (!revoked_.second_factors.empty())
    left_out("this part of the second factor (" + accounts::NameSome(revoked_.second_factors) + ")");
  for (const std::string& name : revoked_.secrets) left_out("the secret value " + name);
  if (!revoked_.forwarding.empty()) left_out("the forwarding to " + accounts::NameSome(revoked_.forwarding));
  if (!revoked_.script.empty())
    sentences.back() += fmt::format("; the script {} is stored, but not active", revoked_.script);
  if (!revoked_settings_.script.empty())
    sentences.push_back(
        fmt::format("the script {} is stored, but not active, because {}", revoked_settings_.script, why));
  if (!revoked_settings_.rules_script.empty()) {
    left_out("a part of its rules and automatic reply");
    sentences.back() += fmt::format("; the inactive script {} has them all", revoked_settings_.rules_script);
  }
  if (revoked_settings_.has_sender_text) left_out("a name or signature for sending");
  if (fate_ != AccountFate::kPresent && LoginState::Of(access_.credentials.password_hash).is_locked) {
    std::string_view cause = revoked_.lacks_second_factor ? ", because the backup lacks its second factor" : "";
    if (admin::IsMarkedAsOffboarded(access_.values))
      cause = revoked_.lacks_second_factor ? ", because it was offboarded, and the backup lacks its second factor"
                                           : ", because it was offboarded";
    sentences.push_back(fmt::format("{0} is locked{1}; `posthorn user unlock {0}` opens it", address, cause));
  }
  return sentences;
}

// The account may have been purged because its user has left, which the backup does not know.
std::vector<std::string> RestoredAccess::DescribeUnchecked(TransferNode* node, const std::string& address) const {
  std::vector<std::string> sentences;
  const LoginState login = LoginState::Of(access_.credentials.password_hash);
  if (!login.is_locked && login.has_password()) {
    sentences.push_back(fmt::format(
        "{0} is not locked, and its password of the backup's time works again; `posthorn user lock {0}` stops that",
        address));
  }
  if (access_.values.empty()) return sentences;
  const Result<json::object> shown = node->Call("forwarding.show", {{"address", address}});
  if (!shown) sentences.push_back("its forwarding cannot be checked now: " + shown.error().message());
  std::vector<std::string> targets;
  for (const json::object& row : RowsOf(shown.value_or(json::object()), "forwarding"))
    targets.push_back(TextOf(row, "to"));
  if (targets.empty()) return sentences;
  sentences.push_back(fmt::format("{0} has forwarding to {1}; `posthorn forwarding stop {0}` removes it", address,
                                  accounts::NameSome(targets)));
  return sentences;
}

Result<bool> HasLostOwner(TransferNode* node, const std::string& address, const backup::SavedAccount& saved) {
  if (!admin::HasOwner(saved.values.values)) return false;
  std::vector<store::AccountValue> values;
  for (const std::string_view name : {store::AccessList::kName, accounts::Profile::kName}) {
    const Result<json::object> value = node->Call("user.values.get", {{"address", address}, {"name", name}});
    if (!value && value.error().code() == base::Errc::kNotFound) continue;
    RETURN_IF_ERROR(value);
    ASSIGN_OR_RETURN(std::string bytes, base::DecodeBase64(TextOf(*value, "base64")));
    values.push_back({std::string(name), store::kNoRevision, std::move(bytes)});
  }
  return !admin::HasOwner(values);
}

}  // namespace app
