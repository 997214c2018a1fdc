// ConfigEditor: changes single keys in the text of a configuration. Pure.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"

namespace node {

// Everything but the changed values stays as it was saved: comments, order, line ends and a byte order mark. Only a
// file that is not TOML as it stands, such as one in UTF-16 or with curly quotes, is first made plain (config_text.h).
//
// A key is a path such as "smtp.listen" or "next_hop[0].hop". The errors of all changes are kInvalid, with the line to
// write by hand, and the text then stays valid TOML.
class ConfigEditor {
 public:
  // Errors: kInvalid (the bytes are not TOML).
  static base::Result<ConfigEditor> Open(std::string_view bytes);

  bool Has(std::string_view key) const;
  // Returns the strings of a list, or the one string that the key has.
  std::vector<std::string> StringsOf(std::string_view key) const;

  // `value` is TOML. `comment` is written above a key that is new.
  base::Result<> Set(std::string_view key, std::string_view value, std::string_view comment = {});
  // A list of several lines keeps its comments, and the lines of the items that stay in order.
  base::Result<> SetList(std::string_view key, const std::vector<std::string>& items, std::string_view comment = {});
  // Appends an empty [[name]].
  base::Result<> AppendTable(std::string_view name);

  std::string text() const { return byte_order_mark_ + text_; }
  // Each change as a line of TOML: `cluster.zone = ""`.
  const std::vector<std::string>& changes() const { return changes_; }

 private:
  ConfigEditor(std::string byte_order_mark, std::string text)
      : byte_order_mark_(std::move(byte_order_mark)), text_(std::move(text)) {}

  // Keeps the first candidate that is TOML and has the key.
  base::Result<> Adopt(std::vector<std::string> candidates, std::string_view key, std::string_view value);

  std::string byte_order_mark_;
  std::string text_;  // Always valid TOML.
  std::vector<std::string> changes_;
};

// Turns the line of each of kRemovedKeys into a comment. A key stays if it is not alone on one line, or if the text is
// not plain TOML. Loading the configuration then names its line.
std::string WithoutRemovedKeys(std::string text);

}  // namespace node
