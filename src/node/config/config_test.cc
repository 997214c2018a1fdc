#include "node/config/config.h"

#include <cstdlib>
#include <fstream>
#include <iterator>

#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/config/config_page.h"
#include "node/config/config_page_testing.h"

namespace node {
namespace {

std::string ReadFile(const std::string& path) {
  std::ifstream file(path);
  EXPECT_TRUE(file) << path;
  return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
}

TEST(Config, ReadsEveryKindOfValue) {
  const auto config = ParseConfig(R"(
      dev = true
      hostname = "mx.example.test"
      [mail]
      domains = ["Example.TEST"]
      auto_create_accounts = ["example.test"]
      size_max = "10MiB"
      [smtp]
      listen = ["127.0.0.1:2525"]
      command_timeout = 30
      [quota]
      bytes = "2GiB"
      warn_at = [95, 80, 95]
      [[account]]
      address = "alice@example.test"
      password = "x"
      )",
                                  "test");
  ASSERT_TRUE(config) << config.error().message();
  EXPECT_EQ(config->hostname, "mx.example.test");
  EXPECT_EQ(config->domains, std::vector<std::string>{"example.test"});
  EXPECT_EQ(config->mail_size_max, 10u << 20);
  EXPECT_EQ(config->smtp_command_timeout, std::chrono::seconds(30));
  EXPECT_EQ(config->quota_bytes, 2ull << 30);
  EXPECT_EQ(config->quota_warn_at, (std::vector<std::uint64_t>{80, 95}));
  ASSERT_EQ(config->dev_accounts.size(), 1u);
  EXPECT_EQ(config->dev_accounts[0].address, "alice@example.test");
}

TEST(Config, HasTheHostNameAsOtherServersTakeIt) {
  const auto config = ParseConfig("hostname = \"MX.gr\xc3\xbcn.test\"", "test");
  ASSERT_TRUE(config) << config.error().message();
  EXPECT_EQ(config->hostname, "mx.xn--grn-ioa.test");
}

TEST(Config, IsReadAsPeopleTypeAndSaveIt) {
  const std::string clean =
      "hostname = \"mx.example.test\"\n[mail]\ndomains = [\"example.test\", \"example.org\"]\nsize_max = \"10MiB\"\n"
      "postmaster = \"ann@example.test\"\n";
  const std::string typed =
      "\ufeffhostname\u00a0= \u201cmx.example.test \u201d # Gr\xfc\xdf"
      "e\r\n[mail]\r\n"
      "domains = [\"example.test\u200b\", \u201eexample.org\"]\r\nsize_max = \"10\u00a0MiB\"\r\n"
      "postmaster = \"Ann <ann@example.test>\"";
  for (const std::string& text : {clean, typed}) {
    const auto config = ParseConfig(text, "test");
    ASSERT_TRUE(config) << config.error().message();
    EXPECT_EQ(config->hostname, "mx.example.test");
    EXPECT_EQ(config->domains, (std::vector<std::string>{"example.test", "example.org"}));
    EXPECT_EQ(config->mail_size_max, 10u << 20);
    EXPECT_EQ(config->postmaster, "ann@example.test");
  }
  const auto kept = ParseConfig("[[next_hop]]\nhop = \"smtp:r.test\"\npassword = \"a\u00a0\u201cb\u201d \"", "test");
  ASSERT_TRUE(kept) << kept.error().message();
  EXPECT_EQ(kept->next_hops.at(0).password, "a\u00a0\u201cb\u201d ");
}

TEST(Config, SaysWhatIsWrongWithABadFile) {
  struct Row {
    std::string_view text;
    std::string_view part;  // Of the sentence.
  };
  for (const Row& row : {
           Row{"x = ", "test:1: "},
           Row{"lmtp.listen = [\"127.0.0.1:24\"]", "lmtp.listen: needs lmtp.networks"},
           Row{"lmtp.listen = [\"127.0.0.1:25\"]", "must not use port 25"},
           Row{"lmtp.networks = [\"0.0.0.0/0\"]", "lmtp.networks: "},
           Row{"lmtp.socket = \"lmtp\"", "must be an absolute path"},
           Row{"colour = 1", "no such key; docs/reference/configuration.md lists all"},
           Row{"[Mail]\ndomain = [\"a.test\"]", "no such key; it is mail.domains"},
           Row{"[http]\nqueue_clients = \"all\"", ":2: configuration key http.queue_clients: "},
           Row{"http.queue_clients = \"loopback\"", "remove this line"},
           Row{"mail-domains = 1", "no such key"},
           Row{"[mail]\nsize-max = 1", "it is mail.size_max"},
           Row{"domains = [\"a.test\"]", "it is mail.domains"},
           Row{"[[mail]]\ndomains = [\"a.test\"]", "write [mail] above its keys"},
           Row{"\nhostname = mx.a.test",
               "test:2: Error while parsing value: could not determine value type; write strings in"},
           Row{"dev = yes", "; write true or false"},
           Row{"[mail]\nhops_max = 5;", "; take the semicolon out"},
           Row{"dev = True", "; write true or false"},
           Row{"hostname: \"mx.a.test\"", "; write key = value"},
           Row{"; remark", "; comments begin with #"},
           Row{"[mail]\n[smtp]\n[mail]\n", "test:3: Error while parsing table header: cannot redefine"},
           Row{"[mail]\n[smtp]\n[mail]\n", "; write each table once"},
           Row{"[mail]\nhops_max = 1,000", "; write a whole number"},
           Row{"hostname = \"Mail Server\"", "hostname: \"Mail Server\" is not a host name"},
           Row{"[smtp]\nlisten = \"a\"", "smtp.listen: must be a list"},
           Row{"[smtp]\ncommand_timeout = 0", "at least 1"},
           Row{"[smtp]\nbare_line_ends = \"eat\"", "refuse, normalize"},
           Row{"[mail]\nsize_max = \"10 elephants\"", "KiB, MiB"},
           Row{"[mail]\ndomains = [\"a..b\"]", "mail.domains"},
           Row{"[mail]\ndomains=[\"a.test\"]\nauto_create_accounts = [\"a.test\"]", "unless dev = true"},
           Row{"dev=true\n[mail]\nauto_create_accounts = [\"a.test\"]", "not in mail.domains"},
           Row{"[[account]]\naddress=\"a@b.test\"\npassword=\"x\"", "unless dev = true"},
           Row{"[mail]\nrecipients_max = 1001", "mail.recipients_max: must be at most 1000"},
           Row{"[mail]\nhops_max = 0", "mail.hops_max: must be at least 1"},
           Row{"[cluster]\nmove_rate = 100", "cluster.move_rate: must be 0 or at least 64KiB"},
           Row{"time_zone = \"Berlin\"", "time_zone: must be the name of a time zone"},
           Row{"[filter]\ndigest = \"7 am\"", "filter.digest: must be a time of day, as \"07:00\", or \"off\""},
           Row{"[filter]\ndigest = \"off\"\nheld_days = 30", "filter.held_days: needs filter.digest"},
           Row{"[limits]\nconnections = 0", "limits.connections: must be 1 to 1000000"},
           Row{"[limits]\nconnections = 4294967296", "limits.connections: must be 1 to 1000000"},
           Row{"[limits]\nconnections_per_client = 0", "limits.connections_per_client: must be 1 to 1000000"},
           Row{"[deliver]\nworkers = 20001", "deliver.workers: must be at most 20000"},
           Row{"[queue]\nserved_within = 31536001", "queue.served_within: must be at most 31536000"},
           Row{"[volume]\nbytes_per_second = 1", "volume.bytes_per_second: must be at least 64KiB, or 0"},
           Row{"[deliver]\nip_versions = \"4\"", "any, ipv4, ipv6"},
           Row{"[deliver]\nsource_addresses = [\"mx.test\"]", "\"mx.test\" is not a valid source address"},
           Row{"[deliver]\nsource_addresses = [\"0.0.0.0\"]", "\"0.0.0.0\" is not a valid source address"},
           Row{"[deliver]\nsource_addresses = [\"192.0.2.1\", \"192.0.2.2\"]", "one IPv4 address and one IPv6"},
           Row{"[deliver]\nip_versions = \"ipv4\"\nsource_addresses = [\"2001:db8::1\"]", "leaves ipv6 out"},
           Row{"session_threads = 257", "session_threads: must be \"auto\" or 0 to 256"},
           Row{"session_threads = -1", "session_threads: must be \"auto\" or 0 to 256"},
           Row{"session_threads = \"all\"", "session_threads: must be \"auto\" or 0 to 256"},
           Row{"[auth]\nhashing_threads = 0", "auth.hashing_threads: must be 1 to 256"},
           Row{"[memory]\nmail_buffers = \"100KiB\"", "memory.mail_buffers: must be at least 1MiB"},
           Row{"[memory]\nmail_buffers = \"2TiB\"", "memory.mail_buffers: must be at most 1TiB"},
           Row{"[dns]\nservers = [\"192.0.2.53\", \"127.0.0.1:53\"]", "dns.servers: '127.0.0.1:53' is not a DNS"},
           Row{"control_socket = \"/run/a-very-long-name-of-a-folder/with-a-very-long-name-of-a-folder-in-it/"
               "and-another-one-in-that/control.sock\"",
               "control_socket: the path of the control socket"},
           Row{"[quota]\nwhen_full = \"burst\"", "tempfail, reject"},
           Row{"[quota]\nwarn_at = [0]", "1 to 100"},
           Row{"[filter]\nrelays_in_front = [\"front.test\"]", "filter.relays_in_front"},
           Row{"[proxy]\nnetworks = [\"0.0.0.0/0\"]", "proxy.networks"},
           Row{"[dmarc]\nreport_every = 60", "3600 to 86400"},
           Row{"[dmarc]\nreport_every = 5000", "must divide a day"},
           Row{"[quota]\nwarn_at = [101]", "1 to 100"},
           Row{"[quota]\nwarn_at = [1,2,3,4,5,6,7,8,9,10,11]", "at most 10"},
           Row{"[quota]\nwarn_at = \"80\"", "list of whole numbers"},
           Row{"[quota]\nwarn_at = [-1]", "list of whole numbers"},
           Row{"[tls]\nkey = \"k\"", "together"},
           Row{"[filter]\nrspamd = \"192.0.2:11333\"", "filter.rspamd: \"192.0.2:11333\" is neither"},
           Row{"[filter]\ndns_lists = [\"a.test 1\", \"b.test=2 1\"]", "filter.dns_lists: entry 2: write answer codes"},
           Row{"[filter]\ndns_domain_lists = [\"a.test -1\"]",
               "filter.dns_domain_lists: entry 1: the points must be above 0"},
           Row{"[filter]\nclamd = \"clamd.ctl\"", "filter.clamd: \"clamd.ctl\" is neither"},
           Row{"[filter]\nmilters = [\"/run/a.sock\", \"b\"]", "filter.milters: \"b\" is neither"},
           Row{"[filter]\nothers_wait = 241", "filter.others_wait: must be 1 to 240"},
           Row{"[[next_hop]]\nhop = \"smtp:r.test\"\npassword = \"x\"\npassword_file = \"y\"", "not both"},
           Row{"dev = 1", "true or false"},
           Row{"dev = \"true\"", "true or false, without quotes"},
           Row{"[mail]\nhops_max = \"100\"", "a whole number, without quotes"},
       }) {
    const auto config = ParseConfig(row.text, "test");
    ASSERT_FALSE(config) << row.text;
    EXPECT_NE(config.error().message().find(row.part), std::string::npos) << config.error().message();
  }
}

TEST(Config, TakesANumberOfSessionThreadsOrNone) {
  EXPECT_EQ(ParseConfig("", "test")->session_threads, "auto");
  EXPECT_EQ(ParseConfig("session_threads = \"auto\"", "test")->session_threads, "auto");
  EXPECT_EQ(ParseConfig("session_threads = 4", "test")->session_threads, "4");
}

TEST(Config, LetsNoEarnedThresholdReplaceAnOperatorsOwn) {
  const auto earns = [](const std::string& keys) {
    return ParseConfig("dev = true\n" + keys, "test").value().filter_earn_threshold;
  };
  EXPECT_TRUE(earns(""));
  EXPECT_FALSE(earns("filter.suspect_at = 6"));
  EXPECT_TRUE(earns("filter.suspect_at = 6\nfilter.earn_threshold = true"));
}

TEST(Config, IsDocumentedKeyByKey) {
  const std::string path = "docs/reference/configuration.md";
  const std::string page = ReadFile(path);
  const std::size_t begin = page.find("### Top level");
  const std::size_t end = page.find("## Tables that may repeat");
  ASSERT_LT(begin, end);
  const std::string wanted = page.substr(0, begin) + KeyTables() + page.substr(end);
  if (std::getenv("POSTHORN_WRITE_DOCS") != nullptr) std::ofstream(path) << wanted;
  EXPECT_TRUE(ReadFile(path) == wanted) << path << " differs from the table of keys: run `make docs`";
}

// Otherwise a cluster would share the path instead of the contents, or show a secret.
TEST(Config, MarksEachKeyThatNamesAFile) {
  using Sharing = ConfigKey::Sharing;
  for (const ConfigKey& key : ConfigKeys()) {
    if (key.takes_effect != ConfigKey::TakesEffect::kReload) {
      EXPECT_EQ(key.sharing, Sharing::kValue) << key.name << " needs a restart, so it is never shared";
      continue;
    }
    const std::string_view opening = key.meaning.substr(0, 30);
    const bool names_file = key.name.ends_with("_file") || key.name.ends_with("_files") ||
                            opening.starts_with("File") || opening.contains(" file");
    const bool is_secret = key.name.contains("secret") || key.name.contains("password") || key.name.contains("key");
    EXPECT_EQ(key.sharing == Sharing::kFile || key.sharing == Sharing::kSecretFile, names_file) << key.name;
    if (names_file && is_secret) EXPECT_EQ(key.sharing, Sharing::kSecretFile) << key.name;
  }
}

TEST(Config, IsNotWaitedForAtAPipe) {
  const std::string pipe = testing::TempDir() + "posthorn_config_pipe_" + std::to_string(::getpid());
  ASSERT_EQ(::mkfifo(pipe.c_str(), 0600), 0);
  for (const std::string& path : {pipe, std::string("/dev/zero")}) {
    const auto config = LoadConfig(path);
    ASSERT_FALSE(config);
    EXPECT_EQ(config.error().message(), "the configuration " + path + " is a pipe or device: name a file");
  }
  ::unlink(pipe.c_str());
  EXPECT_TRUE(LoadConfig("/dev/null"));
}

TEST(Config, OfDevelopersIsValid) {
  const auto config = LoadConfig("config/dev.toml");
  EXPECT_TRUE(config) << config.error().message();
}

TEST(Config, OfTheContainerImageIsValid) {
  const auto config = LoadConfig("packaging/container/posthorn.toml");
  EXPECT_TRUE(config) << config.error().message();
}

}  // namespace
}  // namespace node
