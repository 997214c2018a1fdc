// MessageSearch: looks for the texts of a SEARCH in one message after the other.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "async/turn.h"
#include "base/result.h"
#include "imap/proto/search_evaluation.h"
#include "mail/header/header.h"
#include "mail/text/text.h"
#include "mailboxes/read/message_reader.h"

namespace mailboxes {

// The search index must see the same texts (search/message_text.h), or it would hide messages that match here.
//
// Thread: the folder's, in turns: a message may be large and the texts many, and each step is small. Borrows the
// key and the turn. Memory: a piece of a message. Errors: those of MessageReader.
class MessageSearch {
 public:
  // `normalize_field`: as in SearchOptions.
  MessageSearch(const imap::SearchKey& key, async::Turn* turn, std::string (*normalize_field)(std::string_view));

  // What the key asks of the header.
  async::Task<base::Result<imap::HeaderFacts>> Header(MessageReader* reader) const;
  // Which of the content texts the message has, by SearchKey::text_index. Those in `found` are known already.
  async::Task<base::Result<std::vector<bool>>> Content(MessageReader* reader, std::vector<bool> found) const;

 private:
  // Folded text, which may be a piece of a longer one.
  struct Window {
    std::string_view folded;
    bool has_start = true;
    bool has_end = true;
  };
  enum class Place : std::uint8_t { kBody, kField, kShownFieldBody, kFileName };

  struct Sought {
    bool IsSoughtIn(Place place) const;
    bool IsIn(const Window& window) const;

    mail::TextSearch text;
    std::string whole_words;    // Folded. Empty unless SearchKey::is_whole_words.
    std::string field;          // Of a header key.
    bool of_addresses = false;  // Likewise: SearchKey::of_addresses.
    bool in_header = false;     // Of a content key: TEXT looks into the header of the message too.
    bool of_shown_fields = false;
    bool of_file_names = false;
  };

  async::Task<base::Result<>> ContentOfHeader(const mail::MimePart* part, bool is_root, MessageReader* reader,
                                              std::vector<bool>* found) const;
  async::Task<base::Result<>> ContentOfBody(const mail::MimePart* part, MessageReader* reader,
                                            std::vector<bool>* found) const;
  async::Task<void> Look(Window window, Place place, std::vector<bool>* found) const;

  async::Turn* turn_;
  std::string (*normalize_field_)(std::string_view);
  std::vector<Sought> headers_;    // By text_index, of the header keys.
  std::vector<Sought> texts_;      // By text_index, of the content keys.
  std::size_t overlap_bytes_ = 0;  // Of a folded text, what may be the beginning of a needle.
};

}  // namespace mailboxes
