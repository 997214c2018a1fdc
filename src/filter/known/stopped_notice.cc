#include "filter/known/stopped_notice.h"

#include <fmt/format.h>

#include "mail/mime/composer.h"

namespace filter::known {

std::string ComposeStoppedNotice(const StoppedNotice& notice) {
  mail::MessageHeader header =
      mail::NoticeHeader(notice.account, "Your outgoing mail is quarantined", "stopped-" + notice.id, notice.now);
  if (notice.postmaster != notice.account) header.to.push_back({.address = notice.postmaster});
  const std::string text = fmt::format(
      "The account {0} has suddenly begun to send\r\n"
      "what looks like spam, or its mail has been reported as spam. Its outgoing\r\n"
      "mail is being quarantined. None is lost, and mail to it arrives as before.\r\n"
      "\r\n"
      "Most often somebody has found out the password. Please change it now, and tell\r\n"
      "your administrator whether you have sent this mail yourself.\r\n"
      "\r\n"
      "For the administrator:\r\n"
      "\r\n"
      "  posthorn user secure {0}\r\n"
      "      ends all access to a stolen account, and shows what the thief has changed\r\n"
      "  posthorn user passwd {0}\r\n"
      "      only sets another password\r\n"
      "  posthorn trace --from {0}\r\n"
      "      shows what it has sent, with the mail ids\r\n"
      "  posthorn withdraw message MAIL_ID --campaign\r\n"
      "      takes a message and those like it out of all mailboxes\r\n"
      "  posthorn queue list --class held --sender {0}\r\n"
      "      shows the quarantined mail\r\n"
      "  posthorn queue remove ID\r\n"
      "      removes a mail that is spam\r\n"
      "  posthorn queue release ID\r\n"
      "      sends one that is not. From then on the account is trusted again.\r\n",
      notice.account);
  return mail::ComposeMessage(header, {.content = text});
}

}  // namespace filter::known
