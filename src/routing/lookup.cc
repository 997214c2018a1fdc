#include "routing/lookup.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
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

}  // namespace

// Each round learns at least one more key and forgets none, and a walk has limits of depth and size. So it ends.
async::Task<base::Result<Expansion>> LookUp(std::shared_ptr<const AddressBook> book, mail::Address address,
                                            LookupOf kind) {
  Questions questions{.live = book->live()};
  for (;;) {
    Walk walk(book.get(), &questions.answers);
    Expansion expansion = kind == LookupOf::kRecipient ? walk.Resolve(address) : walk.ResolveUnknown(address);
    if (expansion.outcome != Outcome::kPending) co_return expansion;
    questions.left = std::move(expansion.unasked);
    std::vector<async::Task<void>> askers;
    for (std::size_t i = 0; i < std::min(kQuestionsAtOnce, questions.left.size()); ++i) {
      askers.push_back(AskOneByOne(&questions));
    }
    co_await async::SideBySide(std::move(askers));
    CO_RETURN_IF_ERROR(questions.result);
  }
}

}  // namespace routing
