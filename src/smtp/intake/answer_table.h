// AnswerTable: the mails that were accepted and whose clients may not know it, and which mail is one of them again.
// docs/design/mail-flow.md, "Deduplication"
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "net/connection.h"
#include "replog/open_answer.h"
#include "replog/types.h"
#include "smtp/intake/answer.h"
#include "smtp/intake/mail_mark.h"

namespace smtp {

// A value: no I/O but the question to a connection, and no lock. Borrows the clock.
class AnswerTable {
 public:
  struct Limits {
    std::size_t lost_max = 0;            // See OpenAnswersOptions.
    std::chrono::hours kept{};           // Likewise.
    std::chrono::seconds silence_max{};  // Likewise.
  };
  struct Mail;
  // The recipients that a mail has taken from an older one, since they have it.
  struct Repeat {
    Mail* of;
    std::vector<std::uint32_t> recipients;
  };
  // A connection that another node of the cluster has.
  struct FarClient {
    const void* node = nullptr;  // These two only tell one from another.
    std::uint64_t connection = 0;
    std::function<async::Task<net::Receipt>()> ask{};
  };
  // The connection that a mail came by, and the shard that may touch it or ask for it.
  struct Client {
    net::Connection* connection;  // Null: it is far.
    async::Executor home;
    FarClient far{};
  };
  // A mail whose client is still there, for NoteReceipt on its shard.
  struct Present {
    MailMark::Digest digest{};
    std::uint64_t number = 0;
    async::Executor home;
    FarClient far{};
  };
  // A mail that was refused, and may be stored all the same.
  struct Doubt {
    MailMark mark;
    std::uint64_t number = 0;
    StoreAttempt attempt;
  };
  // What has become of the answers of one partition, for its log.
  struct News {
    replog::PartitionId partition;
    replog::ClosedAnswers closed;
  };

  AnswerTable(const base::Clock* clock, Limits limits);
  ~AnswerTable();
  AnswerTable(const AnswerTable&) = delete;
  AnswerTable& operator=(const AnswerTable&) = delete;

  // ---- A session's mail, from its last byte until its client has the 250 ----
  // In a cluster it has a `date`, which tells it from equal mails.
  Mail* Begin(MailMark mark, Client client, std::optional<base::WallTime> date = {});
  bool IsFirst(const Mail& mail) const;
  static std::string EncodedMark(const Mail& mail);
  void Stored(Mail* mail, replog::PartitionId partition, replog::Index entry);
  static void MayBeStored(Mail* mail, StoreAttempt attempt);
  void Arrived(Mail* mail, std::vector<Repeat>* repeats);
  // Its session has done with it.
  void End(Mail* mail, const std::vector<Repeat>& repeats);

  // ---- A mail that began with another table, or in an earlier conversation ----
  // What the table has of that mail counts no longer, and nothing is written about it.
  void Supersede(const MailMark::Digest& digest, base::WallTime date);
  // It was found to be this repetition, and takes the recipients from those of the attempts that are still open.
  void ResumeRepeat(Mail* mail, Repetition repetition, std::vector<Repeat>* repeats);
  static std::vector<base::WallTime> DatesOf(const std::vector<Repeat>& repeats);

  // ---- What comes again ----
  // The older mails that look the same and whose clients are there: what those have received decides.
  std::vector<Present> ClientsToAsk(const Mail& newer) const;
  // Asks such a client, on its shard; of a far one takes what it has `said`. Does nothing when the mail has come to its
  // end meanwhile.
  void NoteReceipt(const Present& asked, std::optional<net::Receipt> said = {});
  // The recipients who have the mail already, which its mark loses. Nothing: that is not clear yet.
  std::optional<std::vector<std::uint32_t>> TakeRepeated(Mail* mail, std::vector<Repeat>* repeats);
  // An older mail that looks the same and is in doubt. Nothing is clear until each of those is resolved.
  std::optional<Doubt> FindDoubt(const Mail& newer) const;
  // `found`: the answer that its entry has left open. Nothing: it was not stored.
  void Resolve(const Doubt& doubt, const std::optional<replog::OpenAnswer>& found);

  // ---- Over restarts ----
  // Replaces the lost answers of these digests with those of the log. Mails that the table knows better are left out.
  using Digests = std::function<bool(const MailMark::Digest&)>;
  void Restore(std::span<const replog::OpenAnswer> answers, const Digests& is_wanted);
  bool HasNews() const { return !news_.empty(); }
  // The partitions have their turns; one entry at a time. Nothing: there is none but of those `passed_over`.
  std::optional<News> TakeNews(const std::multiset<replog::PartitionId>& passed_over);
  // They could not be written now.
  void PutBack(const News& news);

  std::size_t lost() const { return lost_.size(); }

 private:
  enum class Standing : std::uint8_t { kOther, kUnclear, kRepeated };
  struct DigestHash {
    std::size_t operator()(const MailMark::Digest& digest) const;
  };
  struct Changes {
    std::vector<replog::Index> closed;
    std::map<replog::Index, replog::OpenAnswer> changed;
  };

  Mail* Add(MailMark mark);
  // Null: it has come to its end.
  Mail* Find(const MailMark::Digest& digest, std::uint64_t number) const;
  Standing StandingOf(const Mail& mail, const Mail& newer) const;
  void CloseStored(Mail* mail);
  void RestoreOne(const replog::OpenAnswer& answer, MailMark mark);
  bool Knows(const MailMark::Digest& digest, const replog::OpenAnswer& answer) const;
  // Without a word to the log.
  void Erase(Mail* mail);
  void Lose(Mail* mail);
  void ForgetIfDone(Mail* mail);
  void ForgetOld();
  void Close(const Mail& mail);
  void Change(const Mail& mail);

  const base::Clock* clock_;
  Limits limits_;
  std::list<Mail> open_;  // Their sessions are there.
  std::list<Mail> lost_;  // Oldest first.
  std::unordered_multimap<MailMark::Digest, Mail*, DigestHash> by_digest_;
  std::uint64_t last_number_ = 0;
  std::map<replog::PartitionId, Changes> news_;  // Not yet written.
  replog::PartitionId last_written_;
};

}  // namespace smtp
