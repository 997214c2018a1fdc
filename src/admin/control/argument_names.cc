#include "admin/control/argument_names.h"

#include <string_view>

#include <fmt/format.h>

#include "admin/control/json_values.h"

namespace admin {

base::Result<> CheckArgumentNames(const op::Operation& operation, const boost::json::object& arguments) {
  for (const auto& member : arguments) {
    if (operation.Find(member.key()) == nullptr) {
      return base::Error(base::Errc::kInvalid,
                         fmt::format("this command has no argument \"{}\"", std::string_view(JsonText(member.key()))));
    }
  }
  return {};
}

}  // namespace admin
