#include "migration/fetch.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/import_batch.h"
#include "accounts/site.h"
#include "base/hex.h"
#include "mail/digest.h"
#include "mail/system_flags.h"
#include "store/incoming_message.h"
#include "store/names.h"

namespace migration {
namespace {

using async::Task;
using base::Result;
using transfer::SourceFolder;
using transfer::SourceMail;

constexpr std::size_t kChunkMailsMax = 100;
constexpr std::uint64_t kChunkBytesMax = 16u << 20;
constexpr std::size_t kOriginsAtOnce = 1000;

std::string KeyOfFolder(const SourceFolder& folder) {
  mail::Digest digest;
  digest.Update(folder.place);
  const auto value = digest.Finish();
  return base::ToHex(std::as_bytes(std::span(value)));
}

store::ImportedMessage MessageOf(const SourceMail& source) {
  store::ImportedMessage message{
      .flags = {}, .internal_date = base::WallTimeOf(source.date_us), .origin = source.origin, .uidl = source.uidl};
  for (const std::string& name : source.flags) {
    if (const mail::NamedFlag* const known = mail::FindSystemFlag(name)) {
      message.flags.system |= known->flag;
    } else {
      message.flags.keywords.push_back(name);
    }
  }
  return message;
}

Task<Result<replog::Body>> BodyOf(replog::BodyWriter writer, std::string bytes) {
  if (bytes.empty()) co_return base::Error(base::Errc::kInvalid, "the mail is empty");
  store::IncomingMessage message(std::move(writer), bytes.size());
  for (std::size_t at = 0; at < bytes.size();) {
    CO_RETURN_IF_ERROR(co_await message.Reserve());
    const std::span<char> space = message.Space();
    const std::size_t size = bytes.copy(space.data(), space.size(), at);
    CO_RETURN_IF_ERROR(co_await message.Take(size));
    at += size;
  }
  co_return co_await message.Finish();
}

// How many at the end, where the newest are, are fetched together.
std::size_t SizeOfChunk(const std::vector<SourceMail>& mails) {
  std::size_t count = 0;
  for (std::uint64_t bytes = 0; count < std::min(mails.size(), kChunkMailsMax); ++count) {
    bytes += mails[mails.size() - 1 - count].size_bytes;
    if (bytes > kChunkBytesMax && count > 0) break;
  }
  return count;
}

std::vector<SourceMail> TakeChunk(std::vector<SourceMail>* mails) {
  const auto begin = mails->end() - static_cast<std::ptrdiff_t>(SizeOfChunk(*mails));
  std::vector<SourceMail> chunk(std::make_move_iterator(begin), std::make_move_iterator(mails->end()));
  mails->erase(begin, mails->end());
  return chunk;
}

// One turn of one account.
class Fetch {
 public:
  Fetch(gateway::Client* mail, store::AccountId account, OldServer* server, std::chrono::seconds slice)
      : mail_(mail), account_(account), server_(server), end_(std::chrono::steady_clock::now() + slice) {}

  Task<Fetched> Run() {
    const Result<bool> is_complete = co_await FetchFolders();
    if (!is_complete) fetched_.trouble = is_complete.error().message();
    fetched_.is_complete = is_complete.value_or(false);
    for (const auto& [key, folder] : progress_) {
      fetched_.mails += folder.mails;
      fetched_.mails_left_out += folder.mails_left_out;
    }
    co_return fetched_;
  }

 private:
  enum class Pass : std::uint8_t { kNewest, kRest };

  Task<Result<bool>> FetchFolders() {
    using Folders = std::pair<std::vector<SourceFolder>, std::vector<std::string>>;
    ASSIGN_OR_CO_RETURN(Folders listed,
                        co_await server_->Ask<Folders>([](transfer::ImapSource* source) -> Result<Folders> {
                          ASSIGN_OR_RETURN(std::vector<SourceFolder> folders, source->Folders());
                          return Folders(std::move(folders), source->TakeFaults());
                        }));
    auto& [folders, faults] = listed;
    if (!faults.empty()) fetched_.trouble = faults.back();
    std::ranges::partition(folders, [](const SourceFolder& folder) { return folder.mailbox == store::kInbox; });
    ASSIGN_OR_CO_RETURN(progress_, co_await gateway::ListRecords<FolderProgress>(mail_, account_));
    for (const Pass pass : {Pass::kNewest, Pass::kRest}) {
      for (const SourceFolder& folder : folders) {
        ASSIGN_OR_CO_RETURN(const bool goes_on, co_await FetchFolder(&folder, pass));
        if (!goes_on) co_return false;
      }
    }
    co_return true;
  }

  // False: the turn is over.
  Task<Result<bool>> FetchFolder(const SourceFolder* folder, Pass pass) {
    const std::string key = KeyOfFolder(*folder);
    FolderProgress& progress = progress_[key];
    const bool is_known = progress.uid_validity == folder->uid_validity;
    if (is_known && (pass == Pass::kNewest || (folder->uid_next != 0 && progress.uids_done >= folder->uid_next)))
      co_return true;
    if (!is_known) std::tie(progress.uid_validity, progress.uids_done) = std::pair(folder->uid_validity, 0u);
    ASSIGN_OR_CO_RETURN(std::vector<SourceMail> mails, co_await ListFrom(*folder, progress.uids_done));
    const std::uint32_t uid_end =
        std::max(folder->uid_next, mails.empty() ? 0 : std::ranges::max(mails, {}, &SourceMail::uid).uid + 1);
    if (is_known && mails.empty()) co_return true;
    ASSIGN_OR_CO_RETURN(progress.mailbox, co_await MailboxFor(folder, progress.mailbox));
    std::vector<store::Origin> newest;
    for (const SourceMail& mail : std::span(mails).last(SizeOfChunk(mails))) newest.push_back(mail.origin);
    const std::size_t listed = mails.size();
    const bool has_older = listed > newest.size();
    CO_RETURN_IF_ERROR(co_await RemoveImported(progress.mailbox, &mails));
    std::uint64_t left_out = 0;
    for (bool is_first = true; !mails.empty() && (is_first || pass == Pass::kRest); is_first = false) {
      if (!is_first && std::chrono::steady_clock::now() > end_) {
        fetched_.mails = listed - mails.size() - left_out;
        co_return false;
      }
      ASSIGN_OR_CO_RETURN(const std::uint64_t unfit, co_await FetchChunk(*folder, progress.mailbox, TakeChunk(&mails)));
      left_out += unfit;
    }
    if (mails.empty() && has_older) CO_RETURN_IF_ERROR(co_await MoveToEnd(progress.mailbox, std::move(newest)));
    if (mails.empty()) {
      progress.uids_done = std::max(uid_end, 1u);
      progress.mails += listed - left_out;
      progress.mails_left_out += left_out;
    }
    CO_RETURN_IF_ERROR(co_await mail_->ChangeValues(account_, {accounts::PutRow(key, progress)}));
    co_return true;
  }

  // By date, the newest last.
  Task<Result<std::vector<SourceMail>>> ListFrom(SourceFolder folder, std::uint32_t first_uid) {
    using Mails = std::vector<SourceMail>;
    return server_->Ask<Mails>([folder = std::move(folder), first_uid](transfer::ImapSource* source) -> Result<Mails> {
      ASSIGN_OR_RETURN(Mails mails, source->Mails(folder));
      std::erase_if(mails, [first_uid](const SourceMail& mail) { return mail.uid < first_uid; });
      transfer::LeaveOutForeignFlags(&mails);
      std::ranges::sort(mails, {}, [](const SourceMail& mail) { return std::pair(mail.date_us, mail.uid); });
      return mails;
    });
  }

  // "Sent Items" there goes into the Sent folder here, which the user's client has begun to use.
  Task<Result<store::MailboxId>> MailboxFor(const SourceFolder* folder, store::MailboxId before) {
    constexpr std::array<std::string_view, 6> kUses = {"", "\\drafts", "\\sent", "\\junk", "\\trash", "\\archive"};
    ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> mailboxes, co_await mail_->ListMailboxes(account_));
    for (const store::Mailbox& mailbox : mailboxes) {
      if (mailbox.exists && mailbox.id == before) co_return before;
    }
    for (const store::Mailbox& mailbox : mailboxes) {
      if (mailbox.exists && !folder->use.empty() && kUses.at(static_cast<std::size_t>(mailbox.use)) == folder->use)
        co_return mailbox.id;
    }
    ASSIGN_OR_CO_RETURN(const store::Mailbox mailbox,
                        co_await accounts::EnsureMailbox(mail_, account_, folder->mailbox, folder->subscribed));
    co_return mailbox.id;
  }

  Task<Result<>> RemoveImported(store::MailboxId mailbox, std::vector<SourceMail>* mails) {
    std::vector<SourceMail> missing;
    for (std::size_t at = 0; at < mails->size(); at += kOriginsAtOnce) {
      const std::span<SourceMail> some = std::span(*mails).subspan(at, std::min(kOriginsAtOnce, mails->size() - at));
      std::vector<store::Origin> origins;
      for (const SourceMail& mail : some) origins.push_back(mail.origin);
      ASSIGN_OR_CO_RETURN(const std::vector<store::KnownOrigin> known,
                          co_await mail_->FindOrigins(mailbox, std::move(origins)));
      for (std::size_t i = 0; i < some.size(); ++i) {
        if (known.at(i).uid == 0) missing.push_back(std::move(some[i]));
      }
    }
    *mails = std::move(missing);
    co_return Result<>();
  }

  // Returns how many of them cannot be stored.
  Task<Result<std::uint64_t>> FetchChunk(SourceFolder folder, store::MailboxId mailbox, std::vector<SourceMail> chunk) {
    using Bodies = std::vector<Result<std::string>>;
    ASSIGN_OR_CO_RETURN(Bodies bodies,
                        co_await server_->Ask<Bodies>([folder, chunk](transfer::ImapSource* source) -> Result<Bodies> {
                          std::vector<const SourceMail*> wanted;
                          for (const SourceMail& mail : chunk) wanted.push_back(&mail);
                          RETURN_IF_ERROR(source->Announce(folder, wanted));
                          Bodies read;
                          for (const SourceMail& mail : chunk) read.push_back(source->Read(folder, mail, UINT64_MAX));
                          return read;
                        }));
    accounts::ImportBatch batch(mail_, mailbox);
    std::uint64_t unfit = 0;
    for (std::size_t i = 0; i < chunk.size(); ++i) {
      if (accounts::IsNotFound(bodies[i])) continue;  // It has been expunged there meanwhile.
      ASSIGN_OR_CO_RETURN(std::string bytes, std::move(bodies[i]));
      Result<replog::Body> body = co_await BodyOf(batch.NewBody(), std::move(bytes));
      if (body) {
        CO_RETURN_IF_ERROR(co_await batch.Add(MessageOf(chunk[i]), *std::move(body), chunk[i].size_bytes));
        continue;
      }
      if (body.error().code() != base::Errc::kInvalid) co_return std::move(body).error();
      fetched_.trouble = fmt::format("{} is left out: {}", chunk[i].place, body.error().message());
      unfit += 1;
    }
    CO_RETURN_IF_ERROR(co_await batch.Flush());
    co_return unfit;
  }

  // The newest came first, so they have the lowest UIDs. But phones show the highest ones, and load others on demand.
  Task<Result<>> MoveToEnd(store::MailboxId mailbox, std::vector<store::Origin> origins) {
    ASSIGN_OR_CO_RETURN(const std::vector<store::KnownOrigin> known,
                        co_await mail_->FindOrigins(mailbox, std::move(origins)));
    std::vector<std::uint32_t> uids;
    for (const store::KnownOrigin& one : known) {
      if (one.is_here) uids.push_back(one.uid);
    }
    if (!uids.empty()) CO_RETURN_IF_ERROR(co_await mail_->Move(mailbox, std::move(uids), mailbox));
    co_return Result<>();
  }

  gateway::Client* mail_;
  store::AccountId account_;
  OldServer* server_;
  std::chrono::steady_clock::time_point end_;
  std::map<std::string, FolderProgress> progress_;
  Fetched fetched_;
};

}  // namespace

Task<Fetched> FetchMail(gateway::Client* mail, store::AccountId account, OldServer* server,
                        std::chrono::seconds slice) {
  Fetch fetch(mail, account, server, slice);
  co_return co_await fetch.Run();
}

}  // namespace migration
