#include "app/cli/setup/setup.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <iterator>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "accounts/login/password_rules.h"
#include "app/backup/key_command.h"
#include "app/cli/dns/dns.h"
#include "app/cli/dns/dns_dkim.h"
#include "app/cli/dns/dns_text.h"
#include "app/cli/node/config.h"
#include "app/cli/pages.h"
#include "app/cli/password.h"
#include "app/cli/setup/acme_setup.h"
#include "app/cli/setup/certbot.h"
#include "app/cli/setup/machine.h"
#include "app/cli/text.h"
#include "backup/target/address.h"
#include "base/replace_file.h"
#include "filter/dnsbl/offers.h"
#include "mail/address/address.h"
#include "mail/address/address_domain.h"
#include "mail/address/spam_trap.h"
#include "node/addresses/address_sources.h"
#include "node/config/config_warnings.h"
#include "node/config/password_file.h"
#include "node/config/reloader.h"
#include "node/dns/dns_records.h"
#include "node/public/public_site.h"
#include "transfer/files.h"

namespace app {

using base::Errc;
using base::Error;
using base::Result;

namespace {

bool IsThere(const std::string& path) {
  std::error_code error;
  return std::filesystem::exists(path, error);
}

// Better known before the questions than after them.
Result<> CheckMayWrite(const std::string& config) {
  const std::string folder = std::filesystem::path(config).parent_path().string();
  if (::access(folder.empty() ? "." : folder.c_str(), W_OK) == 0) return {};
  if (errno == EACCES) return Error(Errc::kDenied, "only root may write " + config + ": run this with sudo");
  return base::ErrnoError("write " + config, errno);
}

// Empty: backups go to no folder.
std::string BackupFolderOf(const node::NodeConfig& config) {
  return backup::IsRemoteTarget(config.backup_target) ? "" : config.backup_target;
}

// A file that was written by hand may hold a password, and then only some may read it.
Result<> CopyOwnerAndMode(const std::string& from, const std::string& to) {
  struct stat old{};
  const bool is_done = ::stat(from.c_str(), &old) == 0 &&
                       (::chown(to.c_str(), old.st_uid, old.st_gid) == 0 || (old.st_mode & S_IROTH) != 0) &&
                       ::chmod(to.c_str(), old.st_mode & 0777) == 0;
  return is_done ? Result<>() : base::ErrnoError("keep the owner and the mode of " + from, errno);
}

// Programs that call sendmail read the configuration.
Result<> OpenToAllUsers(const std::string& path) {
  return ::chmod(path.c_str(), 0644) == 0 ? Result<>() : base::ErrnoError("open " + path + " to all users", errno);
}

// By TLS from the first byte where that can be had (RFC 8314).
struct MailProgramPort {
  std::uint16_t number = 0;  // 0: none that others reach.
  bool is_tls = false;
};
MailProgramPort PortOf(const std::vector<std::string>& listen_tls, const std::vector<std::string>& listen) {
  if (const auto port = node::PublicPort(listen_tls)) return {.number = *port, .is_tls = true};
  return {.number = node::PublicPort(listen).value_or(0)};
}

std::string PortText(const MailProgramPort& port) {
  if (port.number == 0) return "no port that others reach";
  return fmt::format("port {}, {}", port.number, port.is_tls ? "SSL/TLS" : "STARTTLS");
}

std::string PortsText(const node::NodeConfig& config) {
  std::string text;
  const std::pair<const char*, std::vector<const std::vector<std::string>*>> services[] = {
      {"smtp", {&config.smtp_listen}},
      {"submission", {&config.submission_listen_tls, &config.submission_listen}},
      {"imap", {&config.imap_listen_tls, &config.imap_listen}},
      {"https", {&config.public_listen_tls}}};
  for (const auto& [name, lists] : services) {
    if (std::ranges::all_of(lists, [](const auto* list) { return list->empty(); })) continue;
    text += fmt::format("{}{}", text.empty() ? "" : ", ", name);
    for (const auto* list : lists) {
      if (!list->empty()) text += ' ' + list->front().substr(list->front().rfind(':') + 1);
    }
  }
  return text;
}

}  // namespace

SetupSubcommand::SetupSubcommand(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const command = root->add_subcommand(
      "setup", "Set up a new node interactively: write the configuration, start it, create the first account");
  AddOptions(command);
  command->footer(
      "Examples:\n"
      "  posthorn setup alice@example.org\n"
      "  posthorn setup alice@example.org --hostname mx.example.org --volume-size 40GiB --password-stdin < password\n"
      "  posthorn setup --acme\n"
      "  posthorn setup --certbot\n"
      "  posthorn setup --backup-target /mnt/backup/posthorn\n"
      "  posthorn setup --clamav /run/clamav/clamd.ctl --time-zone Europe/Berlin\n"
      "  posthorn setup --set filter.enabled=true\n"
      "After an interruption, run it again to resume. To change an answer, give its option: the other keys and the "
      "comments of the configuration stay.\n"
      "Exit code 75: the configuration is written; start the node and run this again to create the account.");
  invocation->SetAction(command, [this] { return Run(); });
}

void SetupSubcommand::AddOptions(CLI::App* command) {
  command->add_option("ADDRESS", account_, "The first account: name@domain. It also gets mail to postmaster and root")
      ->type_name("");
  const auto text = [command](const char* name, std::string* value, const std::string& meaning, const char* type) {
    command->add_option(name, *value, meaning)->type_name(type);
  };
  text("--hostname", &given_.hostname, "The fully qualified host name of this server", "NAME");
  text("--volume-size", &given_.volume_size, "Disk space for mail at first; the volume grows later", "SIZE");
  text("--certificate", &given_.certificate, "TLS certificate with its chain, in PEM format", "FILE");
  text("--key", &given_.key, "Private key of the certificate, in PEM format", "FILE");
  command->add_flag("--certbot", uses_certbot_, "Get a certificate with certbot, once the host name is in the DNS")
      ->excludes("--certificate", "--key");
  command->add_flag("--acme", uses_acme_, "Let the node obtain and renew certificates itself, on ports 80 and 443")
      ->excludes("--certbot");
  command->add_flag("--agree-to-terms", agrees_to_terms_, "Accept the terms of service of the ACME CA")
      ->needs("--acme");
  command->add_option("--acme-directory", given_.acme_directory, "Directory of the ACME CA (default: Let's Encrypt)")
      ->type_name("URL")
      ->needs("--acme");
  text("--smarthost", &given_.smarthost, "Relay host (smarthost) for all outgoing mail", "HOST[:PORT]");
  text("--smarthost-user", &given_.smarthost_user, "User name at the relay host", "NAME");
  text("--smarthost-password-file", &given_.smarthost_password_file,
       "File whose first line is the password at the relay host", "FILE");
  text("--dns-lists", &given_.dns_lists,
       "DNSBLs whose terms you accept: all, none, or some of " + filter::dnsbl::OfferNames(), "NAMES");
  text("--clamav", &given_.clamav, "Socket, or host and port, of the ClamAV daemon that scans for viruses; or none",
       "ADDRESS");
  text("--time-zone", &given_.time_zone, "The site's time zone, such as Europe/Berlin; none: the machine's", "ZONE");
  text("--https", &given_.https, "Whether port 443 serves the webmail, the console and JMAP: yes (default) or no",
       "WORD");
  text("--suggest-colleagues", &given_.suggest_colleagues,
       "Whether the users of a domain see each other's names and free/busy times: yes or no", "WORD");
  AddBackupSetupOptions(command, &given_.backup);
  command->add_option("--set", given_.assignments, "Set any other key of the configuration; it can be repeated")
      ->type_name("KEY=VALUE")
      ->allow_extra_args(false);
  command->add_flag("--password-stdin", password_stdin_,
                    "Read the account's password from the first line of standard input, and ask nothing");
  command->add_flag("--no-start", starts_not_, "Write the configuration only");
  command->add_flag("--force", forces_, "Replace the whole configuration; the old file is kept beside it");
}

int SetupSubcommand::Run() {
  names_account_ = !account_.empty();
  if (!Completes() && given_ == SetupOptions()) {
    invocation_->Warn("posthorn: ADDRESS is required: `posthorn setup you@your-domain`\n");
    return kExitUsage;
  }
  given_.default_backup_key_file = DefaultKeyFile(*invocation_);
  if (!names_account_) {
    if (const auto earlier = ReadEarlierSetup(); !earlier) return invocation_->Fail(earlier.error());
  }
  auto done = uses_certbot_ ? GetCertificate() : Result<>();
  if (uses_acme_) done = ChooseAcme();
  if (done) done = SetUp();
  return done ? kExitOk : invocation_->Fail(done.error());
}

Result<> SetupSubcommand::SetUp() {
  const std::string path = invocation_->ConfigPath();
  if (names_account_) {
    ASSIGN_OR_RETURN(account_, CheckSetupAccount(account_));
  }
  RETURN_IF_ERROR(CheckMayWrite(path));
  ASSIGN_OR_RETURN(const Before before, LookAtConfig());
  ASSIGN_OR_RETURN(EditedConfig answered, Compose(before));
  ASSIGN_OR_RETURN(const EditedConfig edited, WithKeysSet(std::move(answered), given_.assignments));
  const bool is_running = IsRunning();
  const bool will_run = !starts_not_ && (UsesSystemd() || is_running);
  bool adds_account = names_account_ && will_run && !HasAccount();
  ASSIGN_OR_RETURN(const std::string password, adds_account ? Password() : Result<std::string>(""));
  RETURN_IF_ERROR(WriteConfig(before, edited));
  RETURN_IF_ERROR(PutInForce(before, edited.text, is_running));
  ASSIGN_OR_RETURN(const node::NodeConfig config, node::LoadConfig(path));
  if (adds_account) RETURN_IF_ERROR(AddAccount(password));
  if (will_run && !names_account_) {
    ASSIGN_OR_RETURN(adds_account, AddPostmasterToEmptySite(config));
  }
  if (will_run) RETURN_IF_ERROR(FinishNewSite());
  if (will_run && (names_account_ || adds_account)) AddSigningKey();
  const bool concerns_clients = Completes() || adds_account || !given_.hostname.empty() || !given_.https.empty();
  if (concerns_clients || invocation_->is_json()) TellWhatIsLeft(config);
  TellWarnings();  // Last, because some refer to the DNS records above.
  if (starts_not_ && names_account_)
    Say("Run `posthorn setup " + account_ + "` again to start the node and create the account.");
  if (will_run || starts_not_) return {};
  return Error(Errc::kClosed, fmt::format("the node is not running yet: start it with `posthorn serve --config {}`{}",
                                          path, names_account_ ? ", then run this again, to create the account" : ""));
}

Result<node::NodeConfig> SetupSubcommand::ReadEarlierSetup() {
  const std::string path = invocation_->ConfigPath();
  RETURN_IF_ERROR(CheckMayWrite(path));
  auto config = IsThere(path) ? node::LoadConfig(path) : node::NodeConfig();
  if (config && account_.empty()) account_ = config->postmaster;
  return config;
}

Result<> SetupSubcommand::ChooseAcme() {
  ASSIGN_OR_RETURN(const node::NodeConfig config, ReadEarlierSetup());
  if (account_.empty() && config.domains.empty())
    return Error(Errc::kInvalid, "name the first account: `posthorn setup you@your-domain --acme`");
  std::string& directory = given_.acme_directory;
  if (directory.empty()) directory = config.acme_directory.empty() ? kLetsEncryptDirectory : config.acme_directory;
  return PrepareAcme(Questions(invocation_->terminal(), MayAsk()), directory, agrees_to_terms_, config);
}

Result<> SetupSubcommand::GetCertificate() {
  const auto config = ReadEarlierSetup();
  RETURN_IF_ERROR(config);
  if (config->domains.empty()) {
    return Error(
        Errc::kInvalid,
        "run `posthorn setup you@your-domain` first, and create the DNS records that it prints: certbot needs them");
  }
  if (!given_.hostname.empty() && given_.hostname != config->HostName()) {
    return Error(Errc::kInvalid, "change the host name first, and create its DNS records: certbot needs them");
  }
  ASSIGN_OR_RETURN(const std::string name, SetUpCertbot(config->HostName()));
  Say(fmt::format("Using certbot's certificate {}. Its renewals keep the key, and are copied to {}.", name,
                  kHookedCertificate));
  given_.certificate = kHookedCertificate;
  given_.key = kHookedKey;
  return {};
}

Result<SetupSubcommand::Before> SetupSubcommand::LookAtConfig() const {
  const std::string path = invocation_->ConfigPath();
  if (!IsThere(path)) return Before();
  ASSIGN_OR_RETURN(std::string text, node::ReadConfigText(path));
  const auto config = node::ParseConfig(text, path);
  if (forces_ || text == kPackagedConfig)
    return Before{.text = std::move(text), .config = config.value_or(node::NodeConfig())};
  if (!config) {
    return Error(Errc::kInvalid, config.error().message() + "; correct that, or overwrite the file with --force");
  }
  const std::string domain(mail::DomainOf(account_));
  if (!names_account_ || std::ranges::count(config->domains, domain) > 0)
    return Before{.text = std::move(text), .config = *config, .is_kept = true};
  return Error(Errc::kExists, fmt::format("{} does not serve {}: add that to mail.domains there, reload, and run this "
                                          "again; or overwrite it with --force, which keeps the old one beside it",
                                          path, domain));
}

Result<EditedConfig> SetupSubcommand::Compose(const Before& before) const {
  if (!before.is_kept && account_.empty())
    return Error(Errc::kInvalid, "name the first account: `posthorn setup you@your-domain`");
  // What was answered once is not asked again; an option changes it.
  const bool is_answered = before.is_kept || HasOnlyAnswers(before.text);
  const Questions questions(invocation_->terminal(), !is_answered && MayAsk());
  ASSIGN_OR_RETURN(SetupAnswers answers, is_answered ? ReadAnswers(before.text) : Result<SetupAnswers>(SetupAnswers()));
  if (before.is_kept) {
    ASSIGN_OR_RETURN(answers, ChangeAnswers(questions, given_, before.config, std::move(answers), Completes()));
    auto edited = EditConfig(before.text, answers);
    if (!edited) return std::move(edited).error().In("change " + invocation_->ConfigPath());
    return edited;
  }
  answers.account = account_;
  // The program that has the port may be this node.
  if (!before.config.public_listen_tls.empty()) answers.opens_https = true;
  ASSIGN_OR_RETURN(answers, AskForAnswers(questions, given_, std::move(answers)));
  ASSIGN_OR_RETURN(std::string text, ComposeConfig(answers));
  return EditedConfig{.text = std::move(text), .changes = {}};
}

bool SetupSubcommand::IsRunning() const {
  return IsThere(invocation_->ConfigPath()) && invocation_->ConnectToNode().has_value();
}

bool SetupSubcommand::HasAccount() const {
  if (!IsThere(invocation_->ConfigPath())) return false;
  auto node = invocation_->ConnectToNode();
  return node && node->Call("user.quota", {{"address", account_}}).has_value();
}

Result<std::string> SetupSubcommand::Password() const {
  constexpr int kTries = 3;  // Of who mistypes it, and has answered all else.
  for (int tried = 1;; ++tried) {
    auto password =
        password_stdin_ ? node::ReadPasswordLine(invocation_->terminal().in) : AskForPassword(Printable(account_));
    if (password) password = node::CheckNewPassword(*std::move(password));
    if (password) {
      const Result<> checked = accounts::CheckPasswordRules(*password, {account_}, accounts::BuiltInPolicy());
      if (!checked) password = Error(checked.error());
    }
    if (password) WarnOfBlanks(*invocation_, *password);
    const bool can_retry = !password_stdin_ && ::isatty(STDIN_FILENO) == 1;
    if (password || !can_retry || tried == kTries) return password;
    Say(password.error().message());
  }
}

Result<> SetupSubcommand::WriteConfig(const Before& before, const EditedConfig& edited) const {
  std::string path = invocation_->ConfigPath();
  if (edited.text == before.text) {
    Say(path + " is left unchanged.");
    return {};
  }
  std::error_code unknown;
  if (std::filesystem::is_symlink(path, unknown) && IsThere(path))
    path = std::filesystem::canonical(path, unknown).string();
  const std::string candidate = path + ".new";
  // Its mode is 0600 until it has the right one.
  RETURN_IF_ERROR(base::ReplaceFile(candidate, edited.text));
  Result<> checked = before.is_kept ? CopyOwnerAndMode(path, candidate) : OpenToAllUsers(candidate);
  if (checked) checked = CheckCandidate(candidate);
  if (!checked) {
    std::error_code ignored;
    std::filesystem::remove(candidate, ignored);
    return checked;
  }
  if (forces_ && IsThere(path)) {
    const std::string old = path + ".old";
    RETURN_IF_ERROR(transfer::ReplaceFile(old, before.text));
    Say("Kept the old configuration as " + old);
  }
  RETURN_IF_ERROR(transfer::NameDurably(candidate, path));
  Say(before.is_kept ? "Changed in " + path + ":" : "Wrote " + path);
  for (const std::string& change : edited.changes) {
    if (!invocation_->is_json()) invocation_->Print("  " + change + "\n");
  }
  return {};
}

Result<> SetupSubcommand::CheckCandidate(const std::string& path) const {
  std::string refused;
  std::vector<routing::Problem> warnings;
  for (const routing::Problem& problem : CheckConfigFile(path)) {
    // Lines of an /etc/aliases that a former mail server has left.
    if (problem.is_left_out) {
      warnings.push_back(problem);
    } else {
      refused += '\n' + Printable(problem.ToString());
    }
  }
  if (!refused.empty())
    return Error(Errc::kInvalid,
                 "nothing was written, because the node could not start with this configuration:" + refused);
  ASSIGN_OR_RETURN(const node::NodeConfig config, node::LoadConfig(path));
  std::ranges::move(node::ConfigWarnings(config), std::back_inserter(warnings));
  for (const routing::Problem& warning : warnings) Say("warning: " + warning.ToString());
  return {};
}

Result<> SetupSubcommand::PutInForce(const Before& before, const std::string& text, bool is_running) const {
  ASSIGN_OR_RETURN(const node::NodeConfig config, node::ParseConfig(text, invocation_->ConfigPath()));
  if (UsesSystemd()) RETURN_IF_ERROR(AllowUnitToWriteBackups(BackupFolderOf(config)));
  if (starts_not_ || (is_running && text == before.text)) return {};
  const bool has_new_folder = UsesSystemd() && BackupFolderOf(config) != BackupFolderOf(before.config);
  if (is_running && !has_new_folder && node::CompareConfigs(before.config, config).need_restart.empty()) {
    if (auto reloaded = invocation_->CallNode("reload"); !reloaded)
      return std::move(reloaded).error().In("the configuration is written, but `posthorn reload` fails");
    Say("The node has reloaded its configuration.");
    return {};
  }
  if (UsesSystemd()) return StartNode(is_running);
  if (is_running) Say("The node must be restarted to use the new configuration.");
  return {};
}

bool SetupSubcommand::UsesSystemd() const {
  return HasSystemdUnit() && invocation_->ConfigPath() == kDefaultConfig;
}

Result<> SetupSubcommand::StartNode(bool is_running) const {
  Say(is_running ? "Restarting the node." : "Starting the node; the first start creates the volume.");
  RETURN_IF_ERROR(RestartUnit());
  ASSIGN_OR_RETURN(const node::NodeConfig config, node::LoadConfig(invocation_->ConfigPath()));
  Say("Started: " + PortsText(config));
  return {};
}

// A node that is to join a cluster must stay without accounts.
Result<bool> SetupSubcommand::AddPostmasterToEmptySite(const node::NodeConfig& config) const {
  const bool is_served = std::ranges::count(config.domains, mail::DomainOf(account_)) > 0;
  if (!is_served || !config.cluster_listen.empty() || !HasNoAccounts().value_or(false)) return false;
  ASSIGN_OR_RETURN(const std::string password, Password());
  RETURN_IF_ERROR(AddAccount(password));
  return true;
}

Result<bool> SetupSubcommand::HasNoAccounts() const {
  ASSIGN_OR_RETURN(const boost::json::object listed, invocation_->CallNode("user.list", {{"limit", 2}}));
  return std::ranges::all_of(RowsOf(listed, "accounts"), [](const boost::json::object& row) {
    return TextOf(row, "address") == mail::kSpamTrapAccount;
  });
}

Result<> SetupSubcommand::AddAccount(const std::string& password) const {
  ASSIGN_OR_RETURN(auto node, invocation_->ConnectToNode());
  ASSIGN_OR_RETURN(const bool is_first, HasNoAccounts());
  if (is_first) RETURN_IF_ERROR(MarkNewSite(true));
  const auto made = node.Call("user.add", {{"address", account_}, {"password", password}});
  // The node was stopped when we looked for the account.
  if (!made && made.error().code() == Errc::kExists) {
    Say("The account " + account_ + " exists already, and keeps its password.");
    return {};
  }
  RETURN_IF_ERROR(made);
  // Not earlier: the account that exists already may be the one that an interrupted run has created.
  if (!is_first) RETURN_IF_ERROR(MarkNewSite(false));
  Say("Created the account " + account_ + (GetsMailToRoot() ? "; it also gets mail to postmaster and root." : "."));
  return {};
}

// Nothing in the node tells an interrupted setup from an older site with one account, which must keep its behaviour.
std::string SetupSubcommand::NewSiteMarkPath() const {
  return invocation_->ConfigPath() + ".unfinished";
}

Result<> SetupSubcommand::MarkNewSite(bool is_new) const {
  const std::string path = NewSiteMarkPath();
  if (is_new) return transfer::ReplaceFile(path, account_ + '\n');
  if (::unlink(path.c_str()) != 0 && errno != ENOENT) return base::ErrnoError("remove " + path, errno);
  return {};
}

Result<> SetupSubcommand::FinishNewSite() const {
  if (!IsThere(NewSiteMarkPath())) return {};
  ASSIGN_OR_RETURN(const std::string marked, node::ReadConfigText(NewSiteMarkPath()));
  if (marked != account_ + '\n') return {};
  ASSIGN_OR_RETURN(auto node, invocation_->ConnectToNode());
  if (auto set = node.Call("role.set", {{"address", account_}, {"role", "admin"}}); !set)
    return std::move(set).error().In("run this again to finish the setup");
  Say("It is the administrator. `posthorn policy show` lists the rules for passwords, second factors, forwarding and "
      "the From field that this site starts with.");
  return MarkNewSite(false);
}

// Without one mail leaves all the same, so a failure does not end the setup.
void SetupSubcommand::AddSigningKey() const {
  const auto added = AddMissingDkimKey(*invocation_, std::string(mail::DomainOf(account_)));
  if (!added) Say("warning: there is no DKIM signing key yet: " + added.error().message());
}

// An /etc/aliases of a former mail server may say something else.
bool SetupSubcommand::GetsMailToRoot() const {
  const auto config = node::LoadConfig(invocation_->ConfigPath());
  const auto book = config ? node::LoadAddresses(*config, true) : Error(config.error());
  if (!book) return false;
  return std::ranges::all_of(std::array{"postmaster", "root"}, [&](const char* name) {
    const mail::Address address{.local = name, .domain = std::string(mail::DomainOf(account_))};
    const auto leads_here = [this](const routing::Destination& d) { return d.account == account_; };
    return std::ranges::any_of((*book)->Resolve(address).destinations, leads_here) ||
           std::ranges::any_of((*book)->ResolveUnknown(address).destinations, leads_here);
  });
}

void SetupSubcommand::TellWhatIsLeft(const node::NodeConfig& config) const {
  const std::string host = config.HostName();
  const MailProgramPort imap = PortOf(config.imap_listen_tls, config.imap_listen);
  const MailProgramPort submission = PortOf(config.submission_listen_tls, config.submission_listen);
  if (invocation_->is_json()) {
    invocation_->PrintJson({{"config", invocation_->ConfigPath()},
                            {"login", account_},
                            {"server", host},
                            {"imap_port", imap.number},
                            {"submission_port", submission.number},
                            {"has_certificate", !config.tls_certificate.empty()}});
    return;
  }
  invocation_->out() << '\n'
                     << DnsInstructions(config, KnownAddresses(config))
                     << DkimInstructions(AskForDkimRecords(*invocation_)) << "\nIn a mail client:\n  login            "
                     << (account_.empty() ? "the address" : account_) << "\n  IMAP server      " << host << ", "
                     << PortText(imap) << "\n  outgoing server  " << host << ", " << PortText(submission) << '\n';
  if (node::ServesJmap(config)) invocation_->out() << "  or JMAP          " << node::SiteOf(config).JmapUrl() << '\n';
  if (node::ServesDav(config)) invocation_->out() << "  calendars        " << node::SiteOf(config).DavUrl() << '\n';
  TellOfConsole(config);
  TellOfCertificate(config);
  Say("`posthorn safety` lists what is still unsafe, with the step for each item.");
}

void SetupSubcommand::TellOfConsole(const node::NodeConfig& config) const {
  invocation_->out() << '\n';
  const std::string url = node::ConsoleUrlOf(config);
  if (url.empty())
    return Say("The web console, the webmail and JMAP need HTTPS: `posthorn setup --https yes` opens it.");
  Say("The web console is at " + url +
      ". Add a second factor there, and then require one with `posthorn policy set "
      "--second-factor administrators`.");
}

// As it sees itself, now that it has an account.
void SetupSubcommand::TellWarnings() const {
  const auto status = invocation_->CallNode("status");
  if (!status) return;
  for (const boost::json::object& warning : RowsOf(*status, "warnings")) {
    Say("warning: " + TextOf(warning, "key") + ": " + TextOf(warning, "warning"));
  }
}

void SetupSubcommand::TellOfCertificate(const node::NodeConfig& config) const {
  const bool has_file = !config.tls_certificate.empty();
  if (has_file && config.acme_directory.empty()) return;
  invocation_->out() << '\n';
  if (config.acme_directory.empty()) {
    return Say("There is no certificate yet, so mail clients will warn. Once the DNS has " + config.HostName() +
               ", `posthorn setup --acme` lets the node obtain and renew one. If a web server has port 80, use "
               "`posthorn setup --certbot`.");
  }
  Say("The node obtains its certificates once the DNS has " + config.HostName() +
      " and port 80 is open. `posthorn acme status` shows them.");
  if (has_file) {
    Say(config.tls_certificate +
        " stays in use, but certbot cannot renew it on port 80. When the new certificate is "
        "there, and in your TLSA records if you have any, switch with `posthorn setup --acme --certificate none`.");
  }
}

void SetupSubcommand::Say(const std::string& text) const {
  if (!invocation_->is_json()) invocation_->out() << WrapParagraph(text) << std::flush;
}

}  // namespace app
