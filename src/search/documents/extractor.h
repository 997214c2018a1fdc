// Extractor: a thread with a confined decoder, which turns documents into folded text.
#pragma once

#include <functional>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/worker_pool.h"
#include "filter/decoder/documents/document_decoder.h"
#include "search/documents/document_table.h"
#include "search/message_text.h"
#include "store/mail_store.h"

namespace search {

// As filter::decoder::DocumentDecoder::Extract().
using DecodeDocument = std::function<filter::decoder::DocumentText(std::string_view file, const std::stop_token& stop)>;
using MakeDecoder = std::function<DecodeDocument(const std::string& poppler_folder)>;

struct Extraction {
  ExtractedText extracted;  // It is kWaiting if another attempt may succeed.
  std::string problem{};    // Why the decoder is unavailable.
  bool is_costly = false;   // The file has exceeded a limit of the decoder, which may take its whole time.
};

// Thread: the store's shard. Calls wait for each other. Memory: a message and its documents.
class Extractor {
 public:
  Extractor(MakeDecoder make_decoder, std::stop_token stop)
      : make_decoder_(std::move(make_decoder)), stop_(std::move(stop)) {}

  // Reads the document from its message first. `store` outlives the task.
  async::Task<Extraction> Extract(store::MailStore* store, WaitingDocument document, std::string poppler_folder);
  // The same in two steps, for a message that is in memory.
  async::Task<std::vector<AttachedDocument>> ListDocuments(std::string message);
  async::Task<Extraction> Extract(AttachedDocument file, std::string poppler_folder);
  // Runs OpaqueFilesOf() on this thread.
  async::Task<base::Result<std::vector<std::string>>> ListOpaqueFiles(std::string message);

 private:
  Extraction Decode(const AttachedDocument& file, const std::string& poppler_folder);

  MakeDecoder make_decoder_;
  std::stop_token stop_;
  DecodeDocument decode_;  // These two belong to the thread.
  std::string poppler_folder_;
  async::WorkerPool thread_{{.name = "search-extract"}};
};

}  // namespace search
