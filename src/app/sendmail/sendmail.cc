#include "app/sendmail/sendmail.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <iostream>
#include <iterator>
#include <optional>

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <fmt/format.h>
#include <pwd.h>
#include <unistd.h>

#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "app/sendmail/local_bounce.h"
#include "app/sendmail/local_mail.h"
#include "app/sendmail/local_smtp.h"
#include "app/sendmail/sendmail_options.h"
#include "app/sendmail/spool_folder.h"
#include "base/clock.h"
#include "base/counted.h"
#include "base/random.h"
#include "mail/unwrapped_mail.h"
#include "node/addresses/address_sources.h"
#include "node/config/config.h"
#include "node/sessions/listeners.h"

namespace app {

namespace json = boost::json;

namespace {

constexpr std::size_t kMailBytesMax = 1u << 30;

int Fail(const Invocation& invocation, int exit_code, std::string_view sentence) {
  invocation.Warn("sendmail: " + Printable(sentence) + "\n");
  return exit_code;
}

// Where there is no configuration the usual address is the best guess. One that this user may not read is no reason to
// guess: without mail.domains, mail to alice would go to the domain that this machine is called, and leave it.
base::Result<node::NodeConfig> ConfigForSending(const Invocation& invocation) {
  auto config = node::LoadConfig(invocation.ConfigPath());
  if (config || config.error().code() != base::Errc::kNotFound) return config;
  node::NodeConfig usual;
  usual.smtp_listen = {"127.0.0.1:25"};
  return usual;
}

// The mail is right: whoever can keeps it until the operator has mended the file's mode.
int FailWithoutConfig(const Invocation& invocation, const base::Error& error) {
  if (error.code() != base::Errc::kDenied) return Fail(invocation, kExConfig, error.message());
  return Fail(
      invocation, kExTempFail,
      error.message() + "; every user who sends mail must be able to read it (mode 0644; passwords: password_file)");
}

LocalWriter WriterOf(const node::NodeConfig& config) {
  const base::WallTime now = base::SystemClock().WallNow();
  const std::time_t seconds = std::chrono::system_clock::to_time_t(now);
  std::tm local{};
  ::localtime_r(&seconds, &local);
  LocalWriter writer{.login = fmt::format("uid-{}", ::getuid()),
                     .full_name = "",
                     .user_id = ::getuid(),
                     .domain = "",
                     .hostname = config.HostName(),
                     .now = now,
                     .unique = ""};
  if (const passwd* const user = ::getpwuid(::getuid())) {
    writer.login = user->pw_name;
    const std::string_view gecos = user->pw_gecos != nullptr ? user->pw_gecos : "";
    writer.full_name = gecos.substr(0, gecos.find(','));
  }
  if (const char* const name = std::getenv("NAME"); name != nullptr && *name != '\0') writer.full_name = name;
  writer.domain = config.DomainOfNames();
  writer.zone = std::chrono::minutes(local.tm_gmtoff / 60);
  writer.unique = base::RandomHex(12);
  return writer;
}

// Nothing: the mail is too large or cannot be read.
std::optional<std::string> ReadMail(std::istream& in) {
  std::string text;
  char buffer[64u << 10];
  while (in.read(buffer, sizeof buffer), in.gcount() > 0) {
    text.append(buffer, static_cast<std::size_t>(in.gcount()));
    if (text.size() > kMailBytesMax) return std::nullopt;
  }
  // To std::cin a read that fails is the end of the text; only stdio below it knows better.
  const bool has_failed = in.bad() || (&in == &std::cin && std::ferror(stdin) != 0);
  return has_failed ? std::nullopt : std::optional(mail::UnwrappedMail(std::move(text)));
}

// One mail on its way to the node: by SMTP where it answers, else by the spool folder.
class Carrier {
 public:
  Carrier(const node::NodeConfig& config, net::ListenAddress node)
      : hostname_(config.HostName()),
        node_(std::move(node)),
        spool_(config.SpoolFolder()),
        is_set_up_(!config.domains.empty() || !config.relay_domains.empty() || !config.routes.empty()) {}

  // Afterwards nobody is `left`, unless the spool took nothing either.
  Submission Bring(const mail::LocalMail& mail) const {
    LocalSmtp node;
    Submission submission;
    if (const auto refused = node.Connect(node_)) {
      submission.left = mail.recipients;
      submission.why = *refused;
    } else {
      submission = node.Submit(mail, TraceOf(mail, hostname_));
    }
    if (!submission.left.empty() && is_set_up_) Leave(mail, &submission);
    return submission;
  }

  // Tells the sender of those who were refused. False: he cannot be told, or wants no word of it.
  bool TellSender(const mail::LocalMail& mail, const Submission& submission) const {
    if (!WantsNotice(mail)) return false;
    const auto notice = MakeRefusalNotice(mail, submission, hostname_, base::SystemClock().WallNow());
    return Bring(notice).taken > 0;
  }

 private:
  void Leave(const mail::LocalMail& mail, Submission* submission) const {
    mail::LocalMail rest = mail;
    rest.recipients = submission->left;
    if (const auto left = spool_.Leave(rest)) {
      submission->taken += submission->left.size();
      submission->left.clear();
    } else if (left.error().code() != base::Errc::kNotFound) {
      submission->why.sentence += "; " + left.error().message();
    }
  }

  std::string hostname_;
  net::ListenAddress node_;
  SpoolFolder spool_;
  bool is_set_up_;  // Else nobody knows yet what domain a name will have.
};

// What the caller is told of a mail that not everybody has. Who has to hear that it failed may send it again, so only a
// mail that nobody has fails, unless there is no other way to tell of it.
int Report(const Invocation& invocation, const SendmailOptions& options, const mail::LocalMail& mail,
           const Submission& submission, const Carrier& carrier) {
  using Errors = SendmailOptions::Errors;
  const int exit_code = submission.why.exit_code;
  std::string sentence = submission.why.sentence;
  if (submission.taken > 0) {
    sentence += fmt::format("; {} of {} recipients have the mail", submission.taken, mail.recipients.size());
  }
  if (!submission.left.empty()) return Fail(invocation, kExTempFail, sentence);
  if (options.errors == Errors::kQuiet) return exit_code;
  const bool is_told_by_mail = submission.taken > 0 || options.errors == Errors::kMail;
  if (!is_told_by_mail || !carrier.TellSender(mail, submission)) return Fail(invocation, exit_code, sentence);
  return options.errors == Errors::kMail ? kExitOk : Fail(invocation, kExitOk, sentence);
}

int Submit(const Invocation& invocation, const SendmailOptions& options, const node::NodeConfig& config) {
  const auto text = ReadMail(*invocation.terminal().in);
  if (!text) return Fail(invocation, kExIoErr, "the mail cannot be read from standard input, or has more than 1 GiB");
  const auto mail = MakeLocalMail(*text, options, WriterOf(config));
  if (!mail) {
    const bool nobody = mail.error().code() == base::Errc::kNotFound;
    return Fail(invocation, nobody ? kExUsage : kExDataErr, mail.error().message());
  }
  if (mail->message.size() > config.mail_size_max) {
    return Fail(invocation, kExDataErr,
                fmt::format("the mail is larger than this server accepts: {} bytes, at most {}", mail->message.size(),
                            config.mail_size_max));
  }
  const auto address = node::LocalSmtpAddress(config);
  if (!address) return Fail(invocation, kExConfig, address.error().message());
  const Carrier carrier(config, *address);
  const Submission submission = carrier.Bring(*mail);
  if (submission.refused.empty() && submission.left.empty()) return kExitOk;
  return Report(invocation, options, *mail, submission, carrier);
}

int SpeakSmtp(const Invocation& invocation, const node::NodeConfig& config) {
  const auto address = node::LocalSmtpAddress(config);
  if (!address) return Fail(invocation, kExConfig, address.error().message());
  LocalSmtp node;
  auto refused = node.Connect(*address);
  if (!refused) refused = node.Relay(STDIN_FILENO, STDOUT_FILENO);
  return refused ? Fail(invocation, refused->exit_code, refused->sentence) : kExitOk;
}

// One mail as Postfix's mailq shows it: '*' is being delivered, '!' is held.
void PrintMail(std::ostream& out, const json::object& mail) {
  std::string id = TextOf(mail, "id");
  if (NumberOf(mail, "claimed") > 0) {
    id += '*';
  } else if (NumberOf(mail, "held") > 0) {
    id += '!';
  }
  const std::string sender = TextOf(mail, "sender");
  out << fmt::format("{:<17} {:>8} {:<19} {}\n", id, NumberOf(mail, "bytes"),
                     LocalTimeOf(mail, "queued_at", "%a %b %e %H:%M:%S"),
                     sender.empty() ? "MAILER-DAEMON" : Printable(sender));
}

void PrintRecipients(std::ostream& out, const json::object& mail) {
  if (!mail.contains("recipients")) return;
  std::string answer_before;
  for (const json::object& row : RowsOf(mail, "recipients")) {
    if (TextOf(row, "state") == "delivered") continue;
    const std::string answer = TextOf(row, "last_answer");
    if (!answer.empty() && answer != answer_before) out << fmt::format("{:>47}\n", "(" + Printable(answer) + ")");
    answer_before = answer;
    out << std::string(47, ' ') << Printable(TextOf(row, "address")) << '\n';
  }
  out << '\n';
}

// What programs left while the node took none. Only root and the node's user can see it.
void PrintSpool(const Invocation& invocation) {
  const SpoolFolder spool(ConfigForSending(invocation).value_or(node::NodeConfig()).SpoolFolder());
  const auto counts = spool.Count();
  if (!counts) return;
  const auto print = [&](std::uint64_t count, std::string_view what) {
    if (count > 0) invocation.Print(fmt::format("{} in {} {}\n", base::Counted(count, "mail"), spool.path(), what));
  };
  print(counts->waiting, "will be handed to the node when it accepts mail");
  print(counts->aside, "cannot be accepted: see the node's log (spool_mail_kept_aside)");
}

int PrintQueue(const Invocation& invocation) {
  PrintSpool(invocation);
  auto node = invocation.ConnectToNode();
  if (!node) {
    const int code = node.error().code() == base::Errc::kDenied ? kExNoPerm : kExTempFail;
    return Fail(invocation, code, node.error().message());
  }
  std::ostream& out = invocation.out();
  std::uint64_t mails = 0;
  std::uint64_t bytes = 0;
  const auto listed =
      ForEachRow(&*node, {.command = "queue.list", .rows = "mails", .page_size = 200}, [&](const json::object& mail) {
        if (mails == 0) out << "-Queue ID-        --Size-- ----Arrival Time---- -Sender/Recipient-------\n";
        PrintMail(out, mail);
        mails += 1;
        bytes += NumberOf(mail, "bytes");
        const auto shown = node->Call("queue.show", {{"id", TextOf(mail, "id")}});
        if (shown) PrintRecipients(out, *shown);  // Else it is delivered by now.
      });
  if (!listed) return Fail(invocation, kExUnavailable, listed.error().message());
  if (mails == 0) {
    out << "Mail queue is empty\n";
  } else {
    out << fmt::format("-- {} Kbytes in {} Request{}.\n", (bytes + 1023) / 1024, mails, mails == 1 ? "" : "s");
  }
  return kExitOk;
}

// The node reads the alias files as they are, so there is no database to make: what is wrong with them is told, and a
// running node reads them again, unless it would refuse them.
int RenewAliases(const Invocation& invocation) {
  const auto config = node::LoadConfig(invocation.ConfigPath());
  if (!config) return Fail(invocation, kExConfig, config.error().message());
  // Aliases are those of a domain, and without any the node is not set up yet. Packages that are installed before that
  // call this, and are not to fail.
  if (config->domains.empty() && config->relay_domains.empty()) return kExitOk;
  const std::vector<routing::Problem> problems = routing::AddressBook::Check(node::AddressSources(*config));
  for (const routing::Problem& problem : problems) Fail(invocation, kExConfig, problem.ToString());
  if (!std::ranges::all_of(problems, &routing::Problem::is_left_out)) {
    return Fail(invocation, kExConfig, "nothing has changed: fix these lines, then run newaliases again");
  }
  auto node = invocation.ConnectToNode();
  if (!node && node.error().code() == base::Errc::kClosed) return kExitOk;  // The next start reads them.
  if (!node) return Fail(invocation, kExNoPerm, node.error().message());
  const auto reloaded = node->Call("reload", {});
  if (!reloaded) return Fail(invocation, kExConfig, reloaded.error().message());
  // Packages that add an alias call this, and are not to fail because of somebody else's.
  return problems.empty() ? kExitOk : Fail(invocation, kExitOk, "all other aliases are in force");
}

int Run(Invocation* invocation, const std::vector<std::string>& arguments) {
  const auto options = SendmailOptions::Parse(arguments);
  if (!options) return Fail(*invocation, kExUsage, options.error().message());
  if (!options->config.empty()) invocation->SetConfigPath(options->config);
  using Mode = SendmailOptions::Mode;
  if (options->mode == Mode::kPrintQueue) return PrintQueue(*invocation);
  if (options->mode == Mode::kNewAliases) return RenewAliases(*invocation);
  const auto config = ConfigForSending(*invocation);
  if (!config) return FailWithoutConfig(*invocation, config.error());
  return options->mode == Mode::kSpeakSmtp ? SpeakSmtp(*invocation, *config) : Submit(*invocation, *options, *config);
}

}  // namespace

void AddSendmail(CLI::App* root, Invocation* invocation) {
  CLI::App* const command =
      root->add_subcommand("sendmail", "Send a message from standard input, compatible with sendmail(1)");
  command->prefix_command();
  command->fallthrough(false);
  command->set_help_flag("--help", "Print this help message and exit");
  command->footer(
      "Arguments are recipients and the options of sendmail:\n"
      "  -t            also read recipients from To, Cc and Bcc\n"
      "  -i, -oi       a line with only a dot does not end the message\n"
      "  -f, -r ADDR   envelope sender; <> for the null sender\n"
      "  -F NAME       full name for a From field that is added\n"
      "  -N LIST       DSN conditions: never, or success,failure,delay\n"
      "  -R full|hdrs  return the full message or the header in a DSN\n"
      "  -V ID         envelope id for DSNs\n"
      "  -oem, -oep    report rejected recipients by mail, or by exit code (default)\n"
      "  -C FILE       configuration file\n"
      "  -bm -bs -bp   send a message (default); speak SMTP; print the queue (mailq)\n"
      "  -bi, -I       check and reload the alias files (newaliases)\n"
      "Other options of sendmail are accepted and ignored. Invoked as sendmail, mailq or newaliases, posthorn acts as "
      "that program. While the node is down, the mail waits in mail.spool_folder. If only some recipients are "
      "rejected, the others get the mail and the sender gets a bounce.\n"
      "Exit codes (sysexits.h): 0 accepted, 64 usage error, 65 invalid message, 67 unknown recipient, 69 rejected, 74 "
      "cannot read, 75 try again later, 77 not permitted, 78 bad configuration.\n"
      "Example:\n"
      "  printf 'Subject: hello\\n\\nFirst mail.\\n' | posthorn sendmail -i alice@example.test");
  invocation->SetAction(command, [command, invocation] { return Run(invocation, command->remaining()); });
}

std::optional<int> RunByName(std::string_view program, std::vector<std::string> arguments, Terminal terminal) {
  const std::string name = std::filesystem::path(program).filename();
  const bool is_sendmail = name == "sendmail" || name == "send-mail";  // So older versions of mailx call it.
  if (!is_sendmail && name != "mailq" && name != "newaliases") return std::nullopt;
  Invocation invocation(terminal);
  if (name == "mailq") arguments.insert(arguments.begin(), "-bp");
  if (name == "newaliases") arguments.insert(arguments.begin(), "-bi");
  return Run(&invocation, arguments);
}

}  // namespace app
