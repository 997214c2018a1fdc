#include "sieve/account/account_scripts.h"

#include <algorithm>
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

Result<ScriptListing> DecodeListing(const store::ValueListing& values) {
  ScriptListing listing;
  for (const store::AccountValue& value : values.values) {
    if (value.name == ActiveScript::kName) {
      ASSIGN_OR_RETURN(auto active, gateway::DecodeValue<ActiveScript>(value));
      listing.active = std::move(active.record.name);
    } else if (value.name.starts_with(StoredScript::kName)) {
      ASSIGN_OR_RETURN(auto script, gateway::DecodeValue<StoredScript>(value));
      listing.texts.emplace(value.name.substr(StoredScript::kName.size()), std::move(script.record.text));
    }
  }
  return listing;
}

// The name of the active script is always in the batch, and so is a script that becomes active. Their expected
// revisions keep one writer from removing what another activates.
std::vector<store::ValueChange> ChangesBetween(const store::ValueListing& stored, const ScriptListing& before,
                                               const ScriptListing& after) {
  std::vector<store::ValueChange> changes;
  const auto add = [&](const std::string& name, std::optional<std::string> bytes) {
    const auto value = std::ranges::find(stored.values, name, &store::AccountValue::name);
    changes.push_back({name, std::move(bytes), value == stored.values.end() ? store::kNoRevision : value->revision});
  };
  const std::string prefix(StoredScript::kName);
  for (const auto& [name, text] : before.texts) {
    if (!after.texts.contains(name)) add(prefix + name, std::nullopt);
  }
  for (const auto& [name, text] : after.texts) {
    const auto old = before.texts.find(name);
    const bool becomes_active = name == after.active && name != before.active;
    if (old == before.texts.end() || old->second != text || becomes_active) {
      add(prefix + name, base::EncodeRecord(StoredScript{text}));
    }
  }
  add(std::string(ActiveScript::kName),
      after.active.empty() ? std::nullopt : std::optional(base::EncodeRecord(ActiveScript{after.active})));
  return changes;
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
  const auto check = [&text]() -> Result<> {
    RETURN_IF_ERROR(Compile("", text));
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
  if (!CheckScriptName(name)) co_return NoSuchScript(name);
  ASSIGN_OR_CO_RETURN(auto script, co_await gateway::ReadRecord<StoredScript>(client_, account_, name));
  if (!script) co_return NoSuchScript(name);
  co_return std::move(script->text);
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
    if (after.texts == before.texts && after.active == before.active) co_return Result<>();
    auto changed = co_await client_->ChangeValues(account_, ChangesBetween(stored, before, after));
    if (changed) co_return Result<>();
    if (changed.error().code() != Errc::kExists) co_return std::move(changed).error();
  }
  co_return Error(Errc::kBusy, "other sessions keep changing the scripts; try again");
}

}  // namespace sieve
