#include "imap/server/mailbox_commands.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "imap/proto/mailbox_name.h"
#include "imap/proto/response.h"
#include "imap/server/fetch_command.h"
#include "imap/server/special_use_names.h"
#include "mailboxes/object_ids.h"

namespace imap {
namespace {

using base::Result;

// The same words for a mailbox that does not exist and for one that the user may not know of.
Reply ReplyToFinding(const base::Error& error) {
  return error.code() == base::Errc::kNotFound ? No(kCodeNonExistent, "there is no such mailbox") : ReplyTo(error);
}

std::string CodeOfPermanentFlags(const Selected& selected, const std::vector<std::string>& keywords) {
  const auto has = [&selected](store::Rights right) { return !selected.read_only && selected.mail.Has(right); };
  FlagSet flags;
  if (has(store::right::kWrite))
    flags = {.system = mail::kAnswered | mail::kFlagged | mail::kDraft, .keywords = keywords};
  if (has(store::right::kSeen)) flags.system |= mail::kSeen;
  if (has(store::right::kDeleteMessage)) flags.system |= mail::kDeleted;
  return CodePermanentFlags(flags, has(store::right::kWrite) && keywords.size() < store::kKeywordsPerMailboxMax);
}

// The number of the first message without \Seen, of a mailbox that is not in memory; nothing when there is none, or
// none within the limit.
async::Task<Result<std::optional<std::uint32_t>>> FirstUnseen(Conversation* c, const Selected* selected) {
  constexpr std::uint32_t kBatch = 512;
  const std::uint32_t limit = std::min(c->settings->unseen_scan_max, selected->view.size());
  for (std::uint32_t at = 1; at <= limit; at += kBatch) {
    const std::uint32_t last = std::min(at + kBatch - 1, limit);
    ASSIGN_OR_CO_RETURN(const auto messages, co_await selected->mail.ListStates(
                                                 selected->view.uid(at), selected->view.uid(last), last - at + 1));
    for (const store::MessageState& message : messages) {
      if ((message.flags.system & store::Flags::kSeen) == 0) co_return selected->view.SequenceOf(message.uid);
    }
  }
  co_return std::optional<std::uint32_t>();
}

// The untagged responses of SELECT (RFC 3501 §6.3.1).
void TellState(Conversation* c, const Selected* selected, const store::Mailbox* state,
               std::optional<std::uint32_t> first_unseen) {
  const FlagSet flags{.system = kAllSystemFlags, .keywords = state->keywords};
  const auto tell = [c](std::string_view code, std::string_view text) {
    c->out.Add(StatusLine("*", Condition::kOk, code, text));
  };
  c->out.Add(FlagsLine(flags));
  c->out.Add(CountLine(selected->view.size(), "EXISTS"));
  if (c->rev2) {
    c->out.Add(ListLine("LIST", AttributeOf(state->use), state->name, "", c->names));
  } else {
    c->out.Add(CountLine(selected->view.recent_count(), "RECENT"));
  }
  if (first_unseen.has_value()) tell(CodeUnseen(*first_unseen), "first message that was not seen");
  tell(CodeOfPermanentFlags(*selected, state->keywords), "flags that stay");
  tell(CodeUidNext(state->uid_next), "next UID");
  tell(CodeUidValidity(state->uid_validity), "UIDs are valid");
  tell(CodeHighestModseq(selected->view.modseq()), "highest");
  tell(CodeMailboxId(mailboxes::ObjectIdOf(*state)), "id of the mailbox");
}

async::Task<base::Result<std::uint32_t>> CountRecent(Conversation* c, const mailboxes::Folder* mailbox,
                                                     const store::Mailbox* state) {
  const std::uint32_t first = co_await FirstRecent(c, mailbox, std::nullopt);
  // Nobody has opened it since the start: no message has to be looked at.
  if (first <= 1) co_return state->messages;
  if (first >= state->uid_next) co_return 0;
  co_return co_await mailbox->CountFrom(first);
}

// RFC 7162 §3.2.5.1: what has changed in the selected mailbox since the client last saw it.
async::Task<Reply> Resynchronise(Conversation* c, KnownState known) {
  return Run(c, Fetch{.set = std::move(known.uids),
                      .uid = true,
                      .items = {FetchField::kUid, FetchField::kFlags, FetchField::kModseq},
                      .changed_since = known.modseq,
                      .vanished = true});
}

// RFC 6154 §3. Nothing: no mailbox can have these attributes.
std::optional<store::SpecialUse> UseOf(const std::vector<std::string>& attributes) {
  if (attributes.empty()) return store::SpecialUse::kNone;
  const auto* const named = std::ranges::find_if(kSpecialUseNames, [&attributes](const SpecialUseName& one) {
    return EqualsIgnoreCase(one.attribute, attributes.front());
  });
  return attributes.size() > 1 || named == kSpecialUseNames.end() ? std::nullopt : std::optional(named->use);
}

}  // namespace

async::Task<Reply> Run(Conversation* c, Select select) {
  if (select.qresync.has_value() && !c->qresync) co_return Bad("this parameter needs ENABLE QRESYNC");
  // RFC 7162 §3.2.11: what follows is about the new mailbox.
  if (c->selected.has_value()) c->out.Add(StatusLine("*", Condition::kOk, "CLOSED", "left the mailbox"));
  c->selected.reset();  // RFC 3501 §6.3.1: also when the SELECT fails.
  if (select.condstore) EnableCondstore(c);
  if (!c->rev2) co_await c->mail->PrefetchRecent(select.mailbox, !select.read_only);
  auto found = co_await c->mail->Find(std::move(select.mailbox), store::MailboxDetail::kUids);
  if (!found.has_value()) co_return ReplyToFinding(found.error());
  store::MailboxListing* const listing = &found->listing;
  const store::Mailbox& state = listing->mailbox;
  // RFC 4314 §5.2.
  constexpr store::Rights kChanges = store::right::kAllFlags | store::right::kInsert | store::right::kExpunge;
  const bool is_read_only = select.read_only || (found->folder.rights() & kChanges) == 0;
  const std::uint32_t first_recent =
      co_await FirstRecent(c, &found->folder, is_read_only ? std::nullopt : std::optional(state.uid_next));
  Selected selected{.mail = std::move(found->folder),
                    .uid_validity = state.uid_validity,
                    .read_only = is_read_only,
                    .view = MailboxView(std::move(listing->uids), state.highest_modseq, first_recent, state.keywords)};
  selected.view.TellModseqs(c->condstore);
  selected.view.TellVanished(c->qresync);
  selected.view.TellRecent(!c->rev2);
  std::optional<std::uint32_t> first_unseen;
  if (listing->first_unseen.has_value() && !c->rev2) {
    first_unseen = selected.view.SequenceOf(*listing->first_unseen);
  } else if (state.unseen > 0 && !c->rev2) {
    const auto scanned = co_await FirstUnseen(c, &selected);
    if (!scanned.has_value()) co_return ReplyTo(scanned.error());
    first_unseen = *scanned;
  }
  TellState(c, &selected, &state, first_unseen);
  c->selected = std::move(selected);
  if (select.qresync.has_value() && select.qresync->uid_validity == state.uid_validity) {
    if (Reply reply = co_await Resynchronise(c, *std::move(select.qresync)); reply.condition != Condition::kOk) {
      c->selected.reset();
      co_return reply;
    }
  }
  co_return Reply{.condition = Condition::kOk,
                  .code = std::string(is_read_only ? kCodeReadOnly : kCodeReadWrite),
                  .text = select.read_only ? "EXAMINE completed" : "SELECT completed"};
}

async::Task<Reply> Run(Conversation* c, Create create) {
  if (const auto valid = CheckMailboxName(create.mailbox); !valid.has_value()) co_return ReplyTo(valid.error());
  const std::optional<store::SpecialUse> use = UseOf(create.uses);
  if (!use.has_value()) {
    co_return No(kCodeUseAttribute, R"(a mailbox can have one of \Drafts, \Sent, \Junk, \Trash and \Archive)");
  }
  const auto made = co_await c->mail->Create(create.mailbox, *use);
  if (made.has_value()) {
    // The mailbox has been created, even if it cannot be found now.
    const auto found = co_await c->mail->Find(std::move(create.mailbox), store::MailboxDetail::kName);
    co_return Reply{.code = found ? CodeMailboxId(mailboxes::ObjectIdOf(found->listing.mailbox)) : "",
                    .text = "CREATE completed"};
  }
  const bool is_about_use = !create.uses.empty() && made.error().code() == base::Errc::kUnsupported;
  co_return is_about_use ? No(kCodeUseAttribute, made.error().message()) : ReplyTo(made.error());
}

async::Task<Reply> Run(Conversation* c, Delete deletion) {
  const auto deleted = co_await c->mail->Delete(std::move(deletion.mailbox));
  if (!deleted.has_value()) co_return ReplyToFinding(deleted.error());
  // Deleting the selected mailbox leaves it. It may have been renamed since SELECT, so the ids are compared.
  if (c->selected.has_value() && c->selected->mail.id() == *deleted) c->selected.reset();
  co_return Ok("DELETE completed");
}

async::Task<Reply> Run(Conversation* c, Rename rename) {
  if (const auto valid = CheckMailboxName(rename.to); !valid.has_value()) co_return ReplyTo(valid.error());
  const auto renamed = co_await c->mail->Rename(std::move(rename.from), std::move(rename.to));
  co_return renamed.has_value() ? Ok("RENAME completed") : ReplyToFinding(renamed.error());
}

async::Task<Reply> Run(Conversation* c, Subscribe subscribe) {
  const auto valid = CheckMailboxName(subscribe.mailbox);
  if (!valid.has_value()) co_return ReplyTo(valid.error());
  const auto done = co_await c->mail->Subscribe(std::move(subscribe.mailbox), subscribe.subscribe);
  if (!done.has_value()) co_return ReplyTo(done.error());
  co_return Ok(subscribe.subscribe ? "SUBSCRIBE completed" : "UNSUBSCRIBE completed");
}

async::Task<Reply> Run(Conversation* c, Status status) {
  if (AsksForRecent(status.items) && !c->rev2) co_await c->mail->PrefetchRecent(status.mailbox, false);
  const auto told = co_await TellStatusOf(c, std::move(status.mailbox), &status.items);
  co_return told.has_value() ? Ok("STATUS completed") : ReplyToFinding(told.error());
}

bool AsksForRecent(const std::vector<StatusItem>& items) {
  return std::ranges::find(items, StatusItem::kRecent) != items.end();
}

async::Task<Result<>> TellStatusOf(Conversation* c, std::string name, const std::vector<StatusItem>* items) {
  ASSIGN_OR_CO_RETURN(const mailboxes::FoundFolder found,
                      co_await c->mail->Find(std::move(name), store::MailboxDetail::kCounts));
  co_return co_await TellStatus(c, &found.folder, &found.listing.mailbox, items);
}

async::Task<Result<>> TellStatus(Conversation* c, const mailboxes::Folder* mailbox, const store::Mailbox* state,
                                 const std::vector<StatusItem>* items) {
  const auto asks = [items](StatusItem item) { return std::ranges::find(*items, item) != items->end(); };
  MailboxCounts counts{.messages = state->messages,
                       .recent = 0,
                       .uid_next = state->uid_next,
                       .uid_validity = state->uid_validity,
                       .unseen = state->unseen,
                       .size_bytes = state->bytes,
                       .highest_modseq = state->highest_modseq,
                       .append_bytes_max = c->settings->message_bytes_max};
  if (asks(StatusItem::kMailboxId)) counts.mailbox_id = mailboxes::ObjectIdOf(*state);
  if (asks(StatusItem::kHighestModseq)) EnableCondstore(c);
  if (AsksForRecent(*items)) {
    ASSIGN_OR_CO_RETURN(counts.recent, co_await CountRecent(c, mailbox, state));
  }
  if (asks(StatusItem::kDeleted) || asks(StatusItem::kDeletedStorage)) {
    ASSIGN_OR_CO_RETURN(const store::Usage deleted, co_await mailbox->DeletedUsage());
    counts.deleted = deleted.mails;
    counts.deleted_bytes = deleted.bytes;
  }
  c->out.Add(MailboxStatusLine(state->name, *items, counts, c->names));
  co_return Result<>();
}

}  // namespace imap
