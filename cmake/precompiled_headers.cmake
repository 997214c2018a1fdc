# posthorn_precompile(TARGET KIND): headers that nearly every file includes are read once for all targets of a kind, not once a
# piece. A kind is a set of compiler flags: the compiler takes a precompiled header only with the flags that made it.
#   hot    what handles mail: optimised
#   cold   commands, pages, configuration: not optimised, which halves their time in the compiler
#   tests  as cold, without line numbers unless a sanitizer reports them, and knows GoogleTest
# Each comes at four levels (posthorn_headers_hot_upper and so on):
#   plain    the standard library and base
#   async    Asio and async too
#   upper    for modules above the store: its headers too, and those of queue and network
#   service  for modules above the gateway: its headers too, and those of filter, routing and the mail service
# The headers of cmake/instances/ have the compiler make the templates that nearly every file uses.
set(posthorn_flags_cold $<$<CONFIG:RelWithDebInfo>:-O0>)
set(posthorn_flags_tests ${posthorn_flags_cold} $<$<AND:$<CONFIG:RelWithDebInfo>,$<NOT:$<BOOL:${POSTHORN_SANITIZE}>>>:-g0>)

# So that the flags differ in nothing else, and that a header that was made anew is the same to ccache.
add_compile_options(-pthread "SHELL:-Xclang -fno-pch-timestamp")

# Our own headers are named by the include path, because CMake would write any other name as a path of this checkout.
set(posthorn_headers_plain <algorithm> <array> <charconv> <chrono> <deque> <filesystem> <fstream> <functional> <map> <memory> <optional>
  <set> <span> <string> <string_view> <unordered_map> <unordered_set> <utility> <variant> <vector> <fmt/format.h> <fmt/ranges.h>
  <base/bytes.h> <base/check.h> <base/clock.h> <base/id.h> <base/log.h> <base/result.h> <../cmake/instances/plain.h>)
set(posthorn_headers_async ${posthorn_headers_plain} <async/asio.h> <async/deadline.h> <async/notifier.h> <async/task_group.h>
  <async/worker_pool.h> <../cmake/instances/async.h>)
set(posthorn_headers_upper ${posthorn_headers_async} <base/metrics.h> <mail/address/address.h> <mail/ascii.h> <mail/header/header.h>
  <net/connection.h> <net/resolver.h> <queue/mail_queue.h> <store/mail_store.h>)
set(posthorn_headers_service ${posthorn_headers_upper} <auth/authenticator.h> <filter/judge.h> <gateway/account_records.h>
  <gateway/client.h> <mailboxes/mailboxes.h> <routing/address_book.h>)
foreach(kind hot cold tests)
  foreach(level plain async upper service)
    set(target posthorn_headers_${kind}_${level})
    set(headers ${posthorn_headers_${level}})
    file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/${target}.cc CONTENT "// Only here to have the precompiled headers made.\n")
    add_library(${target} OBJECT EXCLUDE_FROM_ALL ${CMAKE_BINARY_DIR}/${target}.cc)
    target_include_directories(${target} PRIVATE ${CMAKE_SOURCE_DIR}/src)
    target_link_libraries(${target} PRIVATE fmt::fmt spdlog::spdlog)
    target_compile_options(${target} PRIVATE ${posthorn_flags_${kind}})
    if(NOT level STREQUAL "plain")
      target_link_libraries(${target} PRIVATE posthorn_asio)
    endif()
    if(kind STREQUAL "tests")
      list(APPEND headers <gmock/gmock.h> <gtest/gtest.h> <../cmake/instances/tests.h>)
      target_link_libraries(${target} PRIVATE GTest::gtest GTest::gmock)
    endif()
    target_precompile_headers(${target} PRIVATE ${headers})
  endforeach()
endforeach()

# After the target's libraries are named: they say which level it gets.
function(posthorn_precompile target kind)
  posthorn_libraries_of(${target} libraries)
  set(level plain)
  if(posthorn_gateway IN_LIST libraries)
    set(level service)
  elseif(posthorn_store IN_LIST libraries)
    set(level upper)
  elseif(posthorn_asio IN_LIST libraries)
    set(level async)
  endif()
  target_compile_options(${target} PRIVATE ${posthorn_flags_${kind}})
  target_precompile_headers(${target} REUSE_FROM posthorn_headers_${kind}_${level})
endfunction()

# Our libraries that a target links, itself or through others.
function(posthorn_libraries_of target result)
  set(found "")
  set(pending ${target})
  while(pending)
    list(POP_BACK pending next)
    get_target_property(libraries ${next} LINK_LIBRARIES)
    list(FILTER libraries INCLUDE REGEX "^posthorn_")
    list(REMOVE_ITEM libraries ${found})
    list(APPEND found ${libraries})
    list(APPEND pending ${libraries})
  endwhile()
  set(${result} "${found}" PARENT_SCOPE)
endfunction()
