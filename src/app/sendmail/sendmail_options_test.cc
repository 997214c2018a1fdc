#include "app/sendmail/sendmail_options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace app {
namespace {

using Mode = SendmailOptions::Mode;
using Errors = SendmailOptions::Errors;

SendmailOptions Parsed(const std::vector<std::string>& arguments) {
  auto options = SendmailOptions::Parse(arguments);
  EXPECT_TRUE(options) << options.error().message();
  return options ? *std::move(options) : SendmailOptions();
}

TEST(SendmailOptions, ReadsWhatProgramsWrite) {
  struct Row {
    const char* label;
    std::vector<std::string> arguments;
    SendmailOptions expected;
  };
  const Row rows[] = {
      {"cron",
       {"-FCronDaemon", "-i", "-odi", "-oem", "-oi", "-t", "-f<root>"},
       {.errors = Errors::kMail,
        .recipients_in_header = true,
        .dot_is_text = true,
        .sender = "<root>",
        .full_name = "CronDaemon"}},
      {"PHP", {"-t", "-i"}, {.recipients_in_header = true, .dot_is_text = true}},
      {"together",
       {"-ti", "-fyou@a.test"},
       {.recipients_in_header = true, .dot_is_text = true, .sender = "you@a.test"}},
      {"mutt",
       {"-oem", "-oi", "-f", "you@a.test", "--", "-odd@b.test", "c@b.test"},
       {.errors = Errors::kMail,
        .dot_is_text = true,
        .sender = "you@a.test",
        .recipients = {"-odd@b.test", "c@b.test"}}},
      {"no bounce", {"-f", "<>", "x@a.test"}, {.sender = "", .recipients = {"x@a.test"}}},
      {"no bounce, empty", {"-f", "", "x@a.test"}, {.sender = "", .recipients = {"x@a.test"}}},
      {"ignored", {"-O", "DeliveryMode=b", "-oQ/var", "-B8BITMIME", "-v", "-G", "x"}, {.recipients = {"x"}}},
      {"errors", {"-em", "x"}, {.errors = Errors::kMail, .recipients = {"x"}}},
      {"errors, quiet", {"-oem", "-oeq", "x"}, {.errors = Errors::kQuiet, .recipients = {"x"}}},
      {"errors, odd", {"-oex", "-e", "x"}, {.recipients = {"x"}}},
      {"reports, upper case",
       {"-R", "FULL", "-V", "QQ 1+2=3", "a"},
       {.dsn_return = "FULL", .envelope_id = "QQ+201+2B2+3D3", .recipients = {"a"}}},
      {"options after recipients", {"a", "-i", "b"}, {.dot_is_text = true, .recipients = {"a", "b"}}},
      {"reports",
       {"-N", "success,failure", "-R", "hdrs", "a"},
       {.notify = "SUCCESS,FAILURE", .dsn_return = "HDRS", .recipients = {"a"}}},
      {"smtp", {"-bs"}, {.mode = Mode::kSpeakSmtp}},
      {"queue", {"-bp"}, {.mode = Mode::kPrintQueue}},
      {"aliases", {"-bi"}, {.mode = Mode::kNewAliases}},
      {"aliases, old", {"-I"}, {.mode = Mode::kNewAliases}},
      {"configuration", {"-C", "/etc/x.toml", "-bm"}, {.config = "/etc/x.toml"}},
  };
  for (const Row& row : rows) {
    SCOPED_TRACE(row.label);
    const SendmailOptions options = Parsed(row.arguments);
    EXPECT_EQ(options.mode, row.expected.mode);
    EXPECT_EQ(options.recipients_in_header, row.expected.recipients_in_header);
    EXPECT_EQ(options.dot_is_text, row.expected.dot_is_text);
    EXPECT_EQ(options.sender, row.expected.sender);
    EXPECT_EQ(options.full_name, row.expected.full_name);
    EXPECT_EQ(options.config, row.expected.config);
    EXPECT_EQ(options.notify, row.expected.notify);
    EXPECT_EQ(options.dsn_return, row.expected.dsn_return);
    EXPECT_EQ(options.envelope_id, row.expected.envelope_id);
    EXPECT_EQ(options.envelope_id, row.expected.envelope_id);
    EXPECT_EQ(options.errors, row.expected.errors);
    EXPECT_EQ(options.recipients, row.expected.recipients);
  }
}

TEST(SendmailOptions, RefusesWhatItCannotDo) {
  for (const std::vector<std::string>& arguments :
       std::vector<std::vector<std::string>>{{"-bd"},
                                             {"-q"},
                                             {"-q30m"},
                                             {"-f"},
                                             {"-Z"},
                                             {"-N", "sometimes"},
                                             {"-N", "success,"},
                                             {"-R", "none"},
                                             {"-V", std::string(101, 'x')}}) {
    EXPECT_FALSE(SendmailOptions::Parse(arguments)) << testing::PrintToString(arguments);
  }
}

TEST(SendmailOptions, NamesTheOptionThatIsNone) {
  EXPECT_EQ(SendmailOptions::Parse({"--version"}).error().message(), "sendmail has no option --version");
  EXPECT_THAT(SendmailOptions::Parse({"-s", "hello", "a"}).error().message(), testing::HasSubstr("mail(1)"));
}

}  // namespace
}  // namespace app
