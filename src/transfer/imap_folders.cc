#include "transfer/imap_folders.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "imap/proto/mailbox_name.h"
#include "imap/proto/mailbox_pattern.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"
#include "transfer/special_folders.h"

namespace transfer {
namespace {

using FolderKind = ImapFolder::Kind;

constexpr std::string_view kViewUses[] = {"", "\\all", "\\flagged", "\\important"};  // By their kinds.

bool HasAttribute(const ImapListed& listed, std::string_view attribute) {
  return std::ranges::find(listed.attributes, attribute) != listed.attributes.end();
}

// Courier and Cyrus keep all mailboxes of a user below the INBOX.
FolderLevels LevelsOfListed(std::string_view listed, char separator) {
  auto name = imap::DecodeMailboxName(listed);
  if (!name.has_value()) name = std::string(listed);  // Servers with UTF-8 names.
  FolderLevels levels;
  for (std::string_view rest = *name;;) {
    const std::size_t at = separator == '\0' ? std::string_view::npos : rest.find(separator);
    levels.emplace_back(rest.substr(0, at));
    if (at == std::string_view::npos) break;
    rest.remove_prefix(at + 1);
  }
  if (levels.size() > 1 && mail::EqualsIgnoreCase(levels[0], "INBOX")) levels.erase(levels.begin());
  return levels;
}

// The longest prefix decides, because Cyrus has the empty one for its public folders, and Dovecot for the personal.
std::optional<std::string> ForeignPrefixOf(const std::string& name, const ImapNamespaces& namespaces) {
  if (mail::EqualsIgnoreCase(name, "INBOX")) return std::nullopt;
  const auto longest = [&name](const std::vector<std::string>& prefixes) {
    std::optional<std::string> found;
    for (const std::string& prefix : prefixes) {
      if (name.starts_with(prefix) && (!found || prefix.size() > found->size())) found = prefix;
    }
    return found;
  };
  const std::optional<std::string> personal = longest(namespaces.personal);
  std::optional<std::string> foreign = longest(namespaces.foreign);
  return foreign && (!personal || foreign->size() > personal->size()) ? foreign : std::nullopt;
}

// RFC 6154 and RFC 8457.
ImapFolder FolderOfListed(const ImapListed& listed) {
  ImapFolder folder{.place = listed.name, .levels = LevelsOfListed(listed.name, listed.separator)};
  for (const std::string& attribute : listed.attributes) {
    if (UseNamed(attribute) != store::SpecialUse::kNone) folder.use = attribute;
  }
  if (mail::EqualsIgnoreCase(listed.name, "INBOX")) return folder;
  if (HasAttribute(listed, "\\important")) folder.kind = FolderKind::kImportant;
  if (HasAttribute(listed, "\\flagged")) folder.kind = FolderKind::kFlagged;
  if (HasAttribute(listed, "\\all")) folder.kind = FolderKind::kAllMail;
  return folder;
}

// For a server that marks no folder. Where it does, "Papierkorb" is a folder like any other.
void SetGuessedUses(std::vector<ImapFolder>* folders) {
  std::vector<FolderLevels> names;
  for (const ImapFolder& folder : *folders) names.push_back(folder.levels);
  const std::vector<std::string> uses = GuessUses(names);
  for (std::size_t i = 0; i < uses.size(); ++i) (*folders)[i].use = uses[i];
}

void ExcludeMatching(const std::vector<std::string>& excluded, std::vector<ImapFolder>* folders) {
  const auto name_of = [](const ImapFolder& folder) {
    return mail::LowerUtf8(mail::ToUtf8(JoinLevels(folder.levels), ""));
  };
  for (const std::string& given : excluded) {
    const std::string pattern = mail::LowerUtf8(given);
    const auto has_use = [&](const ImapFolder& folder) {
      return folder.use == pattern || kViewUses[static_cast<std::size_t>(folder.kind)] == pattern;
    };
    const auto of_use = std::ranges::find_if(*folders, has_use);
    const std::string below = (of_use != folders->end() ? name_of(*of_use) : pattern) + "/*";
    for (ImapFolder& folder : *folders) {
      const std::string name = name_of(folder);
      if (has_use(folder) || imap::MatchesPattern(pattern, name) || imap::MatchesPattern(below, name))
        folder.skipped = Skipped::kExcluded;
    }
  }
}

}  // namespace

base::Result<> CheckExclusion(std::string_view pattern) {
  const std::string lower = mail::LowerAscii(pattern);
  const bool is_use = UseNamed(lower) != store::SpecialUse::kNone || std::ranges::count(kViewUses, lower) > 0;
  if (!pattern.empty() && !pattern.ends_with('/') && (is_use || !pattern.starts_with('\\'))) return {};
  return base::Error(base::Errc::kInvalid,
                     "\"" + std::string(pattern) + "\" is neither a folder's name nor a special use such as \\Trash");
}

std::vector<ImapFolder> ChooseImapFolders(const std::vector<ImapListed>& listed, const ImapNamespaces& namespaces,
                                          const ImapFolderRules& rules) {
  std::vector<ImapFolder> folders;
  std::vector<ImapFolder> foreign;
  std::set<std::string> seen;
  for (const ImapListed& one : listed) {
    if (HasAttribute(one, "\\noselect") || HasAttribute(one, "\\nonexistent")) continue;
    const std::optional<std::string> prefix = ForeignPrefixOf(one.name, namespaces);
    if (!prefix) {
      if (seen.insert(one.name).second) folders.push_back(FolderOfListed(one));
    } else if (rules.takes_shared) {
      foreign.push_back({.place = one.name, .levels = LevelsOfListed(one.name, one.separator), .is_shared = true});
    } else if (seen.insert(*prefix + "*").second) {
      foreign.push_back({.place = *prefix + "*",
                         .levels = LevelsOfListed(*prefix + "*", one.separator),
                         .is_shared = true,
                         .skipped = Skipped::kShared});
    }
  }
  if (std::ranges::all_of(folders, &std::string::empty, &ImapFolder::use)) SetGuessedUses(&folders);
  // What only All Mail has is what its user has archived.
  const std::string_view archive = NameOfUse(store::SpecialUse::kArchive);
  const auto all_mail = std::ranges::find(folders, FolderKind::kAllMail, &ImapFolder::kind);
  if (all_mail != folders.end() && std::ranges::find(folders, archive, &ImapFolder::use) == folders.end())
    all_mail->use = archive;
  ExcludeMatching(rules.excluded, &folders);
  folders.insert(folders.end(), foreign.begin(), foreign.end());
  std::vector<ImapFolder> ordered;
  for (const FolderKind kind :
       {FolderKind::kOrdinary, FolderKind::kAllMail, FolderKind::kFlagged, FolderKind::kImportant})
    std::ranges::copy_if(folders, std::back_inserter(ordered),
                         [kind](const ImapFolder& one) { return one.kind == kind; });
  return ordered;
}

}  // namespace transfer
