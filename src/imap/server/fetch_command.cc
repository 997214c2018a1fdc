#include "imap/server/fetch_command.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "budget/refusal.h"
#include "imap/proto/body_structure.h"
#include "imap/proto/preview.h"
#include "imap/proto/response.h"
#include "imap/server/fetch_memory.h"
#include "imap/server/fetch_needs.h"
#include "imap/server/vanished.h"
#include "mail/header/envelope_fields.h"
#include "mailboxes/read/message_batches.h"
#include "mailboxes/read/message_reader.h"
#include "store/emails/email_types.h"

namespace imap {
namespace {

using base::Error;
using base::Result;
using mailboxes::DecodedPart;
using mailboxes::MessageReader;

std::chrono::sys_seconds Seconds(base::WallTime time) {
  return std::chrono::floor<std::chrono::seconds>(time);
}

// A response is held back so long, to be taken back if the mail cannot be read. What a command may ask of one mail, a
// hundred envelopes of a large header, would fill the memory.
constexpr std::size_t kHeldBytesMax = 1u << 20;
// So much output is part of every batch's memory.
constexpr std::size_t kUsualOutputBytesMax = 128u << 10;

// One FETCH as it goes along.
class Fetcher {
 public:
  Fetcher(Conversation* c, std::vector<FetchItem> items)
      : c_(c), items_(std::move(items)), needs_(NeedsOf(items_)), memory_(c) {
    needs_.seen = needs_.seen && !c->selected->read_only;
  }

  const NeedsOfMail& needs() const { return needs_; }
  async::Task<Result<>> SendBatch(std::vector<store::MessageState> messages);
  // How many messages were gone when they were to be sent.
  std::size_t missing() const { return missing_; }
  // The first of those that could not be read; the others were sent.
  const std::optional<Error>& unreadable() const { return unreadable_; }
  void SendUidOnly(std::uint32_t sequence);
  async::Task<void> MarkSeenAhead(const std::vector<std::uint32_t>* numbers);
  // After a failure for lack of memory: the messages that the client did not get are unread again.
  async::Task<void> TakeSeenBack();

 private:
  // Returns the messages as they are now; none if that failed.
  async::Task<std::vector<store::Message>> SetSeen(std::vector<std::uint32_t> uids);
  async::Task<void> MarkSeen(std::vector<store::MessageState>* messages);
  async::Task<Result<std::vector<std::optional<std::string>>>> ReadParts(
      const std::vector<store::MessageState>* messages);
  async::Task<Result<>> Send(const store::MessageState* message, std::uint32_t sequence,
                             std::optional<std::string> part);
  async::Task<Result<>> SendField(FetchField field, const store::MessageState* message, MessageReader* reader,
                                  FetchLine* line);
  Result<> SendId(FetchField field, std::uint32_t uid, FetchLine* line) const;
  async::Task<std::string> EnvelopeOf(std::string_view header);
  async::Task<Result<>> SendStructure(bool extended, MessageReader* reader, FetchLine* line);
  async::Task<Result<>> SendSection(const FetchSection* item, MessageReader* reader, FetchLine* line);
  async::Task<Result<>> SendRange(mail::Range range, MessageReader* reader);
  async::Task<Result<>> SendDecoded(const FetchSection* item, std::uint32_t uid, MessageReader* reader,
                                    FetchLine* line);
  async::Task<Result<>> SendPreview(MessageReader* reader, FetchLine* line);
  async::Task<Result<>> BeforeNextPiece();
  async::Task<Result<>> CheckEncodings(MessageReader* reader);
  async::Task<Result<>> SendWhatIsMuch();

  Conversation* c_;
  std::vector<FetchItem> items_;
  NeedsOfMail needs_;
  FetchMemory memory_;
  std::size_t missing_ = 0;
  std::optional<Error> unreadable_;
  std::vector<std::uint32_t> newly_seen_;  // Ascending UIDs: their flags are told although nobody asked.
  std::set<std::uint32_t> seen_unsent_;    // UIDs that this command has marked, and has still to send.
  std::vector<store::MessageIds> ids_;     // Of the batch, if they are asked for.
  bool line_has_left_ = false;             // A part of the line that is being built has been sent.
};

// A literal has no NUL (RFC 3501 §9, CHAR8), and the size that it announces stays that of what is stored: mail that
// came by SMTP may have any byte. 0x80 stands in no text of its own, and other servers send it for NUL too.
void HideNul(std::string& bytes) {
  std::ranges::replace(bytes, '\0', '\x80');
}

std::vector<std::uint32_t> UnseenOf(const std::vector<store::MessageState>& messages) {
  std::vector<std::uint32_t> uids;
  for (const store::MessageState& message : messages) {
    if ((message.flags.system & store::Flags::kSeen) == 0) uids.push_back(message.uid);
  }
  return uids;
}

std::vector<std::uint32_t> UidsOfFetched(const std::vector<store::MessageState>& messages) {
  std::vector<std::uint32_t> uids;
  for (const store::MessageState& message : messages) uids.push_back(message.uid);
  return uids;
}

void Fetcher::SendUidOnly(std::uint32_t sequence) {
  FetchLine line(c_->out.buffer(), sequence);
  line.Uid(c_->selected->view.uid(sequence));
  line.End();
}

async::Task<Result<>> Fetcher::SendBatch(std::vector<store::MessageState> messages) {
  if (needs_.content) CO_RETURN_IF_ERROR(co_await memory_.BeginBatch(&messages, needs_.part));
  if (needs_.ids) {
    ASSIGN_OR_CO_RETURN(ids_, co_await c_->selected->mail.FindIds(UidsOfFetched(messages), needs_.threads));
  }
  if (needs_.seen) co_await MarkSeen(&messages);
  ASSIGN_OR_CO_RETURN(auto parts, co_await ReadParts(&messages));
  for (std::size_t i = 0; i < messages.size(); ++i) {
    const store::MessageState& message = messages[i];
    const auto sequence = c_->selected->view.SequenceOf(message.uid);
    if (!sequence.has_value()) continue;
    if (needs_.flags || needs_.seen) c_->selected->view.LearnKeywords(message, c_->out.buffer());
    const auto sent = co_await Send(&message, *sequence, std::move(parts[i]));
    if (sent.has_value()) seen_unsent_.erase(message.uid);
    if (!sent.has_value() && (c_->out.failed() || budget::IsRefusal(sent.error()))) co_return sent;
    if (!sent.has_value() && sent.error().code() == base::Errc::kNotFound) {
      ++missing_;
    } else if (!sent.has_value()) {
      // One damaged mail must not keep a client from all that follow it.
      if (!unreadable_.has_value()) unreadable_ = sent.error();
    }
    co_await c_->out.FlushIfLarge();
    if (c_->out.failed()) co_return Error(base::Errc::kClosed, "the client is gone");
    CO_RETURN_IF_ERROR(memory_.CheckInTime());
    if (c_->turn.IsOver()) co_await c_->turn.Pass();
  }
  co_return Result<>();
}

// A volume that cannot be written must still let mail be read: then \Seen is not set, and nobody is told that it was.
async::Task<std::vector<store::Message>> Fetcher::SetSeen(std::vector<std::uint32_t> uids) {
  auto stored = co_await c_->selected->mail.StoreFlags(std::move(uids),
                                                       {.flags = {.system = store::Flags::kSeen, .keywords = {}}});
  if (!stored.has_value()) co_return std::vector<store::Message>();
  for (const store::MessageState& now : stored->changed) {
    if (now.modseq != now.modseq_before) seen_unsent_.insert(now.uid);
    const bool is_told_anyway = needs_.flags || now.modseq == now.modseq_before;
    if (!is_told_anyway) newly_seen_.insert(std::ranges::upper_bound(newly_seen_, now.uid), now.uid);
  }
  co_return std::move(stored->changed);
}

// A batch is marked in one write before it is sent, and what a message needs of the budget is known only when it is
// read.
async::Task<void> Fetcher::TakeSeenBack() {
  if (seen_unsent_.empty()) co_return;
  const store::FlagsUpdate update{.change = store::FlagsChange::kRemove,
                                  .flags = {.system = store::Flags::kSeen, .keywords = {}}};
  base::Ignore(co_await c_->selected->mail.StoreFlags({seen_unsent_.begin(), seen_unsent_.end()}, update));
}

// A follower begins with those that its replica shows as unseen, so that its reads need no RPC of their own.
async::Task<void> Fetcher::MarkSeenAhead(const std::vector<std::uint32_t>* numbers) {
  if (numbers->empty() || !c_->selected->mail.is_owner()) co_return;
  const MailboxView& view = c_->selected->view;
  const auto guess =
      co_await c_->selected->mail.GuessStates(view.uid(numbers->front()), view.uid(numbers->back()), BatchFor(needs_));
  if (!guess.has_value()) co_return;
  std::vector<std::uint32_t> unseen = UnseenOf(*guess);
  std::erase_if(unseen, [&](std::uint32_t uid) {
    return !std::ranges::binary_search(*numbers, view.SequenceOf(uid).value_or(0));
  });
  if (!unseen.empty()) co_await SetSeen(std::move(unseen));
}

async::Task<void> Fetcher::MarkSeen(std::vector<store::MessageState>* messages) {
  std::vector<std::uint32_t> unseen = UnseenOf(*messages);
  if (unseen.empty()) co_return;
  const std::vector<store::Message> changed = co_await SetSeen(std::move(unseen));
  for (const store::MessageState& now : changed) {
    const auto before = std::ranges::lower_bound(*messages, now.uid, {}, &store::MessageState::uid);
    if (before == messages->end() || before->uid != now.uid) continue;
    before->flags = now.flags;
    before->modseq = now.modseq;
  }
}

// What is asked of each message, for all of them at once. A whole message alone is read in pieces, as they are sent.
async::Task<Result<std::vector<std::optional<std::string>>>> Fetcher::ReadParts(
    const std::vector<store::MessageState>* messages) {
  const bool pays_off = messages->size() > 1 || needs_.part != store::MailPart::kWhole;
  if (!needs_.content || !pays_off) co_return std::vector<std::optional<std::string>>(messages->size());
  co_return co_await memory_.ReadTogether(messages, needs_.part);
}

async::Task<Result<>> Fetcher::Send(const store::MessageState* message, std::uint32_t sequence,
                                    std::optional<std::string> part) {
  MessageReader reader = c_->ReaderOf(*message);
  if (part.has_value()) reader.Provide(*std::move(part), needs_.part);
  if (needs_.content) CO_RETURN_IF_ERROR(co_await memory_.BeginMessage(&items_, message->uid, &reader));
  if (needs_.decodes_among_sections) CO_RETURN_IF_ERROR(co_await CheckEncodings(&reader));
  line_has_left_ = false;
  const std::size_t begin = c_->out.buffer().size();
  FetchLine line(c_->out.buffer(), sequence);
  for (const FetchItem& item : items_) {
    Result<> sent;
    const auto* section = std::get_if<FetchSection>(&item);
    if (section == nullptr) {
      sent = co_await SendField(std::get<FetchField>(item), message, &reader, &line);
    } else if (section->form == FetchSection::Form::kAsStored) {
      sent = co_await SendSection(section, &reader, &line);
    } else {
      sent = co_await SendDecoded(section, message->uid, &reader, &line);
    }
    if (!sent.has_value()) {
      // The line is taken back. When its beginning has been sent, nothing but closing the connection can tell the
      // client.
      if (line_has_left_) {
        c_->out.Break();
      } else {
        c_->out.buffer().resize(begin);
      }
      co_return sent;
    }
    CO_RETURN_IF_ERROR(co_await SendWhatIsMuch());
  }
  // Within the same response (RFC 3501 §6.4.5): curl takes a FETCH response of its own for the mail it asked for.
  const bool is_newly_seen = std::ranges::binary_search(newly_seen_, message->uid);
  if (is_newly_seen && c_->condstore && !needs_.uid) line.Uid(message->uid);  // RFC 7162 §3.1.
  if (is_newly_seen) CO_RETURN_IF_ERROR(co_await SendField(FetchField::kFlags, message, &reader, &line));
  line.End();
  // Not before: a line that is taken back has told nothing.
  if (needs_.flags || is_newly_seen) c_->selected->view.Told(message->uid, message->modseq);
  co_return Result<>();
}

async::Task<Result<>> Fetcher::SendField(FetchField field, const store::MessageState* message, MessageReader* reader,
                                         FetchLine* line) {
  switch (field) {
    case FetchField::kUid:
      line->Uid(message->uid);
      break;
    case FetchField::kFlags:
      line->Flags(ToFlagSet(message->flags), c_->selected->view.IsRecent(message->uid));
      // RFC 7162 §3.1: what has changed is told with its MODSEQ, and it is told only once.
      if (c_->condstore && !needs_.modseq && !c_->selected->view.Knows(message->uid, message->modseq)) {
        line->Modseq(message->modseq);
      }
      break;
    case FetchField::kModseq:
      line->Modseq(message->modseq);
      break;
    case FetchField::kInternalDate:
      line->InternalDate(Seconds(message->internal_date));
      break;
    case FetchField::kRfc822Size:
      line->Size(message->size_bytes);
      break;
    case FetchField::kEnvelope: {
      ASSIGN_OR_CO_RETURN(const std::string_view header, co_await reader->Header());
      const std::string envelope = co_await EnvelopeOf(header);
      line->Name("ENVELOPE");
      c_->out.buffer() += envelope;
      break;
    }
    case FetchField::kBody:
      co_return co_await SendStructure(false, reader, line);
    case FetchField::kBodyStructure:
      co_return co_await SendStructure(true, reader, line);
    case FetchField::kPreview:
      co_return co_await SendPreview(reader, line);
    case FetchField::kEmailId:
    case FetchField::kThreadId:
      co_return SendId(field, message->uid, line);
  }
  co_return Result<>();
}

Result<> Fetcher::SendId(FetchField field, std::uint32_t uid, FetchLine* line) const {
  const auto found = std::ranges::lower_bound(ids_, uid, {}, &store::MessageIds::uid);
  if (found == ids_.end() || found->uid != uid) return Error(base::Errc::kNotFound, "the message was expunged");
  if (field == FetchField::kEmailId) {
    line->ObjectId("EMAILID", FormatId(found->email));
  } else {
    line->ObjectId("THREADID", found->thread ? store::FormatId(*found->thread) : "");
  }
  return {};
}

// Between two steps of a response. Errors: the client is gone.
async::Task<Result<>> Fetcher::SendWhatIsMuch() {
  if (c_->turn.IsOver()) co_await c_->turn.Pass();
  const std::size_t size = c_->out.buffer().size();
  if (size <= kUsualOutputBytesMax) co_return Result<>();
  if (size < kHeldBytesMax && co_await memory_.MayHoldBack(c_->out.buffer().capacity())) co_return Result<>();
  line_has_left_ = true;
  co_await c_->out.Flush();
  if (c_->out.failed()) co_return Error(base::Errc::kClosed, "the client is gone");
  co_return Result<>();
}

// `header` outlives the task. A client may have addressed a mail to ten thousand people.
async::Task<std::string> Fetcher::EnvelopeOf(std::string_view header) {
  mail::EnvelopeFieldsReader reader(header);
  while (reader.Step()) {
    if (c_->turn.IsOver()) co_await c_->turn.Pass();
  }
  const mail::EnvelopeFields fields = reader.Take();
  std::string text;
  EnvelopeWriter writer(&fields);
  while (writer.Step(text)) {
    if (c_->turn.IsOver()) co_await c_->turn.Pass();
  }
  co_return text;
}

// The messages enclosed in `part`.
void CollectEnclosed(const mail::MimePart& part, std::vector<const mail::MimePart*>& enclosed) {
  if (part.IsMessage()) enclosed.push_back(&part.children.front());
  for (const mail::MimePart& child : part.children) CollectEnclosed(child, enclosed);
}

async::Task<Result<>> Fetcher::SendStructure(bool extended, MessageReader* reader, FetchLine* line) {
  ASSIGN_OR_CO_RETURN(const mail::MimePart* root, co_await reader->Structure());
  std::vector<const mail::MimePart*> enclosed;
  CollectEnclosed(*root, enclosed);
  // As they came: as an ENVELOPE the addresses may take twenty times as much.
  std::vector<std::pair<const mail::MimePart*, std::string>> headers;
  for (const mail::MimePart* message : enclosed) {
    ASSIGN_OR_CO_RETURN(std::string header, co_await reader->Bytes(message->header));
    headers.emplace_back(message, std::move(header));
    if (c_->turn.IsOver()) co_await c_->turn.Pass();
  }
  std::ranges::sort(headers, {}, [](const auto& h) { return h.first; });
  line->Name(extended ? "BODYSTRUCTURE" : "BODY");
  std::string envelope;
  BodyStructureWriter writer(
      root, extended, [&envelope](const mail::MimePart&) { return std::string_view(envelope); }, c_->rev2);
  do {
    if (const mail::MimePart* message = writer.NextEnclosed()) {
      const auto found = std::ranges::lower_bound(headers, message, {}, [](const auto& h) { return h.first; });
      envelope = co_await EnvelopeOf(found->second);
    }
    CO_RETURN_IF_ERROR(co_await SendWhatIsMuch());
  } while (writer.Step(c_->out.buffer()));
  co_return Result<>();
}

async::Task<Result<>> Fetcher::SendSection(const FetchSection* item, MessageReader* reader, FetchLine* line) {
  ASSIGN_OR_CO_RETURN(const auto found, co_await reader->Find(item->section, &c_->selected->last_found));
  line->Name(SectionLabel(*item));
  std::string& out = c_->out.buffer();
  if (!found.has_value()) {
    out += "NIL";
    co_return Result<>();
  }
  mail::Range range = found->built.has_value() ? mail::Range{.offset = 0, .size = found->built->size()} : found->range;
  if (item->partial.has_value()) {
    const std::uint64_t skipped = std::min<std::uint64_t>(item->partial->offset, range.size);
    range = {.offset = range.offset + skipped,
             .size = std::min<std::uint64_t>(item->partial->size, range.size - skipped)};
  }
  if (!found->built.has_value()) co_return co_await SendRange(range, reader);
  AppendLiteralMark(out, range.size);
  std::string built = found->built->substr(range.offset, range.size);
  HideNul(built);
  out += built;
  co_return Result<>();
}

async::Task<Result<>> Fetcher::SendRange(mail::Range range, MessageReader* reader) {
  ASSIGN_OR_CO_RETURN(std::string piece, co_await reader->Piece(range.offset, range.size));
  HideNul(piece);
  AppendLiteralMark(c_->out.buffer(), range.size);
  c_->out.Add(piece);
  std::uint64_t sent = piece.size();
  while (sent < range.size) {
    CO_RETURN_IF_ERROR(co_await BeforeNextPiece());
    ASSIGN_OR_CO_RETURN(piece, co_await reader->Piece(range.offset + sent, range.size - sent));
    HideNul(piece);
    c_->out.Add(piece);
    sent += piece.size();
  }
  co_return Result<>();
}

async::Task<Result<>> Fetcher::SendDecoded(const FetchSection* item, std::uint32_t uid, MessageReader* reader,
                                           FetchLine* line) {
  const FetchSection::Partial partial = item->partial.value_or(FetchSection::Partial{.offset = 0, .size = UINT32_MAX});
  ASSIGN_OR_CO_RETURN(std::optional<DecodedPart> part,
                      co_await DecodedPart::Open(reader, &c_->selected->last_decoded,
                                                 {uid, item->section.path, partial.offset, partial.size}));
  std::uint64_t size = 0;
  bool has_nul = false;
  for (std::optional<DecodedPart> counted = part; counted.has_value() && !counted->done();) {
    ASSIGN_OR_CO_RETURN(const std::string piece, co_await counted->Next(reader));
    size += piece.size();
    has_nul = has_nul || piece.contains('\0');
    if (c_->turn.IsOver()) co_await c_->turn.Pass();
  }
  line->Name(SectionLabel(*item));
  const bool is_size = item->form == FetchSection::Form::kDecodedSize;
  if (is_size || !part.has_value()) {
    c_->out.Add(is_size ? std::to_string(size) : "NIL");
    co_return Result<>();
  }
  if (has_nul) c_->out.Add("~");
  AppendLiteralMark(c_->out.buffer(), size);
  while (!part->done()) {
    CO_RETURN_IF_ERROR(co_await BeforeNextPiece());
    ASSIGN_OR_CO_RETURN(const std::string piece, co_await part->Next(reader));
    c_->out.Add(piece);
  }
  co_return Result<>();
}

// Once a large section has been sent, the next one can no longer be refused.
async::Task<Result<>> Fetcher::CheckEncodings(MessageReader* reader) {
  for (const FetchItem& item : items_) {
    const auto* section = std::get_if<FetchSection>(&item);
    if (section == nullptr || section->form == FetchSection::Form::kAsStored) continue;
    CO_RETURN_IF_ERROR(co_await DecodedPart::Find(reader, &section->section.path));
  }
  co_return Result<>();
}

async::Task<Result<>> Fetcher::SendPreview(MessageReader* reader, FetchLine* line) {
  ASSIGN_OR_CO_RETURN(const mail::MimePart* root, co_await reader->Structure());
  std::string preview;
  if (const mail::MimePart* part = PartForPreview(*root)) {
    ASSIGN_OR_CO_RETURN(const std::string start, co_await reader->Piece(part->body.offset, part->body.size));
    preview = PreviewOf(*part, start);
  }
  line->Name("PREVIEW");
  AppendString(c_->out.buffer(), preview);
  co_return Result<>();
}

// Within a literal. Errors: the client is gone, or too slow.
async::Task<Result<>> Fetcher::BeforeNextPiece() {
  if (c_->out.IsLarge()) {
    line_has_left_ = true;
    co_await c_->out.Flush();
    CO_RETURN_IF_ERROR(memory_.CheckInTime());
  }
  if (c_->out.failed()) co_return Error(base::Errc::kClosed, "the client is gone");
  if (c_->turn.IsOver()) co_await c_->turn.Pass();
  co_return Result<>();
}

// Keeps the numbers of those messages whose UID is in `wanted`. `uids` are of `numbers`. All ascend.
void KeepOnly(const std::vector<std::uint32_t>& wanted, const std::vector<std::uint32_t>& uids,
              std::vector<std::uint32_t>* numbers) {
  std::size_t kept = 0;
  auto next = wanted.begin();
  for (std::size_t i = 0; i < uids.size() && next != wanted.end(); ++i) {
    while (next != wanted.end() && *next < uids[i]) ++next;
    if (next != wanted.end() && *next == uids[i]) (*numbers)[kept++] = (*numbers)[i];
  }
  numbers->resize(kept);
}

// The sequence numbers of the messages to send, after the modifiers. RFC 9394 §3.4: PARTIAL comes first.
async::Task<Result<std::vector<std::uint32_t>>> ChooseMessages(Conversation* c, const Fetch* fetch) {
  const auto in_range = [fetch](std::vector<std::uint32_t> all) {
    if (!fetch->partial.has_value()) return all;
    const auto chosen = fetch->partial->Of(all);
    return std::vector(chosen.begin(), chosen.end());
  };
  std::vector<std::uint32_t> numbers = in_range(c->selected->view.Numbers(fetch->set, fetch->uid));
  if (!fetch->changed_since.has_value()) co_return numbers;
  std::uint64_t since = *fetch->changed_since;
  if (fetch->vanished) {
    ASSIGN_OR_CO_RETURN(since, co_await TellVanishedSince(c, fetch->set, since));
  }
  ASSIGN_OR_CO_RETURN(const auto changed, co_await c->selected->mail.ChangedUids(since));
  KeepOnly(changed, in_range(c->selected->view.Uids(fetch->set, fetch->uid)), &numbers);
  co_return numbers;
}

}  // namespace

void TellFlags(Conversation* c, const store::MessageState& message) {
  const auto sequence = c->selected->view.SequenceOf(message.uid);
  if (!sequence.has_value()) return;
  c->selected->view.LearnKeywords(message, c->out.buffer());
  FetchLine line(c->out.buffer(), *sequence);
  line.Uid(message.uid);
  line.Flags(ToFlagSet(message.flags), c->selected->view.IsRecent(message.uid));
  if (c->condstore) line.Modseq(message.modseq);
  line.End();
  c->selected->view.Told(message.uid, message.modseq);
}

async::Task<Reply> Run(Conversation* c, Fetch fetch) {
  if (fetch.vanished && !c->qresync) co_return Bad("VANISHED needs ENABLE QRESYNC");
  auto numbers = co_await ChooseMessages(c, &fetch);
  if (!numbers.has_value()) co_return ReplyTo(numbers.error());
  Fetcher fetcher(c, std::move(fetch.items));
  if (fetcher.needs().modseq) EnableCondstore(c);
  if (!fetcher.needs().index) {
    for (const std::uint32_t number : *numbers) {
      fetcher.SendUidOnly(number);
      co_await c->out.FlushIfLarge();
      if (c->turn.IsOver()) co_await c->turn.Pass();
    }
    co_return Ok("FETCH completed");
  }
  if (fetcher.needs().seen) co_await fetcher.MarkSeenAhead(&*numbers);
  mailboxes::MessageBatches batches(c->snapshot(), *std::move(numbers), BatchFor(fetcher.needs()));
  std::size_t missing = 0;
  while (!batches.done()) {
    auto messages = co_await batches.Next();
    if (!messages.has_value()) co_return ReplyTo(messages.error());
    missing += batches.missing();
    const auto sent = co_await fetcher.SendBatch(*std::move(messages));
    if (sent.has_value()) continue;
    if (sent.error().code() == base::Errc::kBusy) co_await fetcher.TakeSeenBack();
    co_return ReplyTo(sent.error());
  }
  if (const std::optional<Error>& error = fetcher.unreadable(); error.has_value()) {
    co_return error->code() == base::Errc::kUnsupported ? No(kCodeUnknownCte, error->message()) : ReplyTo(*error);
  }
  if (missing + fetcher.missing() == 0) co_return Ok("FETCH completed");
  co_return Reply{
      .condition = Condition::kOk, .code = std::string(kCodeExpungeIssued), .text = "some messages are gone"};
}

}  // namespace imap
