#include "node/config/config_editor.h"

#include <gtest/gtest.h>

namespace node {
namespace {

struct EditCase {
  const char* label;
  std::string before;
  std::string after;
};

TEST(ConfigEditor, SetsOneKeyAndKeepsAllElseAsItWasSaved) {
  using std::string_literals::operator""s;
  const EditCase cases[] = {
      {"a value", "[a]\nb   =  'ü' # Für 'x'.\nc = 2\n", "[a]\nb   =  1 # Für 'x'.\nc = 2\n"},
      {"no last line end", "[a]\nb = \"x\"", "[a]\nb = 1"},
      {"a quoted key", "\"a\" . 'b' = true\n", "\"a\" . 'b' = 1\n"},
      {"a string of several lines", "a.b = \"\"\"\nx\n\"\"\" # Mine.\n", "a.b = 1 # Mine.\n"},
      {"a byte order mark", "\ufeffa.b = 0\r\n", "\ufeffa.b = 1\r\n"},
      {"a key that is commented out", "[a]\n# b = 0\n", "[a]\n# New.\nb = 1\n# b = 0\n"},
      {"below the table's last key", "[a]\r\nz = 0\r\nc = [\r\n  1,\r\n] # Mine.\r\n\r\n# Of d.\r\n[d]\r\n",
       "[a]\r\nz = 0\r\nc = [\r\n  1,\r\n] # Mine.\r\n# New.\r\nb = 1\r\n\r\n# Of d.\r\n[d]\r\n"},
      {"a header in the last line", "  [ a ]", "  [ a ]\n# New.\nb = 1\n"},
      {"a table of dotted keys", "a.c = 0\nd = 0\n[e]\n", "a.c = 0\n# New.\na.b = 1\nd = 0\n[e]\n"},
      {"an inline table", "a = { c = 'ü' } # Mine.\n", "a = { c = 'ü', b = 1 } # Mine.\n"},
      {"an empty inline table", "a = {}", "a = {b = 1}"},
      {"a new table", "x = 0\n[[c]]\nd = 0 # Mine.", "x = 0\n[[c]]\nd = 0 # Mine.\n\n[a]\n# New.\nb = 1\n"},
      {"a new table among dotted keys", "c.d = 0\n[e]\n", "c.d = 0\n# New.\na.b = 1\n[e]\n"},
      {"an empty file", "", "[a]\n# New.\nb = 1\n"},
      {"curly quotes", "a.c = \u201cx\u201d # Mine.\na.b = 0\n", "a.c = \"x\" # Mine.\na.b = 1\n"},
      {"a comment in Latin-1", "# F\xfcr uns.\na.b = 0\n", "# Für uns.\na.b = 1\n"},
      {"UTF-16", "\xff\xfe#\0x\0\n\0a\0.\0b\0=\0'\0'\0"s, "#x\na.b=1"},
  };
  for (const EditCase& one : cases) {
    ConfigEditor editor = ConfigEditor::Open(one.before).value();
    EXPECT_TRUE(editor.Set("a.b", "1", "New.")) << one.label;
    EXPECT_EQ(editor.text(), one.after) << one.label;
    EXPECT_EQ(editor.changes(), std::vector<std::string>{"a.b = 1"}) << one.label;
  }
}

TEST(ConfigEditor, PutsAKeyOfTheTopLevelBeforeTheTables) {
  const EditCase cases[] = {
      {"below the others", "# Mine.\nb = 0\n\n[c]\nd = 0\n[[e]]\n", "# Mine.\nb = 0\na = 1\n\n[c]\nd = 0\n[[e]]\n"},
      {"as the first", "\ufeff[c]\nd = 0\n", "\ufeffa = 1\n[c]\nd = 0\n"},
  };
  for (const EditCase& one : cases) {
    ConfigEditor editor = ConfigEditor::Open(one.before).value();
    EXPECT_TRUE(editor.Set("a", "1")) << one.label;
    EXPECT_EQ(editor.text(), one.after) << one.label;
  }
}

TEST(ConfigEditor, KeepsTheCommentsInsideAList) {
  const EditCase cases[] = {
      {"one line", "a = ['x', 'old'] # Mine.\n", "a = [\"x\", \"y\"] # Mine.\n"},
      {"an item a line", "a = [\r\n  'old',\r\n  # Above, ]\r\n  'x' # Für x.\r\n]\r\n",
       "a = [\r\n  # Above, ]\r\n  'x', # Für x.\r\n  \"y\",\r\n]\r\n"},
      {"a comment of a removed item", "a = [\n  'x',\n  'old', # Why.\n]", "a = [\n  'x',\n  # Why.\n  \"y\",\n]"},
      {"brackets beside the items", "a = ['old', # One.\n  'x']\n", "a = [# One.\n  'x',\n  \"y\",\n]\n"},
      {"commas in front", "a = [\n  'old' # One.\n  , 'x'\n]\n", "a = [\n  # One.\n   'x',\n  \"y\",\n]\n"},
      {"another order", "a = [\n  'y',\n  'x', # Mine.\n]\n", "a = [\n  'x', # Mine.\n  \"y\",\n]\n"},
      {"no items", "a = [\n  # None.\n]\n", "a = [\n  # None.\n  \"x\",\n  \"y\",\n]\n"},
  };
  for (const EditCase& one : cases) {
    ConfigEditor editor = ConfigEditor::Open(one.before).value();
    EXPECT_TRUE(editor.SetList("a", {"x", "y"})) << one.label;
    EXPECT_EQ(editor.text(), one.after) << one.label;
  }
}

TEST(ConfigEditor, EditsTablesThatRepeat) {
  ConfigEditor editor = ConfigEditor::Open("[[a]]\nb = 0\n[c]\n").value();
  ASSERT_TRUE(editor.AppendTable("a"));
  ASSERT_TRUE(editor.Set("a[1].b", "1"));
  ASSERT_TRUE(editor.Set("a[0].d", "2"));
  EXPECT_EQ(editor.text(), "[[a]]\nb = 0\nd = 2\n[c]\n\n[[a]]\nb = 1\n");
}

TEST(ConfigEditor, RefusesWhatWouldNotBeToml) {
  EXPECT_FALSE(ConfigEditor::Open("[a"));
  ConfigEditor editor = ConfigEditor::Open("a = [{b = 0}]\nc = 0\n").value();
  EXPECT_FALSE(editor.AppendTable("a"));
  EXPECT_FALSE(editor.Set("c.d", "1"));
  EXPECT_EQ(editor.text(), "a = [{b = 0}]\nc = 0\n");
}

TEST(WithoutRemovedKeys, TurnsOnlyTheLineOfSuchAKeyIntoAComment) {
  EXPECT_EQ(WithoutRemovedKeys("# Für alle.\n[http]\nqueue_clients = \"all\"  # Ours.\nlisten = []\n"),
            "# Für alle.\n[http]\n# queue_clients = \"all\"  # Ours.\nlisten = []\n");
  EXPECT_EQ(WithoutRemovedKeys("http.queue_clients = 'all'\r\ndev = true\r\n"),
            "# http.queue_clients = 'all'\r\ndev = true\r\n");
  for (const char* const kept : {"http = {listen = [], queue_clients = \"all\"}\n", "[http]\nlisten = []\n",
                                 "[http]\nqueue_clients = \"\"\"\nall\"\"\"\n", "no TOML"}) {
    EXPECT_EQ(WithoutRemovedKeys(kept), kept);
  }
}

}  // namespace
}  // namespace node
