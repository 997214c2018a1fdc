// Header fields from the properties of a new Email or body part (RFC 8621 §4.1.2, §4.6).
//
// Pure functions. No value can add another field, or end the header.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "jmap/mime/header_forms.h"
#include "mail/mime/mime.h"

namespace jmap {

// Whole lines: one field, or with ":all" one for each element, or none for null or an empty list.
// Errors: kInvalid (the value is not of that form, or does not fit the lines of a message), whose sentence follows the
// property's name.
base::Result<std::string> FormatHeaderProperty(const HeaderProperty& property, const json::value& value);

// Control characters become spaces, because a client may pass on a subject or a name that it did not choose.
// Errors: kInvalid (it has a line break or NUL, which Email/get never gives).
base::Result<std::string> OneLineOf(std::string_view text);

// A field such as Content-Type. The caller has checked that `value` and the names of the parameters are safe.
std::string FormatParameterField(std::string_view name, std::string_view value, const mail::Parameters& parameters);

}  // namespace jmap
