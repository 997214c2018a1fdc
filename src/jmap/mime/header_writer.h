// Header fields from the properties of a new Email or body part (RFC 8621 §4.1.2, §4.6).
//
// Pure functions. No value can add another field, or end the header.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "jmap/mime/header_forms.h"
#include "mail/mime.h"

namespace jmap {

// Whole lines: one field, or with ":all" one for each element, or none for an empty list of addresses, ids or URLs.
// Errors: kInvalid (the value is not of that form, or does not fit the lines of a message), whose sentence follows the
// property's name.
base::Result<std::string> FormatHeaderProperty(const HeaderProperty& property, const json::value& value);

// A field such as Content-Type. The caller has checked that `value` and the names of the parameters are safe.
std::string FormatParameterField(std::string_view name, std::string_view value, const mail::Parameters& parameters);

}  // namespace jmap
