#include "routing/lookup.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/side_by_side.h"
#include "routing/walk.h"

namespace routing {
namespace {

// A large group must leave the directory's connections some room for other mail.
constexpr std::size_t kQuestionsAtOnce = 4;

struct Questions {
  const LiveEntries* live = nullptr;
  std::vector<std::string> left{};
  DirectoryAnswers answers{};
  base::Result<> result{};
};

async::Task<void> AskOneByOne(Questions* questions) {
  while (!questions->left.empty() && questions->result) {
    std::string key = std::move(questions->left.back());
    questions->left.pop_back();
    if (questions->answers.contains(key)) continue;
    base::Result<SharedEntry> answer = co_await questions->live->AskDirectory(key);
    if (answer) {
      questions->answers[std::move(key)] = *std::move(answer);
    } else {
      questions->result = std::move(answer).error();
    }
  }
}

async::Task<base::Result<>> AskForKeys(Questions* questions, std::vector<std::string> keys) {
  questions->left = std::move(keys);
  std::vector<async::Task<void>> askers;
  for (std::size_t i = 0; i < std::min(kQuestionsAtOnce, questions->left.size()); ++i) {
    askers.push_back(AskOneByOne(questions));
  }
  co_await async::SideBySide(std::move(askers));
  co_return questions->result;
}

}  // namespace

// Each round learns at least one more key and forgets none, and a walk has limits of depth and size. So it ends.
async::Task<base::Result<Expansion>> LookUp(std::shared_ptr<const AddressBook> book, mail::Address address,
                                            LookupOf kind, std::set<std::string>* followed) {
  Questions questions{.live = book->live()};
  for (;;) {
    Walk walk(book.get(), &questions.answers);
    if (kind == LookupOf::kOwnDomain) walk.StayWithin(book->TargetOf(address.domain));
    if (kind == LookupOf::kMembers) walk.OpenList();
    if (kind == LookupOf::kQueuedRecipient || kind == LookupOf::kUnknownTarget) walk.DeferRestrictions();
    const bool is_unknown = kind == LookupOf::kUnknown || kind == LookupOf::kUnknownTarget;
    Expansion expansion = is_unknown ? walk.ResolveUnknown(address) : walk.Resolve(address);
    if (followed != nullptr) {
      for (const std::string_view key : walk.followed()) followed->emplace(key);
    }
    if (expansion.outcome != Outcome::kPending) co_return expansion;
    CO_RETURN_IF_ERROR(co_await AskForKeys(&questions, std::move(expansion.unasked)));
  }
}

// A round also follows when the test has picked a key, and it gets each key once.
async::Task<base::Result<Expansion>> LookUpWithout(std::shared_ptr<const AddressBook> book, mail::Address address,
                                                   EntryTest is_skipped) {
  Questions questions{.live = book->live()};
  std::set<std::string> tested;
  std::set<std::string> skipped;
  for (;;) {
    Walk walk(book.get(), &questions.answers);
    for (const std::string& key : skipped) walk.Skip(key);
    Expansion expansion = walk.Resolve(address);
    const std::size_t skipped_before = skipped.size();
    for (const std::string_view key : walk.followed()) {
      if (!tested.emplace(key).second) continue;
      ASSIGN_OR_CO_RETURN(const bool skips, co_await is_skipped(std::string(key)));
      if (skips) skipped.emplace(key);
    }
    if (skipped.size() > skipped_before) continue;
    if (expansion.outcome != Outcome::kPending) co_return expansion;
    CO_RETURN_IF_ERROR(co_await AskForKeys(&questions, std::move(expansion.unasked)));
  }
}

}  // namespace routing
