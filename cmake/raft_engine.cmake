# The Raft engine: a shared object from Go that only nodes of a cluster open (docs/decisions/0035-raft-engine.md). Part of `make build` and
# `make test`, not of `make run`. The build looks for Go anew, since that may be installed after CMake has run.
find_program(POSTHORN_GO go NO_CACHE)
if(NOT POSTHORN_GO OR NOT EXISTS /usr/share/gocode/src/go.etcd.io/etcd/raft)
  message(STATUS "The Raft engine of a cluster's nodes is not built, for want of Go or etcd's Raft library; all else is. "
                 "To have it: scripts/install/install-dependencies.sh cluster")
endif()
set(POSTHORN_RAFT_ENGINE ${CMAKE_BINARY_DIR}/src/posthorn-raft.so)
file(GLOB raft_engine_sources CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/src/raft/engine/*.go)
add_custom_command(OUTPUT ${POSTHORN_RAFT_ENGINE}
  COMMAND env ${POSTHORN_GO_ENVIRONMENT} ${CMAKE_SOURCE_DIR}/scripts/build/build-raft-engine.sh ${POSTHORN_RAFT_ENGINE}
  DEPENDS ${raft_engine_sources} ${CMAKE_SOURCE_DIR}/scripts/build/build-raft-engine.sh
  COMMENT "Building the Raft engine (Go)" VERBATIM)
add_custom_target(raft_engine ALL DEPENDS ${POSTHORN_RAFT_ENGINE})

# Tests that open it find it from the root of the checkout, and are built after it.
function(posthorn_uses_raft_engine target)
  add_dependencies(${target} raft_engine)
  file(RELATIVE_PATH engine ${CMAKE_SOURCE_DIR} ${POSTHORN_RAFT_ENGINE})
  target_compile_definitions(${target} PRIVATE "POSTHORN_RAFT_ENGINE=\"${engine}\"")
endfunction()
posthorn_uses_raft_engine(raft_test)
posthorn_uses_raft_engine(cluster_replica_test)
posthorn_uses_raft_engine(cluster_member_test)
posthorn_uses_raft_engine(backup_test)
posthorn_uses_raft_engine(admin_test)
add_subdirectory(test/sim)
