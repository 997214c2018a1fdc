# Lowest layer first; tools/check_layers.py checks that no include goes up, and none sideways inside a level.
posthorn_module(base DEPS fmt::fmt spdlog::spdlog)
posthorn_module(async DEPS posthorn_base posthorn_asio)
posthorn_module(mail DEPS posthorn_base PkgConfig::GMIME PkgConfig::IDN2 PkgConfig::ICU PkgConfig::PSL PkgConfig::XML2 OpenSSL::Crypto ZLIB::ZLIB)
posthorn_module(mffs/device SUBFOLDERS file image DEPS posthorn_async PkgConfig::URING)
posthorn_module(mffs SUBFOLDERS format write read recovery space check DEPS posthorn_mffs_device)
posthorn_test_apart(mffs_test mffs_matrix CrashMatrix.*)
posthorn_test_apart(mffs_test mffs_cuts CrashTest.*:*CrashLoops*)
posthorn_module(raft DEPS posthorn_base ${CMAKE_DL_LIBS})
posthorn_module(net DEPS posthorn_async OpenSSL::SSL OpenSSL::Crypto unbound::unbound $<LINK_ONLY:Boost::url>)
posthorn_module(net/http DEPS posthorn_net posthorn_mail)
posthorn_module(acme COLD DEPS posthorn_net_http Boost::json)
posthorn_module(smtp/proto DEPS posthorn_mail)
posthorn_module(imap/proto DEPS posthorn_mail)
posthorn_module(imap/sort DEPS posthorn_imap_proto PkgConfig::ICU)
posthorn_module(pop3/proto DEPS posthorn_base)
posthorn_module(managesieve/proto DEPS posthorn_mail)
posthorn_module(sieve DEPS posthorn_mail re2::re2)
posthorn_module(replog DEPS posthorn_mffs posthorn_mail)
posthorn_module(cluster/map DEPS posthorn_raft)
posthorn_module(cluster/peer DEPS posthorn_net posthorn_raft OpenSSL::SSL OpenSSL::Crypto)
posthorn_module(cluster/replica DEPS posthorn_replog posthorn_cluster_peer)
posthorn_module(queue DEPS posthorn_replog)
posthorn_module(store SUBFOLDERS engine log index cache snapshot deleted sharing DEPS posthorn_replog PkgConfig::ROCKSDB)
posthorn_module(filter/sender SUBFOLDERS spf dkim keys dmarc arc DEPS posthorn_net posthorn_mail OpenSSL::Crypto)
posthorn_module(filter/learn SUBFOLDERS text DEPS posthorn_mail PkgConfig::ZSTD)
posthorn_module(filter/signals DEPS posthorn_filter_learn)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS filter/signals/domain_lists.txt)
file(READ filter/signals/domain_lists.txt DOMAIN_LISTS)
configure_file(filter/signals/built_in_lists.cc.in filter/signals/built_in_lists.cc @ONLY)
target_sources(posthorn_filter_signals PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/filter/signals/built_in_lists.cc)
posthorn_module(filter/rules DEPS posthorn_mail re2::re2)
posthorn_module(filter/external DEPS posthorn_net_http posthorn_mail Boost::json)
posthorn_module(filter/dnsbl DEPS posthorn_net posthorn_mail)
posthorn_module(filter/known DEPS posthorn_async posthorn_mail)
posthorn_module(filter SUBFOLDERS steps attachments reputation training
  DEPS posthorn_filter_dnsbl posthorn_filter_known posthorn_filter_external posthorn_filter_sender posthorn_filter_signals posthorn_filter_rules posthorn_store ZLIB::ZLIB)
posthorn_module(smtp/client DEPS posthorn_smtp_proto posthorn_net)
posthorn_module(auth DEPS posthorn_net posthorn_mail PkgConfig::CRYPT PkgConfig::ARGON2 PkgConfig::ICU OpenSSL::Crypto)
posthorn_module(routing DEPS posthorn_mail posthorn_async)
posthorn_module(directory COLD DEPS posthorn_net posthorn_mail PkgConfig::LDAP PkgConfig::PQ PkgConfig::MARIADB)
posthorn_module(oidc COLD DEPS posthorn_net_http Boost::json PkgConfig::CJOSE OpenSSL::Crypto)
posthorn_module(cluster/member DEPS posthorn_cluster_map posthorn_cluster_peer posthorn_cluster_replica)
posthorn_module(history DEPS posthorn_queue posthorn_store)
posthorn_module(gateway SUBFOLDERS mixed_versions DEPS posthorn_queue posthorn_store posthorn_cluster_map)
posthorn_module(search DEPS posthorn_store PkgConfig::SQLITE)
posthorn_module(deliver/tls_policy COLD DEPS posthorn_net_http posthorn_mail Boost::json)
posthorn_module(deliver/quarantine COLD DEPS posthorn_queue posthorn_store posthorn_mail OpenSSL::Crypto)
posthorn_module(sieve/account DEPS posthorn_sieve posthorn_gateway posthorn_routing posthorn_filter_sender posthorn_deliver_quarantine)
posthorn_module(deliver SUBFOLDERS local remote signing reports
  DEPS posthorn_gateway posthorn_filter posthorn_deliver_tls_policy posthorn_deliver_quarantine posthorn_smtp_client posthorn_queue posthorn_store posthorn_routing
  posthorn_filter_sender posthorn_sieve_account)
posthorn_module(transfer COLD DEPS posthorn_imap_proto posthorn_pop3_proto posthorn_net
  ZLIB::ZLIB BZip2::BZip2 PkgConfig::LZMA PkgConfig::LZ4 PkgConfig::ZSTD)
posthorn_module(accounts COLD HOT_FILES live_addresses.cc DEPS posthorn_filter posthorn_gateway posthorn_auth posthorn_routing posthorn_directory posthorn_oidc)
posthorn_module(migration COLD DEPS posthorn_accounts posthorn_transfer)
posthorn_module(console COLD HOT_FILES statistics.cc DEPS posthorn_accounts posthorn_filter posthorn_history posthorn_deliver_tls_policy Boost::json OpenSSL::Crypto)
posthorn_module(smtp/intake DEPS posthorn_gateway posthorn_smtp_proto posthorn_net posthorn_filter)
posthorn_module(smtp/server DEPS posthorn_smtp_intake posthorn_auth posthorn_routing
  posthorn_deliver_quarantine
  TEST_DEPS posthorn_smtp_client)
posthorn_module(imap/server TIMED_TESTS long_work_test.cc
  DEPS posthorn_gateway posthorn_search posthorn_imap_sort posthorn_net posthorn_store posthorn_auth posthorn_filter ZLIB::ZLIB)
posthorn_module(pop3/server DEPS posthorn_gateway posthorn_pop3_proto posthorn_net posthorn_store posthorn_auth)
posthorn_module(managesieve/server COLD DEPS posthorn_managesieve_proto posthorn_sieve_account posthorn_auth)
posthorn_module(campaign COLD DEPS posthorn_gateway posthorn_filter posthorn_history)
posthorn_module(retention COLD DEPS posthorn_gateway posthorn_history)
posthorn_module(discovery COLD DEPS posthorn_net_http posthorn_deliver_tls_policy)
posthorn_module(salvage COLD DEPS posthorn_filter_known posthorn_search posthorn_cluster_replica posthorn_history Boost::json)
posthorn_module(front SUBFOLDERS owners DEPS posthorn_smtp_server posthorn_cluster_member)
posthorn_module(admin COLD SUBFOLDERS control commands accounts api console cluster queue trace pages
  DEPS posthorn_cluster_member posthorn_pop3_proto posthorn_auth posthorn_net_http posthorn_queue posthorn_store posthorn_history posthorn_deliver posthorn_filter
  posthorn_retention posthorn_migration posthorn_console Boost::json)
include(${CMAKE_SOURCE_DIR}/cmake/console.cmake)
# The pages' scripts and styles are files of their own, and parts of the program.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS
  admin/pages/queue_page.js admin/pages/queue_controls.js admin/pages/queue_page.css admin/pages/cluster_page.js admin/pages/cluster_page.css)
file(READ admin/pages/queue_page.js QUEUE_PAGE_SCRIPT)
file(READ admin/pages/queue_controls.js QUEUE_CONTROLS_SCRIPT)
file(READ admin/pages/queue_page.css QUEUE_PAGE_STYLE)
file(READ admin/pages/cluster_page.js CLUSTER_PAGE_SCRIPT)
file(READ admin/pages/cluster_page.css CLUSTER_PAGE_STYLE)
configure_file(admin/pages/page_assets.cc.in admin/pages/page_assets.cc @ONLY)
target_sources(posthorn_admin PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/admin/pages/page_assets.cc)
posthorn_module(node COLD SUBFOLDERS config accounts console addresses dns sessions filter health outgoing public tls storage sieve cluster cluster/shared_config
  HOT_FILES cluster/mail_router.cc sessions/session_starts.cc
  DEPS posthorn_admin posthorn_front posthorn_filter posthorn_smtp_server posthorn_imap_server posthorn_pop3_server posthorn_deliver posthorn_salvage
  posthorn_campaign posthorn_discovery posthorn_acme posthorn_managesieve_server
  tomlplusplus::tomlplusplus $<$<NOT:$<BOOL:${POSTHORN_SANITIZE}>>:PkgConfig::TCMALLOC>)
posthorn_module(app COLD SUBFOLDERS cli cli/setup cli/accounts cli/dns cli/queue cli/filter cli/mail cli/node backup mffs transfer sendmail
  DEPS posthorn_node posthorn_transfer CLI11::CLI11)
# `posthorn setup` fills in the package's configuration, so the program has it.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/packaging/posthorn.toml)
file(READ ${CMAKE_SOURCE_DIR}/packaging/posthorn.toml PACKAGED_CONFIG)
configure_file(app/cli/setup/packaged.cc.in app/cli/setup/packaged.cc @ONLY)
target_sources(posthorn_app PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/app/cli/setup/packaged.cc)
set_source_files_properties(node/version.cc PROPERTIES COMPILE_DEFINITIONS
  "POSTHORN_VERSION=\"${PROJECT_VERSION}\";POSTHORN_BUILD_TYPE=\"${CMAKE_BUILD_TYPE}\"")
include(${CMAKE_SOURCE_DIR}/cmake/program.cmake)
