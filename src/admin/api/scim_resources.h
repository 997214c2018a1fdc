// The two kinds of SCIM resources: a User is an account, and a Group is a mailing list.
// docs/reference/directories.md, "SCIM"
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include <boost/json.hpp>

#include "admin/api/access.h"
#include "admin/api/scim_filter.h"
#include "admin/api/scim_syntax.h"

namespace admin::api {

struct ScimQuery {
  ScimFilter filter{};
  std::size_t skipped = 0;
  std::size_t count = 0;
  bool has_members = true;
};

struct ScimPage {
  std::size_t total = 0;
  boost::json::array resources{};
};

// The resources of one kind that one actor may see. They are read from the store, and changed by the commands of the
// HTTP API, with that actor's rights. Their JSON has no "schemas" and no "meta".
//
// Thread: the node's shard. Borrows access and actor. Errors: kNotFound (also for another domain's), kExists, kInvalid.
class ScimResources {
 public:
  virtual ~ScimResources() = default;

  virtual async::Task<base::Result<ScimPage>> List(ScimQuery query) = 0;
  virtual async::Task<base::Result<boost::json::object>> Get(std::string id) = 0;
  // Returns its id.
  virtual async::Task<base::Result<std::string>> Create(boost::json::object wanted) = 0;
  // `old` is what Get() gave. Only what differs is changed, so that changes at the same time do not undo each other.
  virtual async::Task<base::Result<>> Change(boost::json::object old, boost::json::object wanted) = 0;
  virtual async::Task<base::Result<>> Delete(boost::json::object old) = 0;
};

std::unique_ptr<ScimResources> MakeScimUsers(const Access* access, const Actor* actor);
std::unique_ptr<ScimResources> MakeScimGroups(const Access* access, const Actor* actor);

// The account with this id of a User. Errors: kNotFound, also if it is of a domain that the actor lacks.
async::Task<base::Result<store::Account>> FindScimUser(gateway::Client* mail, const Actor* actor, std::string id);

}  // namespace admin::api
