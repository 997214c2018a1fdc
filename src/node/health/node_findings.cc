#include "node/health/node_findings.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "deliver/local/local_courier.h"
#include "filter/decoder/decoders.h"
#include "lists/post_watch.h"
#include "node/clock_watch.h"
#include "node/config/settings.h"
#include "node/dns/dns_records.h"
#include "node/filter/decoder_settings.h"
#include "node/filter/dnsbl.h"
#include "node/health/hold_watch.h"
#include "node/node_parts.h"
#include "node/outgoing/next_hop_status.h"
#include "node/storage/new_volume.h"
#include "node/storage/retention.h"
#include "node/storage/search_index.h"
#include "node/storage/space_meter.h"
#include "node/storage/volume_growth.h"
#include "node/tls/acme_service.h"
#include "replog/chunks/chunk_store.h"
#include "search/indexer.h"

namespace node {
namespace {

using admin::AddFinding;
using admin::AddFindings;
using admin::FindingCode;

// An operator can still review a smaller quarantine.
constexpr std::uint64_t kLargeQuarantineRecipients = 1000;
// Expiry waits for a digest, and for a day after it.
constexpr std::chrono::days kQuarantineExpiryGrace{7};

FindingCode CodeOfClosedGate(JoinGate::Reason reason) {
  if (reason == JoinGate::Reason::kNotInCluster) return FindingCode::kAwaitsJoin;
  return reason == JoinGate::Reason::kNoAccount ? FindingCode::kDataMissing : FindingCode::kDataUnconfirmed;
}

}  // namespace

admin::Findings FindingsOfVolume(const Node::Parts& parts) {
  admin::Findings findings;
  AddFinding(FindingCode::kVolumeFull, WhyMailIsDeferredForSpace(parts), &findings);
  AddFinding(FindingCode::kVolumeCannotGrow, parts.volume_growth->trouble(), &findings);
  AddFinding(FindingCode::kVolumeFillsUp, parts.space_meter->Warning(), &findings);
  if (const retention::DeletedExpiry* const deleted = parts.retention->deleted(); deleted->AreHoldsInTheWay()) {
    AddFinding(FindingCode::kHoldsTakeSpace,
               fmt::format("the volume is short of space, and legal holds keep {} MiB of deleted mail; deleting held "
                           "mail frees nothing, so {}",
                           (deleted->held().bytes + (1u << 20) - 1) >> 20, parts.volume_growth->HowToEnlarge()),
               &findings);
  }
  AddFindings(FindingCode::kDeletedMailExcessive, parts.retention->deleted_limit().Warnings(), &findings);
  if (parts.volume->Status().read_only) {
    AddFinding(FindingCode::kVolumeReadOnly,
               "the volume is read-only and stores no new mail; check the disk, then restart the node", &findings);
  }
  if (!parts.volume->recovery().corruptions.empty()) {
    AddFinding(FindingCode::kVolumeDamaged,
               "some mail on the volume is damaged; stop the node, and run `posthorn mffs check`", &findings);
  }
  if (parts.volume->Scrub().lost_records > 0) {
    AddFinding(FindingCode::kMailDamaged,
               "the scrub has found damaged mail; `posthorn backup repair` restores it, and "
               "`posthorn mffs scrub --status` names it",
               &findings);
  }
  return findings;
}

admin::Findings FindingsOfIndexes(const Node::Parts& parts) {
  admin::Findings findings;
  if (const auto failure = parts.store->index_failure())
    AddFinding(FindingCode::kIndexFailed, "mailboxes cannot be served: " + failure->message(), &findings);
  const replog::ChunkStatus chunks = parts.log->chunks().Status();
  if (!chunks.index_error.empty()) {
    AddFinding(FindingCode::kChunkIndexFailed,
               fmt::format("new mail is stored unpacked, and removed attachments keep their space "
                           "({}); make room in data_folder, or restart the node if the index is corrupt",
                           chunks.index_error),
               &findings);
  }
  if (chunks.unidentified_records > 0 && chunks.chunks > 0) {
    AddFinding(FindingCode::kChunksNotFreed,
               "corrupt records may refer to any shared attachment, so none is freed and `user erase` "
               "cannot finish; stop the node, and run `posthorn mffs repair`",
               &findings);
  }
  if (const auto failure = parts.search_index->Status().failure) {
    AddFinding(FindingCode::kSearchIndexFailing,
               "mail is not being indexed, so searches get slower: " + failure->message(), &findings);
  }
  if (const auto failure = parts.search_index->documents()->Status().failure) {
    AddFinding(FindingCode::kAttachmentSearchFailing, "searches miss attachments that are not being read: " + *failure,
               &findings);
  }
  return findings;
}

admin::Findings FindingsOfDelivery(const Node::Parts& parts) {
  admin::Findings findings = FindingsOfHolds(*parts.queue);
  std::ranges::move(NextHopFindings(parts), std::back_inserter(findings));
  AddFinding(FindingCode::kPostsWaiting, parts.waiting_posts->Warning(), &findings);
  if (parts.outgoing != nullptr && !parts.outgoing->why_no_dane().empty() && SmarthostOf(parts.config).empty())
    AddFinding(FindingCode::kDaneIneffective, parts.outgoing->why_no_dane(), &findings);
  if (parts.courier == nullptr) return findings;
  for (const deliver::AccountsAtLimit::Waiting& waiting : parts.courier->accounts_at_limit().List()) {
    findings.push_back({.code = FindingCode::kAccountAtLimit,
                        .subject = waiting.account,
                        .detail = fmt::format("mail for {} is deferred: {}; after a fix, run `posthorn queue flush`",
                                              waiting.account, waiting.why)});
  }
  return findings;
}

admin::Findings FindingsOfFilter(const Node::Parts& parts) {
  admin::Findings findings = DnsListFindings(parts);
  AddFinding(FindingCode::kDnsListsMissing, NoteOnMissingDnsLists(parts), &findings);
  AddFinding(FindingCode::kQuarantineGrowing, WhyQuarantineGrows(parts), &findings);
  AddFinding(FindingCode::kClientsMasked, parts.masked_clients.Note(), &findings);
  if (parts.decoders != nullptr && parts.config.filter_enabled)
    AddFindings(FindingCode::kDecoderFailing, parts.decoders->Warnings(DecoderSettingsOf(parts.config)), &findings);
  return findings;
}

admin::Findings FindingsOfAdmission(const Node::Parts& parts) {
  admin::Findings findings;
  if (parts.join_gate->WasClosed()) {
    AddFinding(CodeOfClosedGate(parts.join_gate->reason()), parts.join_gate->why(), &findings);
  } else if (ClusterLacksAccounts(parts)) {
    AddFinding(FindingCode::kAccountsMissing, std::string(kWhyClusterDefers), &findings);
  }
  AddFinding(FindingCode::kOverload, parts.load_watch->Warning(), &findings);
  return findings;
}

admin::Findings FindingsOfSystem(const Node::Parts& parts) {
  admin::Findings findings;
  AddFinding(FindingCode::kClockJumped, parts.clock_watch->Warning(), &findings);
  AddFindings(FindingCode::kCertificateRenewalFailing, parts.acme->Warnings(), &findings);
  return findings;
}

std::optional<std::string> WhyMailIsDeferredForSpace(const Node::Parts& parts) {
  const std::string remedy = "; " + parts.space_meter->HowToMakeRoom();
  const mffs::SpaceLevel level = parts.volume->Status().space_level;
  if (level == mffs::SpaceLevel::kNewRefused) return "the volume is full, and new mail is deferred" + remedy;
  const base::Result<> admitted = parts.log->Admit(mffs::Stream::kTransit, 0);
  if (!admitted && admitted.error().code() == base::Errc::kNoSpace) {
    return "new mail is deferred, because " + admitted.error().message() + remedy;
  }
  if (level == mffs::SpaceLevel::kAllWelcome) return std::nullopt;
  return "the volume is nearly full, and bulk mail and suspected spam are deferred" + remedy;
}

// Judged by the queue's state and not by samples of its size, which a restart would forget.
std::optional<std::string> WhyQuarantineGrows(const Node::Parts& parts) {
  const std::uint64_t held = parts.queue->CountHeld(queue::Hold::kFilter);
  if (held < kLargeQuarantineRecipients) return std::nullopt;
  const std::chrono::days keep(parts.config.filter_held_days);
  const bool expires = keep.count() > 0;
  const std::optional<queue::QueuedMail> oldest = parts.queue->OldestHeld(queue::Hold::kFilter);
  if (expires && oldest && parts.world.clock->WallNow() - oldest->queued_at <= keep + kQuarantineExpiryGrace)
    return std::nullopt;
  return fmt::format(
      "the quarantine keeps growing: mail is held for {} recipients, and {} review it with `posthorn queue list --hold quarantine`",
      held, expires ? "some of it does not expire;" : "none of it expires; set filter.held_days, or");
}

}  // namespace node
