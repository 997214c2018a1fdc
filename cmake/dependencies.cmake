# Only packages that Debian 12 and 13 both have; scripts/install/install-dependencies.sh installs them. A dependency stands here when the first code needs it.
find_package(Threads REQUIRED)
find_package(PkgConfig REQUIRED)
if(POLICY CMP0167)
  cmake_policy(SET CMP0167 NEW)  # Use Boost's own package file, without a warning from newer versions of CMake.
endif()
find_package(Boost 1.81 REQUIRED COMPONENTS json url)
find_package(fmt REQUIRED)
find_package(spdlog REQUIRED)
find_package(GTest REQUIRED)
find_package(OpenSSL REQUIRED)
pkg_check_modules(URING REQUIRED IMPORTED_TARGET liburing)
pkg_check_modules(ROCKSDB REQUIRED IMPORTED_TARGET rocksdb)
pkg_check_modules(SQLITE REQUIRED IMPORTED_TARGET sqlite3)
pkg_check_modules(GMIME REQUIRED IMPORTED_TARGET gmime-3.0)
pkg_check_modules(CRYPT REQUIRED IMPORTED_TARGET libcrypt)
pkg_check_modules(ARGON2 REQUIRED IMPORTED_TARGET libargon2)
pkg_check_modules(LDAP REQUIRED IMPORTED_TARGET ldap)
pkg_check_modules(PQ REQUIRED IMPORTED_TARGET libpq)
pkg_check_modules(MARIADB REQUIRED IMPORTED_TARGET libmariadb)
pkg_check_modules(CJOSE REQUIRED IMPORTED_TARGET cjose)
pkg_check_modules(YAML REQUIRED IMPORTED_TARGET yaml-0.1)
pkg_check_modules(ICU REQUIRED IMPORTED_TARGET icu-uc icu-i18n)
pkg_check_modules(IDN2 REQUIRED IMPORTED_TARGET libidn2)
pkg_check_modules(PSL REQUIRED IMPORTED_TARGET libpsl)
pkg_check_modules(XML2 REQUIRED IMPORTED_TARGET libxml-2.0)
pkg_check_modules(GUMBO REQUIRED IMPORTED_TARGET gumbo)
pkg_check_modules(TCMALLOC REQUIRED IMPORTED_TARGET libtcmalloc_minimal)
find_package(ZLIB REQUIRED)
find_package(BZip2 REQUIRED)
pkg_check_modules(LZMA REQUIRED IMPORTED_TARGET liblzma)
pkg_check_modules(LZ4 REQUIRED IMPORTED_TARGET liblz4)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(NGHTTP2 REQUIRED IMPORTED_TARGET libnghttp2)
pkg_check_modules(SECCOMP REQUIRED IMPORTED_TARGET libseccomp)
pkg_check_modules(ARCHIVE REQUIRED IMPORTED_TARGET libarchive)
pkg_check_modules(IMAGES REQUIRED IMPORTED_TARGET libpng libturbojpeg libwebp stb)

# A library of these three is not linked, but loaded on first use by the name NAME_SONAME (docs/decisions/0156-fast-start.md).
foreach(name LDAP PQ MARIADB)
  list(GET ${name}_LINK_LIBRARIES 0 library)
  file(REAL_PATH ${library} library)
  string(REGEX REPLACE "^.*/([^/]+\\.so\\.[0-9]+)[^/]*$" "\\1" ${name}_SONAME ${library})
  set_property(TARGET PkgConfig::${name} PROPERTY INTERFACE_LINK_LIBRARIES "")
endforeach()

# RocksDB is linked statically, which saves the dynamic loader thousands of symbol lookups at each start. A sanitizer build takes the
# shared library, because the archive would mix instrumented and plain copies of inline functions.
if(NOT POSTHORN_SANITIZE)
  find_library(ROCKSDB_ARCHIVE librocksdb.a)
endif()
if(ROCKSDB_ARCHIVE)
  find_library(SNAPPY_LIBRARY snappy REQUIRED)
  set_property(TARGET PkgConfig::ROCKSDB PROPERTY INTERFACE_LINK_LIBRARIES ${ROCKSDB_ARCHIVE} ${SNAPPY_LIBRARY}
    ${ZLIB_LIBRARIES} ${BZIP2_LIBRARIES} ${LZ4_LINK_LIBRARIES} ${ZSTD_LINK_LIBRARIES} -Wl,--push-state,--as-needed,-lgflags,--pop-state)
endif()

# The imported target NAME::NAME, for a shared library that pkg-config cannot be asked about.
function(posthorn_find_library name header)
  find_path(${name}_INCLUDE_DIR ${header} REQUIRED)
  find_library(${name}_LIBRARY ${name} REQUIRED)
  add_library(${name}::${name} UNKNOWN IMPORTED)
  set_target_properties(${name}::${name} PROPERTIES
    IMPORTED_LOCATION ${${name}_LIBRARY} INTERFACE_INCLUDE_DIRECTORIES ${${name}_INCLUDE_DIR})
endfunction()
# Its pkg-config file asks for the development packages of what only a static libunbound is linked with.
posthorn_find_library(unbound unbound.h)
# In Debian 13 it requires Abseil, whose dependency graph takes pkgconf 1.8 minutes to walk.
posthorn_find_library(re2 re2/re2.h)
# Its pkg-config file puts headers named Result.h and Error.h on the include path.
posthorn_find_library(ZXing ZXing/ReadBarcode.h)
# It has no pkg-config file.
posthorn_find_library(cctz cctz/time_zone.h)
# Only a test uses it, and needs none of the libraries that its pkg-config file adds.
posthorn_find_library(ical libical/ical.h)

find_package(tomlplusplus REQUIRED)
find_package(CLI11 REQUIRED)

# Asio's sources are compiled once, in src/async/asio_sources.cc.
add_library(posthorn_asio INTERFACE)
target_compile_definitions(posthorn_asio INTERFACE BOOST_ASIO_SEPARATE_COMPILATION BOOST_ASIO_NO_DEPRECATED)
target_link_libraries(posthorn_asio INTERFACE Boost::boost Threads::Threads)
