#include "jmap/query/filter_tree.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "imap/proto/search_evaluation.h"
#include "jmap/email/email_content.h"
#include "mail/ascii.h"

namespace jmap {
namespace {

using NodeKind = FilterNode::Kind;

constexpr std::array<std::string_view, 20> kConditionProperties = {"inMailbox",
                                                                   "inMailboxOtherThan",
                                                                   "before",
                                                                   "after",
                                                                   "minSize",
                                                                   "maxSize",
                                                                   "allInThreadHaveKeyword",
                                                                   "someInThreadHaveKeyword",
                                                                   "noneInThreadHaveKeyword",
                                                                   "hasKeyword",
                                                                   "notKeyword",
                                                                   "hasAttachment",
                                                                   "text",
                                                                   "from",
                                                                   "to",
                                                                   "cc",
                                                                   "bcc",
                                                                   "subject",
                                                                   "body",
                                                                   "header"};

FilterNode NegatedIf(bool negates, FilterNode node) {
  if (!negates) return node;
  FilterNode negation{.kind = NodeKind::kNot};
  negation.operands.push_back(std::move(node));
  return negation;
}

// Flattening lets a query see that all its results lie in one mailbox, or have one text.
void AddOperand(FilterNode operand, FilterNode* parent) {
  if (operand.kind == NodeKind::kAnd && (parent->kind == NodeKind::kAnd || operand.operands.size() == 1)) {
    std::ranges::move(operand.operands, std::back_inserter(parent->operands));
  } else {
    parent->operands.push_back(std::move(operand));
  }
}

// RFC 5322 §3.6.8.
bool IsNameOfField(std::string_view name) {
  return !name.empty() && name.size() <= kSearchTextBytesMax &&
         std::ranges::all_of(name, [](char c) { return c > ' ' && c <= '~' && c != ':'; });
}

// Reads one FilterCondition. Borrows it and the tree.
class ConditionParser {
 public:
  ConditionParser(QueryScope scope, const json::object* condition, bool is_negated, FilterTree* tree)
      : scope_(scope), reader_(condition), is_negated_(is_negated), tree_(tree) {}

  Outcome<FilterNode> Parse() {
    for (const auto& [name, value] : reader_.object()) {
      const bool is_extension = name == "attachmentName" && scope_.context->Uses(kWebmailCapability);
      if (!is_extension &&
          std::ranges::find(kConditionProperties, std::string_view(name)) == kConditionProperties.end())
        return Failure("unsupportedFilter", "Emails cannot be filtered by one of these properties");
      reader_.RefuseNull(name);
    }
    ReadMailboxes();
    ReadNumbers();
    ReadKeywords();
    if (const auto has = reader_.Bool("hasAttachment")) Add(!*has, {.kind = NodeKind::kHasAttachment});
    RETURN_IF_ERROR(ReadTexts());
    RETURN_IF_ERROR(reader_.Finish());
    return std::move(all_);
  }

 private:
  void Add(bool negates, FilterNode node) { all_.operands.push_back(NegatedIf(negates, std::move(node))); }

  void ReadMailboxes() {
    if (const auto id = reader_.Id("inMailbox")) AddMailboxes(NodeKind::kInMailbox, {&*id, 1});
    if (const auto ids = reader_.Ids("inMailboxOtherThan")) AddMailboxes(NodeKind::kInMailboxOtherThan, *ids);
  }

  // A deleted mailbox is kept, because Email/queryChanges asks what was in it.
  void AddMailboxes(NodeKind kind, std::span<const std::string> ids) {
    FilterNode node{.kind = kind};
    for (const std::string& id : ids) {
      const auto parsed = store::ParseFolderId(scope_.context->ResolveId(id).value_or(""));
      if (!parsed.has_value() || !parsed->is_selectable()) continue;
      const mailboxes::ViewedFolder* const folder = scope_.view->FindFolder(parsed->mailbox);
      if (folder == nullptr || folder->object_id == *parsed) node.mailboxes.push_back(parsed->mailbox);
    }
    std::ranges::sort(node.mailboxes);
    tree_->uses_mailboxes = true;
    Add(false, std::move(node));
  }

  // meli gives only the day.
  std::optional<std::chrono::sys_seconds> ReadTime(std::string_view name) {
    const auto midnight = ParseUtcDate(reader_.String(name).value_or("") + "T00:00:00Z");
    return midnight.has_value() ? midnight : reader_.UtcDate(name);
  }

  void ReadNumbers() {
    if (const auto date = ReadTime("before")) Add(false, {.kind = NodeKind::kBefore, .date = *date});
    if (const auto date = ReadTime("after")) Add(true, {.kind = NodeKind::kBefore, .date = *date});
    if (const auto size = reader_.UnsignedInt("maxSize")) Add(false, {.kind = NodeKind::kSmaller, .size_bytes = *size});
    if (const auto size = reader_.UnsignedInt("minSize")) Add(true, {.kind = NodeKind::kSmaller, .size_bytes = *size});
  }

  void ReadKeywords() {
    using enum KeywordCheck::Scope;
    ReadKeyword("hasKeyword", kEmail, false);
    ReadKeyword("notKeyword", kEmail, true);
    ReadKeyword("allInThreadHaveKeyword", kAllInThread, false);
    ReadKeyword("someInThreadHaveKeyword", kSomeInThread, false);
    ReadKeyword("noneInThreadHaveKeyword", kSomeInThread, true);
  }

  void ReadKeyword(std::string_view name, KeywordCheck::Scope of, bool negates) {
    const std::optional<std::string> keyword = reader_.String(name);
    if (!keyword.has_value()) return;
    std::optional<KeywordCheck> check = KeywordCheck::Of(scope_.view, of, *keyword);
    if (!check.has_value()) return reader_.Reject(name, "must be a keyword");
    Add(negates, {.kind = NodeKind::kKeyword, .index = tree_->keywords.size()});
    tree_->keywords.push_back(*std::move(check));
  }

  Outcome<> ReadTexts() {
    using enum imap::SearchKey::Kind;
    for (const char* const field : {"from", "to", "cc", "bcc"})
      RETURN_IF_ERROR(AddText(reader_.String(field), {.kind = kHeader, .field = field, .of_addresses = true}));
    RETURN_IF_ERROR(AddText(reader_.String("subject"), {.kind = kHeader, .field = "subject"}));
    RETURN_IF_ERROR(ReadHeader());
    RETURN_IF_ERROR(AddText(reader_.String("text"), {.kind = kText, .of_shown_fields = true}));
    RETURN_IF_ERROR(AddText(reader_.String("attachmentName"),
                            {.kind = kText, .field = std::string(imap::kFileNames), .of_shown_fields = true}));
    return AddText(reader_.String("body"), {.kind = kBody});
  }

  Outcome<> ReadHeader() {
    const std::optional<std::vector<std::string>> header = reader_.Strings("header");
    if (!header.has_value()) return {};
    if (header->empty() || header->size() > 2 || !IsNameOfField(header->front())) {
      reader_.Reject("header", "must have the name of a field, and at most one text");
      return {};
    }
    const imap::SearchKey has_field{.kind = imap::SearchKey::Kind::kHeader, .field = mail::LowerAscii(header->front())};
    const std::size_t count_before = tree_->texts.size();
    if (header->size() == 2) RETURN_IF_ERROR(AddText(header->back(), has_field));
    if (tree_->texts.size() > count_before) return {};
    return AddSearch({.children = {has_field}});
  }

  // `place` says where each term is sought. A text without terms matches every Email.
  Outcome<> AddText(const std::optional<std::string>& text, const imap::SearchKey& place) {
    using enum imap::SearchKey::Kind;
    if (!text.has_value()) return {};
    if (text->size() > kSearchTextBytesMax) return Failure("unsupportedFilter", "a text of the filter is too long");
    imap::SearchKey all_terms;
    for (const SearchTerm& term : SearchTermsOf(*text)) {
      imap::SearchKey& key = all_terms.children.emplace_back(place);
      key.text = term.text;
      key.is_whole_words = term.is_phrase;
      key.text_index = all_terms.children.size() - 1;
      if (place.kind == kText && place.field == imap::kFileNames) continue;
      if (!is_negated_ && (place.kind == kText || place.field == "subject")) tree_->subject_terms.push_back(term);
      if (!is_negated_ && place.kind != kHeader) tree_->body_terms.push_back(term);
    }
    return all_terms.children.empty() ? Outcome<>() : AddSearch(std::move(all_terms));
  }

  Outcome<> AddSearch(imap::SearchKey key) {
    Add(false, {.kind = NodeKind::kText, .index = tree_->texts.size()});
    tree_->texts.push_back(std::move(key));
    std::size_t terms = 0;
    for (const imap::SearchKey& text : tree_->texts) terms += text.children.size();
    if (tree_->texts.size() <= kTextConditionsMax && terms <= kSearchTermsMax) return {};
    return Failure("unsupportedFilter", "the filter has too many texts or words");
  }

  QueryScope scope_;
  ObjectReader reader_;
  bool is_negated_;
  FilterTree* tree_;
  FilterNode all_;
};

Outcome<FilterNode> ParseFilterNode(QueryScope scope, const Filter& filter, bool is_negated, FilterTree* tree) {
  if (filter.kind == Filter::Kind::kCondition)
    return ConditionParser(scope, filter.condition, is_negated, tree).Parse();
  const bool is_not = filter.kind == Filter::Kind::kNot;
  FilterNode node;
  if (filter.kind != Filter::Kind::kAnd) node.kind = is_not ? NodeKind::kNot : NodeKind::kOr;
  for (const Filter& operand : filter.operands) {
    ASSIGN_OR_RETURN(FilterNode parsed, ParseFilterNode(scope, operand, is_negated != is_not, tree));
    AddOperand(std::move(parsed), &node);
  }
  return node;
}

}  // namespace

Outcome<FilterTree> ParseFilterTree(QueryScope scope, const Filter& filter) {
  FilterTree tree;
  ASSIGN_OR_RETURN(FilterNode root, ParseFilterNode(scope, filter, false, &tree));
  AddOperand(std::move(root), &tree.root);
  return tree;
}

}  // namespace jmap
