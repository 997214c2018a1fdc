// OwnerList: which node owns the deduplication of which mails, as the coordinator has said last.
// docs/design/cluster.md, "Owners"
#pragma once

#include <cstdint>
#include <vector>

#include "front/words.h"
#include "smtp/intake/mail_mark.h"

namespace front {

// A mail's owner is chosen by rendezvous hashing of its digest. A node that comes thus takes mails from all others, one
// that goes gives them to all others, and no other mail changes its owner.
//
// Pure.
class OwnerList {
 public:
  using Digest = smtp::MailMark::Digest;

  // `self` is this node's number. False: it has not followed the last list, so anything may have happened in between.
  bool Adopt(word::Owners next, std::uint32_t self);

  // 0: there is no list yet.
  std::uint64_t id() const { return current_.id; }
  const std::vector<std::uint32_t>& nodes() const { return current_.nodes; }
  // 0 without a list.
  std::uint32_t OwnerOf(const Digest& digest) const;
  bool IsMine(const Digest& digest) const { return self_ != 0 && OwnerOf(digest) == self_; }

  // Another node may have been the owner since this one last read the open answers from the logs.
  bool AwaitsLoad(const Digest& digest) const;
  // Whether that is so for any digest.
  bool NeedsLoad() const;
  void SetLoaded() { owners_since_load_ = current_.owners; }

 private:
  word::Owners current_;
  std::uint32_t self_ = 0;
  std::vector<std::uint32_t> owners_since_load_;  // Ascending. Empty: nothing is loaded.
};

}  // namespace front
