#include "store/special_use.h"

#include <algorithm>
#include <array>
#include <span>
#include <string_view>

#include "mail/text/charset.h"
#include "store/flags.h"
#include "store/names.h"

namespace store {

namespace {

// The first name is that of a new mailbox; the others are what common clients and servers call theirs.
struct KnownNames {
  SpecialUse use = SpecialUse::kNone;
  std::array<std::string_view, 5> names;
};
constexpr std::array<KnownNames, 5> kKnown = {{
    {SpecialUse::kDrafts, {"Drafts", "Draft"}},
    {SpecialUse::kSent, {"Sent", "Sent Items", "Sent Messages", "Sent Mail", "sent-mail"}},
    {SpecialUse::kJunk, {"Junk", "Spam", "Junk E-mail", "Junk Email", "Bulk Mail"}},
    {SpecialUse::kTrash, {"Trash", "Deleted Items", "Deleted Messages"}},
    {SpecialUse::kArchive, {"Archive", "Archives"}},
}};

// Rarer names and translations, in lower case. A mailbox is recognised by them, but never given a use.
// clang-format off
constexpr std::string_view kOtherJunkNames[] = {
    "junk mail", "junk-e-mail", "junk-mail", "junkmail", "spam mail", "spambox", "spamverdacht", "unerwünscht",
    "courrier indésirable", "indésirables", "pourriel", "pourriels", "correo no deseado", "no deseado", "correo basura",
    "posta indesiderata", "indesiderata", "lixo eletrônico", "lixo eletrónico", "ongewenste e-mail", "ongewenst",
    "skräppost", "søppelpost", "uønsket e-post", "uønsket mail", "uønsket post", "roskaposti", "wiadomości-śmieci",
    "niechciane", "nevyžádaná pošta", "levélszemét", "gereksiz e-posta", "önemsiz e-posta", "спам",
    "нежелательная почта", "небажана пошта", "ανεπιθύμητα", "דואר זבל", "迷惑メール", "垃圾邮件", "垃圾郵件", "스팸",
    "스팸함", "정크 메일"};
constexpr std::string_view kOtherTrashNames[] = {
    "bin", "deleted", "deleted mail", "trash can", "recycle bin", "wastebasket", "papierkorb", "gelöscht",
    "gelöschte elemente", "gelöschte objekte", "corbeille", "éléments supprimés", "papelera", "elementos eliminados",
    "cestino", "posta eliminata", "lixeira", "lixo", "itens excluídos", "itens eliminados", "prullenbak", "prullenmand",
    "verwijderde items", "papperskorg", "papperskorgen", "borttaget", "borttagna objekt", "papirkurv", "slettet post",
    "slettede elementer", "roskakori", "poistetut", "kosz", "elementy usunięte", "koš", "odstraněná pošta", "kuka",
    "törölt elemek", "çöp kutusu", "silinmiş öğeler", "корзина", "удаленные", "удалённые", "кошик", "видалені",
    "διαγραμμένα", "אשפה", "المهملات", "ゴミ箱", "ごみ箱", "削除済みアイテム", "已删除", "已删除邮件", "废纸篓", "垃圾桶",
    "垃圾箱", "刪除的郵件", "휴지통", "지운 편지함"};
constexpr std::string_view kOtherSentNames[] = {
    "outbox", "gesendet", "gesendete elemente", "gesendete objekte", "envoyés", "éléments envoyés", "messages envoyés",
    "enviados", "elementos enviados", "itens enviados", "posta inviata", "inviata", "verzonden", "verzonden items",
    "skickat", "sendt", "lähetetyt", "wysłane", "elementy wysłane", "odeslaná pošta", "отправленные", "送信済み",
    "送信済みアイテム", "已发送", "已发送邮件", "寄件備份", "보낸 편지함"};
constexpr std::string_view kOtherDraftsNames[] = {
    "templates", "entwürfe", "brouillons", "borradores", "bozze", "rascunhos", "concepten", "utkast", "kladder",
    "luonnokset", "wersje robocze", "koncepty", "черновики", "下書き", "草稿", "草稿箱", "임시 보관함"};
// clang-format on

std::span<const std::string_view> OtherNamesOf(SpecialUse use) {
  if (use == SpecialUse::kJunk) return kOtherJunkNames;
  if (use == SpecialUse::kTrash) return kOtherTrashNames;
  if (use == SpecialUse::kSent) return kOtherSentNames;
  if (use == SpecialUse::kDrafts) return kOtherDraftsNames;
  return {};
}

std::string_view WithoutInbox(std::string_view name) {
  const bool below = name.size() > kInbox.size() && name.starts_with(kInbox) && name[kInbox.size()] == '/';
  return below ? name.substr(kInbox.size() + 1) : name;
}

std::string NameFor(const KnownNames& known, const std::vector<Mailbox>& mailboxes) {
  for (const std::string_view name : known.names) {
    const auto found = std::ranges::find_if(mailboxes, [name](const Mailbox& mailbox) {
      return !name.empty() && mailbox.exists && mailbox.use == SpecialUse::kNone &&
             KeywordEquals(WithoutInbox(mailbox.name), name);
    });
    if (found != mailboxes.end()) return found->name;
  }
  return std::string(known.names.front());
}

}  // namespace

std::vector<SpecialName> ChooseSpecialNames(const std::vector<Mailbox>& mailboxes) {
  std::vector<SpecialName> chosen;
  for (const KnownNames& known : kKnown) {
    if (std::ranges::find(mailboxes, known.use, &Mailbox::use) != mailboxes.end()) continue;
    chosen.emplace_back(known.use, NameFor(known, mailboxes));
  }
  return chosen;
}

SpecialUse UseOfNewName(std::string_view name) {
  const auto* const known =
      std::ranges::find_if(kKnown, [name](const KnownNames& k) { return k.names.front() == name; });
  return known == kKnown.end() ? SpecialUse::kNone : known->use;
}

SpecialUse UseOfUsualName(std::string_view name) {
  // Some clients add the name of the account: "Deleted Messages (work)".
  if (name.ends_with(')')) name = name.substr(0, name.rfind(" ("));
  if (name.empty()) return SpecialUse::kNone;
  const std::string lower = mail::LowerUtf8(name);
  const auto matches = [&lower](std::string_view usual) { return KeywordEquals(lower, usual); };
  for (const KnownNames& known : kKnown) {
    if (std::ranges::any_of(known.names, matches) || std::ranges::any_of(OtherNamesOf(known.use), matches)) {
      return known.use;
    }
  }
  return SpecialUse::kNone;
}

}  // namespace store
