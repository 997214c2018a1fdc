// DmarcTally: what mail came in the name of each domain, for the reports that the domains ask for (RFC 9990). Counts,
// no mails: nothing in it tells of a user.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/read_write_lock.h"
#include "filter/sender/dkim/dkim_result.h"
#include "filter/sender/dmarc/dmarc_result.h"
#include "filter/sender/spf/spf_result.h"

namespace filter::sender {

// What mails have in common that are counted together.
struct DmarcRow {
  struct Signature {
    std::string domain{};
    std::string selector{};
    std::string result{};  // "pass"; see DkimResult.
    friend auto operator<=>(const Signature&, const Signature&) = default;
  };
  std::string client_ip{};
  std::string author{};  // The domain of From.
  std::string spf_domain{};
  std::string spf_result{};
  bool is_spf_of_helo = false;
  bool is_spf_aligned = false;
  bool is_dkim_aligned = false;
  Dmarc::State state = Dmarc::State::kNone;
  Dmarc::Policy policy = Dmarc::Policy::kNone;  // That held for them.
  bool was_suspect = false;                     // They were taken for spam, or held.
  bool was_refused = false;                     // As the policy asks.
  std::vector<Signature> signatures{};
  friend auto operator<=>(const DmarcRow&, const DmarcRow&) = default;
};

struct DmarcCounts {
  std::map<DmarcRow, std::uint64_t> rows{};  // With the number of mails.
  std::uint64_t left_out = 0;                // Mails for whose rows there was no room.
};

// Thread: any. Memory: bytes_max, about; a flood from many addresses leaves out what comes last.
class DmarcTally {
 public:
  explicit DmarcTally(std::size_t bytes_max = 16u << 20) : bytes_max_(bytes_max) {}

  // Off, it counts nothing and forgets what it has.
  void SetOn(bool is_on);

  struct Mail {
    std::string_view client_ip;
    const Spf* spf = nullptr;  // Null: it was not checked.
    const std::vector<DkimResult>* signatures = nullptr;
    const Dmarc* dmarc = nullptr;
    bool is_suspect = false;
    bool is_refused = false;
  };
  // Of a domain that wants to hear of it, and when it is known who vouches for the mail.
  void Add(const Mail& mail);

  // By the domain of the policy. Begins anew.
  std::map<std::string, DmarcCounts> Take();
  std::map<std::string, DmarcCounts> counts() const;
  // Adds what was counted before a restart.
  void Load(const std::map<std::string, DmarcCounts>& counts);

 private:
  // Null: there is no room for one more domain.
  DmarcCounts* CountsOf(const std::string& domain);
  void Count(DmarcRow row, std::uint64_t mails, DmarcCounts* counts);

  std::size_t bytes_max_;
  base::ReadWriteLock lock_;  // Of all below; taken by the public calls.
  std::size_t bytes_ = 0;
  bool is_on_ = false;
  std::map<std::string, DmarcCounts> counts_;
};

}  // namespace filter::sender
