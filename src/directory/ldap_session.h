// LdapSession: binds and searches at one LDAP server (RFC 4511). Its source is the only file that includes libldap.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "directory/settings.h"
#include "net/socket_breaker.h"

struct ldap;

namespace directory {

struct LdapEntry {
  std::string dn;
  std::map<std::string, std::vector<std::string>> attributes;  // By their names in lower case.

  const std::vector<std::string>& ValuesOf(const std::string& attribute) const;
  // Empty: it has none.
  std::string_view FirstOf(const std::string& attribute) const;
};

// Thread and errors: as Connection.
class LdapSession {
 public:
  // Connects, with verified TLS unless the settings say otherwise.
  static base::Result<std::unique_ptr<LdapSession>> Open(const Settings& settings, net::SocketBreaker* breaker);
  explicit LdapSession(ldap* handle) : handle_(handle) {}
  ~LdapSession();
  LdapSession(const LdapSession&) = delete;
  LdapSession& operator=(const LdapSession&) = delete;

  int socket() const;
  // False: the server refuses the two.
  base::Result<bool> Bind(const std::string& dn, std::string password);
  // A base that does not exist is an error. Empty names among the attributes are left out.
  base::Result<std::vector<LdapEntry>> SearchBelow(const std::string& base, const std::string& filter,
                                                   const std::vector<std::string>& attributes);
  // Those of these entries that exist and match the filter.
  base::Result<std::vector<LdapEntry>> Read(const std::vector<std::string>& dns, const std::string& filter,
                                            const std::vector<std::string>& attributes);

 private:
  base::Result<int> BeginSearch(const std::string& base, int scope, const std::string& filter,
                                std::vector<std::string> attributes);
  base::Result<> FinishSearch(int id, bool may_be_missing, std::vector<LdapEntry>* entries);
  base::Error Failure(std::string_view doing, int code) const;

  ldap* handle_;
};

}  // namespace directory
