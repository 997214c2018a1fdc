# The program of `make bench-mffs`, which builds it. `all` leaves it out.
file(GLOB sources CONFIGURE_DEPENDS *.cc)
add_executable(mffs_load EXCLUDE_FROM_ALL ${sources})
target_link_libraries(mffs_load PRIVATE posthorn_mffs PkgConfig::ROCKSDB PkgConfig::SQLITE CLI11::CLI11)
