# The table of HTML's character references. It is a library of its own, so that the lint, which builds nothing, does not look for the file.
set(html_entities ${CMAKE_CURRENT_BINARY_DIR}/html_entities_data.cc)
add_custom_command(OUTPUT ${html_entities}
  COMMAND ${CMAKE_SOURCE_DIR}/tools/build/write_html_entities.py ${html_entities}
  DEPENDS ${CMAKE_SOURCE_DIR}/tools/build/write_html_entities.py
  COMMENT "Writing HTML's entities")
add_library(posthorn_html_entities STATIC ${html_entities})
set_target_properties(posthorn_html_entities PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
target_include_directories(posthorn_html_entities PRIVATE ${CMAKE_SOURCE_DIR}/src)
target_link_libraries(posthorn_mail PUBLIC posthorn_html_entities)
