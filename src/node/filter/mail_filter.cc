#include "node/filter/mail_filter.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "async/hop.h"
#include "base/random.h"
#include "filter/decoder/decoders.h"
#include "filter/dnsbl/list_monitor.h"
#include "filter/flood/flood_notice.h"
#include "filter/steps/attachment_step.h"
#include "filter/steps/dns_domain_list_step.h"
#include "filter/steps/dns_steps.h"
#include "filter/steps/header_step.h"
#include "filter/steps/learn_step.h"
#include "filter/steps/rules_step.h"
#include "filter/steps/sender_steps.h"
#include "filter/steps/signals_step.h"
#include "filter/training/kept_excerpt.h"
#include "filter/training/learn_sample.h"
#include "filter/training/model_metrics.h"
#include "mail/address/spam_trap.h"
#include "mail/envelope/personal_verdict.h"
#include "node/accounts/account_service.h"
#include "node/cluster/fronts.h"
#include "node/config/settings.h"
#include "node/console/console_service.h"
#include "node/filter/campaigns.h"
#include "node/filter/decoder_settings.h"
#include "node/filter/implicit_labels.h"
#include "node/filter/known_senders.h"
#include "node/filter/recipient_checks.h"
#include "node/filter/sender_decisions.h"
#include "node/filter/withdrawals.h"
#include "queue/held_mail.h"
#include "routing/networks.h"

namespace node {
namespace {

// Checked when the configuration was read.
std::optional<filter::guests::Endpoint> EndpointOf(const std::string& text) {
  auto endpoint = filter::guests::Endpoint::Parse(text);
  return endpoint ? std::optional(*std::move(endpoint)) : std::nullopt;
}

filter::guests::GuestRules GuestRulesOf(const NodeConfig& config) {
  filter::guests::GuestRules rules{.rspamd = EndpointOf(config.filter_rspamd),
                                   .clamd = EndpointOf(config.filter_clamd),
                                   .wait = config.filter_others_wait,
                                   .may_refuse = config.filter_others_refuse,
                                   .may_defer = config.filter_milters_defer,
                                   .thresholds = {.suspect_from = static_cast<double>(config.filter_suspect_at),
                                                  .held_from = static_cast<double>(config.filter_held_at)}};
  for (const std::string& milter : config.filter_milters) {
    if (auto endpoint = EndpointOf(milter)) rules.milters.push_back(*std::move(endpoint));
  }
  return rules;
}

bool TakesEarnedThreshold(const NodeConfig& config) {
  return config.filter_earn_threshold &&
         static_cast<double>(config.filter_suspect_at) == filter::learn::EarnedThreshold::kUsual;
}

FilterKnowledge KnowledgeOf(const Node::Parts* parts) {
  return {.classifier = parts->classifier,
          .own_rules = parts->filter_rules,
          .domain_lists = parts->domain_lists,
          .dns_lists = parts->dns_list_monitor->lists(),
          .is_managed_domain = parts->accounts->domains().Test(),
          .decoders = parts->decoders};
}

ThreadFilters* AddJudges(Node::Parts* parts, async::Executor executor) {
  const filter::Filter::World world{.executor = executor,
                                    .clock = parts->world.clock,
                                    .resolver = parts->outgoing->resolver(),
                                    .metrics = parts->filter_metrics,
                                    .tally = &parts->dmarc_tally,
                                    .senders = parts->known_senders.get(),
                                    .copies = parts->campaigns->copies(),
                                    .recipients = parts->recipient_checks->judge(),
                                    .on_verdict = std::bind_front(&ConsoleService::SeeVerdict, parts->console.get())};
  const auto on_stopped = [parts](const std::string& account) {
    // The node that serves comes to the same end by the same facts.
    if (!IsFront(*parts)) NoteStopped(parts, account);
  };
  return parts->judges.emplace_back(std::make_unique<ThreadFilters>(world, on_stopped)).get();
}

async::Task<base::Result<>> TellFlood(Node::Parts* parts, std::string account, std::uint64_t senders,
                                      filter::FloodLimit limit) {
  const filter::FloodNotice notice{.account = account,
                                   .postmaster = PostmasterOf(parts->config),
                                   .id = base::RandomHex(8),
                                   .now = parts->world.clock->WallNow(),
                                   .senders = senders,
                                   .quiet = filter::FloodRecord::kQuietWindows * limit.window};
  return TellUserAndPostmaster(parts, std::move(account), notice.id, filter::ComposeFloodNotice(notice));
}

void MakeRecipientChecks(Node::Parts* parts) {
  const auto find_named_account = [parts](admin::op::ScopedAddress address) {
    return parts->commands->users()->FindNamedAccount(std::move(address));
  };
  parts->recipient_checks =
      std::make_unique<RecipientChecks>(RecipientChecks::World{.mail = parts->mail.get(),
                                                               .clock = parts->world.clock,
                                                               .metrics = &parts->metrics,
                                                               .senders = parts->known_senders.get(),
                                                               .correspondents = parts->correspondents.get(),
                                                               .collections = parts->collections.get(),
                                                               .colleague_names = parts->accounts->colleague_names(),
                                                               .domains = &parts->accounts->domains(),
                                                               .find_named_account = find_named_account,
                                                               .tell = std::bind_front(TellFlood, parts)});
  parts->services.Add(service::Phase::kSiteWork, parts->recipient_checks.get());
}

async::Task<void> LearnTrappedSpam(filter::Trainer* teacher, std::string message) {
  co_await teacher->Learn(std::move(message), filter::Label::kSpam, std::string(mail::kSpamTrapAccount));
}

void MakeCampaigns(Node::Parts* parts) {
  parts->campaigns = std::make_unique<Campaigns>(Campaigns::World{
      .clock = parts->world.clock,
      .mail = parts->mail.get(),
      .history = parts->history.get(),
      .metrics = &parts->metrics,
      .classifier = &parts->classifier->ForTeacher(),
      .senders = parts->known_senders.get(),
      .is_coordinator = [parts] { return parts->IsCoordinator(); },
      .learn_spam =
          [parts](std::string message) { return LearnTrappedSpam(parts->teacher.get(), std::move(message)); }});
}

}  // namespace

FilterKeys FilterKeysOf(const NodeConfig& config) {
  return {.is_on = config.filter_enabled,
          .suspect_at = config.filter_suspect_at,
          .takes_earned_threshold = TakesEarnedThreshold(config),
          .held_at = config.filter_held_at,
          .dns_wait = config.filter_dns_wait,
          .judges_after_commit = config.filter_after_commit == "always",
          .enforces_dmarc = config.dmarc_enforce,
          .steps_off = config.filter_steps_off,
          .guests = GuestRulesOf(config),
          .decoding = DecoderSettingsOf(config),
          .hostname = config.HostName(),
          .domains = config.domains,
          .relays_in_front = config.filter_relays_in_front};
}

filter::Rules FilterKeys::Rules(FilterKnowledge knowledge) const {
  filter::Rules rules{.is_on = is_on,
                      .suspect_from = static_cast<double>(suspect_at),
                      .held_from = static_cast<double>(held_at),
                      .dns_wait = dns_wait,
                      .server = hostname,
                      .guests = guests,
                      .judges_after_commit = judges_after_commit,
                      .enforces_dmarc = enforces_dmarc,
                      .decoders = std::move(knowledge.decoders),
                      .decoding = decoding,
                      .takes_earned_threshold = takes_earned_threshold};
  if (!relays_in_front.empty()) {
    rules.is_in_front = [relays = routing::Networks::Of(relays_in_front)](const std::string& ip) {
      return relays.Contains(ip);
    };
  }
  rules.steps.push_back(std::make_shared<filter::HeaderStep>(
      filter::HeaderStep::Options{.hostname = hostname,
                                  .domains = {domains.begin(), domains.end()},
                                  .is_managed = std::move(knowledge.is_managed_domain)}));
  rules.steps.push_back(std::make_shared<filter::AttachmentStep>());
  if (knowledge.domain_lists != nullptr) {
    rules.steps.push_back(std::make_shared<filter::SignalsStep>(std::move(knowledge.domain_lists)));
  }
  if (knowledge.own_rules != nullptr) {
    rules.steps.push_back(std::make_shared<filter::RulesStep>(std::move(knowledge.own_rules)));
  }
  rules.steps.push_back(std::make_shared<filter::ReverseDnsStep>());
  rules.steps.push_back(std::make_shared<filter::SpfStep>(hostname));
  rules.steps.push_back(std::make_shared<filter::DkimStep>());
  rules.steps.push_back(std::make_shared<filter::DmarcStep>());
  if (auto lists = ListsOfKind(knowledge.dns_lists, filter::dnsbl::ListKind::kAddresses); !lists.empty()) {
    rules.steps.push_back(std::make_shared<filter::AddressListStep>(std::move(lists)));
  }
  if (auto lists = ListsOfKind(knowledge.dns_lists, filter::dnsbl::ListKind::kDomains); !lists.empty()) {
    rules.steps.push_back(std::make_shared<filter::DnsDomainListStep>(std::move(lists)));
  }
  if (knowledge.classifier != nullptr) {
    rules.steps.push_back(std::make_shared<filter::LearnStep>(std::move(knowledge.classifier)));
  }
  std::erase_if(rules.steps, [this](const auto& step) { return std::ranges::count(steps_off, step->name()) > 0; });
  return rules;
}

bool IsInFront(const NodeConfig& config, const std::string& ip) {
  return routing::Networks::Of(config.filter_relays_in_front).Contains(ip);
}

async::Task<void> LearnFromReleased(Node::Parts* parts, queue::QueueId id, std::string account) {
  const gateway::Queues queues = parts->mail->queues();
  const auto mail = (co_await queues.Show(id)).value_or(std::nullopt);
  // Others were held by an operator, or could not be delivered.
  if (!mail || std::ranges::none_of(mail->recipients, queue::IsHeldByFilter)) co_return;
  const auto bytes = co_await filter::ReadExcerptOfKept(
      [&](std::uint64_t offset, std::uint64_t size) { return queues.ReadBody(id, offset, size); });
  if (!bytes) co_return;
  std::string copy = mail::FieldsForAccount(mail->envelope.fields, mail->envelope.id, account) + *bytes;
  if (!account.empty()) co_await KeepDecisionOfRelease(parts, account, copy);
  co_await parts->teacher->Learn(std::move(copy), filter::Label::kGood, std::move(account));
}

void MakeJudge(Node::Parts* parts) {
  if (parts->world.judge != nullptr) {
    parts->judge = parts->smtp_services.judge = parts->world.judge.get();
    return;
  }
  MakeKnownSenders(parts);
  parts->classifier = std::make_shared<filter::SharedClassifier>(filter::learn::Classifier(base::SecureRandom64()),
                                                                 parts->known_senders->names());
  MakeRecipientChecks(parts);
  MakeCampaigns(parts);
  parts->filter_metrics = filter::AddFilterMetrics(&parts->metrics);
  if (const std::string& program = parts->world.program; !program.empty()) {
    parts->decoders = std::make_shared<filter::decoder::Decoders>(program, parts->world.clock, &parts->metrics);
  }
  ThreadFilters* const judges = AddJudges(parts, parts->executor());
  parts->judge = judges->of_strangers();
  parts->smtp_services.judge = judges->at_the_door();
  const auto on_lesson = [parts](std::string_view mail, bool is_spam, const std::string& account) {
    TellFrontsOfLesson(parts, mail, is_spam, account);
    parts->console->SeeLabel(mail, is_spam, account);
    if (is_spam) parts->known_senders->CountReporter(mail, account);
    parts->campaigns->SeeLabel(mail, is_spam, account);
    parts->known_senders->LearnLabel(mail, is_spam, std::bind_front(IsInFront, std::cref(parts->config)));
  };
  const auto on_implicit = [parts](const filter::ImplicitLesson& lesson) { TellFrontsOfLesson(parts, lesson); };
  const auto read = [parts](store::MailboxId mailbox, std::uint32_t uid, std::uint64_t offset, std::uint64_t size) {
    return parts->mail->ReadMessage(mailbox, uid, offset, size);
  };
  parts->teacher = std::make_unique<filter::Trainer>(
      filter::Trainer::World{.executor = parts->executor(),
                             .store = parts->store.get(),
                             .read = read,
                             .clock = parts->world.clock,
                             .worker = &parts->file_worker,
                             .classifier = parts->classifier.get(),
                             .on_lesson = on_lesson,
                             .on_label = std::bind_front(KeepDecisionOfLabel, parts),
                             .on_implicit = on_implicit,
                             .on_model = std::bind_front(TellFrontsOfModel, parts),
                             .has_followers = std::bind_front(HasFronts, parts),
                             .junk_from = [parts] { return static_cast<double>(parts->config.filter_suspect_at); },
                             .takes_earned_threshold = [parts] { return TakesEarnedThreshold(parts->config); },
                             .metrics = filter::AddTeacherMetrics(&parts->metrics)});
  parts->services.Add(service::Phase::kDelivery, parts->teacher.get());
  // The spam traps give mail to the teacher, so they are added later and stop earlier.
  parts->services.Add(service::Phase::kDelivery, parts->campaigns.get());
  filter::AddModelMetrics(parts->classifier.get(), &parts->metrics);
  MakeImplicitLabels(parts);
}

void MakeWithdrawals(Node::Parts* parts) {
  const auto filter_rules = [parts] {
    return FilterKeysOf(parts->config).Rules({.classifier = parts->classifier, .domain_lists = parts->domain_lists});
  };
  const auto stop_account = [parts](const std::string& account) {
    if (parts->config.filter_enabled && parts->known_senders->StopAccount(account)) NoteStopped(parts, account);
  };
  Withdrawals* const withdrawals =
      parts->campaigns->MakeWithdrawals({.executor = parts->executor(),
                                         .clock = parts->world.clock,
                                         .config = &parts->config,
                                         .site = parts->accounts->site(),
                                         .account_parts = parts->accounts->command_parts(),
                                         .table = parts->commands->table(),
                                         .deleted = parts->store->deleted(),
                                         .scheduling = parts->scheduling.get(),
                                         .teacher = parts->teacher.get(),
                                         .is_coordinator = [parts] { return parts->IsCoordinator(); },
                                         .filter_rules = filter_rules,
                                         .stop_account = stop_account});
  parts->services.Add(service::Phase::kDelivery, withdrawals);
  parts->services.Add(service::Phase::kDelivery, withdrawals->worker());
  parts->services.Add(service::Phase::kDelivery, withdrawals->reports());
}

void MakeJudgesOfSessionThreads(Node::Parts* parts) {
  if (parts->judges.empty()) return;
  const std::vector<async::Executor> executors = parts->session_threads.executors();
  for (std::size_t i = 0; i < executors.size(); ++i) {
    parts->session_threads.SetJudge(i, AddJudges(parts, executors[i])->at_the_door());
  }
}

void SetFilterRules(Node::Parts* parts, const FilterKeys& keys) {
  filter::Rules rules = keys.Rules(KnowledgeOf(parts));
  rules.masking_ip = parts->masked_clients.gateway_ip();
  if (parts->recipient_checks) {
    filter::RecipientJudge* const judge = parts->recipient_checks->judge();
    judge->SetDomainLists(parts->domain_lists);
    parts->known_senders->SetDomains(parts->domain_lists, [judge](std::string_view domain) {
      const auto settings = judge->settings();
      return settings->is_served && settings->is_served(domain);
    });
  }
  for (const std::unique_ptr<ThreadFilters>& judges : parts->judges) {
    async::PostTo(judges->executor(), [judges = judges.get(), rules] { judges->SetRules(rules); });
  }
}

async::Task<void> StopJudgesOfSessionThreads(Node::Parts* parts) {
  for (std::size_t i = 1; i < parts->judges.size(); ++i) {
    ThreadFilters* const judges = parts->judges[i].get();
    co_await async::RunOn(judges->executor(), [judges] { return judges->Stop(); });
  }
}

}  // namespace node
