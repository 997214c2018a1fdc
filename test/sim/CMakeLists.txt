# Clusters in one thread: simulated clock, disks and network, real engine and driver.
file(GLOB sim_test_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
add_executable(sim_test ${sim_test_sources})
posthorn_compile_in_pieces(sim_test ${sim_test_sources})
# Beside the modules' tests, where tools/test/mutants.py looks for it.
set_target_properties(sim_test PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/src)
target_include_directories(sim_test PRIVATE ${CMAKE_SOURCE_DIR}/test)
target_link_libraries(sim_test PRIVATE posthorn_cluster_map_testing posthorn_replog_testing posthorn_raft posthorn_cluster_map posthorn_replog GTest::gtest GTest::gtest_main)
posthorn_precompile(sim_test hot)
posthorn_uses_raft_engine(sim_test)
posthorn_test(sim_test $<TARGET_FILE:sim_test>)
set_tests_properties(sim_test PROPERTIES LABELS sim TIMEOUT ${POSTHORN_TEST_BINARY_SECONDS})
add_subdirectory(copies)
add_subdirectory(fronts)
