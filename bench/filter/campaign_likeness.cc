// How well the likeness of mails finds campaigns, and how often it takes good mail for one. docs/benchmarks.md
//
// Usage: campaign_likeness FOLDER
// FOLDER has spam/SOURCE/ and good/SOURCE/, with a mail in each file. Spam of one source with the same subject (its
// letters, at least 15) stands for a campaign; the sketch does not see the subject unless the text is short. The first
// mail of a campaign goes to a spam trap, and the others are judged. Then each good mail is judged as if every spam had
// gone to a trap.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "filter/learn/reports.h"
#include "filter/learn/text/features.h"
#include "filter/learn/text/mail_sketch.h"
#include "filter/learn/text/mail_text.h"
#include "filter/learn/text/words.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/text/text.h"

namespace {

namespace fs = std::filesystem;
namespace learn = filter::learn;

struct Sketched {
  fs::path path;
  std::string subject;
  std::string kind;  // Empty: ordinary text.
  learn::ReportedMail sketches;
};

std::string KindOf(const std::string& text) {
  const auto wide = std::ranges::count_if(text, [](char c) { return (c & 0xf0) == 0xe0 && c != '\xe2'; });
  if (6 * static_cast<std::size_t>(wide) > text.size()) return "scripts without spaces";
  std::size_t words = 0;
  learn::ForEachWord(text, 20, [&words](std::string_view) { words += 1; });
  return words < 20 ? "images, or under 20 words" : "";
}

std::vector<Sketched> ReadFolder(const fs::path& folder) {
  constexpr std::uint64_t kSeed = 0x9e3779b97f4a7c15u;
  std::vector<Sketched> mails;
  for (const auto& entry : fs::recursive_directory_iterator(folder)) {
    if (!entry.is_regular_file()) continue;
    std::ifstream file(entry.path(), std::ios::binary);
    const std::string message(std::istreambuf_iterator<char>(file), {});
    const learn::MailText text = learn::ReadMail(message);
    const learn::Sketch raw = learn::SketchOf(learn::FindFeatures(text, kSeed).all.Of(learn::kTextWords));
    std::string subject = mail::LowerAscii(mail::DecodeHeaderText(mail::FindHeader(message, "Subject").value_or("")));
    std::erase_if(subject, [](char c) { return !learn::IsLetter(c) && !mail::IsHighByte(c); });
    mails.push_back({entry.path(), std::move(subject), KindOf(text.text), {learn::SketchOfMail(text, kSeed), raw}});
  }
  std::ranges::sort(mails, {}, &Sketched::path);
  return mails;
}

void AddToTrap(learn::ReportedMail mail, learn::Reports* reports) {
  mail.user = learn::ReportedMail::kSpamTrap;
  reports->Add(mail, true, {});
}

bool IsCaught(const learn::Reports& reports, const learn::ReportedMail& mail) {
  return reports.Hear(mail).Spam() >= learn::Echo::kSure;
}

void PrintRecall(const std::vector<Sketched>& spam) {
  std::map<std::string, learn::Reports> campaigns;
  std::map<std::string, std::pair<int, int>> rows;  // Caught, and all.
  for (const Sketched& mail : spam) {
    if (mail.subject.size() < 15) continue;
    const std::string source = mail.path.parent_path().filename();
    const auto [campaign, is_first] = campaigns.try_emplace(source + " " + mail.subject);
    if (is_first) {
      AddToTrap(mail.sketches, &campaign->second);
      continue;
    }
    for (const std::string& row : {std::string("all"), "source " + source, mail.kind}) {
      rows[row].first += IsCaught(campaign->second, mail.sketches) ? 1 : 0;
      rows[row].second += 1;
    }
  }
  rows.erase("");
  for (const auto& [row, counts] : rows)
    fmt::print("later copies caught, {}: {} of {}\n", row, counts.first, counts.second);
}

void PrintFalseMatches(const std::vector<Sketched>& spam, const std::vector<Sketched>& good) {
  constexpr std::size_t kShare = learn::Reports::kMax / 2;  // Of the traps.
  std::vector<learn::Reports> traps(spam.size() / kShare + 1);
  for (std::size_t i = 0; i < spam.size(); ++i) AddToTrap(spam[i].sketches, &traps[i / kShare]);
  int matches = 0;
  for (const Sketched& mail : good) {
    if (std::ranges::none_of(traps, [&](const learn::Reports& some) { return IsCaught(some, mail.sketches); }))
      continue;
    fmt::print("false match: {}\n", mail.path.string());
    matches += 1;
  }
  fmt::print("good mails like any of {} spam: {} of {}\n", spam.size(), matches, good.size());
}

}  // namespace

int main(int argc, char** argv) {
  const fs::path folder = argc == 2 ? argv[1] : "";
  if (argc != 2 || !fs::is_directory(folder / "spam") || !fs::is_directory(folder / "good")) {
    fmt::print(stderr, "usage: campaign_likeness FOLDER, which has the folders spam and good\n");
    return 2;
  }
  const std::vector<Sketched> spam = ReadFolder(folder / "spam");
  const std::vector<Sketched> good = ReadFolder(folder / "good");
  PrintRecall(spam);
  PrintFalseMatches(spam, good);
}
