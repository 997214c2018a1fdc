// MailStore: what is kept for the whole site.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/random.h"
#include "store/engine/engine.h"
#include "store/index/site_values.h"
#include "store/mail_store.h"
#include "store/raised_threshold.h"

namespace store {

async::Task<base::Result<>> MailStore::PutSiteValue(std::string name, std::string value) {
  if (!IsSiteName(name)) {
    co_return base::Error(base::Errc::kInvalid,
                          fmt::format("a name of {} bytes cannot stand for a value of the site", name.size()));
  }
  if (value.size() > kSiteValueBytesMax) {
    co_return base::Error(base::Errc::kLimit,
                          fmt::format("the value {} has more than {} MiB", name, kSiteValueBytesMax >> 20));
  }
  // Any other value can wait for room, unlike what makes some.
  if (name != kRaisedThresholdName) CO_RETURN_IF_ERROR(engine_->log().CheckRoom(mffs::Stream::kMailbox, value.size()));
  SiteValueEntry entry{.name = name, .put = base::SecureRandom64(), .bytes_max = kSiteBytesMax};
  // An empty value is one piece too.
  for (std::size_t at = 0; at == 0 || at < value.size(); at += kSitePieceBytes) {
    entry.bytes = std::string_view(value).substr(at, kSitePieceBytes);
    const bool is_last = at + entry.bytes.size() == value.size();
    entry.change = is_last ? SiteValueChange::kLastPiece : SiteValueChange::kPiece;
    CO_RETURN_IF_ERROR(co_await engine_->Propose(kSitePartition, EntryType::kSiteValue, entry));
    entry.piece += 1;
  }
  co_return base::Result<>();
}

async::Task<base::Result<std::string>> MailStore::GetSiteValue(std::string name) {
  return engine_->Read(kSitePartition, [name = std::move(name)](const ReadView& view) {
    return QuerySiteValue(view, kSitePartition, name);
  });
}

async::Task<base::Result<>> MailStore::RemoveSiteValue(std::string name) {
  if (!IsSiteName(name)) co_return base::Error(base::Errc::kNotFound, "the site has no value of this name");
  const SiteValueEntry entry{.change = SiteValueChange::kRemove, .name = name};
  CO_RETURN_IF_ERROR(co_await engine_->Propose(kSitePartition, EntryType::kSiteValue, entry));
  co_return base::Result<>();
}

async::Task<base::Result<std::vector<SiteValue>>> MailStore::ListSiteValues(std::string prefix) {
  return engine_->Read(kSitePartition, [prefix = std::move(prefix)](const ReadView& view) {
    return QuerySiteValues(view, kSitePartition, prefix);
  });
}

}  // namespace store
