#include "admin/commands/sieve_commands.h"

#include <algorithm>
#include <optional>
#include <string>

#include <boost/json/array.hpp>

#include "admin/commands/mailbox_json.h"
#include "admin/control/json_values.h"
#include "mail/header.h"
#include "mail/verdict_fields.h"
#include "sieve/account/account_scripts.h"
#include "sieve/account/evaluation.h"

namespace admin {
namespace {

using async::Task;
using base::Result;

constexpr std::size_t kSieveArgumentBytesMax = 1000;
constexpr std::string_view kTriedScript = "(given)";

Task<Result<std::string>> ReadScript(RequestBody* body, std::uint64_t size) {
  CO_RETURN_IF_ERROR(sieve::CheckScriptSize(size));
  co_return co_await ReadFromBody(body, size);
}

Task<Result<std::shared_ptr<const sieve::CompiledScripts>>> CompileInPlaceOfActive(sieve::Runner* runner,
                                                                                   store::AccountId account,
                                                                                   std::string text) {
  const sieve::AccountScripts scripts(runner->client(), account);
  ASSIGN_OR_CO_RETURN(sieve::ScriptListing listing, co_await scripts.List());
  const std::string name(kTriedScript);
  listing.texts[name] = std::move(text);
  co_return co_await runner->worker()->Run([&] {
    return std::make_shared<const sieve::CompiledScripts>(sieve::CompiledScripts{{listing.texts, {name}}, name});
  });
}

// What the arguments do not say is taken from the fields that an earlier delivery has left in the mail.
Result<mail::Envelope> EnvelopeOfSavedMail(const Arguments& arguments, const std::string& account,
                                           const std::string& text) {
  ASSIGN_OR_RETURN(std::string from, arguments.OptionalText("from", kSieveArgumentBytesMax));
  ASSIGN_OR_RETURN(const std::string to, arguments.SoughtAddress("to", kSieveArgumentBytesMax));
  sieve::Message message(text.substr(0, mail::HeaderSize(text)), 0, false);
  if (from.empty()) from = message.TextOf("Return-Path");
  if (from.empty()) from = message.TextOf("From");
  const auto sender = sieve::ParseMailbox(from);
  mail::Envelope envelope{.sender = sender ? sender->address.ToString() : "",
                          .recipients = {{.address = to.empty() ? account : to}}};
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
  if (!folder) co_return store->creates ? "creates the folder" : "the folder does not exist, so the mail is kept";
  if (folder->id == 0) co_return evaluation->job().cls == mail::Class::kSuspect ? "in Junk" : "in INBOX";
  co_return folder->name == store->folder ? "" : "in " + folder->name;
}

Task<Result<boost::json::object>> DescribeRun(sieve::Evaluation* evaluation) {
  ASSIGN_OR_CO_RETURN(const sieve::Plan plan, co_await evaluation->Run());
  boost::json::array rows;
  for (const sieve::Action& action : plan.actions) {
    ASSIGN_OR_CO_RETURN(const std::string remark, co_await RemarkOn(evaluation, &action));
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

}  // namespace

void SieveCommands::AddTo(CommandTable* table) {
  table->Add(
      "sieve.list",
      {.effect = Effect::kReads, .arguments = {"address"}, .handler = std::bind_front(&SieveCommands::List, this)});
  table->Add("sieve.get", {.effect = Effect::kReads,
                           .arguments = {"address", "name"},
                           .handler = std::bind_front(&SieveCommands::Get, this)});
  table->Add("sieve.put", {.effect = Effect::kChanges,
                           .arguments = {"address", "name", "activate", kBodyBytesArgument},
                           .body_handler = std::bind_front(&SieveCommands::Put, this),
                           .target = TargetFrom({"address", "name"})});
  table->Add("sieve.activate", {.effect = Effect::kChanges,
                                .arguments = {"address", "name"},
                                .handler = std::bind_front(&SieveCommands::Activate, this),
                                .target = TargetFrom({"address", "name"})});
  table->Add("sieve.remove", {.effect = Effect::kChanges,
                              .arguments = {"address", "name"},
                              .handler = std::bind_front(&SieveCommands::Remove, this),
                              .target = TargetFrom({"address", "name"})});
  table->Add("sieve.try", {.effect = Effect::kReads,
                           .arguments = {"address", "from", "to", "script_bytes", kBodyBytesArgument},
                           .body_handler = std::bind_front(&SieveCommands::Try, this)});
}

SieveCommands::Answer SieveCommands::List(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const sieve::AccountScripts scripts, co_await ScriptsOf(std::move(arguments)));
  ASSIGN_OR_CO_RETURN(const sieve::ScriptListing listing, co_await scripts.List());
  boost::json::array rows;
  for (const auto& [name, text] : listing.texts) {
    rows.push_back(
        boost::json::object{{"name", JsonText(name)}, {"bytes", text.size()}, {"active", name == listing.active}});
  }
  boost::json::object answer{{"scripts", std::move(rows)}};
  co_return answer;
}

SieveCommands::Answer SieveCommands::Get(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(std::string name, arguments.OptionalText("name", kSieveArgumentBytesMax));
  ASSIGN_OR_CO_RETURN(const sieve::AccountScripts scripts, co_await ScriptsOf(std::move(arguments)));
  if (name.empty()) {
    ASSIGN_OR_CO_RETURN(const sieve::ScriptListing listing, co_await scripts.List());
    if (listing.active.empty()) co_return base::Error(base::Errc::kNotFound, "no script is active; name one");
    name = listing.active;
  }
  ASSIGN_OR_CO_RETURN(const std::string text, co_await scripts.Get(name));
  boost::json::object answer{{"name", JsonText(name)}, {"text", JsonText(text)}};
  co_return answer;
}

SieveCommands::Answer SieveCommands::Put(Arguments arguments, RequestBody* body) {
  ASSIGN_OR_CO_RETURN(std::string name, arguments.Text("name", kSieveArgumentBytesMax));
  ASSIGN_OR_CO_RETURN(const bool activates, arguments.Flag("activate"));
  ASSIGN_OR_CO_RETURN(const auto size, NumberIn(arguments.members(), kBodyBytesArgument, kRequestBodyBytesMax));
  ASSIGN_OR_CO_RETURN(std::string text, co_await ReadScript(body, size));
  ASSIGN_OR_CO_RETURN(const sieve::AccountScripts scripts, co_await ScriptsOf(std::move(arguments)));
  CO_RETURN_IF_ERROR(co_await sieve::CheckScript(parts_.runner->worker(), text));
  CO_RETURN_IF_ERROR(co_await scripts.Put(std::move(name), std::move(text), activates));
  co_return boost::json::object();
}

SieveCommands::Answer SieveCommands::Activate(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(std::string name, arguments.Text("name", kSieveArgumentBytesMax));
  ASSIGN_OR_CO_RETURN(const sieve::AccountScripts scripts, co_await ScriptsOf(std::move(arguments)));
  CO_RETURN_IF_ERROR(co_await scripts.Activate(std::move(name)));
  co_return boost::json::object();
}

SieveCommands::Answer SieveCommands::Remove(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(std::string name, arguments.Text("name", kSieveArgumentBytesMax));
  ASSIGN_OR_CO_RETURN(const sieve::AccountScripts scripts, co_await ScriptsOf(std::move(arguments)));
  CO_RETURN_IF_ERROR(co_await scripts.Remove(std::move(name)));
  co_return boost::json::object();
}

SieveCommands::Answer SieveCommands::Try(Arguments arguments, RequestBody* body) {
  ASSIGN_OR_CO_RETURN(const auto size, NumberIn(arguments.members(), kBodyBytesArgument, kRequestBodyBytesMax));
  ASSIGN_OR_CO_RETURN(const auto script_size, NumberIn(arguments.members(), "script_bytes", size));
  ASSIGN_OR_CO_RETURN(std::string script, co_await ReadScript(body, script_size));
  ASSIGN_OR_CO_RETURN(
      const std::string text,
      co_await ReadFromBody(body, std::min<std::uint64_t>(size - script_size, sieve::kMessageBytesMax)));
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts_.users->FindNamedAccount(arguments));
  ASSIGN_OR_CO_RETURN(const mail::Envelope envelope, EnvelopeOfSavedMail(arguments, account.address, text));
  ASSIGN_OR_CO_RETURN(auto scripts, co_await (arguments.members().contains("script_bytes")
                                                  ? CompileInPlaceOfActive(parts_.runner, account.id, std::move(script))
                                                  : parts_.runner->ActiveScriptsOf(store::RecipientOf(account))));
  sieve::Evaluation evaluation(parts_.runner, {.address = account.address,
                                               .account = store::RecipientOf(account),
                                               .scripts = std::move(scripts),
                                               .tables = parts_.tables(),
                                               .envelope = &envelope,
                                               .cls = envelope.cls,
                                               .arrived = parts_.clock->WallNow(),
                                               .now = parts_.clock->WallNow(),
                                               .size_bytes = size - script_size,
                                               .read_start = std::bind_front(StartOfText, &text)});
  co_return co_await DescribeRun(&evaluation);
}

Task<Result<sieve::AccountScripts>> SieveCommands::ScriptsOf(Arguments arguments) const {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts_.users->FindNamedAccount(std::move(arguments)));
  co_return sieve::AccountScripts(parts_.runner->client(), account.id);
}

}  // namespace admin
