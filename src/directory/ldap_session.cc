#include "directory/ldap_session.h"

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <ldap.h>

#include "mail/ascii.h"

namespace directory {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr int kSearchEntriesMax = 1000;
constexpr std::size_t kSearchesInFlight = 50;

struct FreeMessage {
  void operator()(LDAPMessage* message) const { ldap_msgfree(message); }
};
struct FreeText {
  void operator()(char* text) const { ldap_memfree(text); }
};
using Text = std::unique_ptr<char, FreeText>;

// The socket is known here, before the TLS handshake.
int WatchSocket(LDAP* handle, Sockbuf* buffer, LDAPURLDesc* /*server*/, sockaddr* /*address*/, ldap_conncb* hooks) {
  ber_socket_t descriptor = -1;
  ber_sockbuf_ctrl(buffer, LBER_SB_OPT_GET_FD, &descriptor);
  static_cast<net::SocketBreaker*>(hooks->lc_arg)->Watch(descriptor);
  // With a network timeout, libldap 2.5 busy-waits in the handshake. From here on the breaker enforces the timeout.
  const timeval none{.tv_sec = -1, .tv_usec = 0};
  ldap_set_option(handle, LDAP_OPT_NETWORK_TIMEOUT, &none);
  return 0;
}

void IgnoreClose(LDAP* /*handle*/, Sockbuf* /*buffer*/, ldap_conncb* /*hooks*/) {}

// Each is set for this handle, so that neither /etc/ldap/ldap.conf nor the environment can weaken it.
bool SetOptions(LDAP* handle, const Settings& settings, bool uses_tls) {
  const int version = LDAP_VERSION3;
  const timeval timeout{.tv_sec = static_cast<time_t>(settings.timeout_seconds), .tv_usec = 0};
  const int demand = LDAP_OPT_X_TLS_HARD;
  const int is_server = 0;
  const auto set = [handle](int option, const void* value) {
    return ldap_set_option(handle, option, value) == LDAP_OPT_SUCCESS;
  };
  // A referral would lead to a server that the operator has not named.
  const bool is_set = set(LDAP_OPT_PROTOCOL_VERSION, &version) && set(LDAP_OPT_REFERRALS, LDAP_OPT_OFF) &&
                      set(LDAP_OPT_RESTART, LDAP_OPT_ON) && set(LDAP_OPT_NETWORK_TIMEOUT, &timeout) &&
                      set(LDAP_OPT_TIMEOUT, &timeout);
  if (!uses_tls) return is_set;
  return is_set && set(LDAP_OPT_X_TLS_REQUIRE_CERT, &demand) &&
         set(LDAP_OPT_X_TLS_CACERTFILE, CaFileOf(settings).c_str()) && set(LDAP_OPT_X_TLS_NEWCTX, &is_server);
}

Result<LdapEntry> ReadEntry(LDAP* handle, LDAPMessage* message) {
  const Text dn(ldap_get_dn(handle, message));
  LdapEntry entry{.dn = dn ? dn.get() : "", .attributes = {}};
  BerElement* position = nullptr;
  bool is_cut = false;
  for (Text name(ldap_first_attribute(handle, message, &position)); name;
       name.reset(ldap_next_attribute(handle, message, position))) {
    const std::string lower = mail::LowerAscii(name.get());
    is_cut = is_cut || lower.contains(";range=");
    berval** const values = ldap_get_values_len(handle, message, name.get());
    for (const berval* const value : std::span(values, static_cast<std::size_t>(ldap_count_values_len(values)))) {
      entry.attributes[lower].emplace_back(value->bv_val, value->bv_len);
    }
    ldap_value_free_len(values);
  }
  ber_free(position, 0);
  // Active Directory gives 1,500 values at most. A part of a group must not pass for all of it.
  if (is_cut) return Error(Errc::kInvalid, entry.dn + " has more members than the server gives at once");
  return entry;
}

}  // namespace

const std::vector<std::string>& LdapEntry::ValuesOf(const std::string& attribute) const {
  static const std::vector<std::string> kNone;
  const auto found = attributes.find(mail::LowerAscii(attribute));
  return found == attributes.end() ? kNone : found->second;
}

std::string_view LdapEntry::FirstOf(const std::string& attribute) const {
  const std::vector<std::string>& values = ValuesOf(attribute);
  return values.empty() ? std::string_view() : values.front();
}

Result<std::unique_ptr<LdapSession>> LdapSession::Open(const Settings& settings, net::SocketBreaker* breaker) {
  // libldap sets up its globals at the first call, and that is not safe on several threads at once.
  [[maybe_unused]] static const int kStarted = [] {
    int version = 0;
    return ldap_get_option(nullptr, LDAP_OPT_PROTOCOL_VERSION, &version);
  }();
  LDAP* handle = nullptr;
  if (ldap_initialize(&handle, settings.url.c_str()) != LDAP_SUCCESS)
    return Error(Errc::kInvalid, "libldap refuses the url");
  auto session = std::make_unique<LdapSession>(handle);
  const bool starts_tls = settings.url.starts_with("ldap:") && settings.tls != "off";
  const bool uses_tls = starts_tls || settings.url.starts_with("ldaps:");
  if (!SetOptions(handle, settings, uses_tls)) {
    return Error(Errc::kInvalid, "the certificate authorities in " + CaFileOf(settings) + " cannot be loaded");
  }
  ldap_conncb hooks{.lc_add = WatchSocket, .lc_del = IgnoreClose, .lc_arg = breaker};
  ldap_set_option(handle, LDAP_OPT_CONNECT_CB, &hooks);
  int code = ldap_connect(handle);
  ldap_get_option(handle, LDAP_OPT_CONNECT_CB, &hooks);  // Which removes it.
  if (code == LDAP_SUCCESS && starts_tls) code = ldap_start_tls_s(handle, nullptr, nullptr);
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

Result<bool> LdapSession::Bind(const std::string& dn, std::string password) {
  berval secret{.bv_len = password.size(), .bv_val = password.data()};
  const int code = ldap_sasl_bind_s(handle_, dn.c_str(), LDAP_SASL_SIMPLE, &secret, nullptr, nullptr, nullptr);
  if (code == LDAP_SUCCESS) return true;
  // The last two are for an entry without a password, and for one that too many failures have locked.
  if (code == LDAP_INVALID_CREDENTIALS || code == LDAP_INAPPROPRIATE_AUTH || code == LDAP_CONSTRAINT_VIOLATION)
    return false;
  return Failure("bind", code);
}

Result<std::vector<LdapEntry>> LdapSession::SearchBelow(const std::string& base, const std::string& filter,
                                                        const std::vector<std::string>& attributes) {
  std::vector<LdapEntry> entries;
  ASSIGN_OR_RETURN(const int id, BeginSearch(base, LDAP_SCOPE_SUBTREE, filter, attributes));
  RETURN_IF_ERROR(FinishSearch(id, false, &entries));
  return entries;
}

// Several at once, so that a large group does not cost a round trip for each member.
Result<std::vector<LdapEntry>> LdapSession::Read(const std::vector<std::string>& dns, const std::string& filter,
                                                 const std::vector<std::string>& attributes) {
  std::vector<LdapEntry> entries;
  std::vector<int> ids;
  for (const std::string& dn : dns) {
    ASSIGN_OR_RETURN(ids.emplace_back(), BeginSearch(dn, LDAP_SCOPE_BASE, filter, attributes));
    if (ids.size() < kSearchesInFlight && &dn != &dns.back()) continue;
    for (const int id : std::exchange(ids, {})) RETURN_IF_ERROR(FinishSearch(id, true, &entries));
  }
  return entries;
}

Result<int> LdapSession::BeginSearch(const std::string& base, int scope, const std::string& filter,
                                     std::vector<std::string> attributes) {
  std::erase(attributes, "");
  if (attributes.empty()) attributes.emplace_back(LDAP_NO_ATTRS);
  std::vector<char*> names;
  names.reserve(attributes.size() + 1);
  for (std::string& attribute : attributes) names.push_back(attribute.data());
  names.push_back(nullptr);
  int id = 0;
  const int code = ldap_search_ext(handle_, base.c_str(), scope, filter.c_str(), names.data(), 0, nullptr, nullptr,
                                   nullptr, kSearchEntriesMax, &id);
  if (code != LDAP_SUCCESS) return Failure("search for " + filter, code);
  return id;
}

Result<> LdapSession::FinishSearch(int id, bool may_be_missing, std::vector<LdapEntry>* entries) {
  LDAPMessage* first = nullptr;
  const int type = ldap_result(handle_, id, LDAP_MSG_ALL, nullptr, &first);
  const std::unique_ptr<LDAPMessage, FreeMessage> all(first);
  int code = type == 0 ? LDAP_TIMEOUT : LDAP_SERVER_DOWN;
  if (type > 0) ldap_parse_result(handle_, first, &code, nullptr, nullptr, nullptr, nullptr, 0);
  // A member may have been deleted, or belong to another domain of the forest.
  if (may_be_missing && (code == LDAP_NO_SUCH_OBJECT || code == LDAP_REFERRAL)) return {};
  if (code != LDAP_SUCCESS) return Failure(code == LDAP_NO_SUCH_OBJECT ? "search below base" : "search", code);
  for (LDAPMessage* one = ldap_first_entry(handle_, first); one != nullptr; one = ldap_next_entry(handle_, one)) {
    ASSIGN_OR_RETURN(entries->emplace_back(), ReadEntry(handle_, one));
  }
  return {};
}

Error LdapSession::Failure(std::string_view doing, int code) const {
  char* said = nullptr;
  ldap_get_option(handle_, LDAP_OPT_DIAGNOSTIC_MESSAGE, static_cast<void*>(&said));
  const Text detail(said);
  const bool is_lost =
      code == LDAP_SERVER_DOWN || code == LDAP_TIMEOUT || code == LDAP_CONNECT_ERROR || code == LDAP_UNAVAILABLE;
  std::string text = fmt::format("{}: {}", doing, ldap_err2string(code));
  if (detail && *detail != '\0' && std::string_view(detail.get()) != "(unknown error code)")
    text += fmt::format(" ({})", detail.get());
  return {is_lost ? Errc::kIo : Errc::kInvalid, std::move(text)};
}

}  // namespace directory
