// Trains the general model for bench/filter/general_model.py, which chooses the messages and their roles. Each line of
// standard input gets one line as its answer:
//
//   LABEL SENDER PATH   reads a message. LABEL is spam or good, and SENDER is real or made-up. Answers with a number
//                       that the copies of a campaign share, and the beginning of its text.
//   train ROLE...       takes the five numbers of a TrainingRole for each message so far. Answers with the model in
//                       base64, and then NAME=POINTS for each signal.
#include <algorithm>
#include <cstdint>
#include <iostream>
#include <span>
#include <string>
#include <vector>

#include "base/base64.h"
#include "general_fit.h"
#include "mail_file.h"

namespace {

using filter::signals::DomainLists;
using filter::signals::FoundSignal;

// Copies that differ in a few words mostly have the same six smallest hashes.
std::uint64_t CampaignOf(std::span<const std::uint32_t> lead) {
  std::vector<std::uint32_t> hashes(lead.begin(), lead.end());
  std::ranges::sort(hashes);
  hashes.resize(6);
  std::uint64_t campaign = 0;
  for (const std::uint32_t hash : hashes) campaign = campaign * 1'000'003 + hash;
  return campaign;
}

bench::TrainingMail ReadTrainingMail(const std::string& path, bool is_spam, bool has_real_sender) {
  static const DomainLists lists = DomainLists::Make().value();
  const std::string message = bench::ReadMailFile(path);
  const filter::learn::MailText text = filter::learn::ReadMail(message);
  bench::TrainingMail mail{.is_spam = is_spam,
                           .features = filter::learn::FindGeneralFeatures(text),
                           .signals = filter::signals::DetectSignals(text, lists)};
  if (!has_real_sender) {
    std::erase_if(mail.signals, [](const FoundSignal& found) { return found.signal->needs_real_sender; });
  }
  std::string begin((text.has_html() ? text.html_text() : text.own_text()).substr(0, 2000));
  std::ranges::replace_if(begin, [](unsigned char c) { return c < ' '; }, ' ');
  std::cout << CampaignOf(mail.features.lead()) << ' ' << begin << '\n';
  return mail;
}

void Train(const std::vector<bench::TrainingMail>& mails) {
  std::vector<bench::TrainingRole> roles(mails.size());
  for (bench::TrainingRole& role : roles) {
    std::cin >> role.fold >> role.content_weight >> role.calibration_weight >> role.junk_cost >> role.wording_cost;
  }
  const filter::learn::GeneralModel model = bench::FitGeneralModel(mails, roles);
  std::cout << base::EncodeBase64(model.Write());
  for (const filter::signals::Signal& signal : filter::signals::kSignals) {
    std::cout << ' ' << signal.name << '=' << model.PointsOfSignal(signal.name).value();
  }
  std::cout << '\n';
}

}  // namespace

int main() {
  std::vector<bench::TrainingMail> mails;
  for (std::string command; std::cin >> command; std::cout.flush()) {
    if (command == "train") {
      Train(mails);
      continue;
    }
    std::string sender;
    std::string path;
    std::getline(std::cin >> sender >> std::ws, path);
    mails.push_back(ReadTrainingMail(path, command == "spam", sender == "real"));
  }
}
