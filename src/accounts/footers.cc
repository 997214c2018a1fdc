#include "accounts/footers.h"

#include <optional>
#include <utility>

#include "accounts/profile.h"

namespace accounts {
namespace {

mail::PlaceholderValues PlaceholderValuesOf(const Profile& profile, const std::string& email) {
  mail::PlaceholderValues values{{"email", email}};
  for (const auto& [name, member] : kPersonFields) values.emplace(name, profile.*member);
  values["name"] = FullNameOf(profile);
  return values;
}

async::Task<base::Result<std::optional<store::AccountId>>> FindAccountOfAuthor(gateway::Client* mail, Author author) {
  base::Result<store::Recipient> account = co_await mail->FindRecipient(author.address);
  if (IsNotFound(account) && !author.user.empty()) account = co_await mail->FindRecipient(author.user);
  if (IsNotFound(account)) co_return std::nullopt;
  CO_RETURN_IF_ERROR(account);
  co_return account->id;
}

}  // namespace

Author Author::Of(const routing::AddressBook& book, std::string_view sender, std::string_view user) {
  const base::Result<mail::Address> parsed = mail::Address::Parse(sender, mail::kStoredAddress);
  // JMAP's identity for a catch-all has this local part.
  std::string address = parsed && parsed->local != "*" ? book.AccountOf(*parsed) : std::string();
  if (address.empty()) return {.email = std::string(user), .address = std::string(user), .user = std::string(user)};
  return {.email = std::string(sender), .address = std::move(address), .user = std::string(user)};
}

base::Result<> CheckTemplate(std::string_view source) {
  return mail::CheckPlaceholders(source, PlaceholderValuesOf({}, {}));
}

async::Task<base::Result<mail::Footer>> FindFooter(gateway::Client* mail, TemplateSettings settings, Author author) {
  if (author.address.empty() || !MayHaveMailPolicies(mail->site_table())) co_return mail::Footer();
  ASSIGN_OR_CO_RETURN(const std::optional<store::AccountId> id, co_await FindAccountOfAuthor(mail, author));
  PolicyChain::Resolved text = PolicyTextOf(mail->site_table(), settings.text, author.address, id);
  PolicyChain::Resolved html = PolicyTextOf(mail->site_table(), settings.html, author.address, id);
  // Both forms must say the same, so a level that sets only one of them does not inherit the other.
  if (html.source < text.source) html.text.clear();
  if (text.source < html.source && !html.text.empty()) text.text.clear();
  mail::Footer source{std::move(text.text), std::move(html.text)};
  if (source.empty()) co_return source;
  co_return co_await FillTemplate(mail, std::move(source), std::move(author));
}

async::Task<base::Result<mail::Footer>> FillTemplate(gateway::Client* mail, mail::Footer source, Author author) {
  ASSIGN_OR_CO_RETURN(const std::optional<store::AccountId> id, co_await FindAccountOfAuthor(mail, author));
  std::optional<Profile> profile;
  if (id) {
    ASSIGN_OR_CO_RETURN(profile, co_await gateway::ReadRecord<Profile>(mail, *id));
  }
  co_return mail::FillFooter(source, PlaceholderValuesOf(profile.value_or(Profile()), author.email));
}

}  // namespace accounts
