#include "deliver/signing/key_ring.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/log.h"
#include "net/dns_rdata.h"

namespace deliver {

using base::Errc;
using base::Error;
using base::Result;
using filter::sender::DkimSigner;
using filter::sender::KeyType;
using filter::sender::SigningKey;

namespace {

std::string SelectorOfDay(base::WallTime time, KeyType type) {
  const std::chrono::year_month_day day(std::chrono::floor<std::chrono::days>(time));
  return fmt::format("ph{:04}{:02}{:02}{}", static_cast<int>(day.year()), static_cast<unsigned>(day.month()),
                     static_cast<unsigned>(day.day()), type == KeyType::kEd25519 ? "e" : "");
}

// Add() refuses this selector from an operator, so a key that has it was created by AddFirstKey().
std::string ProvisionalSelector(base::WallTime made) {
  return SelectorOfDay(made, KeyType::kRsa) + "a";
}

}  // namespace

KeyRing::KeyRing(World world) : world_(std::move(world)), checked_all_at_(world_.clock->SteadyNow()) {}

Result<> KeyRing::Hold(DomainKey key) {
  ASSIGN_OR_RETURN(DkimSigner signer, DkimSigner::Make(key.key, key.domain, key.selector));
  Name name(key.domain, key.selector);
  keys_.insert_or_assign(std::move(name),
                         Held{.key = std::move(key), .signer = std::make_shared<DkimSigner>(std::move(signer))});
  Sort();
  return {};
}

async::Task<Result<>> KeyRing::Load() {
  ASSIGN_OR_CO_RETURN(const std::vector<store::SiteValue> values,
                      co_await world_.store->ListSiteValues(std::string(kDomainKeyPrefix)));
  std::map<std::string, std::uint64_t> stamps;
  for (const store::SiteValue& value : values) stamps[value.name] = value.stamp;
  const auto is_gone = [&stamps](const auto& row) { return !stamps.contains(ValueNameOf(row.second.key)); };
  if (std::erase_if(keys_, is_gone) > 0) Sort();
  for (const store::SiteValue& value : values) {
    if (const auto known = loaded_.find(value.name); known != loaded_.end() && known->second == value.stamp) continue;
    const Result<> loaded = co_await LoadKey(value.name);
    if (loaded || loaded.error().code() == Errc::kNotFound) continue;
    if (loaded.error().code() == Errc::kBusy) co_return loaded;
    // Another node may mend it.
    stamps.erase(value.name);
    if (std::exchange(lost_[value.name], value.stamp) == value.stamp) continue;
    base::LogError("signing_key_lost", {{"name", value.name},
                                        {"why", loaded.error().message()},
                                        {"do", "create another one with `posthorn dkim add`"}});
  }
  loaded_ = std::move(stamps);
  co_return Result<>();
}

async::Task<Result<>> KeyRing::LoadKey(std::string name) {
  ASSIGN_OR_CO_RETURN(const std::string text, co_await world_.store->GetSiteValue(name));
  ASSIGN_OR_CO_RETURN(DomainKey key, DecodeDomainKey(name, text));
  co_return Hold(std::move(key));
}

// ---- Which key signs ----

const DomainKey* KeyRing::SuccessorOf(const DomainKey& key) const {
  const DomainKey* successor = nullptr;
  if (!key.signs_since.has_value()) return nullptr;
  for (const auto& [name, held] : keys_) {
    const DomainKey& other = held.key;
    const bool follows = name.first == key.domain && other.key.type() == key.key.type() &&
                         other.signs_since.has_value() && *other.signs_since > *key.signs_since;
    if (follows && (successor == nullptr || *other.signs_since < *successor->signs_since)) successor = &other;
  }
  return successor;
}

void KeyRing::Sort() {
  version_ += 1;
  signing_.clear();
  for (const auto& [name, held] : keys_) {
    if (ReportOn(held).state == KeyState::kSigning) signing_[name.first].push_back(held.signer);
  }
}

KeyReport KeyRing::ReportOn(const Held& held) const {
  KeyReport report{.key = held.key, .look = held.look};
  if (!held.key.signs_since.has_value()) return report;
  const DomainKey* const successor = SuccessorOf(held.key);
  report.state = successor == nullptr ? KeyState::kSigning : KeyState::kOld;
  if (successor != nullptr) report.record_can_go = *successor->signs_since + kRecordKept;
  return report;
}

std::vector<KeyRing::Signer> KeyRing::SignersOf(std::string_view domain) const {
  for (;;) {
    if (const auto found = signing_.find(domain); found != signing_.end()) return found->second;
    const std::size_t dot = domain.find('.');
    if (dot == std::string_view::npos) return {};
    domain.remove_prefix(dot + 1);
  }
}

std::vector<KeyReport> KeyRing::List(std::string_view domain) const {
  std::vector<KeyReport> reports;
  for (const auto& [name, held] : keys_) {
    if (domain.empty() || name.first == domain) reports.push_back(ReportOn(held));
  }
  const auto place_of = [](const KeyReport& report) {
    return std::tuple(std::string_view(report.key.domain), -base::MicrosOf(report.key.made),
                      std::string_view(report.key.selector));
  };
  std::ranges::sort(reports, {}, place_of);
  return reports;
}

// ---- Changes ----

std::string KeyRing::FreeSelector(const NewKey& wanted, base::WallTime made) const {
  const std::string first = wanted.is_provisional ? ProvisionalSelector(made) : SelectorOfDay(made, wanted.type);
  std::string selector = first;
  for (int i = 2; keys_.contains({wanted.domain, selector}); ++i) selector = fmt::format("{}-{}", first, i);
  return selector;
}

async::Task<Result<KeyReport>> KeyRing::Add(NewKey wanted) {
  auto made = co_await world_.worker->Run([type = wanted.type, pem = wanted.pem]() -> Result<SigningKey> {
    if (pem.empty()) return SigningKey::Make(type);
    return SigningKey::FromPem(pem);
  });
  CO_RETURN_IF_ERROR(made);
  CO_RETURN_IF_ERROR(*made);
  const base::WallTime now = world_.clock->WallNow();
  if (wanted.selector == ProvisionalSelector(now)) {
    co_return Error(Errc::kInvalid, fmt::format("the selector {} is reserved for `posthorn domain add`: name another",
                                                wanted.selector));
  }
  DomainKey key{.domain = wanted.domain,
                .selector = wanted.selector.empty() ? FreeSelector(wanted, now) : wanted.selector,
                .key = **std::move(made),
                .made = now};
  if (wanted.signs_now) key.signs_since = now;
  const Name name(key.domain, key.selector);
  if (keys_.contains(name)) {
    co_return Error(Errc::kExists,
                    fmt::format("{} has a key with the selector {}: name another", name.first, name.second));
  }
  const std::string value_name = ValueNameOf(key);
  std::string text = EncodeDomainKey(key);
  // Held first: that says whether the names are any, and keeps the selector.
  CO_RETURN_IF_ERROR(Hold(std::move(key)));
  if (auto put = co_await world_.store->PutSiteValue(value_name, std::move(text)); !put) {
    keys_.erase(name);
    Sort();
    co_return std::move(put).error();
  }
  const auto held = keys_.find(name);
  if (held == keys_.end()) co_return Error(Errc::kNotFound, "the key was removed at once");
  co_return ReportOn(held->second);
}

async::Task<Result<>> KeyRing::AddFirstKey(std::string domain) {
  if (!List(domain).empty() || !SignersOf(domain).empty()) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await Add({.domain = std::move(domain), .is_provisional = true}));
  co_return Result<>();
}

std::optional<KeyReport> KeyRing::ProvisionalKeyOf(std::string_view domain) const {
  const std::vector<KeyReport> reports = List(domain);
  if (reports.size() != 1) return std::nullopt;
  const DomainKey& key = reports.front().key;
  const bool is_provisional = !key.signs_since.has_value() && key.selector == ProvisionalSelector(key.made);
  return is_provisional ? std::optional(reports.front()) : std::nullopt;
}

async::Task<Result<KeyReport>> KeyRing::SignNow(DomainKey key) {
  const Name name(key.domain, key.selector);
  CO_RETURN_IF_ERROR(co_await BeginToSign(std::move(key)));
  const auto held = keys_.find(name);
  if (held == keys_.end()) co_return Error(Errc::kNotFound, "the key was removed meanwhile");
  co_return ReportOn(held->second);
}

async::Task<Result<>> KeyRing::Remove(std::string domain, std::string selector) {
  const auto found = keys_.find({domain, selector});
  if (found == keys_.end()) {
    co_return Error(Errc::kNotFound,
                    fmt::format("{} has no key with the selector {}; `posthorn dkim` shows all", domain, selector));
  }
  const std::string value_name = ValueNameOf(found->second.key);
  const Result<> removed = co_await world_.store->RemoveSiteValue(value_name);
  if (!removed && removed.error().code() != Errc::kNotFound) co_return Error(removed.error());
  keys_.erase({domain, selector});
  Sort();
  co_return Result<>();
}

async::Task<Result<>> KeyRing::BeginToSign(DomainKey key) {
  key.signs_since = world_.clock->WallNow();
  CO_RETURN_IF_ERROR(co_await world_.store->PutSiteValue(ValueNameOf(key), EncodeDomainKey(key)));
  const auto held = keys_.find({key.domain, key.selector});
  if (held == keys_.end()) {
    // Removed meanwhile, and now the store has it again.
    co_return co_await world_.store->RemoveSiteValue(ValueNameOf(key));
  }
  held->second.key.signs_since = key.signs_since;
  Sort();
  base::LogInfo("signing_key_used", {{"domain", key.domain}, {"selector", key.selector}});
  co_return Result<>();
}

// ---- The DNS ----

RecordLook CompareKeyRecords(const net::DnsAnswer& answer, std::string_view record) {
  RecordLook look{RecordLook::State::kMissing};
  for (const std::string& rdata : answer.records) {
    std::optional<std::string> txt = net::ParseTxt(rdata);
    if (!txt.has_value()) continue;
    if (!HasSameKey(*txt, record)) return {RecordLook::State::kOther, *std::move(txt)};
    look.state = RecordLook::State::kThere;
  }
  return look;
}

async::Task<RecordLook> KeyRing::LookFor(net::Resolver* resolver, std::string name, std::string record) const {
  const Result<net::DnsAnswer> answer = co_await resolver->LookUp(std::move(name), net::DnsType::kTxt);
  if (!answer) co_return RecordLook{RecordLook::State::kUnknown, answer.error().message()};
  co_return CompareKeyRecords(*answer, record);
}

async::Task<Result<std::vector<KeyReport>>> KeyRing::Check(std::string domain) {
  ASSIGN_OR_CO_RETURN(const std::shared_ptr<net::Resolver> resolver, co_await world_.fresh_resolver());
  std::vector<KeyReport> reports = List(domain);
  std::optional<RecordLook> silence;
  for (KeyReport& report : reports) {
    RecordLook look = silence.value_or(RecordLook());
    if (!silence.has_value()) {
      look = co_await LookFor(resolver.get(), report.key.RecordName(), report.key.key.RecordText());
    }
    // A network that is down is found out once, and not for each key: then nothing is known of the top domain either.
    if (look.state == RecordLook::State::kUnknown && !silence.has_value()) {
      const std::string& failed = report.key.domain;
      const auto of_top = co_await resolver->LookUp(failed.substr(failed.rfind('.') + 1), net::DnsType::kTxt);
      if (!of_top.has_value()) silence = look;
    }
    const Name name(report.key.domain, report.key.selector);
    CO_RETURN_IF_ERROR(co_await Settle(name, look));
    report.look = look;
  }
  // Others may have been replaced by what was found.
  for (KeyReport& report : reports) {
    const auto held = keys_.find({report.key.domain, report.key.selector});
    if (held != keys_.end()) report = ReportOn(held->second);
  }
  co_return reports;
}

async::Task<Result<>> KeyRing::Settle(Name name, RecordLook look) {
  const auto held = keys_.find(name);
  if (held == keys_.end()) co_return Result<>();
  const RecordLook::State before = std::exchange(held->second.look, look).state;
  const KeyState state = ReportOn(held->second).state;
  if (look.state == RecordLook::State::kThere) {
    if (state == KeyState::kWaiting) co_return co_await BeginToSign(held->second.key);
    co_return Result<>();
  }
  const bool is_gone = look.state == RecordLook::State::kMissing || look.state == RecordLook::State::kOther;
  if (!is_gone) co_return Result<>();
  if (state == KeyState::kOld) co_return co_await Remove(name.first, name.second);
  if (state == KeyState::kSigning && before != look.state) {
    base::LogWarning(
        "signing_key_unpublished",
        {{"domain", name.first},
         {"selector", name.second},
         {"do",
          "publish its DNS record (`posthorn dkim check` shows it); until then receivers treat its mail as unsigned"}});
  }
  co_return Result<>();
}

bool KeyRing::HasWaiting() const {
  return std::ranges::any_of(keys_, [](const auto& one) { return !one.second.key.signs_since.has_value(); });
}

std::vector<service::Job> KeyRing::Jobs() {
  const auto log_failure = [](const Error& error) {
    base::LogWarning("signing_keys_unchecked", {{"why", error.message()}, {"note", "it is retried automatically"}});
  };
  return {{.name = "DKIM records",
           .where = service::Where::kCoordinator,
           .first_after = kLookEvery,
           .retry_min = kLookEvery,
           .retry_max = kLookEvery,
           .log_failure = log_failure,
           .run = [this] { return CheckIfDue(); }}};
}

async::Task<Result<service::NextRun>> KeyRing::CheckIfDue() {
  const base::SteadyTime now = world_.clock->SteadyNow();
  if (HasWaiting() || now - checked_all_at_ >= kLookAgainEvery) {
    CO_RETURN_IF_ERROR(co_await Check(""));
    checked_all_at_ = now;
  }
  co_return service::NextRun::After(kLookEvery);
}

}  // namespace deliver
