# The compiler lays out and inlines what handles mail by how often each branch was taken under load. Those counts are
# cmake/posthorn.profdata, which `make profile` writes (docs/decisions/0084-profile.md). A function that has changed since, or that
# is not in it, is compiled as without a profile.
set(POSTHORN_PROFILE use CACHE STRING "use: compile by the profile; count: the program writes counts for a new one; off")
set_property(CACHE POSTHORN_PROFILE PROPERTY STRINGS use count off)

# Functions of anonymous namespaces are known by the name of their piece, without the folder of this checkout.
set(posthorn_profile_names "SHELL:-mllvm -static-func-full-module-prefix=false")
if(POSTHORN_SANITIZE OR POSTHORN_PROFILE STREQUAL "off")
  set(posthorn_flags_profile "")
elseif(POSTHORN_PROFILE STREQUAL "count")
  set(posthorn_flags_profile -fprofile-generate ${posthorn_profile_names})
  add_link_options(-fprofile-generate)
else()
  # Under a name that changes with it, so that a new one has all compiled anew.
  file(MD5 ${CMAKE_SOURCE_DIR}/cmake/posthorn.profdata digest)
  configure_file(${CMAKE_SOURCE_DIR}/cmake/posthorn.profdata ${CMAKE_BINARY_DIR}/${digest}.profdata COPYONLY)
  set(posthorn_flags_profile -fprofile-use=${CMAKE_BINARY_DIR}/${digest}.profdata ${posthorn_profile_names}
    -Wno-backend-plugin -Wno-profile-instr-unprofiled -Wno-profile-instr-out-of-date
    # What did not run under that load may be all that runs under another: it is not made small at the cost of speed.
    "SHELL:-mllvm -pgso=false"
    # Else the cold part of a split function can be empty. Its unwind entry then hides that of the next function, and an
    # exception in that one aborts the program.
    "SHELL:-mllvm -trap-unreachable"
    -ffunction-sections -fsplit-machine-functions -fno-plt)
  add_link_options(LINKER:-z,keep-text-section-prefix)
endif()

# The compiler inlines into a coroutine and then splits it into several functions, so inlining everywhere takes a third of the time
# of such a module. With these flags, calls that the profile has seen often are inlined as usual, and others only if the callee is small.
set(posthorn_flags_inlining -inline-threshold=40 -inlinehint-threshold=50 -locally-hot-callsite-threshold=100 -hot-callsite-threshold=250)
list(TRANSFORM posthorn_flags_inlining PREPEND "SHELL:-mllvm ")

# Call it after the target's libraries are named.
function(posthorn_use_profile target)
  target_compile_options(${target} PRIVATE ${posthorn_flags_profile})
  posthorn_libraries_of(${target} libraries)
  if(NOT posthorn_flags_profile OR NOT posthorn_asio IN_LIST libraries)
    return()
  endif()
  # This inlining comes before the counters are placed, so another value needs a new profile.
  target_compile_options(${target} PRIVATE "SHELL:-mllvm -preinline-threshold=20")
  # The profile is made on Debian 12. With newer libraries it fits too few functions to tell where inlining pays.
  if(Boost_VERSION VERSION_LESS 1.82)
    target_compile_options(${target} PRIVATE ${posthorn_flags_inlining})
  endif()
endfunction()
