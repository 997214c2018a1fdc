#include "filter/training/sender_decision.h"

#include <algorithm>
#include <vector>

#include "filter/reputation/known_identity.h"
#include "filter/saved_mail.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"
#include "mail/header/warnings.h"

namespace filter {
namespace {

bool HasReasonNamed(const mail::Verdict& verdict, std::string_view name) {
  return std::ranges::count(verdict.reasons, name, &mail::Reason::name) > 0;
}

bool IsAboutReplyTo(const mail::Warning& warning) {
  return warning.reason == mail::kReplyToLookalikeReason || warning.reason == mail::kReplyToChangedReason;
}

// `ours` are the fields that we have put before the message.
bool ConfirmsAuthor(std::string_view ours, Label label, const LabelledState& state) {
  const std::optional<mail::Verdict> verdict = mail::ReadVerdict(mail::FindVerdict(ours));
  std::vector<mail::Warning> warnings = mail::FindWarnings(ours);
  std::erase_if(warnings, [](const mail::Warning& warning) { return warning.reason == mail::kFloodReason; });
  // A diverted Reply-To suggests that the author's mailbox has been taken over.
  if (!verdict || HasReasonNamed(*verdict, kBadSenderReason) || std::ranges::any_of(warnings, IsAboutReplyTo))
    return false;
  // Some clients set $NotJunk on all mail.
  if (label != Label::kGood) return false;
  if (HasConfirmingKeyword(state.flags)) return true;
  // An answer is just what a fraud is after.
  if ((state.flags.system & store::Flags::kAnswered) != 0) return false;
  // Whoever releases a message has not seen its warning yet.
  if (verdict->cls == mail::Class::kHeld) return warnings.empty();
  // A fraud also leaves Junk when it is filed as evidence, or when a report is undone. The warning's keyword tells
  // nothing, because a client that replaces the flags drops it.
  if (!warnings.empty()) return verdict->cls == mail::Class::kSuspect && state.is_in_inbox;
  // Other mail is in Junk because its user has put it there, and undoing that only restores what it took back.
  return verdict->cls == mail::Class::kSuspect || HasReasonNamed(*verdict, "good_sender");
}

}  // namespace

std::optional<SenderDecision> DecisionOf(std::string_view message, Label label, const LabelledState& state) {
  const Identity author = SendersOfKept(message).front();
  if (!author.is_proven) return std::nullopt;
  const std::string_view ours = message.substr(0, message.size() - ReadSavedMail(message).text.size());
  if (label != Label::kSpam && !ConfirmsAuthor(ours, label, state)) return std::nullopt;
  return SenderDecision{.sender = author.address, .is_allowed = label != Label::kSpam};
}

std::vector<std::string> UnblockedBy(std::string_view message, Label label, const LabelledState& state) {
  // A message also leaves Junk when it is filed as evidence.
  if (label != Label::kGood || !(state.is_in_inbox || state.is_released)) return {};
  const SavedMail saved = ReadSavedMail(message);
  // An answer gives the same label, and may only tell the sender to stop. So an answered message must have been in
  // Junk.
  if ((state.flags.system & store::Flags::kAnswered) != 0 && !state.was_reported) {
    const auto verdict = mail::ReadVerdict(mail::FindVerdict(message.substr(0, message.size() - saved.text.size())));
    if (!verdict || !HasReasonNamed(*verdict, kBadSenderReason)) return {};
  }
  // Behind an alias or a list, Return-Path may name its owner.
  const bool is_named = !mail::FindHeader(message.substr(0, message.size() - saved.text.size()), "X-Original-To");
  const std::string envelope = is_named ? saved.sender : SendersOfKept(message).back().address;
  std::vector<std::string> senders;
  for (std::string& address : SenderAddressesOf(saved.text.substr(0, mail::HeaderSize(saved.text)), envelope)) {
    if (!address.empty() && std::ranges::count(senders, address) == 0) senders.push_back(std::move(address));
  }
  return senders;
}

// The tags of some clients cannot begin with a dollar sign.
bool HasConfirmingKeyword(const store::Flags& flags) {
  return std::ranges::any_of(flags.keywords, [](const std::string& keyword) {
    return mail::EqualsIgnoreCase(keyword, "$KnownSender") || mail::EqualsIgnoreCase(keyword, "KnownSender");
  });
}

}  // namespace filter
