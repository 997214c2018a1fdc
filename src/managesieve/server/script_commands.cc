#include "managesieve/server/script_commands.h"

#include <optional>
#include <utility>

#include "sieve/account/account_scripts.h"

namespace managesieve {
namespace {

using async::Task;
using base::Errc;
using base::Result;

Task<Result<>> PutScript(const Services* services, sieve::AccountScripts scripts, std::string name, std::string text) {
  CO_RETURN_IF_ERROR(co_await sieve::CheckScript(services->worker, text));
  CO_RETURN_IF_ERROR(co_await scripts.Put(std::move(name), std::move(text), false));
  services->metrics.scripts_stored->Add();
  co_return Result<>();
}

Task<Result<>> HaveSpace(sieve::AccountScripts scripts, std::string name, std::uint64_t size_bytes) {
  ASSIGN_OR_CO_RETURN(const sieve::ScriptListing listing, co_await scripts.List());
  co_return sieve::CheckRoomForScript(listing, name, size_bytes);
}

Task<Result<>> ListScripts(sieve::AccountScripts scripts, std::string* lines) {
  ASSIGN_OR_CO_RETURN(const sieve::ScriptListing listing, co_await scripts.List());
  for (const auto& [name, text] : listing.texts) {
    lines->append(FormatString(name)).append(name == listing.active ? " ACTIVE\r\n" : "\r\n");
  }
  co_return Result<>();
}

Task<Result<>> GetScript(sieve::AccountScripts scripts, std::string name, std::string* lines) {
  ASSIGN_OR_CO_RETURN(const std::string text, co_await scripts.Get(std::move(name)));
  *lines = FormatLiteral(text) + "\r\n";
  co_return Result<>();
}

// The task borrows `scripts`, and `lines` for what comes before the OK.
Task<Result<>> Start(const Services* services, const sieve::AccountScripts& scripts, const Command& command,
                     std::string* lines) {
  const std::vector<std::string>& strings = command.strings;
  switch (command.verb) {
    case Verb::kHaveSpace:
      return HaveSpace(scripts, strings[0], command.number);
    case Verb::kPutScript:
      return PutScript(services, scripts, strings[0], strings[1]);
    case Verb::kCheckScript:
      return sieve::CheckScript(services->worker, strings[0]);
    case Verb::kGetScript:
      return GetScript(scripts, strings[0], lines);
    case Verb::kSetActive:
      return scripts.Activate(strings[0]);
    case Verb::kRenameScript:
      return scripts.Rename(strings[0], strings[1]);
    case Verb::kDeleteScript:
      return scripts.Remove(strings[0]);
    default:
      return ListScripts(scripts, lines);
  }
}

// RFC 5804 §1.3. Nothing: the error is not the client's.
std::optional<std::string_view> ResponseCodeOf(Errc code) {
  switch (code) {
    case Errc::kInvalid:
      return "";
    case Errc::kNotFound:
      return "NONEXISTENT";
    case Errc::kExists:
      return "ALREADYEXISTS";
    case Errc::kDenied:
      return "ACTIVE";
    case Errc::kLimit:
      return "QUOTA";
    default:
      return std::nullopt;
  }
}

}  // namespace

Task<Result<std::string>> RunScriptCommand(const Services* services, sieve::AccountScripts scripts, Command command) {
  std::string lines;
  Result<> done = co_await Start(services, scripts, command, &lines);
  if (done) co_return lines + FormatResponse("OK", "", "done");
  const std::optional<std::string_view> code = ResponseCodeOf(done.error().code());
  if (!code) co_return std::move(done).error();
  co_return FormatResponse("NO", *code, done.error().message());
}

}  // namespace managesieve
