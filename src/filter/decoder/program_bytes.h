// Recognises programs by their first bytes, in the node for attachments and in a decoder for the files of archives.
#pragma once

#include <string_view>

namespace filter::decoder {

// Returns words that follow the file's name, such as "is a Windows program". Empty: the bytes show no program. Linear.
std::string_view DescribeProgram(std::string_view beginning);

// Whether the file is a page that runs as a program, whatever it is called.
bool IsHtmlApplication(std::string_view beginning);

// Whether either of the two functions above recognises the file.
bool HasProgramBytes(std::string_view beginning);

}  // namespace filter::decoder
