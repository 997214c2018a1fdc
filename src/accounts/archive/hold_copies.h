// Copies of the mail that a held account sends, or receives without storing it. docs/design/legal-hold.md, "Holds"
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "async/asio.h"
#include "base/clock.h"
#include "base/result.h"
#include "gateway/client.h"

namespace accounts {

struct HoldCopy {
  enum class Direction : std::uint8_t { kSent, kReceived };
  // Returns the mail's bytes, for which it may use the writer.
  using WriteBody = std::function<async::Task<base::Result<replog::Body>>(replog::BodyWriter)>;

  store::Account account{};  // Its id and its address.
  Direction direction = Direction::kSent;
  base::WallTime time{};
  std::string fields{};  // Stand before the mail, with their CRLFs.
  // With an id, a repeated call stores nothing. One of the form kDirect holds for this account, and for two days.
  mail::DeliveryId delivery_id = mail::DeliveryId::None();
  mffs::Need need = mffs::Need::kNew;  // Mail from the queue has been accepted, and may use the reserve.
  WriteBody write_body{};
};

// A WriteBody for a mail that is in memory, once `text` is bound.
async::Task<base::Result<replog::Body>> WriteText(std::string text, replog::BodyWriter writer);

// False: no account is held, so there is no copy to prepare. Thread: any.
bool MayHaveHolds(const gateway::Client& mail);

// If the account is held, stores the copy durably among its deleted mail, outside its quota and hidden from its user.
// Callers pass the mail on only afterwards, so none leaves without its copy. Thread: any. Errors: temporary ones.
async::Task<base::Result<>> KeepCopyIfHeld(gateway::Client* mail, HoldCopy copy);

}  // namespace accounts
