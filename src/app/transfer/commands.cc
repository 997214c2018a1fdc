#include "app/transfer/commands.h"

#include <filesystem>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "app/cli/password.h"
#include "app/cli/text.h"
#include "app/transfer/scripts.h"
#include "node/config/password_file.h"
#include "transfer/imap_source.h"
#include "transfer/maildir_source.h"
#include "transfer/maildir_target.h"
#include "transfer/mbox_folder_source.h"
#include "transfer/mbox_source.h"
#include "transfer/mbox_target.h"
#include "transfer/sieve_folder.h"

namespace app {

using base::Result;
using transfer::MaildirLayout;

TransferSubcommands::TransferSubcommands(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const import = root->add_subcommand("import", "Migrate mail from another system into an account");
  import->require_subcommand(1);
  import->footer("Example:\n  posthorn import maildir alice@example.test /home/alice/Maildir");
  AddImportMaildir(import);
  AddImportMbox(import);
  AddImportImap(import);
  CLI::App* const group = root->add_subcommand("export", "Export an account's mail to files");
  group->require_subcommand(1);
  group->footer("Example:\n  posthorn export maildir alice@example.test /mnt/backup/alice");
  AddExportMaildir(group);
  AddExportMbox(group);
}

CLI::App* TransferSubcommands::AddImport(CLI::App* group, const char* name, const char* description) {
  CLI::App* const command = group->add_subcommand(name, description);
  command->add_option("ADDRESS", import_.address, "An existing account")->required()->type_name("");
  command->add_option("--mailbox", import_.mailboxes, "Only this mailbox (may be repeated)")->type_name("NAME");
  command->add_flag("--new-uids", import_.new_uids, "Assign new UIDs where a mailbox cannot keep the old ones");
  command->add_flag("--deleted", import_.brings_deleted,
                    "Also import mail that was imported before and has since been deleted here");
  command->add_flag(
      "--more-follows", import_.more_follows,
      "For an export from a Posthorn node that keeps running: its later mail can be imported with the same UIDs");
  command
      ->add_option("--sieve-home", import_.sieve_home,
                   "Folder with Dovecot's sieve/ and .dovecot.sieve (default for a Maildir: in it or beside it)")
      ->type_name("FOLDER");
  command->add_flag("--no-learn", no_learn_, "Do not train the spam filter on the junk folder and on read mail");
  command->add_flag("--dry-run", import_.is_dry_run, "Read the source and report its contents; import nothing");
  command->add_flag("--quiet", is_quiet_, "Show no progress");
  return command;
}

void TransferSubcommands::AddImportMaildir(CLI::App* group) {
  CLI::App* const command = AddImport(
      group, "maildir", "Import a Maildir with its folders, flags, dates, and the UIDs of Dovecot or Courier");
  command->add_option("PATH", path_, "The Maildir (the folder that has cur, new and tmp)")->required()->type_name("");
  command
      ->add_option("--layout", layout_,
                   "Only folders in this layout: maildir++ (.Work.2026) or fs (Work/2026); default: both")
      ->check(CLI::IsMember({"maildir++", "fs"}))
      ->type_name("LAYOUT");
  command->add_option("--uidl-format", uidl_format_, "pop3_uidl_format of the source Dovecot (default %08Xu%08Xv)")
      ->type_name("FORMAT");
  command->footer(
      "Run it again after an interruption, or to fetch what is new: each mail is imported once.\n"
      "Exit codes: 0 all was imported, 1 something failed (details on standard error), 75 the node is not running.\n"
      "Example:\n"
      "  posthorn import maildir alice@example.test /home/alice/Maildir");
  invocation_->SetAction(command, [this] { return ImportMaildir(); });
}

MaildirLayout TransferSubcommands::LayoutGiven() const {
  return layout_ == "fs" ? MaildirLayout::kDirectories : MaildirLayout::kMaildirPlusPlus;
}

Result<pop3::UidlFormat> TransferSubcommands::UidlFormatGiven() const {
  return pop3::UidlFormat::Parse(uidl_format_.empty() ? pop3::UidlFormat::kDefault : uidl_format_);
}

int TransferSubcommands::ImportMaildir() {
  transfer::MaildirSourceOptions options{.path = path_};
  if (!layout_.empty()) options.layout = LayoutGiven();
  auto format = UidlFormatGiven();
  if (!format) {
    invocation_->Fail(format.error());
    return kExitUsage;
  }
  options.uidl_format = *std::move(format);
  if (import_.sieve_home.empty() && import_.mailboxes.empty()) {
    import_.sieve_home = transfer::FindSieveHome(path_).value_or("");
  }
  auto source = transfer::MaildirSource::Open(std::move(options));
  if (!source) return invocation_->Fail(source.error());
  return Import(&*source);
}

void TransferSubcommands::AddImportMbox(CLI::App* group) {
  CLI::App* const command =
      AddImport(group, "mbox",
                "Import an mbox file, or a folder of them, with flags, dates, and the UIDs of Dovecot or c-client");
  command->get_option("--mailbox")
      ->description(
          "Target mailbox for a file (default INBOX); for a folder, import only this mailbox (may be repeated)");
  command->add_option("PATH", path_, "The file or folder; nothing may write to it during the import")
      ->required()
      ->type_name("");
  command->add_option("--quoting", quoting_, "How \"From \" lines are quoted: mboxrd, mboxo or none")
      ->check(CLI::IsMember({"mboxrd", "mboxo", "none"}))
      ->type_name("KIND");
  command
      ->add_option("--uidl-format", uidl_format_,
                   "UIDL format of the source POP3 server (default %08Xu%08Xv as in Dovecot; c-client uses %08Xv%08Xu)")
      ->type_name("FORMAT");
  command->footer(
      "Run it again after an interruption: each mail is imported once.\n"
      "Exit codes: 0 all was imported, 1 something failed (details on standard error), 75 the node is not running.\n"
      "Example:\n"
      "  posthorn import mbox alice@example.test /var/mail/alice\n"
      "  posthorn import mbox alice@example.test mail/work --mailbox Work\n"
      "  posthorn import mbox alice@example.test \"Mail/Local Folders\"");
  invocation_->SetAction(command, [this] { return ImportMbox(); });
}

int TransferSubcommands::ImportMbox() {
  transfer::MboxSourceOptions options{.path = path_};
  if (quoting_ == "mboxo") options.quoting = transfer::MboxQuoting::kMboxo;
  if (quoting_ == "none") options.quoting = transfer::MboxQuoting::kNone;
  auto format = UidlFormatGiven();
  if (!format) {
    invocation_->Fail(format.error());
    return kExitUsage;
  }
  options.uidl_format = *std::move(format);
  std::error_code failed;
  if (std::filesystem::is_directory(path_, failed)) {
    auto source = transfer::MboxFolderSource::Open(std::move(options));
    return source ? Import(&*source) : invocation_->Fail(source.error());
  }
  if (import_.mailboxes.size() > 1) {
    invocation_->Fail(base::Error(base::Errc::kInvalid, "one file goes into one mailbox: give --mailbox once"));
    return kExitUsage;
  }
  if (!import_.mailboxes.empty()) options.mailbox = import_.mailboxes.front();
  import_.mailboxes.clear();
  auto source = transfer::MboxSource::Open(std::move(options));
  if (!source) return invocation_->Fail(source.error());
  return Import(&*source);
}

void TransferSubcommands::AddImportImap(CLI::App* group) {
  CLI::App* const command = AddImport(
      group, "imap", "Import from a running IMAP server, with flags, dates and UIDs; the source is not changed");
  command->add_option("URL", path_, "imap://user@host[:port] (with STARTTLS) or imaps://user@host[:port]")
      ->required()
      ->type_name("");
  command->add_option("--password-file", password_file_, "File whose first line is the password at the source server")
      ->type_name("FILE");
  command->add_flag("--password-stdin", password_stdin_, "Read that password from standard input");
  command->add_option("--ca-file", ca_file_, "PEM file of the certificate authorities to trust (default: the system's)")
      ->type_name("FILE");
  command->add_flag("--no-verify-tls", no_verify_tls_, "Accept any certificate; this allows man-in-the-middle attacks");
  command->add_flag("--allow-plaintext", allow_plaintext_, "Log in without TLS if the server does not offer it");
  command->add_option("--uidl-format", uidl_format_, "pop3_uidl_format of the source Dovecot (default %08Xu%08Xv)")
      ->type_name("FORMAT");
  command->footer(
      "Run it again after an interruption, or to fetch what is new: each mail is imported once.\n"
      "Exit codes: 0 all was imported, 1 something failed (details on standard error), 75 the node is not running.\n"
      "Example:\n"
      "  posthorn import imap alice@example.test imaps://alice@old.example.test");
  invocation_->SetAction(command, [this] { return ImportImap(); });
}

Result<std::string> TransferSubcommands::ImapPassword(const std::string& user) const {
  if (password_stdin_) return node::ReadPasswordLine(invocation_->terminal().in);
  if (password_file_.empty()) return AskForPasswordOnce(user);
  return node::ReadPasswordFile(password_file_);
}

int TransferSubcommands::ImportImap() {
  transfer::ImapSourceOptions options{
      .verifies_tls = !no_verify_tls_, .ca_file = ca_file_, .allows_plaintext = allow_plaintext_};
  auto url = transfer::ParseImapUrl(path_);
  auto format = UidlFormatGiven();
  if (!url || !format) {
    invocation_->Fail(url ? format.error() : url.error());
    return kExitUsage;
  }
  options.url = *std::move(url);
  options.uidl_format = *std::move(format);
  auto password = ImapPassword(options.url.user);
  if (!password) return invocation_->Fail(password.error());
  options.password = *std::move(password);
  if (no_verify_tls_) {
    invocation_->Warn(
        "posthorn: the server's certificate is not verified: a man in the middle could read the password and all "
        "mail\n");
  }
  auto source = transfer::ImapSource::Open(std::move(options));
  if (!source) {
    invocation_->Fail(source.error());
    return kExitFailed;  // It is not our node that does not run.
  }
  return Import(&*source);
}

int TransferSubcommands::Import(transfer::MailSource* source) {
  TransferNode node([this] { return invocation_->ConnectToNode(); });
  if (auto opened = node.Open(); !opened) return invocation_->Fail(opened.error());
  TransferProgress progress(invocation_->terminal().err, StyleFor(invocation_->terminal().err, is_quiet_), &clock_);
  const auto tell = [this](const std::string& sentence) { invocation_->Warn("posthorn: " + sentence + "\n"); };
  import_.teaches_filter = !no_learn_;
  auto report = ImportRun(&node, source, import_, &progress, tell).Run();
  if (!report) return invocation_->Fail(report.error());
  // After the mail, so that the folders are there when a script becomes active.
  if (!import_.sieve_home.empty()) {
    if (auto done = ImportScripts(&node, import_, tell, &*report); !done) return invocation_->Fail(done.error());
  }
  return PrintReport(*report);
}

int TransferSubcommands::PrintReport(const ImportReport& report) const {
  const int code = report.failed == 0 ? kExitOk : kExitFailed;
  if (invocation_->is_json()) {
    invocation_->PrintJson(ToJson(report));
    return code;
  }
  std::string text = fmt::format("{} {} mails ({}) of {} mailboxes", import_.is_dry_run ? "there are" : "imported",
                                 report.imported, ReadableBytes(report.bytes), report.mailboxes);
  if (report.scripts > 0) text += fmt::format(" and {} Sieve scripts", report.scripts);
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
    text +=
        fmt::format("\nthe filter learned {} mails as spam and {} as good", report.learned.spam, report.learned.good);
  }
  invocation_->out() << text << '\n';
  return code;
}

CLI::App* TransferSubcommands::AddExport(CLI::App* group, const char* name, const char* description) {
  CLI::App* const command = group->add_subcommand(name, description);
  command->add_option("ADDRESS", export_.address, "The account")->required()->type_name("");
  command->add_option("--mailbox", export_.mailboxes, "Only this mailbox (may be repeated)")->type_name("NAME");
  command->add_flag("--quiet", is_quiet_, "Show no progress");
  return command;
}

void TransferSubcommands::AddExportMaildir(CLI::App* group) {
  CLI::App* const command =
      AddExport(group, "maildir", "Write a Maildir with folders, flags, dates and UIDs, as Dovecot reads it");
  command->add_option("PATH", path_, "Output folder: new, empty, or an earlier export of this account")
      ->required()
      ->type_name("");
  command->add_option("--layout", layout_, "Folder layout: maildir++ (.Work.2026) or fs (Work/2026)")
      ->check(CLI::IsMember({"maildir++", "fs"}))
      ->type_name("LAYOUT");
  command->footer(
      "Run it again after an interruption, or every night: it synchronizes the folder with the account.\n"
      "Exit codes: 0 all was written, 1 something failed (details on standard error), 75 the node is not running.\n"
      "Example:\n"
      "  posthorn export maildir alice@example.test /mnt/backup/alice");
  invocation_->SetAction(command, [this] { return ExportMaildir(); });
}

int TransferSubcommands::ExportMaildir() {
  return Export([this](const transfer::ExportScope& scope) -> Result<std::unique_ptr<transfer::MailTarget>> {
    ASSIGN_OR_RETURN(auto target, transfer::MaildirTarget::Open(path_, LayoutGiven(), scope));
    if (scope.is_whole) {
      TransferNode node([this] { return invocation_->ConnectToNode(); });
      RETURN_IF_ERROR(node.Open());
      RETURN_IF_ERROR(ExportScripts(&node, export_.address, path_));
    }
    return std::make_unique<transfer::MaildirTarget>(std::move(target));
  });
}

void TransferSubcommands::AddExportMbox(CLI::App* group) {
  CLI::App* const command = AddExport(group, "mbox", "Write mbox files (mboxrd) with flags, dates and UIDs");
  command
      ->add_option("PATH", path_,
                   "Output folder: new, empty, or an earlier export of this account. With a single --mailbox: a file")
      ->required()
      ->type_name("");
  command->footer(
      "Run it again after an interruption, or every night: it writes the mailboxes that have changed.\n"
      "Exit codes: 0 all was written, 1 something failed (details on standard error), 75 the node is not running.\n"
      "Example:\n"
      "  posthorn export mbox alice@example.test /mnt/backup/alice\n"
      "  posthorn export mbox alice@example.test work.mbox --mailbox Work");
  invocation_->SetAction(command, [this] { return ExportMbox(); });
}

int TransferSubcommands::ExportMbox() {
  return Export([this](const transfer::ExportScope& scope) -> Result<std::unique_ptr<transfer::MailTarget>> {
    const bool is_file = export_.mailboxes.size() == 1;
    ASSIGN_OR_RETURN(auto target, is_file ? transfer::MboxTarget::OpenFile(path_, scope)
                                          : transfer::MboxTarget::OpenFolder(path_, scope));
    return std::make_unique<transfer::MboxTarget>(std::move(target));
  });
}

int TransferSubcommands::Export(const OpenTarget& open) {
  TransferNode node([this] { return invocation_->ConnectToNode(); });
  if (auto opened = node.Open(); !opened) return invocation_->Fail(opened.error());
  auto account = ListAccount(&node, export_.address);
  if (!account) return invocation_->Fail(account.error());
  const auto target =
      open({.account = export_.address, .id = account->export_id, .is_whole = export_.mailboxes.empty()});
  if (!target) return invocation_->Fail(target.error());
  TransferProgress progress(invocation_->terminal().err, StyleFor(invocation_->terminal().err, is_quiet_), &clock_);
  const auto tell = [this](const std::string& sentence) { invocation_->Warn("posthorn: " + sentence + "\n"); };
  const auto report = ExportRun(&node, *std::move(account), target->get(), export_, &progress, tell).Run();
  if (!report) return invocation_->Fail(report.error());
  return PrintReport(*report);
}

int TransferSubcommands::PrintReport(const ExportReport& report) const {
  const int code = report.failed == 0 ? kExitOk : kExitFailed;
  if (invocation_->is_json()) {
    invocation_->PrintJson(ToJson(report));
    return code;
  }
  std::string text = fmt::format("exported {} mails ({}) of {} mailboxes", report.exported, ReadableBytes(report.bytes),
                                 report.mailboxes);
  if (report.were_there > 0) text += fmt::format("; {} were there already", report.were_there);
  if (report.removed > 0) text += fmt::format("; {} that are no longer there were removed", report.removed);
  if (report.failed > 0) text += fmt::format("; {} could not be written", report.failed);
  invocation_->out() << text << '\n';
  return code;
}

}  // namespace app
