#include "deliver/quarantine/quarantine.h"

#include <algorithm>
#include <span>
#include <utility>

#include "base/random.h"
#include "queue/held_mail.h"

namespace deliver::held {
namespace {

constexpr const char* kName = "held/release-key";  // Of the site value.
constexpr std::size_t kKeyBytes = 32;

}  // namespace

bool IsForUsers(const queue::QueuedMail& mail) {
  return !queue::HasVirus(mail);
}

std::vector<std::uint32_t> QuarantinedRecipientsOf(const queue::QueuedMail& mail,
                                                   const WithdrawnRecipients& withdrawn) {
  if (std::ranges::none_of(mail.recipients, IsInQuarantine)) return {};
  const std::vector<std::uint32_t> hidden = withdrawn ? withdrawn(mail.envelope) : std::vector<std::uint32_t>();
  std::vector<std::uint32_t> held = queue::OthersLeft(mail);
  std::erase_if(held, [&](std::uint32_t i) {
    return !IsInQuarantine(mail.recipients[i]) || std::ranges::binary_search(hidden, i);
  });
  return held;
}

async::Task<base::Result<>> ReleaseKey::Load() {
  auto found = co_await store_->GetSiteValue(kName);
  if (found) {
    bytes_ = *std::move(found);
  } else if (found.error().code() != base::Errc::kNotFound) {
    co_return std::move(found).error();
  }
  co_return base::Result<>();
}

async::Task<base::Result<>> ReleaseKey::Ensure() {
  if (!bytes_.empty()) co_return base::Result<>();
  const base::Result<> loaded = co_await Load();
  if (!loaded && loaded.error().code() != base::Errc::kCorrupt) co_return loaded;
  if (!bytes_.empty()) co_return loaded;
  std::string made(kKeyBytes, '\0');
  base::SecureRandom(std::as_writable_bytes(std::span(made)));
  CO_RETURN_IF_ERROR(co_await store_->PutSiteValue(kName, made));
  bytes_ = std::move(made);
  co_return base::Result<>();
}

}  // namespace deliver::held
