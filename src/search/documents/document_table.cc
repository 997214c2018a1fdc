#include "search/documents/document_table.h"

#include <algorithm>
#include <array>

namespace search {
namespace {

using base::Result;

// Raise it with any change to the tables. All text is then extracted again.
constexpr std::int64_t kDocumentFormatVersion = 1;

// A `state` is a DocumentState. An attachment repeats that of its document, so that a search reads only one index.
constexpr const char* kDocumentSchema = R"(
  PRAGMA auto_vacuum = FULL;
  BEGIN;
  CREATE TABLE format (version, folding);
  CREATE TABLE mailboxes (id INTEGER PRIMARY KEY, last_uid, last_message, uid_validity, highest_modseq, messages,
                          account INTEGER);
  CREATE TABLE documents (id INTEGER PRIMARY KEY AUTOINCREMENT, digest TEXT UNIQUE, state INTEGER, postponed INTEGER);
  CREATE INDEX documents_by_state ON documents (state, postponed);
  CREATE TABLE texts (document INTEGER PRIMARY KEY, text);
  CREATE TABLE attachments (number INTEGER PRIMARY KEY AUTOINCREMENT, account INTEGER, mailbox INTEGER, uid INTEGER,
                            document INTEGER, state INTEGER, UNIQUE (account, mailbox, uid, document, state));
  CREATE INDEX attachments_by_account ON attachments (account);
  CREATE INDEX attachments_by_document ON attachments (document);
  CREATE TABLE released (document INTEGER PRIMARY KEY);
  CREATE TABLE counts (state INTEGER PRIMARY KEY, count);
  INSERT INTO counts VALUES (0, 0), (1, 0), (2, 0);
  CREATE TRIGGER attachment_removed AFTER DELETE ON attachments BEGIN
    INSERT OR IGNORE INTO released VALUES (old.document);
  END;
  CREATE TRIGGER document_added AFTER INSERT ON documents BEGIN
    UPDATE counts SET count = count + 1 WHERE state = new.state;
  END;
  CREATE TRIGGER document_read AFTER UPDATE OF state ON documents BEGIN
    UPDATE counts SET count = count + (state = new.state) - (state = old.state);
  END;
  CREATE TRIGGER document_removed AFTER DELETE ON documents BEGIN
    UPDATE counts SET count = count - 1 WHERE state = old.state;
    DELETE FROM texts WHERE document = old.id;
  END;
)";

// The word indexes refer to attachments by number. Without EXTRA a power cut could undo a commit, and so reuse numbers.
constexpr const char* kDocumentPragmas =
    "PRAGMA secure_delete = ON; PRAGMA synchronous = EXTRA; PRAGMA temp_store = MEMORY; PRAGMA cache_spill = 4096";

template <class Tag>
std::int64_t ToSql(base::Id<Tag> id) {
  return static_cast<std::int64_t>(id.value());
}

template <class Id>
Id IdIn(const SqlRow& row, int column) {
  return Id(static_cast<std::uint64_t>(row.Number(column)));
}

std::uint32_t Uint32In(const SqlRow& row, int column) {
  return static_cast<std::uint32_t>(row.Number(column));
}

}  // namespace

Result<DocumentTable> DocumentTable::Open(const std::string& path, Database::Mode mode, const std::atomic<bool>* stop) {
  ASSIGN_OR_RETURN(Database database, Database::Open(path, mode, stop));
  if (mode == Database::Mode::kCreate) {
    RETURN_IF_ERROR(database.Execute(kDocumentSchema));
    RETURN_IF_ERROR(database.Run("INSERT INTO format VALUES (?, ?)", {kDocumentFormatVersion, IndexFormat()}));
    RETURN_IF_ERROR(database.Execute("COMMIT"));
  }
  bool has_our_format = false;
  RETURN_IF_ERROR(database.Run("SELECT * FROM format", {}, [&has_our_format](const SqlRow& row) {
    has_our_format = row.Number(0) == kDocumentFormatVersion && row.Number(1) == IndexFormat();
    return false;
  }));
  if (!has_our_format) return base::Error(base::Errc::kUnsupported, "another version has written it");
  RETURN_IF_ERROR(database.Execute(kDocumentPragmas));
  return DocumentTable(std::move(database));
}

Result<std::map<store::MailboxId, store::AccountId>> DocumentTable::ListMailboxes() {
  std::map<store::MailboxId, store::AccountId> mailboxes;
  RETURN_IF_ERROR(database_.Run("SELECT id, account FROM mailboxes", {}, [&mailboxes](const SqlRow& row) {
    mailboxes.emplace(IdIn<store::MailboxId>(row, 0), IdIn<store::AccountId>(row, 1));
    return true;
  }));
  return mailboxes;
}

Result<std::optional<ScannedMailbox>> DocumentTable::FindMailbox(store::MailboxId mailbox) {
  std::optional<ScannedMailbox> scanned;
  RETURN_IF_ERROR(database_.Run("SELECT * FROM mailboxes WHERE id = ?", {ToSql(mailbox)}, [&](const SqlRow& row) {
    scanned = {.account = IdIn<store::AccountId>(row, 6), .coverage = CoverageIn(row)};
    return false;
  }));
  return scanned;
}

Result<> DocumentTable::PutMailbox(store::MailboxId mailbox, const ScannedMailbox& scanned) {
  const Coverage& coverage = scanned.coverage;
  return database_.Run(
      "REPLACE INTO mailboxes VALUES (?, ?, ?, ?, ?, ?, ?)",
      {ToSql(mailbox), coverage.last_uid, static_cast<std::int64_t>(coverage.last_message), coverage.uid_validity,
       static_cast<std::int64_t>(coverage.highest_modseq), coverage.messages, ToSql(scanned.account)});
}

Result<> DocumentTable::RemoveMailbox(store::AccountId account, store::MailboxId mailbox) {
  RETURN_IF_ERROR(KeepAttachments(account, mailbox, {}));
  return database_.Run("DELETE FROM mailboxes WHERE id = ?", {ToSql(mailbox)});
}

Result<> DocumentTable::AddAttachment(store::AccountId account, store::MailboxId mailbox, std::uint32_t uid,
                                      std::string_view digest) {
  RETURN_IF_ERROR(database_.Run("INSERT OR IGNORE INTO documents VALUES (NULL, ?, 0, 0)", {digest}));
  return database_.Run(
      "INSERT OR IGNORE INTO attachments SELECT NULL, ?, ?, ?, id, state FROM documents WHERE digest = ?",
      {ToSql(account), ToSql(mailbox), uid, digest});
}

Result<std::vector<Attachment>> DocumentTable::ListAttachments(store::AccountId account,
                                                               const store::DocumentQuery& query) {
  const std::int64_t last_mailbox = query.mailbox == store::MailboxId() ? INT64_MAX : ToSql(query.mailbox);
  std::vector<Attachment> attachments;
  const auto add = [&attachments](const SqlRow& row) {
    attachments.push_back({.number = Uint32In(row, 0),
                           .mailbox = IdIn<store::MailboxId>(row, 1),
                           .uid = Uint32In(row, 2),
                           .document = row.Number(3),
                           .state = static_cast<DocumentState>(row.Number(4))});
    return true;
  };
  RETURN_IF_ERROR(
      database_.Run("SELECT number, mailbox, uid, document, state FROM attachments WHERE account = ? AND "
                    "(mailbox, uid) BETWEEN (?, ?) AND (?, ?) ORDER BY mailbox, uid",
                    {ToSql(account), ToSql(query.mailbox), query.first_uid, last_mailbox, query.last_uid}, add));
  return attachments;
}

Result<> DocumentTable::KeepAttachments(store::AccountId account, store::MailboxId mailbox,
                                        std::span<const std::uint32_t> uids) {
  ASSIGN_OR_RETURN(const std::vector<Attachment> attachments, ListAttachments(account, {.mailbox = mailbox}));
  for (const Attachment& attachment : attachments) {
    if (std::ranges::binary_search(uids, attachment.uid)) continue;
    RETURN_IF_ERROR(database_.Run("DELETE FROM attachments WHERE number = ?", {attachment.number}));
  }
  return {};
}

// Without a condition, the second statement would write to the disk even if the table is empty.
Result<> DocumentTable::RemoveUnusedDocuments() {
  return database_.Execute(
      "DELETE FROM documents WHERE id IN released AND NOT EXISTS (SELECT 1 FROM attachments WHERE document = id);"
      "DELETE FROM released WHERE document > 0");
}

Result<std::vector<WaitingDocument>> DocumentTable::ListWaiting(std::uint32_t limit) {
  std::vector<WaitingDocument> waiting;
  const auto add = [&waiting](const SqlRow& row) {
    waiting.push_back({std::string(row.Bytes(0)), IdIn<store::MailboxId>(row, 1), Uint32In(row, 2)});
    return true;
  };
  RETURN_IF_ERROR(
      database_.Run("SELECT digest, mailbox, uid FROM documents CROSS JOIN attachments "
                    "ON number = (SELECT max(number) FROM attachments WHERE document = id) "
                    "WHERE documents.state = 0 AND postponed = 0 ORDER BY id DESC LIMIT ?",
                    {limit}, add));
  return waiting;
}

Result<std::vector<store::AccountId>> DocumentTable::PutText(const ExtractedText& extracted) {
  const auto state = static_cast<std::int64_t>(extracted.state);
  std::int64_t id = 0;
  RETURN_IF_ERROR(database_.Run(
      "UPDATE documents SET state = ?1, postponed = (?1 = 0) WHERE digest = ?2 AND state = 0 RETURNING id",
      {state, extracted.digest}, [&id](const SqlRow& row) {
        id = row.Number(0);
        return true;
      }));
  std::vector<store::AccountId> accounts;
  if (id == 0 || extracted.state == DocumentState::kWaiting) return accounts;
  if (!extracted.text.empty()) RETURN_IF_ERROR(database_.Run("INSERT INTO texts VALUES (?, ?)", {id, extracted.text}));
  RETURN_IF_ERROR(database_.Run(
      "INSERT INTO attachments SELECT NULL, account, mailbox, uid, document, ? FROM attachments WHERE document = ?",
      {state, id}));
  RETURN_IF_ERROR(database_.Run("DELETE FROM attachments WHERE document = ? AND state = 0 RETURNING account", {id},
                                [&accounts](const SqlRow& row) {
                                  accounts.push_back(IdIn<store::AccountId>(row, 0));
                                  return true;
                                }));
  return accounts;
}

Result<> DocumentTable::ResumePostponed() {
  return database_.Execute("UPDATE documents SET postponed = 0 WHERE state = 0 AND postponed = 1");
}

Result<> DocumentTable::ReadText(std::int64_t document, const std::function<void(std::string_view)>& visit) {
  return database_.Run("SELECT text FROM texts WHERE document = ?", {document}, [&visit](const SqlRow& row) {
    visit(row.Bytes(0));
    return false;
  });
}

Result<ExtractedText> DocumentTable::FindText(const std::string& digest) {
  ExtractedText extracted{.digest = digest};
  RETURN_IF_ERROR(database_.Run("SELECT state, text FROM documents LEFT JOIN texts ON document = id WHERE digest = ?",
                                {digest}, [&extracted](const SqlRow& row) {
                                  extracted.state = static_cast<DocumentState>(row.Number(0));
                                  extracted.text = row.Bytes(1);
                                  return false;
                                }));
  return extracted;
}

Result<> DocumentTable::ReadTextsAfter(store::AccountId account, std::uint32_t after,
                                       const std::function<bool(std::uint32_t, std::string_view)>& visit) {
  return database_.Run(
      "SELECT number, text FROM attachments LEFT JOIN texts USING (document) "
      "WHERE account = ? AND number > ? AND state > 0 ORDER BY number",
      {ToSql(account), after}, [&visit](const SqlRow& row) { return visit(Uint32In(row, 0), row.Bytes(1)); });
}

// The plus sign makes SQLite use the index that has all three columns.
Result<std::uint32_t> DocumentTable::CountTextsUpTo(store::AccountId account, std::uint32_t last) {
  std::uint32_t count = 0;
  RETURN_IF_ERROR(database_.Run("SELECT count(*) FROM attachments WHERE account = ? AND +number <= ? AND state > 0",
                                {ToSql(account), last}, [&count](const SqlRow& row) {
                                  count = Uint32In(row, 0);
                                  return false;
                                }));
  return count;
}

Result<DocumentCounts> DocumentTable::Count() {
  std::array<std::uint64_t, 3> counts{};
  RETURN_IF_ERROR(database_.Run("SELECT * FROM counts", {}, [&counts](const SqlRow& row) {
    counts.at(Uint32In(row, 0)) = static_cast<std::uint64_t>(row.Number(1));
    return true;
  }));
  return DocumentCounts{.waiting = counts[0], .complete = counts[1], .incomplete = counts[2]};
}

}  // namespace search
