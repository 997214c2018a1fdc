#include <utility>

#include <fmt/format.h>

#include "app/backup_source.h"
#include "app/commands_backup.h"
#include "app/commands_text.h"
#include "app/mffs_image.h"
#include "app/progress_bar.h"
#include "app/transfer_import.h"
#include "mail/address.h"
#include "mail/typed_text.h"
#include "node/scratch_folder.h"

namespace app {

namespace {

std::string Summary(const ImportReport& report) {
  std::string text = fmt::format("brought back {} mails ({}) of {} mailboxes; {} were there", report.imported,
                                 ReadableBytes(report.bytes), report.mailboxes, report.were_there);
  if (report.failed > 0) text += fmt::format("; {} could not be brought back", report.failed);
  return text;
}

}  // namespace

int BackupSubcommands::RestoreAccount() {
  const auto address = mail::Address::Parse(mail::TypedAddress(address_), {.utf8 = true});
  if (!address) {
    invocation_->Warn(fmt::format("posthorn: --account \"{}\": {}; write it as alice@example.org\n",
                                  Printable(address_), address.error().message()));
    return kExitUsage;
  }
  TransferNode node([this] { return invocation_->ConnectToNode(); });
  if (auto opened = node.Open(); !opened) return invocation_->Fail(opened.error());

  const QuietLog quiet;
  const node::ScratchFolder scratch("");
  ProgressBar bar(invocation_->terminal().err, StyleFor(invocation_->terminal().err, is_quiet_), &clock_);
  BackupSource::Options options{.folder = folder_, .run = run_, .scratch = scratch.path(), .mail = mail_};
  options.address = address->CanonicalKey();
  options.progress = [&bar](std::string_view step, std::uint64_t done, std::uint64_t total) {
    bar.Update(step, step == "segments" ? ProgressUnit::kBytes : ProgressUnit::kThings, done, total);
  };
  auto source = BackupSource::Open(std::move(options));
  bar.Finish();
  if (!source) return invocation_->Fail(source.error());

  // One that was removed comes back with its password.
  const store::Credentials& credentials = (*source)->account().credentials;
  const auto made = node.Call("user.restore", {{"address", address->CanonicalKey()},
                                               {"password_hash", credentials.password_hash},
                                               {"scram_keys", credentials.scram_keys}});
  if (!made) return invocation_->Fail(made.error());

  TransferProgress progress(invocation_->terminal().err, StyleFor(invocation_->terminal().err, is_quiet_), &clock_);
  const auto tell = [this](const std::string& sentence) { invocation_->Warn("posthorn: " + sentence + "\n"); };
  ImportOptions import{.address = address->CanonicalKey(), .mailboxes = mailboxes_, .brings_deleted = true};
  const auto report = ImportRun(&node, source->get(), std::move(import), &progress, tell).Run();
  if (!report) return invocation_->Fail(report.error());
  if (invocation_->is_json()) {
    invocation_->PrintJson(ToJson(*report));
  } else {
    invocation_->out() << Summary(*report) << '\n';
  }
  return report->failed == 0 ? kExitOk : kExitFailed;
}

}  // namespace app
