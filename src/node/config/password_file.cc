#include "node/config/password_file.h"

#include <algorithm>
#include <iterator>
#include <sstream>
#include <utility>

#include "auth/password_mistakes.h"
#include "base/read_file.h"
#include "mail/text/charset.h"
#include "mail/text/typed_text.h"

namespace node {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr int kMarkOfUtf16[] = {0xff, 0xfe};  // The first byte of a byte order mark, in each order.

// A line of a file that Windows calls "Unicode": its mark and its characters of two bytes, without its end.
std::string ReadUtf16Line(std::istream* in) {
  std::string line;
  char unit[2];
  while (line.size() <= 2 * kPasswordBytesMax + 2 && in->read(unit, sizeof unit)) {
    const bool is_little = line.starts_with('\xff');
    if (unit[is_little ? 0 : 1] == '\n' && unit[is_little ? 1 : 0] == '\0') break;
    line.append(unit, sizeof unit);
  }
  return mail::SavedText(std::move(line));
}

std::string ReadLine(std::istream* in) {
  if (std::ranges::find(kMarkOfUtf16, in->peek()) != std::end(kMarkOfUtf16)) return ReadUtf16Line(in);
  std::string line;
  for (char c = 0; line.size() <= kPasswordBytesMax && in->get(c) && c != '\n';) line.push_back(c);
  return line;
}

}  // namespace

Result<std::string> CheckPassword(std::string password) {
  if (password.empty()) return Error(Errc::kInvalid, "the password is empty; give one of 1 to 511 bytes");
  if (password.size() > kPasswordBytesMax) {
    return Error(Errc::kInvalid, "the password is too long; give one of 1 to 511 bytes");
  }
  if (password.contains('\0')) {
    return Error(Errc::kInvalid, "the password has a byte that is no character; save its file as UTF-8");
  }
  return password;
}

Result<std::string> CheckNewPassword(std::string password) {
  RETURN_IF_ERROR(auth::CheckIsPassword(password));
  if (mail::IsValidUtf8(password)) return CheckPassword(std::move(password));
  return Error(Errc::kInvalid,
               "the password has characters that are not UTF-8, which mail clients use; use a terminal in UTF-8 "
               "(LANG=C.UTF-8), or convert its file (iconv -f latin1 -t utf-8)");
}

Result<std::string> ReadPasswordLine(std::istream* in) {
  std::string line = ReadLine(in);
  if (line.ends_with('\r')) line.pop_back();
  if (line.starts_with(mail::kByteOrderMark)) line.erase(0, mail::kByteOrderMark.size());
  return CheckPassword(std::move(line));
}

Result<std::string> ReadPasswordFile(const std::string& path) {
  ASSIGN_OR_RETURN(std::string bytes, base::ReadFile(path, {.bytes_max = 64u << 10,
                                                            .pipes = base::Pipes::kAccepted,
                                                            .name = "the password in " + path}));
  std::istringstream file(std::move(bytes));
  auto password = ReadPasswordLine(&file);
  if (!password) return std::move(password).error().In(path);
  return password;
}

}  // namespace node
