#include "node/config/config_files.h"

#include <utility>

namespace node {

std::vector<NamedFile> FilesOf(const NodeConfig& config) {
  NodeConfig copy = config;
  std::vector<NamedFile> files;
  for (const auto& [key, path] : PathsOf(&copy)) files.push_back({key, *path});
  return files;
}

std::vector<std::pair<std::string, std::string*>> PathsOf(NodeConfig* config) {
  std::vector<std::pair<std::string, std::string*>> files{{"tls.certificate", &config->tls_certificate},
                                                          {"tls.key", &config->tls_key},
                                                          {"filter.good_senders", &config->filter_good_senders},
                                                          {"filter.bad_senders", &config->filter_bad_senders}};
  const std::pair<const char*, std::vector<std::string>*> lists[] = {
      {"mail.alias_files", &config->alias_files},
      {"mail.virtual_files", &config->virtual_files},
      {"mail.relay_recipient_files", &config->relay_recipient_files},
      {"sieve.before", &config->sieve_before},
      {"sieve.after", &config->sieve_after},
      {"submission.sender_login_files", &config->sender_login_files}};
  for (const auto& [key, paths] : lists) {
    for (std::string& file : *paths) files.emplace_back(key, &file);
  }
  files.emplace_back("filter.rules", &config->filter_rules);
  files.emplace_back("filter.domain_lists", &config->filter_domain_lists);
  files.emplace_back("filter.dns_list_keys", &config->filter_dns_list_keys);
  files.emplace_back("acme.ca_file", &config->acme_ca_file);
  files.emplace_back("acme.eab_key_file", &config->acme_eab_key_file);
  for (NextHopConfig& hop : config->next_hops) {
    files.emplace_back("next_hop", &hop.password_file);
    files.emplace_back("next_hop", &hop.ca_file);
  }
  for (directory::Settings& settings : config->directories) {
    files.emplace_back("directory", &settings.password_file);
    files.emplace_back("directory", &settings.ca_file);
  }
  files.emplace_back("oidc.ca_file", &config->oidc_ca_file);
  files.emplace_back("oidc.client_secret_file", &config->oidc_client_secret_file);
  files.emplace_back("console.oidc_client_secret_file", &config->console_oidc_client_secret_file);
  files.emplace_back("migration.ca_file", &config->migration_ca_file);
  std::erase_if(files, [](const auto& file) { return file.second->empty(); });
  return files;
}

}  // namespace node
