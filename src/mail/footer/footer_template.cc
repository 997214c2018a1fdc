#include "mail/footer/footer_template.h"

#include <algorithm>
#include <optional>
#include <ranges>
#include <utility>
#include <vector>

#include "base/markup.h"
#include "base/text.h"
#include "mail/ascii.h"
#include "mail/footer/shown_text.h"
#include "mail/text/charset.h"

namespace mail {
namespace {

struct Placeholder {
  std::size_t begin = 0;
  std::size_t end = 0;
  std::string name;
};

// People also write "{{ Name }}". A rule of a style sheet has a colon, and so is no placeholder.
std::optional<Placeholder> FindPlaceholder(std::string_view source) {
  const auto is_in_name = [](char c) {
    return IsAsciiAlnum(c) || IsHighByte(c) || std::string_view("_-. ").contains(c);
  };
  for (std::size_t open = 0; (open = source.find('{', open)) != std::string_view::npos; ++open) {
    const std::string_view rest = source.substr(open + 1);
    const std::string_view name(rest.begin(), std::ranges::find_if_not(rest, is_in_name));
    if (Trim(name).empty() || !rest.substr(name.size()).starts_with('}')) continue;
    const bool is_doubled = source.substr(0, open).ends_with('{') && rest.substr(name.size()).starts_with("}}");
    return Placeholder{open - (is_doubled ? 1 : 0), open + name.size() + (is_doubled ? 3 : 2), LowerAscii(Trim(name))};
  }
  return std::nullopt;
}

std::string PlainValue(std::string_view value) {
  std::string text = ToUtf8(Trim(value), "utf-8");
  std::ranges::replace_if(text, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  return text;
}

// Without an equals sign, a value cannot add an attribute even where the template has no quotes around it.
std::string HtmlValue(std::string_view value) {
  std::string html;
  for (const char c : base::EscapeMarkup(PlainValue(value))) html += c == '=' ? "&#61;" : std::string(1, c);
  return html;
}

struct FilledLine {
  std::string text;
  bool is_dropped = false;
};

FilledLine FillLine(std::string_view source, const PlaceholderValues& values, std::string (*escape)(std::string_view)) {
  FilledLine line;
  bool has_value = false;
  while (const std::optional<Placeholder> placeholder = FindPlaceholder(source)) {
    const auto found = values.find(placeholder->name);
    const std::string value = found == values.end() ? std::string() : escape(found->second);
    has_value = has_value || !value.empty();
    line.is_dropped = !has_value;
    line.text.append(source.substr(0, placeholder->begin)).append(value);
    source.remove_prefix(placeholder->end);
  }
  line.text += source;
  return line;
}

// The tags of a dropped line stay, because other lines may close them or need their images. Only its <br> goes.
std::string TagsOfDroppedLine(std::string_view html) {
  std::string tags;
  bool has_lost_break = false;
  for (std::size_t open = 0; (open = html.find('<')) != std::string_view::npos;) {
    const std::string_view tag = html.substr(open, std::min(html.find('>', open), html.size()) + 1 - open);
    if (!StartsWithIgnoreCase(tag, "<br") || std::exchange(has_lost_break, true)) tags += tag;
    html.remove_prefix(open + tag.size());
  }
  return tags;
}

std::string FillPlain(std::string_view source, const PlaceholderValues& values) {
  std::string text;
  while (!source.empty()) {
    const FilledLine line = FillLine(base::TakeUntil(&source, '\n'), values, PlainValue);
    if (!line.is_dropped) text += line.text + '\n';
  }
  text.erase(text.find_last_not_of('\n') + 1);
  return text.erase(0, text.find_first_not_of('\n'));
}

std::string FillHtml(std::string_view source, const PlaceholderValues& values) {
  std::vector<std::size_t> ends;
  for (const ShownLine& line : ShownText::OfHtml(source).lines) ends.push_back(line.offset);
  ends.push_back(source.size());
  std::string html;
  std::size_t begin = 0;
  for (const std::size_t end : ends) {
    const FilledLine line = FillLine(source.substr(begin, end - begin), values, HtmlValue);
    html += line.is_dropped ? TagsOfDroppedLine(line.text) : line.text;
    begin = end;
  }
  return html;
}

}  // namespace

base::Result<> CheckPlaceholders(std::string_view source, const PlaceholderValues& values) {
  while (const std::optional<Placeholder> placeholder = FindPlaceholder(source)) {
    source.remove_prefix(placeholder->end);
    if (values.contains(placeholder->name)) continue;
    std::string message = '{' + placeholder->name + "} is no placeholder; these are:";
    for (const std::string& name : values | std::views::keys) message += " {" + name + '}';
    return base::Error(base::Errc::kInvalid, std::move(message));
  }
  return {};
}

Footer FillFooter(const Footer& source, const PlaceholderValues& values) {
  Footer footer{FillPlain(source.text, values), FillHtml(source.html, values)};
  if (source.text.empty()) {
    for (const ShownLine& line : ShownText::OfHtml(footer.html).lines)
      footer.text += (footer.text.empty() ? "" : "\n") + line.text;
  }
  if (source.html.empty()) {
    for (std::string_view rest = footer.text; !rest.empty();) {
      footer.html += base::EscapeMarkup(base::TakeUntil(&rest, '\n'), " ");
      if (!rest.empty()) footer.html += "<br>\n";
    }
  }
  // Nothing is left of a template whose lines were all dropped.
  return footer.text.empty() && !LowerAscii(footer.html).contains("<img") ? Footer() : footer;
}

}  // namespace mail
