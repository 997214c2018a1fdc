#include "filter/flood/flood_notice.h"

#include <fmt/format.h>

#include "mail/header/warnings.h"
#include "mail/mime/composer.h"

namespace filter {

std::string ComposeFloodNotice(const FloodNotice& notice) {
  mail::MessageHeader header = mail::NoticeHeader(
      notice.account, "A flood of sign-up mail may be hiding a real warning", "flood-" + notice.id, notice.now);
  if (notice.postmaster != notice.account) header.to.push_back({.address = notice.postmaster});
  const std::string text = fmt::format(
      "Somebody seems to have entered {0}\r\n"
      "into many sign-up forms: {1} new senders have just written to it.\r\n"
      "\r\n"
      "Such a flood is usually meant to hide one real message, such as a security\r\n"
      "alert, a password reset, or the notice of an order or a payment. Please check\r\n"
      "your bank, card and shop accounts now, and search today's mail for such a\r\n"
      "notice. Do not trust callers who offer to fix the flood.\r\n"
      "\r\n"
      "Mail from new senders now goes to the folder \"{2}\". Nothing is\r\n"
      "deleted. The first messages of the flood are still in your inbox, and mail\r\n"
      "from people and firms that you know arrives there as usual. This ends by\r\n"
      "itself, about {3} minutes after the flood has died down.\r\n"
      "\r\n"
      "For the administrator:\r\n"
      "\r\n"
      "  posthorn filter flood {0}\r\n"
      "      says whether mail is still being set aside\r\n"
      "  posthorn filter end-flood {0}\r\n"
      "      stops that now\r\n",
      notice.account, notice.senders, mail::kFloodFolder,
      std::chrono::ceil<std::chrono::minutes>(notice.quiet).count());
  return mail::ComposeMessage(header, {.content = text});
}

}  // namespace filter
