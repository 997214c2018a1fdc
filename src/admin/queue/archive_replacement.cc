// queue.replace_archive: gives the queued copies of one archive to another.
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/archive/domain_archives.h"
#include "admin/commands.h"
#include "admin/control/json_values.h"
#include "admin/operations/queue.h"
#include "admin/queue/queue_commands.h"
#include "admin/queue/queue_walk.h"
#include "mail/ascii.h"
#include "queue/held_mail.h"

namespace admin {
namespace {

// The mails of one request. Each of their changes waits for the disk on its own.
constexpr std::uint64_t kReplacedMax = 100;

std::vector<std::uint32_t> CopiesFor(const store::SiteTable& table, const queue::QueuedMail& mail,
                                     const std::string& archive) {
  std::vector<std::uint32_t> copies = queue::ArchiveCopiesLeft(mail);
  std::erase_if(copies, [&](std::uint32_t copy) {
    const std::string& address = mail.recipients[copy].address;
    return !mail::EqualsIgnoreCase(address, archive) &&
           !mail::EqualsIgnoreCase(accounts::CurrentAddress(table, address), archive);
  });
  return copies;
}

Answer ReplaceArchive(const NodeParts* parts, op::QueueReplaceArchive request) {
  ASSIGN_OR_CO_RETURN(const queue::QueueId after, PlaceIn(request.after));
  CO_RETURN_IF_ERROR(co_await parts->mail->AwaitSiteRevision());
  const std::string replacement = accounts::FindArchive(*parts->site, request.replacement.text());
  if (replacement.empty()) {
    co_return base::Error(base::Errc::kInvalid,
                          fmt::format("{} is no archive; set it first, with mail.archive or `posthorn domain set "
                                      "DOMAIN --archive`",
                                      request.replacement.text()));
  }
  const gateway::Queues queues = parts->mail->queues();
  QueueWalk walk(queues, after);
  std::uint64_t changed = 0;
  std::uint64_t left = 0;
  bool is_end = false;
  while (changed < kReplacedMax && walk.examined() < kExaminedMax && !is_end) {
    const auto mails = co_await walk.Next(kReplacedMax - changed);
    is_end = mails.empty();
    for (const queue::QueuedMail& mail : mails) {
      std::vector<std::uint32_t> copies = CopiesFor(parts->mail->site_table(), mail, request.archive.text());
      if (copies.empty()) continue;
      // One company's archive must not get the mail of another.
      if (!accounts::IsArchiveOf(*parts->site, mail.envelope, replacement)) {
        left += 1;
        continue;
      }
      base::Result<> replaced;
      if (!request.dry_run) replaced = co_await queues.ReplaceArchive(mail.id, std::move(copies), replacement);
      if (accounts::IsNotFound(replaced)) continue;
      CO_RETURN_IF_ERROR(replaced);
      changed += 1;
    }
  }
  boost::json::object answer{{"examined", walk.examined()}, {"changed", changed}, {"left", left}};
  AddMissing(walk.missing(), &answer);
  if (!is_end) answer["next"] = JsonText(walk.reached().ToString());
  co_return answer;
}

}  // namespace

void AddArchiveReplacement(const NodeParts* parts, CommandTable* table) {
  table->Add<op::QueueReplaceArchive>(ReplaceArchive, parts);
}

}  // namespace admin
