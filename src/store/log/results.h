// What an apply decided, as text on its way from the worker to the proposer (replog::Committed::applied). In memory
// only.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "store/index/rows.h"
#include "store/mail_store.h"

namespace store {

std::string EncodeAccountResult(std::uint32_t account);
base::Result<std::uint32_t> DecodeAccountResult(std::string_view text);

// Of RaiseIds: the first mailbox that is still to come; 0: none.
std::string EncodeNextMailbox(std::uint32_t mailbox);
base::Result<std::uint32_t> DecodeNextMailbox(std::string_view text);

std::string EncodeRevision(std::uint64_t revision);
base::Result<std::uint64_t> DecodeRevision(std::string_view text);

// Positions of the targets that were refused; empty text: none.
std::string EncodeRefused(const std::vector<std::uint32_t>& targets);
base::Result<std::vector<std::uint32_t>> DecodeRefused(std::string_view text);

std::string EncodeAppended(const Appended& appended);
base::Result<Appended> DecodeAppended(std::string_view text);

std::string EncodeImported(const Imported& imported);
base::Result<Imported> DecodeImported(std::string_view text);

std::string EncodeFlagsImported(const FlagsImported& imported);
base::Result<FlagsImported> DecodeFlagsImported(std::string_view text);

std::string EncodeCopied(const Copied& copied);
base::Result<Copied> DecodeCopied(std::string_view text);

std::string EncodeUidsResult(const std::vector<std::uint32_t>& uids);
base::Result<std::vector<std::uint32_t>> DecodeUidsResult(std::string_view text);

// UIDs, MODSEQs (now and before) and flags of messages, with the keywords of their mailbox once.
class FlagsResultWriter {
 public:
  // `modseq_least`: all messages count as changed then (fresh_ids.h).
  FlagsResultWriter(const std::vector<std::string>& keywords, std::uint64_t modseq_least)
      : modseq_least_(modseq_least) {
    EncodeKeywords(keywords, text_);
  }
  void Add(std::uint32_t uid, std::uint64_t modseq_before, const MessageRow& row);
  std::string Take();

 private:
  std::uint64_t modseq_least_;
  std::string text_;
  std::string messages_;
};
base::Result<std::vector<Message>> DecodeFlagsResult(std::string_view text);

// `flags` is a FlagsResultWriter's; the UIDs are those that were left as they are.
std::string EncodeFlagsStored(std::string_view flags, const std::vector<std::uint32_t>& modified);
base::Result<FlagsStored> DecodeFlagsStored(std::string_view text);

}  // namespace store
