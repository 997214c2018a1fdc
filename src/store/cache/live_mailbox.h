// LiveMailbox: what the clients of an open mailbox ask for all the time, in memory.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "store/cache/kept_texts.h"
#include "store/cache/mailbox_names.h"
#include "store/cache/mailbox_news.h"
#include "store/cache/uid_blocks.h"
#include "store/index/queries.h"
#include "store/mail_store.h"

namespace store {

// A message as its row has it, but for what only its reading needs.
struct LiveMessage {
  std::uint32_t uid = 0;
  std::uint8_t system = 0;     // Flags::system.
  std::uint16_t keywords = 0;  // Which set of keywords it has (LiveMailbox); 0: none.
  std::uint64_t modseq = 0;
  std::int64_t date_us = 0;
  std::uint64_t size_bytes = 0;
};
constexpr std::uint32_t UidOf(const LiveMessage& message) {
  return message.uid;
}

// Read from the index once, and kept up by what is applied from then on: its answers are those that the index gives.
// All of them are quick however many messages there are; a list of messages takes as long as the list.
//
// Thread: one at a time: the reader that fills it, then the shard. Others ask what Share() gives. Pure but for
// QueryLiveMailbox. Memory: 40 bytes a message, and the header fields and places of those that were read.
class LiveMailbox {
 public:
  // As it was when the partition had applied `index`; Add() brings its messages, by UID.
  LiveMailbox(MailboxId id, MailboxRow row, std::uint64_t index, std::vector<std::string> keywords);
  // False: it has more sets of keywords than can be told apart here; the index goes on answering for it.
  bool Add(std::uint32_t uid, const MessageRow& row);

  // ---- Changes, in the order of the log. Those that were applied before it was read do nothing. ----
  void Take(const MailboxNews::Keywords& news);
  void Take(const MailboxNews::Row& news);
  // False: as with Add. It is of no use any more.
  bool Take(const MailboxNews::Message& news);

  // ---- Questions ----
  const MailboxRow& row() const { return row_; }
  Mailbox Describe(const NamedMailbox& named) const;
  UidList ShareUids() { return uids_.Share(); }
  const UidList& uids() const { return uids_; }
  const UidList& unseen() const { return unseen_; }
  std::optional<std::uint32_t> first_unseen() const {
    return unseen_.empty() ? std::nullopt : std::optional(unseen_.front());
  }
  const UidList& deleted() const { return deleted_; }
  Usage deleted_usage() const { return {.bytes = deleted_bytes_, .mails = deleted_.size()}; }
  // How many have this UID or a greater one.
  std::uint32_t CountFrom(std::uint32_t uid) const {
    return static_cast<std::uint32_t>(uids_.size() - uids_.CountBefore(uid));
  }
  // As MailStore::ListStates.
  std::vector<MessageState> List(std::uint32_t first, std::uint32_t last, std::uint32_t limit) const;
  // Nothing: it is too long ago, ask the index.
  std::optional<Changes> ChangesSince(std::uint64_t modseq) const;

  // Another one, which stays as this is now: any number of threads may ask it at once. The two have their messages in
  // common until one of them changes here, so it costs a pointer for a thousand. It knows of no changes. Null: there is
  // too much that would have to be copied.
  std::shared_ptr<const LiveMailbox> Share();

  // ---- Header fields that clients list mailboxes by (mail/header/list_fields.h): of messages that were read once ----
  const KeptTexts& list_fields() const { return list_fields_; }
  // A message never changes, so they stay true.
  void KeepListFields(std::uint32_t uid, std::string_view fields);
  // ---- Where messages lie (mail_place.h): of those that were read with many others ----
  const KeptTexts& places() const { return places_; }
  void KeepPlace(std::uint32_t uid, std::string_view place);
  // Fields and places. False: there were none.
  bool ForgetTexts();

  std::uint64_t size_bytes() const;

 private:
  // Sessions ask from where they stood at their last command. After more changes the index answers.
  static constexpr std::size_t kChangesMax = 8192;
  static constexpr std::size_t kSharedSetsMax = 1024;

  struct Change {
    std::uint64_t modseq = 0;
    std::uint32_t uid = 0;
    bool is_gone = false;
  };

  std::optional<std::uint16_t> SetOf(const std::vector<std::uint16_t>& keywords);
  MessageState StateOf(const LiveMessage& message) const;
  Flags FlagsOf(const LiveMessage& message) const;
  void Put(const LiveMessage& message);
  void Remove(std::uint32_t uid);

  MailboxId id_;
  MailboxRow row_;
  std::uint64_t read_index_;   // What it was read at.
  std::uint64_t read_modseq_;  // Likewise.
  std::vector<std::string> keywords_;
  std::vector<std::vector<std::uint16_t>> sets_{{}};  // Positions in keywords_, each set once. Few, and used often.
  std::map<std::vector<std::uint16_t>, std::uint16_t> set_numbers_{{{}, 0}};
  UidBlocks<LiveMessage> messages_;
  UidList uids_;  // Of messages_: sessions get them.
  UidList unseen_;
  UidList deleted_;
  std::uint64_t deleted_bytes_ = 0;
  std::deque<Change> changes_;  // In the order of the log.
  std::uint64_t changes_from_;  // All after this MODSEQ are in changes_.
  KeptTexts list_fields_;
  KeptTexts places_;  // Not shared.
};

// Errors: kNotFound, kLimit (see LiveMailbox::Add), kIo, kCorrupt.
base::Result<std::unique_ptr<LiveMailbox>> QueryLiveMailbox(const ReadView& view, MailboxId mailbox);

}  // namespace store
