#include "directory/ldap_session.h"

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <fmt/format.h>
#include <ldap.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openldap.h>
#include <sys/socket.h>

#include "base/descriptor.h"
#include "base/text.h"
#include "directory/active_directory.h"
#include "directory/client_library.h"
#include "mail/ascii.h"
#include "net/client_socket.h"

namespace directory {
namespace {

IMPORT_FUNCTION(ber_free);
IMPORT_FUNCTION(ldap_connect);
IMPORT_FUNCTION(ldap_control_find);
IMPORT_FUNCTION(ldap_control_free);
IMPORT_FUNCTION(ldap_controls_free);
IMPORT_FUNCTION(ldap_count_values_len);
IMPORT_FUNCTION(ldap_create_page_control);
IMPORT_FUNCTION(ldap_err2string);
IMPORT_FUNCTION(ldap_first_attribute);
IMPORT_FUNCTION(ldap_first_entry);
IMPORT_FUNCTION(ldap_get_dn);
IMPORT_FUNCTION(ldap_get_option);
IMPORT_FUNCTION(ldap_get_values_len);
IMPORT_FUNCTION(ldap_init_fd);
IMPORT_FUNCTION(ldap_initialize);
IMPORT_FUNCTION(ldap_install_tls);
IMPORT_FUNCTION(ldap_memfree);
IMPORT_FUNCTION(ldap_msgfree);
IMPORT_FUNCTION(ldap_next_attribute);
IMPORT_FUNCTION(ldap_next_entry);
IMPORT_FUNCTION(ldap_parse_pageresponse_control);
IMPORT_FUNCTION(ldap_parse_result);
IMPORT_FUNCTION(ldap_result);
IMPORT_FUNCTION(ldap_sasl_bind_s);
IMPORT_FUNCTION(ldap_search_ext);
IMPORT_FUNCTION(ldap_set_option);
IMPORT_FUNCTION(ldap_start_tls_s);
IMPORT_FUNCTION(ldap_unbind_ext);
IMPORT_FUNCTION(ldap_value_free_len);

using base::Errc;
using base::Error;
using base::Result;

constexpr int kSearchEntriesMax = 1000;
constexpr int kPageEntries = 500;  // Active Directory gives 1,000 at most.
constexpr std::size_t kSearchesInFlight = 50;
constexpr std::size_t kRangedValuesMax = 100'000;
constexpr const char* kAnyEntry = "(objectClass=*)";

struct FreeMessage {
  void operator()(LDAPMessage* message) const { ldap_msgfree(message); }
};
struct FreeText {
  void operator()(char* text) const { ldap_memfree(text); }
};
using Text = std::unique_ptr<char, FreeText>;

// libldap would spend the whole timeout on the first address of a host, so it gets a socket that is connected already.
// It still checks the certificate against the host of the URL.
Result<LDAP*> MakeHandle(const Endpoint& endpoint, net::SocketBreaker* breaker) {
  const net::Url& url = endpoint.url;
  LDAP* handle = nullptr;
  const auto refused = [] { return Error(Errc::kInvalid, "libldap refuses the url"); };
  if (url.scheme == "ldapi") {
    if (ldap_initialize(&handle, ("ldapi://" + url.host).c_str()) != LDAP_SUCCESS) return refused();
    return handle;
  }
  const std::uint16_t usual_port = url.scheme == "ldaps" ? LDAPS_PORT : LDAP_PORT;
  const Result<net::ClientSocket> socket =
      net::ClientSocket::Connect({.host = endpoint.address,
                                  .port = url.port == 0 ? usual_port : url.port,
                                  .wait_max = std::chrono::ceil<std::chrono::seconds>(endpoint.timeout),
                                  .ca_file = {},
                                  .breaker = breaker});
  if (!socket) return Error(Errc::kIo, socket.error().message() + "; check that it is up");
  base::Descriptor copy(
      ::fcntl(socket->descriptor(), F_DUPFD_CLOEXEC, 0));  // NOLINT(cppcoreguidelines-pro-type-vararg)
  const int on = 1;
  ::setsockopt(copy.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (!copy.is_open()) return Error(Errc::kIo, "there is no file descriptor left");
  if (ldap_init_fd(copy.get(), LDAP_PROTO_TCP, (url.scheme + "://" + url.Authority()).c_str(), &handle) != LDAP_SUCCESS)
    return refused();
  copy.Release();
  return handle;
}

// Each is set for this handle, so that neither /etc/ldap/ldap.conf nor the environment can weaken it.
bool SetOptions(LDAP* handle, const Settings& settings, bool uses_tls) {
  const int version = LDAP_VERSION3;
  const timeval timeout{.tv_sec = static_cast<time_t>(settings.timeout_seconds), .tv_usec = 0};
  // With a network timeout, libldap 2.5 busy-waits in the TLS handshake. The breaker enforces the timeout there.
  const timeval none{.tv_sec = -1, .tv_usec = 0};
  const int demand = LDAP_OPT_X_TLS_HARD;
  const int is_server = 0;
  const auto set = [handle](int option, const void* value) {
    return ldap_set_option(handle, option, value) == LDAP_OPT_SUCCESS;
  };
  const void* const on = AddressOfSymbol("ber_pvt_opt_on");  // LDAP_OPT_ON is the address of this variable.
  // A referral would lead to a server that the operator has not named.
  const bool is_set = set(LDAP_OPT_PROTOCOL_VERSION, &version) && set(LDAP_OPT_REFERRALS, LDAP_OPT_OFF) &&
                      set(LDAP_OPT_RESTART, on) && set(LDAP_OPT_NETWORK_TIMEOUT, uses_tls ? &none : &timeout) &&
                      set(LDAP_OPT_TIMEOUT, &timeout);
  if (!uses_tls) return is_set;
  return is_set && set(LDAP_OPT_X_TLS_REQUIRE_CERT, &demand) &&
         set(LDAP_OPT_X_TLS_CACERTFILE, CaFileOf(settings).c_str()) && set(LDAP_OPT_X_TLS_NEWCTX, &is_server);
}

// The name in lower case, without a range such as that of "member;range=0-1499".
std::string PlainNameOf(std::string_view attribute) {
  const std::string lower = mail::LowerAscii(attribute);
  return lower.substr(0, lower.find(";range="));
}

struct ReceivedEntry {
  LdapEntry entry;
  std::vector<std::string> cut{};  // The attributes that have more values.
};

ReceivedEntry ReadEntry(LDAP* handle, LDAPMessage* message) {
  const Text dn(ldap_get_dn(handle, message));
  ReceivedEntry received{.entry = {.dn = dn ? dn.get() : "", .attributes = {}}};
  BerElement* position = nullptr;
  for (Text name(ldap_first_attribute(handle, message, &position)); name;
       name.reset(ldap_next_attribute(handle, message, position))) {
    const std::string_view full = name.get();
    const std::string plain = PlainNameOf(full);
    // [MS-ADTS] §3.1.1.3.1.3.3: the last range ends with an asterisk.
    if (plain.size() < full.size() && !full.ends_with('*')) received.cut.push_back(plain);
    berval** const values = ldap_get_values_len(handle, message, name.get());
    for (const berval* const value : std::span(values, static_cast<std::size_t>(ldap_count_values_len(values)))) {
      received.entry.attributes[plain].emplace_back(value->bv_val, value->bv_len);
    }
    ldap_value_free_len(values);
  }
  ber_free(position, 0);
  return received;
}

// Empty: this is the last page.
std::string CookieOf(LDAP* handle, LDAPControl** controls) {
  LDAPControl* const page = ldap_control_find(LDAP_CONTROL_PAGEDRESULTS, controls, nullptr);
  ber_int_t estimate = 0;
  berval cookie{};
  if (page == nullptr || ldap_parse_pageresponse_control(handle, page, &estimate, &cookie) != LDAP_SUCCESS) return {};
  const Text owner(cookie.bv_val);
  return owner ? std::string(cookie.bv_val, cookie.bv_len) : std::string();
}

}  // namespace

struct LdapSession::Search {
  std::string base;
  int scope = LDAP_SCOPE_BASE;
  std::string filter;
  std::vector<std::string> attributes;
  std::optional<std::string> page_cookie{};  // Empty for the first page.
};

struct LdapSession::Reply {
  int code = LDAP_SUCCESS;
  std::vector<ReceivedEntry> entries{};
  std::string page_cookie{};
};

const std::vector<std::string>& LdapEntry::ValuesOf(const std::string& attribute) const {
  static const std::vector<std::string> kNone;
  const auto found = attributes.find(mail::LowerAscii(attribute));
  return found == attributes.end() ? kNone : found->second;
}

std::string_view LdapEntry::FirstOf(const std::string& attribute) const {
  const std::vector<std::string>& values = ValuesOf(attribute);
  return values.empty() ? std::string_view() : values.front();
}

std::int64_t LdapEntry::NumberOf(const std::string& attribute) const {
  return base::ParseNumber<std::int64_t>(FirstOf(attribute)).value_or(0);
}

Result<std::unique_ptr<LdapSession>> LdapSession::Open(const Settings& settings, const Endpoint& endpoint,
                                                       net::SocketBreaker* breaker) {
  RETURN_IF_ERROR(LoadClientLibrary(kLdapSoname));
  // libldap sets up its globals at the first call, and that is not safe on several threads at once.
  [[maybe_unused]] static const int kStarted = [] {
    int version = 0;
    return ldap_get_option(nullptr, LDAP_OPT_PROTOCOL_VERSION, &version);
  }();
  ASSIGN_OR_RETURN(LDAP* const handle, MakeHandle(endpoint, breaker));
  auto session = std::make_unique<LdapSession>(handle);
  const std::string& scheme = endpoint.url.scheme;
  const bool uses_tls = scheme == "ldaps" || (scheme == "ldap" && settings.tls != "off");
  if (!SetOptions(handle, settings, uses_tls)) {
    return Error(Errc::kInvalid, "the certificate authorities in " + CaFileOf(settings) + " cannot be loaded");
  }
  int code = scheme == "ldapi" ? ldap_connect(handle) : LDAP_SUCCESS;
  breaker->Watch(session->socket());
  if (uses_tls) code = scheme == "ldaps" ? ldap_install_tls(handle) : ldap_start_tls_s(handle, nullptr, nullptr);
  if (code == LDAP_SUCCESS) return session;
  const std::string hint =
      uses_tls ? "; check that it is up, and that its certificate has its name and is signed by ca_file" : "";
  return Error(Errc::kIo, session->Failure("connect", code).message() + hint);
}

LdapSession::~LdapSession() {
  ldap_unbind_ext(handle_, nullptr, nullptr);
}

int LdapSession::socket() const {
  ber_socket_t descriptor = -1;
  ldap_get_option(handle_, LDAP_OPT_DESC, &descriptor);
  return descriptor;
}

Result<BindResult> LdapSession::Bind(const std::string& dn, std::string password) {
  berval secret{.bv_len = password.size(), .bv_val = password.data()};
  const int code = ldap_sasl_bind_s(handle_, dn.c_str(), LDAP_SASL_SIMPLE, &secret, nullptr, nullptr, nullptr);
  if (code == LDAP_SUCCESS) return BindResult::kAccepted;
  if (code == LDAP_INVALID_CREDENTIALS) return ReasonOfRefusedBind(Diagnostic());
  if (code == LDAP_INAPPROPRIATE_AUTH) return BindResult::kWrong;  // The entry has no password.
  if (code == LDAP_CONSTRAINT_VIOLATION) return BindResult::kLockedOut;
  return Failure("bind", code);
}

Result<> LdapSession::BindAsService(const Settings& settings) {
  ASSIGN_OR_RETURN(const BindResult result, Bind(settings.username, settings.password));
  if (result == BindResult::kAccepted) return {};
  const char* const why = result == BindResult::kMustChange  ? ": the password has expired"
                          : result == BindResult::kLockedOut ? ": the account is locked out"
                                                             : "";
  return Error(Errc::kInvalid, fmt::format("the server refuses the username and the password of [[directory]]{}", why));
}

Result<LdapEntries> LdapSession::SearchBelow(const std::string& base, const std::string& filter,
                                             const std::vector<std::string>& attributes) {
  LdapEntries entries;
  ASSIGN_OR_RETURN(const int id, Begin({base, LDAP_SCOPE_SUBTREE, filter, attributes}));
  ASSIGN_OR_RETURN(Reply reply, Finish(id));
  RETURN_IF_ERROR(Collect(&reply, &entries));
  return entries;
}

Result<LdapEntries> LdapSession::SearchAllBelow(const std::string& base, const std::string& filter,
                                                const std::vector<std::string>& attributes, std::size_t entries_max) {
  LdapEntries entries;
  for (std::string cookie; entries.size() <= entries_max;) {
    ASSIGN_OR_RETURN(const int id, Begin({base, LDAP_SCOPE_SUBTREE, filter, attributes, cookie}));
    ASSIGN_OR_RETURN(Reply reply, Finish(id));
    RETURN_IF_ERROR(Collect(&reply, &entries));
    cookie = std::move(reply.page_cookie);
    if (cookie.empty()) return entries;
  }
  return Error(Errc::kInvalid, fmt::format("more than {} entries match {}", entries_max, filter));
}

// Several at once, so that a large group does not cost a round trip for each member.
Result<LdapEntries> LdapSession::Read(const std::vector<std::string>& dns, const std::string& filter,
                                      const std::vector<std::string>& attributes, std::vector<std::string>* referred) {
  LdapEntries entries;
  std::deque<int> ids;
  std::size_t begun = 0;
  for (const std::string& dn : dns) {
    for (; begun < dns.size() && ids.size() < kSearchesInFlight; ++begun) {
      ASSIGN_OR_RETURN(ids.emplace_back(), Begin({dns[begun], LDAP_SCOPE_BASE, filter, attributes}));
    }
    ASSIGN_OR_RETURN(Reply reply, Finish(ids.front()));
    ids.pop_front();
    if (reply.code == LDAP_REFERRAL && referred != nullptr) {
      referred->push_back(dn);
    } else if (reply.code != LDAP_NO_SUCH_OBJECT) {
      RETURN_IF_ERROR(Collect(&reply, &entries));
    }
  }
  return entries;
}

Result<LdapEntry> LdapSession::ReadOne(const std::string& dn, const std::vector<std::string>& attributes) {
  ASSIGN_OR_RETURN(LdapEntries entries, Read({dn}, kAnyEntry, attributes));
  return entries.empty() ? LdapEntry() : std::move(entries.front());
}

Result<int> LdapSession::Begin(Search search) {
  std::erase(search.attributes, "");
  if (search.attributes.empty()) search.attributes.emplace_back(LDAP_NO_ATTRS);
  std::vector<char*> names;
  names.reserve(search.attributes.size() + 1);
  for (std::string& attribute : search.attributes) names.push_back(attribute.data());
  names.push_back(nullptr);
  std::array<LDAPControl*, 2> controls{};
  int code = LDAP_SUCCESS;
  if (search.page_cookie) {
    berval cookie{.bv_len = search.page_cookie->size(), .bv_val = search.page_cookie->data()};
    code = ldap_create_page_control(handle_, kPageEntries, &cookie, 0, controls.data());
  }
  const std::unique_ptr<LDAPControl, decltype(&::ldap_control_free)> page(controls.front(), ldap_control_free);
  int id = 0;
  if (code == LDAP_SUCCESS) {
    code = ldap_search_ext(handle_, search.base.c_str(), search.scope, search.filter.c_str(), names.data(), 0,
                           controls.data(), nullptr, nullptr, page ? LDAP_NO_LIMIT : kSearchEntriesMax, &id);
  }
  if (code == LDAP_FILTER_ERROR) return Failure("search for " + search.filter, code);
  // An outage is logged without the filter, which may hold a password that was typed as the user name.
  if (code != LDAP_SUCCESS) return Failure("search", code);
  return id;
}

Result<LdapSession::Reply> LdapSession::Finish(int id) {
  LDAPMessage* first = nullptr;
  const int type = ldap_result(handle_, id, LDAP_MSG_ALL, nullptr, &first);
  const std::unique_ptr<LDAPMessage, FreeMessage> all(first);
  if (type <= 0) return Failure("search", type == 0 ? LDAP_TIMEOUT : LDAP_SERVER_DOWN);
  Reply reply;
  LDAPControl** controls = nullptr;
  const int parsed = ldap_parse_result(handle_, first, &reply.code, nullptr, nullptr, nullptr, &controls, 0);
  reply.page_cookie = CookieOf(handle_, controls);
  ldap_controls_free(controls);
  if (parsed != LDAP_SUCCESS) return Failure("search", parsed);
  for (LDAPMessage* one = ldap_first_entry(handle_, first); one != nullptr; one = ldap_next_entry(handle_, one)) {
    reply.entries.push_back(ReadEntry(handle_, one));
  }
  return reply;
}

Result<> LdapSession::Collect(Reply* reply, LdapEntries* entries) {
  if (reply->code != LDAP_SUCCESS)
    return Failure(reply->code == LDAP_NO_SUCH_OBJECT ? "search below base" : "search", reply->code);
  for (auto& [entry, cut] : reply->entries) {
    for (const std::string& attribute : cut) RETURN_IF_ERROR(ReadOtherRanges(attribute, &entry));
    entries->push_back(std::move(entry));
  }
  return {};
}

// Ranges go by position, so a member who leaves between two requests would make the next range skip another one. Each
// range therefore begins with the last value of the one before, and that must still be the same.
Result<> LdapSession::ReadOtherRanges(const std::string& attribute, LdapEntry* entry) {
  std::vector<std::string>& values = entry->attributes[attribute];
  while (!values.empty() && values.size() <= kRangedValuesMax) {
    const std::string range = fmt::format("{};range={}-*", attribute, values.size() - 1);
    ASSIGN_OR_RETURN(const int id, Begin({entry->dn, LDAP_SCOPE_BASE, kAnyEntry, {range}}));
    ASSIGN_OR_RETURN(const Reply reply, Finish(id));
    if (reply.code != LDAP_SUCCESS || reply.entries.empty()) return Failure("read " + range, reply.code);
    const auto& [part, cut] = reply.entries.front();
    const std::vector<std::string>& more = part.ValuesOf(attribute);
    if (more.size() < (cut.empty() ? 1u : 2u) || more.front() != values.back()) {
      return Error(Errc::kInvalid, entry->dn + " has changed while it was read");
    }
    values.insert(values.end(), more.begin() + 1, more.end());
    if (cut.empty()) return {};
  }
  return Error(Errc::kInvalid, fmt::format("{} has too many values of {}", entry->dn, attribute));
}

std::string LdapSession::Diagnostic() const {
  char* said = nullptr;
  ldap_get_option(handle_, LDAP_OPT_DIAGNOSTIC_MESSAGE, static_cast<void*>(&said));
  const Text owner(said);
  return owner ? said : "";
}

Error LdapSession::Failure(std::string_view doing, int code) const {
  const bool is_lost = code == LDAP_SERVER_DOWN || code == LDAP_TIMEOUT || code == LDAP_CONNECT_ERROR ||
                       code == LDAP_UNAVAILABLE || code == LDAP_BUSY;
  std::string text = fmt::format("{}: {}", doing, ldap_err2string(code));
  if (const std::string detail = Diagnostic(); !detail.empty() && detail != "(unknown error code)")
    text += fmt::format(" ({})", detail);
  return {is_lost ? Errc::kIo : Errc::kInvalid, std::move(text)};
}

}  // namespace directory
