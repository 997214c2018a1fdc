#include "jmap/mime/body_parts.h"

#include <algorithm>
#include <functional>
#include <span>
#include <utility>

#include "mail/mime/file_name.h"
#include "mail/wrappers/unpacked_message.h"

namespace jmap {
namespace {

// The lists that the parts of a multipart can still enter.
struct OpenLists {
  bool text = true;
  bool html = true;
  bool is_in_alternative = false;
};

bool IsInlineMedia(const mail::MimePart& part) {
  return part.type == "image" || part.type == "audio" || part.type == "video";
}

bool IsTextOf(const mail::MimePart& part, std::string_view subtype) {
  return part.type == "text" && part.subtype == subtype;
}

bool IsShownInBody(const mail::MimePart& part, const mail::MimePart* parent) {
  if (part.disposition == "attachment") return false;
  if (!IsTextOf(part, "plain") && !IsTextOf(part, "html") && !IsInlineMedia(part)) return false;
  if (parent == nullptr || &part == &parent->children.front()) return true;
  return parent->subtype != "related" && (IsInlineMedia(part) || mail::EncodedFileName(part).empty());
}

LeafPart ClassifyLeaf(const mail::MimePart& part, const mail::MimePart* parent, OpenLists* lists) {
  LeafPart leaf{.part = &part, .parent = parent};
  if (!IsShownInBody(part, parent)) return leaf;
  const bool is_plain = IsTextOf(part, "plain");
  const bool is_html = IsTextOf(part, "html");
  const bool is_alternative = parent != nullptr && parent->subtype == "alternative";
  if (lists->is_in_alternative && !is_alternative) {
    lists->html = lists->html && !is_plain;
    lists->text = lists->text && !is_html;
  }
  leaf.is_in_text_body = lists->text && (!is_alternative || is_plain);
  leaf.is_in_html_body = lists->html && (!is_alternative || is_html);
  return leaf;
}

// An alternative that has only one kind of text gives it to both lists.
void ShareSingleAlternative(std::span<LeafPart> leaves) {
  if (std::ranges::any_of(leaves, &LeafPart::is_in_text_body) &&
      std::ranges::any_of(leaves, &LeafPart::is_in_html_body)) {
    return;
  }
  for (LeafPart& leaf : leaves) leaf.is_in_text_body = leaf.is_in_html_body |= leaf.is_in_text_body;
}

// The algorithm that the RFC suggests.
void CollectLeaves(const mail::MimePart& multipart, OpenLists lists, std::vector<LeafPart>* leaves) {
  const bool is_alternative = multipart.subtype == "alternative";
  lists.is_in_alternative = lists.is_in_alternative || is_alternative;
  const std::size_t first = leaves->size();
  for (const mail::MimePart& child : multipart.children) {
    if (child.IsMultipart()) {
      CollectLeaves(child, lists, leaves);
    } else {
      leaves->push_back(ClassifyLeaf(child, &multipart, &lists));
    }
  }
  if (is_alternative && lists.text && lists.html) ShareSingleAlternative(std::span(*leaves).subspan(first));
}

void NumberLeaves(std::span<LeafPart> leaves) {
  const auto place = [](const LeafPart& leaf) { return std::pair(leaf.part->body.offset, leaf.number); };
  for (std::size_t i = 0; i < leaves.size(); ++i) leaves[i].number = i + 1;
  if (std::ranges::is_sorted(leaves, {}, place)) return;
  std::vector<std::reference_wrapper<LeafPart>> sorted(leaves.begin(), leaves.end());
  std::ranges::sort(sorted, {}, place);
  for (std::size_t i = 0; i < sorted.size(); ++i) sorted[i].get().number = i + 1;
}

}  // namespace

bool LeafPart::IsInAttachments() const {
  return IsInlineMedia(*part) ? !(is_in_text_body && is_in_html_body) : !is_in_text_body && !is_in_html_body;
}

bool LeafPart::IsDownloadable() const {
  if (is_in_text_body || is_in_html_body || mail::IsUnpackedWrapper(*part)) return false;
  if (parent == nullptr) return true;
  if (parent->subtype == "signed" && part != &parent->children.front()) return false;  // RFC 1847 §2.1.
  if (part->disposition == "attachment") return true;
  // Such as the calendar that accompanies an invitation's text.
  if (parent->subtype == "alternative" && part->type == "text" && mail::EncodedFileName(*part).empty()) return false;
  return parent->subtype != "related" || (part->content_id.empty() && part->location.empty());
}

std::vector<LeafPart> LeafPartsOf(const mail::MimePart& root) {
  std::vector<LeafPart> leaves;
  OpenLists lists;
  if (root.IsMultipart()) {
    CollectLeaves(root, lists, &leaves);
  } else {
    leaves.push_back(ClassifyLeaf(root, nullptr, &lists));
  }
  NumberLeaves(leaves);
  return leaves;
}

bool HasAttachment(const mail::MimePart& root) {
  return std::ranges::any_of(LeafPartsOf(root), &LeafPart::IsDownloadable);
}

}  // namespace jmap
