#include "directory/client_library.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <libpq-fe.h>

namespace directory {
namespace {

IMPORT_FUNCTION(PQresStatus);

TEST(ClientLibrary, EachIsFoundByItsSoname) {
  for (const char* const soname : {kLdapSoname, kPostgresqlSoname, kMariadbSoname}) {
    EXPECT_THAT(soname, testing::MatchesRegex("lib[^/]*\\.so\\.[0-9]+"));
    const base::Result<> loaded = LoadClientLibrary(soname);
    EXPECT_TRUE(loaded) << loaded.error().message();
  }
}

TEST(ClientLibrary, AnImportedFunctionIsThatOfTheLibrary) {
  ASSERT_TRUE(LoadClientLibrary(kPostgresqlSoname));
  EXPECT_STREQ(PQresStatus(PGRES_TUPLES_OK), "PGRES_TUPLES_OK");
}

TEST(ClientLibrary, AMissingOneIsAnOutageThatNamesIt) {
  const base::Result<> loaded = LoadClientLibrary("libposthorn-missing.so.1");
  ASSERT_FALSE(loaded);
  EXPECT_EQ(loaded.error().code(), base::Errc::kIo);
  EXPECT_THAT(loaded.error().message(), testing::HasSubstr("libposthorn-missing.so.1 cannot be loaded"));
}

}  // namespace
}  // namespace directory
