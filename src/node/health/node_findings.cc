#include "node/health/node_findings.h"

#include <cstdint>
#include <utility>

#include <fmt/format.h>

#include "deliver/local/local_courier.h"
#include "filter/decoder/decoders.h"
#include "node/config/settings.h"
#include "node/filter/decoder_settings.h"
#include "node/filter/dnsbl.h"
#include "node/health/hold_watch.h"
#include "node/node_parts.h"
#include "node/storage/new_volume.h"

namespace node {
namespace {

using service::AddFinding;
using service::AddFindings;
using service::FindingCode;

}  // namespace

service::Findings FindingsOfVolume(const mffs::Volume& volume) {
  service::Findings findings;
  if (volume.Status().read_only) {
    AddFinding(FindingCode::kVolumeReadOnly,
               "the volume is read-only and stores no new mail; check the disk, then restart the node", &findings);
  }
  if (!volume.recovery().corruptions.empty()) {
    AddFinding(FindingCode::kVolumeDamaged,
               "some mail on the volume is damaged; stop the node, and run `posthorn mffs check`", &findings);
  }
  if (volume.Scrub().lost_records > 0) {
    AddFinding(FindingCode::kMailDamaged,
               "the scrub has found damaged mail; `posthorn backup repair` restores it, and "
               "`posthorn mffs scrub --status` names it",
               &findings);
  }
  return findings;
}

service::Findings FindingsOfIndexes(const store::MailStore& store, const replog::ChunkStatus& chunks) {
  service::Findings findings;
  if (const auto failure = store.index_failure())
    AddFinding(FindingCode::kIndexFailed, "mailboxes cannot be served: " + failure->message(), &findings);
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
  return findings;
}

service::Findings FindingsOfDelivery(const Node::Parts& parts) {
  service::Findings findings = FindingsOfHolds(*parts.queue);
  if (parts.courier == nullptr) return findings;
  for (const deliver::AccountsAtLimit::Waiting& waiting : parts.courier->accounts_at_limit().List()) {
    findings.push_back({.code = FindingCode::kAccountAtLimit,
                        .subject = waiting.account,
                        .detail = fmt::format("mail for {} is deferred: {}; after a fix, run `posthorn queue flush`",
                                              waiting.account, waiting.why)});
  }
  return findings;
}

service::Findings FindingsOfFilter(const Node::Parts& parts) {
  service::Findings findings;
  AddFinding(FindingCode::kDnsListsMissing, NoteOnMissingDnsLists(parts), &findings);
  AddFinding(FindingCode::kClientsMasked, parts.masked_clients.Note(), &findings);
  if (parts.decoders != nullptr && parts.config.filter_enabled)
    AddFindings(FindingCode::kDecoderFailing, parts.decoders->Warnings(DecoderSettingsOf(parts.config)), &findings);
  return findings;
}

service::Findings FindingsOfAdmission(const Node::Parts& parts) {
  service::Findings findings;
  // A closed gate has a finding of its own.
  if (!parts.join_gate->WasClosed() && ClusterLacksAccounts(parts))
    AddFinding(FindingCode::kAccountsMissing, std::string(kWhyClusterDefers), &findings);
  return findings;
}

}  // namespace node
