#include "jmap/email/email_get.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <span>
#include <tuple>
#include <utility>

#include "base/bounded_table.h"
#include "base/guarded.h"
#include "base/log.h"
#include "jmap/api/standard_methods.h"
#include "jmap/email/email_bytes.h"
#include "jmap/email/email_content.h"
#include "jmap/email/email_parse.h"
#include "jmap/email/email_properties.h"
#include "jmap/email/keywords.h"
#include "jmap/proto/request.h"
#include "jmap/proto/values.h"

namespace jmap {
namespace {

using mailboxes::AccountView;

// A summary never changes, and costs a read of the whole message. With them a page of a list needs only the list
// fields, which the store has in memory. An entry has about 500 bytes, and at most 1,100.
using SummaryCache = base::Guarded<base::BoundedTable<BodySummary>>;
constexpr std::size_t kCachedSummariesMax = 20'000;

// An Email of the response.
struct ListedEmail {
  mailboxes::Email email;
  std::string id;
  std::optional<BodySummary> summary{};
  std::optional<store::MailPart> needed{};
  store::MailboxId mailbox{};  // With the UID, the copy that is read.
  std::uint32_t uid = 0;
  std::optional<json::object> object{};  // Nothing: it could not be read.
};

// One call of Email/get.
class EmailGetter {
 public:
  EmailGetter(Call* call, AccountView* view, const EmailShape* shape, SummaryCache* cache)
      : call_(call), view_(view), shape_(shape), cache_(cache), content_(call->context, shape) {}

  async::Task<Reply> Run(std::vector<std::string> ids);

 private:
  void Plan(ListedEmail* listed) const;
  // They are in one mailbox, ascend by UID, and need the same part.
  async::Task<Outcome<>> ReadBatch(std::span<ListedEmail* const> batch);
  async::Task<Outcome<>> Describe(ListedEmail* listed, std::optional<std::string> text);
  json::value MetadataOf(const ListedEmail& listed, EmailField field) const;
  std::string CacheKeyOf(const ListedEmail& listed) const { return call_->account->id + listed.id; }

  Call* call_;
  AccountView* view_;
  const EmailShape* shape_;
  SummaryCache* cache_;
  EmailContent content_;
  std::optional<mailboxes::Snoozes> snoozes_;  // If the shape asks for them.
};

std::size_t SizeOfFirstBatch(std::span<ListedEmail* const> emails) {
  constexpr std::size_t kBatchEmailsMax = 64;
  constexpr std::uint64_t kBatchBytesMax = 4u << 20;
  const ListedEmail& first = *emails.front();
  std::uint64_t bytes = 0;
  std::size_t count = 0;
  for (const ListedEmail* const listed : emails.first(std::min(emails.size(), kBatchEmailsMax))) {
    if (listed->needed != first.needed || listed->mailbox != first.mailbox || bytes > kBatchBytesMax) break;
    if (first.needed == store::MailPart::kWhole) bytes += listed->email.size_bytes();
    ++count;
  }
  return count;
}

async::Task<Reply> EmailGetter::Run(std::vector<std::string> ids) {
  if (shape_->Has(EmailField::kSnoozed)) {
    if (!call_->context->Uses(kSnoozeCapability))
      co_return InvalidArguments("snoozed needs its capability in \"using\"");
    ASSIGN_OR_CO_RETURN(snoozes_, co_await mailboxes::Snoozes::Read(view_));
  }
  std::vector<ListedEmail> emails;
  std::vector<std::string> not_found;
  for (std::string& text : ids) {
    const std::optional<store::EmailId> id = store::ParseEmailId(text);
    if (const auto email = id.has_value() ? view_->Find(*id) : std::nullopt) {
      Plan(&emails.emplace_back(ListedEmail{.email = *email, .id = std::move(text)}));
    } else {
      not_found.push_back(std::move(text));
    }
  }
  std::vector<ListedEmail*> by_place;
  by_place.reserve(emails.size());
  for (ListedEmail& listed : emails) by_place.push_back(&listed);
  std::ranges::sort(by_place, {}, [](const ListedEmail* e) { return std::tuple(e->needed, e->mailbox, e->uid); });
  for (std::span<ListedEmail* const> rest = by_place; !rest.empty();) {
    const std::size_t count = SizeOfFirstBatch(rest);
    CO_RETURN_IF_ERROR(co_await ReadBatch(rest.first(count)));
    rest = rest.subspan(count);
  }
  json::array list;
  list.reserve(emails.size());
  for (ListedEmail& listed : emails) {
    if (listed.object.has_value()) {
      list.emplace_back(*std::move(listed.object));
    } else {
      not_found.push_back(std::move(listed.id));
    }
  }
  co_return GetResponse(*call_, view_->states().email, std::move(list), not_found);
}

void EmailGetter::Plan(ListedEmail* listed) const {
  if (content_.has_summary()) {
    const std::string key = CacheKeyOf(*listed);
    cache_->With([&](base::BoundedTable<BodySummary>& table) {
      if (table.Find(key) != nullptr) listed->summary = table.Touch(key);
    });
  }
  listed->needed = content_.NeededPart(listed->summary.has_value());
  if (!listed->needed.has_value()) return;
  const mailboxes::EmailCopy copy = listed->email.copies().front();
  listed->mailbox = copy.mailbox;
  listed->uid = copy.uid;
}

async::Task<Outcome<>> EmailGetter::ReadBatch(std::span<ListedEmail* const> batch) {
  std::vector<std::optional<std::string>> texts(batch.size());
  const ListedEmail& first = *batch.front();
  if (first.needed.has_value() && (batch.size() > 1 || first.needed != store::MailPart::kWhole)) {
    std::vector<std::uint32_t> uids;
    for (const ListedEmail* const listed : batch) uids.push_back(listed->uid);
    const mailboxes::Folder folder = view_->OpenFolder(*view_->FindFolder(first.mailbox));
    auto read = co_await folder.ReadMany(std::move(uids), *first.needed);
    // After an error each is read by itself, which looks for other copies and reports what still fails.
    if (read.has_value()) texts = *std::move(read);
  }
  async::Turn& turn = call_->context->turn();
  for (std::size_t i = 0; i < batch.size(); ++i) {
    const Outcome<> described = co_await Describe(batch[i], std::move(texts[i]));
    if (turn.IsOver()) co_await turn.Pass();
    if (described.has_value()) continue;
    const std::optional<base::Error>& cause = described.error().cause();
    if (cause.has_value() && cause->code() == base::Errc::kCorrupt) {
      // JMAP has no error for one record of a /get, and a damaged message must not hide the others of its page.
      base::LogError("jmap_corrupt", {{"account", call_->account->address}, {"reason", cause->message()}});
    } else if (!cause.has_value() || cause->code() != base::Errc::kNotFound) {
      co_return described;
    }
  }
  co_return Outcome<>();
}

async::Task<Outcome<>> EmailGetter::Describe(ListedEmail* listed, std::optional<std::string> text) {
  json::object object(shape_->properties.size());
  for (const Property<EmailField>& property : shape_->properties) {
    if (property.field >= EmailField::kHeader) continue;
    CO_RETURN_IF_ERROR(content_.Spend(SerializedSize(object[property.name] = MetadataOf(*listed, property.field))));
  }
  EmailBytes bytes(view_, listed->email);
  mailboxes::MessageReader reader = bytes.NewReader(&call_->context->turn());
  if (text.has_value()) reader.Provide(*std::move(text), *listed->needed);
  const bool was_cached = listed->summary.has_value();
  CO_RETURN_IF_ERROR(co_await content_.AddTo(&object, &reader, listed->id, &listed->summary));
  if (!was_cached && listed->summary.has_value()) {
    const std::string key = CacheKeyOf(*listed);
    cache_->With([&](base::BoundedTable<BodySummary>& table) { table.Touch(key) = *std::move(listed->summary); });
  }
  listed->object = std::move(object);
  co_return Outcome<>();
}

json::value EmailGetter::MetadataOf(const ListedEmail& listed, EmailField field) const {
  const mailboxes::Email& email = listed.email;
  switch (field) {
    case EmailField::kThreadId:
      return json::value(store::FormatId(email.thread()));
    case EmailField::kMailboxIds: {
      json::object ids;
      for (const store::MailboxId id : email.mailboxes()) {
        ids[store::FormatId(store::FolderId{id, view_->FindFolder(id)->uid_validity})] = true;
      }
      return ids;
    }
    case EmailField::kKeywords:
      return KeywordsOf(email.flags());
    case EmailField::kSize:
      return email.size_bytes();
    case EmailField::kReceivedAt:
      return json::value(FormatUtcDate(std::chrono::floor<std::chrono::seconds>(email.received_at())));
    case EmailField::kSnoozed:
      return SnoozedValue(snoozes_->Of(email.id()));
    default:
      return json::value(listed.id);  // The id of the message's blob too.
  }
}

async::Task<Reply> GetEmails(std::shared_ptr<SummaryCache> cache, Call* call) {
  EmailShape shape = ReadBodyArguments(&call->arguments);
  ASSIGN_OR_CO_RETURN(GetRequest request, ReadGet(call));
  ASSIGN_OR_CO_RETURN(shape.properties, ParseEmailProperties(request.properties, DefaultProperties::kOfGet));
  ASSIGN_OR_CO_RETURN(AccountView* const view, co_await call->View());
  if (!request.ids.has_value()) {
    CO_RETURN_IF_ERROR(CheckGetSize(*call, view->email_count()));
    std::vector<std::string>* const ids = &request.ids.emplace();
    co_await view->ForEach(std::nullopt, AccountView::Direction::kOldestFirst, [ids](const mailboxes::Email& email) {
      ids->push_back(store::FormatId(email.id()));
      return true;
    });
  }
  EmailGetter getter(call, view, &shape, cache.get());
  co_return co_await getter.Run(*std::move(request.ids));
}

}  // namespace

void AddEmailReading(Api* api) {
  // Shared by the table of methods and the calls that are running.
  auto cache = std::make_shared<SummaryCache>(kCachedSummariesMax);
  api->Add(Method{"Email/get", kMailCapability, Method::Access::kReads, std::bind_front(GetEmails, std::move(cache))});
  api->Add(Method{"Email/parse", kMailCapability, Method::Access::kReads, ParseEmails});
}

}  // namespace jmap
