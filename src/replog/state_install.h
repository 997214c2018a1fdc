// StateInstall: begins a partition's log anew, behind a state that comes from another node or with nothing.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/result.h"
#include "replog/body.h"
#include "replog/context.h"
#include "replog/replicator.h"

namespace replog {

// The mails come before the piece that names them, but for those that this copy has already: they stay where they are.
// All is written as an ordinary snapshot, and one checkpoint puts it in force and releases what only the older state
// and its log had. Then the state machine loads it as at a start, while it runs. Cut short, by a crash too, nothing of
// it stays, and the copy is as it was.
//
// Thread: the log's shard. Borrows the context. Nothing else is written to the partition or applied while it lives.
class StateInstall {
 public:
  // Of such a snapshot: lower than that of any entry that follows.
  static constexpr Epoch kEpoch{1};

  StateInstall(Context* context, PartitionId partition, ChangeBodies change_bodies);
  ~StateInstall();
  StateInstall(const StateInstall&) = delete;
  StateInstall& operator=(const StateInstall&) = delete;

  // First of all: finds the mails that are here.
  async::Task<base::Result<>> Begin();
  // `body` without bytes: the mail should be here already. Errors: kBusy (it is not); those of the volume.
  async::Task<base::Result<>> AddMail(BodyId id, mffs::Stream stream, Body body);
  async::Task<base::Result<>> AddPiece(std::string piece);
  // The state is that of all entries up to `reached`, which lies behind those that are applied here. Entries that are
  // not applied go.
  async::Task<base::Result<>> Finish(Index reached);
  // In the place of all that: no state comes, and the partition is as if it had never been used.
  async::Task<base::Result<>> FinishWithNothing();

 private:
  class Finder;
  struct Mail {
    BodyRef body;
    bool was_here = false;
    bool is_kept = true;  // By the new state.
  };

  async::Task<base::Result<mffs::Record>> ReadPiece(std::size_t number);  // Of the snapshot in force.
  base::Result<> FindMailsIn(std::string_view piece);
  async::Task<base::Result<>> Put(PieceKind kind, std::string piece);
  async::Task<base::Result<>> PutLargeMails();
  void ReplaceOlderState(Index reached);
  void ReplaceOrphans();
  void ForgetOlderMails(Index reached);
  async::Task<base::Result<>> Load();
  void TellMoves();

  Context* context_;
  Partition* partition_;
  const ChangeBodies change_bodies_;
  std::map<BodyId, Mail> mails_;
  bool is_done_ = false;
};

}  // namespace replog
