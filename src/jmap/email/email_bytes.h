// EmailBytes: reads the message of an Email from any of its copies.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "async/asio.h"
#include "async/turn.h"
#include "base/result.h"
#include "mailboxes/emails/account_view.h"
#include "mailboxes/read/message_reader.h"
#include "mailboxes/read/reader_memory.h"

namespace jmap {

// An Email that is moved while it is read is followed to its new folder.
//
// Thread: that of the view, which it borrows.
class EmailBytes {
 public:
  EmailBytes(const mailboxes::AccountView* view, const mailboxes::Email& email);
  EmailBytes(const EmailBytes&) = delete;
  EmailBytes& operator=(const EmailBytes&) = delete;

  // It borrows this. Its errors: kNotFound (the Email is gone, or the user may no longer read it), and the store's.
  mailboxes::MessageReader NewReader(async::Turn* turn);

 private:
  async::Task<base::Result<std::string>> Read(std::uint64_t offset, std::uint64_t size);
  void Choose(const mailboxes::AccountView& view, const mailboxes::Email& email);

  const mailboxes::AccountView* view_;
  const store::EmailId id_;
  const std::uint64_t size_bytes_;
  std::optional<mailboxes::Folder> folder_;
  std::uint32_t uid_ = 0;
};

// ---- The most memory that reading takes, for Context::Reserve() ----
using mailboxes::MemoryOfReader;
using mailboxes::MemoryOfScan;
// What mailboxes::ReadEach() keeps of whole messages, without their readers.
std::uint64_t MemoryOfBatch(std::span<const mailboxes::Email> emails);
// That, and a usual scan. Reserving for the worst one would let only a few long searches run at once.
std::uint64_t MemoryOfReadingEach(std::span<const mailboxes::Email> emails);

}  // namespace jmap
