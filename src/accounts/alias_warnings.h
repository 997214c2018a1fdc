// What an operator may not have meant by an alias, for `alias add`, `list add`, `alias import` and `status`.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "accounts/aliases.h"
#include "accounts/site.h"

namespace accounts {

// For a new list or literal alias. Errors: kInvalid, if another server would take the address for a wildcard or a
// regular expression.
base::Result<> CheckIsNoPattern(std::string_view address);

// A sentence each, of an alias that is stored. Only the first few of the `added` targets are checked.
async::Task<std::vector<std::string>> WarningsOfAlias(const Site* site, std::string address,
                                                      std::vector<std::string> added);

// For `status`: a sentence for each list with a member that is another domain's list, if one of the two refuses or
// holds the posts of the other's domain. It reads the whole table, on the worker.
async::Task<base::Result<std::vector<std::string>>> NotesOnNestedLists(const Site* site);

struct ImportWarnings {
  std::vector<std::string> sentences{};  // Each begins with its alias.
  std::vector<std::string> unknown_targets{};
};
// For aliases by their keys. Those that are not stored yet are judged as if they were, though without the alias files
// and directories that they may lead through.
async::Task<ImportWarnings> WarningsOfImport(const Site* site, std::map<std::string, Alias> aliases, bool are_stored);

}  // namespace accounts
