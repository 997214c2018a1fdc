// What a front and the node that serves say to each other. docs/format/fronts.md
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "auth/authenticator.h"
#include "auth/session_registry.h"
#include "base/clock.h"
#include "base/result.h"
#include "filter/training/learn_labels.h"
#include "replog/types.h"
#include "smtp/intake/mail_mark.h"
#include "smtp/server/submission_limit.h"
#include "store/types.h"

namespace front {

namespace word {

// ---- A front's mails, by numbers of its own: the calls of smtp::Answer ----

struct Begin {
  std::uint64_t mail = 0;
  std::uint64_t connection = 0;  // Equal for two mails that came by the same one.
  std::string mark;
};
struct Begun {
  base::WallTime date;
  base::Result<std::vector<std::uint32_t>> repeated;
};
struct Stored {
  std::uint64_t mail = 0;
  replog::PartitionId partition;
  replog::Index entry;
};
struct MayBeStored {
  std::uint64_t mail = 0;
  replog::PartitionId partition;
};
struct Arrived {
  std::uint64_t mail = 0;
};
struct End {
  std::uint64_t mail = 0;
};
// The same as Arrived, of a mail of an earlier conversation.
struct HadArrived {
  smtp::MailMark::Digest digest{};
  replog::PartitionId partition;
  replog::Index entry;
};
// Of the node that serves, when an equal mail comes. The answer is a net::Receipt.
struct AskReceipt {
  std::uint64_t mail = 0;
};
struct Receipt {
  bool has_all = false;
  bool is_leaving = false;
  bool is_gone = false;
};

// ---- Recipients that only the secrets of the node that serves explain ----

struct AskOfAddress {
  bool is_release = false;  // Else it looks like the sender of forwarded mail.
  std::string address;
};
struct AddressSaid {
  base::Result<std::optional<std::string>> original_sender;
};

// ---- What the filter knows ----

struct Model {
  std::string bytes;
};
struct Lesson {
  std::string mail;
  bool is_spam = false;
  std::string account;
};
// From a front it is an offer; from the node that serves it was learned.
struct Implicit {
  filter::ImplicitLesson lesson;
};
struct Fact {
  std::string bytes;  // filter/reputation/known_facts.h
};
struct DmarcCounts {
  std::string bytes;
};

// ---- What the sessions of users share ----

struct AskTurn {
  auth::Attempt attempt;
};
struct Turn {
  base::Result<std::uint32_t> wait_ms;
};
struct Login {
  auth::Attempt attempt;
  bool is_right = false;
};
// Its password is another one, or it is new or gone.
struct NewCredentials {
  std::string account;
};
// What must not differ between nodes, though no reload can change it.
struct Site {
  std::string scram_secret;
  std::string uidl_format;
};
struct Submitted {
  std::string account;
  std::uint64_t recipients = 0;
  smtp::SubmissionLimit::Rates rates;
};
struct AskRecent {
  store::MailboxId mailbox;
  std::optional<std::uint32_t> claimed_below;
};
struct Recent {
  std::uint32_t first = 0;
};
struct AskMaildrop {
  store::AccountId account;
};
struct Maildrop {
  bool is_given = false;
};
struct MaildropLeft {
  store::AccountId account;
};
struct Labelled {
  filter::LabelledMails mails;
};

// ---- The calls of auth::SessionRegistry at a front ----

struct AskSessions {
  auth::SessionQuery query;
};
struct Sessions {
  std::vector<auth::SessionFacts> sessions;
};
struct EndSessions {
  std::string account;
  auth::EndReason reason = auth::EndReason::kKicked;
};
struct SessionsEnded {
  std::uint32_t count = 0;
};
struct KeepSessions {
  auth::SessionCredentials old;
  std::string new_password_hash;
};

// ---- The node that serves ----

// The first one also says that the front has all that it needs.
struct Load {
  std::vector<base::Result<>> admissions;
  std::uint32_t backlog_ms = 0;
  std::uint32_t parked_wait_permille = 0;
};
// What was heard of its accounts is believed no longer.
struct Changed {
  replog::PartitionId partition;
};
// It is about to hand over.
struct Leave {
  std::uint32_t grace_ms = 0;
};

}  // namespace word

// A word's number is its place here: never put one between others.
using Word =
    std::variant<word::Begin, word::Begun, word::Stored, word::Arrived, word::End, word::AskReceipt, word::Receipt,
                 word::AskOfAddress, word::AddressSaid, word::Model, word::Lesson, word::Fact, word::DmarcCounts,
                 word::Load, word::Leave, word::Changed, word::HadArrived, word::AskTurn, word::Turn, word::Login,
                 word::Site, word::Submitted, word::AskRecent, word::Recent, word::AskMaildrop, word::Maildrop,
                 word::MaildropLeft, word::Labelled, word::MayBeStored, word::NewCredentials, word::Implicit,
                 word::AskSessions, word::Sessions, word::EndSessions, word::SessionsEnded, word::KeepSessions>;

// Whether it answers a question.
bool IsReply(const Word& word);
// Whether it comes with each mail or login, and may arrive a moment late.
bool MayWaitForBatch(const Word& word);

std::string Encode(const Word& word);
// Of hostile bytes. Errors: kUnsupported.
base::Result<Word> DecodeWord(std::string_view bytes);

}  // namespace front
