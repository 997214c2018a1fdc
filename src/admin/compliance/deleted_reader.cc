#include "admin/compliance/deleted_reader.h"

#include <string>
#include <utility>

#include "accounts/site.h"
#include "admin/control/json_values.h"
#include "admin/operations/compliance.h"
#include "base/base64.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

Task<Result<std::string>> ReadFromOwnReplica(const DeletedReader* reader, store::AccountId account,
                                             std::uint32_t number, std::uint64_t offset) {
  const replog::PartitionId partition = store::PartitionOf(account);
  if (!reader->mail->IsMailboxPartition(partition) || !reader->mail->HasReplica(partition))
    co_return Error(Errc::kNotFound, "this node has no replica of the account");
  co_return co_await reader->replica->ReadMessage(account, number, offset, DeletedReader::kPieceBytes);
}

Answer ReadForOtherNode(const DeletedReader* reader, op::NodeReadDeleted request) {
  ASSIGN_OR_CO_RETURN(const std::string bytes,
                      co_await ReadFromOwnReplica(reader, accounts::AccountOfKey(request.account),
                                                  static_cast<std::uint32_t>(request.number), request.offset));
  co_return json::object{{"base64", base::EncodeBase64(bytes)}};
}

}  // namespace

void DeletedReader::AddTo(CommandTable* table) const {
  table->Add<op::NodeReadDeleted>(ReadForOtherNode, this);
}

Task<Result<store::DeletedItem>> DeletedReader::Find(store::AccountId account, std::uint32_t number) const {
  ASSIGN_OR_CO_RETURN(store::DeletedPage page, co_await mail->ListDeleted(account, {.below = number + 1, .limit = 1}));
  if (page.items.empty() || page.items.front().number != number)
    co_return Error(Errc::kNotFound, "the deleted message is gone");
  co_return std::move(page.items.front());
}

// A deleted message never changes, so any replica that has it will do.
Task<Result<std::string>> DeletedReader::Read(store::AccountId account, std::uint32_t number,
                                              std::uint64_t offset) const {
  Result<std::string> own = co_await ReadFromOwnReplica(this, account, number, offset);
  if (own) co_return own;
  json::object arguments{{"account", accounts::KeyOf(account)}, {"number", number}, {"offset", offset}};
  const auto answers = co_await every_node->Run("node.read_deleted", std::move(arguments));
  if (!answers.empty()) co_return base::DecodeBase64(StringIn(answers.front(), "base64"));
  if (!accounts::IsNotFound(own)) co_return own;
  // A replica may only be behind. The leader knows whether the message is gone.
  CO_RETURN_IF_ERROR(co_await Find(account, number));
  co_return Error(Errc::kBusy, "no node that has a deleted message answers; see `posthorn cluster status`");
}

}  // namespace admin
