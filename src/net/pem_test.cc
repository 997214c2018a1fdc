#include "net/pem.h"

#include <gtest/gtest.h>

namespace net {
namespace {

TEST(AddExtension, MarksAsCriticalOnlyOnRequest) {
  const struct {
    int nid;
    const char* value;
    int critical;
  } rows[] = {
      {NID_basic_constraints, "critical,CA:FALSE", 1},
      {NID_subject_alt_name, "DNS:example.test", 0},
  };
  for (const auto& row : rows) {
    const Owned<X509> certificate(X509_new());
    AddExtension(certificate.get(), row.nid, row.value);
    ASSERT_EQ(X509_get_ext_by_NID(certificate.get(), row.nid, -1), 0) << row.value;
    EXPECT_EQ(X509_EXTENSION_get_critical(X509_get_ext(certificate.get(), 0)), row.critical) << row.value;
  }
}

}  // namespace
}  // namespace net
