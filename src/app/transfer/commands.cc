// posthorn import maildir|mbox|imap and posthorn export maildir|mbox. docs/reference/migration.md
#include <chrono>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "app/cli/accounts/migration_report.h"
#include "app/cli/password.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "app/transfer/export.h"
#include "app/transfer/import.h"
#include "app/transfer/own_exports.h"
#include "app/transfer/pst_file.h"
#include "app/transfer/scripts.h"
#include "base/counted.h"
#include "mail/ascii.h"
#include "node/accounts/account_keys.h"
#include "node/config/password_file.h"
#include "transfer/file_source.h"
#include "transfer/imap_source.h"
#include "transfer/maildir_source.h"
#include "transfer/maildir_target.h"
#include "transfer/mbox_target.h"
#include "transfer/sieve_folder.h"

namespace app {
namespace {

using base::Result;

// What every import and export works with.
struct TransferParts {
  const CommandCall* call;
  std::ostream* err = call->invocation.terminal().err;
  base::SystemClock clock{};
  TransferNode node{[this] { return call->invocation.ConnectToNode(); }};
  TransferProgress progress{err, StyleFor(call->invocation, call->Flag("quiet")), &clock};
  std::function<void(const std::string&)> warn = [this](const std::string& sentence) {
    call->invocation.Warn("posthorn: " + sentence + "\n");
  };
};

transfer::MaildirLayout LayoutGiven(const CommandCall& call) {
  using enum transfer::MaildirLayout;
  return call.Text("layout") == "fs" ? kDirectories : kMaildirPlusPlus;
}

Result<pop3::UidlFormat> UidlFormatGiven(const CommandCall& call) {
  const std::string format = call.Text("uidl_format");
  return pop3::UidlFormat::Parse(format.empty() ? pop3::UidlFormat::kDefault : format);
}

ImportOptions ImportOptionsGiven(const CommandCall& call) {
  return {.address = call.Text("address"),
          .mailboxes = TextsOf(call.arguments, "mailboxes"),
          .sieve_home = call.Text("sieve_home"),
          .new_uids = call.Flag("new_uids"),
          .more_follows = call.Flag("more_follows"),
          .brings_deleted = call.Flag("deleted"),
          .is_dry_run = call.Flag("dry_run"),
          .teaches_filter = !call.Flag("no_learn")};
}

std::string SummaryOfImport(const ImportReport& report, bool is_dry_run) {
  const char* const dry_run_verb = report.imported == 1 ? "there is" : "there are";
  std::string text =
      fmt::format("{} {} ({}) of {}", is_dry_run ? dry_run_verb : "imported", base::Counted(report.imported, "mail"),
                  ReadableBytes(report.bytes), base::Counted(report.mailboxes, "mailbox"));
  if (report.scripts > 0) text += " and " + base::Counted(report.scripts, "Sieve script");
  if (report.were_there > 0) text += fmt::format("; {} were there already", report.were_there);
  if (report.deleted > 0) {
    text += fmt::format("; {} were deleted or moved here since, and stay so without --deleted", report.deleted);
  }
  if (report.flags_changed > 0) {
    text += fmt::format("; {} of these got the flags that they have there now", report.flags_changed);
  }
  if (report.flags_kept > 0) {
    text += fmt::format("; {} have other flags there, but were changed here", report.flags_kept);
  }
  if (report.new_uids > 0) text += fmt::format("; {} got new UIDs, since mail arrived meanwhile", report.new_uids);
  if (report.failed > 0) text += fmt::format("; {} could not be imported", report.failed);
  if (report.learned.spam + report.learned.good > 0) {
    text += fmt::format("\nthe filter learned {} as spam and {} as good", base::Counted(report.learned.spam, "mail"),
                        report.learned.good);
  }
  return text;
}

Result<> ImportFrom(CommandCall* call, transfer::MailSource* source, const ImportOptions& options) {
  TransferParts parts{call};
  RETURN_IF_ERROR(parts.node.Open());
  ASSIGN_OR_RETURN(ImportReport report, ImportRun(&parts.node, source, options, &parts.progress, parts.warn).Run());
  // After the mail, so that the folders are there when a script becomes active.
  if (!options.sieve_home.empty()) RETURN_IF_ERROR(ImportScripts(&parts.node, options, parts.warn, &report));
  if (report.failed > 0) call->exit_code = kExitFailed;
  boost::json::object counts = ToJson(report);
  std::string text = SummaryOfImport(report, options.is_dry_run);
  if (!options.is_live) return call->Report(counts, text);
  // A dry run needs no account, so there may be nothing to compare with.
  Result<boost::json::object> comparison = MakeImportReport(call, report.folders, options.is_dry_run);
  if (!comparison) {
    parts.warn("there is no comparison by folder: " + Printable(comparison.error().message()));
    return call->Report(counts, text);
  }
  if (!IsGoodReport(*comparison)) call->exit_code = kExitFailed;
  text += "\n\n" + ReportText(*comparison);
  counts["report"] = *std::move(comparison);
  return call->Report(counts, text);
}

Result<> ImportMaildir(CommandCall* call) {
  const auto format = UidlFormatGiven(*call);
  if (!format) return call->FailWith(kExitUsage, format.error());
  transfer::MaildirSourceOptions maildir{.path = call->Text("path"), .uidl_format = *format};
  if (!call->Text("layout").empty()) maildir.layout = LayoutGiven(*call);
  ImportOptions options = ImportOptionsGiven(*call);
  if (options.sieve_home.empty() && options.mailboxes.empty())
    options.sieve_home = transfer::FindSieveHome(maildir.path).value_or("");
  ASSIGN_OR_RETURN(auto source, transfer::MaildirSource::Open(std::move(maildir)));
  return ImportFrom(call, &source, options);
}

void TellNotes(const CommandCall& call, const std::vector<std::string>& notes) {
  for (const std::string& note : notes) call.invocation.Warn("posthorn: " + Printable(note) + "\n");
}

Result<> ImportFiles(CommandCall* call, transfer::FileSourceOptions files) {
  ImportOptions options = ImportOptionsGiven(*call);
  if (!options.mailboxes.empty()) files.mbox.mailbox = options.mailboxes.front();
  ASSIGN_OR_RETURN(auto source, transfer::FileSource::Open(std::move(files)));
  ASSIGN_OR_RETURN(ExportListing listing, ListOwnExport(source.MessageFiles(), call->Text("owner"), options.address));
  TellNotes(*call, listing.notes);
  source.Follow(std::move(listing.messages));
  if (source.is_one_mailbox()) {
    if (options.mailboxes.size() > 1) return call->Misused("one file goes into one mailbox: give --mailbox once");
    options.mailboxes.clear();
  }
  return ImportFrom(call, &source, options);
}

// Unpacking can take an hour, which a node that is down or a mistyped address would waste.
Result<> CheckTarget(CommandCall* call) {
  TransferParts parts{call};
  RETURN_IF_ERROR(parts.node.Open());
  if (!call->Flag("dry_run")) RETURN_IF_ERROR(ListAccount(&parts.node, ImportOptionsGiven(*call).address));
  return {};
}

Result<> ImportMbox(CommandCall* call) {
  const auto format = UidlFormatGiven(*call);
  if (!format) return call->FailWith(kExitUsage, format.error());
  transfer::MboxSourceOptions mbox{.path = call->Text("path"), .uidl_format = *format};
  if (call->Text("quoting") == "mboxo") mbox.quoting = transfer::MboxQuoting::kMboxo;
  if (call->Text("quoting") == "none") mbox.quoting = transfer::MboxQuoting::kNone;
  if (!IsPstFile(mbox.path)) return ImportFiles(call, {.mbox = std::move(mbox)});
  RETURN_IF_ERROR(CheckTarget(call));
  UnpackedPst unpacked;
  ASSIGN_OR_RETURN(const std::vector<std::string> notes, unpacked.Fill(mbox.path));
  TellNotes(*call, notes);
  std::string pst = std::exchange(mbox.path, unpacked.folder());
  return ImportFiles(call, {.mbox = std::move(mbox), .pst = std::move(pst)});
}

Result<std::string> ImapPassword(const CommandCall& call, const std::string& user) {
  if (call.Flag("password_stdin")) return node::ReadPasswordLine(call.invocation.terminal().in);
  const std::string file = call.Text("password_file");
  return file.empty() ? AskForPasswordOnce(user) : node::ReadPasswordFile(file);
}

// The organisation's tokens open every mailbox, so they go to no other server than the configured one.
Result<transfer::ImapSessionOptions> SessionWithOAuth(const CommandCall& call, const transfer::ImapUrl& url) {
  ASSIGN_OR_RETURN(const node::NodeConfig config, node::LoadConfig(call.invocation.ConfigPath()));
  ASSIGN_OR_RETURN(const migration::Settings settings, node::ReadMigrationSettings(config));
  auto options = migration::SessionOptionsOf(settings, url.user, nullptr);
  if (!options || !options->credentials.tokens || !mail::EqualsIgnoreCase(options->url.host, url.host)) {
    return base::Error(base::Errc::kInvalid,
                       fmt::format("--oauth needs the keys migration.oauth_*, and migration.server at {}", url.host));
  }
  options->url = url;
  return options;
}

Result<transfer::ImapSessionOptions> SessionGiven(const CommandCall& call, const transfer::ImapUrl& url) {
  transfer::ImapSessionOptions options{.url = url};
  transfer::ImapCredentials& credentials = options.credentials;
  if (call.Flag("oauth")) {
    ASSIGN_OR_RETURN(options, SessionWithOAuth(call, url));
  } else {
    credentials = {.master_user = call.Text("master_user"), .master_separator = call.Text("master_separator")};
    ASSIGN_OR_RETURN(credentials.password,
                     ImapPassword(call, credentials.master_user.empty() ? url.user : credentials.master_user));
  }
  options.verifies_tls = !call.Flag("no_verify_tls");
  options.allows_plaintext = call.Flag("allow_plaintext");
  if (!call.Text("ca_file").empty()) options.ca_file = call.Text("ca_file");
  options.wait = [&call](std::chrono::milliseconds pause, const std::string& reply) {
    constexpr std::chrono::minutes kPauseMax{15};
    if (pause > kPauseMax) return false;
    call.invocation.Warn(fmt::format("posthorn: waiting {}, as the server asks: {}\n",
                                     ReadableDuration(std::chrono::ceil<std::chrono::seconds>(pause)),
                                     Printable(reply)));
    std::this_thread::sleep_for(pause);
    return true;
  };
  return options;
}

// Empty: they fit together.
std::string_view MisuseOfLoginOptions(const CommandCall& call) {
  const bool has_master = !call.Text("master_user").empty();
  if (!has_master && !call.Text("master_separator").empty()) return "--master-separator needs --master-user";
  const bool has_password = has_master || call.Flag("password_stdin") || !call.Text("password_file").empty();
  if (call.Flag("oauth") && (has_password || call.Flag("no_verify_tls") || call.Flag("allow_plaintext")))
    return "--oauth takes no password or master user, and needs verified TLS";
  return {};
}

Result<> ImportImap(CommandCall* call) {
  const auto url = transfer::ParseImapUrl(call->Text("url"));
  const auto format = UidlFormatGiven(*call);
  if (!url || !format) return call->FailWith(kExitUsage, url ? format.error() : url.error());
  if (const std::string_view misuse = MisuseOfLoginOptions(*call); !misuse.empty())
    return call->Misused(std::string(misuse));
  ImportOptions options = ImportOptionsGiven(*call);
  options.is_live = true;
  if (const auto config = node::LoadConfig(call->invocation.ConfigPath()))
    options.message_bytes_max = config->mail_size_max;
  transfer::ImapFolderRules rules{.excluded = TextsOf(call->arguments, "exclude"),
                                  .takes_shared = !options.mailboxes.empty()};
  for (const std::string& pattern : rules.excluded) {
    if (const Result<> checked = transfer::CheckExclusion(pattern); !checked)
      return call->FailWith(kExitUsage, checked.error());
  }
  ASSIGN_OR_RETURN(transfer::ImapSessionOptions server, SessionGiven(*call, *url));
  if (!server.verifies_tls) {
    call->invocation.Warn(
        "posthorn: the server's certificate is not verified: a man in the middle could read the password and all "
        "mail\n");
  }
  transfer::ImapSession session(std::move(server));
  // An unreachable source must not give the exit code which says that our node is not running.
  if (const Result<> opened = session.Open(); !opened) return call->FailWith(kExitFailed, opened.error());
  transfer::ImapSource source(&session, {.folders = std::move(rules), .uidl_format = *format});
  return ImportFrom(call, &source, options);
}

Result<transfer::MaildirTarget> OpenMaildirTarget(TransferParts* parts, const transfer::ExportScope& scope,
                                                  const ExportOptions& /*options*/) {
  const std::string path = parts->call->Text("path");
  ASSIGN_OR_RETURN(auto target, transfer::MaildirTarget::Open(path, LayoutGiven(*parts->call), scope));
  if (scope.is_whole) RETURN_IF_ERROR(ExportScripts(&parts->node, scope.account, path));
  return target;
}

Result<transfer::MboxTarget> OpenMboxTarget(TransferParts* parts, const transfer::ExportScope& scope,
                                            const ExportOptions& options) {
  const std::string path = parts->call->Text("path");
  const bool is_file = TextsOf(parts->call->arguments, "mailboxes").size() == 1;
  if (is_file && options.mailboxes.size() > 1)
    return base::Error(base::Errc::kInvalid, "a spread archive does not fit into one mbox file; leave out --mailbox");
  return is_file ? transfer::MboxTarget::OpenFile(path, scope) : transfer::MboxTarget::OpenFolder(path, scope);
}

template <auto OpenTarget>
Result<> ExportTo(CommandCall* call) {
  ExportOptions options{call->Text("address"), TextsOf(call->arguments, "mailboxes")};
  TransferParts parts{call};
  RETURN_IF_ERROR(parts.node.Open());
  ASSIGN_OR_RETURN(auto account, ListAccount(&parts.node, options.address));
  RETURN_IF_ERROR(AddShardFolders(&parts.node, &account, &options));
  const transfer::ExportScope scope{
      .account = options.address, .id = account.export_id, .is_whole = options.mailboxes.empty(), .era = account.era};
  ASSIGN_OR_RETURN(auto target, OpenTarget(&parts, scope, options));
  ASSIGN_OR_RETURN(const ExportReport report,
                   ExportRun(&parts.node, std::move(account), &target, options, &parts.progress, parts.warn).Run());
  std::string text = fmt::format("exported {} ({}) of {}", base::Counted(report.exported, "mail"),
                                 ReadableBytes(report.bytes), base::Counted(report.mailboxes, "mailbox"));
  if (report.were_there > 0) text += fmt::format("; {} were there already", report.were_there);
  if (report.failed > 0) text += fmt::format("; {} could not be written", report.failed);
  if (report.failed > 0) call->exit_code = kExitFailed;
  return call->Report(ToJson(report), text);
}

constexpr std::string_view kOnlyThisMailbox = "Only this mailbox (may be repeated)";

// clang-format off
std::vector<CommandOption> WithImportOptions(std::vector<CommandOption> own,
                                             std::string_view mailbox_help = kOnlyThisMailbox) {
  using enum CommandOption::Kind;
  own.insert(own.begin(), {
      {"ADDRESS", "address", kText, "An existing account"},
      {"--mailbox NAME", "mailboxes", kWords, mailbox_help},
      {"--new-uids", "new_uids", kFlag, "Assign new UIDs where a mailbox cannot keep the old ones"},
      {"--deleted", "deleted", kFlag, "Also import mail that was imported before and has since been deleted here"},
      {"--more-follows", "more_follows", kFlag,
       "For an export from a Posthorn node that keeps running: its later mail can be imported with the same UIDs"},
      {"--sieve-home FOLDER", "sieve_home", kText,
       "Folder with Dovecot's sieve/ and .dovecot.sieve (default for a Maildir: in it or beside it)"},
      {"--no-learn", "no_learn", kFlag, "Do not train the spam filter on the junk folder and on read mail"},
      {"--dry-run", "dry_run", kFlag, "Read the source and report its contents; import nothing"},
      {"--quiet", "quiet", kFlag, "Show no progress"}});
  return own;
}

CommandOption LayoutOption(std::string_view help) {
  return {.spelling = "--layout LAYOUT", .argument = "layout", .kind = CommandOption::Kind::kText, .help = help,
          .choices = {"maildir++", "fs"}};
}

}  // namespace

Subcommand ImportSubcommand() {
  using enum CommandOption::Kind;
  const CommandOption uidl_format{"--uidl-format FORMAT", "uidl_format", kText,
                                  "pop3_uidl_format of the source Dovecot (default %08Xu%08Xv)"};
  const char* const footer =
      "Run it again after an interruption, or to fetch what is new: each mail is imported once.\n"
      "Exit codes: 0 all was imported, 1 something failed (details on standard error), 75 the node is not running.\n{}";
  return Group("import", "Migrate mail from another system into an account", {
      {"maildir", About("Import a Maildir with its folders, flags, dates, and the UIDs of Dovecot or Courier"),
       {"alice@example.test /home/alice/Maildir"}, ImportMaildir, WithImportOptions({
        {"PATH", "path", kText, "The Maildir (the folder that has cur, new and tmp)"},
        LayoutOption("Only folders in this layout: maildir++ (.Work.2026) or fs (Work/2026); default: both"),
        uidl_format}), footer},
      {"mbox",
       About("Import mbox files, Google Takeout, an Outlook PST file or .eml files, with their folders and flags"),
       {"alice@example.test /var/mail/alice", "alice@example.test mail/work --mailbox Work",
        "alice@example.test \"Mail/Local Folders\"", "alice@example.test Takeout/Mail",
        "alice@example.test outlook.pst"}, ImportMbox, WithImportOptions({
        {"PATH", "path", kText, "The file or folder; nothing may write to it during the import"},
        {"--owner ADDRESS", "owner", kText,
         "Whose mail to take from a compliance export or a rescue of several accounts, or \"all\" (default: ADDRESS)"},
        {.spelling = "--quoting KIND", .argument = "quoting", .kind = kText,
         .help = "How \"From \" lines are quoted: mboxrd, mboxo or none", .choices = {"mboxrd", "mboxo", "none"}},
        {"--uidl-format FORMAT", "uidl_format", kText,
         "UIDL format of the source POP3 server (default %08Xu%08Xv as in Dovecot; c-client uses %08Xv%08Xu)"}},
        "Target for one file or loose .eml files (default INBOX); otherwise only this mailbox (may be repeated)"), footer},
      {"imap", About("Import from a running IMAP server, with flags, dates and UIDs; the source is not changed"),
       {"alice@example.test imaps://alice@old.example.test"}, ImportImap, WithImportOptions({
        {"URL", "url", kText, "imap://user@host[:port] (with STARTTLS) or imaps://user@host[:port]"},
        {"--password-file FILE", "password_file", kText, "File whose first line is the password at the source server"},
        {"--password-stdin", "password_stdin", kFlag, "Read that password from standard input"},
        {"--master-user NAME", "master_user", kText, "Log in as this user, who may act for the one in URL"},
        {"--master-separator TEXT", "master_separator", kText,
         "Join the two names with this text, such as Dovecot's * (default: SASL PLAIN names both)"},
        {"--oauth", "oauth", kFlag, "Log in with XOAUTH2 and the keys migration.oauth_* of the configuration"},
        {"--exclude PATTERN", "exclude", kWords,
         "Leave out this folder and its subfolders: a name, a pattern with *, or a use such as \\Trash (may be repeated)"},
        {"--ca-file FILE", "ca_file", kText,
         "PEM file of the certificate authorities to trust (default: the system's)"},
        {"--no-verify-tls", "no_verify_tls", kFlag, "Accept any certificate; this allows man-in-the-middle attacks"},
        {"--allow-plaintext", "allow_plaintext", kFlag, "Log in without TLS if the server does not offer it"},
        uidl_format}), footer},
  });
}

Subcommand ExportSubcommand() {
  using enum CommandOption::Kind;
  const CommandOption address{"ADDRESS", "address", kText, "The account"};
  const CommandOption mailbox{"--mailbox NAME", "mailboxes", kWords, kOnlyThisMailbox};
  const CommandOption quiet{"--quiet", "quiet", kFlag, "Show no progress"};
  return Group("export", "Export an account's mail to files", {
      {"maildir", About("Write a Maildir with folders, flags, dates and UIDs, as Dovecot reads it"),
       {"alice@example.test /mnt/backup/alice"}, ExportTo<OpenMaildirTarget>,
       {address, {"PATH", "path", kText, "Output folder: new, empty, or an earlier export of this account"},
        mailbox, quiet, LayoutOption("Folder layout: maildir++ (.Work.2026) or fs (Work/2026)")},
       "Run it again after an interruption, or every night: it synchronizes the folder with the account.\nExit codes: "
       "0 all was written, 1 something failed (details on standard error), 75 the node is not running.\n{}"},
      {"mbox", About("Write mbox files (mboxrd) with flags, dates and UIDs"),
       {"alice@example.test /mnt/backup/alice", "alice@example.test work.mbox --mailbox Work"},
       ExportTo<OpenMboxTarget>,
       {address, {"PATH", "path", kText, "Output folder: new, empty, or an earlier export of this account. With a "
                  "single --mailbox: a file"}, mailbox, quiet},
       "Run it again after an interruption, or every night: it writes the mailboxes that have changed.\nExit codes: "
       "0 all was written, 1 something failed (details on standard error), 75 the node is not running.\n{}"},
  });
}
// clang-format on

}  // namespace app
