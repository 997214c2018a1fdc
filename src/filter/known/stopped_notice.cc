#include "filter/known/stopped_notice.h"

#include <fmt/format.h>

#include "mail/date.h"

namespace filter::known {

std::string ComposeStoppedNotice(const StoppedNotice& notice) {
  const std::string domain = notice.account.substr(notice.account.rfind('@') + 1);
  const bool is_postmasters = notice.postmaster == notice.account;
  const std::string to = fmt::format("<{}>", notice.account) + (is_postmasters ? "" : ", <" + notice.postmaster + ">");
  std::string text = fmt::format(
      "From: Mail system <postmaster@{0}>\r\n"
      "To: {1}\r\n"
      "Subject: Your outgoing mail is quarantined\r\n"
      "Date: {2}\r\n"
      "Message-ID: <stopped-{3}@{0}>\r\n"
      "Auto-Submitted: auto-generated\r\n"
      "Precedence: bulk\r\n"
      "MIME-Version: 1.0\r\n"
      "Content-Type: text/plain; charset=utf-8\r\n"
      "Content-Transfer-Encoding: 8bit\r\n"
      "\r\n",
      domain, to, mail::FormatDate(notice.now), notice.id);
  text += fmt::format(
      "The account {0} has suddenly begun to send\r\n"
      "what looks like spam, to people to whom it has never written. Its outgoing\r\n"
      "mail is being quarantined. None is lost, and mail to it arrives as before.\r\n"
      "\r\n"
      "Most often somebody has found out the password. Please change it now, and tell\r\n"
      "your administrator whether you have sent this mail yourself.\r\n"
      "\r\n"
      "For the administrator:\r\n"
      "\r\n"
      "  posthorn user passwd {0}\r\n"
      "      sets another password\r\n"
      "  posthorn queue list --class held --sender {0}\r\n"
      "      shows the quarantined mail\r\n"
      "  posthorn queue remove ID\r\n"
      "      removes a mail that is spam\r\n"
      "  posthorn queue release ID\r\n"
      "      sends one that is not. From then on the account is trusted again.\r\n",
      notice.account);
  return text;
}

}  // namespace filter::known
