// UnpackingVisitor: tells the visitor of a PartStream of the content of wrappers too (mail/wrappers/wrapper.h).
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "mail/mime/part_stream.h"
#include "mail/wrappers/wrapper.h"

namespace mail {

// The parts of the content follow their wrapper. Pure. Borrows the visitor and the opener. Memory: the body of one
// wrapper, and only while the visitor wants that body, which is how the visitor limits it.
class UnpackingVisitor final : public PartVisitor {
 public:
  UnpackingVisitor(PartVisitor* visitor, WrapperOpener* opener) : visitor_(visitor), opener_(opener) {}

  void OnPart(const EntityWalk::Entity& entity, const MimePart& fields) override;
  bool WantsBody() const override { return visitor_->WantsBody(); }
  void OnBody(std::string_view bytes) override;
  void OnEnclosedHeader(std::string_view bytes) override;
  // A part has ended. Others call it once, after PartStream::Finish().
  void EndPart();
  // False: a wrapper may hold more than the visitor has heard of.
  bool is_exact() const { return is_exact_; }

 private:
  struct Wrapper {
    EntityWalk::Entity entity;
    MimePart fields;
    std::string body{};
  };

  PartVisitor* visitor_;
  WrapperOpener* opener_;
  const EntityWalk::Entity* around_ = nullptr;  // The wrapper whose content this hears of; null for the message.
  std::size_t depth_ = 0;
  std::optional<Wrapper> wrapper_;
  bool is_exact_ = true;
};

}  // namespace mail
