# The web console: tools/build/build_console.py bundles web/ and writes its files into one source file of the program.
file(GLOB_RECURSE console_sources CONFIGURE_DEPENDS
  ${CMAKE_SOURCE_DIR}/web/src/* ${CMAKE_SOURCE_DIR}/web/static/* ${CMAKE_SOURCE_DIR}/web/texts/*)
set(console_folder ${CMAKE_CURRENT_BINARY_DIR}/admin/console)
add_custom_command(OUTPUT ${console_folder}/console_files.cc
  COMMAND ${CMAKE_SOURCE_DIR}/tools/build/build_console.py ${console_folder}
  DEPENDS ${console_sources} ${CMAKE_SOURCE_DIR}/web/package-lock.json ${CMAKE_SOURCE_DIR}/web/tsconfig.json
          ${CMAKE_SOURCE_DIR}/tools/build/build_console.py ${CMAKE_SOURCE_DIR}/tools/build/web_texts.py
          ${CMAKE_SOURCE_DIR}/tools/build/pdf_page.py
  COMMENT "Bundling the web console")
add_library(posthorn_console_files STATIC ${console_folder}/console_files.cc)
set_target_properties(posthorn_console_files PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
target_include_directories(posthorn_console_files PRIVATE ${CMAKE_SOURCE_DIR}/src)
target_link_libraries(posthorn_admin PUBLIC posthorn_console_files)
