#include "node/filter/known_senders.h"

#include <algorithm>
#include <array>
#include <functional>
#include <string>
#include <utility>

#include "accounts/lifecycle/filter_name.h"
#include "accounts/listed_senders.h"
#include "accounts/tenure.h"
#include "async/hop.h"
#include "base/log.h"
#include "base/random.h"
#include "deliver/reports/bounce_recipients.h"
#include "filter/known/stopped_notice.h"
#include "node/config/settings.h"
#include "node/filter/correspondent_records.h"
#include "queue/own_mail.h"
#include "routing/table_file.h"

namespace node {
namespace {

using base::Result;
using filter::SenderFiles;

constexpr std::uint64_t kFileBytesMax = 32u << 20;

Result<std::set<std::string, std::less<>>> ReadSenderFile(const std::string& path) {
  std::set<std::string, std::less<>> senders;
  if (path.empty()) return senders;
  auto text = routing::ReadTableFile(path, kFileBytesMax);
  if (!text) return std::move(text).error().In(path);
  auto read = filter::known::ParseSenderFile(*text);
  if (!read) return std::move(read).error().In(path);
  return read;
}

async::Task<Result<>> TellStopped(Node::Parts* parts, std::string account) {
  const std::string postmaster = PostmasterOf(parts->config);
  const filter::known::StoppedNotice notice{
      .account = account, .postmaster = postmaster, .id = base::RandomHex(8), .now = parts->world.clock->WallNow()};
  co_return co_await TellUserAndPostmaster(parts, account, notice.id, filter::known::ComposeStoppedNotice(notice));
}

// A node without a list is better than none.
std::shared_ptr<const SenderFiles> FilesAtStart(const NodeConfig& config) {
  auto files = ReadSenderFiles(config);
  if (files) return *std::move(files);
  base::LogError("sender_list_bad", {{"why", files.error().message()},
                                     {"do", "fix it and reload; until then neither sender file applies"}});
  return std::make_shared<SenderFiles>();
}

void UseSenderFiles(Node::Parts* parts, std::shared_ptr<const SenderFiles> files) {
  parts->sender_file_warnings = SenderFileWarnings(*files);
  parts->known_senders->SetFiles(std::move(files));
}

}  // namespace

Result<std::shared_ptr<const SenderFiles>> ReadSenderFiles(const NodeConfig& config) {
  auto files = std::make_shared<SenderFiles>();
  ASSIGN_OR_RETURN(files->good, ReadSenderFile(config.filter_good_senders));
  ASSIGN_OR_RETURN(files->bad, ReadSenderFile(config.filter_bad_senders));
  return files;
}

std::vector<routing::Problem> SenderFileWarnings(const SenderFiles& files) {
  std::vector<routing::Problem> warnings;
  for (const auto& [key, senders] :
       {std::pair("filter.good_senders", &files.good), {"filter.bad_senders", &files.bad}}) {
    for (const std::string& sender : *senders) {
      const Result<> can_match = filter::known::CheckHasNoWildcard(sender);
      if (can_match) continue;
      warnings.push_back({key, 0, can_match.error().message()});
      break;
    }
  }
  return warnings;
}

void MakeKnownSenders(Node::Parts* parts) {
  filter::known::AccountNames names(std::bind_front(accounts::FindFilterName, std::cref(parts->store->site_table())));
  parts->known_senders = std::make_unique<filter::KnownSenders>(parts->world.clock, std::move(names));
  parts->known_keeper = std::make_unique<filter::KnownKeeper>(filter::KnownKeeper::World{
      .executor = parts->executor(),
      .senders = parts->known_senders.get(),
      .stopped_accounts =
          &parts->metrics.AddCounter("posthorn_filter_stopped_accounts",
                                     "Accounts whose outgoing mail was quarantined because they suddenly sent spam."),
      .get = [parts](std::string name) { return parts->store->GetSiteValue(std::move(name)); },
      .put = [parts](std::string name,
                     std::string value) { return parts->store->PutSiteValue(std::move(name), std::move(value)); },
      .tell = [parts](std::string account) { return TellStopped(parts, std::move(account)); },
      .is_kept_elsewhere = [parts] { return !parts->IsCoordinator(); }});
  parts->services.Add(service::Phase::kDelivery, parts->known_keeper.get());
  parts->correspondents =
      std::make_unique<CorrespondentRecords>(parts->mail.get(), parts->known_senders.get(), parts->world.clock);
  parts->services.Add(service::Phase::kSiteWork, parts->correspondents.get());
  parts->known_senders->SetCorrespondentStore(parts->correspondents.get());
  parts->known_senders->SetListedRows(
      std::bind_front(accounts::FindListedRow, std::cref(parts->store->site_table())),
      [table = &parts->store->site_table()] { return table->MayHave(filter::known::ListedRow::kName); });
  UseSenderFiles(parts, FilesAtStart(parts->config));
  parts->reloader.Add("senders", [parts](const NodeConfig& effective) -> Result<Reloader::Apply> {
    ASSIGN_OR_RETURN(auto files, ReadSenderFiles(effective));
    return [parts, files] { UseSenderFiles(parts, files); };
  });
}

async::Task<Result<>> TellUserAndPostmaster(Node::Parts* parts, std::string account, std::string id,
                                            std::string message) {
  queue::OwnMail own{.id = std::move(id), .now = parts->world.clock->WallNow(), .text = std::move(message)};
  const std::array addresses{std::move(account), PostmasterOf(parts->config)};
  for (const std::string& address : addresses) {
    for (mail::Recipient& recipient :
         co_await deliver::FindNoticeRecipients(parts->smtp_services.addresses, parts->mail.get(), address)) {
      if (std::ranges::count(own.recipients, recipient) == 0) own.recipients.push_back(std::move(recipient));
    }
  }
  ASSIGN_OR_CO_RETURN(queue::Notice notice, co_await queue::Originate(std::move(own), parts->mail->NewNoticeBody()));
  CO_RETURN_IF_ERROR(co_await parts->mail->Enqueue(std::move(notice.envelope), std::move(notice.body)));
  co_return Result<>();
}

void NoteStopped(Node::Parts* parts, const std::string& account) {
  async::PostTo(parts->executor(), [parts, account] { parts->known_keeper->KeepStopped(account); });
}

void SeeUnknownRecipientOf(Node::Parts* parts, const std::string& account) {
  if (!parts->judges.empty()) parts->judges.front()->at_the_door()->SeeUnknownRecipientElsewhere(account);
}

async::Task<void> TrustSenderOf(Node::Parts* parts, queue::QueueId id) {
  const auto mail = (co_await parts->mail->queues().Show(id)).value_or(std::nullopt);
  if (!mail || mail->cls != mail::Class::kHeld || mail->envelope.auth_account.empty()) co_return;
  const auto owner =
      co_await accounts::FindOwner(parts->mail.get(), parts->world.clock, mail->envelope.auth_account, mail->queued_at);
  const std::string& account = owner ? owner->address : mail->envelope.auth_account;
  if (account.empty() || !parts->known_senders->Trust(account, mail->recipients.size())) co_return;
  base::LogInfo("account_trusted", {{"account", account}, {"why", "an administrator has released its mail"}});
}

}  // namespace node
