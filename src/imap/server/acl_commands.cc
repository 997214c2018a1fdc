#include "imap/server/acl_commands.h"

#include <array>
#include <utility>
#include <vector>

#include "imap/proto/response.h"
#include "mail/address/address.h"

namespace imap {
namespace {

// The canonical address of an identifier, or "anyone". One without a domain is in that of the mailbox's owner.
base::Result<std::string> UserOf(const std::string& identifier, const std::string& owner) {
  if (identifier == store::kAnyone) return identifier;
  if (identifier.starts_with('-')) return base::Error(base::Errc::kUnsupported, "there are no negative rights");
  const auto address = mail::Address::Parse(
      identifier.contains('@') ? identifier : identifier + owner.substr(owner.rfind('@')), mail::kStoredAddress);
  if (!address.has_value()) return base::Error(base::Errc::kInvalid, "the identifier must be a user's address");
  return address->CanonicalKey();
}

base::Result<store::RightsUpdate> ParseUpdate(std::string_view rights) {
  store::RightsUpdate update;
  if (rights.starts_with('+') || rights.starts_with('-')) {
    update.change = rights.front() == '+' ? store::FlagsChange::kAdd : store::FlagsChange::kRemove;
    rights.remove_prefix(1);
  }
  ASSIGN_OR_RETURN(update.rights, store::ParseRights(rights));
  return update;
}

async::Task<base::Result<mailboxes::FoundFolder>> FindAdministered(Conversation* c, std::string name) {
  ASSIGN_OR_CO_RETURN(mailboxes::FoundFolder found,
                      co_await c->mail->Find(std::move(name), store::MailboxDetail::kName));
  CO_RETURN_IF_ERROR(found.folder.Require(store::right::kAdminister));
  co_return found;
}

async::Task<base::Result<>> ChangeRights(Conversation* c, SetAcl set, store::RightsUpdate update) {
  ASSIGN_OR_CO_RETURN(const mailboxes::FoundFolder found, co_await FindAdministered(c, std::move(set.mailbox)));
  ASSIGN_OR_CO_RETURN(update.user, UserOf(set.identifier, found.folder.owner()));
  CO_RETURN_IF_ERROR(co_await found.folder.ChangeRights(update));
  if (!c->services->on_rights_changed) co_return base::Result<>();
  co_await c->services->on_rights_changed(
      {.owner = found.folder.owner(),
       .mailbox = found.listing.mailbox.name,
       .user = std::move(update.user),
       .is_granted = update.rights != 0 && update.change != store::FlagsChange::kRemove,
       .actor = c->mail->actor().address,
       .client_ip = c->out.peer().ip});
  co_return base::Result<>();
}

}  // namespace

async::Task<Reply> Run(Conversation* c, SetAcl set) {
  base::Result<store::RightsUpdate> update = ParseUpdate(set.rights);
  // RFC 4314 §3.1.
  if (!update.has_value()) co_return Bad(update.error().message());
  const base::Result<> changed = co_await ChangeRights(c, std::move(set), *std::move(update));
  co_return changed.has_value() ? Ok("the rights are set") : ReplyTo(changed.error());
}

async::Task<Reply> Run(Conversation* c, GetAcl get) {
  const auto found = co_await FindAdministered(c, std::move(get.mailbox));
  if (!found.has_value()) co_return ReplyTo(found.error());
  const auto grants = co_await found->folder.ListGrants();
  if (!grants.has_value()) co_return ReplyTo(grants.error());
  std::vector<std::string> words{found->folder.owner(), store::FormatRightsForImap(store::right::kAll)};
  for (const store::Grant& grant : *grants) {
    words.push_back(grant.user);
    words.push_back(store::FormatRightsForImap(grant.rights));
  }
  c->out.Add(AclLine("ACL", found->listing.mailbox.name, words, c->names));
  co_return Ok("GETACL completed");
}

async::Task<Reply> Run(Conversation* c, ListRights list) {
  const auto found = co_await FindAdministered(c, std::move(list.mailbox));
  if (!found.has_value()) co_return ReplyTo(found.error());
  const base::Result<std::string> user = UserOf(list.identifier, found->folder.owner());
  const std::string all = store::FormatRightsForImap(store::right::kAll);
  // First the rights that the user always has, then those that can be granted one by one.
  std::vector<std::string> words{list.identifier, user.has_value() && *user == found->folder.owner() ? all : ""};
  if (user.has_value() && *user != found->folder.owner()) {
    for (const char letter : all) words.emplace_back(1, letter);
  }
  c->out.Add(AclLine("LISTRIGHTS", found->listing.mailbox.name, words, c->names));
  co_return Ok("LISTRIGHTS completed");
}

async::Task<Reply> Run(Conversation* c, MyRights mine) {
  const auto found = co_await c->mail->Find(std::move(mine.mailbox), store::MailboxDetail::kName);
  if (!found.has_value()) co_return ReplyTo(found.error());
  c->out.Add(AclLine("MYRIGHTS", found->listing.mailbox.name,
                     std::array{store::FormatRightsForImap(found->folder.rights())}, c->names));
  co_return Ok("MYRIGHTS completed");
}

}  // namespace imap
