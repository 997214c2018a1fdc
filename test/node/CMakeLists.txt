# The complete node, sockets included, on a simulated disk: promises that only the whole can keep.
file(GLOB whole_node_test_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
add_executable(whole_node_test ${whole_node_test_sources})
posthorn_compile_in_pieces(whole_node_test ${whole_node_test_sources})
target_include_directories(whole_node_test PRIVATE ${CMAKE_SOURCE_DIR}/test)
target_link_libraries(whole_node_test PRIVATE posthorn_app GTest::gtest GTest::gmock GTest::gtest_main)
posthorn_precompile(whole_node_test tests)
# The longest one measures no time, and runs beside others. Sanitizers leave it out by a filter of their own.
if(NOT POSTHORN_SANITIZE)
  set(cuts NodePowerCut.*AtEveryOperation)
  set(all_but_cuts --gtest_filter=-${cuts})
  add_test(NAME whole_node_cuts COMMAND whole_node_test --gtest_filter=${cuts} WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
  set_tests_properties(whole_node_cuts PROPERTIES LABELS sim TIMEOUT 600 PROCESSORS 2)
endif()
add_test(NAME whole_node_test COMMAND whole_node_test ${all_but_cuts} WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
# Alone: NodeStall measures how soon a NOOP is answered, and its clients and the node take both cores.
set_tests_properties(whole_node_test PROPERTIES LABELS sim TIMEOUT 600 RUN_SERIAL TRUE)
