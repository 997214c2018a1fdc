#include "async/first_to_end.h"

#include <chrono>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "async/deadline.h"
#include "async/task_group.h"
#include "async/testing.h"

namespace async {
namespace {

Task<void> SleepThenNote(std::chrono::milliseconds duration, const char* note, std::string* notes) {
  co_await Sleep(duration);
  *notes += note;
}

Task<void> WaitLongAndCleanUp(std::string* notes) {
  return Finally(SleepThenNote(std::chrono::hours(1), "late ", notes), SleepThenNote({}, "cleaned ", notes));
}

TEST(FirstToEnd, CancelsTheOthersAndAwaitsThem) {
  asio::io_context context;
  std::string notes;
  std::vector<Task<void>> tasks;
  tasks.push_back(WaitLongAndCleanUp(&notes));
  tasks.push_back(SleepThenNote(std::chrono::milliseconds(1), "first ", &notes));
  RunTask(context, FirstToEnd(std::move(tasks)));
  EXPECT_EQ(notes, "first cleaned ");
}

TEST(FirstToEnd, PassesOnTheCallersCancellation) {
  asio::io_context context;
  std::string notes;
  std::vector<Task<void>> tasks;
  tasks.push_back(WaitLongAndCleanUp(&notes));
  TaskGroup group(context.get_executor(), "test");
  group.Spawn(FirstToEnd(std::move(tasks)));
  context.poll();
  RunTask(context, group.Stop());
  EXPECT_EQ(notes, "cleaned ");
}

Task<void> CleanUpAndGoOn(Notifier* cleaned, std::string* notes) {
  co_await Finally(SleepThenNote({}, "done ", notes), cleaned->Wait());
  co_await SleepThenNote({}, "went on ", notes);
}

TEST(Finally, ACancellationDuringTheCleanupIsNotLost) {
  asio::io_context context;
  std::string notes;
  Notifier cleaned(context.get_executor());
  TaskGroup owner(context.get_executor(), "owner");
  TaskGroup group(context.get_executor(), "test");
  group.Spawn(CleanUpAndGoOn(&cleaned, &notes));
  while (notes.empty()) context.run_one();
  owner.Spawn(group.Stop());
  context.poll();
  EXPECT_EQ(group.size(), 1u);
  cleaned.NotifyAll();
  RunTask(context, owner.Join());
  EXPECT_EQ(notes, "done ");
}

}  // namespace
}  // namespace async
