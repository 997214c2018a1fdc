#include "sieve/account/account_scripts.h"

#include <utility>
#include <vector>

#include <fmt/format.h>

#include "gateway/account_records.h"
#include "sieve/lexer.h"

namespace sieve {
namespace {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

Error NoSuchScript(std::string_view name) {
  return {Errc::kNotFound, "there is no script " + Quoted(name)};
}

}  // namespace

Result<> CheckRoomForScript(const ScriptListing& listing, std::string_view name, std::uint64_t size_bytes) {
  RETURN_IF_ERROR(CheckScriptName(name));
  RETURN_IF_ERROR(CheckScriptSize(size_bytes));
  if (!listing.texts.contains(name) && listing.texts.size() >= kScriptsPerAccountMax) {
    return Error(Errc::kLimit, fmt::format("an account may have at most {} scripts", kScriptsPerAccountMax));
  }
  for (const auto& [other, text] : listing.texts) size_bytes += other == name ? 0 : text.size();
  if (size_bytes <= kScriptBytesPerAccountMax) return {};
  return Error(Errc::kLimit, fmt::format("the scripts of an account may have at most {} MiB together",
                                         kScriptBytesPerAccountMax >> 20));
}

Task<Result<>> CheckScript(async::WorkerPool* worker, std::string text) {
  const auto check = [&]() -> Result<> {
    RETURN_IF_ERROR(CompileNew(text));
    return {};
  };
  ASSIGN_OR_CO_RETURN(Result<> checked, co_await worker->Run(check));
  co_return checked;
}

Task<Result<ScriptListing>> AccountScripts::List() const {
  ASSIGN_OR_CO_RETURN(const auto values, co_await client_->ListValues(account_, std::string(store::kScriptPrefix)));
  co_return DecodeListing(values);
}

Task<Result<std::string>> AccountScripts::Get(std::string name) const {
  ASSIGN_OR_CO_RETURN(ScriptListing listing, co_await List());
  if (!listing.texts.contains(name)) co_return NoSuchScript(name);
  co_return std::move(listing.texts[name]);
}

Task<Result<>> AccountScripts::Put(std::string name, std::string text, bool activates) const {
  return Change([name = std::move(name), text = std::move(text), activates](ScriptListing& listing) -> Result<> {
    RETURN_IF_ERROR(CheckRoomForScript(listing, name, text.size()));
    listing.texts[name] = text;
    if (activates) listing.active = name;
    return {};
  });
}

Task<Result<>> AccountScripts::Activate(std::string name) const {
  return Change([name = std::move(name)](ScriptListing& listing) -> Result<> {
    if (!name.empty() && !listing.texts.contains(name)) return NoSuchScript(name);
    listing.active = name;
    return {};
  });
}

Task<Result<>> AccountScripts::Rename(std::string from, std::string to) const {
  return Change([from = std::move(from), to = std::move(to)](ScriptListing& listing) -> Result<> {
    RETURN_IF_ERROR(CheckScriptName(to));
    if (!listing.texts.contains(from)) return NoSuchScript(from);
    if (listing.texts.contains(to)) return Error(Errc::kExists, "there is already a script " + Quoted(to));
    listing.texts[to] = std::move(listing.texts.extract(from).mapped());
    if (listing.active == from) listing.active = to;
    return {};
  });
}

Task<Result<>> AccountScripts::Remove(std::string name) const {
  return Change([name = std::move(name)](ScriptListing& listing) -> Result<> {
    if (listing.texts.erase(name) == 0) return NoSuchScript(name);
    if (name == listing.active) return Error(Errc::kDenied, "the script is active; deactivate it first");
    return {};
  });
}

Task<Result<>> AccountScripts::Change(std::function<Result<>(ScriptListing&)> edit) const {
  for (int attempt = 0; attempt < gateway::kRecordUpdateAttemptsMax; ++attempt) {
    ASSIGN_OR_CO_RETURN(const auto stored, co_await client_->ListValues(account_, std::string(store::kScriptPrefix)));
    ASSIGN_OR_CO_RETURN(const ScriptListing before, DecodeListing(stored));
    ScriptListing after = before;
    CO_RETURN_IF_ERROR(edit(after));
    if (ChangesToStore(stored, after).empty()) co_return Result<>();
    const ScriptChange change{&before, &after, [&] { return Commit(ChangesToStore(stored, after)); }};
    Result<> changed = co_await (guard_ ? guard_(change) : change.commit());
    if (changed || changed.error().code() != Errc::kExists) co_return changed;
  }
  co_return Error(Errc::kBusy, "other sessions keep changing the scripts; try again");
}

Task<Result<>> AccountScripts::Commit(std::vector<store::ValueChange> changes) const {
  CO_RETURN_IF_ERROR(co_await client_->ChangeValues(account_, std::move(changes)));
  co_return Result<>();
}

}  // namespace sieve
