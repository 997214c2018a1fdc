// GoogleColumns: the cells of one row of Google Contacts' CSV that have no fixed meaning. A column such as
// "Phone 2 - Value" gets its type from "Phone 2 - Label", and a cell may have several values.
#pragma once

#include <map>
#include <string_view>
#include <vector>

#include "vobject/component.h"

namespace vobject {

// Thread: one at a time. Borrows the headings and cells.
class GoogleColumns {
 public:
  // Returns false if it does not know the heading.
  bool Take(std::string_view heading, std::string_view cell);
  void AddTo(Component* card) const;

 private:
  struct Group {
    std::string_view property;
    std::string_view label;
    std::map<std::string_view, std::vector<std::string_view>> values;  // By the heading's last part, such as "City".
  };

  std::map<std::string_view, Group> groups_;  // By the heading's first part, such as "Address 1".
  std::vector<std::string_view> categories_;
};

}  // namespace vobject
