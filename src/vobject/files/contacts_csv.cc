#include "vobject/files/contacts_csv.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text.h"
#include "base/utf8.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"
#include "mail/text/csv.h"
#include "mail/text/typed_text.h"
#include "vobject/files/blocks.h"
#include "vobject/files/card_file.h"
#include "vobject/files/google_columns.h"

namespace vobject {
namespace {

using base::Errc;
using base::Error;
using base::Result;

struct Column {
  std::string_view headings;  // Separated by '|'. Case, spaces and punctuation do not count.
  std::string_view property;  // Empty: the program fills the column by itself, and it is dropped.
  std::string_view types{};   // Separated by ','.
  int part = -1;              // Of a structured value. Several columns of one part become its lines.
};

// Thunderbird has a column for each number of a birthday. They become this property, and then BDAY.
constexpr std::string_view kBirthParts = "X-BIRTH-PARTS";

// French has "Titre" twice, first for the name and then for the job, so a heading takes the first row that is free.
// clang-format off
constexpr Column kColumns[] = {
    {"Last Name|Family Name|Nachname|Nom", "N", "", 0},
    {"First Name|Given Name|Vorname|Prénom", "N", "", 1},
    {"Middle Name|Additional Name|Weitere Vornamen|Deuxième prénom", "N", "", 2},
    {"Title|Name Prefix|Anrede|Titre", "N", "", 3},
    {"Suffix|Name Suffix|Suffixe", "N", "", 4},
    {"Display Name|Name", "FN"},
    {"Nickname|Spitzname|Surnom", "NICKNAME"},
    {"Company|Organization|Organization Name|Organization 1 - Name|Firma|Société", "ORG", "", 0},
    {"Department|Organization Department|Organization 1 - Department|Abteilung|Service", "ORG", "", 1},
    {"Job Title|Organization Title|Organization 1 - Title|Position|Titre", "TITLE"},
    {"Profession|Beruf", "ROLE"},
    {"E-mail Address|E-mail|Primary Email|E-Mail-Adresse|Adresse de messagerie", "EMAIL", "INTERNET,PREF"},
    {"E-mail 2 Address|Secondary Email|E-Mail 2: Adresse|Adresse de messagerie 2", "EMAIL", "INTERNET"},
    {"E-mail 3 Address|E-Mail 3: Adresse|Adresse de messagerie 3", "EMAIL", "INTERNET"},
    {"Mobile Phone|Mobile Number|Mobiltelefon|Tél. mobile", "TEL", "CELL"},
    {"Business Phone|Work Phone|Telefon geschäftlich|Téléphone (bureau)", "TEL", "WORK"},
    {"Business Phone 2|Telefon geschäftlich 2|Téléphone 2 (bureau)", "TEL", "WORK"},
    {"Company Main Phone|Telefon Firma|Téléphone société", "TEL", "WORK"},
    {"Home Phone|Telefon privat|Téléphone (domicile)", "TEL", "HOME"},
    {"Home Phone 2|Telefon privat 2|Téléphone 2 (domicile)", "TEL", "HOME"},
    {"Primary Phone|Haupttelefon|Téléphone principal", "TEL", "PREF"},
    {"Other Phone|Weiteres Telefon|Téléphone (autre)", "TEL", "VOICE"},
    {"Car Phone|Autotelefon|Téléphone (voiture)", "TEL", "CAR"},
    {"Pager|Pager Number|Récepteur de radiomessagerie", "TEL", "PAGER"},
    {"Business Fax|Fax geschäftlich|Télécopie (bureau)", "TEL", "WORK,FAX"},
    {"Home Fax|Fax privat|Télécopie (domicile)", "TEL", "HOME,FAX"},
    {"Other Fax|Fax Number|Weiteres Fax|Télécopie (autre)", "TEL", "FAX"},
    {"Business Address PO Box|Postfach geschäftlich|B.P. professionnelle", "ADR", "WORK", 0},
    {"Business Street|Work Address|Straße geschäftlich|Rue (bureau)", "ADR", "WORK", 2},
    {"Business Street 2|Work Address 2|Straße geschäftlich 2|Rue (bureau) 2", "ADR", "WORK", 2},
    {"Business Street 3|Straße geschäftlich 3|Rue (bureau) 3", "ADR", "WORK", 2},
    {"Business City|Work City|Ort geschäftlich|Ville (bureau)", "ADR", "WORK", 3},
    {"Business State|Work State|Region geschäftlich|Dép/Région (bureau)", "ADR", "WORK", 4},
    {"Business Postal Code|Work ZipCode|Postleitzahl geschäftlich|Code postal (bureau)", "ADR", "WORK", 5},
    {"Business Country/Region|Business Country|Work Country|Land/Region geschäftlich|Pays (bureau)|Pays/Région (bureau)", "ADR", "WORK", 6},
    {"Home Address PO Box|Postfach privat|Boîte postale du domicile", "ADR", "HOME", 0},
    {"Home Street|Home Address|Straße privat|Rue (domicile)", "ADR", "HOME", 2},
    {"Home Street 2|Home Address 2|Straße privat 2|Rue (domicile) 2", "ADR", "HOME", 2},
    {"Home Street 3|Straße privat 3|Rue (domicile) 3", "ADR", "HOME", 2},
    {"Home City|Ort privat|Ville (domicile)", "ADR", "HOME", 3},
    {"Home State|Bundesland/Kanton privat|Dép/Région (domicile)", "ADR", "HOME", 4},
    {"Home Postal Code|Home ZipCode|Postleitzahl privat|Code postal (domicile)", "ADR", "HOME", 5},
    {"Home Country/Region|Home Country|Land/Region privat|Pays (domicile)|Pays/Région (domicile)", "ADR", "HOME", 6},
    {"Other Address PO Box|Weiteres Postfach|Autre boîte postale", "ADR", "POSTAL", 0},
    {"Other Street|Weitere Straße|Rue (autre)", "ADR", "POSTAL", 2},
    {"Other City|Weiterer Ort|Ville (autre)", "ADR", "POSTAL", 3},
    {"Other State|Weiteres/r Bundesland/Kanton|Dép/Région (autre)", "ADR", "POSTAL", 4},
    {"Other Postal Code|Weitere Postleitzahl|Code postal (autre)", "ADR", "POSTAL", 5},
    {"Other Country/Region|Other Country|Weiteres/e Land/Region|Pays (autre)|Pays/Région (autre)", "ADR", "POSTAL", 6},
    {"Web Page|Web Page 1|Webseite|Page Web", "URL"},
    {"Web Page 2", "URL"},
    {"Birthday|Geburtstag|Anniversaire", "BDAY"},
    {"Birth Year", kBirthParts, "", 0},
    {"Birth Month", kBirthParts, "", 1},
    {"Birth Day", kBirthParts, "", 2},
    {"Anniversary|Jahrestag|Anniversaire de mariage ou fête", "X-ANNIVERSARY"},
    {"Categories|Kategorien|Catégories", "CATEGORIES"},
    {"Notes|Notizen", "NOTE"},
    {"Gender|Geschlecht|Sexe|Initials|Initialen|Initiales|Priority|Priorität|Priorité|Private|Privat|Privé|"
     "Sensitivity|Vertraulichkeit|Critère de diffusion|E-mail Type|E-mail 2 Type|E-mail 3 Type|E-Mail-Typ|"
     "E-Mail 2: Typ|E-Mail 3: Typ|Type de messagerie|Type de messagerie 2|Type de messagerie 3", ""},
};
// clang-format on

struct Table {
  std::vector<std::string> headings;
  std::vector<const Column*> columns;  // Null: its cells go into the note.
  bool has_day_first = false;          // Some date can only be read that way.
  bool has_month_first = false;
};

std::string HeadingKey(std::string_view heading) {
  std::string key = mail::LowerUtf8(mail::AsSeen(std::string(heading.substr(0, 100))));
  std::erase_if(key, [](char c) { return !mail::IsAsciiAlnum(c) && !mail::IsHighByte(c); });
  return key;
}

// Returns nothing if the row has no known headings.
std::optional<Table> ReadHeadings(const mail::CsvRow& row) {
  static const std::multimap<std::string, const Column*> kByHeading = [] {
    std::multimap<std::string, const Column*> all;
    for (const Column& column : kColumns) {
      for (const std::string_view heading : SplitValue(column.headings, '|')) all.emplace(HeadingKey(heading), &column);
    }
    return all;
  }();
  // "Home Address" is the street for Thunderbird, and the whole address in a file that has a column for the street.
  const bool has_street = std::ranges::count(row.cells, std::string("homestreet"), HeadingKey) > 0;
  // Thunderbird's "Birth Day" has the key of "Birthday".
  const bool has_birth_parts = std::ranges::count(row.cells, std::string("birthmonth"), HeadingKey) > 0;
  Table table;
  for (const std::string& cell : row.cells) {
    const std::string key = HeadingKey(table.headings.emplace_back(mail::Trim(cell)));
    const auto [first, last] = kByHeading.equal_range(has_street && key == "homeaddress" ? std::string() : key);
    const auto free = std::find_if(first, last, [&](const auto& known) {
      if (has_birth_parts && known.second->property == "BDAY") return false;
      return known.second->property.empty() || std::ranges::count(table.columns, known.second) == 0;
    });
    table.columns.push_back(free == last ? nullptr : free->second);
  }
  const auto names_contact = [](const Column* column) {
    return column != nullptr && (column == &kColumns[0] || column == &kColumns[1] || column->property == "EMAIL");
  };
  if (std::ranges::none_of(table.columns, names_contact)) return std::nullopt;
  return table;
}

bool HoldsDates(const Column* column) {
  return column != nullptr && (column->property == "BDAY" || column->property == "X-ANNIVERSARY");
}

// The three numbers of a date, in their order. What is no number is -1.
std::array<int, 3> NumbersOfDate(std::string_view text) {
  const char separator = text.contains('/') ? '/' : (text.contains('.') ? '.' : '-');
  std::array<int, 3> numbers{};
  for (int& number : numbers) number = base::ParseNumber<int>(base::TakeUntil(&text, separator)).value_or(-1);
  return numbers;
}

// Without a year, it returns the form of RFC 6350 §4.3.1 that clients also read in vCard 3.0.
std::optional<std::string> FormatCardDate(std::optional<int> year, int month, int day) {
  const int checked_year = year.value_or(2000);  // The default is a leap year.
  if (checked_year < 1000 || checked_year > 9999 || month < 1 || month > 12 || day < 1 || day > 31) return std::nullopt;
  if (!(std::chrono::year(checked_year) / month / day).ok()) return std::nullopt;
  return fmt::format("{}-{:02}-{:02}", year ? std::to_string(*year) : "-", month, day);
}

// Outlook writes dates as Windows shows them, so only the file's other dates can tell what 2/3/1970 means.
std::optional<std::string> ReadDate(const Table& table, std::string_view text) {
  const bool lacks_year = base::TakePrefix(&text, "--");
  auto [day, month, year] = NumbersOfDate(text);
  if (lacks_year) return FormatCardDate(std::nullopt, day, month);
  if (day > 31) {
    std::swap(day, year);
  } else if (month > 12 || (day <= 12 && !text.contains('.') && table.has_month_first && !table.has_day_first)) {
    std::swap(day, month);
  } else if (day <= 12 && day != month && !text.contains('.') && table.has_month_first == table.has_day_first) {
    return std::nullopt;
  }
  return FormatCardDate(year, month, day);
}

// Outlook writes 0/0/00 for a date that is not set.
bool IsUnset(const Column* column, std::string_view cell) {
  return cell.empty() || (HoldsDates(column) && cell.find_first_not_of("0/.-") == std::string_view::npos);
}

// Returns nothing if the property cannot hold the cell.
std::optional<std::string> ValueOf(const Table& table, const Column& column, std::string_view cell) {
  if (HoldsDates(&column)) return ReadDate(table, cell);
  // Exchange gives colleagues an X.500 address. Their mail address is then in the display name, and so in the note.
  if (column.property == "EMAIL" && !cell.contains('@')) return std::nullopt;
  if (column.property == "EMAIL") return EscapeText(mail::TypedAddress(std::string(cell)));
  if (column.property == "URL") return std::string(cell);
  if (column.property != "CATEGORIES") return EscapeText(cell);
  std::vector<std::string> categories;
  while (!cell.empty()) categories.push_back(EscapeText(mail::Trim(base::TakeUntil(&cell, ';'))));
  return fmt::format("{}", fmt::join(categories, ","));
}

void AddProperty(const Column& column, std::string_view value, Component* card) {
  Property& property = card->Add(column.property, value);
  if (column.types.empty()) return;
  const std::vector<std::string_view> types = SplitValue(column.types, ',');
  property.parameters.push_back({"TYPE", {types.begin(), types.end()}});
}

// The properties come in the order of kColumns, so that the order of the file's columns does not change the UID.
Component CardOf(const std::map<const Column*, std::string>& values) {
  Component card{"VCARD", {}, {}};
  std::vector<std::string> parts;
  for (auto one = values.begin(); one != values.end();) {
    const auto& [column, value] = *one++;
    if (column->part < 0) {
      AddProperty(*column, value, &card);
      continue;
    }
    parts.resize(column->property == "ADR" ? 7 : (column->property == "N" ? 5 : column->part + 1));
    parts[column->part] += (parts[column->part].empty() ? "" : "\\n") + value;
    if (one == values.end() || one->first->property != column->property || one->first->types != column->types)
      AddProperty(*column, fmt::format("{}", fmt::join(std::exchange(parts, {}), ";")), &card);
  }
  return card;
}

void JoinBirthday(Component* card, std::vector<std::string>* notes) {
  std::string text = card->Text(kBirthParts);
  if (text.empty()) return;
  card->Remove(kBirthParts);
  std::ranges::replace(text, ';', '-');
  const auto [year, month, day] = NumbersOfDate(text);
  const std::optional<int> known_year = text.starts_with('-') ? std::nullopt : std::optional(year);
  if (const std::optional<std::string> date = FormatCardDate(known_year, month, day)) {
    card->Set("BDAY", *date);
  } else {
    notes->push_back("Birthday: " + text);
  }
}

Result<Component> MakeCardOfRow(const Table& table, const mail::CsvRow& row) {
  if (row.cells.size() > table.columns.size())
    return Error(Errc::kInvalid, "it has more cells than there are headings; is a separator not in quotes?");
  std::map<const Column*, std::string> values;
  std::vector<std::string> notes;
  GoogleColumns google;
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    const Column* const column = table.columns[i];
    const std::string_view cell = mail::Trim(row.cells[i]);
    if (IsUnset(column, cell) || (column != nullptr && column->property.empty())) continue;
    if (column != nullptr && column->property == "NOTE") {
      notes.emplace(notes.begin(), cell);
    } else if (std::optional<std::string> value = column != nullptr ? ValueOf(table, *column, cell) : std::nullopt) {
      values[column] = *std::move(value);
    } else if (!google.Take(table.headings[i], cell)) {
      notes.push_back(fmt::format("{}: {}", base::CutText(table.headings[i], 100), cell));
    }
  }
  Component card = CardOf(values);
  JoinBirthday(&card, &notes);
  google.AddTo(&card);
  if (!notes.empty()) card.Add("NOTE", EscapeText(fmt::format("{}", fmt::join(notes, "\n"))));
  card = CompleteCard(std::move(card));
  if (card.Value("FN").empty()) return Error(Errc::kInvalid, "it has no name, company, address or number");
  return card;
}

// Calls `visit` with each date that is set, and its line.
void VisitDates(const Table& table, const std::vector<mail::CsvRow>& rows, const auto& visit) {
  for (const mail::CsvRow& row : rows) {
    for (std::size_t i = 0; i < std::min(row.cells.size(), table.columns.size()); ++i) {
      const std::string_view cell = mail::Trim(row.cells[i]);
      if (HoldsDates(table.columns[i]) && !IsUnset(table.columns[i], cell)) visit(cell, row.line);
    }
  }
}

FileContents ContentsOf(Table table, std::vector<mail::CsvRow> rows) {
  FileContents contents{.has_cards = true};
  VisitDates(table, rows, [&table](std::string_view date, std::uint32_t /*line*/) {
    const std::array<int, 3> numbers = NumbersOfDate(date);
    if (numbers[0] > 12 && numbers[0] <= 31) table.has_day_first = true;
    if (numbers[0] <= 12 && numbers[1] > 12) table.has_month_first = true;
  });
  VisitDates(table, rows, [&](std::string_view date, std::uint32_t line) {
    if (!contents.warnings.empty() || ReadDate(table, date)) return;
    contents.warnings.push_back(
        fmt::format("line {}: the date {} is ambiguous, so such dates are kept in the notes; write them as 1970-03-02",
                    line, base::CutText(date, 40)));
  });
  const auto shared = std::make_shared<const Table>(std::move(table));  // Owners: the items.
  for (mail::CsvRow& row : rows) {
    const std::uint32_t line = row.line;
    contents.items.push_back({line, [shared, row = std::move(row)] { return MakeCardOfRow(*shared, row); }});
  }
  return contents;
}

Result<FileContents> ReadRows(Table table, mail::CsvReader reader, std::uint32_t lines_before) {
  constexpr std::size_t kCellsMax = 5'000'000;  // An empty cell takes a byte in the file, and 32 in memory.
  std::vector<mail::CsvRow> rows;
  for (std::size_t cells = 0;;) {
    ASSIGN_OR_RETURN(std::optional<mail::CsvRow> row, reader.Next());
    if (!row) return ContentsOf(std::move(table), std::move(rows));
    cells += row->cells.size();
    if (rows.size() == kFileItemsMax || cells > kCellsMax)
      return Error(Errc::kLimit, "it has too many rows; export it in parts");
    row->line += lines_before;
    rows.push_back(*std::move(row));
  }
}

}  // namespace

Result<FileContents> ReadContactsCsv(std::string_view text) {
  constexpr std::uint32_t kTitleLinesMax = 10;
  std::string decoded = mail::TextOfFile(std::string(text));
  // Excel for Mac has ended rows with CR, and lines within a cell with LF.
  std::ranges::replace(decoded, '\r', '\n');
  std::string_view rest = decoded;
  for (std::uint32_t skipped = 0; skipped <= kTitleLinesMax; ++skipped, base::TakeUntil(&rest, '\n')) {
    mail::CsvReader reader(rest, mail::CsvReader::Comments::kNone);
    std::optional<Table> table = ReadHeadings(reader.Next().value_or(std::nullopt).value_or(mail::CsvRow()));
    if (table) return ReadRows(*std::move(table), reader, skipped);
  }
  return Error(Errc::kInvalid,
               "it does not begin with BEGIN:VCALENDAR or BEGIN:VCARD, nor with the headings of Outlook's contacts in "
               "English, German or French, or of Google's or Thunderbird's in English, such as \"Last Name\"");
}

}  // namespace vobject
