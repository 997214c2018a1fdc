// What must hold whenever a footer is added, for tests and the fuzz target.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

#include "base/check.h"
#include "mail/footer/footer.h"
#include "mail/header/parameters.h"
#include "mail/mime/mime.h"
#include "mail/mime/transfer_decoder.h"
#include "mail/text/charset.h"
#include "mail/text/part_charset.h"

namespace mail {

// Every part is as it was, or is a text that differs by one insertion.
inline void CheckOnlyInserted(std::string_view before, const MimePart& old, std::string_view after,
                              const MimePart& now) {
  CHECK(old.type == now.type && old.subtype == now.subtype && old.children.size() == now.children.size());
  for (std::size_t i = 0; i < old.children.size(); ++i)
    CheckOnlyInserted(before, old.children[i], after, now.children[i]);
  const std::string_view old_body = before.substr(old.body.offset, old.body.size);
  const std::string_view new_body = after.substr(now.body.offset, now.body.size);
  if (!old.children.empty() || old_body == new_body) return;
  CHECK(old.type == "text");
  std::string was = TransferDecoder(old.transfer_encoding).Add(old_body);
  const std::string is = TransferDecoder(now.transfer_encoding).Add(new_body);
  const std::string_view charset = ValueOfParameter(old.parameters, "charset");
  if (charset != ValueOfParameter(now.parameters, "charset")) was = ToUtf8(was, WidestCharset(charset));
  const auto common = static_cast<std::size_t>(std::ranges::mismatch(was, is).in1 - was.begin());
  CHECK(is.size() > was.size() && is.ends_with(was.substr(common)));
}

// `message` has CRLF line ends. How it is cut does not matter, and a second run adds nothing.
inline FooterOutcome CheckFooter(const Footer& footer, const std::string& message, std::size_t piece) {
  std::string changed = message;
  const FooterPlan plan = AddFooter(footer, &changed);
  FooterSurvey survey;
  for (std::size_t at = 0; at < message.size(); at += piece) survey.Add(std::string_view(message).substr(at, piece));
  const FooterPlan again = survey.Finish(footer);
  CHECK(again.outcome == plan.outcome &&
        std::ranges::equal(again.splices, plan.splices, {}, &Splice::text, &Splice::text));
  CHECK(plan.outcome == FooterOutcome::kRestyled || (changed != message) == (plan.outcome == FooterOutcome::kAdded));
  CheckOnlyInserted(message, ScanMime(message), changed, ScanMime(changed));
  CHECK(AddFooter(footer, &changed).splices.empty());
  return plan.outcome;
}

}  // namespace mail
