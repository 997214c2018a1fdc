#include "node/outgoing/outgoing_services.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "accounts/aliases.h"
#include "accounts/archive/domain_archives.h"
#include "accounts/legal_hold.h"
#include "accounts/tenure.h"
#include "admin/lists/unsubscribe_page.h"
#include "async/hop.h"
#include "deliver/local/archive_copies.h"
#include "deliver/local/list_courier.h"
#include "deliver/local/queued_hold_copies.h"
#include "deliver/reports/refused_forwards.h"
#include "lists/post_watch.h"
#include "mail/address/address.h"
#include "node/accounts/account_service.h"
#include "node/addresses/forwarding.h"
#include "node/addresses/routes.h"
#include "node/cluster/sent_once.h"
#include "node/config/settings.h"
#include "node/filter/known_senders.h"
#include "node/filter/mail_filter.h"
#include "node/health/health_checks.h"
#include "node/node_parts.h"
#include "node/outgoing/next_hop_status.h"
#include "node/outgoing/outgoing_metrics.h"
#include "node/outgoing/outgoing_resolver.h"
#include "node/outgoing/queue_runner.h"
#include "node/public/public_site.h"
#include "routing/lookup.h"

namespace node {
namespace {

void UseCallouts(Node::Parts* parts, const NodeConfig& config) {
  parts->smtp_services.recipient_check = config.callout_relay_domains ? parts->outgoing->recipient_check() : nullptr;
}

// A new resolver has an empty cache, so the old one stays when nothing has changed for it. One that goes by
// /etc/resolv.conf follows that itself.
base::Result<Reloader::Apply> PrepareDns(Node::Parts* parts, const NodeConfig& effective) {
  const NodeConfig& in_force = parts->config;
  if (effective.dns_servers == in_force.dns_servers && effective.dns_from_root == in_force.dns_from_root &&
      effective.dns_validate == in_force.dns_validate) {
    return [] {};
  }
  ASSIGN_OR_RETURN(std::shared_ptr<net::Resolver> resolver,
                   MakeResolver(effective, {.worker = &parts->file_worker, .clock = parts->world.clock}));
  return [parts, resolver] { parts->outgoing->SetResolver(resolver); };
}

// One whose cache knows nothing of a record that was just made. A test's own serves as it is.
async::Task<base::Result<std::shared_ptr<net::Resolver>>> FreshResolver(Node::Parts* parts, bool is_scripted) {
  using Shared = std::shared_ptr<net::Resolver>;
  if (is_scripted) co_return Shared(std::shared_ptr<void>(), parts->outgoing->resolver());
  auto made = co_await parts->file_worker.Run([parts, config = parts->config] {
    return MakeResolver(config, {.worker = &parts->file_worker, .clock = parts->world.clock});
  });
  if (!made) co_return std::move(made).error();
  if (!*made) co_return std::move(*made).error();
  co_return Shared(**std::move(made));
}

void ShareNextHopLimits(Node::Parts* parts) {
  const std::uint32_t queue_count = parts->queue_runner ? parts->queue_runner->queue_count() : 0;
  ApplyNextHopLimits(parts->next_hops, queue_count, parts->queue.get());
}

void MakeSigner(Node::Parts* parts) {
  const bool is_scripted = parts->world.resolver != nullptr;
  parts->fresh_resolver = std::bind_front(FreshResolver, parts, is_scripted);
  parts->signing_keys =
      std::make_unique<deliver::KeyRing>(deliver::KeyRing::World{.store = parts->store.get(),
                                                                 .clock = parts->world.clock,
                                                                 .worker = &parts->file_worker,
                                                                 .fresh_resolver = parts->fresh_resolver});
  parts->services.Add(service::Phase::kDelivery, parts->signing_keys.get());
  const auto postmaster = mail::Address::Parse(PostmasterOf(parts->config), mail::kStoredAddress);
  parts->mail_signer = std::make_unique<deliver::MailSigner>(deliver::MailSigner::World{
      .executor = parts->executor(),
      .keys = parts->signing_keys.get(),
      .clock = parts->world.clock,
      .worker = &parts->signing_worker,
      .is_trusted =
          [parts](const std::string& ip) {
            return parts->smtp_services.addresses->IsTrusted(ip) && !IsInFront(parts->config, ip);
          },
      .signed_mails = &parts->metrics.AddCounter("posthorn_dkim_signed_mails", "Outgoing messages signed with DKIM."),
      .forwarding = parts->forwarding.get(),
      .hostname = parts->config.HostName(),
      .postmaster_domain = postmaster ? postmaster->domain : ""});
}

// The account that a recipient's address stands for, whether or not it exists. Empty: its mail goes elsewhere.
std::string LocalAccountOf(Node::Parts* parts, const std::string& recipient) {
  const bool is_elsewhere = deliver::IsRemoteDestination(parts->next_hops.DestinationOf(recipient));
  return is_elsewhere ? std::string() : parts->courier->AccountOf(recipient);
}

async::Task<base::Result<std::string>> FindOwnerOfQueued(Node::Parts* parts, std::string recipient,
                                                         base::WallTime queued_at) {
  const std::string account = LocalAccountOf(parts, recipient);
  if (account.empty()) co_return account;
  ASSIGN_OR_CO_RETURN(accounts::Owner owner,
                      co_await accounts::FindOwner(parts->mail.get(), parts->world.clock, account, queued_at));
  co_return std::move(owner.address);
}

async::Task<base::Result<std::optional<std::string>>> FollowSender(Node::Parts* parts, std::string sender,
                                                                   base::WallTime queued_at) {
  const std::string account = parts->courier->AccountOf(sender);
  ASSIGN_OR_CO_RETURN(
      std::optional<std::string> address,
      co_await accounts::FindDeliveryAddress(parts->mail.get(), parts->world.clock, account, queued_at));
  if (address == account) co_return std::move(sender);
  co_return address;
}

async::Task<base::Result<bool>> ReturnRefusedForward(Node::Parts* parts, const queue::Claim* claim,
                                                     std::uint32_t recipient) {
  return deliver::ReturnToForwarder({.queue = parts->queue.get(),
                                     .mail = parts->mail.get(),
                                     .clock = parts->world.clock,
                                     .tables = parts->smtp_services.addresses},
                                    claim, recipient);
}

async::Task<std::string> FindOwnerOfList(Node::Parts* parts, std::string list) {
  const auto address = mail::Address::Parse(list, mail::kStoredAddress);
  if (!address) co_return std::string();
  const auto expansion = co_await routing::LookUp(parts->smtp_services.addresses, *address);
  co_return expansion ? expansion->owner : std::string();
}

std::vector<replog::PartitionId> RunningNodeQueues(const Node::Parts* parts) {
  return parts->queue_runner ? parts->queue_runner->Running() : std::vector<replog::PartitionId>();
}

smtp::EnvelopeRecords RecordQueuedEnvelope(Node::Parts* parts, const mail::Envelope& envelope) {
  std::vector<std::uint32_t> copies = deliver::ArchivesAmong(*parts->smtp_services.addresses, envelope);
  if (copies.empty() && std::ranges::count(envelope.recipients, mail::Role::kPolicyCopy, &mail::Recipient::role) == 0)
    return {};
  const bool is_ours = parts->mail_signer->IsOurs(envelope);
  return smtp::RecordForCopies(*parts->smtp_services.addresses,
                               deliver::EnvelopeToRecord(envelope, std::move(copies), is_ours));
}

bool IsStillArchive(const Node::Parts* parts, const mail::Envelope& envelope, const mail::Recipient& copy) {
  const accounts::Site& site = *parts->accounts->site();
  // An archive that is an alias has passed the copy on in a mail of its own, which names no other recipient.
  const bool is_passed_on = std::ranges::count(envelope.aliases, copy.sent_to) > 0;
  return accounts::IsArchiveOf(site, envelope, copy.address) ||
         (is_passed_on && !accounts::FindArchive(site, copy.sent_to).empty());
}

std::string UnsubscribeUrlOf(const NodeConfig& config) {
  return ServesSite(config) && config.api_enabled ? SiteOf(config).HttpsUrl(admin::kUnsubscribePath) : "";
}

}  // namespace

deliver::NoticeRecipients NoticeRecipientsOf(Node::Parts* parts) {
  return [parts](std::string address) {
    return async::RunOn(parts->executor(), [parts, address = std::move(address)]() mutable {
      return deliver::FindNoticeRecipients(parts->smtp_services.addresses, parts->mail.get(),
                                           NoticeAddressOf(*parts, std::move(address)));
    });
  };
}

deliver::KeepForHolds KeepForHoldsOf(Node::Parts* parts) {
  return [parts](const queue::Claim* claim) {
    return deliver::KeepQueuedForBypassed(
        {parts->queue.get(), parts->mail.get(), parts->world.clock, parts->smtp_services.addresses}, claim,
        deliver::AddressesNamedByServer(claim->envelope));
  };
}

base::Result<> MakeOutgoing(Node::Parts* parts) {
  const NodeConfig& config = parts->config;
  MakeForwarding(parts);
  MakeSigner(parts);
  parts->queue->SetArchiveFinder(std::bind_front(deliver::FindArchivesOfOldMail, parts->accounts->site()));
  parts->notices = std::make_unique<deliver::Bounces>(
      parts->queue.get(), parts->world.clock,
      deliver::NoticesOptions{.hostname = config.HostName(),
                              .postmaster = PostmasterOf(config),
                              .delay_notice_after = config.delay_notice_after,
                              .recipients_of = NoticeRecipientsOf(parts),
                              .on_unknown_recipient = std::bind_front(SeeUnknownRecipientOf, parts),
                              .is_still_archive = std::bind_front(IsStillArchive, parts),
                              .metrics = AddNoticeMetrics(&parts->metrics),
                              .follow_sender = std::bind_front(FollowSender, parts),
                              .owner_of = std::bind_front(FindOwnerOfList, parts),
                              .return_to_forwarder = std::bind_front(ReturnRefusedForward, parts)});
  // A test's own stays.
  if (parts->world.resolver == nullptr) {
    parts->reloader.Add("dns", [parts](const NodeConfig& effective) { return PrepareDns(parts, effective); });
  }
  ASSIGN_OR_RETURN(parts->outgoing,
                   Outgoing::Make({.executor = parts->executor(),
                                   .config = &parts->config,
                                   .clock = parts->world.clock,
                                   .metrics = &parts->metrics,
                                   .queue = parts->queue.get(),
                                   .store = parts->store.get(),
                                   .notices = parts->notices.get(),
                                   .table = &parts->next_hops,
                                   .worker = &parts->file_worker,
                                   .resolver = std::move(parts->world.resolver),
                                   .signer = parts->mail_signer.get(),
                                   .forwarding = parts->forwarding.get(),
                                   .confirm = ConfirmerOf(parts),
                                   .mail = parts->mail.get(),
                                   .is_in_cluster = [parts] { return parts->cluster->IsHosting(); },
                                   .report_mark = parts->router == nullptr ? "" : parts->volume->id().substr(0, 8),
                                   .rate_limits = &parts->submission_limit,
                                   .recorder = std::bind_front(RecordQueuedEnvelope, parts)}));
  parts->reloader.Add("routes", [parts](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    ASSIGN_OR_RETURN(deliver::NextHopTable table, ReadRoutes(effective));
    return [parts, table = std::move(table)]() mutable {
      table.KeepSettings(parts->next_hops);
      table.SetManaged(parts->accounts->domains().Test());
      parts->next_hops = std::move(table);
      ShareNextHopLimits(parts);
    };
  });
  ShareNextHopLimits(parts);
  UseCallouts(parts, config);
  parts->reloader.Add("callouts", [parts](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    return [parts, effective] { UseCallouts(parts, effective); };
  });
  return {};
}

void MakeHeldMail(Node::Parts* parts) {
  const auto account_of = [parts](const std::string& recipient) {
    return accounts::CurrentAddress(parts->store->site_table(), LocalAccountOf(parts, recipient));
  };
  // A user who wants a mail says that it is good, but vouches for no account of ours that was stopped.
  std::function<async::Task<void>(queue::QueueId, std::string account)> before_release;
  if (parts->teacher) before_release = std::bind_front(LearnFromReleased, parts);
  parts->held_mail = std::make_unique<Quarantine>(
      Quarantine::World{.executor = parts->executor(),
                        .queue = parts->queue.get(),
                        .store = parts->store.get(),
                        .mailboxes = parts->mail.get(),
                        .clock = parts->world.clock,
                        .metrics = &parts->metrics,
                        .judge = parts->judge,
                        .account_of = account_of,
                        .owner_of = std::bind_front(FindOwnerOfQueued, parts),
                        .before_release = std::move(before_release),
                        .node_queues = std::bind_front(RunningNodeQueues, parts),
                        .check_expiry = std::bind_front(accounts::CheckRecipientsNotHeld, parts->accounts->site())},
      parts->config);
  parts->services.Add(service::Phase::kBackground, parts->held_mail.get());
  parts->waiting_posts = std::make_unique<lists::PostWatch>(
      lists::PostWatch::World{.queue = parts->queue.get(),
                              .table = &parts->store->site_table(),
                              .clock = parts->world.clock,
                              .metrics = &parts->metrics,
                              .console_url = [parts] { return ConsoleUrlOf(parts->config); },
                              .node_queues = std::bind_front(RunningNodeQueues, parts)});
  parts->services.Add(service::Phase::kBackground, parts->waiting_posts.get());
  parts->smtp_services.is_list_full = std::bind_front(&lists::PostWatch::IsFull, parts->waiting_posts.get());
  parts->late_judge = std::make_unique<deliver::LateJudge>(
      parts->executor(),
      deliver::QueuedJudging{.queue = parts->queue.get(), .judge = parts->judge, .account_of = account_of});
  parts->services.Add(service::Phase::kDelivery, parts->late_judge.get());
  // Remote delivery gives mail to the late judge, so it is added later and stops earlier.
  parts->services.Add(service::Phase::kDelivery, parts->outgoing.get());
  parts->outgoing->SetLateJudge(parts->late_judge.get());
  parts->outgoing->SetKeepForHolds(KeepForHoldsOf(parts));
  parts->outgoing->SetWithdrawn(WithdrawnRecipientsAt(parts->mail.get()));
  parts->smtp_services.check_release = [parts](mail::Address address) {
    return async::RunOn(parts->executor(), [parts, address = std::move(address)]() mutable {
      return parts->held_mail->releases()->Check(std::move(address));
    });
  };
}

deliver::Courier* MakeLocalCouriers(Node::Parts* parts) {
  parts->courier->SetRecorder(std::bind_front(RecordQueuedEnvelope, parts));
  parts->list_courier = std::make_unique<deliver::ListCourier>(
      deliver::ListCourier::World{.mailboxes = parts->held_mail->Wrap(parts->courier.get()),
                                  .queue = parts->queue.get(),
                                  .mail = parts->mail.get(),
                                  .clock = parts->world.clock,
                                  .tables = [parts] { return parts->smtp_services.addresses; },
                                  .is_ours = std::bind_front(&deliver::MailSigner::IsOurs, parts->mail_signer.get()),
                                  .unsubscribe_url = [parts] { return UnsubscribeUrlOf(parts->config); }});
  return parts->list_courier.get();
}

}  // namespace node
