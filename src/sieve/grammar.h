// The commands, tests, tags and extensions of Sieve that Posthorn knows, as tables.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace sieve {

enum class Extension : std::uint8_t {
  kBase,
  kBody,
  kNumericComparator,
  kCopy,
  kDate,
  kDuplicate,
  kEditHeader,
  kEncodedCharacter,
  kNotify,
  kEnvelope,
  kEnvironment,
  kEreject,
  kExtractText,
  kFileInto,
  kForEveryPart,
  kIhave,
  kFlags,
  kDraftFlags,
  kInclude,
  kIndex,
  kMailbox,
  kMime,
  kDraftNotify,
  kRegex,
  kReject,
  kRelational,
  kSpamTest,
  kSpamTestPlus,
  kSpecialUse,
  kSubaddress,
  kVacation,
  kVacationSeconds,
  kVariables,
};

// What a script has required.
class Extensions {
 public:
  // Also adds those that this one implies. False: there is no such extension.
  bool Add(std::string_view name);
  bool Has(Extension extension) const { return (bits_ >> static_cast<int>(extension) & 1) != 0; }

 private:
  std::uint64_t bits_ = 1;
};

std::string_view NameOf(Extension extension);
// The names of all, separated by spaces: the SIEVE capability of ManageSieve.
std::string ExtensionNames();

enum class Op : std::uint8_t {
  // Commands.
  kRequire,
  kIf,
  kElsif,
  kElse,
  kStop,
  kError,
  kUnsupported,  // Stands for a command of an extension that `ihave` has not found.
  kReturn,
  kForEveryPart,
  kBreak,
  kExtractText,
  kAddHeader,
  kDeleteHeader,
  kInclude,
  kGlobal,
  kSet,
  kSetFlag,
  kAddFlag,
  kRemoveFlag,
  kMark,
  kUnmark,
  kKeep,
  kFileInto,
  kRedirect,
  kDiscard,
  kReject,
  kVacation,
  kNotify,
  kDraftNotify,
  kDenotify,
  // Tests.
  kTrue,
  kFalse,
  kIhave,
  kUnsupportedTest,
  kEnvironment,
  kNot,
  kAllOf,
  kAnyOf,
  kExists,
  kSize,
  kHeader,
  kAddress,
  kEnvelope,
  kBody,
  kString,
  kHasFlag,
  kDate,
  kCurrentDate,
  kMailboxExists,
  kSpecialUseExists,
  kDuplicate,
  kSpamTest,
  kValidNotifyMethod,
  kNotifyMethodCapability,
};

// The tags of one group exclude each other, as :is and :contains do.
enum class Group : std::uint8_t {
  kComparator,
  kMatchType,
  kAddressPart,
  kIndex,
  kLast,
  kSize,
  kTransform,
  kZone,
  kOriginalZone,
  kCopy,
  kCreate,
  kFlags,
  kSpecialUse,
  kPeriod,
  kSubject,
  kFrom,
  kAddresses,
  kMime,
  kHandle,
  kImportance,
  kOptions,
  kMessage,
  kUniqueId,
  kExpiry,
  kLocation,
  kOnce,
  kOptional,
  kPercent,
  kCase,
  kFirstCase,
  kQuote,
  kEncodeUrl,
  kLength,
  kOfPart,
  kAnyChild,
  kMimeValue,
  kName,
  kFirst,
  kMethod,
  kId,
  kIdMatch,
  kPriority,
};

enum class ValueType : std::uint8_t { kNone, kNumber, kString, kList };
enum class Subtests : std::uint8_t { kNone, kOne, kList };

struct Signature {
  std::string_view name;
  Op op;
  Extension extension = Extension::kBase;
  // A letter for each positional argument: 's' a string, 'l' a list. After a leading '?' the first may be left out,
  // and before a trailing one the last.
  std::string_view operands{};
  std::uint64_t groups = 0;  // A bit for each Group whose tags it takes.
  Subtests subtests = Subtests::kNone;

  bool is_test() const { return op >= Op::kTrue; }
  bool has_block() const { return op == Op::kIf || op == Op::kElsif || op == Op::kElse || op == Op::kForEveryPart; }
  bool Takes(Group group) const { return (groups >> static_cast<int>(group) & 1) != 0; }
};

struct Tag {
  std::string_view name;
  Group group;
  ValueType value = ValueType::kNone;
  Extension extension = Extension::kBase;
};

// Null: there is none. Names are in lower case. Of two signatures with one name, the extensions choose.
const Signature* FindSignature(std::string_view name, const Extensions& extensions);
const Tag* FindTag(const Signature& signature, std::string_view name);

}  // namespace sieve
