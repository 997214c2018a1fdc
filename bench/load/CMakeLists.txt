# What bench/overload.py and its neighbours load a server with.
add_executable(mail_load main.cc ledger.cc mail_plan.cc mail_text.cc sender.cc)
add_executable(ill_clients ill_clients.cc)
foreach(program mail_load ill_clients)
  target_link_libraries(${program} PRIVATE posthorn_smtp_client CLI11::CLI11)
  posthorn_precompile(${program} hot)
endforeach()
