// The body and the files of Outlook's winmail.dat (MS-OXTNEF). Pure functions of hostile bytes; linear.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace mail {

inline constexpr std::size_t kTnefFilesMax = 200;
inline constexpr std::size_t kTnefBodyBytesMax = 4u << 20;  // Also of RTF when it is decompressed.

struct TnefFile {
  std::string name{};  // UTF-8. These three are as the sender gave them, and may be empty.
  std::string type{};
  std::string content_id{};
  std::string_view content{};  // Borrowed from the input.
  bool is_message = false;     // An attached mail, whose content is TNEF again.
};

struct Tnef {
  std::string body{};  // UTF-8.
  bool is_html = false;
  std::vector<TnefFile> files{};
  bool is_whole = true;         // False: it is damaged or beyond a limit, and may have more than this.
  bool lacks_only_end = false;  // The file is not whole only because its bytes end too early.
};

// By its first bytes.
bool IsTnef(std::string_view bytes);
// Checksums are not checked, because mail clients open the files in spite of them.
Tnef ReadTnef(std::string_view bytes);

}  // namespace mail
