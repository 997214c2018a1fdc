# Tests of the house itself: layers, documents, scripts.
function(house_test name program)
  posthorn_test(house_${name} ${CMAKE_CURRENT_SOURCE_DIR}/${program})
  set_tests_properties(house_${name} PROPERTIES LABELS "${ARGN}" TIMEOUT 120)
endfunction()

house_test(layers layers_test.py unit)
house_test(docs docs_test.py unit)
house_test(install install_test.sh house)
house_test(peers peers_test.sh house)
house_test(compile compile_test.sh house)
house_test(scripts scripts_test.py house)
set_tests_properties(house_scripts PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 600)

posthorn_test(house_libmffs ${CMAKE_CURRENT_SOURCE_DIR}/libmffs_test.sh ${CMAKE_BINARY_DIR} ${CMAKE_CXX_COMPILER})
set_tests_properties(house_libmffs PROPERTIES LABELS house TIMEOUT 120)
house_test(operations operations_test.py unit)
house_test(pictures pictures_test.py unit)
house_test(mutants mutants_test.py unit)
house_test(ports ports_test.py unit)
house_test(bench_lib bench_lib_test.py unit)

# What is made from the program, or stands in files that name it.
function(house_program_test name)
  posthorn_test(house_${name} ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.sh $<TARGET_FILE:posthorn>)
  set_tests_properties(house_${name} PROPERTIES LABELS house TIMEOUT 120 SKIP_RETURN_CODE 77)
endfunction()
house_program_test(man)
house_program_test(systemd)

if(POSTHORN_PROFILE STREQUAL "use" AND NOT POSTHORN_SANITIZE)
  house_program_test(profile)
endif()
