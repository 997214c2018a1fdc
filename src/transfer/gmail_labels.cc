#include "transfer/gmail_labels.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/text/charset.h"
#include "mail/text/text.h"
#include "mail/text/typed_text.h"

namespace transfer {
namespace {

// Those from kImportant on are spelled alike in too many languages to show which one it is.
enum class Label : std::uint8_t {
  kInbox,
  kSent,
  kDrafts,
  kTrash,
  kUnread,
  kStarred,
  kIgnored,  // Opened, Archived and the categories. The other labels say all that matters of them.
  kImportant,
  kSpam,
  kUsers,
};

// The names of each Label, in lower case and parted by '|'. A '*' at the end stands for any text.
using LabelNames = std::array<std::string_view, static_cast<std::size_t>(Label::kUsers)>;
// clang-format off
constexpr LabelNames kLabelLanguages[] = {
    {"inbox", "sent", "drafts|draft", "trash", "unread", "starred",
     "opened|archived|category personal|category social|category promotions|category updates|category forums|"
     "category purchases|category travel|category finance|category bills", "important", "spam"},
    {"posteingang", "gesendet", "entwürfe|entwurf", "papierkorb", "ungelesen", "markiert",
     "geöffnet|archiviert|kategorie:*|kategorie \"*", "wichtig", "spam"},
    {"boîte de réception", "envoyé|envoyés|messages envoyés", "brouillons|brouillon", "corbeille", "non lus|non lu",
     "favoris|suivis|messages suivis", "ouvert|archivés|messages archivés|catégorie :*|catégorie:*", "important", "spam"},
    {"recibidos", "enviados|enviado", "borradores|borrador", "papelera", "no leídos|no leído", "destacados|destacado",
     "abierto|abiertos|archivado|archivados|categoría:*", "importante|importantes", "spam"},
    {"caixa de entrada", "enviado|enviados", "rascunhos|rascunho", "lixeira", "não lidas|não lida|não lidos",
     "com estrela", "aberto|arquivada|arquivado|categoria:*", "importante", "spam"},
    {"posta in arrivo", "inviata|inviati|posta inviata", "bozze", "cestino", "da leggere|non letti", "speciali",
     "aperto|aperti|archiviato|archiviati|categoria:*", "importanti|importante", "spam"},
    {"postvak in|inbox", "verzonden", "concepten", "prullenbak", "ongelezen", "met ster",
     "geopend|gearchiveerd|categorie:*", "belangrijk", "spam"},
    {"safata d'entrada", "enviats", "esborranys", "paperera", "no llegits", "destacats",
     "oberts|arxivats|categoria*", "importants", "correu brossa"},
    {"受信トレイ", "送信済み", "下書き", "ゴミ箱", "未読", "スター付き", "開封済み|アーカイブ済み|カテゴリ*", "重要", "迷惑メール"}};
// clang-format on

std::string TakeQuotedLabel(std::string_view* rest);
Label MeaningOfLabel(const LabelNames& language, std::string_view label);
const LabelNames* LanguageOfLabels(const std::map<std::string, std::uint64_t>& bodies);
GmailPlace PlaceOfLabels(const LabelNames& language, std::string_view body);

}  // namespace

std::optional<std::string> TakeGmailFields(std::string_view* mail) {
  std::optional<std::string> labels;
  if (const auto field = mail::HeaderReader(*mail).Next(); field && field->name == "X-GM-THRID") {
    mail->remove_prefix(field->raw.size());
    labels.emplace();
  }
  if (const auto field = mail::HeaderReader(*mail).Next(); field && field->name == "X-Gmail-Labels") {
    mail->remove_prefix(field->raw.size());
    labels = mail::Unfold(field->body);
  }
  return labels;
}

std::vector<std::string> SplitGmailLabels(std::string_view body) {
  const std::string text = mail::DecodeHeaderText(body);
  std::vector<std::string> labels;
  for (std::string_view rest = mail::Trim(text); !rest.empty(); rest = mail::Trim(rest)) {
    std::string label = TakeQuotedLabel(&rest);
    label += mail::Trim(base::TakeUntil(&rest, ','));
    if (!label.empty()) labels.push_back(std::move(label));
  }
  return labels;
}

std::optional<std::map<std::string, GmailPlace>> PlaceByGmailLabels(
    const std::map<std::string, std::uint64_t>& bodies) {
  const LabelNames* const language = LanguageOfLabels(bodies);
  if (language == nullptr) return std::nullopt;
  std::map<std::string, GmailPlace> places;
  for (const auto& [body, mails] : bodies) places.emplace(body, PlaceOfLabels(*language, body));
  return places;
}

namespace {

// Takes nothing unless a quote begins the label and another ends it.
std::string TakeQuotedLabel(std::string_view* rest) {
  std::string_view text = *rest;
  if (!base::TakePrefix(&text, "\"")) return {};
  std::string label;
  while (!text.empty()) {
    if (base::TakePrefix(&text, "\"\"") || base::TakePrefix(&text, "\\\"")) {
      label += '"';
    } else if (base::TakePrefix(&text, "\"")) {
      if (!text.empty() && !text.starts_with(',') && !text.starts_with(" ,")) return {};
      *rest = text;
      return label;
    } else {
      label += text.front();
      text.remove_prefix(1);
    }
  }
  return {};
}

Label MeaningOfLabel(const LabelNames& language, std::string_view label) {
  constexpr std::size_t kOwnLabelBytesMax = 200;
  if (label.size() > kOwnLabelBytesMax) return Label::kUsers;
  const std::string lower = mail::LowerUtf8(mail::AsSeen(std::string(label)));
  for (std::size_t i = 0; i < language.size(); ++i) {
    for (std::string_view names = language[i]; !names.empty();) {
      const std::string_view name = base::TakeUntil(&names, '|');
      const bool is_it = name.ends_with('*') ? lower.starts_with(name.substr(0, name.size() - 1)) : lower == name;
      if (is_it) return static_cast<Label>(i);
    }
  }
  return Label::kUsers;
}

const LabelNames* LanguageOfLabels(const std::map<std::string, std::uint64_t>& bodies) {
  std::map<std::string, std::uint64_t> labels;
  std::uint64_t labelled = 0;
  for (const auto& [body, mails] : bodies) {
    for (const std::string& label : SplitGmailLabels(body)) labels[label] += mails;
    labelled += body.empty() ? 0 : mails;
  }
  const LabelNames* best = nullptr;
  // Fewer hits come from labels of the user, in a language that is not known.
  std::uint64_t best_hits = labelled / 4;
  for (const LabelNames& language : kLabelLanguages) {
    std::uint64_t hits = 0;
    for (const auto& [label, mails] : labels) hits += MeaningOfLabel(language, label) < Label::kImportant ? mails : 0;
    if (hits > best_hits) best = &language;
    best_hits = std::max(best_hits, hits);
  }
  return best;
}

// Trash takes a mail out of all other folders, so a label that the user may have made must not pass for it.
Label MeaningAmong(const LabelNames& language, const std::vector<std::string>& labels, const std::string& label) {
  const LabelNames& english = kLabelLanguages[0];
  if (&language == &english && label == "Bin") {  // The Trash of British English.
    const auto is_kept = [](const std::string& other) { return other == "Inbox" || other == "Archived"; };
    return std::ranges::any_of(labels, is_kept) ? Label::kUsers : Label::kTrash;
  }
  if (const Label meaning = MeaningOfLabel(language, label); meaning != Label::kUsers) return meaning;
  // Some labels are not translated.
  const Label meaning = MeaningOfLabel(english, label);
  return meaning == Label::kTrash ? Label::kUsers : meaning;
}

GmailPlace PlaceOfLabels(const LabelNames& language, std::string_view body) {
  GmailPlace place;
  std::vector<Label> own;
  const std::vector<std::string> labels = SplitGmailLabels(body);
  for (const std::string& label : labels) {
    const Label meaning = MeaningAmong(language, labels, label);
    if (meaning != Label::kUsers) {
      own.push_back(meaning);
    } else if (std::string_view keyword = label; base::TakePrefix(&keyword, "IMAP_") && !keyword.empty()) {
      place.flags.emplace_back(keyword);  // An IMAP client has set it.
    } else {
      place.folders.push_back(LevelsOfName(label));
    }
  }
  const auto has = [&own](Label label) { return std::ranges::find(own, label) != own.end(); };
  // Not by Opened, which is missing from older exports and from mail that was only marked as read.
  if (!has(Label::kUnread)) place.flags.emplace_back("\\Seen");
  if (has(Label::kStarred)) place.flags.emplace_back("\\Flagged");
  if (has(Label::kDrafts)) place.flags.emplace_back("\\Draft");
  if (has(Label::kImportant)) place.flags.emplace_back("$Important");
  if (has(Label::kInbox)) place.folders.push_back({"INBOX"});
  if (has(Label::kSent)) place.folders.push_back({"Sent"});
  if (has(Label::kDrafts)) place.folders.push_back({"Drafts"});
  // Such mail keeps its other labels, but Gmail does not show it under them.
  if (has(Label::kSpam) || has(Label::kTrash)) place.folders.assign(1, {has(Label::kTrash) ? "Trash" : "Junk"});
  if (place.folders.empty()) place.folders.push_back({"Archive"});
  return place;
}

}  // namespace
}  // namespace transfer
