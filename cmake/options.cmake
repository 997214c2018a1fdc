set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "" FORCE)
endif()
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2 -g1")

# The files of a module are compiled in a few pieces, which takes a quarter of the time: most of it goes into the same headers.
# OFF: each file alone, as editors want it (compile_commands.json).
option(POSTHORN_UNITY "Compile modules in a few pieces" ON)
set(CMAKE_UNITY_BUILD ${POSTHORN_UNITY})
set(CMAKE_UNITY_BUILD_BATCH_SIZE 16)

# One of: "" (none), "address" (ASan + UBSan), "thread" (TSan).
set(POSTHORN_SANITIZE "" CACHE STRING "Sanitizer build: address or thread")
# A sanitizer doubles what the compiler has to optimise: there only what simulations and fuzzers run all the time is optimised.
set(POSTHORN_OPTIMISED_WITH_SANITIZER base async mail mffs/device mffs raft replog cluster/map queue smtp/proto imap/proto filter/learn)
# Only `make fuzz` needs this. It slows down both the compiler and the tests.
option(POSTHORN_FUZZ_COVERAGE "Tell libFuzzer which code an input reaches" OFF)

# scripts/build/compile.sh adds -Werror for the developers' targets.
add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wnon-virtual-dtor -Wimplicit-fallthrough)
# A designated initializer that leaves the defaults alone is the point of designated initializers.
add_compile_options(-Wno-missing-designated-field-initializers)
# CRC-32C needs the CPU's instruction for it (docs/decisions/0002-baseline-cpu.md).
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  # As on x86-64, char is signed and a multiplication is not fused with an addition, so both compute the same results.
  add_compile_options(-march=armv8-a+crc -fsigned-char -ffp-contract=off)
else()
  add_compile_options(-march=x86-64-v2)
endif()
add_link_options(-fuse-ld=lld)

if(POSTHORN_SANITIZE STREQUAL "address")
  add_compile_options(-fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer -O1)
  add_link_options(-fsanitize=address,undefined)
elseif(POSTHORN_SANITIZE STREQUAL "thread")
  add_compile_options(-fsanitize=thread -fno-omit-frame-pointer -O1)
  add_link_options(-fsanitize=thread)
endif()
if(POSTHORN_FUZZ_COVERAGE)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()

set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_SOURCE_DIR}/scripts/build/compile.sh)
