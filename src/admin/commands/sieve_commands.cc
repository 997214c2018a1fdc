// The Sieve scripts of accounts.
#include <algorithm>
#include <optional>
#include <string>

#include <boost/json/array.hpp>

#include "admin/accounts/forwarding.h"
#include "admin/commands.h"
#include "admin/control/json_values.h"
#include "admin/operations/mail.h"
#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"
#include "sieve/account/account_scripts.h"
#include "sieve/account/evaluation.h"
#include "sieve/excerpt.h"

namespace admin {
namespace {

using async::Task;
using base::Result;

constexpr std::string_view kTriedScript = "(given)";

Task<Result<std::string>> ReadScript(RequestBody* body, std::uint64_t size) {
  CO_RETURN_IF_ERROR(sieve::CheckScriptSize(size));
  co_return co_await ReadFromBody(body, size);
}

Task<Result<std::string>> ReadExcerpt(RequestBody* body, std::uint64_t size) {
  constexpr std::uint64_t kExcerptPieceBytes = 256u << 10;
  sieve::Excerpt excerpt;
  for (std::uint64_t offset = 0; offset < size; offset += kExcerptPieceBytes) {
    ASSIGN_OR_CO_RETURN(const std::string piece,
                        co_await ReadFromBody(body, std::min(size - offset, kExcerptPieceBytes)));
    excerpt.Add(piece);
  }
  co_return excerpt.Finish();
}

Task<Result<std::shared_ptr<const sieve::CompiledScripts>>> CompileInPlaceOfActive(sieve::Runner* runner,
                                                                                   store::AccountId account,
                                                                                   std::string text) {
  const sieve::AccountScripts scripts(runner->client(), account);
  ASSIGN_OR_CO_RETURN(sieve::ScriptListing listing, co_await scripts.List());
  const std::string name(kTriedScript);
  listing.texts[name] = std::move(text);
  listing.active = name;
  co_return co_await runner->worker()->Run([&] { return sieve::CompileListing(listing); });
}

// What the arguments do not say is taken from the fields that an earlier delivery has left in the mail.
Result<mail::Envelope> EnvelopeOfSavedMail(const op::SieveTry& request, const std::string& account,
                                           const std::string& text) {
  std::string from = request.from.text();
  sieve::Message message(text.substr(0, mail::HeaderSize(text)), 0, false);
  if (from.empty()) from = message.TextOf("Return-Path");
  if (from.empty()) from = message.TextOf("From");
  const auto sender = sieve::ParseMailbox(from);
  mail::Envelope envelope{.sender = sender ? sender->address.ToString() : "",
                          .recipients = {{.address = request.to.text().empty() ? account : request.to.text()}}};
  if (request.to.text().empty()) envelope.recipients.front().sent_to = message.TextOf("X-Original-To");
  if (const auto verdict = mail::ReadVerdict(mail::FindVerdict(text))) {
    envelope.fields = std::string(mail::kVerdictField) + ": " + mail::FindVerdict(text) + "\r\n";
    envelope.cls = verdict->cls;
  }
  return envelope;
}

Task<Result<std::string>> StartOfText(const std::string* text, std::uint64_t size) {
  co_return text->substr(0, size);
}

Task<Result<std::string>> RemarkOn(sieve::Evaluation* evaluation, const sieve::Action* action) {
  const auto* const store = std::get_if<sieve::Store>(&action->what);
  if (store == nullptr) {
    const std::string why(evaluation->WhyLeftOut(*action));
    co_return why.empty() ? "" : "not sent: " + why;
  }
  ASSIGN_OR_CO_RETURN(const std::optional<sieve::Folder> folder, co_await evaluation->FolderFor(*store));
  if (!folder && !store->folder) co_return "in INBOX";
  if (!folder) co_return store->creates ? "creates the folder" : "the folder does not exist, so the mail is kept";
  if (folder->id == 0) co_return evaluation->job().cls == mail::Class::kSuspect ? "in Junk" : "in INBOX";
  co_return folder->name == store->folder ? "" : "in " + folder->name;
}

Task<Result<boost::json::object>> DescribeRun(sieve::Evaluation* evaluation) {
  ASSIGN_OR_CO_RETURN(const sieve::Plan plan, co_await evaluation->Run());
  boost::json::array rows;
  for (const sieve::Action& action : plan.actions) {
    ASSIGN_OR_CO_RETURN(std::string remark, co_await RemarkOn(evaluation, &action));
    if (action.header != nullptr) remark += remark.empty() ? "with an edited header" : ", with an edited header";
    rows.push_back(boost::json::object{{"action", JsonText(sieve::DescribeEffect(action))},
                                       {"script", JsonText(action.origin.script)},
                                       {"line", action.origin.line},
                                       {"rule", JsonText(action.origin.rule)},
                                       {"remark", JsonText(remark)}});
  }
  boost::json::object answer{{"actions", std::move(rows)}};
  if (!plan.failures.empty()) answer["failure"] = JsonText(sieve::Describe(plan.failures.back()));
  co_return answer;
}

Task<Result<sieve::AccountScripts>> ScriptsOf(const NodeParts* parts, op::OfAccount request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  co_return parts->forwarding->ScriptsOf(account, request.caller());
}

Answer ListScripts(const NodeParts* parts, op::SieveList request) {
  ASSIGN_OR_CO_RETURN(const sieve::AccountScripts scripts, co_await ScriptsOf(parts, request));
  ASSIGN_OR_CO_RETURN(const sieve::ScriptListing listing, co_await scripts.List());
  boost::json::array rows;
  for (const auto& [name, text] : listing.texts) {
    rows.push_back(
        boost::json::object{{"name", JsonText(name)}, {"bytes", text.size()}, {"active", name == listing.active}});
  }
  boost::json::object answer{{"scripts", std::move(rows)}};
  co_return answer;
}

Answer GetScript(const NodeParts* parts, op::SieveGet request) {
  std::string name = request.name;
  ASSIGN_OR_CO_RETURN(const sieve::AccountScripts scripts, co_await ScriptsOf(parts, request));
  if (name.empty()) {
    ASSIGN_OR_CO_RETURN(const sieve::ScriptListing listing, co_await scripts.List());
    if (listing.active.empty()) co_return base::Error(base::Errc::kNotFound, "no script is active; name one");
    name = listing.active;
  }
  ASSIGN_OR_CO_RETURN(const std::string text, co_await scripts.Get(name));
  boost::json::object answer{{"name", JsonText(name)}, {"text", JsonText(text)}};
  co_return answer;
}

Answer PutScript(const NodeParts* parts, op::SievePut request) {
  ASSIGN_OR_CO_RETURN(std::string text, co_await ReadScript(request.given().body(), request.body_bytes));
  ASSIGN_OR_CO_RETURN(const sieve::AccountScripts scripts, co_await ScriptsOf(parts, request));
  CO_RETURN_IF_ERROR(co_await sieve::CheckScript(parts->sieve_runner->worker(), text));
  CO_RETURN_IF_ERROR(co_await scripts.Put(request.name, std::move(text), request.activate));
  co_return boost::json::object();
}

Answer ActivateScript(const NodeParts* parts, op::SieveActivate request) {
  ASSIGN_OR_CO_RETURN(const sieve::AccountScripts scripts, co_await ScriptsOf(parts, request));
  CO_RETURN_IF_ERROR(co_await scripts.Activate(request.name));
  co_return boost::json::object();
}

Answer RemoveScript(const NodeParts* parts, op::SieveRemove request) {
  ASSIGN_OR_CO_RETURN(const sieve::AccountScripts scripts, co_await ScriptsOf(parts, request));
  CO_RETURN_IF_ERROR(co_await scripts.Remove(request.name));
  co_return boost::json::object();
}

Answer TryScript(const NodeParts* parts, op::SieveTry request) {
  const std::uint64_t script_size = request.script_bytes.value_or(0);
  ASSIGN_OR_CO_RETURN(std::string script, co_await ReadScript(request.given().body(), script_size));
  ASSIGN_OR_CO_RETURN(const std::string text,
                      co_await ReadExcerpt(request.given().body(), request.body_bytes - script_size));
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const mail::Envelope envelope, EnvelopeOfSavedMail(request, account.address, text));
  ASSIGN_OR_CO_RETURN(
      auto scripts,
      co_await (request.script_bytes ? CompileInPlaceOfActive(parts->sieve_runner, account.id, std::move(script))
                                     : parts->sieve_runner->ActiveScriptsOf(store::RecipientOf(account))));
  sieve::Evaluation evaluation(parts->sieve_runner, {.address = account.address,
                                                     .account = store::RecipientOf(account),
                                                     .scripts = std::move(scripts),
                                                     .tables = parts->site->addresses(),
                                                     .envelope = &envelope,
                                                     .cls = envelope.cls,
                                                     .arrived = parts->clock->WallNow(),
                                                     .now = parts->clock->WallNow(),
                                                     .size_bytes = request.body_bytes - script_size,
                                                     .read_start = std::bind_front(StartOfText, &text),
                                                     .read_excerpt = std::bind_front(StartOfText, &text, text.size())});
  co_return co_await DescribeRun(&evaluation);
}

}  // namespace

void AddSieveCommands(const NodeParts* parts, CommandTable* table) {
  table->Add<op::SieveList>(ListScripts, parts);
  table->Add<op::SieveGet>(GetScript, parts);
  table->Add<op::SievePut>(PutScript, parts);
  table->Add<op::SieveActivate>(ActivateScript, parts);
  table->Add<op::SieveRemove>(RemoveScript, parts);
  table->Add<op::SieveTry>(TryScript, parts);
}

}  // namespace admin
