# What bench/filter/overload.py and its neighbours load a server with.
add_executable(mail_load main.cc client_tls.cc hosts.cc ledger.cc mail_plan.cc mail_text.cc sender.cc)
add_executable(ill_clients ill_clients.cc)
add_executable(tls_sink tls_sink.cc)
foreach(program mail_load ill_clients tls_sink)
  target_link_libraries(${program} PRIVATE posthorn_smtp_client CLI11::CLI11)
  posthorn_precompile(${program} hot)
endforeach()
# The node's allocator: OpenSSL allocates thousands of times in a handshake.
foreach(program mail_load tls_sink)
  target_link_libraries(${program} PRIVATE $<$<NOT:$<BOOL:${POSTHORN_SANITIZE}>>:PkgConfig::TCMALLOC>)
endforeach()
