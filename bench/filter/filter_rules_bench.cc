// What the operator's own rules cost a mail, by their number. `make bench-filter_rules` runs it; it writes
// bench-results/filter_rules.jsonl.
#include <algorithm>
#include <cstdio>
#include <ctime>
#include <fstream>
#include <functional>
#include <string>
#include <vector>

#include "async/testing.h"
#include "base/check.h"
#include "base/random.h"
#include "filter/rules/rule_file.h"
#include "filter/steps/rules_step.h"

namespace {

using namespace filter;

double CpuSeconds() {
  timespec now{};
  ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) / 1e9;
}

// Processor time of one call: the best of nine rounds, since others use the machine too. The first round is left out,
// as a node's first mails are: patterns remember what they have seen.
double Micros(int calls, const std::function<void()>& call) {
  double best = 1e9;
  for (int round = 0; round < 10; ++round) {
    const double start = CpuSeconds();
    for (int i = 0; i < calls; ++i) call();
    if (round > 0) best = std::min(best, (CpuSeconds() - start) / calls * 1e6);
  }
  return best;
}

void Write(int rules, std::size_t kib, double micros) {
  std::ofstream("bench-results/filter_rules.jsonl", std::ios::app)
      << R"({"bench": "filter_rules", "case": ")" << rules << " rules, " << kib << R"( KiB", "metric": "a mail", )"
      << R"("value": )" << micros << R"(, "unit": "us", "peer": null, "peer_value": null, "ratio": null, "bar": null, )"
      << R"("holds": null, "runs": 9, "machine": ""})" << '\n';
}

std::size_t ResidentKiB() {
  std::ifstream statm("/proc/self/statm");
  std::size_t whole = 0;
  std::size_t resident = 0;
  statm >> whole >> resident;
  return resident * 4;
}

// Words as languages have them: few are frequent, most are rare.
class Words {
 public:
  Words() {
    constexpr std::string_view kSyllables[] = {"ba", "de", "fi", "go", "hu", "ka", "le",   "mi",  "no",  "pu",
                                               "ra", "se", "ti", "vo", "xu", "za", "ster", "ing", "ent", "al"};
    for (int i = 0; i < 20'000; ++i) {
      std::string word;
      for (std::uint64_t count = 2 + random_.Below(3); count > 0; --count) word += kSyllables[random_.Below(20)];
      words_.push_back(word);
    }
  }
  const std::string& Next() {
    const std::uint64_t below = random_.Below(words_.size()) + 1;
    return words_[random_.Below(below)];
  }

 private:
  base::Random random_{7};
  std::vector<std::string> words_;
};

// As people write them: phrases, one word or another, a pattern with a gap; for the text, the subject and links.
std::string RulesOf(int count, Words* words) {
  std::string file;
  for (int i = 0; i < count; ++i) {
    const std::string a = words->Next() + " " + words->Next();
    const std::string b = words->Next() + " " + words->Next();
    const std::string start = "rule_" + std::to_string(i) + " 1 ";
    switch (i % 5) {
      case 0:
      case 1:
        file += start + "body " + a + "\n";
        break;
      case 2:
        file += start + "subject: " + a + "|" + b + "\n";
        break;
      case 3:
        file += start + "body " + a + ".{0,20}" + words->Next() + "\n";
        break;
      default:
        file += start + "url //[a-z.]*" + words->Next() + words->Next() + "\\.example/\n";
    }
  }
  return file;
}

Mail MailOf(std::size_t bytes, Words* words) {
  Mail mail{.client_ip = "192.0.2.7", .helo = "mx.remote.test", .sender = "ann@remote.test"};
  mail.text = "From: Ann <ann@remote.test>\r\nSubject: " + words->Next() + " " + words->Next() + "\r\n\r\n";
  mail.header_bytes = mail.text.size();
  for (int word = 1; mail.text.size() + 20 < bytes; ++word)
    mail.text += words->Next() + (word % 10 == 0 ? "\r\n" : " ");
  mail.size_bytes = mail.text.size();
  mail.Read(mail.text);
  mail.EndReading();
  return mail;
}

void Measure(int count) {
  Words words;
  const std::string file = RulesOf(count, &words);
  const double start = CpuSeconds();
  const std::size_t before = ResidentKiB();
  rules::Reading reading = rules::ReadRules(file);
  CHECK(reading.problems.empty());
  const RulesStep step(*rules::RuleSet::Make(std::move(reading.rules)));
  const double made = CpuSeconds() - start;
  asio::io_context context;
  std::printf("%6d rules: read in %.0f ms", count, made * 1e3);
  for (const std::size_t kib : {4, 64}) {
    std::vector<Mail> mails;
    for (int i = 0; i < 20; ++i) mails.push_back(MailOf(kib << 10, &words));
    std::size_t next = 0;
    std::size_t hits = 0;
    const double micros = Micros(static_cast<int>(mails.size()), [&] {
      Findings findings;
      async::RunTask(context, step.Look(&mails[next++ % mails.size()], nullptr, &findings));
      hits += findings.reasons.size();
    });
    Write(count, kib, micros);
    std::printf(", %zu KiB %.0f us (%.1f hits)", kib, micros, static_cast<double>(hits) / static_cast<double>(next));
  }
  std::printf(", memory %zu KiB\n", ResidentKiB() - before);
}

}  // namespace

int main() {
  for (const int count : {1, 100, 3000, 10'000}) Measure(count);
  return 0;
}
