# The program, twice. `posthorn` is for `make run` and the tests. `posthorn-optimised` is for the package and the image:
# it has the cold modules compiled again with optimisation, and shares all other objects with the first.
get_property(cold_modules GLOBAL PROPERTY POSTHORN_COLD)

function(posthorn_link_program target)
  posthorn_link_hot_modules_first(${target})
  # Shared libraries keep their own copies of inline functions, which are optimised: spdlog took those of our commands. But a sanitizer
  # is a library too, and they must have its malloc.
  if(NOT POSTHORN_SANITIZE)
    target_link_options(${target} PRIVATE LINKER:--exclude-libs,ALL)
    # The dynamic loader searches the libraries in this order, so those with the most wanted symbols come first. tcmalloc must
    # precede the C library, whose malloc it replaces.
    target_link_options(${target} PRIVATE LINKER:-ltcmalloc_minimal,-lc,-lcrypto,-lstdc++,-lsqlite3,-licui18n)
  endif()
endfunction()

add_executable(posthorn app/main.cc)
target_link_libraries(posthorn PRIVATE posthorn_app)
posthorn_link_program(posthorn)

set(below_cold_modules "")
foreach(module IN LISTS cold_modules)
  get_target_property(libraries ${module} LINK_LIBRARIES)
  list(APPEND below_cold_modules ${libraries})
endforeach()
list(REMOVE_ITEM below_cold_modules ${cold_modules})
list(REMOVE_DUPLICATES below_cold_modules)

add_executable(posthorn-optimised EXCLUDE_FROM_ALL app/main.cc)
target_link_libraries(posthorn-optimised PRIVATE ${below_cold_modules})
posthorn_link_program(posthorn-optimised)
# The lint and editors need each file once.
set_target_properties(posthorn-optimised PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
foreach(module IN LISTS cold_modules)
  get_target_property(sources ${module} SOURCES)
  add_library(${module}_optimised OBJECT EXCLUDE_FROM_ALL ${sources})
  set_target_properties(${module}_optimised PROPERTIES UNITY_BUILD_MODE GROUP EXPORT_COMPILE_COMMANDS OFF)
  target_link_libraries(${module}_optimised PRIVATE ${below_cold_modules})
  posthorn_precompile(${module}_optimised hot)
  target_link_libraries(posthorn-optimised PRIVATE ${module}_optimised $<TARGET_NAME_IF_EXISTS:${module}_hot>)
endforeach()
