#include "sieve/grammar.h"

#include <algorithm>
#include <array>
#include <initializer_list>

namespace sieve {
namespace {

// In the order of Extension.
constexpr auto kExtensionNames = std::to_array<std::string_view>({"",
                                                                  "body",
                                                                  "comparator-i;ascii-numeric",
                                                                  "copy",
                                                                  "date",
                                                                  "duplicate",
                                                                  "editheader",
                                                                  "encoded-character",
                                                                  "enotify",
                                                                  "envelope",
                                                                  "environment",
                                                                  "ereject",
                                                                  "extracttext",
                                                                  "fileinto",
                                                                  "foreverypart",
                                                                  "ihave",
                                                                  "imap4flags",
                                                                  "imapflags",
                                                                  "include",
                                                                  "index",
                                                                  "mailbox",
                                                                  "mime",
                                                                  "notify",
                                                                  "regex",
                                                                  "reject",
                                                                  "relational",
                                                                  "spamtest",
                                                                  "spamtestplus",
                                                                  "special-use",
                                                                  "subaddress",
                                                                  "vacation",
                                                                  "vacation-seconds",
                                                                  "variables"});
static_assert(kExtensionNames.size() == static_cast<std::size_t>(Extension::kVariables) + 1);

constexpr std::uint64_t Groups(std::initializer_list<Group> groups) {
  std::uint64_t bits = 0;
  for (const Group group : groups) bits |= std::uint64_t{1} << static_cast<int>(group);
  return bits;
}

constexpr std::uint64_t kComparing = Groups({Group::kComparator, Group::kMatchType});
constexpr std::uint64_t kIndexing = Groups({Group::kIndex, Group::kLast});
constexpr std::uint64_t kOfParts = Groups({Group::kOfPart, Group::kAnyChild});
constexpr std::uint64_t kModifiers =
    Groups({Group::kCase, Group::kFirstCase, Group::kQuote, Group::kEncodeUrl, Group::kLength});

constexpr Signature kSignatures[] = {
    {"require", Op::kRequire, Extension::kBase, "l"},
    {"if", Op::kIf, Extension::kBase, "", 0, Subtests::kOne},
    {"elsif", Op::kElsif, Extension::kBase, "", 0, Subtests::kOne},
    {"else", Op::kElse},
    {"stop", Op::kStop},
    {"return", Op::kReturn, Extension::kInclude},
    {"include", Op::kInclude, Extension::kInclude, "s", Groups({Group::kLocation, Group::kOnce, Group::kOptional})},
    {"global", Op::kGlobal, Extension::kInclude, "l"},
    {"set", Op::kSet, Extension::kVariables, "ss", kModifiers},
    {"error", Op::kError, Extension::kIhave, "s"},
    {"foreverypart", Op::kForEveryPart, Extension::kForEveryPart, "", Groups({Group::kName})},
    {"break", Op::kBreak, Extension::kForEveryPart, "", Groups({Group::kName})},
    {"extracttext", Op::kExtractText, Extension::kExtractText, "s", kModifiers | Groups({Group::kFirst})},
    {"addheader", Op::kAddHeader, Extension::kEditHeader, "ss", Groups({Group::kLast})},
    {"deleteheader", Op::kDeleteHeader, Extension::kEditHeader, "sl?", kComparing | kIndexing},
    {"setflag", Op::kSetFlag, Extension::kFlags, "?sl"},
    {"addflag", Op::kAddFlag, Extension::kFlags, "?sl"},
    {"removeflag", Op::kRemoveFlag, Extension::kFlags, "?sl"},
    {"mark", Op::kMark, Extension::kDraftFlags},
    {"unmark", Op::kUnmark, Extension::kDraftFlags},
    {"keep", Op::kKeep, Extension::kBase, "", Groups({Group::kFlags})},
    {"fileinto", Op::kFileInto, Extension::kFileInto, "s",
     Groups({Group::kCopy, Group::kCreate, Group::kFlags, Group::kSpecialUse})},
    {"redirect", Op::kRedirect, Extension::kBase, "s", Groups({Group::kCopy})},
    {"discard", Op::kDiscard},
    {"reject", Op::kReject, Extension::kReject, "s"},
    {"ereject", Op::kReject, Extension::kEreject, "s"},
    {"vacation", Op::kVacation, Extension::kVacation, "s",
     Groups({Group::kPeriod, Group::kSubject, Group::kFrom, Group::kAddresses, Group::kMime, Group::kHandle})},
    {"notify", Op::kNotify, Extension::kNotify, "s",
     Groups({Group::kFrom, Group::kImportance, Group::kOptions, Group::kMessage})},
    {"notify", Op::kDraftNotify, Extension::kDraftNotify, "",
     Groups({Group::kMethod, Group::kId, Group::kPriority, Group::kOptions, Group::kMessage})},
    {"denotify", Op::kDenotify, Extension::kDraftNotify, "", Groups({Group::kIdMatch, Group::kPriority})},

    {"true", Op::kTrue},
    {"false", Op::kFalse},
    {"ihave", Op::kIhave, Extension::kIhave, "l"},
    {"environment", Op::kEnvironment, Extension::kEnvironment, "sl", kComparing},
    {"not", Op::kNot, Extension::kBase, "", 0, Subtests::kOne},
    {"allof", Op::kAllOf, Extension::kBase, "", 0, Subtests::kList},
    {"anyof", Op::kAnyOf, Extension::kBase, "", 0, Subtests::kList},
    {"exists", Op::kExists, Extension::kBase, "l", kOfParts},
    {"size", Op::kSize, Extension::kBase, "", Groups({Group::kSize})},
    {"header", Op::kHeader, Extension::kBase, "ll", kComparing | kIndexing | kOfParts | Groups({Group::kMimeValue})},
    {"address", Op::kAddress, Extension::kBase, "ll",
     kComparing | kIndexing | kOfParts | Groups({Group::kAddressPart})},
    {"envelope", Op::kEnvelope, Extension::kEnvelope, "ll", kComparing | Groups({Group::kAddressPart})},
    {"body", Op::kBody, Extension::kBody, "l", kComparing | Groups({Group::kTransform})},
    {"string", Op::kString, Extension::kVariables, "ll", kComparing},
    {"hasflag", Op::kHasFlag, Extension::kFlags, "?ll", kComparing},
    {"date", Op::kDate, Extension::kDate, "ssl", kComparing | kIndexing | Groups({Group::kZone, Group::kOriginalZone})},
    {"currentdate", Op::kCurrentDate, Extension::kDate, "sl", kComparing | Groups({Group::kZone})},
    {"mailboxexists", Op::kMailboxExists, Extension::kMailbox, "l"},
    {"specialuse_exists", Op::kSpecialUseExists, Extension::kSpecialUse, "?sl"},
    {"duplicate", Op::kDuplicate, Extension::kDuplicate, "",
     Groups({Group::kHandle, Group::kUniqueId, Group::kExpiry, Group::kLast})},
    {"spamtest", Op::kSpamTest, Extension::kSpamTest, "s", kComparing | Groups({Group::kPercent})},
    {"valid_notify_method", Op::kValidNotifyMethod, Extension::kNotify, "l"},
    {"notify_method_capability", Op::kNotifyMethodCapability, Extension::kNotify, "ssl", kComparing},
};

constexpr Tag kTags[] = {
    {"comparator", Group::kComparator, ValueType::kString},
    {"is", Group::kMatchType},
    {"contains", Group::kMatchType},
    {"matches", Group::kMatchType},
    {"regex", Group::kMatchType, ValueType::kNone, Extension::kRegex},
    {"value", Group::kMatchType, ValueType::kString, Extension::kRelational},
    {"count", Group::kMatchType, ValueType::kString, Extension::kRelational},
    {"all", Group::kAddressPart},
    {"localpart", Group::kAddressPart},
    {"domain", Group::kAddressPart},
    {"user", Group::kAddressPart, ValueType::kNone, Extension::kSubaddress},
    {"detail", Group::kAddressPart, ValueType::kNone, Extension::kSubaddress},
    {"index", Group::kIndex, ValueType::kNumber, Extension::kIndex},
    {"last", Group::kLast},
    {"over", Group::kSize, ValueType::kNumber},
    {"under", Group::kSize, ValueType::kNumber},
    {"raw", Group::kTransform},
    {"text", Group::kTransform},
    {"content", Group::kTransform, ValueType::kList},
    {"zone", Group::kZone, ValueType::kString},
    {"originalzone", Group::kOriginalZone},
    {"copy", Group::kCopy, ValueType::kNone, Extension::kCopy},
    {"create", Group::kCreate, ValueType::kNone, Extension::kMailbox},
    {"flags", Group::kFlags, ValueType::kList, Extension::kFlags},
    {"specialuse", Group::kSpecialUse, ValueType::kString, Extension::kSpecialUse},
    {"days", Group::kPeriod, ValueType::kNumber},
    {"seconds", Group::kPeriod, ValueType::kNumber, Extension::kVacationSeconds},
    {"subject", Group::kSubject, ValueType::kString},
    {"from", Group::kFrom, ValueType::kString},
    {"addresses", Group::kAddresses, ValueType::kList},
    {"mime", Group::kMime},
    {"handle", Group::kHandle, ValueType::kString},
    {"importance", Group::kImportance, ValueType::kString},
    {"options", Group::kOptions, ValueType::kList},
    {"message", Group::kMessage, ValueType::kString},
    {"header", Group::kUniqueId, ValueType::kString},
    {"uniqueid", Group::kUniqueId, ValueType::kString},
    {"seconds", Group::kExpiry, ValueType::kNumber},
    {"personal", Group::kLocation},
    {"global", Group::kLocation},
    {"once", Group::kOnce},
    {"optional", Group::kOptional},
    {"percent", Group::kPercent, ValueType::kNone, Extension::kSpamTestPlus},
    {"lower", Group::kCase},
    {"upper", Group::kCase},
    {"lowerfirst", Group::kFirstCase},
    {"upperfirst", Group::kFirstCase},
    {"quotewildcard", Group::kQuote},
    {"quoteregex", Group::kQuote, ValueType::kNone, Extension::kRegex},
    {"encodeurl", Group::kEncodeUrl, ValueType::kNone, Extension::kNotify},
    {"length", Group::kLength},
    {"mime", Group::kOfPart, ValueType::kNone, Extension::kMime},
    {"anychild", Group::kAnyChild, ValueType::kNone, Extension::kMime},
    {"type", Group::kMimeValue, ValueType::kNone, Extension::kMime},
    {"subtype", Group::kMimeValue, ValueType::kNone, Extension::kMime},
    {"contenttype", Group::kMimeValue, ValueType::kNone, Extension::kMime},
    {"param", Group::kMimeValue, ValueType::kList, Extension::kMime},
    {"name", Group::kName, ValueType::kString},
    {"first", Group::kFirst, ValueType::kNumber},
    {"method", Group::kMethod, ValueType::kString},
    {"id", Group::kId, ValueType::kString},
    {"is", Group::kIdMatch, ValueType::kString},
    {"contains", Group::kIdMatch, ValueType::kString},
    {"matches", Group::kIdMatch, ValueType::kString},
    {"high", Group::kPriority},
    {"normal", Group::kPriority},
    {"low", Group::kPriority},
};

}  // namespace

bool Extensions::Add(std::string_view name) {
  // RFC 5228 §2.7.3: these two are always there, and may be required all the same.
  if (name == "comparator-i;octet" || name == "comparator-i;ascii-casemap") return true;
  const auto* const found = std::ranges::find(kExtensionNames, name);
  if (name.empty() || found == kExtensionNames.end()) return false;
  bits_ |= std::uint64_t{1} << (found - kExtensionNames.begin());
  if (name == NameOf(Extension::kVacationSeconds)) Add(NameOf(Extension::kVacation));  // RFC 6131 §2.
  if (name == NameOf(Extension::kSpamTestPlus)) Add(NameOf(Extension::kSpamTest));     // RFC 5235 §3.2.
  if (name == NameOf(Extension::kDraftFlags)) Add(NameOf(Extension::kFlags));
  return true;
}

std::string_view NameOf(Extension extension) {
  return kExtensionNames[static_cast<std::size_t>(extension)];
}

std::string ExtensionNames() {
  std::string names;
  for (const std::string_view name : kExtensionNames) names.append(names.empty() ? "" : " ").append(name);
  return names;
}

const Signature* FindSignature(std::string_view name, const Extensions& extensions) {
  const Signature* first = nullptr;
  for (const Signature& signature : kSignatures) {
    if (signature.name != name) continue;
    if (extensions.Has(signature.extension)) return &signature;
    if (first == nullptr) first = &signature;
  }
  return first;
}

const Tag* FindTag(const Signature& signature, std::string_view name) {
  const auto* const found =
      std::ranges::find_if(kTags, [&](const Tag& tag) { return tag.name == name && signature.Takes(tag.group); });
  return found == std::end(kTags) ? nullptr : found;
}

}  // namespace sieve
