// JsonPieces: the text of a response, whose memory goes back while it is sent.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "budget/request_budget.h"
#include "jmap/proto/json_text.h"

namespace jmap {

// As JsonWriter, but it owns the value, and frees each record of a method's response once that is written.
//
// Thread: that of the lease, which it borrows and shrinks by what it has freed. The lease may be null.
class JsonPieces {
 public:
  JsonPieces(json::value value, budget::Lease* memory);
  JsonPieces(const JsonPieces&) = delete;
  JsonPieces& operator=(const JsonPieces&) = delete;

  bool done() const { return text_.empty() && open_.empty() && !writer_.has_value(); }
  // Not empty, unless done().
  std::string Next();

 private:
  struct OpenContainer {
    json::value* value = nullptr;
    std::size_t next = 0;
  };

  void Begin(json::value* value);
  void BeginNextMember();
  void WriteRecord();

  json::value value_;
  budget::Lease* memory_;
  std::vector<OpenContainer> open_;
  json::value* record_ = nullptr;  // What `writer_` writes, while that exists.
  std::optional<JsonWriter> writer_;
  std::string text_;
};

}  // namespace jmap
