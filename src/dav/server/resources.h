// Finds the resources that paths name for one user, and their members. docs/reference/calendars.md
//
// Each call and resource that is passed by pointer outlives the task.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "collections/reserved_names.h"
#include "dav/server/call.h"

namespace dav {

using collections::kDirectoryName;
using collections::kInboxName;
using collections::kOutboxName;

// `url` may be a path. Errors: 404, also for what the user may not know of. If only the last segment names nothing,
// the result is a kNewCollection or a kNewObject.
async::Task<Outcome<Resource>> Resolve(const Call* call, std::string url);

// Returns the members other than objects.
async::Task<Outcome<std::vector<Resource>>> ListMembers(const Call* call, const Resource* parent);

// Returns the calendar with that index, in the home that `from` lies in. Errors: 403 if the user may not read it.
async::Task<Outcome<Resource>> FindCalendarOf(const Call* call, const Resource* from, collections::IndexPtr index);

// `parent` has an index. A null `object` gives a kNewObject. A user is shown only the tags of the result's object.
Resource MemberOf(const Resource& parent, std::string name, collections::ObjectPtr object);
Resource PrincipalOf(const Call& call, Person person);

// The lease covers content this many times, for the copies that masking and escaping make.
inline constexpr std::uint64_t kCopiesOfContent = 4;

// Returns what the user may see of objects of the index that `parent` has. The caller holds the memory.
async::Task<base::Result<std::vector<collections::Content>>> ReadObjects(const Call* call, const Resource* parent,
                                                                         std::vector<collections::ObjectPtr> objects);

// Says whether the path's segment for the user is one of those that stand for the caller.
bool IsOwnPath(const Call& call, const Path& path);
// Returns a path in the account's stable form.
Path PathIn(Area area, store::AccountId account, std::string_view collection = {});
collections::Key KeyOf(const Path& path);
// Returns the zone of a calendar's dates and floating times.
vobject::Zone ZoneOf(const Resource& calendar);

Failure NoSuchResource();
// Tests the If-Match, If-None-Match and If-Schedule-Tag-Match of the request against its target.
Outcome<> CheckConditions(const Call& call);

}  // namespace dav
