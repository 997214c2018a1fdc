// ReportReader: finds DMARC and TLS reports in the mailboxes that they are delivered to, and adds them to the rows of
// their domains. The mails stay where they are.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "accounts/site.h"
#include "async/task_lock.h"
#include "console/reports.h"

namespace console {

// A report that is read twice counts once. So the reader remembers only in memory how far it has read, and after a
// restart or a failover it reads the last 30 days again.
//
// Thread: the engine's. Borrows the site.
class ReportReader {
 public:
  explicit ReportReader(const accounts::Site* site) : site_(site), reading_(site->mail->home()) {}

  // Reads what is new in the accounts that these addresses lead to. Errors: those of the store.
  async::Task<base::Result<>> Read(std::vector<std::string> addresses);

 private:
  async::Task<base::Result<>> ReadAccount(std::string address);
  async::Task<base::Result<>> ReadFolder(store::Mailbox folder);
  async::Task<base::Result<>> ReadMail(store::MailboxId folder, store::MessageState state);

  const accounts::Site* site_;
  async::TaskLock reading_;
  std::map<store::MailboxId, std::uint32_t> next_uids_;
};

// Returns the sum of the reports about the domain's last `days`, as far as they have been read.
async::Task<base::Result<DayReports>> SumOfReports(const accounts::Site* site, std::string domain, std::uint32_t days);

}  // namespace console
