# Posthorn. Folder = namespace = target: src/mffs is the library posthorn_mffs and the test binary mffs_test.
cmake_minimum_required(VERSION 3.25)
project(posthorn VERSION 0.2.0 LANGUAGES C CXX)

include(cmake/toolchain_check.cmake)
include(cmake/options.cmake)
include(cmake/profile.cmake)
include(cmake/dependencies.cmake)
include(cmake/unity_groups.cmake)
include(cmake/precompiled_headers.cmake)
include(cmake/test_lanes.cmake)
include(cmake/fuzz_targets.cmake)
include(cmake/module.cmake)

enable_testing()
add_subdirectory(src)
include(cmake/libmffs.cmake)
add_subdirectory(test)
include(cmake/raft_engine.cmake)
# `make test` does not need these. They are the target bench/all.
add_subdirectory(bench EXCLUDE_FROM_ALL)
