// BodyBytes: the bytes of a mail that has come and that nothing names yet, for those who want to see all of it.
#pragma once

#include <cstdint>
#include <string>

#include "filter/external/mail_bytes.h"
#include "gateway/client.h"
#include "replog/body.h"

namespace smtp {

// Thread: any, one call at a time. Borrows both; the body is finished, and stays where it is. Memory: a piece, while it
// is read.
class BodyBytes final : public filter::guests::MailBytes {
 public:
  // Without the first bytes, which are ours.
  BodyBytes(gateway::Client* mail, const replog::Body* body, std::uint64_t skipped_bytes)
      : mail_(mail), body_(body), skipped_bytes_(skipped_bytes) {}

  std::uint64_t size_bytes() const override { return body_->size_bytes() - skipped_bytes_; }
  async::Task<base::Result<std::string>> Read(std::uint64_t offset) override;

 private:
  gateway::Client* mail_;
  const replog::Body* body_;
  std::uint64_t skipped_bytes_;
};

// The same of a mail that its writer still holds, all of it.
class HeldBytes final : public filter::guests::MailBytes {
 public:
  HeldBytes(const replog::BodyWriter* writer, std::uint64_t skipped_bytes)
      : writer_(writer), skipped_bytes_(skipped_bytes) {}

  std::uint64_t size_bytes() const override { return writer_->size_bytes() - skipped_bytes_; }
  async::Task<base::Result<std::string>> Read(std::uint64_t offset) override;

 private:
  const replog::BodyWriter* writer_;
  std::uint64_t skipped_bytes_;
};

}  // namespace smtp
