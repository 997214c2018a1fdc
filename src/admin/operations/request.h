// Request: the base of the struct that declares an operation's arguments. docs/design/operations.md
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/role.h"
#include "admin/control/arguments.h"
#include "admin/operations/shape.h"

namespace admin::op {

// What an operation does with an address or a domain. From that follows what api::Access requires of a caller who is
// not an administrator.
enum class Scope : std::uint8_t {
  kNoAddress,  // The argument is neither.

  // What is acted on or looked at.
  kAccount,  // The address that is acted on: the caller must manage it, or own it if the route allows that.
  kPeer,     // A second one, such as the new address of an account: the caller must manage it too.
  kTraced,   // One of the arguments with this scope must be the caller's, and the result is cut down.
  kDomain,   // A domain that the caller must have.
  kDomains,  // The domains of a listing. By default they are all of the caller's.
  kViewer,   // The API replaces it by the caller's role and domains.

  // The uses of an address in a value.
  kCompared,      // The address is only compared with mail or with stored entries, so it may be anywhere.
  kReceivesMail,  // The address may be anywhere, because its own rules judge each mail and its author.
  kMembers,       // As kReceivesMail, but "@domain" must be a domain that the caller has.
  kSentAs,        // Mail leaves in its name: the caller must manage it, or own it.
  kGetsCopies,    // The address gets the mail of others, which it cannot refuse: the caller must manage it.
  kGetsRights,    // The caller must manage it, unless the rights are on the caller's own account.
};

// Returns whether an address with this scope is one beside the kAccount that the caller must manage.
constexpr bool IsManagedPeer(Scope scope) {
  return scope == Scope::kPeer || scope == Scope::kSentAs || scope == Scope::kGetsCopies || scope == Scope::kGetsRights;
}

// The name of an argument, and what a declaration says about it apart from its type.
struct Label {
  // `spelling` is that of the command line: "ADDRESS", "[ADDRESS]" (optional), "--now" or "--folder NAME".
  constexpr Label(const char* called, const char* meaning = "", const char* spelling = "")
      : name(called), help(meaning), option(spelling) {}

  std::string_view name;
  std::string_view help;
  std::string_view option;
  bool is_required = false;
  bool is_secret = false;                          // Left out of the audit log, as bulk data is.
  bool is_password = false;                        // Also refused in a URL.
  accounts::Level level = accounts::Level::kUser;  // The HTTP API refuses it from lower roles.
  bool is_user_name = false;                       // The HTTP API checks that it locks no other user out.
};

constexpr Label Required(Label label) {
  label.is_required = true;
  return label;
}
constexpr Label Secret(Label label) {
  label.is_secret = true;
  return label;
}
constexpr Label Password(Label label) {
  label.is_password = true;
  return Secret(label);
}

constexpr Label Needs(accounts::Level level, Label label) {
  label.level = level;
  return label;
}

constexpr Label UserName(Label label) {
  label.is_user_name = true;
  return label;
}

// The run-time description of one argument.
struct Argument : Label {
  Type type;
  Scope scope = Scope::kNoAddress;
  std::uint64_t min = 0;  // These three are of an integer.
  std::uint64_t max = 0;
  std::uint64_t fallback = 0;
  bool is_size = false;                           // The command line takes it with a unit.
  bool is_dry_run = false;                        // If it is true, the audit log gets no entry.
  std::vector<Argument> (*of_entry)() = nullptr;  // Of a batch: the arguments of each entry.
  std::string_view shown_by{};                    // The kShownBy of its operation.
};

// An address as the caller wrote it. Only a declaration with a Scope makes one, and commands look accounts up by this
// type, so an address that is declared as plain text does not compile.
class ScopedAddress {
 public:
  const std::string& text() const { return text_; }

 private:
  friend class Request;
  explicit ScopedAddress(std::string text) : text_(std::move(text)) {}

  std::string text_;
};

// Each member of a derived struct is initialised by one of the protected functions. Constructed from Arguments, they
// parse and remember the first error. Constructed from a vector, they describe the arguments into it. So one line both
// declares and parses an argument, without reflection.
class Request {
 public:
  explicit Request(Arguments given) : given_(std::move(given)) {}
  explicit Request(std::vector<Argument>* described) : given_({}), described_(described) {}

  const base::Result<>& status() const { return status_; }
  const Arguments& given() const { return given_; }
  const Caller& caller() const { return given_.caller(); }

 protected:
  // An argument is optional unless its label or its function says otherwise. If absent, it is empty, 0 or false.
  std::string Text(Label label, std::size_t bytes_max = kArgumentBytesMax) {
    return OptionalText(Required(label), bytes_max);
  }
  std::string OptionalText(Label label, std::size_t bytes_max = kArgumentBytesMax);
  // The handler converts it to its enum, and refuses other words.
  std::string Word(Label label, std::string_view choices, std::size_t bytes_max = kArgumentBytesMax);
  std::vector<std::string> Texts(Label label, std::size_t count_max, Type element = kText,
                                 std::size_t bytes_max = kArgumentBytesMax);
  bool Flag(Label label);
  bool DryRun(Label label = "dry_run");
  // From 1 to `max`.
  std::uint32_t Count(Label label, std::uint32_t fallback, std::uint32_t max);
  // From 0 to `max`.
  std::uint64_t Number(Label label, std::uint64_t max = INT64_MAX);
  std::uint64_t Size(Label label);
  // An integer, as results have it, or a string. Returns it as text.
  std::string Limit(Label label);
  // The size of the body that follows the request, which given().body() reads.
  std::uint64_t Body(const char* meaning);
  // A value that the handler takes apart and checks; null if it is absent. `scope` is the use of the addresses in it.
  boost::json::value Value(Label label, Type type, Scope scope = Scope::kNoAddress);
  // A required batch. The handler parses each entry, so that it can report all errors.
  std::vector<Arguments> Entries(Label label, std::size_t count_max, const Shape& shape,
                                 std::vector<Argument> (*of_entry)());

  ScopedAddress Address(Label label, Scope scope) { return OptionalAddress(Required(label), scope); }
  ScopedAddress OptionalAddress(Label label, Scope scope, std::size_t bytes_max = kArgumentBytesMax);
  // As Arguments::SoughtAddress().
  ScopedAddress SoughtAddress(Label label, Scope scope, std::size_t bytes_max = kArgumentBytesMax);
  std::vector<ScopedAddress> Addresses(Label label, Scope scope, std::size_t count_max);
  std::string Domain(Label label);
  // Canonical and sorted.
  std::vector<std::string> Domains(Label label = {"domains", "Only those of these domains"});
  // For a handler that itself hides what the caller may not manage. Without the API it is the role `admin`.
  accounts::Role CallerRole();

  // Wraps one of the functions above, to tell an absent argument from an empty one.
  template <class T>
  std::optional<T> IfGiven(T value) const {
    if (!was_last_given_) return std::nullopt;
    return value;
  }

 private:
  // Returns whether there is something to parse.
  bool Declare(const Argument& argument);
  std::string ReadText(const Argument& argument, std::size_t bytes_max);
  template <class T>
  T Take(base::Result<T> read);

  Arguments given_;
  std::vector<Argument>* described_ = nullptr;
  base::Result<> status_;
  bool was_last_given_ = false;
};

// The braces of the bases between T and Request are elided.
#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wmissing-braces"
template <class T>
T Construct(Request&& request) {
  return T{std::move(request)};
}
#pragma clang diagnostic pop

template <class T>
std::vector<Argument> ArgumentsOf() {
  std::vector<Argument> described;
  Construct<T>(Request(&described));
  return described;
}

// For requests that do not come through a CommandTable. It ignores unknown members. Errors: kInvalid.
template <class T>
base::Result<T> Parse(Arguments given) {
  T request = Construct<T>(Request(std::move(given)));
  RETURN_IF_ERROR(request.status());
  return request;
}

}  // namespace admin::op
