#include "search/index_file.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <string_view>

#include "base/bytes.h"
#include "base/crc32c.h"
#include "mail/text/charset.h"
#include "mail/text/search_text.h"
#include "search/terms.h"
#include "search/vocabulary.h"

namespace search {
namespace {

// Raise it with any change to the tables, the words, the terms, or the way a message is decoded.
constexpr std::uint32_t kIndexFormatVersion = 5;

constexpr std::size_t kTextsLookedUpMax = 16;
// Of one text. Once all texts together have so many, no more is looked up.
constexpr std::size_t kCandidatesMax = 200'000;
constexpr std::int64_t kPagesPerMerge = 1000;

// `pgsz` lets a block of FTS5 fit into a page with a checksum, and `hashsize` makes one segment of a batch.
constexpr const char* kSchema = R"(
  PRAGMA auto_vacuum = FULL;
  BEGIN;
  CREATE TABLE coverage (format, last_uid, last_message, uid_validity, highest_modseq, messages, merged_messages);
  CREATE TABLE mailboxes (id INTEGER PRIMARY KEY, last_uid, last_message, uid_validity, highest_modseq, messages);
  CREATE TABLE places (number INTEGER PRIMARY KEY, mailbox, uid);
  CREATE TABLE vocabulary (first_term INTEGER PRIMARY KEY, words);
  CREATE VIRTUAL TABLE terms USING fts5(text, content = '', detail = none, columnsize = 0, tokenize = ascii);
  INSERT INTO terms (terms, rank) VALUES ('pgsz', 4000), ('hashsize', 33554432), ('automerge', 8);
)";

// `word_terms`: the term that each word of the batch has in the file.
std::string TermsText(const Batch& batch, const Batch::Message& message,
                      std::span<const std::optional<Term>> word_terms) {
  std::string text;
  std::vector<Term> trigrams;
  for (const Term term : message.terms) {
    const std::optional<Term> in_file = term < kFirstWord ? term : word_terms[term - kFirstWord];
    if (in_file.has_value()) {
      AppendTerm(*in_file, &text);
    } else {
      AppendTrigrams(batch.words()[term - kFirstWord], batch.trigrams(), &trigrams);
    }
  }
  for (const Term term : trigrams) AppendTerm(term, &text);
  return text;
}

bool IsCertainOfAllTexts(const IndexFile::Found& found, std::int64_t number) {
  return std::ranges::all_of(found.certain,
                             [number](const auto& numbers) { return std::ranges::binary_search(numbers, number); });
}

// Turns the numbers that were found for one text into the UIDs of their mailboxes.
base::Result<> AddPlaces(Database* database, const IndexFile::Found& found, std::size_t text,
                         std::vector<store::MailboxCandidates>* mailboxes) {
  const UidsOrAll& numbers = found.uids[text];
  if (!numbers.has_value()) return {};
  for (store::MailboxCandidates& mailbox : *mailboxes) mailbox.candidates.uids[text].emplace();
  const std::function<bool(const SqlRow&)> add = [&](const SqlRow& row) {
    const store::MailboxId id(static_cast<std::uint64_t>(row.Number(1)));
    const auto mailbox = std::ranges::lower_bound(*mailboxes, id, {}, &store::MailboxCandidates::mailbox);
    if (mailbox == mailboxes->end() || mailbox->mailbox != id) return false;
    const auto uid = static_cast<std::uint32_t>(row.Number(2));
    mailbox->candidates.uids[text]->push_back(uid);
    // Such a message is a candidate of each text, and is added once.
    if (text == 0 && IsCertainOfAllTexts(found, row.Number(0))) mailbox->certain.push_back(uid);
    return false;
  };
  for (const std::uint32_t number : *numbers)
    RETURN_IF_ERROR(database->Run("SELECT * FROM places WHERE number = ?", {number}, add));
  return {};
}

}  // namespace

// A newer ICU folds characters that were unassigned before, so the format includes how all of them are folded.
std::int64_t IndexFormat() {
  static const std::uint32_t format = [] {
    std::string characters;
    for (std::uint32_t code_point = 0x80; code_point < 0x20000; ++code_point) {
      for (const int shift : {24, 16, 8, 0}) characters += static_cast<char>(code_point >> shift);
    }
    return base::Crc32c(base::AsBytes(mail::FoldForSearch(mail::ToUtf8(characters, "utf-32be"))), kIndexFormatVersion);
  }();
  return format;
}

Coverage CoverageIn(const SqlRow& row) {
  return {.last_uid = static_cast<std::uint32_t>(row.Number(1)),
          .last_message = static_cast<std::uint64_t>(row.Number(2)),
          .uid_validity = static_cast<std::uint32_t>(row.Number(3)),
          .highest_modseq = static_cast<std::uint64_t>(row.Number(4)),
          .messages = static_cast<std::uint32_t>(row.Number(5))};
}

base::Result<IndexFile> IndexFile::Create(const std::string& path, const std::atomic<bool>* stop) {
  ASSIGN_OR_RETURN(Database database, Database::Open(path, Database::Mode::kCreate, stop));
  RETURN_IF_ERROR(database.Execute(kSchema));
  RETURN_IF_ERROR(database.Run("INSERT INTO coverage VALUES (?, 0, 0, 0, 0, 0, 0)", {IndexFormat()}));
  RETURN_IF_ERROR(database.Execute("COMMIT"));
  return IndexFile(std::move(database));
}

base::Result<IndexFile> IndexFile::Open(const std::string& path, const std::atomic<bool>* stop) {
  ASSIGN_OR_RETURN(Database database, Database::Open(path, Database::Mode::kExisting, stop));
  bool has_our_format = false;
  RETURN_IF_ERROR(database.Run("SELECT format FROM coverage", {}, [&has_our_format](const SqlRow& row) {
    has_our_format = row.Number(0) == IndexFormat();
    return false;
  }));
  if (!has_our_format) return base::Error(base::Errc::kUnsupported, "another version has written it");
  return IndexFile(std::move(database));
}

base::Result<Coverage> IndexFile::ReadCoverage() {
  Coverage coverage;
  RETURN_IF_ERROR(database_.Run("SELECT * FROM coverage", {}, [&coverage](const SqlRow& row) {
    coverage = CoverageIn(row);
    coverage.merged_messages = static_cast<std::uint32_t>(row.Number(6));
    return false;
  }));
  return coverage;
}

base::Result<IndexFile::Found> IndexFile::Find(std::span<const std::string> texts, Batch::Text kind) {
  RETURN_IF_ERROR(database_.Execute("BEGIN"));
  ASSIGN_OR_RETURN(Found found, LookUpTexts(texts, kind));
  RETURN_IF_ERROR(database_.Execute("COMMIT"));
  return found;
}

base::Result<IndexFile::Found> IndexFile::LookUpTexts(std::span<const std::string> texts, Batch::Text kind) {
  Found found{.coverage = {},
              .uids = std::vector<UidsOrAll>(texts.size()),
              .certain = std::vector<std::vector<std::uint32_t>>(texts.size())};
  ASSIGN_OR_RETURN(found.coverage, ReadCoverage());
  // Listing most of a mailbox takes longer than it saves.
  const auto uids_max =
      std::clamp<std::size_t>(found.coverage.messages - found.coverage.messages / 4, 1000, kCandidatesMax);
  std::size_t candidates = 0;
  for (std::size_t i = 0; i < texts.size() && i < kTextsLookedUpMax && candidates < kCandidatesMax; ++i) {
    ASSIGN_OR_RETURN(LookedUp one, kind == Batch::Text::kOfDocuments
                                       ? LookUpInDocuments(&database_, texts[i], kCandidatesMax)
                                       : LookUp(&database_, texts[i], uids_max));
    found.uids[i] = std::move(one.candidates);
    found.certain[i] = std::move(one.certain);
    if (found.uids[i].has_value()) candidates += found.uids[i]->size();
  }
  return found;
}

base::Result<> IndexFile::Append(const Batch& batch, const Coverage& coverage, std::size_t vocabulary_bytes_max) {
  RETURN_IF_ERROR(BeginWriting());
  RETURN_IF_ERROR(InsertTerms(batch, std::nullopt, vocabulary_bytes_max));
  RETURN_IF_ERROR(database_.Run(
      "UPDATE coverage SET last_uid = ?, last_message = ?, uid_validity = ?, highest_modseq = ?, messages = ?",
      {coverage.last_uid, static_cast<std::int64_t>(coverage.last_message), coverage.uid_validity,
       static_cast<std::int64_t>(coverage.highest_modseq), coverage.messages}));
  return database_.Execute("COMMIT");
}

base::Result<bool> IndexFile::MergeSome() {
  RETURN_IF_ERROR(BeginWriting());
  const std::int64_t changes_before = database_.changes();
  RETURN_IF_ERROR(database_.Run("INSERT INTO terms (terms, rank) VALUES ('merge', ?)", {-kPagesPerMerge}));
  // The command itself counts as one change.
  const bool has_merged = database_.changes() - changes_before > 1;
  if (!has_merged) RETURN_IF_ERROR(database_.Execute("UPDATE coverage SET merged_messages = messages"));
  RETURN_IF_ERROR(database_.Execute("COMMIT"));
  return has_merged;
}

base::Result<MailboxCoverages> IndexFile::ReadMailboxes() {
  MailboxCoverages mailboxes;
  RETURN_IF_ERROR(database_.Run("SELECT * FROM mailboxes", {}, [&mailboxes](const SqlRow& row) {
    mailboxes.emplace_hint(mailboxes.end(), static_cast<std::uint64_t>(row.Number(0)), CoverageIn(row));
    return true;
  }));
  return mailboxes;
}

base::Result<std::vector<store::MailboxCandidates>> IndexFile::FindInMailboxes(std::span<const std::string> texts) {
  RETURN_IF_ERROR(database_.Execute("BEGIN"));
  ASSIGN_OR_RETURN(const Found found, LookUpTexts(texts, Batch::Text::kShown));
  ASSIGN_OR_RETURN(const MailboxCoverages coverages, ReadMailboxes());
  std::vector<store::MailboxCandidates> mailboxes;
  for (const auto& [mailbox, coverage] : coverages) {
    mailboxes.push_back(
        {mailbox, {.indexed_below = coverage.last_uid + 1, .uids = std::vector<UidsOrAll>(texts.size())}});
  }
  for (std::size_t text = 0; text < texts.size(); ++text)
    RETURN_IF_ERROR(AddPlaces(&database_, found, text, &mailboxes));
  RETURN_IF_ERROR(database_.Execute("COMMIT"));
  return mailboxes;
}

base::Result<> IndexFile::AppendParts(const Batch& batch, std::span<const BatchPart> parts) {
  RETURN_IF_ERROR(BeginWriting());
  ASSIGN_OR_RETURN(const Coverage before, ReadCoverage());
  std::uint32_t number = before.messages;
  RETURN_IF_ERROR(InsertTerms(batch, number + 1, kVocabularyBytesMax));
  for (const auto& [mailbox, count, coverage] : parts) {
    const auto id = static_cast<std::int64_t>(mailbox.value());
    for (const Batch::Message& message : batch.messages().subspan(number - before.messages, count))
      RETURN_IF_ERROR(database_.Run("INSERT INTO places VALUES (?, ?, ?)", {++number, id, message.uid}));
    RETURN_IF_ERROR(
        database_.Run("REPLACE INTO mailboxes VALUES (?, ?, ?, ?, ?, ?)",
                      {id, coverage.last_uid, static_cast<std::int64_t>(coverage.last_message), coverage.uid_validity,
                       static_cast<std::int64_t>(coverage.highest_modseq), coverage.messages}));
  }
  RETURN_IF_ERROR(database_.Run("UPDATE coverage SET messages = ?", {number}));
  return database_.Execute("COMMIT");
}

base::Result<> IndexFile::InsertTerms(const Batch& batch, std::optional<std::uint32_t> first_row,
                                      std::size_t vocabulary_bytes_max) {
  ASSIGN_OR_RETURN(const auto word_terms, AddToVocabulary(&database_, batch, vocabulary_bytes_max));
  for (const Batch::Message& message : batch.messages()) {
    const std::uint32_t row = first_row.has_value() ? (*first_row)++ : message.uid;
    const std::string text = TermsText(batch, message, word_terms);
    RETURN_IF_ERROR(database_.Run("INSERT INTO terms (rowid, text) VALUES (?, ?)", {row, text}));
  }
  return {};
}

// Searches are locked out from the first page that is written, so up to 16 MiB stay in memory until the commit.
base::Result<> IndexFile::BeginWriting() {
  return database_.Execute("PRAGMA temp_store = MEMORY; PRAGMA cache_spill = 4096; BEGIN IMMEDIATE");
}

}  // namespace search
