#include "node/storage/space_mail.h"

#include <chrono>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "admin/readable.h"
#include "async/deadline.h"
#include "base/log.h"
#include "node/health/administrator_mail.h"
#include "node/node_parts.h"
#include "node/storage/space_alarm.h"
#include "node/storage/space_meter.h"
#include "node/storage/volume_growth.h"

namespace node {
namespace {

// The shortage also depends on the file system, which sends no event.
constexpr std::chrono::seconds kShortageCheckedEvery{5};

async::Task<base::Result<>> MailShortage(Node::Parts* parts, SpaceShortage shortage) {
  const bool is_full = shortage == SpaceShortage::kFull;
  const mffs::SpaceStatus space = parts->volume->Status().space;
  const std::string subject =
      fmt::format("The mail volume of {} is {}", parts->config.HostName(), is_full ? "full" : "nearly full");
  std::string text = fmt::format(
      "{}: {} of {} are in use, and it cannot grow by itself.\n{}\n\nTo make room, {}.\n\n"
      "`posthorn status` shows the figures. This mail is repeated daily while the problem lasts.\n",
      subject, admin::ReadableBytes(space.live_bytes), admin::ReadableBytes(space.capacity_bytes),
      is_full ? "New mail is deferred. Its senders give up after a few days."
              : "Bulk mail is deferred first, and soon all mail.",
      parts->space_meter->HowToMakeRoom());
  return MailAdministrators(parts, subject, std::move(text));
}

}  // namespace

async::Task<void> MailSpaceShortages(Node::Parts* parts) {
  SpaceAlarm alarm;
  bool has_failed = false;
  for (;;) {
    co_await async::Sleep(kShortageCheckedEvery);
    const base::Result<> room = parts->log->CheckRoom(mffs::Stream::kTransit, 0);
    const SpaceShortage shortage =
        alarm.Check(ShortageOf(parts->volume->Status().space_level, parts->volume_growth->Largest()),
                    !room && room.error().code() == base::Errc::kNoSpace);
    const base::SteadyTime now = parts->world.clock->SteadyNow();
    if (!alarm.IsDue(shortage, now)) continue;
    const base::Result<> mailed = co_await MailShortage(parts, shortage);
    if (!mailed && !has_failed) base::LogWarning("space_notice_failed", {{"why", mailed.error().message()}});
    has_failed = !mailed;
    if (mailed) alarm.NoteMailed(shortage, now);
  }
}

}  // namespace node
