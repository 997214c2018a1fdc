#include "jmap/email/email_get.h"

#include <functional>
#include <memory>
#include <span>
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
#include "mailboxes/read/email_messages.h"

namespace jmap {
namespace {

using mailboxes::AccountView;
using mailboxes::MessageReader;

// A summary never changes, and costs a read of the whole message. With them a page of a list needs only the list
// fields, which the store has in memory. An entry has about 500 bytes, and at most 1,100.
using SummaryCache = base::Guarded<base::BoundedTable<BodySummary>>;
constexpr std::size_t kCachedSummariesMax = 20'000;

// An Email of the response.
struct ListedEmail {
  mailboxes::Email email;
  std::string id;
  std::optional<BodySummary> summary{};
  std::optional<json::object> object{};  // Nothing: it could not be read.
};

// One call of Email/get.
class EmailGetter {
 public:
  EmailGetter(Call* call, AccountView* view, const EmailShape* shape, SummaryCache* cache)
      : call_(call), view_(view), shape_(shape), cache_(cache), content_(call->context, shape) {}

  async::Task<Reply> Run(std::vector<std::string> ids);

 private:
  std::optional<BodySummary> FindSummary(const ListedEmail& listed) const;
  // Describes those that need this much of their messages, as far as the view's first copy of each can be read.
  async::Task<Outcome<>> DescribeTogether(std::span<ListedEmail> emails, store::MailPart part);
  async::Task<base::Result<>> Visit(const std::vector<ListedEmail*>* emails, std::size_t position,
                                    MessageReader* reader);
  async::Task<Outcome<>> DescribeAlone(ListedEmail* listed);
  async::Task<Outcome<>> Describe(ListedEmail* listed, MessageReader* reader);
  json::value MetadataOf(const ListedEmail& listed, EmailField field) const;
  std::string CacheKeyOf(const ListedEmail& listed) const { return call_->account->id + listed.id; }

  Call* call_;
  AccountView* view_;
  const EmailShape* shape_;
  SummaryCache* cache_;
  EmailContent content_;
  std::optional<Failure> failure_;             // Of Visit(), which can only return the errors of the store.
  std::optional<mailboxes::Snoozes> snoozes_;  // If the shape asks for them.
};

async::Task<Reply> EmailGetter::Run(std::vector<std::string> ids) {
  if (shape_->Has(EmailField::kSnoozed)) {
    if (!call_->context->Uses(kSnoozeCapability))
      co_return InvalidArguments("snoozed needs its capability in \"using\"");
    ASSIGN_OR_CO_RETURN(snoozes_, co_await mailboxes::Snoozes::Read(view_));
  }
  // For what is described without reading a message. The rest is reserved as it is read.
  constexpr std::uint64_t kPropertyBytes = 64;
  CO_RETURN_IF_ERROR(co_await call_->context->Reserve(kPropertyBytes * shape_->properties.size() * ids.size()));
  std::vector<ListedEmail> emails;
  std::vector<std::string> not_found;
  for (std::string& text : ids) {
    const std::optional<store::EmailId> id = store::ParseEmailId(text);
    if (const auto email = id.has_value() ? view_->Find(*id) : std::nullopt) {
      emails.push_back({.email = *email, .id = std::move(text)});
      emails.back().summary = FindSummary(emails.back());
    } else {
      not_found.push_back(std::move(text));
    }
  }
  for (const store::MailPart part : {store::MailPart::kListFields, store::MailPart::kHeader, store::MailPart::kWhole}) {
    CO_RETURN_IF_ERROR(co_await DescribeTogether(emails, part));
  }
  json::array list;
  list.reserve(emails.size());
  for (ListedEmail& listed : emails) {
    if (!listed.object.has_value()) CO_RETURN_IF_ERROR(co_await DescribeAlone(&listed));
    if (listed.object.has_value()) {
      list.emplace_back(*std::move(listed.object));
    } else {
      not_found.push_back(std::move(listed.id));
    }
  }
  co_return GetResponse(*call_, view_->states().email, std::move(list), not_found);
}

std::optional<BodySummary> EmailGetter::FindSummary(const ListedEmail& listed) const {
  if (!content_.has_summary()) return std::nullopt;
  const std::string key = CacheKeyOf(listed);
  return cache_->With([&](base::BoundedTable<BodySummary>& table) {
    return table.Find(key) == nullptr ? std::nullopt : std::optional(table.Touch(key));
  });
}

async::Task<Outcome<>> EmailGetter::DescribeTogether(std::span<ListedEmail> emails, store::MailPart part) {
  std::vector<ListedEmail*> chosen;
  std::vector<mailboxes::Email> handles;
  for (ListedEmail& listed : emails) {
    if (listed.object.has_value() || content_.NeededPart(listed.summary.has_value()) != part) continue;
    chosen.push_back(&listed);
    handles.push_back(listed.email);
  }
  if (part != store::MailPart::kListFields) CO_RETURN_IF_ERROR(co_await content_.ReserveBatch(MemoryOfBatch(handles)));
  const base::Result<> read = co_await mailboxes::ReadEach(view_, handles, part, &call_->context->turn(),
                                                           std::bind_front(&EmailGetter::Visit, this, &chosen));
  if (failure_.has_value()) co_return *failure_;
  CO_RETURN_IF_ERROR(read);
  co_return Outcome<>();
}

async::Task<base::Result<>> EmailGetter::Visit(const std::vector<ListedEmail*>* emails, std::size_t position,
                                               MessageReader* reader) {
  const Outcome<> described = co_await Describe((*emails)[position], reader);
  if (described.has_value()) co_return base::Result<>();
  if (!described.error().cause().has_value()) failure_ = described.error();
  co_return described.error().cause().value_or(base::Error(base::Errc::kLimit, described.error().description()));
}

// For one that needs nothing of its message, or was moved meanwhile.
async::Task<Outcome<>> EmailGetter::DescribeAlone(ListedEmail* listed) {
  async::Turn& turn = call_->context->turn();
  if (turn.IsOver()) co_await turn.Pass();
  EmailBytes bytes(view_, listed->email);
  MessageReader reader = bytes.NewReader(&turn);
  const Outcome<> described = co_await Describe(listed, &reader);
  const std::optional<base::Error> cause = described.has_value() ? std::nullopt : described.error().cause();
  if (!cause.has_value() || !mailboxes::IsUnreadable(*cause)) co_return described;
  // JMAP has no error for one record of a /get, and a damaged message must not hide the others of its page.
  if (cause->code() == base::Errc::kCorrupt) {
    base::LogError("jmap_corrupt", {{"account", call_->account->address}, {"reason", cause->message()}});
  }
  co_return Outcome<>();
}

async::Task<Outcome<>> EmailGetter::Describe(ListedEmail* listed, MessageReader* reader) {
  json::object object(shape_->properties.size());
  for (const Property<EmailField>& property : shape_->properties) {
    if (property.field >= EmailField::kHeader) continue;
    CO_RETURN_IF_ERROR(content_.Spend(SerializedSize(object[property.name] = MetadataOf(*listed, property.field))));
  }
  const bool was_cached = listed->summary.has_value();
  CO_RETURN_IF_ERROR(co_await content_.AddTo(&object, reader, listed->id, &listed->summary));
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
        ids[store::FormatId(view_->FindFolder(id)->object_id)] = true;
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
