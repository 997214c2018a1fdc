#include "app/backup/credential_files.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <unistd.h>

#include "backup/target/address.h"
#include "backup/target/pasted_key.h"
#include "base/read_file.h"
#include "base/text.h"
#include "mail/ascii.h"
#include "mail/text/typed_text.h"

namespace app {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::size_t kCredentialFileBytesMax = 64u << 10;

// The path may be that of a pipe, such as /dev/stdin.
template <class T>
Result<T> ReadCredentialFile(std::string_view what, const std::string& path, Result<T> (*parse)(std::string)) {
  const std::string name = fmt::format("{} in {}", what, path);
  ASSIGN_OR_RETURN(
      std::string bytes,
      base::ReadFile(path, {.bytes_max = kCredentialFileBytesMax, .pipes = base::Pipes::kAccepted, .name = name}));
  Result<T> parsed = parse(std::move(bytes));
  if (!parsed) return std::move(parsed).error().In("read " + name);
  return parsed;
}

// Without empty lines and comments.
std::vector<std::string> LinesOfSavedFile(std::string bytes) {
  std::string text = mail::AsSeen(mail::TextOfFile(std::move(bytes)));
  std::vector<std::string> lines;
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view line = mail::Trim(base::TakeUntil(&rest, '\n'));
    if (!line.empty() && !line.starts_with('#') && !line.starts_with(';')) lines.emplace_back(line);
  }
  backup::WipeText(&text);
  return lines;
}

std::string_view WithoutQuoteMarks(std::string_view text) {
  text = mail::Trim(text);
  const bool is_quoted =
      text.size() >= 2 && (text.front() == '"' || text.front() == '\'') && text.back() == text.front();
  return is_quoted ? text.substr(1, text.size() - 2) : text;
}

// "aws_access_key_id", "export AWS_ACCESS_KEY_ID" and "Access key ID" all name the same.
std::string* S3FieldNamed(std::string_view name, backup::S3Access* access) {
  std::string letters = mail::LowerAscii(name);
  std::erase_if(letters, [](char c) { return !mail::IsAsciiAlnum(c); });
  if (letters.ends_with("accesskeyid")) return &access->access_key_id;
  if (letters.ends_with("secretaccesskey")) return &access->secret_access_key;
  if (letters.ends_with("sessiontoken")) return &access->session_token;
  return nullptr;
}

using NamedValues = std::vector<std::pair<std::string_view, std::string_view>>;

NamedValues ColumnsOfTable(const std::vector<std::string>& lines) {
  NamedValues values;
  const char separator = lines.front()[lines.front().find_first_of(",;\t")];
  for (std::size_t row = 1; row < lines.size(); ++row) {
    std::string_view cells = lines[row];
    for (std::string_view titles = lines.front(); !titles.empty();) {
      const std::string_view title = base::TakeUntil(&titles, separator);
      values.emplace_back(title, base::TakeUntil(&cells, separator));
    }
  }
  return values;
}

NamedValues AssignmentsIn(const std::vector<std::string>& lines) {
  NamedValues values;
  for (const std::string_view line : lines) {
    const std::size_t sign = line.find_first_of("=:");
    if (sign == std::string_view::npos) continue;
    const std::string_view value = line.substr(sign + 1);
    values.emplace_back(line.substr(0, sign), value.substr(0, value.find(" #")));
  }
  return values;
}

std::string FirstVariableOf(std::initializer_list<const char*> names) {
  for (const char* const name : names) {
    const char* const value = std::getenv(name);
    if (value != nullptr && *value != '\0') return std::string(WithoutQuoteMarks(value));
  }
  return {};
}

Result<> CheckReadable(std::string_view what, const std::string& path) {
  if (path.empty() || ::access(path.c_str(), R_OK) == 0) return {};
  return base::ErrnoError(fmt::format("read {} in {}", what, path), errno);
}

}  // namespace

Result<backup::Key> ReadKeyFile(const std::string& path) {
  if (backup::IsPastedKey(path)) return Error(Errc::kInvalid, fmt::format("--key-file {}", backup::kTakesFileOfKey));
  return ReadCredentialFile("the backup key", path, ParseKeyFile);
}

Result<backup::Key> ParseKeyFile(std::string bytes) {
  std::vector<std::string> lines = LinesOfSavedFile(std::move(bytes));
  // All that `backup key` prints may have been saved, or a note may stand beside the key. The key has a checksum, so
  // nothing else is taken for it.
  std::vector<backup::Key> found;
  std::string all;
  for (const std::string& line : lines) {
    all += WithoutQuoteMarks(line);
    for (std::string_view rest = line; !rest.empty();) {
      const std::string_view word = rest.substr(0, rest.find_first_of(" \t\"',;:="));
      rest.remove_prefix(std::min(word.size() + 1, rest.size()));
      const Result<backup::Key> key = backup::Key::Parse(word);
      if (key && std::ranges::count(found, *key) == 0) found.push_back(*key);
    }
  }
  Result<backup::Key> key = found.empty() ? backup::Key::Parse(all) : found.front();
  backup::WipeText(&all);
  for (std::string& line : lines) backup::WipeText(&line);
  if (found.size() > 1) return Error(Errc::kInvalid, "it has several keys; keep each in a file of its own");
  return key;
}

Result<backup::S3Access> ReadS3Access(const node::NodeConfig& config) {
  backup::S3Access access;
  if (config.backup_s3_credentials_file.empty()) {
    access.access_key_id = FirstVariableOf({"AWS_ACCESS_KEY_ID"});
    access.secret_access_key = FirstVariableOf({"AWS_SECRET_ACCESS_KEY"});
    access.session_token = FirstVariableOf({"AWS_SESSION_TOKEN"});
  } else {
    ASSIGN_OR_RETURN(access,
                     ReadCredentialFile("the S3 credentials", config.backup_s3_credentials_file, ParseS3Credentials));
  }
  access.endpoint = config.backup_s3_endpoint;
  if (access.endpoint.empty()) access.endpoint = FirstVariableOf({"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"});
  access.region = config.backup_s3_region;
  if (access.region.empty()) access.region = FirstVariableOf({"AWS_REGION", "AWS_DEFAULT_REGION"});
  access.ca_file = config.backup_s3_ca_file;
  RETURN_IF_ERROR(backup::CheckS3Endpoint(access.endpoint));
  RETURN_IF_ERROR(CheckReadable("the certificate authorities", access.ca_file));
  return access;
}

Result<backup::S3Access> ParseS3Credentials(std::string bytes) {
  const std::vector<std::string> lines = LinesOfSavedFile(std::move(bytes));
  const bool is_table =
      !lines.empty() && !lines.front().contains('=') && lines.front().find_first_of(",;\t") != std::string::npos;
  backup::S3Access access;
  for (const auto& [name, written] : is_table ? ColumnsOfTable(lines) : AssignmentsIn(lines)) {
    std::string* const field = S3FieldNamed(name, &access);
    const std::string_view value = WithoutQuoteMarks(written);
    if (field == nullptr || value.empty()) continue;
    if (!field->empty() && *field != value) {
      return Error(Errc::kInvalid, "it has several access keys; copy the one for backups into a file of its own");
    }
    if (!std::ranges::all_of(value, [](char c) { return c > ' ' && c < 0x7f; })) {
      return Error(Errc::kInvalid, "a value has a space or a character that is not ASCII; copy it again");
    }
    *field = value;
  }
  if (!access.access_key_id.empty() && !access.secret_access_key.empty()) return access;
  return Error(Errc::kInvalid, "it needs the two lines `aws_access_key_id = ...` and `aws_secret_access_key = ...`");
}

Result<backup::SftpAccess> ReadSftpAccess(const node::NodeConfig& config) {
  backup::SftpAccess access{.known_hosts_file = config.backup_sftp_known_hosts_file};
  if (!config.backup_sftp_key_file.empty()) {
    ASSIGN_OR_RETURN(access.private_key, ReadCredentialFile("the SSH key", config.backup_sftp_key_file, ParseSshKey));
  }
  RETURN_IF_ERROR(CheckReadable("the host keys", access.known_hosts_file));
  return access;
}

Result<std::string> ParseSshKey(std::string bytes) {
  std::string pem;
  for (const std::string& line : LinesOfSavedFile(std::move(bytes))) {
    const bool begins = line.starts_with("-----BEGIN ") && line.ends_with("PRIVATE KEY-----");
    if (!begins && pem.empty()) continue;
    if (line.find_first_of(std::string_view("\"\\\0", 3)) != std::string::npos) break;
    pem += line + '\n';
    if (line.starts_with("-----END ")) return pem;
  }
  return Error(Errc::kInvalid, "it is not a private key in OpenSSH or PEM format; name the file without .pub");
}

}  // namespace app
