#include "app/cli/filter/learn.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "app/cli/filter/mail_files.h"
#include "filter/training/learn_sample.h"
#include "mail/line_ends.h"

namespace app {

namespace json = boost::json;
using base::Result;

namespace {

constexpr std::size_t kMailsOfRequest = 100;

// As it came over the wire, and no more of it than counts.
std::string BeginningOf(std::string_view mail) {
  mail::LineEndNormalizer normalizer;
  std::string text;
  normalizer.Append(mail.substr(0, filter::kKeptBytesRead), text);
  normalizer.FinishAsItIs(text);
  if (text.size() > filter::kKeptBytesRead) text.resize(filter::kKeptBytesRead);
  return text;
}

}  // namespace

FilterLearnSubcommand::FilterLearnSubcommand(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const learn =
      root->get_subcommand("filter")->add_subcommand("learn", "Train the filter on messages in files, as spam or ham");
  learn->add_option("FILES", files_, "Messages (.eml) or mbox files, also compressed; - is standard input")
      ->required()
      ->type_name("");
  CLI::Option* const spam = learn->add_flag("--spam", is_spam_, "The messages are spam");
  learn->add_flag("--ham", is_good_, "The messages are ham (legitimate mail)")->excludes(spam);
  learn->footer(
      "Training applies to all users. To correct a mistake, train the message again with the other label.\n"
      "Examples:\n"
      "  posthorn filter learn --spam spam/*.eml\n"
      "  posthorn filter learn --ham good.mbox\n"
      "  posthorn queue cat 80000001-2a | posthorn filter learn --ham -\n"
      "Exit codes: 0 all were learned, 1 a file is unreadable or is not a message, 75 the node is not running.");
  invocation->SetAction(learn, [this] { return Learn(); });
}

int FilterLearnSubcommand::Learn() {
  if (!is_spam_ && !is_good_) {
    *invocation_->terminal().err << "posthorn: label the messages with --spam or --ham\n";
    return kExitUsage;
  }
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  int exit_code = kExitOk;
  for (const std::string& file : files_) {
    const Result<int> sent = SendFile(&*node, file);
    if (!sent) return invocation_->Fail(sent.error());
    exit_code = std::max(exit_code, *sent);
  }
  // The node answers when all of it is on the disk.
  if (const auto kept = Send(&*node, {}, true); !kept) return invocation_->Fail(kept.error());
  Tell();
  return exit_code;
}

Result<int> FilterLearnSubcommand::SendFile(admin::ControlClient* node, const std::string& file) {
  auto reader = MailFileReader::Open(file, invocation_->terminal().in);
  if (!reader) return invocation_->Fail(reader.error());
  std::vector<std::string> mails;
  auto mail = reader->NextMail();
  for (; mail && *mail; mail = reader->NextMail()) {
    mails.push_back(BeginningOf(**mail));
    if (mails.size() == kMailsOfRequest) RETURN_IF_ERROR(Send(node, std::exchange(mails, {}), false));
  }
  if (!mails.empty()) RETURN_IF_ERROR(Send(node, mails, false));
  return mail ? kExitOk : invocation_->Fail(mail.error());
}

Result<> FilterLearnSubcommand::Send(admin::ControlClient* node, const std::vector<std::string>& mails, bool is_last) {
  json::array sizes;
  for (const std::string& mail : mails) sizes.emplace_back(mail.size());
  json::object arguments{{"label", is_spam_ ? "spam" : "good"}, {"sizes", std::move(sizes)}, {"last", is_last}};
  ASSIGN_OR_RETURN(const json::object answer, node->CallWithBody("filter.learn", std::move(arguments), mails));
  const auto number = [&answer](std::string_view name) { return answer.at(name).to_number<std::int64_t>(); };
  learned_.learned += number("learned");
  learned_.known += number("known");
  learned_.surprising += number("surprising");
  learned_.spam = number("spam");
  learned_.good = number("good");
  return {};
}

void FilterLearnSubcommand::Tell() const {
  if (invocation_->is_json()) {
    invocation_->PrintJson({{"learned", learned_.learned},
                            {"known", learned_.known},
                            {"surprising", learned_.surprising},
                            {"spam", learned_.spam},
                            {"good", learned_.good}});
    return;
  }
  std::ostream& out = invocation_->out();
  out << fmt::format("Learned as {}: {}. {} of them looked like {} until now.\n", is_spam_ ? "spam" : "good mail",
                     learned_.learned, learned_.surprising, is_spam_ ? "good mail" : "spam");
  if (learned_.known > 0) out << fmt::format("Known before: {}.\n", learned_.known);
  out << fmt::format("The filter knows {} spam and {} good mails of this server.\n", learned_.spam, learned_.good);
}

}  // namespace app
