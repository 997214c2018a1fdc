// `posthorn config` without a node.
#include <algorithm>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "app/cli/testing.h"
#include "routing/testing.h"

namespace app {
namespace {

using testing::HasSubstr;

TEST(CommandLine, ChecksAConfigurationAndItsTables) {
  const routing::TableFolder folder;
  const std::string aliases = folder.Write("aliases", "# remark\nroot: alice\nx: |/bin/sh\na: b\nb: a\n");
  const std::string config =
      folder.Write("posthorn.toml", "dev = true\n[mail]\ndomains = [\"example.test\"]\nalias_files = [\"" + aliases +
                                        "\"]\ndomain_aliases = [\"x.test\"]\n[smtp]\nlisten = [\"here\"]\n");
  const Ran ran = RunPosthorn({"config", "check", "--config", config.c_str()});
  EXPECT_EQ(ran.exit_code, 1);
  EXPECT_THAT(ran.out, HasSubstr("smtp.listen: \"here\" is not an address to listen on"));
  EXPECT_THAT(ran.out, HasSubstr("mail.domain_aliases: \"x.test\" has no '='"));
  EXPECT_THAT(ran.out, HasSubstr(aliases + ":3: \"|/bin/sh\" is a command"));
  const Ran as_json = RunPosthorn({"config", "check", "--json", "--config", config.c_str()});
  EXPECT_THAT(as_json.out, HasSubstr("\"where\":\"" + aliases + "\",\"line\":3,"));

  folder.Write("posthorn.toml", "[mail]\ncolour = 1\nrecipients_max = 5\n[tls]\nkey = \"k\"\n");
  const Ran bad_keys = RunPosthorn({"config", "check", "--config", config.c_str()});
  EXPECT_EQ(bad_keys.exit_code, 1);
  EXPECT_THAT(bad_keys.out, HasSubstr(config + ":2: configuration key mail.colour: there is no such key"));
  EXPECT_THAT(bad_keys.out, HasSubstr(config + ":3: configuration key mail.recipients_max: must be at least 100"));
  EXPECT_THAT(bad_keys.out, HasSubstr(config + ":5: configuration key tls.key: "));

  folder.Write("posthorn.toml", "[tls]\ncertificate = \"/nonexistent\"\nkey = \"/nonexistent\"\n");
  EXPECT_THAT(RunPosthorn({"config", "check", "--config", config.c_str()}).out, HasSubstr("tls.certificate: "));

  for (const char* route : {"far.test", "far.test ", "  "}) {
    folder.Write("posthorn.toml", "[deliver]\nroutes = [\"" + std::string(route) + "\"]\n");
    EXPECT_THAT(RunPosthorn({"config", "check", "--config", config.c_str()}).out,
                HasSubstr("must be a domain, a space and a next hop"));
  }

  folder.Write(
      "posthorn.toml",
      "[deliver]\nroutes = [\"* smtp:relay.test\"]\n[[next_hop]]\nhop = \"smtp:relay.test\"\ntls = \"always\"\n");
  EXPECT_THAT(RunPosthorn({"config", "check", "--config", config.c_str()}).out,
              HasSubstr("configuration key next_hop: \"smtp:relay.test\": tls = \"always\" is not one of never"));
  folder.Write("posthorn.toml",
               "[deliver]\nroutes = [\"* smtp:relay.test\"]\n[[next_hop]]\nhop = \"smtp:relay.test\"\n"
               "password_file = \"/nonexistent\"\n");
  EXPECT_THAT(RunPosthorn({"config", "check", "--config", config.c_str()}).out,
              HasSubstr("next_hop: \"smtp:relay.test\": read the password in /nonexistent: No such file"));

  folder.Write("posthorn.toml",
               "hostname = \"mx.example.test\"\nrun_as = \"nobody\"\n[mail]\ndomains = [\"example.test\"]\n"
               "[smtp]\nlisten = [\"[::]:25\"]\n[imap]\nlisten_tls = [\"[::]:993\"]\n");
  const Ran well = RunPosthorn({"config", "check", "--config", config.c_str()});
  EXPECT_EQ(well.exit_code, 0);
  EXPECT_EQ(well.out, config + ": all is well\n");
  EXPECT_EQ(RunPosthorn({"config", "check", "--config", "/nonexistent"}).exit_code, 1);
  EXPECT_THAT(RunPosthorn({"config", "check", "--config", "/etc"}).out, HasSubstr("Is a directory"));
}

TEST(CommandLine, WarnsOfRelayDomainsWhoseRecipientsNobodyKnows) {
  const routing::TableFolder folder;
  const std::string recipients = folder.Write("recipients", "alice@behind.test\n");
  const struct {
    std::string more;
    bool warns;
  } rows[] = {
      {"", true},
      {"relay_recipient_files = [\"" + recipients + "\"]\n", false},
      {"[callout]\nrelay_domains = true\n", false},
  };
  for (const auto& row : rows) {
    const std::string config = folder.Write(
        "posthorn.toml",
        "hostname = \"mx.behind.test\"\nrun_as = \"nobody\"\nsmtp.listen = [\"0.0.0.0:25\"]\n[mail]\nrelay_domains = "
        "[\"behind.test\"]\n" +
            row.more);
    const Ran ran = RunPosthorn({"config", "check", "--config", config.c_str()});
    EXPECT_EQ(ran.exit_code, 0) << ran.out;
    EXPECT_EQ(ran.out.starts_with("warning: mail.relay_domains: every address"), row.warns) << ran.out;
    EXPECT_EQ(ran.out == config + ": all is well\n", !row.warns) << ran.out;
  }
}

TEST(CommandLine, WarnsOfANameThatOtherServersDoNotTakeAndOfSettingsThatNobodyUses) {
  const routing::TableFolder folder;
  const std::string config =
      folder.Write("posthorn.toml",
                   "hostname = \"vm\"\nrun_as = \"nobody\"\n[deliver]\nroutes = [\"* smtp:relay.test:587\"]\n"
                   "[[next_hop]]\nhop = \"smtp:relay.test:587\"\n"
                   "[[next_hop]]\nhop = \"smtp:relay.test\"\nusername = \"x\"\n");
  const Ran ran = RunPosthorn({"config", "check", "--config", config.c_str()});
  EXPECT_EQ(ran.exit_code, 0);
  EXPECT_THAT(ran.out, testing::StartsWith("warning: hostname: \"vm\" is not a fully qualified name: "));
  EXPECT_THAT(ran.out, HasSubstr("\nwarning: next_hop: no route leads to \"smtp:relay.test\", "));
  EXPECT_EQ(std::ranges::count(ran.out, '\n'), 2) << ran.out;
}

TEST(CommandLine, WarnsOfANodeThatNoOtherMachineReaches) {
  const routing::TableFolder folder;
  const std::string head = "hostname = \"mx.example.test\"\nrun_as = \"nobody\"\nmail.domains = [\"example.test\"]\n";
  const std::string config = folder.Write(
      "posthorn.toml", head + "smtp.listen = [\"127.0.0.1:25\"]\nimap.listen = [\"127.0.0.1:143\", \"[::1]:143\"]\n");
  const Ran ran = RunPosthorn({"config", "check", "--config", config.c_str()});
  EXPECT_EQ(ran.exit_code, 0);
  EXPECT_THAT(ran.out, HasSubstr("warning: smtp.listen: no other machine reaches it"));
  EXPECT_THAT(ran.out, HasSubstr("warning: imap.listen_tls: no other machine reaches IMAP or POP3"));
  folder.Write("posthorn.toml",
               head + "smtp.listen = [\"127.0.0.1:25\", \"0.0.0.0:2525\"]\npop3.listen = [\"[::]:110\"]\n");
  EXPECT_EQ(RunPosthorn({"config", "check", "--config", config.c_str()}).out, config + ": all is well\n");
}

TEST(CommandLine, WarnsOfAVolumeThatIsSmallerThanConfigured) {
  const routing::TableFolder folder;
  folder.Write("volume.mffs", std::string(3u << 20, '\0'));
  const auto check = [&folder](const std::string& size) {
    const std::string config =
        folder.Write("posthorn.toml", "hostname = \"mx.example.test\"\nrun_as = \"nobody\"\ndata_folder = \"" +
                                          folder.Path("") + "\"\nvolume.size = \"" + size + "\"\n");
    return RunPosthorn({"config", "check", "--config", config.c_str()}).out;
  };
  EXPECT_THAT(check("64MiB"),
              testing::AllOf(HasSubstr("warning: volume.size: " + folder.Path("") + "/volume.mffs has 3MiB"),
                             HasSubstr("`posthorn mffs grow 64MiB` makes it larger")));
  EXPECT_THAT(check("3MiB"), HasSubstr("all is well"));
  EXPECT_THAT(check("2MiB"), HasSubstr("all is well")) << "the volume has grown since";
}

TEST(CommandLine, TellsEntriesThatLeadInCircles) {
  const routing::TableFolder folder;
  const std::string aliases = folder.Write("aliases", "a: b\nb: a\n");
  const std::string config = folder.Write(
      "posthorn.toml", "dev = true\n[mail]\ndomains = [\"example.test\"]\nalias_files = [\"" + aliases + "\"]\n");
  const Ran ran = RunPosthorn({"config", "check", "--config", config.c_str()});
  EXPECT_EQ(ran.exit_code, 1);
  EXPECT_THAT(ran.out, HasSubstr(aliases + ":1: a@example.test: a@example.test leads back to itself"));
}

TEST(CommandLine, ResolvesAnAddress) {
  const routing::TableFolder folder;
  const std::string aliases =
      folder.Write("aliases", "staff: alice, bob@remote.test\nowner-staff: carol\nring: ring2\nring2: ring\n");
  const std::string virtuals = folder.Write("virtual", "@example.test  catcher\n");
  const std::string config =
      folder.Write("posthorn.toml", "dev = true\n[mail]\ndomains = [\"example.test\"]\nalias_files = [\"" + aliases +
                                        "\"]\nvirtual_files = [\"" + virtuals + "\"]\n");
  struct Row {
    const char* address;
    int exit_code;
    std::string out;
  };
  for (const Row& row : {
           Row{"staff@example.test", 0,
               "alice@example.test: the account alice@example.test, if there is one\nbob@remote.test: relayed\n"
               "bounces go to owner-staff@example.test\n"},
           Row{"dave+x@example.test", 0,
               "dave+x@example.test: the account dave@example.test, if there is one\n"
               "catcher@example.test: gets it if there is no such account\n"},
           Row{"ring@example.test", 1, "ring@example.test leads back to itself through ring2@example.test\n"},
           Row{"x@remote.test", 0,
               "the domain is not local: mail is relayed for clients that have logged in or are in "
               "mail.trusted_networks\nx@remote.test: relayed\n"},
       }) {
    const Ran ran = RunPosthorn({"config", "resolve", row.address, "--config", config.c_str()});
    EXPECT_EQ(ran.exit_code, row.exit_code) << row.address;
    EXPECT_EQ(ran.out, row.out);
  }
  const Ran as_json = RunPosthorn({"config", "resolve", "staff@example.test", "--json", "--config", config.c_str()});
  EXPECT_EQ(as_json.out,
            "{\"outcome\":\"resolved\",\"destinations\":[{\"address\":\"alice@example.test\",\"account\":"
            "\"alice@example.test\"},{\"address\":\"bob@remote.test\"}],\"missing\":[],"
            "\"owner\":\"owner-staff@example.test\"}\n");
  for (const char* name : {"root", "root@"}) {
    const Ran without_domain = RunPosthorn({"config", "resolve", name, "--config", config.c_str()});
    EXPECT_EQ(without_domain.exit_code, 1);
    EXPECT_THAT(without_domain.err, HasSubstr(": the address has no domain: type root@example.test\n")) << name;
  }
  const Ran no_address = RunPosthorn({"config", "resolve", "no address", "--config", config.c_str()});
  EXPECT_EQ(no_address.exit_code, 1);
  EXPECT_THAT(no_address.err, Not(HasSubstr("type")));
}

TEST(CommandLine, ResolvesToTheFinalAccountOrNowhere) {
  const routing::TableFolder folder;
  const std::string aliases = folder.Write("aliases", "noreply: /dev/null\n");
  const std::string config = folder.Write(
      "posthorn.toml", "[mail]\ndomains = [\"example.test\"]\npostmaster = \"alice@example.test\"\nalias_files = [\"" +
                           aliases + "\"]\n");
  const auto resolve = [&config](const char* address) {
    return RunPosthorn({"config", "resolve", address, "--config", config.c_str()}).out;
  };
  EXPECT_THAT(resolve("root@example.test"), HasSubstr("\nalice@example.test: gets it if there is no such account\n"));
  EXPECT_EQ(resolve("Postmaster <postmaster@example.test>"),
            "alice@example.test: the account alice@example.test, if there is one\n");
  EXPECT_EQ(resolve("noreply@example.test"), "/dev/null: the mail is discarded\n");
}

TEST(CommandLine, ResolvesTheMachinesOwnNames) {
  const routing::TableFolder folder;
  const std::string config =
      folder.Write("posthorn.toml",
                   "hostname = \"mx.example.test\"\n[mail]\ndomains = [\"example.test\"]\npostmaster = "
                   "\"alice@example.test\"\n");
  for (const char* address : {"root@localhost", "root@MX.example.test"}) {
    EXPECT_THAT(RunPosthorn({"config", "resolve", address, "--config", config.c_str()}).out,
                HasSubstr("root@example.test: the account root@example.test, if there is one\n"));
  }
  for (const char* elsewhere :
       {"relay_domains = [\"mx.example.test\"]\n", "domain_aliases = [\"MX.example.test=b.test\"]\n",
        "[deliver]\nroutes = [\"mx.example.test smtp:inner.test\"]\n"}) {
    folder.Write("posthorn.toml",
                 "dev = true\nhostname = \"mx.example.test\"\n[mail]\ndomains = [\"example.test\", \"b.test\"]\n" +
                     std::string(elsewhere));
    EXPECT_THAT(RunPosthorn({"config", "resolve", "root@mx.example.test", "--config", config.c_str()}).out,
                Not(HasSubstr("root@example.test")))
        << elsewhere;
  }
}

}  // namespace
}  // namespace app
