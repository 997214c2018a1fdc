#include "mail/wrappers/unpacking_visitor.h"

#include <utility>

namespace mail {

void UnpackingVisitor::OnPart(const EntityWalk::Entity& entity, const MimePart& fields) {
  EndPart();
  std::optional<EntityWalk::Entity> inner;
  if (around_ != nullptr) {
    inner = entity;
    inner->is_root = false;
    inner->is_message = entity.is_message && !entity.is_root;
    inner->is_enclosed = entity.is_enclosed || around_->is_enclosed;
    inner->depth += around_->depth;
  }
  const EntityWalk::Entity& placed = inner.has_value() ? *inner : entity;
  visitor_->OnPart(placed, fields);
  if (!MayBeWrapper(fields)) return;
  if (opener_->HasRoom(depth_) && visitor_->WantsBody()) {
    wrapper_ = Wrapper{.entity = placed, .fields = fields};
  } else {
    is_exact_ = false;
  }
}

void UnpackingVisitor::OnBody(std::string_view bytes) {
  visitor_->OnBody(bytes);
  if (!wrapper_.has_value()) return;
  if (visitor_->WantsBody() && wrapper_->body.size() + bytes.size() <= kWrapperBytesMax) {
    wrapper_->body += bytes;
  } else {
    wrapper_.reset();
    is_exact_ = false;
  }
}

void UnpackingVisitor::OnEnclosedHeader(std::string_view bytes) {
  visitor_->OnEnclosedHeader(bytes);
}

void UnpackingVisitor::EndPart() {
  if (!wrapper_.has_value()) return;
  const EntityWalk::Entity entity = std::move(wrapper_->entity);
  const Unwrapped unwrapped = opener_->Open(wrapper_->fields, wrapper_->body);
  wrapper_.reset();
  is_exact_ = is_exact_ && (unwrapped.is_whole || unwrapped.lacks_only_end);
  if (unwrapped.entity.empty()) return;
  UnpackingVisitor inner(visitor_, opener_);
  inner.around_ = &entity;
  inner.depth_ = depth_ + 1;
  PartStream stream(kWrappedLimits.depth_max);
  stream.Add(unwrapped.entity, &inner);
  stream.Finish(&inner);
  inner.EndPart();
  is_exact_ = is_exact_ && stream.is_exact() && inner.is_exact_;
}

}  // namespace mail
