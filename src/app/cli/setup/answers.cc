#include "app/cli/setup/answers.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <unistd.h>

#include "app/cli/setup/clamav.h"
#include "app/cli/setup/dns_lists.h"
#include "app/cli/setup/hostname.h"
#include "app/cli/setup/machine.h"
#include "app/cli/text.h"
#include "base/size.h"
#include "mail/address/address.h"
#include "mail/address/address_domain.h"
#include "mail/ascii.h"
#include "mail/text/typed_text.h"
#include "node/addresses/routes.h"
#include "node/config/config.h"
#include "vobject/time/zone.h"

namespace app {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::uint64_t kVolumeBytesMin = 64ull << 20;

bool IsFile(const std::string& path) {
  std::error_code error;
  return std::filesystem::exists(path, error) && !std::filesystem::is_directory(path, error);
}

Result<std::string> CheckHostname(const std::string& text) {
  auto name = mail::CanonicalDomain(text, {.utf8 = true});
  if (name && name->contains('.') && !name->starts_with('[')) return name;
  return Error(Errc::kInvalid, "\"" + Printable(text) + "\" is not a valid host name: write it as mx.example.org");
}

Result<std::string> CheckSmarthost(const std::string& text) {
  // 587 is where servers take mail from those who log in; deliver.routes would mean 25.
  const bool has_port = text.rfind(':') != std::string::npos && !text.ends_with(']');
  ASSIGN_OR_RETURN(const deliver::NextHop hop, node::ParseHop("smtp:" + text + (has_port ? "" : ":587")));
  return hop.ToString();
}

// Returns the size of the existing volume file, or 0.
std::uint64_t VolumeThere(const node::NodeConfig& config) {
  std::error_code error;
  const std::uint64_t bytes = std::filesystem::file_size(config.VolumePath(), error);
  return error ? 0 : bytes;
}

Result<std::string> CheckVolumeSize(const std::string& text, const node::NodeConfig& config, std::uint64_t free_bytes) {
  ASSIGN_OR_RETURN(const std::uint64_t bytes, base::ParseSize(text));
  const std::uint64_t there = VolumeThere(config);
  if (there != 0 && bytes != there) {
    return Error(Errc::kExists,
                 fmt::format("the volume is there already and has {}; `posthorn mffs grow` makes it larger",
                             node::FormatBytes(there)));
  }
  if (there != 0 || (bytes >= kVolumeBytesMin && bytes < free_bytes)) return node::FormatBytes(bytes);
  return Error(Errc::kNoSpace, fmt::format("{} is not possible: a volume needs 64MiB or more, and {} has {} free",
                                           Printable(text), config.data_folder, ReadableBytes(free_bytes)));
}

Result<> AskForVolume(const Questions& questions, const SetupOptions& given, const node::NodeConfig& config,
                      SetupAnswers* answers) {
  const std::uint64_t free_bytes = FreeBytes(config.data_folder);
  const std::uint64_t before = answers->volume_bytes;
  std::uint64_t proposal = VolumeThere(config);
  if (proposal == 0) proposal = before != 0 ? before : ProposeVolumeBytes(free_bytes);
  // A volume that has grown since is no reason to rewrite the configuration.
  if (before != 0) proposal = std::min(proposal, before);
  const auto check = [&](const std::string& text) {
    return before != 0 && text == node::FormatBytes(before) ? Result<std::string>(text)
                                                            : CheckVolumeSize(text, config, free_bytes);
  };
  ASSIGN_OR_RETURN(
      const std::string size,
      questions.Ask({.text = fmt::format("Disk space for mail at first, {} are free", ReadableBytes(free_bytes)),
                     .proposal = node::FormatBytes(proposal),
                     .given = given.volume_size,
                     .check = check}));
  ASSIGN_OR_RETURN(answers->volume_bytes, base::ParseSize(size));
  return {};
}

Result<> AskForCertificate(const Questions& questions, const SetupOptions& given, SetupAnswers* answers) {
  if (!answers->acme_directory.empty() && answers->certificate.empty() && given.certificate.empty()) return {};
  const bool is_found = answers->certificate.empty() && HasHookedCertificate();
  ASSIGN_OR_RETURN(answers->certificate,
                   questions.Ask({.text = "Certificate, a PEM file; it can come later",
                                  .proposal = is_found ? kHookedCertificate : answers->certificate,
                                  .given = given.certificate,
                                  .may_be_none = true,
                                  .check = CheckSetupFile}));
  if (answers->certificate.empty()) {
    answers->key.clear();
    return {};
  }
  ASSIGN_OR_RETURN(answers->key, questions.Ask({.text = "The key of the certificate, a PEM file",
                                                .proposal = is_found ? kHookedKey : answers->key,
                                                .given = given.key,
                                                .check = CheckSetupFile}));
  return {};
}

// What goes to the smarthost's operator, if there is one.
Result<> AskForLogin(const Questions& questions, const SetupOptions& given, SetupAnswers* answers) {
  const bool had_login = !answers->smarthost_user.empty();
  if (answers->smarthost.empty()) {
    answers->smarthost_user.clear();
  } else {
    ASSIGN_OR_RETURN(answers->smarthost_user, questions.Ask({.text = "User name at the smarthost",
                                                             .proposal = answers->smarthost_user,
                                                             .given = given.smarthost_user,
                                                             .may_be_none = true,
                                                             .check = AcceptAnyAnswer}));
  }
  if (answers->smarthost_user.empty()) {
    answers->smarthost_password_file.clear();
    return {};
  }
  const std::string file = answers->smarthost_password_file;
  // A configuration that was written by hand may have the password itself, or OAuth.
  if (file.empty() && had_login && given.smarthost_password_file.empty()) return {};
  ASSIGN_OR_RETURN(answers->smarthost_password_file,
                   questions.Ask({.text = "File with the password at the smarthost",
                                  .proposal = file.empty() ? "/etc/posthorn/smarthost" : file,
                                  .given = given.smarthost_password_file,
                                  .check = CheckSetupFile}));
  return {};
}

// The login at one provider must not go to another, and is not dropped unasked either.
Result<> CheckLoginMayFollow(const std::string& former, const SetupOptions& given, const SetupAnswers& answers) {
  const bool has_login = !answers.smarthost_user.empty() || !answers.smarthost_password_file.empty();
  const bool names_login = !given.smarthost_password_file.empty() || given.smarthost_user == "none";
  if (answers.smarthost.empty() || !has_login || names_login || IsSameSmarthost(former, answers.smarthost)) return {};
  return Error(Errc::kInvalid, "the login for " + former +
                                   " is not sent to another server: add `--smarthost-password-file FILE`, or "
                                   "`--smarthost-user none`");
}

Result<> AskForSmarthost(const Questions& questions, const SetupOptions& given, SetupAnswers* answers) {
  // Only the login changes, also for a route that setup could not have written.
  if (given.smarthost.empty() && !answers->smarthost.empty()) return AskForLogin(questions, given, answers);
  const std::string former = answers->smarthost;
  ASSIGN_OR_RETURN(answers->smarthost, questions.Ask({.text = "Smarthost (relay host) for outgoing mail",
                                                      .given = given.smarthost,
                                                      .may_be_none = true,
                                                      .check = CheckSmarthost}));
  RETURN_IF_ERROR(CheckLoginMayFollow(former, given, *answers));
  return AskForLogin(questions, given, answers);
}

Result<> AskForDnsLists(const Questions& questions, const SetupOptions& given, SetupAnswers* answers) {
  if (given.dns_lists.empty()) questions.Introduce(DnsListOffers());
  ASSIGN_OR_RETURN(answers->dns_lists,
                   questions.Ask({.text = "DNSBLs whose terms you accept: all, or names with commas",
                                  .proposal = answers->dns_lists,
                                  .given = given.dns_lists,
                                  .may_be_none = true,
                                  .check = CheckDnsListChoice}));
  return {};
}

// Whether one of the newer questions gets an answer. Only a terminal is asked, because the answers that a script pipes
// in are matched to the other questions by their order.
bool IsAnswered(const Questions& questions, const std::string& option) {
  return !option.empty() || (questions.is_asking() && ::isatty(STDIN_FILENO) == 1);
}

Result<std::string> CheckTimeZoneName(const std::string& text) {
  if (vobject::Zone::Named(text)) return text;
  return Error(Errc::kInvalid, "there is no time zone \"" + Printable(text) + "\": write it as Europe/Berlin");
}

// Yes suits a company, but would show a mail provider's customers to each other, so it is never assumed.
Result<> AskForColleagues(const Questions& questions, const SetupOptions& given, SetupAnswers* answers) {
  ASSIGN_OR_RETURN(const std::string word,
                   questions.Ask({.text = "May the users of a domain see each other's names and free/busy times?",
                                  .proposal = "yes",
                                  .given = given.suggest_colleagues,
                                  .check = CheckYesOrNo}));
  answers->suggests_colleagues = word == "yes";
  return {};
}

Result<> AskForSite(const Questions& questions, const SetupOptions& given, SetupAnswers* answers) {
  if (IsAnswered(questions, given.clamav)) {
    ASSIGN_OR_RETURN(answers->clamav, AskForClamav(questions, given.clamav));
  }
  if (IsAnswered(questions, given.time_zone)) {
    ASSIGN_OR_RETURN(answers->time_zone, questions.Ask({.text = "Time zone of the site",
                                                        .proposal = CheckTimeZoneName(ProposeTimeZone()).value_or(""),
                                                        .given = given.time_zone,
                                                        .may_be_none = true,
                                                        .check = CheckTimeZoneName}));
  }
  return IsAnswered(questions, given.suggest_colleagues) ? AskForColleagues(questions, given, answers) : Result<>();
}

// Nobody is asked: with `is_default` the port is opened unless the configuration has decided. A node does not start if
// one of its ports is taken.
Result<> ChooseHttps(const Questions& questions, const SetupOptions& given, bool is_default, SetupAnswers* answers) {
  ASSIGN_OR_RETURN(const std::string word, given.https.empty() ? Result<std::string>("") : CheckYesOrNo(given.https));
  if (word == "no") answers->opens_https = false;
  const bool is_wanted =
      word == "yes" || (!answers->opens_https.has_value() && (is_default || !given.acme_directory.empty()));
  if (!is_wanted || answers->opens_https == true) return {};
  if (!IsPortTaken(443)) {
    answers->opens_https = true;
    return {};
  }
  if (word == "yes") {
    return Error(Errc::kExists,
                 "another program listens on port 443; if it is this node with its former configuration, restart it");
  }
  questions.Tell("HTTPS stays closed, because another program listens on port 443.");
  return {};
}

}  // namespace

Result<std::string> CheckSetupFile(const std::string& path) {
  if (path.starts_with('/') && IsFile(path)) return path;
  return Error(Errc::kNotFound, "there is no file " + Printable(path) + ": give an absolute path");
}

Result<std::string> AcceptAnyAnswer(const std::string& text) {
  return text;
}

Result<std::string> CheckYesOrNo(const std::string& text) {
  const std::string word = mail::LowerAscii(text);
  if (word == "yes" || word == "no") return word;
  return Error(Errc::kInvalid, "answer yes or no");
}

bool HasHookedCertificate() {
  return IsFile(kHookedCertificate) && IsFile(kHookedKey);
}

Result<std::string> CheckSetupAccount(const std::string& text) {
  const auto address = mail::Address::Parse(mail::TypedAddress(text), {.utf8 = true});
  if (address && !address->IsLiteral()) return address->CanonicalKey();
  // "example.org", "@example.org", "Alice Ape@example.org"
  const std::string domain(mail::DomainOf(text));
  return Error(Errc::kInvalid, "\"" + Printable(text) + "\" is not a valid account address: write it as you@" +
                                   (CheckHostname(domain) ? Printable(domain) : "your-domain"));
}

Result<SetupAnswers> AskForAnswers(const Questions& questions, const SetupOptions& given, SetupAnswers before) {
  SetupAnswers answers = std::move(before);
  answers.has_ipv6 = HasIpv6();
  if (!given.acme_directory.empty()) answers.acme_directory = given.acme_directory;
  const std::string domain(mail::DomainOf(answers.account));
  ASSIGN_OR_RETURN(answers.hostname,
                   questions.Ask({.text = "Host name of this server in the DNS",
                                  .proposal = answers.hostname.empty() ? ProposeHostname(domain) : answers.hostname,
                                  .given = given.hostname,
                                  .check = CheckHostname}));
  if (given.hostname.empty()) questions.Remark([&answers] { return DescribeHostname(answers.hostname); });
  RETURN_IF_ERROR(AskForVolume(questions, given, node::NodeConfig(), &answers));
  RETURN_IF_ERROR(AskForCertificate(questions, given, &answers));
  RETURN_IF_ERROR(AskForSmarthost(questions, given, &answers));
  RETURN_IF_ERROR(AskForDnsLists(questions, given, &answers));
  RETURN_IF_ERROR(AskForSite(questions, given, &answers));
  RETURN_IF_ERROR(ChooseHttps(questions, given, /*is_default=*/true, &answers));
  ASSIGN_OR_RETURN(answers.backup, AskForBackups(questions, given.backup, answers.backup, given.default_backup_key_file,
                                                 answers.time_zone));
  return answers;
}

Result<SetupAnswers> ChangeAnswers(const Questions& questions, const SetupOptions& given,
                                   const node::NodeConfig& config, SetupAnswers before, bool completes) {
  SetupAnswers answers = std::move(before);
  if (!given.acme_directory.empty()) answers.acme_directory = given.acme_directory;
  if (!given.hostname.empty()) {
    ASSIGN_OR_RETURN(answers.hostname, CheckHostname(given.hostname));
  }
  if (!given.volume_size.empty()) RETURN_IF_ERROR(AskForVolume(questions, given, config, &answers));
  if (!given.certificate.empty() || !given.key.empty() || (completes && answers.certificate.empty()))
    RETURN_IF_ERROR(AskForCertificate(questions, given, &answers));
  if (!given.smarthost.empty() || !given.smarthost_user.empty() || !given.smarthost_password_file.empty())
    RETURN_IF_ERROR(AskForSmarthost(questions, given, &answers));
  if (!given.dns_lists.empty()) RETURN_IF_ERROR(AskForDnsLists(questions, given, &answers));
  RETURN_IF_ERROR(AskForSite(questions, given, &answers));
  // A node that does not serve mail clients on their standard port is a gateway or a trial, and may lack the right to
  // port 443.
  RETURN_IF_ERROR(ChooseHttps(questions, given, completes && !AddressesOfImap(config, 443).empty(), &answers));
  if (given.backup == BackupAnswers()) return answers;
  ASSIGN_OR_RETURN(answers.backup, AskForBackups(questions, given.backup, answers.backup, given.default_backup_key_file,
                                                 answers.time_zone));
  return answers;
}

}  // namespace app
