// compliance.search and compliance.export. docs/design/legal-hold.md, "The search"
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/audit_log.h"
#include "accounts/rights/search_right.h"
#include "accounts/role.h"
#include "admin/compliance/commands.h"
#include "admin/compliance/mail_query.h"
#include "admin/compliance/mail_walk.h"
#include "admin/control/json_values.h"
#include "auth/sealed_text.h"
#include "base/base64.h"
#include "base/base64_url.h"
#include "base/record.h"
#include "console/mail_preview.h"
#include "mail/text/csv.h"
#include "store/deleted/hold_copy.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::chrono::milliseconds kSearchPageTime{300};
constexpr std::size_t kSearchPageRowsMax = 100;
constexpr std::uint64_t kExportPageBytes = 256u << 10;
constexpr std::chrono::hours kSearchCursorLifetime{24};
constexpr std::chrono::seconds kSearchAuditWaitMax{10};
constexpr std::size_t kExportNameBytesMax = 100;

// It is sealed for one caller and one query. So a page after the first proves that the audit log has the query.
struct SearchCursor {
  static constexpr std::uint8_t kRecordVersion = 1;

  base::WallTime began{};
  std::uint64_t accounts = 0;
  std::uint64_t offset = 0;  // How much of the hit has been exported.
  WalkPosition position{};

  friend auto Fields(base::Of<SearchCursor> auto& v) {
    return std::tie(v.began, v.accounts, v.offset, v.position, v.position.shards);
  }
};

// One call of a search or an export. Borrows the parts and the request.
class SearchPage {
 public:
  SearchPage(const SearchParts* parts, std::string_view action, const op::MailQuery* request)
      : parts_(parts), site_(parts->accounts->site), action_(action), request_(request) {}

  Task<Result<>> Open() {
    ASSIGN_OR_CO_RETURN(imap::SearchKey query, KeyOfQuery(*request_));
    ASSIGN_OR_CO_RETURN(SearchScope scope, ScopeOfQuery(*request_));
    // The right is checked for each page, so a search ends with it.
    const Result<> permitted = co_await Permit(&scope);
    if (request_->after.empty()) {
      CO_RETURN_IF_ERROR(co_await Audit(permitted));
      if (!request_->accounts.empty() || !request_->domains.empty())
        CO_RETURN_IF_ERROR(co_await scope.CheckEachHasAccounts(site_->mail));
      cursor_.began = site_->clock->WallNow();
      ASSIGN_OR_CO_RETURN(cursor_.accounts, co_await scope.Count(site_->mail));
    } else {
      CO_RETURN_IF_ERROR(permitted);
      CO_RETURN_IF_ERROR(ReadCursor());
    }
    is_confined_ = scope.is_confined;
    walk_ = std::make_unique<MailWalk>(&parts_->reader, std::move(scope), std::move(query), cursor_.position);
    ends_at_ = site_->clock->SteadyNow() + kSearchPageTime;
    co_return Result<>();
  }

  // Returns nothing if the search is done, or the page has used up its time or its room for warnings.
  Task<Result<std::optional<WalkHit>>> NextHit() {
    while (!walk_->is_done() && !walk_->has_many_warnings() && site_->clock->SteadyNow() < ends_at_) {
      if (walk_->position().hit) co_return walk_->position().hit;
      const bool begins_account = walk_->position().account == store::AccountId();
      CO_RETURN_IF_ERROR(co_await walk_->Step());
      if (is_confined_ && begins_account && !walk_->is_done()) CO_RETURN_IF_ERROR(co_await SkipIfArchive());
    }
    co_return std::nullopt;
  }

  MailWalk* walk() { return walk_.get(); }
  std::uint64_t& offset() { return cursor_.offset; }

  json::object Finish(json::object answer) {
    cursor_.position = walk_->position();
    answer["accounts"] = cursor_.accounts;
    answer["accounts_searched"] = cursor_.position.accounts_searched;
    if (!walk_->warnings().empty()) answer["warnings"] = JsonTexts(walk_->warnings());
    if (!walk_->is_done())
      answer["next"] = base::EncodeBase64Url(auth::Seal(parts_->secret(), Purpose(), base::EncodeRecord(cursor_)));
    return answer;
  }

 private:
  // Whoever can use the control socket can read the volume too, and needs no right.
  Task<Result<>> Permit(SearchScope* scope) const {
    const std::string& actor = request_->caller().actor;
    if (actor.empty()) co_return Result<>();
    const Error no_right(Errc::kDenied, actor + " lacks the right to search across mailboxes, which no role includes");
    if (CanonicalAddress(request_->address.text()).value_or("") != actor) co_return Error(no_right);
    ASSIGN_OR_CO_RETURN(const store::Account account, co_await site_->mail->FindAccount(actor));
    ASSIGN_OR_CO_RETURN(const auto right,
                        co_await accounts::ReadRow<accounts::SearchRight>(site_->mail, accounts::KeyOf(account.id)));
    if (!right) co_return Error(no_right);
    if (right->domains.empty()) co_return Result<>();
    ASSIGN_OR_CO_RETURN(const std::vector<std::string> own, co_await accounts::DomainsOf(site_->mail, *right));
    std::vector<std::string> asked = scope->domains;
    for (const std::string& address : scope->addresses) asked.emplace_back(accounts::DomainOf(address));
    const auto is_own = [&own](const std::string& domain) { return std::ranges::count(own, domain) > 0; };
    if (own.empty() || !std::ranges::all_of(asked, is_own))
      co_return Error(Errc::kDenied, fmt::format("{} may search only these domains: {}", actor, fmt::join(own, ", ")));
    if (asked.empty()) scope->domains = own;
    scope->is_confined = true;
    co_return Result<>();
  }

  // An archive's address says nothing about whose mail it has.
  Task<Result<>> SkipIfArchive() {
    const WalkPosition& at = walk_->position();
    const Result<bool> is_archive = co_await accounts::IsOrWasArchive(site_, {.id = at.account, .address = at.address});
    if (!accounts::IsNotFound(is_archive)) CO_RETURN_IF_ERROR(is_archive);
    if (is_archive.value_or(false)) walk_->SkipAccount("is an archive, and needs the right for all domains");
    co_return Result<>();
  }

  // Unlike a change, a search does not go on if its entry cannot be stored.
  Task<Result<>> Audit(Result<> permitted) const {
    std::vector<std::string> places = request_->accounts;
    places.insert(places.end(), request_->domains.begin(), request_->domains.end());
    accounts::AuditEntry entry = AuditEntryOf(request_->caller());
    entry.action = action_;
    entry.target = fmt::format("{}", fmt::join(places, " "));
    entry.details = QueryText();
    if (entry.details.size() > accounts::AuditLog::kTextBytesMax)
      co_return Error(Errc::kInvalid, "the query is too long for the audit log; name fewer accounts or domains");
    if (!permitted) entry.error = permitted.error().message();
    const bool is_stored = co_await parts_->audit->Add(std::move(entry), kSearchAuditWaitMax);
    if (!permitted || is_stored) co_return permitted;
    co_return Error(Errc::kBusy, "the audit log cannot be written, so nothing was searched; see `posthorn status`");
  }

  Result<> ReadCursor() {
    const std::optional<std::string> bytes =
        auth::Unseal(parts_->secret(), Purpose(), base::DecodeBase64Url(request_->after).value_or(""));
    if (!bytes) return Error(Errc::kInvalid, R"("after" must be the "next" of the page before, with the same query)");
    ASSIGN_OR_RETURN(auto decoded, base::DecodeRecord<SearchCursor>(*bytes));
    cursor_ = std::move(decoded.record);
    if (site_->clock->WallNow() - cursor_.began < kSearchCursorLifetime) return {};
    return Error(Errc::kInvalid, "this search is more than a day old; begin it again");
  }

  // In the order of the declaration, whatever that of the request.
  std::string QueryText() const {
    json::object query;
    for (const op::Argument& argument : op::ArgumentsOf<op::MailQuery>()) {
      const json::value* const value = request_->given().members().if_contains(argument.name);
      if (value == nullptr || argument.name == "after" || argument.name == "address") continue;
      if (*value != "" && *value != json::value(json::array())) query[argument.name] = *value;
    }
    return json::serialize(query);
  }

  std::string Purpose() const { return fmt::format("{}\n{}\n{}", action_, NameOf(request_->caller()), QueryText()); }

  const SearchParts* parts_;
  const accounts::Site* site_;
  const std::string action_;
  const op::MailQuery* request_;
  bool is_confined_ = false;
  SearchCursor cursor_;
  std::unique_ptr<MailWalk> walk_;
  base::SteadyTime ends_at_;
};

// A hold's own copies are stored among the deleted mail, but nobody has deleted them.
bool WasHitDeleted(const WalkPosition& at) {
  return at.is_in_deleted && at.folder != store::kHoldCopyFolder;
}

json::object HitJson(const WalkPosition& at, const WalkHit& hit, std::string_view head) {
  return {{"address", JsonText(at.address)},
          {"folder", JsonText(hit.folder)},
          {"received", JsonTime(hit.received)},
          {"from", console::ReadableField(head, "From")},
          {"to", console::ReadableField(head, "To")},
          {"subject", console::ReadableField(head, "Subject")},
          {"bytes", hit.size_bytes},
          {"is_deleted", WasHitDeleted(at)},
          {"is_of_removed_account", at.is_removed}};
}

Answer SearchAcrossMailboxes(const SearchParts* parts, op::ComplianceSearch request) {
  SearchPage page(parts, op::ComplianceSearch::kDeclaration.name, &request);
  CO_RETURN_IF_ERROR(co_await page.Open());
  json::array rows;
  while (rows.size() < kSearchPageRowsMax) {
    ASSIGN_OR_CO_RETURN(const std::optional<WalkHit> hit, co_await page.NextHit());
    if (!hit) break;
    ASSIGN_OR_CO_RETURN(const std::optional<std::string> head, co_await page.walk()->Read(0));
    if (head) rows.push_back(HitJson(page.walk()->position(), *hit, *head));
    page.walk()->DropHit();
  }
  co_return page.Finish({{"mails", std::move(rows)}});
}

// It is unique by its ids, and safe on every file system.
std::string ExportFileName(const WalkPosition& at, const WalkHit& hit) {
  std::string name = at.address.substr(0, kExportNameBytesMax);
  const auto is_unsafe = [](char c) { return !std::string_view("abcdefghijklmnopqrstuvwxyz0123456789@.").contains(c); };
  std::ranges::replace_if(name, is_unsafe, '_');
  if (at.is_in_deleted)
    return fmt::format("{}-{}-{:x}-{}.eml", name, WasHitDeleted(at) ? "deleted" : "hold", at.account.value(),
                       hit.number);
  return fmt::format("{}-{:x}-{}.eml", name, at.mailbox.value(), hit.number);
}

std::string ManifestHeading() {
  return mail::FormatCsvRow({"file", "account", "account_id", "account_removed", "folder", "deleted", "received",
                             "from", "to", "subject", "message_id", "bytes", "complete"});
}

std::string ManifestLine(const WalkPosition& at, const WalkHit& hit, std::string_view head, bool is_complete) {
  const auto word = [](bool is_so) { return is_so ? "yes" : "no"; };
  const auto field = [head](std::string_view name) { return console::ReadableField(head, name); };
  return mail::FormatCsvRow({ExportFileName(at, hit), at.address, accounts::KeyOf(at.owner()), word(at.is_removed),
                             hit.folder, word(WasHitDeleted(at)), std::string(JsonTime(hit.received)), field("From"),
                             field("To"), field("Subject"), field("Message-ID"), std::to_string(hit.size_bytes),
                             word(is_complete)});
}

Answer ExportAcrossMailboxes(const SearchParts* parts, op::ComplianceExport request) {
  SearchPage page(parts, op::ComplianceExport::kDeclaration.name, &request);
  CO_RETURN_IF_ERROR(co_await page.Open());
  MailWalk* const walk = page.walk();
  json::array pieces;
  std::string manifest = request.after.empty() ? ManifestHeading() : std::string();
  for (std::uint64_t bytes = 0; bytes < kExportPageBytes && pieces.size() < kSearchPageRowsMax;) {
    ASSIGN_OR_CO_RETURN(const std::optional<WalkHit> hit, co_await page.NextHit());
    if (!hit) break;
    const std::uint64_t offset = page.offset();
    ASSIGN_OR_CO_RETURN(std::optional<std::string> piece, co_await walk->Read(offset));
    const std::uint64_t end = offset + (piece ? piece->size() : 0);
    const bool is_last = !piece || end >= hit->size_bytes;
    pieces.push_back(json::object{{"file", ExportFileName(walk->position(), *hit)},
                                  {"base64", base::EncodeBase64(piece.value_or(""))},
                                  {"is_last", is_last}});
    bytes += end - offset;
    page.offset() = is_last ? 0 : end;
    if (!is_last) continue;
    if (offset > 0) {
      ASSIGN_OR_CO_RETURN(piece, co_await walk->Read(0));
    }
    manifest += ManifestLine(walk->position(), *hit, piece.value_or(""), end >= hit->size_bytes);
    walk->DropHit();
  }
  co_return page.Finish({{"pieces", std::move(pieces)}, {"manifest", JsonText(manifest)}});
}

}  // namespace

void AddMailSearchCommands(const SearchParts* parts, CommandTable* table) {
  parts->reader.AddTo(table);
  table->Add<op::ComplianceSearch>(SearchAcrossMailboxes, parts);
  table->Add<op::ComplianceExport>(ExportAcrossMailboxes, parts);
}

}  // namespace admin
