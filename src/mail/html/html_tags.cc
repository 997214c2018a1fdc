#include "mail/html/html_tags.h"

#include <algorithm>
#include <array>
#include <functional>

namespace mail {
namespace {

using TagRule = HtmlTag::Rule;

constexpr std::uint32_t kBox = HtmlTag::kSpecial | HtmlTag::kBreaksWord;
constexpr std::uint32_t kBlock = kBox | HtmlTag::kClosesP;
constexpr std::uint32_t kCommonBlock = kBlock | HtmlTag::kLeavesSvg;
constexpr std::uint32_t kContainer = kBox | HtmlTag::kScope | HtmlTag::kMarker;
constexpr std::uint32_t kUnshown = HtmlTag::kSpecial | HtmlTag::kSource;

// Each row has the names of several elements.
constexpr HtmlTag kTagRows[] = {
    {"html", 0, TagRule::kRoot},
    {"head body", HtmlTag::kLeavesSvg, TagRule::kRoot},
    {"a", 0, TagRule::kAnchor},
    {"b big code em i nobr s small strike strong tt u", HtmlTag::kLeavesSvg, TagRule::kFormatting},
    {"font", 0, TagRule::kFormatting},
    {"ruby span sub sup var", HtmlTag::kLeavesSvg},
    {"p", kCommonBlock | HtmlTag::kHoldsItems, TagRule::kParagraph},
    {"div", kCommonBlock | HtmlTag::kHoldsItems},
    {"address", kBlock | HtmlTag::kHoldsItems},
    {"blockquote center dl listing menu pre", kCommonBlock},
    {"article aside details dialog dir fieldset figcaption figure footer header hgroup main nav search section summary",
     kBlock},
    {"legend", HtmlTag::kBreaksWord},
    {"h1 h2 h3 h4 h5 h6", kCommonBlock, TagRule::kHeading},
    {"ol ul", kCommonBlock | HtmlTag::kListScope},
    {"li", kCommonBlock, TagRule::kListItem},
    {"dd dt", kCommonBlock, TagRule::kDefinition},
    {"form", kBlock, TagRule::kForm},
    {"button", kBox | HtmlTag::kButtonScope, TagRule::kButton},
    {"select", kBox | HtmlTag::kScope},
    {"option optgroup", HtmlTag::kBreaksWord, TagRule::kOption},
    {"applet marquee object", kContainer},
    {"noscript", HtmlTag::kSpecial},
    {"template", HtmlTag::kSpecial | HtmlTag::kScope | HtmlTag::kTableScope | HtmlTag::kMarker, TagRule::kTemplate},
    {"hr", kCommonBlock | HtmlTag::kVoid},
    {"br", kBox | HtmlTag::kVoid | HtmlTag::kLeavesSvg, TagRule::kLineBreak},
    {"embed img", kBox | HtmlTag::kVoid | HtmlTag::kLeavesSvg},
    {"frame input keygen", kBox | HtmlTag::kVoid},
    {"meta", HtmlTag::kVoid | HtmlTag::kLeavesSvg},
    {"area base basefont bgsound link param source track wbr", HtmlTag::kVoid},
    {"table", kCommonBlock | HtmlTag::kScope | HtmlTag::kTableScope, TagRule::kTable},
    {"tbody tfoot thead", kBox, TagRule::kSection},
    {"tr", kBox, TagRule::kRow},
    {"td th", kContainer, TagRule::kCell},
    {"caption", kContainer, TagRule::kCaption},
    {"col colgroup", HtmlTag::kVoid, TagRule::kColumn},
    {"svg math", HtmlTag::kBreaksWord, TagRule::kForeign},
    {"desc foreignobject mi mn mo ms mtext", HtmlTag::kHoldsHtml},
    {"title", kUnshown | HtmlTag::kHoldsHtml, TagRule::kOther, HtmlContent::kText},
    {"textarea", kBox, TagRule::kOther, HtmlContent::kText},
    {"style", kUnshown, TagRule::kOther, HtmlContent::kRawText},
    {"script", kUnshown, TagRule::kOther, HtmlContent::kScript},
    // Mail clients that remove these tags show what stands between them.
    {"iframe noembed noframes", kBox, TagRule::kOther, HtmlContent::kRawText},
    {"xmp", kBlock, TagRule::kOther, HtmlContent::kRawText},
    {"plaintext", kBlock, TagRule::kOther, HtmlContent::kRest},
};

// A hash table with linear probing, made by the compiler.
struct TagTable {
  static constexpr std::size_t kSlots = 1024;

  static constexpr std::size_t SlotOf(std::string_view name) {
    const auto byte = [name](std::size_t at) -> std::size_t { return static_cast<unsigned char>(name[at]); };
    return (byte(0) * 37 + byte(name.size() / 2) * 11 + byte(name.size() - 1) * 101 + name.size()) % kSlots;
  }

  constexpr TagTable() {
    std::uint8_t index = 1;
    for (const HtmlTag& row : kTagRows) {
      for (std::string_view names = row.name; !names.empty(); ++index) {
        const std::string_view name(names.begin(), std::ranges::find(names, ' '));
        names.remove_prefix(std::min(name.size() + 1, names.size()));
        tags.at(index) = {.name = name, .sets = row.sets, .rule = row.rule, .content = row.content, .index = index};
        std::size_t slot = SlotOf(name);
        while (slots[slot] != 0) slot = (slot + 1) % kSlots;
        slots[slot] = index;
      }
    }
  }

  std::array<HtmlTag, HtmlTag::kKnownMax> tags{};  // The first stands for all other names.
  std::array<std::uint8_t, kSlots> slots{};
};
constexpr TagTable kTagTable;

}  // namespace

const HtmlTag& HtmlTag::Named(std::string_view name) {
  if (name == "image") name = "img";
  std::size_t slot = TagTable::SlotOf(name);
  // Names are too short for a call of memcmp.
  while (kTagTable.slots[slot] != 0 &&
         !std::ranges::equal(kTagTable.tags[kTagTable.slots[slot]].name, name, std::equal_to())) {
    slot = (slot + 1) % TagTable::kSlots;
  }
  return kTagTable.tags[kTagTable.slots[slot]];
}

}  // namespace mail
