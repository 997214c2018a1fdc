#include "node/storage/search_index.h"

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <boost/json/object.hpp>

#include "admin/control/json_values.h"
#include "admin/operations/node.h"
#include "node/node_parts.h"

namespace node {
namespace {

std::string_view SearchStateOf(const search::IndexStatus& status) {
  if (status.failure.has_value()) return "failing";
  if (status.mode == search::IndexMode::kOff) return "off";
  if (status.mode == search::IndexMode::kPaused) return "paused";
  if (status.waiting_messages > 0) return "indexing";
  return status.is_current ? "current" : "checking";
}

async::Task<base::Result<boost::json::object>> ShowSearchIndex(Node::Parts* parts) {
  const search::IndexStatus status = parts->search_index->Status();
  boost::json::object answer;
  answer["state"] = SearchStateOf(status);
  if (status.failure.has_value()) answer["error"] = admin::JsonText(status.failure->message());
  answer["folder"] = admin::JsonText(parts->config.SearchFolder());
  answer["mailboxes"] = status.mailboxes;
  answer["messages"] = status.messages;
  answer["waiting_messages"] = status.waiting_messages;
  answer["size_bytes"] = status.size_bytes;
  answer["mailbox_size_min"] = parts->config.search_mailbox_size_min;
  if (auto attachments = AttachmentSearchJson(parts)) answer["attachment_search"] = *std::move(attachments);
  co_return answer;
}

async::Task<base::Result<boost::json::object>> RebuildSearchIndex(Node::Parts* parts) {
  if (parts->config.search_index != "on") {
    co_return base::Error(base::Errc::kUnsupported, "search.index is \"" + parts->config.search_index +
                                                        "\": set it to \"on\" and run `posthorn reload` first");
  }
  parts->search_index->Rebuild();
  co_return boost::json::object();
}

void AddSearchMetrics(base::MetricsRegistry* metrics, const search::Indexer* index) {
  using Status = search::IndexStatus;
  const auto read = [index](std::uint64_t Status::* member) {
    return [index, member] { return static_cast<double>(index->Status().*member); };
  };
  metrics->AddCallback("posthorn_search_index_bytes", "Size of the search index on disk.", read(&Status::size_bytes));
  metrics->AddCallback("posthorn_search_index_mailboxes", "Mailboxes that have a search index.",
                       read(&Status::mailboxes));
  metrics->AddCallback("posthorn_search_index_waiting_messages", "Messages that are due to be indexed.",
                       read(&Status::waiting_messages));
  metrics->AddCallback("posthorn_search_index_failing", "1 while indexing fails, for example on a full disk.",
                       [index] { return index->Status().failure.has_value() ? 1.0 : 0.0; });
  metrics->AddCounterCallback("posthorn_search_indexed_messages", "Messages that were added to the search index.",
                              read(&Status::indexed_messages));
  metrics->AddCounterCallback("posthorn_search_index_lookups", "Searches that used the search index.",
                              read(&Status::searches));
}

void AddAttachmentMetrics(base::MetricsRegistry* metrics, const search::DocumentIndex* index) {
  const auto add = [metrics, index](const char* name, const char* help, auto read) {
    metrics->AddCallback(name, help, [index, read] { return static_cast<double>(read(index->Status())); });
  };
  using Status = search::DocumentStatus;
  add("posthorn_search_attachment_bytes", "Size of the text of attachments and of its index on disk.",
      [](const Status& status) { return status.size_bytes; });
  add("posthorn_search_attachment_documents", "Distinct attached documents that have been read.",
      [](const Status& status) { return status.documents.complete + status.documents.incomplete; });
  add("posthorn_search_attachment_incomplete_documents", "Those of them that gave no text, or only a part of it.",
      [](const Status& status) { return status.documents.incomplete; });
  add("posthorn_search_attachment_waiting_documents", "Attached documents whose text is still to be extracted.",
      [](const Status& status) { return status.documents.waiting; });
  add("posthorn_search_attachment_waiting_mailboxes",
      "Mailboxes whose older mail is still to be scanned for documents.",
      [](const Status& status) { return status.waiting_mailboxes; });
  add("posthorn_search_attachment_failing", "1 while documents are not being read, for example on a full disk.",
      [](const Status& status) { return status.failure.has_value() ? 1 : 0; });
}

search::DecodeDocument MakeDocumentDecoder(const std::string& program, const std::string& poppler_folder) {
  return std::bind_front(&filter::decoder::DocumentDecoder::Extract,
                         std::make_shared<filter::decoder::DocumentDecoder>(program, poppler_folder));
}

}  // namespace

search::IndexSettings SearchSettingsOf(const NodeConfig& config) {
  search::IndexSettings settings{.mailbox_bytes_min = config.search_mailbox_size_min};
  if (config.search_index == "paused") settings.mode = search::IndexMode::kPaused;
  if (config.search_index == "off") settings.mode = search::IndexMode::kOff;
  return settings;
}

search::DocumentSettings AttachmentSettingsOf(const NodeConfig& config) {
  return {.is_on = config.search_attachments, .poppler_folder = config.filter_poppler_folder};
}

std::optional<boost::json::object> AttachmentSearchJson(Node::Parts* parts) {
  const search::DocumentIndex* const index = parts->search_index->documents();
  if (!index->is_on()) return std::nullopt;
  const search::DocumentStatus status = index->Status();
  boost::json::object answer;
  answer["state"] = status.is_current ? "current" : "reading";
  if (status.failure.has_value()) {
    answer["state"] = "failing";
    answer["error"] = admin::JsonText(*status.failure);
  }
  answer["documents"] = status.documents.complete + status.documents.incomplete;
  answer["waiting_documents"] = status.documents.waiting;
  answer["incomplete_documents"] = status.documents.incomplete;
  answer["waiting_mailboxes"] = status.waiting_mailboxes;
  answer["size_bytes"] = status.size_bytes;
  return answer;
}

void MakeSearchIndex(Node::Parts* parts) {
  parts->search_index = std::make_unique<search::Indexer>(
      parts->executor(), parts->store.get(),
      search::IndexerOptions{
          .folder = parts->config.SearchFolder(),
          .settings = SearchSettingsOf(parts->config),
          .documents = {.settings = AttachmentSettingsOf(parts->config),
                        .make_decoder = std::bind_front(MakeDocumentDecoder, parts->world.program)}});
  AddSearchMetrics(&parts->metrics, parts->search_index.get());
  AddAttachmentMetrics(&parts->metrics, parts->search_index->documents());
  parts->services.Add(service::Phase::kDelivery, parts->search_index.get());
}

void AddSearchCommands(Node::Parts* parts) {
  admin::CommandTable* const table = parts->commands->table();
  table->Add<admin::op::SearchStatus>(ShowSearchIndex, parts);
  table->Add<admin::op::SearchRebuild>(RebuildSearchIndex, parts);
}

}  // namespace node
