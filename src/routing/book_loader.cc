#include "routing/book_loader.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/check.h"
#include "mail/address/address_domain.h"
#include "mail/ascii.h"
#include "routing/table_file.h"
#include "routing/virtual_text.h"

namespace routing {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::size_t kFilesMax = 0xffff;

Error Invalid(std::string sentence) {
  return Error(Errc::kInvalid, std::move(sentence));
}

}  // namespace

std::unique_ptr<AddressBook> BookLoader::Load() {
  LoadConfiguration();
  if (!sources_.domains.empty()) {
    ReadFiles(sources_.alias_files, &BookLoader::TakeAlias);
  } else if (!sources_.alias_files.empty()) {
    // As on a gateway, or before the node is set up, with the package's configuration.
    left_out_.Add("mail.alias_files", 0, "aliases need a domain: set mail.domains, or take the files out");
  }
  ReadFiles(sources_.virtual_files, &BookLoader::TakeVirtual);
  ReadFiles(sources_.sender_login_files, &BookLoader::TakeSender);
  ReadFiles(sources_.relay_recipient_files, &BookLoader::TakeRelayRecipient);
  AddSpamTraps();
  return Finish();
}

std::unique_ptr<AddressBook> BookLoader::LoadText(std::string_view aliases, std::string_view virtuals,
                                                  std::string_view senders, std::string_view recipients) {
  LoadConfiguration();
  ReadLines(aliases, {.file = FileNumber("aliases")}, &BookLoader::TakeAlias);
  ReadLines(virtuals, {.file = FileNumber("virtual")}, &BookLoader::TakeVirtual);
  ReadLines(senders, {.file = FileNumber("senders")}, &BookLoader::TakeSender);
  ReadLines(recipients, {.file = FileNumber("recipients")}, &BookLoader::TakeRelayRecipient);
  return Finish();
}

std::unique_ptr<AddressBook> BookLoader::Finish() {
  if (!problems_.empty()) return nullptr;
  for (FlatTable* const table : {&book_->entries_, &book_->catch_alls_, &book_->senders_, &book_->relay_recipients_}) {
    table->Seal();
  }
  // As a failed export leaves it.
  if (!book_->relay_.empty() && book_->knows_relay_recipients_ && book_->relay_recipients_.size() == 0) {
    left_out_.Add(
        "mail.relay_recipient_files", 0,
        "they name nobody, so all mail for mail.relay_domains is refused; without files every address is accepted");
  }
  book_->left_out_ = left_out_.kept();
  // Last, so that the files are judged by the configuration alone, and the same at every reload.
  book_->live_ = sources_.live;
  book_->archive_ = sources_.archive;
  return std::move(book_);
}

void BookLoader::LoadConfiguration() {
  book_->local_.insert(sources_.domains.begin(), sources_.domains.end());
  book_->relay_.insert(sources_.relay_domains.begin(), sources_.relay_domains.end());
  if (!sources_.domains.empty()) book_->default_domain_ = sources_.domains.front();
  book_->postmaster_ = sources_.postmaster;
  book_->delimiter_ = sources_.recipient_delimiter;
  book_->limits_ = sources_.limits;
  book_->knows_relay_recipients_ = !sources_.relay_recipient_files.empty();
  for (const std::string& domain : sources_.relay_domains) {
    if (!book_->local_.contains(domain)) continue;
    problems_.Add("mail.relay_domains", 0,
                  Quoted(domain) + " is in mail.domains too; a domain is either local or relayed");
  }
  for (const std::string& text : sources_.domain_aliases) AddDomainAlias(text);
  if (sources_.trusted_networks.size() > sources_.limits.networks_max) {
    problems_.Add("mail.trusted_networks", 0,
                  fmt::format("there are more than {} networks", sources_.limits.networks_max));
    return;
  }
  for (const std::string& network : sources_.trusted_networks) {
    const auto added = book_->trusted_.Add(network);
    if (!added) problems_.Add("mail.trusted_networks", 0, added.error().message());
  }
}

void BookLoader::AddDomainAlias(const std::string& text) {
  const auto complain = [&](std::string_view problem) {
    problems_.Add("mail.domain_aliases", 0, fmt::format("{} {}", Quoted(text), problem));
  };
  const std::size_t equals = text.find('=');
  if (equals == std::string::npos) return complain("has no '='; write \"example.net = example.org\"");
  const auto alias = mail::CanonicalDomain(mail::Trim(std::string_view(text).substr(0, equals)), {.utf8 = true});
  const auto domain = mail::CanonicalDomain(mail::Trim(std::string_view(text).substr(equals + 1)), {.utf8 = true});
  if (!alias) return complain(": " + alias.error().message());
  if (!domain) return complain(": " + domain.error().message());
  if (book_->IsOurs(*alias)) return complain("renames a domain that is in mail.domains or mail.relay_domains itself");
  if (!book_->IsOurs(*domain)) return complain("leads to a domain that is neither in mail.domains nor relay_domains");
  if (!book_->domain_aliases_.emplace(*alias, *domain).second) complain("renames a domain that has been renamed");
}

void BookLoader::AddSpamTraps() {
  for (const std::string& text : sources_.spam_traps) {
    const Result<> added = AddSpamTrap(text);
    if (!added) problems_.Add("filter.spam_traps", 0, fmt::format("{}: {}", Quoted(text), added.error().message()));
  }
}

Result<> BookLoader::AddSpamTrap(std::string_view text) {
  ASSIGN_OR_RETURN(const mail::Address address, mail::Address::Parse(text, {.utf8 = true}));
  RETURN_IF_ERROR(CheckIsOurs(address.domain));
  std::string key = book_->InOwnDomain(address).CanonicalKey();
  if (address.IsPostmaster() || key == sources_.postmaster) return Invalid("the postmaster cannot be a spam trap");
  for (const std::string& name : {address.CanonicalKey(), key}) {
    const auto entry = book_->entries_.Find(name);
    if (!entry) continue;
    return Invalid(fmt::format("it is also an alias, in {}:{}; remove one of the two", files_[entry->origin.file],
                               entry->origin.line));
  }
  book_->spam_traps_.insert(std::move(key));
  return {};
}

void BookLoader::ReadFiles(const std::vector<std::string>& paths, TakeLine take) {
  for (const std::string& path : paths) {
    if (files_.size() >= kFilesMax)
      return problems_.Add(path, 0, fmt::format("there are more than {} files", kFilesMax));
    const Place place{.file = FileNumber(path)};
    const auto text = ReadTableFile(path, sources_.limits.file_bytes_max);
    if (!text) {
      problems_.Add(path, 0, text.error().message());
      continue;
    }
    ReadLines(*text, place, take);
  }
}

void BookLoader::ReadLines(std::string_view text, Place place, TakeLine take) {
  LogicalLines lines(text, sources_.limits.line_bytes_max);
  LogicalLines::Line line;
  bool has_room = true;
  const bool has_targets = take == &BookLoader::TakeVirtual || take == &BookLoader::TakeSender;
  while (has_room && lines.Next(&line)) {
    place.line = line.number;
    if (const Result<> checked = has_targets ? CheckEntryLine(line) : Result<>(); !checked)
      line.problem = checked.error().message();
    if (line.problem.empty()) {
      const Result<> taken = (this->*take)(line.text, place);
      if (!taken) line.problem = taken.error().message();
      has_room = taken || taken.error().code() != Errc::kLimit;
    }
    const bool is_left_out = sources_.is_start && take == &BookLoader::TakeAlias && has_room;
    Problems& problems = is_left_out ? left_out_ : problems_;
    if (!line.problem.empty()) problems.Add(files_[place.file], line.number, std::move(line.problem));
  }
}

// The machine's alias file has what its former mail server could do and what packages add. That does not keep a node
// from starting, or a new certificate from being read: it is left out, and told.
Result<> BookLoader::TakeAlias(std::string_view text, Place place) {
  ASSIGN_OR_RETURN(const AliasLine alias, SplitAlias(text));
  if (alias.name == "*") {
    return Invalid(fmt::format("\"*\" is not an alias name; a catch-all belongs in a file of mail.virtual_files: @{}",
                               book_->default_domain_));
  }
  if (alias.name.find('@') != std::string::npos) {
    return Invalid(Quoted(alias.name) + " has a domain; aliases have none, a file of mail.virtual_files has them");
  }
  mail::Address name{.local = alias.name, .domain = book_->default_domain_};
  const auto parsed = mail::Address::Parse(name.ToString(), {.utf8 = true});
  if (!parsed) return Invalid(Quoted(alias.name) + ": " + parsed.error().message());
  std::vector<std::string> left_out;
  Result<std::vector<Target>> targets =
      ParseAliasTargets(alias, book_->default_domain_, sources_.limits.targets_max, &left_out);
  if (!targets && !sources_.is_start) return std::move(targets).error();
  const Result<> read = targets ? ExpandIncludes(&*targets) : std::unexpected(targets.error());
  if (!read) {
    // Who else should get the mail is not known: it waits, for all of them.
    left_out.push_back(read.error().message());
    targets = std::vector<Target>();
  }
  Result<> added = Add(&book_->entries_, parsed->CanonicalKey(), AddressBook::kAlias + PackTargets(*targets), place);
  const bool is_second = !added && added.error().code() == Errc::kExists;  // Everywhere the first one counts.
  if (is_second) left_out.push_back(added.error().message());
  for (std::string& sentence : left_out) left_out_.Add(files_[place.file], place.line, std::move(sentence));
  if (is_second) return {};
  return added;
}

// Puts the targets of included files in the place of the includes.
Result<> BookLoader::ExpandIncludes(std::vector<Target>* targets) {
  const auto is_include = [](const Target& target) { return target.kind == TargetKind::kInclude; };
  if (std::ranges::none_of(*targets, is_include)) return {};
  std::vector<Target> all;
  for (Target& target : *targets) {
    if (!is_include(target)) {
      all.push_back(std::move(target));
      continue;
    }
    const Result<> included = Include(target.text, &all);
    if (!included) return Invalid(fmt::format(":include: of {}: {}", Quoted(target.text), included.error().message()));
  }
  if (all.size() > sources_.limits.targets_max) {
    return Invalid(fmt::format("there are more than {} targets", sources_.limits.targets_max));
  }
  *targets = std::move(all);
  return {};
}

Result<> BookLoader::Include(const std::string& path, std::vector<Target>* targets) {
  includes_ += 1;
  if (includes_ > sources_.limits.includes_max) {
    return Invalid(fmt::format("there are more than {} includes", sources_.limits.includes_max));
  }
  const auto copy = sources_.included_copies.find(path);
  const std::string& file = copy == sources_.included_copies.end() ? path : copy->second;
  ASSIGN_OR_RETURN(const std::string text, ReadTableFile(file, sources_.limits.file_bytes_max));
  const TargetRules rules{.default_domain = book_->default_domain_, .targets_max = sources_.limits.targets_max};
  LogicalLines lines(text, sources_.limits.line_bytes_max);
  LogicalLines::Line line;
  while (lines.Next(&line)) {
    auto parsed = line.problem.empty() ? ParseTargets(line.text, rules) : Invalid(line.problem);
    if (!parsed) return Invalid(fmt::format("line {}: {}", line.number, parsed.error().message()));
    std::ranges::move(*parsed, std::back_inserter(*targets));
    if (targets->size() > sources_.limits.targets_max) break;
  }
  return {};
}

Result<> BookLoader::TakeVirtual(std::string_view text, Place place) {
  const VirtualRules rules{.default_domain = book_->default_domain_,
                           .targets_max = sources_.limits.targets_max,
                           .is_ours = [this](std::string_view domain) { return CheckIsOurs(domain).has_value(); }};
  ASSIGN_OR_RETURN(const VirtualEntry entry, ParseVirtualEntry(text, rules));
  if (!entry.warning.empty()) left_out_.Add(files_[place.file], place.line, entry.warning);
  if (entry.kind == VirtualEntry::Kind::kDomain) return {};
  RETURN_IF_ERROR(CheckIsOurs(entry.domain));
  const bool is_catch_all = entry.kind == VirtualEntry::Kind::kCatchAll;
  if (is_catch_all) RETURN_IF_ERROR(CheckMayHaveCatchAll(entry.domain));
  return Add(is_catch_all ? &book_->catch_alls_ : &book_->entries_, entry.key,
             AddressBook::kVirtual + PackTargets(entry.targets), place);
}

Result<> BookLoader::CheckMayHaveCatchAll(const std::string& domain) const {
  if (book_->domain_aliases_.contains(domain)) {
    return Invalid(Quoted(domain) + " is another name of " + Quoted(book_->domain_aliases_.at(domain)) +
                   ", whose catch-all it has");
  }
  if (book_->IsRelayDomain(domain) && !book_->knows_relay_recipients_) {
    return Invalid(
        Quoted(domain) +
        " is a relay domain: its catch-all gets what is not in mail.relay_recipient_files, and there are none");
  }
  return {};
}

Result<> BookLoader::TakeSender(std::string_view text, Place place) {
  const TwoColumns columns = SplitColumns(text);
  ASSIGN_OR_RETURN(const std::string key, AddressOrDomain(columns.key));
  const TargetRules rules{.default_domain = book_->default_domain_, .targets_max = sources_.limits.targets_max};
  ASSIGN_OR_RETURN(std::vector<Target> logins, ParseTargets(columns.value, rules));
  for (Target& login : logins) {
    if (login.kind == TargetKind::kDiscard) return Invalid(Quoted(columns.value) + " is not a login; name an account");
    const auto address = mail::Address::Parse(login.text, {.utf8 = true, .mailbox_bytes_max = 2000});
    CHECK(address.has_value());
    if (!book_->IsLocalDomain(address->domain)) {
      return Invalid(Quoted(login.text) + " is not a login: its domain is not in mail.domains");
    }
    login.text = address->CanonicalKey();
  }
  return Add(&book_->senders_, key, PackTargets(logins), place);
}

Result<> BookLoader::TakeRelayRecipient(std::string_view text, Place place) {
  TwoColumns columns = SplitColumns(text);
  RETURN_IF_ERROR(AddRelayRecipient(columns.key, place));
  // Postfix's relay_recipient_maps have a second column, which says nothing. Where addresses stand in it, they are
  // those of people who would else get no mail.
  while (!columns.value.empty()) {
    columns = SplitColumns(columns.value);
    if (!columns.key.contains('@')) continue;
    const Result<> added = AddRelayRecipient(columns.key, place);
    if (!added && added.error().code() == Errc::kLimit) return added;
  }
  return {};
}

Result<> BookLoader::AddRelayRecipient(std::string_view text, Place place) {
  ASSIGN_OR_RETURN(const std::string key, AddressOrDomain(text));
  const std::string_view domain = mail::DomainOf(key);
  if (!book_->IsRelayDomain(domain)) return Invalid(Quoted(domain) + " is not in mail.relay_domains");
  return Add(&book_->relay_recipients_, key, {}, place);
}

Result<> BookLoader::Add(FlatTable* table, std::string_view key, std::string_view value, Place place) {
  if (entries_ >= sources_.limits.entries_max) {
    return Error(Errc::kLimit, fmt::format("there are more than {} entries in all files", sources_.limits.entries_max));
  }
  const std::uint64_t bytes_max = std::min(sources_.limits.table_bytes_max, FlatTable::kBytesMax);
  if (table->bytes() + FlatTable::CostOf(key, value) >= bytes_max) {
    return Error(Errc::kLimit, fmt::format("the entries take more than {} bytes of memory", bytes_max));
  }
  const auto there = table->Add(key, value, {.file = place.file, .line = place.line});
  if (there && there->value == value) return {};
  if (there) {
    return Error(Errc::kExists,
                 fmt::format("{} is in {}:{} already", Quoted(key), files_[there->origin.file], there->origin.line));
  }
  entries_ += 1;
  return {};
}

Result<std::string> BookLoader::AddressOrDomain(std::string_view text) const {
  if (const auto all_of = DomainOfAll(text)) {
    const auto domain = mail::CanonicalDomain(*all_of, {.utf8 = true});
    if (!domain) return Invalid(fmt::format("{}: {}", Quoted(text), domain.error().message()));
    return "@" + *domain;
  }
  const auto address = mail::Address::Parse(text, {.utf8 = true});
  if (!address)
    return Invalid(fmt::format("{}: {}; write user@domain or @domain", Quoted(text), address.error().message()));
  return address->CanonicalKey();
}

Result<> BookLoader::CheckIsOurs(std::string_view domain) const {
  if (book_->IsOurs(domain) || book_->domain_aliases_.contains(domain)) return {};
  return Invalid(Quoted(domain) + " is in none of mail.domains, mail.domain_aliases and mail.relay_domains");
}

std::uint16_t BookLoader::FileNumber(const std::string& path) {
  files_.push_back(path);
  return static_cast<std::uint16_t>(files_.size() - 1);
}

// ---- AddressBook ----

Result<std::shared_ptr<const AddressBook>> AddressBook::Load(const Sources& sources) {
  Problems problems(1);
  BookLoader loader(&sources, &problems);
  std::shared_ptr<const AddressBook> book = loader.Load();
  if (book) return book;
  std::string text = problems.kept().front().ToString();
  if (problems.count() > 1) {
    text += fmt::format(" (and {} more problems; `posthorn config check` prints all)", problems.count() - 1);
  }
  return Invalid(std::move(text));
}

std::vector<Problem> AddressBook::Check(const Sources& sources) {
  Problems problems(sources.limits.problems_max);
  BookLoader loader(&sources, &problems);
  const auto book = loader.Load();
  if (book != nullptr) loader.Audit(*book);
  const Problems& left_out = loader.left_out();
  const std::uint64_t untold = problems.count() - problems.kept().size() + left_out.count() - left_out.kept().size();
  const bool is_loaded = book != nullptr;
  std::vector<Problem> all = std::move(problems).Take();
  for (Problem& problem : all) problem.is_left_out = is_loaded;
  for (Problem problem : left_out.kept()) {
    problem.is_left_out = true;
    all.push_back(std::move(problem));
  }
  if (untold > 0) all.push_back({"addresses", 0, fmt::format("there are {} more problems", untold), is_loaded});
  return all;
}

std::vector<Problem> AddressBook::CheckAccounts(const Sources& sources, const AccountTest& exists) {
  Problems problems(sources.limits.problems_max);
  BookLoader loader(&sources, &problems);
  const auto book = loader.Load();
  if (!book) return {};
  loader.AuditAccounts(*book, exists);
  const std::uint64_t untold = problems.count() - problems.kept().size();
  std::vector<Problem> all = std::move(problems).Take();
  if (untold > 0) all.push_back({"addresses", 0, fmt::format("{} more entries lead to no account", untold)});
  return all;
}

}  // namespace routing
