// Fuzz target: any bytes as an iCalendar object or a vCard. Writing must be stable, and the outline, the mask and the
// whole object must have the same instances.
#include <cstddef>
#include <cstdint>

#include "base/check.h"
#include "vobject/expand.h"
#include "vobject/object.h"
#include "vobject/schedule_testing.h"

namespace vobject {
namespace {

void CheckCalendarObject(const Object& object) {
  Query year = QueryBetween("20260101", "20270101");
  year.steps_left = 20'000;
  const Schedule& schedule = object.summary.schedule;
  // Writing replaces a stray CR with a space, which can change what a value means.
  if (Parse(Write(object.root)).value() == object.root) {
    const std::string described = DescribeInstances(schedule, year);
    CHECK(DescribeInstances(ReadOutline(WriteOutline(object.root)).value(), year) == described);
    CHECK(DescribeInstances(Schedule::Of(Mask(object.root)).value(), year) == described);
  }
  Query query = year;
  base::Ignore(Expand(object.root, &query));
  query = year;
  const auto instances = schedule.Instances(&query);
  if (!instances.has_value() || instances->empty()) return;
  const Instance& first = instances->front();
  CHECK(schedule.Overlaps(&year, first.component));
  CHECK(schedule.span().start <= first.period.start);
  if (first.recurrence_id.has_value()) CHECK(schedule.Find(*first.recurrence_id).has_value());
  for (const Component& alarm : MakeOverride(object.root, first).components) {
    AlarmOverlaps(schedule, first.component, alarm, &year);
  }
}

}  // namespace
}  // namespace vobject

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const auto parsed = vobject::Parse(bytes)) {
    const std::string written = Write(*parsed);
    // What has been mended needs no mending when it has been written.
    const vobject::Component again = vobject::Parse(written, {.mends = false}).value();
    CHECK(vobject::Parse(Write(again)).value() == again);
  }
  if (const auto card = vobject::ReadCard(bytes)) CHECK(!card->summary.uid.empty());
  if (const auto object = vobject::ReadCalendarObject(bytes)) vobject::CheckCalendarObject(*object);
  return 0;
}
