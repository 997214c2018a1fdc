#include "migration/census.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

#include "store/account_admin.h"

namespace migration {
namespace {

using accounts::Migration;

// Empty: no mail is at risk, or its migration gets on by itself.
std::string_view WhyStuck(const Migration& row, bool has_server, base::WallTime now) {
  using enum Migration::State;
  const bool is_copying = row.state == kFetching || row.state == kFinishing;
  if (!is_copying && row.state != kFollowing && row.state != kFailed) return {};
  if (is_copying && !has_server) return "migration.server is not set";
  return IsPaused(row, now) ? std::string_view() : row.trouble;
}

void AddToCensus(std::string_view address, const Migration& row, std::string_view why_stuck, Census* census) {
  census->accounts_by_state.at(static_cast<std::size_t>(row.state)) += 1;
  census->copied += {.bytes = row.bytes_fetched, .mails = row.mails_fetched};
  census->total += TotalOf(row);
  census->mails_left_out += row.mails_left_out;
  if (why_stuck.empty()) return;
  census->stuck += 1;
  if (census->stuck > 1 && census->first_stuck < address) return;
  census->first_stuck = address;
  census->first_stuck_why = why_stuck;
}

}  // namespace

bool IsPaused(const Migration& row, base::WallTime now) {
  return row.is_running() && row.paused_until > now;
}

store::Usage TotalOf(const Migration& row) {
  return {.bytes = std::max(row.bytes_total, row.bytes_fetched),
          .mails = std::max(row.mails_total, row.mails_fetched + row.mails_left_out)};
}

async::Task<base::Result<Census>> TakeCensus(const accounts::Site* site, std::vector<std::string> domains,
                                             bool has_server, std::set<std::string, std::less<>> left_out) {
  const store::SiteTable& table = site->mail->site_table();
  if (!table.MayHave(Migration::kName)) co_return Census();
  const store::AccountQuery wanted{.domains = std::move(domains)};
  const auto count = [&table, wanted, has_server, left_out = std::move(left_out), now = site->clock->WallNow()] {
    Census census;
    table.ForEach(Migration::kName, [&](std::string_view address, std::string_view bytes) {
      const auto decoded = base::DecodeRecord<Migration>(bytes);
      if (decoded && wanted.Matches(address) && !left_out.contains(address))
        AddToCensus(address, decoded->record, WhyStuck(decoded->record, has_server, now), &census);
    });
    return census;
  };
  co_return co_await site->worker->Run(count);
}

}  // namespace migration
