#include "app/cli/queue/queue.h"

#include <memory>
#include <string_view>
#include <utility>

#include <CLI/CLI.hpp>
#include <boost/json/value.hpp>
#include <fmt/format.h>

#include "app/cli/pages.h"
#include "app/cli/queue/queue_text.h"
#include "app/cli/text.h"
#include "base/base64.h"

namespace app {

namespace json = boost::json;

namespace {

constexpr std::uint32_t kLimitMax = 10'000;

// `bytes` up to the empty line that ends a header, that line left out; nothing: it is not in there.
std::optional<std::string_view> HeaderIn(std::string_view bytes) {
  const std::size_t end = bytes.find("\r\n\r\n");
  if (end == std::string_view::npos) return std::nullopt;
  return bytes.substr(0, end + 2);
}

}  // namespace

QueueSubcommands::QueueSubcommands(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const group =
      root->add_subcommand("queue", "Manage the mail queue and the quarantine: list, show, hold, release, ...");
  group->require_subcommand(1);
  group->footer(
      "Examples:\n"
      "  posthorn queue list --by destination\n"
      "  posthorn queue list --destination x.test\n"
      "  posthorn queue show 80000001-2a\n"
      "  posthorn queue flush");
  AddList(group);
  AddShow(group);
  AddCat(group);
  AddPage(group);
  changes_ = std::make_unique<QueueChangeSubcommands>(group, invocation, &criteria_);
}

void QueueSubcommands::AddList(CLI::App* group) {
  CLI::App* const list =
      group->add_subcommand("list", "List queued messages, or summarize them to see why they are waiting");
  list->add_option("--by", by_, "Count messages by destination, sender or class, and by age, instead of listing them")
      ->type_name("WHAT")
      ->check(CLI::IsMember({"destination", "sender", "class"}));
  list->add_option("--limit", limit_, "Maximum number of messages (default: all), or of rows with --by (default: 100)")
      ->type_name("COUNT")
      ->check(CLI::Range(std::uint32_t{1}, kLimitMax));
  criteria_.AddTo(list);
  list->footer(
      "Examples:\n"
      "  posthorn queue list\n"
      "  posthorn queue list --by destination\n"
      "  posthorn queue list --recipient @x.test --state held --json");
  invocation_->SetAction(list, [this] { return List(); });
}

void QueueSubcommands::AddShow(CLI::App* group) {
  CLI::App* const show = group->add_subcommand("show", "Show one queued message with all its recipients");
  show->add_option("ID", id_, "The queue id: the first column of `posthorn queue list`")->required()->type_name("");
  show->footer("Example:\n  posthorn queue show 80000001-2a");
  invocation_->SetAction(show, [this] { return Show(); });
}

void QueueSubcommands::AddCat(CLI::App* group) {
  CLI::App* const cat = group->add_subcommand("cat", "Write a queued message to standard output unchanged");
  cat->add_option("ID", id_, "The queue id: the first column of `posthorn queue list`")->required()->type_name("");
  cat->add_flag("--header", header_only_, "Write only the header");
  cat->footer("Examples:\n  posthorn queue cat 80000001-2a --header\n  posthorn queue cat 80000001-2a > mail.eml");
  invocation_->SetAction(cat, [this] { return Cat(); });
}

void QueueSubcommands::AddPage(CLI::App* group) {
  CLI::App* const page = group->add_subcommand("page", "Print a URL for managing the queue in a browser");
  page->footer(
      "The URL contains a key that works in one browser on the node's own machine. It allows holding, releasing, "
      "requeuing and removing mail for 8 hours, or until the node restarts. Keep it secret.\n"
      "From another machine: log in with `ssh -L 2080:127.0.0.1:2080 NODE`, run this there, and open the URL locally.\n"
      "Example:\n"
      "  posthorn queue page");
  invocation_->SetAction(page, [this] { return Page(); });
}

int QueueSubcommands::List() {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  return by_.empty() ? ListMails(&*node) : Tally(&*node);
}

int QueueSubcommands::ListMails(admin::ControlClient* node) {
  std::uint64_t mails = 0;
  std::uint64_t bytes = 0;
  // Printed as they come: there may be a million.
  const auto print = [&](const json::object& mail) {
    mails += 1;
    bytes += NumberOf(mail, "bytes");
    if (invocation_->is_json()) {
      invocation_->PrintJson(mail);
      return;
    }
    if (mails == 1) invocation_->out() << QueueListHead();
    invocation_->Print(QueueListLines(mail));
  };
  const auto listed = ForEachRowOrWarn(*invocation_, node,
                                       {.command = "queue.list",
                                        .rows = "mails",
                                        .page_size = limit_ > 0 ? std::min(limit_, 200u) : 200,
                                        .arguments = criteria_.ToArguments(),
                                        .rows_max = limit_},
                                       print);
  if (!listed) return invocation_->Fail(listed.error());
  if (invocation_->is_json()) return kExitOk;
  if (mails == 0) {
    invocation_->out() << (criteria_.IsEmpty() ? "the queue is empty\n" : "no queued mail matches\n");
  } else {
    invocation_->Print(fmt::format("{} mail{}, {}\n", mails, mails == 1 ? "" : "s", ReadableBytes(bytes)));
  }
  return kExitOk;
}

int QueueSubcommands::Tally(admin::ControlClient* node) {
  json::object arguments = criteria_.ToArguments();
  arguments["by"] = by_;
  if (limit_ > 0) arguments["limit"] = limit_;
  const auto tally = node->Call("queue.tally", std::move(arguments));
  if (!tally) return invocation_->Fail(tally.error());
  if (const std::string warning = WarningOfMissing(*tally); !warning.empty()) invocation_->Warn(warning);
  if (invocation_->is_json()) return invocation_->PrintJson(*tally);
  if (NumberOf(ObjectOf(*tally, "total"), "mails") == 0) {
    invocation_->out() << (criteria_.IsEmpty() ? "the queue is empty\n" : "no queued mail matches\n");
    return kExitOk;
  }
  invocation_->Print(QueueTallyText(*tally, TerminalColumns(invocation_->out())));
  return kExitOk;
}

int QueueSubcommands::Show() {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  const auto mail = node->Call("queue.show", {{"id", id_}});
  if (!mail) return invocation_->Fail(mail.error());
  if (invocation_->is_json()) return invocation_->PrintJson(*mail);
  invocation_->Print(QueuedMailText(*mail));
  return kExitOk;
}

int QueueSubcommands::Page() {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  const auto page = node->Call("queue.page", {});
  if (!page) return invocation_->Fail(page.error());
  if (invocation_->is_json()) return invocation_->PrintJson(*page);
  invocation_->out() << Printable(TextOf(*page, "url")) << '\n';
  return kExitOk;
}

int QueueSubcommands::Cat() {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  std::string header;
  for (std::uint64_t offset = 0;;) {
    const auto answer = node->Call("queue.cat", {{"id", id_}, {"offset", offset}});
    if (!answer) return invocation_->Fail(answer.error());
    const auto piece = base::DecodeBase64(TextOf(*answer, "base64"));
    if (!piece) return invocation_->Fail(piece.error());
    offset += piece->size();
    if (!header_only_) {
      invocation_->out() << *piece;
    } else {
      header += *piece;
      const auto found = HeaderIn(header);
      if (found.has_value() || piece->empty()) {
        invocation_->out() << found.value_or(header);
        return kExitOk;
      }
    }
    if (piece->empty()) return kExitOk;
  }
}

}  // namespace app
