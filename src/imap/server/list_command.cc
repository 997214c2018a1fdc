#include "imap/server/list_command.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "imap/proto/mailbox_name.h"
#include "imap/proto/mailbox_pattern.h"
#include "imap/proto/response.h"
#include "imap/server/mailbox_commands.h"
#include "imap/server/special_use_names.h"
#include "mail/shared_names.h"

namespace imap {
namespace {

// A name of the account's tree, or one that is only subscribed to.
struct Listed {
  const store::Mailbox* mailbox = nullptr;  // Null: only a parent of others.
  bool has_children = false;                // Mailboxes below it, at any depth.
  bool has_hidden_below = false;            // Names that are selected, but match no pattern: by FindHidden().

  bool exists() const { return mailbox != nullptr && mailbox->exists; }
  bool is_in_tree() const { return exists() || has_children; }
  bool is_subscribed() const { return mailbox != nullptr && mailbox->subscribed; }
  store::SpecialUse use() const { return mailbox != nullptr ? mailbox->use : store::SpecialUse::kNone; }
};
using Tree = std::map<std::string, Listed, std::less<>>;

std::string_view NameOfCommand(const List& list) {
  if (list.lsub) return "LSUB";
  return list.xlist ? "XLIST" : "LIST";
}

async::Task<Tree> MakeTree(Conversation* c, const std::vector<store::Mailbox>* mailboxes) {
  Tree tree;
  for (const store::Mailbox& mailbox : *mailboxes) {
    tree[mailbox.name].mailbox = &mailbox;
    for (std::size_t at = mailbox.name.find(kHierarchyDelimiter); at != std::string::npos;
         at = mailbox.name.find(kHierarchyDelimiter, at + 1)) {
      Listed& parent = tree[mailbox.name.substr(0, at)];
      parent.has_children = parent.has_children || mailbox.exists;
    }
    if (c->turn.IsOver()) co_await c->turn.Pass();
  }
  co_return tree;
}

std::string Attributes(const Listed& listed, bool tell_subscribed) {
  std::string out = listed.exists() ? "" : listed.has_children ? "\\Noselect " : "\\NonExistent ";
  out += listed.has_children ? "\\HasChildren" : "\\HasNoChildren";
  if (tell_subscribed && listed.is_subscribed()) out += " \\Subscribed";
  if (listed.use() != store::SpecialUse::kNone) out += " " + std::string(AttributeOf(listed.use()));
  return out;
}

// What XLIST has beyond the attributes of LIST.
std::string_view XlistAttribute(std::string_view name, const Listed& listed) {
  if (name == "INBOX") return " \\Inbox";
  return listed.use() == store::SpecialUse::kJunk ? " \\Spam" : "";
}

// Whether the selection options let the name itself through (RFC 5258 §3.1, RFC 6154 §3).
bool IsSelected(const Listed& listed, std::uint8_t selection) {
  const bool by_subscription = (selection & List::kSubscribed) != 0;
  if (by_subscription ? !listed.is_subscribed() : !listed.is_in_tree()) return false;
  return (selection & List::kSpecialUse) == 0 || listed.use() != store::SpecialUse::kNone;
}

async::Task<bool> MatchesAny(Conversation* c, const List* list, std::string_view name) {
  for (const std::string& pattern : list->patterns) {
    if (c->turn.IsOver()) co_await c->turn.Pass();
    if (MatchesPattern(list->reference + pattern, name)) co_return true;
  }
  co_return false;
}

// RFC 5258 §3.5: with RECURSIVEMATCH a name tells of a selected one below it, unless that is listed itself.
async::Task<void> FindHidden(Conversation* c, Tree* tree, const List* list) {
  for (const auto& [name, listed] : *tree) {
    if (!IsSelected(listed, list->selection) || co_await MatchesAny(c, list, name)) continue;
    for (std::size_t at = name.find(kHierarchyDelimiter); at != std::string::npos;
         at = name.find(kHierarchyDelimiter, at + 1)) {
      tree->find(std::string_view(name).substr(0, at))->second.has_hidden_below = true;
    }
  }
}

// LIST shows what exists, and the parents of what exists; names that are only subscribed to when they are asked for.
async::Task<void> TellList(Conversation* c, Tree* tree, const List* list) {
  const bool is_recursive =
      (list->selection & List::kRecursiveMatch) != 0 && (list->selection & List::kSubscribed) != 0;
  if (is_recursive) co_await FindHidden(c, tree, list);
  const bool tell_subscribed = ((list->selection | list->returns) & List::kSubscribed) != 0;
  for (const auto& [name, listed] : *tree) {
    if (!co_await MayGoOn(c)) co_return;
    if (!listed.has_hidden_below && !IsSelected(listed, list->selection)) continue;
    if (!co_await MatchesAny(c, list, name)) continue;
    std::string attributes = Attributes(listed, tell_subscribed);
    if (list->xlist) attributes += XlistAttribute(name, listed);
    c->out.Add(ListLine(NameOfCommand(*list), attributes, name,
                        listed.has_hidden_below ? R"(("CHILDINFO" ("SUBSCRIBED")))" : "", c->names));
    if (list->status.empty() || !listed.exists() || !IsSelected(listed, list->selection)) continue;
    // RFC 5819 §2: a STATUS that fails is left out, and the command succeeds.
    if (mail::LooksShared(name)) {
      base::Ignore(co_await TellStatusOf(c, name, &list->status));
    } else {
      const mailboxes::Folder own = c->mail->OpenOwn(*listed.mailbox);
      base::Ignore(co_await TellStatus(c, &own, listed.mailbox, &list->status));
    }
  }
}

// RFC 3501 §6.3.9: where "%" hides a subscribed name, its parent is shown as \Noselect.
async::Task<void> TellSubscribed(Conversation* c, const std::vector<store::Mailbox>* mailboxes, std::string pattern) {
  using Names = std::set<std::string, std::less<>>;
  Names shown;
  Names parents;
  for (const store::Mailbox& mailbox : *mailboxes) {
    if (c->turn.IsOver()) co_await c->turn.Pass();
    if (!mailbox.subscribed) continue;
    if (MatchesPattern(pattern, mailbox.name)) {
      shown.insert(mailbox.name);
      continue;
    }
    for (std::size_t at = mailbox.name.find(kHierarchyDelimiter); at != std::string::npos;
         at = mailbox.name.find(kHierarchyDelimiter, at + 1)) {
      if (c->turn.IsOver()) co_await c->turn.Pass();
      std::string parent = mailbox.name.substr(0, at);
      if (MatchesPattern(pattern, parent)) parents.insert(std::move(parent));
    }
  }
  for (const std::string& name : shown) {
    if (!co_await MayGoOn(c)) co_return;
    c->out.Add(ListLine("LSUB", "", name, "", c->names));
  }
  for (const std::string& name : parents) {
    if (!co_await MayGoOn(c)) co_return;
    if (!shown.contains(name)) c->out.Add(ListLine("LSUB", "\\Noselect", name, "", c->names));
  }
}

}  // namespace

async::Task<Reply> Run(Conversation* c, List list) {
  const std::string completed = std::string(NameOfCommand(list)) + " completed";
  if (list.patterns.empty()) co_return Ok(completed);
  if (!list.extended && list.patterns.front().empty()) {
    // RFC 3501 §6.3.8: asks for the delimiter and the root of the reference.
    c->out.Add(ListLine(NameOfCommand(list), "\\Noselect", ""));
    co_return Ok(completed);
  }
  if (AsksForRecent(list.status)) co_await c->mail->PrefetchAllRecent();
  const bool has_shared = !list.lsub && std::ranges::any_of(list.patterns, [&list](const std::string& pattern) {
    const std::string whole = list.reference + pattern;
    return mailboxes::MayBeShared(std::string_view(whole).substr(0, whole.find_first_of("*%")));
  });
  // If the shared ones cannot be listed, the command fails. A client would take a mailbox that is left out for deleted.
  const auto mailboxes = co_await (has_shared ? c->mail->ListAll() : c->mail->ListOwn());
  if (!mailboxes.has_value()) co_return ReplyTo(mailboxes.error());
  if (list.lsub) {
    co_await TellSubscribed(c, &*mailboxes, list.reference + list.patterns.front());
  } else {
    Tree tree = co_await MakeTree(c, &*mailboxes);
    co_await TellList(c, &tree, &list);
  }
  co_return Ok(completed);
}

}  // namespace imap
