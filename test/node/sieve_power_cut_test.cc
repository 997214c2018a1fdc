// Delivery through a Sieve script, with the power cut at each write and flush: after the restart each copy is filed
// once, and each redirect, reply, notification and report has arrived once.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "mail/header/header.h"
#include "node/client.h"
#include "node/node_rig.h"
#include "sieve/account/account_scripts.h"

namespace node {
namespace {

constexpr const char* kScriptOwner = "owner@example.test";
constexpr const char* kCorrespondent = "writer@example.test";
constexpr const char* kDeputy = "deputy@example.test";
constexpr const char* kEveryAction = R"(
  require ["fileinto", "mailbox", "vacation", "duplicate", "enotify", "editheader"];
  if duplicate { discard; stop; }
  fileinto :create "Filed";
  deleteheader "Subject";
  addheader "Subject" "Edited";
  fileinto "Missing";
  redirect "deputy@example.test";
  notify :message "Notified" "mailto:deputy@example.test";
  vacation :subject "Away" "away";)";

// Polls, since nothing announces it. False: the node's disk has failed, or it has taken too long.
bool AwaitEmptyQueue(NodeRig* rig) {
  bool is_empty = false;
  Until([&] {
    is_empty = rig->QueuedMails() == 0;
    return is_empty || rig->OnShard([rig] { return rig->device().PowerWasCut(); });
  });
  return is_empty;
}

// Sorted, and joined by commas.
std::string SubjectsIn(NodeRig* rig, const char* account, std::string_view folder) {
  Client imap(rig->port("imap"));
  EXPECT_TRUE(BeginImap(&imap, account));
  const FetchedBox box = FetchBox(&imap, folder).value_or(FetchedBox());
  std::vector<std::string> subjects;
  for (const auto& [uid, mail] : box.mails) subjects.push_back(mail::Unfold(*mail::FindHeader(mail.text, "Subject")));
  std::ranges::sort(subjects);
  return fmt::format("{}", fmt::join(subjects, ","));
}

mffs::SimImage ImageWithScript() {
  const Folder folder;
  NodeRig rig({.image = FormattedImage(48u << 20), .folder = folder.path()});
  for (const char* const address : {kScriptOwner, kCorrespondent, kDeputy}) rig.AddAccount(address);
  gateway::Client* const client = rig.OnShard([&rig] { return rig.parts().mail.get(); });
  const sieve::AccountScripts scripts(client, rig.Run(client->FindAccount(std::string(kScriptOwner)))->id);
  EXPECT_TRUE(rig.Run(scripts.Put("main", kEveryAction, true)).has_value());
  return rig.TakeWreck(1, IndexFate::kDeleted).image;
}

struct ScriptedRun {
  bool was_accepted = false;
  Wreck wreck;
};

ScriptedRun SendUntilCut(const mffs::SimImage& image, const Folder& folder, std::uint64_t cut_at) {
  NodeRig rig({.image = image, .folder = folder.path(), .reorder_seed = cut_at});
  rig.OnShard([&] { rig.device().CutPowerAfter(cut_at); });
  Client smtp(rig.port("smtp"));
  const std::string text = fmt::format(
      "From: {}\r\nTo: {}\r\nDate: Thu, 24 Dec 2026 06:00:00 +0000\r\nMessage-ID: <1@example.test>\r\n"
      "Subject: Mail\r\n\r\nHello.\r\n",
      kCorrespondent, kScriptOwner);
  const bool was_accepted =
      BeginSmtp(&smtp) && SendMail(&smtp, {kScriptOwner}, text, kCorrespondent).starts_with("250");
  if (was_accepted) AwaitEmptyQueue(&rig);
  return {was_accepted, rig.TakeWreck(cut_at, cut_at % 2 == 0 ? IndexFate::kKept : IndexFate::kDeleted)};
}

TEST(NodeSievePowerCut, EachActionHappensOnceWhereverThePowerIsCut) {
  const mffs::SimImage image = ImageWithScript();
  std::uint64_t cuts_after_acceptance = 0;
  for (std::uint64_t cut_at = 0;; ++cut_at) {
    const Folder folder;
    const ScriptedRun run = SendUntilCut(image, folder, cut_at);
    NodeRig rig({.image = run.wreck.image, .folder = folder.path()});
    ASSERT_EQ(rig.start_error(), "");
    ASSERT_TRUE(AwaitEmptyQueue(&rig)) << "cut at " << cut_at;
    const std::string found =
        fmt::format("{}|{}|{}|{}", SubjectsIn(&rig, kScriptOwner, "Filed"), SubjectsIn(&rig, kScriptOwner, "INBOX"),
                    SubjectsIn(&rig, kDeputy, "INBOX"), SubjectsIn(&rig, kCorrespondent, "INBOX"));
    if (!run.was_accepted && found == "|||") continue;
    ASSERT_EQ(found, "Mail|Edited,Your mail filter has failed|Edited,Notified|Away") << "cut at " << cut_at;
    if (!run.wreck.was_cut) break;
    cuts_after_acceptance += 1;
  }
  EXPECT_GT(cuts_after_acceptance, 10u);
}

}  // namespace
}  // namespace node
