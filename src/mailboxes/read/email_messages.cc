#include "mailboxes/read/email_messages.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

namespace mailboxes {
namespace {

using base::Result;

constexpr std::size_t kEmailsReadTogetherMax = 512;
constexpr std::uint64_t kEmailBytesReadTogetherMax = 2u << 20;

// At least one.
std::size_t CountEmailsToRead(std::span<const Email> emails, store::MailPart part) {
  std::size_t count = 0;
  for (std::uint64_t bytes = 0; count < std::min(emails.size(), kEmailsReadTogetherMax); ++count) {
    if (part == store::MailPart::kWhole && bytes >= kEmailBytesReadTogetherMax) break;
    bytes += emails[count].size_bytes();
  }
  return count;
}

struct EmailReading {
  async::Task<Result<>> Read(FolderGroup group, std::size_t first) const {
    const Folder folder = view->OpenFolder(*group.folder);
    ASSIGN_OR_CO_RETURN(std::vector<std::optional<std::string>> texts, co_await folder.ReadMany(group.uids, part));
    for (std::size_t i = 0; i < texts.size(); ++i) {
      const std::size_t position = first + group.positions[i];
      // It comes before the reader, which may hold the thread's turn to unpack.
      if (turn->IsOver()) co_await turn->Pass();
      MessageReader reader(&folder, turn, group.uids[i], emails[position].size_bytes());
      if (std::optional<std::string>& text = texts[i]) reader.Provide(*std::move(text), part);
      Result<> visited = co_await visit(position, &reader);
      if (!visited && !IsUnreadable(visited.error())) co_return visited;
    }
    co_return Result<>();
  }

  const AccountView* view;
  std::span<const Email> emails;
  store::MailPart part;
  async::Turn* turn;
  EmailVisitor visit;
};

}  // namespace

std::vector<FolderGroup> GroupByFolder(const AccountView& view, std::span<const Email> emails) {
  struct Place {
    store::MailboxId mailbox;
    std::uint32_t uid;
    std::size_t position;
    auto operator<=>(const Place&) const = default;
  };
  std::vector<Place> places;
  places.reserve(emails.size());
  for (const Email& email : emails) {
    const std::vector<EmailCopy> copies = email.copies();
    places.push_back({copies.front().mailbox, copies.front().uid, places.size()});
  }
  std::ranges::sort(places);
  std::vector<FolderGroup> groups;
  for (const Place& place : places) {
    if (groups.empty() || groups.back().folder->id != place.mailbox) groups.push_back({view.FindFolder(place.mailbox)});
    groups.back().uids.push_back(place.uid);
    groups.back().positions.push_back(place.position);
  }
  return groups;
}

bool IsUnreadable(const base::Error& error) {
  return error.code() == base::Errc::kCorrupt || error.code() == base::Errc::kNotFound ||
         error.code() == base::Errc::kDenied;
}

async::Task<Result<>> ReadEach(const AccountView* view, std::span<const Email> emails, store::MailPart part,
                               async::Turn* turn, EmailVisitor visit) {
  const EmailReading reading{view, emails, part, turn, std::move(visit)};
  for (std::size_t first = 0; first < emails.size();) {
    const std::size_t count = CountEmailsToRead(emails.subspan(first), part);
    for (FolderGroup& group : GroupByFolder(*view, emails.subspan(first, count))) {
      Result<> read = co_await reading.Read(std::move(group), first);
      if (!read && !IsUnreadable(read.error())) co_return read;
    }
    first += count;
  }
  co_return Result<>();
}

}  // namespace mailboxes
