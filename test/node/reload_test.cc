// What a reload changes in the complete node.
#include <map>

#include <gtest/gtest.h>

#include "node/config/settings.h"
#include "node/node_rig.h"

namespace node {
namespace {

// Gives a key another value; one that no part takes, where it is a list or the name of a file.
struct Change {
  NodeConfig* config;
  std::string_view name;

  void operator()(bool NodeConfig::* member) const { config->*member = !(config->*member); }
  void operator()(std::uint64_t NodeConfig::* member) const { config->*member += 1; }
  void operator()(std::chrono::seconds NodeConfig::* member) const { config->*member += std::chrono::seconds(1); }
  void operator()(std::vector<std::uint64_t> NodeConfig::* member) const { (config->*member).assign(1, 7); }
  void operator()(std::vector<std::string> NodeConfig::* member) const {
    (config->*member).assign(1, name == "public.ports" ? "imaps=1" : "/nonexistent");
  }
  void operator()(std::string NodeConfig::* member) const {
    // Of keys whose values are fixed words: one that is not the default.
    static const std::map<std::string_view, std::string> words{{"auth.scram", "off"},
                                                               {"callout.without_answer", "accept"},
                                                               {"deliver.ip_versions", "ipv4"},
                                                               {"quota.when_full", "reject"},
                                                               {"smtp.bare_line_ends", "normalize"},
                                                               {"smtp.path", "queue"},
                                                               {"mta_sts.mode", "enforce"},
                                                               {"search.index", "off"}};
    const auto word = words.find(name);
    config->*member = word == words.end() ? "/nonexistent" : word->second;
  }
};

// Keys whose effect only others see: of a relay domain its clients, of the log level who reads the log, of ACME a CA,
// of a node's own keys its cluster. test/e2e/accounts/account_reload_test.py has the archive, OpenID Connect and the
// migration, and test/e2e/console/safety_test.py the console. JMAP and the webmail need an HTTPS listener, and their
// end-to-end tests reload their keys. The audit log's expiry and the reader of reports read
// their keys in each round.
bool IsSeenElsewhere(std::string_view name) {
  return name == "log.level" || name == "mail.relay_domains" || name == "dns.from_root" || name == "dns.validate" ||
         name.starts_with("acme.") || name == "cluster.own_keys" || name.starts_with("oidc.") ||
         name.starts_with("migration.") || name == "mail.archive" || name == "audit.keep_days" ||
         name.starts_with("console.oidc") || name == "console.enabled" || name == "console.suggest_colleagues" ||
         name == "console.report_addresses" || name.starts_with("backup.") || name == "jmap.enabled" ||
         name == "jmap.web_push" || name == "dav.enabled" || name == "webmail.enabled";
}

TEST(NodeReload, ReadsEachKeyThatItIsSaidToChange) {
  const Folder folder;
  NodeRig rig({.image = FormattedImage(48u << 20), .folder = folder.path()});
  ASSERT_EQ(rig.start_error(), "");
  const NodeConfig config = rig.OnShard([&rig] { return rig.parts().config; });
  for (const ConfigKey& key : ConfigKeys()) {
    if (key.takes_effect != ConfigKey::TakesEffect::kReload || IsSeenElsewhere(key.name)) continue;
    NodeConfig next = config;
    std::visit(Change{&next, key.name}, key.member);
    if (!HaveSameSettings(config, next)) continue;
    if (key.name == "tls.key") next.tls_certificate = next.tls_key;
    const bool had_check = rig.OnShard([&rig] { return rig.parts().smtp_services.recipient_check != nullptr; });
    const base::Result<> reloaded = rig.Run(rig.parts().reloader.Run(next));
    const bool has_check = rig.OnShard([&rig] { return rig.parts().smtp_services.recipient_check != nullptr; });
    EXPECT_TRUE(!reloaded.has_value() || had_check != has_check)
        << key.name
        << " is marked kReload, but a reload does not look at it: it belongs into node/config/settings.cc. (If its "
        << "values are fixed words, name one in this test.)";
  }
}

}  // namespace
}  // namespace node
