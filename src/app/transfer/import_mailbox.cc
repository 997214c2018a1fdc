#include "app/transfer/import_mailbox.h"

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <fmt/format.h>

#include "app/cli/pages.h"
#include "base/counted.h"
#include "base/text.h"
#include "campaign/copy_search.h"
#include "transfer/text_pieces.h"

namespace app {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using transfer::SourceMail;

namespace {

constexpr std::size_t kFlagsAtOnce = 500;
constexpr std::size_t kRequestBytesMax = 48u << 10;  // The node takes 64 KiB a line.
constexpr std::chrono::milliseconds kBusyPause{500};
// A busy node is asked again until the pauses add up to this. The time in the calls does not count, because there the
// node waits for its packing, and only while that makes progress.
constexpr std::chrono::seconds kBusyMax{120};

json::object DescribeFlags(const SourceMail& mail) {
  json::array flags;
  for (const std::string& flag : mail.flags) flags.push_back(json::string(flag));
  return {{"origin", transfer::HexOf(mail.origin)}, {"flags", std::move(flags)}};
}

json::object DescribeMail(const SourceMail& mail, std::uint64_t size_bytes, bool keeps_uids) {
  json::object out = DescribeFlags(mail);
  out["date"] = mail.date_us;
  out["size"] = size_bytes;
  if (keeps_uids && mail.uid != 0) out["uid"] = mail.uid;
  if (!mail.uidl.empty()) out["uidl"] = json::string(mail.uidl);
  return out;
}

std::uint64_t RequestBytesOf(const SourceMail& mail) {
  std::uint64_t bytes = 200 + mail.uidl.size();
  for (const std::string& flag : mail.flags) bytes += flag.size() + 8;
  return bytes;
}

}  // namespace

Result<transfer::SortedMails> ImportRun::Mailbox::Sort(std::vector<SourceMail>* mails) {
  run_->TellFaults();
  if (!target_ && !mails->empty() && !run_->options_.is_dry_run) {
    Result<ImportTarget> made = run_->Prepare(*folder_);
    if (!made) return Failure(std::move(made).error());
    target_ = *std::move(made);
  }
  if (!target_) {
    transfer::SortedMails sorted;
    for (const SourceMail& mail : *mails) sorted.missing.push_back(&mail);
    return sorted;
  }
  if (run_->lessons_) run_->lessons_->BeginFolder(folder_->mailbox, target_->id);
  auto sorted = run_->sorter_->Sort(*folder_, *target_, mails, &run_->report_);
  if (!sorted) return Failure(std::move(sorted).error());
  // A backup knows its mail by the dates too, so an equal mail with another date is another one.
  if (!run_->options_.is_backup)
    sorted->mailbox = store::MailboxId(base::ParseNumber<std::uint64_t>(target_->id).value_or(0));
  return sorted;
}

Result<> ImportRun::Mailbox::StoreFlags(const transfer::MailList& mails) {
  json::array next;
  std::uint64_t request_bytes = 0;
  for (const SourceMail* const mail : mails) {
    const std::uint64_t bytes = RequestBytesOf(*mail);
    if (!next.empty() && (next.size() >= kFlagsAtOnce || request_bytes + bytes > kRequestBytesMax)) {
      RETURN_IF_ERROR(SendFlags(std::exchange(next, {})));
      request_bytes = 0;
    }
    request_bytes += bytes;
    next.push_back(DescribeFlags(*mail));
  }
  return next.empty() ? Result<>() : SendFlags(std::move(next));
}

Result<> ImportRun::Mailbox::SendFlags(json::array mails) {
  auto answer = run_->node_->Call("mailbox.flags", {{"id", target_.value().id}, {"mails", std::move(mails)}});
  if (!answer) return Failure(std::move(answer).error());
  run_->report_.flags_changed += NumberOf(*answer, "changed");
  run_->report_.flags_kept += NumberOf(*answer, "kept");
  const std::uint64_t refused = NumberOf(*answer, "refused");
  if (refused > 0) {
    run_->Failed(fmt::format("the flags of {} stay unchanged: the mailbox has as many keywords as it may have",
                             base::Counted(refused, "mail")));
  }
  return {};
}

Result<std::vector<Result<>>> ImportRun::Mailbox::Store(transfer::MailBatch batch) {
  const std::set<std::string>& withdrawn = run_->options_.withdrawn;
  Outcomes outcomes(batch.mails.size());
  std::vector<std::size_t> open;
  for (std::size_t i = 0; i < batch.mails.size(); ++i) {
    if (withdrawn.empty() || !withdrawn.contains(campaign::MailIdOfCopy(batch.bytes[i]))) {
      open.push_back(i);
      continue;
    }
    run_->report_.deleted += 1;
    run_->Tell(fmt::format("{}: it is left out, because an administrator has withdrawn it", batch.mails[i]->place));
  }
  std::chrono::milliseconds paused{0};
  while (!open.empty()) {
    if (Result<> sent = Send(&batch, &open, &outcomes); !sent) return Failure(std::move(sent).error());
    if (open.empty() || outcomes[open.front()]) continue;
    if (paused >= kBusyMax)
      return Failure({Errc::kBusy, "the node has been too busy for too long; run the same command again later"});
    std::this_thread::sleep_for(kBusyPause);
    paused += kBusyPause;
  }
  if (!batch.keeps_uids) run_->report_.new_uids += std::ranges::count(outcomes, true, &Result<>::has_value);
  return outcomes;
}

Result<> ImportRun::Mailbox::Send(transfer::MailBatch* batch, std::vector<std::size_t>* open, Outcomes* outcomes) {
  const ImportTarget& target = target_.value();
  json::array mails;
  std::vector<std::string> pieces;
  std::uint64_t request_bytes = 0;
  for (const std::size_t i : *open) {
    const SourceMail& mail = *batch->mails[i];
    request_bytes += RequestBytesOf(mail);
    if (request_bytes > kRequestBytesMax && !mails.empty()) break;
    const bool is_uid_used = run_->restores_ && mail.uid < target.uid_next;  // No UID is given twice.
    mails.push_back(DescribeMail(mail, batch->bytes[i].size(), target.keeps_uids && batch->keeps_uids && !is_uid_used));
    pieces.push_back(std::move(batch->bytes[i]));
  }
  ASSIGN_OR_RETURN(
      const json::object answer,
      run_->node_->CallWithBody("mailbox.import", {{"id", target.id}, {"mails", std::move(mails)}}, pieces));
  const std::vector<json::object> rows = RowsOf(answer, "mails");
  if (rows.size() != pieces.size())
    return Error(Errc::kUnsupported,
                 "the node's response is invalid; the node and this program must be the same version");
  std::vector<std::size_t> again;
  for (std::size_t sent = 0; sent < rows.size(); ++sent) {
    const std::size_t i = (*open)[sent];
    const Result<>& outcome = (*outcomes)[i] = OutcomeOf(rows[sent], *batch->mails[i], pieces[sent].size());
    batch->bytes[i] = std::move(pieces[sent]);
    if (outcome || outcome.error().code() == Errc::kExists || outcome.error().code() == Errc::kInvalid) continue;
    if (outcome.error().code() != Errc::kBusy) return outcome;
    again.push_back(i);
  }
  again.insert(again.end(), open->begin() + static_cast<std::ptrdiff_t>(rows.size()), open->end());
  *open = std::move(again);
  return {};
}

// kInvalid stands for all that concerns this mail alone.
Result<> ImportRun::Mailbox::OutcomeOf(const json::object& answer, const SourceMail& mail, std::size_t size_bytes) {
  ImportReport& report = run_->report_;
  if (answer.contains("uid")) {
    const bool was_there = FlagOf(answer, "was_there");
    report.were_there += was_there ? 1 : 0;
    report.imported += was_there ? 0 : 1;
    report.bytes += was_there ? 0 : size_bytes;
    if (run_->lessons_ && !was_there) run_->lessons_->Add(mail, static_cast<std::uint32_t>(NumberOf(answer, "uid")));
    return {};
  }
  const std::string code = TextOf(answer, "code");
  const std::string sentence = TextOf(answer, "error");
  for (const Errc passing : {Errc::kExists, Errc::kBusy}) {
    if (code == ToString(passing)) return Error(passing, sentence);
  }
  // What the next mail would meet as well.
  for (const Errc fatal : {Errc::kNoSpace, Errc::kReadOnly, Errc::kIo, Errc::kCorrupt, Errc::kNotFound}) {
    if (code == ToString(fatal)) return Error(fatal, fmt::format("{}; run the same command again to resume", sentence));
  }
  return Error(Errc::kInvalid, sentence);
}

void ImportRun::Mailbox::Fault(const Error& error) {
  run_->Failed(error.message());
}

Result<bool> ImportRun::Mailbox::Advance(const transfer::CopyPosition& position) {
  run_->TellFaults();
  run_->progress_->Set({.mails = position.done.mails, .bytes = position.done.bytes},
                       {.mails = position.expected.mails, .bytes = position.expected.bytes});
  return true;
}

}  // namespace app
