# Lowest layer first; tools/check_layers.py checks that no include goes up, and none sideways inside a level.
posthorn_module(base DEPS fmt::fmt spdlog::spdlog)
posthorn_module(async DEPS posthorn_base posthorn_asio)
posthorn_module(mail TIMED DEPS posthorn_base PkgConfig::GMIME PkgConfig::IDN2 PkgConfig::ICU OpenSSL::Crypto ZLIB::ZLIB)
posthorn_module(mffs/device DEPS posthorn_async PkgConfig::URING)
posthorn_module(mffs DEPS posthorn_mffs_device)
posthorn_test_apart(mffs_test mffs_matrix CrashMatrix.*)
posthorn_test_apart(mffs_test mffs_cuts CrashTest.*:*CrashLoops*)
posthorn_module(raft DEPS posthorn_base ${CMAKE_DL_LIBS})
posthorn_module(net DEPS posthorn_async OpenSSL::SSL OpenSSL::Crypto unbound::unbound)
posthorn_module(smtp/proto DEPS posthorn_mail)
posthorn_module(imap/proto DEPS posthorn_mail)
posthorn_module(pop3/proto DEPS posthorn_base)
posthorn_module(replog TIMED DEPS posthorn_mffs posthorn_mail)
posthorn_module(cluster/map COLD HOT_FILES planner.cc user_map.cc DEPS posthorn_raft)
posthorn_module(cluster/peer DEPS posthorn_net posthorn_raft OpenSSL::SSL OpenSSL::Crypto)
posthorn_module(cluster/replica DEPS posthorn_replog posthorn_cluster_peer)
posthorn_module(queue DEPS posthorn_replog)
posthorn_module(store DEPS posthorn_replog PkgConfig::ROCKSDB)
posthorn_module(filter/sender DEPS posthorn_net posthorn_mail OpenSSL::Crypto)
posthorn_module(filter/learn DEPS posthorn_mail PkgConfig::ZSTD)
posthorn_module(filter/rules DEPS posthorn_mail PkgConfig::RE2)
posthorn_module(filter/guests DEPS posthorn_net posthorn_mail Boost::json)
posthorn_module(filter/known DEPS posthorn_async posthorn_mail)
posthorn_module(filter DEPS posthorn_filter_known posthorn_filter_guests posthorn_filter_sender posthorn_filter_learn posthorn_filter_rules posthorn_store ZLIB::ZLIB)
posthorn_module(smtp/client DEPS posthorn_smtp_proto posthorn_net)
posthorn_module(auth DEPS posthorn_net posthorn_mail PkgConfig::CRYPT PkgConfig::ICU OpenSSL::Crypto)
posthorn_module(routing DEPS posthorn_mail)
posthorn_module(cluster/member COLD HOT_FILES item_stream.cc errands.cc copies_leads.cc copies_members.cc copy_steps.cc lead_reports.cc
                load_tally.cc peer_line.cc peer_links.cc words.cc
                DEPS posthorn_cluster_map posthorn_cluster_peer posthorn_cluster_replica)
posthorn_module(history DEPS posthorn_queue posthorn_store)
posthorn_module(gateway DEPS posthorn_queue posthorn_store)
posthorn_module(deliver/tls_policy COLD DEPS posthorn_net posthorn_mail Boost::json)
posthorn_module(deliver/held COLD DEPS posthorn_queue posthorn_store posthorn_mail OpenSSL::Crypto)
posthorn_module(deliver DEPS posthorn_gateway posthorn_filter posthorn_deliver_tls_policy posthorn_deliver_held posthorn_smtp_client posthorn_queue posthorn_store posthorn_routing
  posthorn_filter_sender)
posthorn_module(smtp/server DEPS posthorn_gateway posthorn_smtp_proto posthorn_net posthorn_queue posthorn_store posthorn_auth posthorn_routing posthorn_filter
  posthorn_deliver_held
  TEST_DEPS posthorn_smtp_client)
posthorn_module(imap/server TIMED DEPS posthorn_gateway posthorn_imap_proto posthorn_net posthorn_store posthorn_auth posthorn_filter)
posthorn_module(pop3/server DEPS posthorn_gateway posthorn_pop3_proto posthorn_net posthorn_store posthorn_auth)
posthorn_module(salvage COLD DEPS posthorn_history Boost::json)
posthorn_module(transfer COLD DEPS posthorn_imap_proto posthorn_pop3_proto posthorn_net
  ZLIB::ZLIB BZip2::BZip2 PkgConfig::LZMA PkgConfig::LZ4 PkgConfig::ZSTD)
posthorn_module(front DEPS posthorn_smtp_server posthorn_cluster_member)
posthorn_module(admin COLD DEPS posthorn_cluster_member posthorn_pop3_proto posthorn_auth posthorn_net posthorn_queue posthorn_store posthorn_history posthorn_deliver posthorn_filter
  Boost::json)
# The pages' scripts and styles are files of their own, and parts of the program.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS
  admin/queue_page.js admin/queue_controls.js admin/queue_page.css admin/cluster_page.js admin/cluster_page.css)
file(READ admin/queue_page.js QUEUE_PAGE_SCRIPT)
file(READ admin/queue_controls.js QUEUE_CONTROLS_SCRIPT)
file(READ admin/queue_page.css QUEUE_PAGE_STYLE)
file(READ admin/cluster_page.js CLUSTER_PAGE_SCRIPT)
file(READ admin/cluster_page.css CLUSTER_PAGE_STYLE)
configure_file(admin/page_assets.cc.in admin/page_assets.cc @ONLY)
target_sources(posthorn_admin PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/admin/page_assets.cc)
posthorn_module(node COLD HOT_FILES session_starts.cc DEPS posthorn_admin posthorn_front posthorn_filter posthorn_smtp_server posthorn_imap_server posthorn_pop3_server posthorn_deliver posthorn_salvage
  tomlplusplus::tomlplusplus $<$<NOT:$<BOOL:${POSTHORN_SANITIZE}>>:PkgConfig::TCMALLOC>)
posthorn_module(app COLD DEPS posthorn_node posthorn_transfer CLI11::CLI11)
# `posthorn setup` fills in the package's configuration, so the program has it.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/packaging/posthorn.toml)
file(READ ${CMAKE_SOURCE_DIR}/packaging/posthorn.toml PACKAGED_CONFIG)
configure_file(app/commands_setup_packaged.cc.in app/commands_setup_packaged.cc @ONLY)
target_sources(posthorn_app PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/app/commands_setup_packaged.cc)
set_source_files_properties(node/version.cc PROPERTIES COMPILE_DEFINITIONS
  "POSTHORN_VERSION=\"${PROJECT_VERSION}\";POSTHORN_BUILD_TYPE=\"${CMAKE_BUILD_TYPE}\"")
add_executable(posthorn app/main.cc)
target_link_libraries(posthorn PRIVATE posthorn_app)
# Of a function that several modules have from a header, the linker takes the first: those that are optimised come first. (Without this a mail
# takes a third more of the processor's time.)
get_property(hot GLOBAL PROPERTY POSTHORN_HOT)
list(TRANSFORM hot REPLACE "(.+)" "$<TARGET_FILE:\\1>")
list(JOIN hot " " hot)
target_link_options(posthorn PRIVATE "SHELL:-Wl,--whole-archive ${hot} -Wl,--no-whole-archive")
# Shared libraries keep their own copies of such functions, which are optimised: spdlog took those of our commands. But a sanitizer
# is a library too, and they must have its malloc.
if(NOT POSTHORN_SANITIZE)
  target_link_options(posthorn PRIVATE LINKER:--exclude-libs,ALL)
endif()
