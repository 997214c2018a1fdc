// VacationResponse (RFC 8621 §8), which is the out-of-office reply of the console.
#pragma once

#include <functional>

#include "jmap/api/api.h"

namespace jmap {

// The settings are an object as in the API's schema `Vacation`. Thread: any.
struct VacationSettings {
  std::function<async::Task<base::Result<json::object>>(store::AccountId)> read;
  // `edit` changes them, and runs again after a conflict. Errors: its own, kInvalid, kLimit, kExists (a mail client has
  // suspended the rules).
  using Edit = std::function<base::Result<>(json::object* settings)>;
  std::function<async::Task<base::Result<>>(const Login*, Edit edit)> change;
  // Returns the site's `time_zone`, which applies to days if the settings name no zone.
  std::function<async::Task<std::string>()> time_zone;
};

// The object that these settings stand for.
json::object VacationOf(const json::object& settings, std::string_view time_zone);
// Changes the settings so that they stand for the patched object. Errors: invalidPatch, invalidProperties.
Outcome<> PatchVacation(const json::object& patch, std::string_view time_zone, json::object* settings);

void AddVacationMethods(Api* api, const VacationSettings& settings);

}  // namespace jmap
