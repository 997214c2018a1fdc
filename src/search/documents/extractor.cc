#include "search/documents/extractor.h"

#include <optional>

#include "base/log.h"
#include "mail/text/search_text.h"
#include "search/mailbox_tail.h"

namespace search {

async::Task<Extraction> Extractor::Extract(store::MailStore* store, WaitingDocument document,
                                           std::string poppler_folder) {
  Extraction extraction{.extracted = {.digest = document.digest}};
  const auto list = [&] { return store->ListStates(document.mailbox, document.uid, document.uid, 1); };
  auto states = co_await list();
  if (!states.has_value() || states->empty()) co_return extraction;
  auto message = co_await ReadWholeMessage(store, document.mailbox, document.uid, states->front().size_bytes);
  if (!message.has_value()) co_return extraction;
  // If the message has just been moved, the next attempt finds the document in its new place.
  if (!message->has_value()) states = co_await list();
  if (!states.has_value() || states->empty()) co_return extraction;
  base::Ignore(co_await thread_.Run([&] {
    AttachedDocument wanted{.digest = document.digest, .bytes = {}};
    for (AttachedDocument& file : DocumentsOf(*message)) {
      if (file.digest == document.digest) wanted = std::move(file);
    }
    message->reset();
    extraction = Decode(wanted, poppler_folder);
  }));
  co_return extraction;
}

async::Task<std::vector<AttachedDocument>> Extractor::ListDocuments(std::string message) {
  co_return (co_await thread_.Run([&] { return DocumentsOf(message); })).value_or(DocumentsOf(std::nullopt));
}

async::Task<Extraction> Extractor::Extract(AttachedDocument file, std::string poppler_folder) {
  co_return (co_await thread_.Run([&] { return Decode(file, poppler_folder); })).value_or(Extraction());
}

async::Task<base::Result<std::vector<std::string>>> Extractor::ListOpaqueFiles(std::string message) {
  co_return co_await thread_.Run([&] { return OpaqueFilesOf(message); });
}

Extraction Extractor::Decode(const AttachedDocument& file, const std::string& poppler_folder) {
  using filter::decoder::TextOutcome;
  if (file.bytes.empty()) return {.extracted = {.digest = file.digest, .state = DocumentState::kIncomplete}};
  if (std::exchange(poppler_folder_, poppler_folder) != poppler_folder || !decode_)
    decode_ = make_decoder_(poppler_folder);
  filter::decoder::DocumentText text = decode_(file.bytes, stop_);
  if (text.outcome == TextOutcome::kUnavailable)
    return {.extracted = {.digest = file.digest}, .problem = std::move(text.problem)};
  const auto state = text.outcome == TextOutcome::kExtracted ? DocumentState::kComplete : DocumentState::kIncomplete;
  if (state == DocumentState::kIncomplete) {
    base::LogInfo("attachment_text_incomplete",
                  {{"outcome", filter::decoder::NameOf(text.outcome)}, {"bytes", file.bytes.size()}});
  }
  return {.extracted = {.digest = file.digest, .state = state, .text = mail::FoldForSearch(text.text)},
          .is_costly = text.outcome == TextOutcome::kTooLarge};
}

}  // namespace search
