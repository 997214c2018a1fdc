// Desk: answers the calls of other nodes.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/errand.h"
#include "gateway/host.h"
#include "gateway/leaders.h"
#include "replog/body.h"

namespace gateway {

// Thread: the engine's. Borrows host and leaders. Holds parts of mails that are on their way, so it ends before the log
// stops. Memory: kUploadsMax writers of mail.
class Desk {
 public:
  static constexpr std::size_t kUploadsMax = 1024;
  static constexpr std::chrono::seconds kUploadSilentMax{60};

  Desk(Host* host, Leaders* leaders) : host_(host), leaders_(leaders) {}

  // What goes wrong stands in the answer.
  async::Task<std::string> Answer(std::string question);
  // Gives up the large mails of which nothing more has come for so long.
  void DropUploads(std::chrono::steady_clock::duration silent_for);

 private:
  struct Upload {
    replog::BodyWriter writer;
    std::chrono::steady_clock::time_point last;
  };
  using Answerer = async::Task<std::string> (Desk::*)(const Question*);

  static Answerer AnswererOf(std::uint8_t call);
  template <class Call>
  async::Task<std::string> AnswerCall(const Question* question);
  async::Task<std::string> AnswerPiece(const Question* question);
  // With all of the mail that has come. Errors: kBusy (a piece is missing), and those of writing.
  async::Task<base::Result<replog::BodyWriter>> TakePiece(const Question* question);
  async::Task<base::Result<replog::Body>> TakeMail(const Question* question);

  Host* const host_;
  Leaders* const leaders_;
  std::map<std::uint64_t, Upload> uploads_;
};

}  // namespace gateway
