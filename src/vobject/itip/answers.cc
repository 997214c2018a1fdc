#include "vobject/itip/answers.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/text.h"

namespace vobject::itip {
namespace {

using Answers = std::map<std::string, std::string, std::less<>>;  // By address.

std::string AnswerAmong(const Answers& answers, std::string_view address, std::string_view otherwise) {
  const auto found = answers.find(address);
  return found != answers.end() ? found->second : std::string(otherwise);
}

Answers AnswersIn(const Component* part) {
  Answers answers;
  if (part == nullptr) return answers;
  for (const auto& [address, attendee] : AttendeesOf(*part)) answers.emplace(address, AnswerOf(*attendee));
  return answers;
}

const Property* LineAmong(const Attendees& attendees, std::string_view address) {
  const auto found = attendees.find(address);
  return found != attendees.end() ? found->second : nullptr;
}

class AnswerKeeping {
 public:
  AnswerKeeping(const Meeting& before, const Meeting& after, const ChangeContext& context, Parts* parts)
      : before_(before), after_(after), context_(context), parts_(*parts) {}

  void Run() {
    if (after_.series() != nullptr) {
      Revise(kSeries, &parts_.at(kSeries));
      usual_ = AnswersIn(&parts_.at(kSeries));
      if (before_.FindUnmoved(kSeries, after_.TimesOf(*after_.series())) != nullptr) FindExceptions();
    }
    for (auto& [key, part] : parts_) {
      if (key != kSeries) Revise(key, &part);
    }
    for (const auto& [key, part] : before_.parts()) AddOverride(key);
    for (const auto& [key, answers] : exceptions_) AddOverride(key);
    RememberExceptions();
  }

 private:
  void FindExceptions() {
    for (const auto& [address, attendee] : AttendeesOf(*before_.series())) {
      for (std::string_view rest = attendee->ParameterValue(kFormerAnswersParameter); !rest.empty();) {
        std::string_view answer = base::TakeUntil(&rest, ' ');
        if (const std::optional<Time> key = ParseUtc(base::TakeUntil(&answer, '/')))
          exceptions_[*key].emplace(address, answer);
      }
    }
    const Answers usual = AnswersIn(before_.series());
    for (const auto& [key, part] : before_.parts()) {
      if (!before_.HasUsualTime(key, part)) continue;
      for (const auto& [address, answer] : AnswersIn(&part)) {
        if (answer != AnswerAmong(usual, address, answer)) exceptions_[*key].emplace(address, answer);
      }
    }
  }

  void Revise(InstanceKey key, Component* part) const {
    const Component* const unmoved = before_.FindUnmoved(key, after_.TimesOf(*part));
    const Component* const old = unmoved != nullptr ? unmoved : before_.At(key);
    const Attendees stored = old != nullptr ? AttendeesOf(*old) : Attendees();
    const Answers given = AnswersIn(unmoved);
    const bool has_stayed = unmoved != nullptr && (before_.TakesPlace(*unmoved) || !after_.TakesPlace(*part));
    const bool has_usual_time = after_.HasUsualTime(key, *part);
    KeepMembers(stored, part);
    for (Property* const attendee : part->FindAll("ATTENDEE")) {
      const std::string address = AddressOf(attendee);
      // A member of a list is no guest, but answers like one.
      if (!IsGuest(address, *attendee, context_) && attendee->FindParameter("MEMBER") == nullptr) continue;
      CopyParameter("SCHEDULE-STATUS", LineAmong(stored, address), attendee);
      for (const std::string_view name : {kReceivedParameter, kAuthorParameter, kRefusedParameter, kAccountParameter})
        CopyParameter(name, LineAmong(stored, address), attendee);
      attendee->RemoveParameter(kFormerAnswersParameter);
      const std::string answer = has_stayed && given.contains(address)
                                     ? given.at(address)
                                     : AnswerOnReturn(key, address, given, has_usual_time);
      if (answer != AnswerOf(*attendee)) attendee->SetParameter("PARTSTAT", answer);
    }
  }

  // Returns the answer for a date that is new, moved or revived, or has just gained this attendee. The attendee's
  // server may have lost the date, and can then trust only a decline or the answer to the series.
  std::string AnswerOnReturn(InstanceKey key, const std::string& address, const Answers& given,
                             bool has_usual_time) const {
    const std::string usual = has_usual_time ? AnswerAmong(usual_, address, kNeedsAction) : std::string(kNeedsAction);
    const auto exception = has_usual_time ? exceptions_.find(*key) : exceptions_.end();
    const std::string former = AnswerAmong(
        given, address, exception != exceptions_.end() ? AnswerAmong(exception->second, address, usual) : usual);
    return former == kDeclined || former == usual ? former : std::string(kNeedsAction);
  }

  // The members of an invited list become attendees when they answer. Clients drop the parameters that tell so.
  void KeepMembers(const Attendees& stored, Component* part) const {
    const Answers sent = AnswersIn(part);
    Attendees members = stored;
    std::erase_if(members, [&sent](const auto& one) {
      return IsScheduledByServer(*one.second) || !sent.contains(AddressOfUri(one.second->ParameterValue("MEMBER")));
    });
    for (Property* const attendee : part->FindAll("ATTENDEE")) {
      if (const Property* const member = LineAmong(members, AddressOf(attendee))) *attendee = *member;
    }
    for (const auto& [address, member] : members) {
      if (context_.keeps_answers && !sent.contains(address)) part->properties.push_back(*member);
    }
  }

  void AddOverride(InstanceKey key) {
    const Component* const usual = parts_.contains(key) ? nullptr : after_.Derive(key);
    if (usual == nullptr) return;
    Component part = *usual;
    Revise(key, &part);
    if (AnswersIn(&part) != usual_) parts_.emplace(key, std::move(part));
  }

  // An undo brings a deleted or moved date back, and it must not get the answers to the series then.
  void RememberExceptions() {
    if (exceptions_.empty()) return;
    Answers lists;
    for (const auto& [key, answers] : exceptions_) {
      const Component* const part = parts_.contains(key) ? &parts_.at(key) : after_.Derive(key);
      const Answers present = AnswersIn(part != nullptr && after_.HasUsualTime(key, *part) ? part : nullptr);
      for (const auto& [address, answer] : answers) {
        if (key >= context_.now && !present.contains(address))
          lists[address] += fmt::format(" {}/{}", FormatUtc(key), answer);
      }
    }
    for (Property* const attendee : parts_.at(kSeries).FindAll("ATTENDEE")) {
      const std::string list = AnswerAmong(lists, AddressOf(attendee), "");
      if (!list.empty()) attendee->SetParameter(kFormerAnswersParameter, list.substr(1));
    }
  }

  const Meeting& before_;
  const Meeting& after_;
  const ChangeContext& context_;
  Parts& parts_;
  Answers usual_;                       // To the new series.
  std::map<Time, Answers> exceptions_;  // Where a date at its usual time had other answers than the series.
};

}  // namespace

void KeepAnswers(const Meeting& before, const Meeting& after, const ChangeContext& context, Parts* parts) {
  AnswerKeeping(before, after, context, parts).Run();
}

}  // namespace vobject::itip
