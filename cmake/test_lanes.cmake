# posthorn_test(NAME COMMAND...): a test, run in the root of the checkout. `make test` runs a few of each lane at once, so that the
# processors are busy and yet no test that looks at a clock is starved.
#   waiting  those that mostly wait: one more of them runs
#   spare    those that only compute and look at no clock: they get the time that the others leave
#   busy     all others
set(POSTHORN_WAITING_TESTS cluster_member_test history_test mffs_device_test replog_test e2e_cluster e2e_cluster_queue
  e2e_cluster_failover e2e_disk_full e2e_disk_stall e2e_gateway e2e_external_filters e2e_quarantine e2e_failing_servers e2e_imap_clients e2e_outgoing
  e2e_certbot e2e_findings e2e_lmtp e2e_cluster_links e2e_queue_commands e2e_scrub e2e_search_index e2e_spool e2e_transfer
  e2e_erase e2e_migration e2e_cluster_equals e2e_ldap e2e_sql e2e_oauth e2e_acme e2e_cluster_commands e2e_cluster_layout
  e2e_mx e2e_tls_policy e2e_forwarding e2e_implicit_labels released_check e2e_lifecycle e2e_backup_targets e2e_cluster_restore e2e_setup e2e_jmap_sending
  e2e_jmap_push e2e_jmap_web_push e2e_cluster_scaling e2e_media e2e_active_directory e2e_backup e2e_restored_access e2e_backup_cut
  e2e_cluster_backup e2e_full_restore e2e_legal_hold e2e_account_restore e2e_backup_schedule e2e_jmap_writing_survival e2e_jmap_storage
  e2e_cluster_join e2e_life_sample)
set(POSTHORN_SPARE_TESTS cluster_map_test mffs_cuts mffs_matrix salvage_test sim_test whole_node_cuts)

# The time limit of a GoogleTest binary. Under a sanitizer it runs several times slower, and with its long tests whole.
set(POSTHORN_TEST_BINARY_SECONDS 1200)
if(POSTHORN_SANITIZE)
  set(POSTHORN_TEST_BINARY_SECONDS 7200)
endif()

function(posthorn_test name)
  set(lane busy)
  set(command ${ARGN})
  if(name IN_LIST POSTHORN_WAITING_TESTS)
    set(lane waiting)
  elseif(name IN_LIST POSTHORN_SPARE_TESTS AND NOT POSTHORN_SANITIZE)
    set(lane spare)
    list(PREPEND command nice -n 10)
  endif()
  add_test(NAME ${name} COMMAND ${command} WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES RESOURCE_GROUPS ${lane}:1)
endfunction()

# posthorn_test_apart(BINARY NAME FILTER): these tests of a GoogleTest binary are a test of their own, and the binary's leaves
# them out. Not under a sanitizer, whose filter comes from the Makefile.
function(posthorn_test_apart binary name filter)
  if(POSTHORN_SANITIZE)
    return()
  endif()
  posthorn_test(${name} $<TARGET_FILE:${binary}> --gtest_filter=${filter})
  get_test_property(${binary} LABELS labels)
  set_tests_properties(${name} PROPERTIES LABELS ${labels} TIMEOUT 3600)
  set_property(TARGET ${binary} APPEND PROPERTY POSTHORN_APART ${filter})
  set_tests_properties(${binary} PROPERTIES ENVIRONMENT "GTEST_FILTER=-$<JOIN:$<TARGET_PROPERTY:${binary},POSTHORN_APART>,:>")
endfunction()
