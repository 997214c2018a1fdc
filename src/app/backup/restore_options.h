// The options of `posthorn restore`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace app {

struct RestoreOptions {
  std::string folder;
  std::string run;   // Empty: the newest.
  std::string site;  // The beginning of its id. Empty: that of this node or machine, or the only one.
  bool lists = false;
  bool force = false;
  bool confirms_erased = false;
  bool is_quiet = false;

  // --- Of the whole site ---
  bool allows_damage = false;
  bool allows_newer_mail = false;
  bool restores_cluster = false;
  bool is_standalone = false;
  std::vector<std::string> nodes;  // The addresses of a new cluster.
  std::uint32_t node = 0;
  std::string volume_size;  // Empty: by the configuration.

  // --- Of one account ---
  std::string address;  // Or its id.
  std::string mail;
  std::vector<std::string> mailboxes;
  std::vector<std::uint32_t> uids;
  bool includes_deleted = false;
  bool replaces_objects = false;

  // --- Of --list ---
  bool lists_accounts = false;
  bool lists_messages = false;
  std::string search;
  std::string after;
  std::uint32_t limit = 50;

  bool is_of_accounts() const { return !address.empty() || lists_accounts; }
};

}  // namespace app
