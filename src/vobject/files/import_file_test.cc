#include "vobject/files/import_file.h"

#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "vobject/files/export.h"

namespace vobject {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::SizeIs;

// The bytes of each item, or its error. If the whole file is refused, that is the only item.
std::vector<std::string> Imported(std::string bytes, const CalendarHints& hints = {}) {
  const auto file = ImportFile::Open(std::move(bytes), hints);
  if (!file) return {file.error().message()};
  std::vector<std::string> items;
  for (std::size_t i = 0; i < file->size(); ++i) {
    const auto object = file->Read(i);
    items.push_back(object ? object->bytes : object.error().message());
  }
  return items;
}

// Matches an object that has these whole lines, once it is unfolded.
template <class... Lines>
auto HasLines(const Lines&... lines) {
  const auto unfold = [](std::string_view text) {
    std::vector<std::string> all;
    while (!text.empty()) all.push_back(TakeContentLine(&text));
    return all;
  };
  return testing::ResultOf(unfold, AllOf(testing::_, testing::Contains(std::string(lines))...));
}

std::string CalendarWith(std::string_view content) {
  return fmt::format("BEGIN:VCALENDAR\nVERSION:2.0\n{}END:VCALENDAR\n", content);
}
std::string EventWith(std::string_view content) {
  return fmt::format("BEGIN:VEVENT\n{}END:VEVENT\n", content);
}
std::string ZoneWith(std::string_view name, std::string_view offset) {
  return fmt::format(
      "BEGIN:VTIMEZONE\nTZID:{0}\nBEGIN:STANDARD\nDTSTART:16010101T000000\nTZOFFSETFROM:{1}\nTZOFFSETTO:{1}\n"
      "END:STANDARD\nEND:VTIMEZONE\n",
      name, offset);
}

std::string TakeoutSample() {
  return CalendarWith(
      "METHOD:PUBLISH\nX-WR-CALNAME:Team\\, Berlin\nX-WR-TIMEZONE:Europe/Berlin\n" + ZoneWith("Unused", "+0300") +
      EventWith("UID:a\nRECURRENCE-ID:20270111T080000Z\nDTSTART:20270111T090000Z\n") +
      EventWith("UID:b\nDTSTART:20270105T080000Z\nDESCRIPTION:\nBEGIN:VALARM\nUID:alarm\nEND:VALARM\n") +
      EventWith("UID:a\nDTSTART:20270104T080000Z\nRRULE:FREQ=WEEKLY\nEXDATE:20270118T080000Z,20270705T070000Z\n") +
      EventWith("DTSTART:20270106T120000\nSUMMARY:No UID\n"));
}

constexpr std::string_view kPhoneSample =
    "BEGIN:VCARD\r\nVERSION:2.1\r\nN;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:M=C3=BC= \r\nller;J=C3=B6rg;;;\r\n"
    "TEL;CELL;PREF:+49 170 1\r\nNOTE;QUOTED-PRINTABLE;CHARSET=windows-1251:=C4=E0, a;b=0D=0A=\r\n C:\\x\r\n"
    "ORG:B\xe4r, Inc.;Sales\r\nPHOTO;JPEG;ENCODING=BASE64:AAAA\r\n  BBBB\r\nCCCC\r\n\r\nEND:VCARD\r\n";

constexpr std::string_view kOutlookSample =
    "First Name,Last Name,Company,E-mail Address,Home Street,Home Street 2,Home City,Birthday,Anniversary,Gender,Spouse,"
    "Notes,Categories\r\nAnn,Lee,\"Lee, Inc.\",ann@example.org,1 Main St,Flat 2,Leeds,2/3/1970,0/0/00,Unspecified,Sam,"
    "\"One\r\nTwo\",Work;VIP\r\n#1,Taxi,,/o=Exchange/cn=taxi,,,,12/24/1980\r\n";

constexpr std::string_view kGoogleSample =
    "First Name,Last Name,Organization Name,Birthday,Labels,E-mail 1 - Label,E-mail 1 - Value,Phone 1 - Label,"
    "Phone 1 - Value,Phone 2 - Label,Phone 2 - Value,Address 1 - Label,Address 1 - Formatted,Address 1 - Street,"
    "Address 1 - City,Address 2 - Formatted,Relation 1 - Value\r\n"
    "Ida,Berg,Mill,--03-07,* myContacts ::: Club,* Work,ida@far.test ::: berg@far.test,Mobile,+1 555 0100,Boat,"
    "+1 555 0101,Home,\"1 Main St\nLeeds\",1 Main St,Leeds,By the lake,Sam\r\n";

TEST(CalendarFile, GivesOneObjectForEachUidWithOnlyItsZones) {
  EXPECT_EQ(ImportFile::Open(TakeoutSample())->contents().name, "Team, Berlin");
  const std::vector<std::string> items = Imported(TakeoutSample());
  ASSERT_THAT(items, SizeIs(3));
  EXPECT_THAT(items[0],
              HasLines("UID:a", "TZID:Europe/Berlin", "RRULE:FREQ=WEEKLY", "DTSTART;TZID=Europe/Berlin:20270104T090000",
                       "RECURRENCE-ID;TZID=Europe/Berlin:20270111T090000",
                       "EXDATE;TZID=Europe/Berlin:20270118T090000,20270705T090000"));
  EXPECT_THAT(items[0], AllOf(Not(HasSubstr("METHOD")), Not(HasSubstr("Unused"))));
  EXPECT_THAT(items[1], AllOf(HasLines("UID:b", "UID:alarm", "DESCRIPTION:", "DTSTART:20270105T080000Z"),
                              Not(HasSubstr("VTIMEZONE"))));
  EXPECT_THAT(items[2], AllOf(HasSubstr("UID:import-"), HasLines("DTSTART;TZID=Europe/Berlin:20270106T120000")));
}

TEST(CalendarFile, DerivesTheSameUidFromALaterExport) {
  const auto uid_of = [](std::string_view more) {
    return ImportFile::Open(CalendarWith(EventWith(fmt::format("DTSTART:20270104\n{}\n", more))))->Read(0)->summary.uid;
  };
  EXPECT_EQ(uid_of("DTSTAMP:20270101T000000Z"), uid_of("DTSTAMP:20270102T000000Z"));
  EXPECT_NE(uid_of("SUMMARY:a"), uid_of("SUMMARY:b"));
}

TEST(CalendarFile, GivesEachOfSeveralCalendarsItsOwnZones) {
  const auto calendar = [](std::string_view uid, std::string_view offset) {
    return "\xef\xbb\xbf" +
           CalendarWith(ZoneWith("Customized Time Zone", offset) +
                        EventWith(fmt::format("UID:{}\nDTSTART;TZID=\"Customized Time Zone\":20270104T090000\n", uid)));
  };
  EXPECT_THAT(Imported(calendar("a", "+0100") + calendar("b", "+0500")),
              ElementsAre(HasLines("TZOFFSETTO:+0100"), HasLines("TZOFFSETTO:+0500")));
}

TEST(CalendarFile, MendsOrNamesTheFaultOfOneItem) {
  const std::pair<std::string, std::string_view> cases[] = {
      {EventWith("UID:x\nDTSTART:20270104\n"), "DTSTART;VALUE=DATE:20270104"},
      {EventWith("UID:x\nDTSTART;TZID=W. Europe Standard Time:20270104T090000\n"), "TZID:W. Europe Standard Time"},
      {EventWith("UID:x\nDTSTART:20270104\nSUMMARY:Caf\xe9 \x80\n"), "SUMMARY:Café €"},
      {EventWith("UID:x\nDTSTART:20270104\nSUMMARY:\xc3\n \xa9\n"), "SUMMARY:é"},
      {EventWith("UID:x\nX-APPLE-STRUCTURED-LOCATION;X-ADDRESS=\"a\nb c\":geo:1,2\nDTSTART:20270104\n"),
       "X-ADDRESS=a^nb c:geo:1,2"},
      {EventWith("UID:x\nDTSTART;TZID=Mars:20270104T090000\n"), "line 3: its time zone \"Mars\" is unknown"},
      {EventWith("UID:x\nDTSTART:20270104\nRRULE FREQ=DAILY\n"), "line 3: line 6 is not of the form NAME:value"},
      {"BEGIN:VEVENT\nUID:x\nDTSTART:20270104\n", "line 3: its BEGIN or END is missing"},
      {"UID:x\nDTSTART:20270104\nEND:VEVENT\n", "line 5: its BEGIN or END is missing"},
      {"BEGIN:VJOURNAL\nUID:x\nEND:VJOURNAL\n", "line 3: it is neither an event nor a task"},
      {EventWith("UID:x\nDTSTART:20270104\nSUMMARY:" + std::string(kObjectBytesMax, 'x') + "\n"), "larger than 1 MiB"}};
  for (const auto& [item, expected] : cases) {
    EXPECT_THAT(Imported(CalendarWith(item + EventWith("UID:next\nDTSTART:20270105\n"))),
                ElementsAre(HasSubstr(std::string(expected)), HasLines("UID:next")));
  }
}

TEST(CalendarFile, TakesTheHighestSequenceAndNamesAnotherEventWithTheSameUid) {
  const auto version = [](int sequence, std::string_view summary) {
    return EventWith(fmt::format("UID:x\nDTSTART:20270104\nSEQUENCE:{}\nSUMMARY:{}\n", sequence, summary));
  };
  EXPECT_THAT(Imported(CalendarWith(version(1, "b") + version(2, "c") + version(0, "a") + version(2, "c"))),
              ElementsAre(HasLines("SUMMARY:c")));
  EXPECT_THAT(Imported(CalendarWith(version(0, "a") + version(0, "b"))),
              ElementsAre(HasSubstr("line 9: it has the UID of the item in line 3"), HasLines("SUMMARY:a")));
}

TEST(CalendarFile, TakesTheLaterStampOfEqualSequences) {
  const auto version = [](int sequence, int month) {
    return EventWith(fmt::format("UID:x\nDTSTAMP:2026{1}12T100000Z\nDTSTART:20270104\nSEQUENCE:{0}\nSUMMARY:{1}\n",
                                 sequence, month));
  };
  EXPECT_THAT(Imported(CalendarWith(version(1, 10) + version(1, 11) + version(1, 10) + version(0, 12))),
              ElementsAre(HasLines("SUMMARY:11")));
}

TEST(CalendarFile, WarnsIfItEndsEarly) {
  const std::string whole = TakeoutSample();
  EXPECT_THAT(ImportFile::Open(whole)->contents().warnings, SizeIs(0));
  EXPECT_THAT(ImportFile::Open(whole.substr(0, whole.rfind("BEGIN:VEVENT")))->contents().warnings,
              ElementsAre(HasSubstr("cut off")));
}

TEST(CalendarFile, MendsWhatReadpstWrites) {
  const auto written = [](std::string_view stamp) {
    return CalendarWith(
        "PRODID:LibPST v0.6.76\n" +
        EventWith(fmt::format(
            "UID:0x4\nDTSTAMP:{}\nDTSTART;VALUE=DATE-TIME:20270103T230000Z\n"
            "DTEND;VALUE=DATE-TIME:20270104T230000Z\nRRULE:FREQ=WEEKLY;COUNT=4;BYDAY=MO;WE\nCATEGORIES:NONE\n",
            stamp)));
  };
  const std::vector<std::string> items = Imported(written("20270101T000000Z"), {.zone = "Europe/Berlin"});
  EXPECT_THAT(items, ElementsAre(AllOf(HasLines("DTSTART;VALUE=DATE:20270104", "RRULE:FREQ=WEEKLY;COUNT=4;BYDAY=MO,WE"),
                                       HasSubstr("UID:import-"), Not(HasSubstr("NONE")))));
  EXPECT_EQ(items, Imported(written("20270102T000000Z"), {.zone = "Europe/Berlin"}));
}

std::string ReadpstEventWith(std::string_view line) {
  return CalendarWith("PRODID:LibPST v0.6.76\n" + EventWith(fmt::format("DTSTART:20270129T080000Z\n{}\n", line)));
}

TEST(CalendarFile, MendsTheMonthlyRulesOfReadpst) {
  EXPECT_THAT(Imported(ReadpstEventWith("RRULE:FREQ=MONTHLY;BYSETPOS=5;BYDAY=FR")),
              ElementsAre(HasLines("RRULE:FREQ=MONTHLY;BYSETPOS=-1;BYDAY=FR")));
  EXPECT_THAT(Imported(ReadpstEventWith("RRULE:FREQ=MONTHLY;BYSETPOS=2")),
              ElementsAre(HasLines("RRULE:FREQ=MONTHLY;BYSETPOS=2;BYDAY=SA")));
}

TEST(CalendarFile, MakesTheEventsOfReadpstPrivateUnlessItIsToldOtherwise) {
  const Summary closed = ImportFile::Open(ReadpstEventWith("SUMMARY:Doctor"))->Read(0)->summary;
  const Summary open =
      ImportFile::Open(ReadpstEventWith("SUMMARY:Doctor"), {.has_no_private_events = true})->Read(0)->summary;
  EXPECT_TRUE(closed.is_private);
  EXPECT_FALSE(open.is_private);
  EXPECT_EQ(closed.uid, open.uid);
}

TEST(CardFile, ConvertsVersion21) {
  EXPECT_THAT(Imported(std::string(kPhoneSample)),
              ElementsAre(HasLines("VERSION:3.0", "N:Müller;Jörg;;;", "FN:Jörg Müller", "TEL;TYPE=CELL,PREF:+49 170 1",
                                   "NOTE:Да\\, a\\;b\\n C:\\\\x", "ORG:Bär\\, Inc.;Sales",
                                   "PHOTO;ENCODING=b;TYPE=JPEG:AAAABBBBCCCC")));
}

TEST(CardFile, KeepsVersion4AndApplesGroupsAndMendsReadpst) {
  constexpr std::string_view kModern =
      "BEGIN:VCARD\r\nVERSION:4.0\r\nFN:Ann\r\nUID:urn:uuid:1\r\nTEL;VALUE=uri:tel:+1\r\nEND:VCARD\r\n";
  EXPECT_THAT(
      Imported(
          std::string(kModern) +
          "BEGIN:VCARD\nVERSION:3.0\nFN:Bo\nitem1.URL:http://a.test\nitem1.X-ABLabel:Blog\nX-ABUID:B0\\:ABPerson\nEND:VCARD\n"
          "BEGIN:VCARD\nVERSION:3.0\nN:Club\nUID:g\nX-ADDRESSBOOKSERVER-KIND:group\nX-ADDRESSBOOKSERVER-MEMBER:urn:uuid:B0\nEND:VCARD\n"
          "BEGIN:VCARD\nFN:Cy\nAGENT:BEGIN:VCARD\nFN:Di\nTEL:2\nVERSION: 3.0\nEND:VCARD\n"),
      ElementsAre(kModern, HasLines("UID:B0", "item1.URL:http://a.test", "item1.X-ABLABEL:Blog"),
                  HasLines("FN:Club", "X-ADDRESSBOOKSERVER-MEMBER:urn:uuid:B0"),
                  HasLines("VERSION:3.0", "FN:Cy", "X-ASSISTANT:Di", "TEL;TYPE=X-ASSISTANT:2")));
}

TEST(CardFile, KeepsANameWithARawLineBreak) {
  EXPECT_THAT(Imported("BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Ola Nord\n\nLund\r\nTEL:1\r\nEND:VCARD\r\n"),
              ElementsAre(HasLines("FN:Ola Nord\\n\\nLund", "TEL:1")));
}

TEST(ContactsCsv, ReadsGooglesLabelsAndSeveralValuesInACell) {
  const std::vector<std::string> cards = Imported(std::string(kGoogleSample));
  ASSERT_THAT(cards, SizeIs(1));
  EXPECT_THAT(cards[0], HasLines("FN:Ida Berg", "ORG:Mill", "BDAY:--03-07", "CATEGORIES:Club",
                                 "EMAIL;TYPE=WORK,PREF:ida@far.test", "EMAIL;TYPE=WORK,PREF:berg@far.test",
                                 "TEL;TYPE=CELL:+1 555 0100", "ADR;TYPE=HOME:;;1 Main St;Leeds;;;",
                                 "ADR:;;By the lake;;;;", "NOTE:Relation 1 - Value: Sam"));
  EXPECT_THAT(cards[0], AllOf(HasSubstr(".X-ABLABEL:Boat\r\n"), HasSubstr(".TEL:+1 555 0101\r\n")));
}

TEST(ContactsCsv, ReadsThunderbirdsColumns) {
  EXPECT_THAT(Imported("First Name,Display Name,Primary Email,Mobile Number,Home Address,Home ZipCode,Birth Year,"
                       "Birth Month,Birth Day\nIda,Dr Berg,ida@far.test,1,1 Main St,LS1,1970,3,7\nOla,,,,,,,12,24\n"
                       "Per,,,,,,1980,,\n"),
              ElementsAre(HasLines("FN:Dr Berg", "EMAIL;TYPE=INTERNET,PREF:ida@far.test", "TEL;TYPE=CELL:1",
                                   "ADR;TYPE=HOME:;;1 Main St;;;LS1;", "BDAY:1970-03-07"),
                          HasLines("BDAY:--12-24"), HasLines("NOTE:Birthday: 1980")));
  EXPECT_THAT(Imported("First Name,Home Address,Home Street\nIda,Main St Leeds,Main St\n"),
              ElementsAre(HasLines("ADR;TYPE=HOME:;;Main St;;;;", "NOTE:Home Address: Main St Leeds")));
}

TEST(ContactsCsv, KeepsEveryCellThatOutlookHasNotFilledByItself) {
  EXPECT_THAT(
      Imported(std::string(kOutlookSample)),
      ElementsAre(HasLines("N:Lee;Ann;;;", "FN:Ann Lee", "ORG:Lee\\, Inc.", "EMAIL;TYPE=INTERNET,PREF:ann@example.org",
                           "ADR;TYPE=HOME:;;1 Main St\\nFlat 2;Leeds;;;", "BDAY:1970-02-03", "CATEGORIES:Work,VIP",
                           "NOTE:One\\nTwo\\nSpouse: Sam"),
                  HasLines("FN:#1 Taxi", "BDAY:1980-12-24", "NOTE:E-mail Address: /o=Exchange/cn=taxi")));
}

TEST(ContactsCsv, ReadsOtherLanguagesSeparatorsAndEncodings) {
  EXPECT_THAT(Imported("Kontakte\r\n\r\nVorname;Nachname;Stra\xdf"
                       "e privat;Geburtstag\r\nJ\xf6rg;M\xfcller;Weg 1;2.3.1970\r\n"),
              ElementsAre(HasLines("FN:Jörg Müller", "ADR;TYPE=HOME:;;Weg 1;;;;", "BDAY:1970-03-02")));
  EXPECT_THAT(Imported("Titre\tPrénom\tNom\tSociété \tTitre\nDr\tZoé\tRoy\tSA\tChef\n"),
              ElementsAre(HasLines("N:Roy;Zoé;;Dr;", "ORG:SA", "TITLE:Chef")));
  EXPECT_THAT(Imported("Last Name,Notes\rLee,\"a\nb\"\rKim\r"),
              ElementsAre(HasLines("NOTE:a\\nb"), HasLines("FN:Kim")));
  std::string utf16 = "\xff\xfe";
  for (const char c : kOutlookSample) utf16 += {c, '\0'};
  EXPECT_EQ(Imported(utf16), Imported(std::string(kOutlookSample)));
}

TEST(ContactsCsv, GuessesNoAmbiguousDate) {
  const std::string text = "Last Name,Birthday\nLee,2/3/1970\n";
  EXPECT_THAT(Imported(text), ElementsAre(AllOf(HasLines("NOTE:Birthday: 2/3/1970"), Not(HasSubstr("BDAY")))));
  EXPECT_THAT(ImportFile::Open(text)->contents().warnings, ElementsAre(HasSubstr("line 2: the date 2/3/1970")));
  EXPECT_THAT(Imported(text + "Kim,24/12/1980\n")[0], HasLines("BDAY:1970-03-02"));
}

TEST(ImportFile, SaysWhyItCannotBeRead) {
  const std::pair<std::string, std::string_view> cases[] = {
      {"", "does not begin with BEGIN:VCALENDAR"},
      {"PK\3\4abc", "unpack it"},
      {"Subject,Start Date\nLunch,1/1/2027\n", "headings of Outlook's contacts"},
      {"Last Name,Notes\nLee,\"open\n", "line 2: a quote is not closed"},
      {"Last Name,Notes\nLee,a,b\n", "line 2: it has more cells"},
      {"BEGIN:VCALENDAR\nVERSION:1.0\nEND:VCALENDAR\n", "vCalendar 1.0"},
      {CalendarWith("METHOD:REPLY\n" + EventWith("UID:x\nDTSTART:20270104\n")), "answers or cancels"}};
  for (const auto& [file, expected] : cases) EXPECT_THAT(Imported(file), ElementsAre(HasSubstr(std::string(expected))));
}

std::string Exported(const std::vector<std::string>& objects, FileWriter writer) {
  std::string text = writer.Begin("Work", "#FF0000");
  for (const std::string& object : objects) text += writer.Add(*Parse(object));
  return text + writer.End();
}

TEST(FileWriter, WritesAFileThatImportsAsTheSameObjects) {
  const std::vector<std::string> events = Imported(TakeoutSample());
  const std::string calendar = Exported(events, FileWriter::ForCalendar());
  EXPECT_EQ(Imported(calendar), events);
  EXPECT_EQ(calendar.find("BEGIN:VTIMEZONE"), calendar.rfind("BEGIN:VTIMEZONE"));
  EXPECT_EQ(ImportFile::Open(calendar)->contents().color, "#FF0000");
  const std::vector<std::string> cards = Imported(std::string(kOutlookSample));
  EXPECT_EQ(Imported(Exported(cards, FileWriter::ForCards())), cards);
}

TEST(FileWriter, KeepsTwoZonesOfOneNameApart) {
  const auto object = [](std::string_view uid, std::string_view offset) {
    return CalendarWith(ZoneWith("Custom", offset) +
                        EventWith(fmt::format("UID:{}\nDTSTART;TZID=Custom:20270104T090000\n", uid)));
  };
  EXPECT_THAT(Imported(Exported({object("a", "+0100"), object("b", "+0500")}, FileWriter::ForCalendar())),
              ElementsAre(HasLines("TZOFFSETTO:+0100"), HasLines("TZOFFSETTO:+0500")));
}

// The commands rely on this when they send the objects of a large file in batches.
TEST(ImportFile, GivesObjectsThatImportAsThemselvesWhateverTheDamage) {
  const std::string samples[] = {TakeoutSample(), std::string(kPhoneSample), std::string(kOutlookSample),
                                 std::string(kGoogleSample)};
  std::size_t checked = 0;
  base::Seeds seeds(1500);
  for (std::uint64_t seed = 0; seeds.Next(seed);) {
    base::Random random(seed);
    std::string file = samples[seed % std::size(samples)];
    for (int damage = 0; damage < 3; ++damage) {
      const std::string piece = file.substr(random.Below(file.size()), random.Below(12));
      file.replace(random.Below(file.size()), random.Below(4), piece);
    }
    for (const std::string& item : Imported(file)) {
      if (!item.starts_with("BEGIN:")) continue;
      checked += 1;
      ASSERT_THAT(Imported(item), ElementsAre(item)) << "seed " << seed << "\n" << file;
    }
  }
  EXPECT_GT(checked, 0u);
}

}  // namespace
}  // namespace vobject
