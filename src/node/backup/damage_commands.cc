#include "node/backup/damage_commands.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>

#include "admin/operations/node_backup.h"
#include "base/text.h"
#include "node/backup/backup_service.h"
#include "node/cluster/cluster.h"
#include "node/node_parts.h"
#include "node/storage/backup_commands.h"
#include "replog/mail_repair.h"

namespace node {
namespace {

namespace json = boost::json;
namespace op = admin::op;
using admin::Answer;
using base::Errc;
using base::Error;

constexpr std::uint64_t kRepairedMailBytesMax = 1u << 30;

Answer RecordBackupDamage(Node::Parts* parts, op::VolumeBackupDamage request) {
  CO_RETURN_IF_ERROR(CheckMayBackUp(request.caller()));
  BackupDamage damage{.target = HashOfTarget(request.target),
                      .text = request.text,
                      .is_loss = request.is_loss,
                      .whole_packs = request.whole_packs};
  CO_RETURN_IF_ERROR(co_await parts->backups->ReportDamage(std::move(damage), request.encrypted));
  co_return json::object();
}

Answer TellWholePacks(Node::Parts* parts) {
  co_return json::object{{"whole_packs", parts->backups->Rules().record.damage.whole_packs}};
}

json::array NodesBesides(const cluster::member::Member* member) {
  json::array nodes;
  if (member == nullptr) return nodes;
  for (const auto& [id, row] : member->map().map().nodes) {
    if (id != member->self() && row.state != cluster::map::Node::State::kRemoved) nodes.emplace_back(id.value());
  }
  return nodes;
}

Answer ListDamagedMail(Node::Parts* parts, op::VolumeDamagedMail request) {
  ASSIGN_OR_CO_RETURN(const replog::DamagedMailPage page,
                      co_await replog::FindDamagedMail(parts->log.get(), request.from));
  json::array records;
  for (const std::vector<replog::MailName>& names : page.records) {
    json::array mails;
    for (const replog::MailName& name : names)
      mails.push_back(json::object{{"partition", name.partition.value()}, {"mail", std::to_string(name.body.value())}});
    records.push_back(json::object{{"mails", std::move(mails)}});
  }
  co_return json::object{{"records", std::move(records)},
                         {"next", page.next},
                         {"lost_records", parts->volume->Scrub().lost_records},
                         {"other_nodes", NodesBesides(parts->cluster->member())}};
}

Answer RepairMailFromCopy(Node::Parts* parts, op::VolumeRepairMail request) {
  const std::optional<std::uint64_t> body = base::ParseNumber<std::uint64_t>(request.mail);
  if (!body || request.body_bytes > kRepairedMailBytesMax) co_return Error(Errc::kInvalid, "there is no such mail");
  ASSIGN_OR_CO_RETURN(std::string copy, co_await admin::ReadFromBody(request.given().body(), request.body_bytes));
  const replog::MailName name{replog::PartitionId(static_cast<std::uint32_t>(request.partition)),
                              replog::BodyId(*body)};
  ASSIGN_OR_CO_RETURN(const bool is_repaired, co_await replog::RepairMail(parts->log.get(), name, std::move(copy)));
  co_return json::object{{"repaired", is_repaired}};
}

Answer RunRepairJob(Node::Parts* parts, op::VolumeRunRepair /*request*/) {
  BackupJobs* const jobs = parts->backups->jobs();
  ASSIGN_OR_CO_RETURN(const BackupJobs::Job job, jobs->Make(BackupJob::Kind::kRepair, parts->backups->self(), "node"));
  jobs->Launch(job, {});
  co_await jobs->AwaitEnd(job);
  if (job->result != WorkResult::kOk) co_return Error(Errc::kIo, job->Problem());
  co_return json::object();
}

}  // namespace

void AddDamageCommands(Node::Parts* parts) {
  admin::CommandTable* const table = parts->commands->table();
  table->Add<op::VolumeBackupDamage>(RecordBackupDamage, parts);
  table->Add<op::VolumeWholePacks>(TellWholePacks, parts);
  AddBackupStep(ListDamagedMail, parts);
  AddBackupStep(RepairMailFromCopy, parts);
  AddBackupStep(RunRepairJob, parts);
}

}  // namespace node
