# Posthorn: a new user's two commands are `make run` and `make test`. `make help` lists the daily ones.
# Everything made lies under build/, var/ and bench-results/.

# One job for each core, as far as memory and disk allow: the numbers are the GiB of each that a job needs.
export JOBS := $(or $(JOBS),$(shell scripts/build/count-jobs.sh 2 0))
export TEST_JOBS := $(or $(TEST_JOBS),$(shell scripts/build/count-jobs.sh 3 4))
# So many tests of each lane run at once (cmake/test_lanes.cmake). With 1, one test at a time.
lane = [{"id": "0", "slots": $(shell expr $(TEST_JOBS) + $(1))}]
IN_LANES = -j $$(($(TEST_JOBS) > 1 ? 3 * $(TEST_JOBS) + 1 : 1)) --resource-spec-file $(CURDIR)/build/test-lanes.json
# What a skip does that test/expected-skips.txt does not name: `fail` or `list`. Only root can run all tests.
SKIPS ?= $(if $(filter 0,$(shell id -u)),fail,list)
# Warnings are errors, except in the targets that users run: a newer compiler or header must not stop their build.
export POSTHORN_WERROR ?= $(if $(filter run cluster test man deb,$(MAKECMDGOALS)),0,1)
FUZZ_SECONDS ?= 60
SECONDS ?= 900
KILLS ?=
SEED ?=
NODES ?=
FROM ?= b5f4e977
CONFIG ?= config/dev.toml
IMAGE ?= posthorn
DEBIAN ?= 12 13
# A folder of real mail, good/SOURCE/* and spam/SOURCE/*, for the benchmarks that need it and for `make model`.
DATA ?=
export DATA

CONFIGURE := cmake -G Ninja -DCMAKE_C_COMPILER=clang-19 -DCMAKE_CXX_COMPILER=clang++-19 -DCMAKE_BUILD_TYPE=RelWithDebInfo
BUILD := tools/build/build.py
CTEST := scripts/test/run-ctest.sh $(SKIPS)
# Makes the long tests run whole instead of a sample (docs/testing.md, "Long tests").
WHOLE := POSTHORN_LONG_TESTS=1
# Where debhelper leaves the files of the last package.
PACKAGE_ROOT := build/deb/posthorn/debian/posthorn
SOURCES = $(shell git ls-files --cached --others --exclude-standard '*.cc' '*.h')

# Prerequisites run in their order. `$(MAKE) $(TOGETHER) A B` runs two targets at once.
TOGETHER := --no-print-directory -j2 IS_PARALLEL=1
ifndef IS_PARALLEL
.NOTPARALLEL:
endif
.PHONY: help-all test-fresh test-html
.PHONY: help run cluster test test-all test-record test-long scenarios asan-parsers build dev bench bench-warnings model profile plots docs format lint lint-record lint-all fuzz asan tsan soak life-test mutants crash-matrix cyrus-test upgrade-test man deb deb-test image image-test test-debian test-arm64 clean \
        install-build install-cluster install-test install-lint install-bench install-systems peers test-peers test-lanes configure configure-release configure-dev configure-arm64 configure-count configure-asan configure-tsan \
        configure-fuzzers build-tests run-tests build-parsers release-check packaged-test sanitizers

# The help has the comment of each target, under these headings. "Others" takes every target that no list names.
DAILY := run cluster build dev test test-all lint format docs clean help-all
MORE_TESTS := scenarios test-long test-record test-html fuzz asan asan-parsers tsan sanitizers crash-matrix mutants soak life-test cyrus-test
BENCHMARKS := bench bench-% bench-warnings plots model profile
PACKAGES := deb image man
RELEASE_CHECKS := release-check packaged-test upgrade-test deb-test image-test test-fresh test-debian test-arm64
DESCRIBED = $(shell sed -n 's/^\([a-z0-9%-]*\):.* \#\# .*/\1/p' Makefile)
OTHERS = $(filter-out $(subst %,\%,$(DAILY) $(MORE_TESTS) $(BENCHMARKS) $(PACKAGES) $(RELEASE_CHECKS)),$(DESCRIBED))
describe = for target in $(1); do sed -n "s/^$$target:.* \#\# /  make $$target\t/p" Makefile; done | expand -t 23

help: ## list the daily targets
	@$(call describe,$(DAILY))

help-all: ## list all targets
	@echo 'Daily work'; $(call describe,$(DAILY))
	@echo; echo 'More tests'; $(call describe,$(MORE_TESTS))
	@echo; echo 'Benchmarks and training'; $(call describe,$(BENCHMARKS))
	@echo; echo 'Packages'; $(call describe,$(PACKAGES))
	@echo; echo 'Before a release'; $(call describe,$(RELEASE_CHECKS))
	@echo; echo 'Others'; $(call describe,$(OTHERS))

run: install-build configure-release ## install what is missing, build, start a node in the foreground (CONFIG=config/dev.toml)
	@$(BUILD) build/release -j $(JOBS) --target posthorn
	@exec build/release/src/posthorn serve --config $(CONFIG)

cluster: install-cluster configure-release ## run three nodes of one cluster on loopback addresses until Ctrl-C; their data stays in var/cluster
	@$(BUILD) build/release -j $(JOBS) --target posthorn raft_engine
	@tools/cluster/run_cluster.py

# test_tier(PEERS,LABELS): builds while it unpacks those peers, and runs the tests that have none of those labels.
define test_tier
	@+$(MAKE) $(TOGETHER) build-tests $(1)
	@+$(MAKE) $(TOGETHER) run-tests build-parsers WITHOUT='$(2)'
	@+$(MAKE) --no-print-directory asan-parsers
endef

test: install-test configure-release test-lanes ## install what is missing, build, run the unit tests and the main end-to-end tests
	$(call test_tier,test-peers,long|scenario)

test-all: install-test configure-release test-lanes ## the same, and every end-to-end scenario; the long tests run a sample
	$(call test_tier,peers,long)

test-record: ## make test-all; if it passes, record HEAD in .ci/last-tested-commit, from which CI counts changes (needs root)
	@$(MAKE) --no-print-directory test-all SKIPS=fail
	@tools/test/scenarios.py record

scenarios: install-test configure-release test-lanes ## run the scenarios that make test leaves out, those of changed modules first
	@$(MAKE) $(TOGETHER) build-tests peers
	@tools/test/scenarios.py run $(SKIPS) $(IN_LANES)

test-long: install-test build peers test-lanes ## run all tests, the long ones whole
	$(WHOLE) $(CTEST) build/release $(IN_LANES)

build: install-build configure-release ## build everything into build/release
	@$(BUILD) build/release -j $(JOBS) --target all parser_tests bench/all

dev: install-test configure-dev ## build everything into build/dev, each file alone: slow once, then a change takes seconds
	@$(BUILD) build/dev -j $(JOBS) --target all parser_tests bench/all

bench: install-bench build peers ## run all benchmarks; ends with the bars that do not hold
	@scripts/test/bench.sh

bench-warnings: build ## count the impersonation warnings in a simulated month of an office
	@build/release/src/filter_test --gtest_filter='OfficeMonth.*'

bench-%: install-bench build peers ## run one benchmark: bench/*/NAME; bench-real and bench-overload need DATA=FOLDER
	@scripts/test/bench.sh $*

model: install-bench build ## train the general model of the spam classifier anew on DATA=FOLDER: src/filter/learn/general_model.bin
	@tools/build/train_model.py

profile: install-bench build peers configure-count ## count anew how often each branch is taken under load: cmake/posthorn.profdata (needs root)
	@$(BUILD) build/count -j $(JOBS) --target posthorn raft_engine
	@POSTHORN=$(CURDIR)/build/count/src/posthorn tools/build/train_profile.py

plots: ## draw docs/bench/*.svg from what the benchmarks last gave (bench-results/)
	@tools/docs/plot.py

docs: build ## write the generated tables of docs/reference, and the console's API types
	@POSTHORN_WRITE_DOCS=1 build/release/src/node_test --gtest_filter=Config.IsDocumentedKeyByKey --gtest_brief=1
	@POSTHORN_WRITE_DOCS=1 build/release/src/service_test --gtest_filter=FindingTable.IsDocumentedCodeByCode --gtest_brief=1
	@POSTHORN_WRITE_DOCS=1 python3 test/e2e/operations/metrics_table_test.py
	@POSTHORN_WRITE_DOCS=1 python3 test/e2e/operations/reference_test.py

format: install-lint ## format all sources in place
	@clang-format-19 -i $(SOURCES)
	@scripts/test/lint-web.sh --format

lint: install-build install-lint configure-release ## check format, layers, docs, scripts and the web console, and run clang-tidy on new code
	@tools/lint/lint.py --jobs $(JOBS)

lint-record: install-build install-lint configure-release ## make lint; if it passes, record HEAD in .ci/last-linted-commit so that later runs are short
	@tools/lint/lint.py --jobs $(JOBS) --record

lint-all: install-build install-lint configure-release ## run clang-tidy on old code too (hours)
	@tools/lint/lint.py --jobs $(JOBS) --all

fuzz: install-build configure-fuzzers ## run each fuzz target on its corpus for FUZZ_SECONDS=60
	@$(BUILD) build/fuzzers -j $(JOBS) --target fuzzers
	@scripts/test/fuzz.sh $(FUZZ_SECONDS)

crash-matrix: install-test configure-release ## every power cut of every short workload, recovery cut again, in full (a few minutes)
	@$(BUILD) build/release -j $(JOBS) --target mffs_test replog_test
	$(WHOLE) build/release/src/mffs_test --gtest_filter='CrashMatrix.*'
	$(WHOLE) build/release/src/replog_test --gtest_filter='LogCrash.*:ChunkCrash.*'

test-html: install-build configure-release ## compare the HTML reader with an HTML5 parser on all messages below DATA=FOLDER
	@$(BUILD) build/release -j $(JOBS) --target mail_test
	POSTHORN_MAIL_DATA='$(DATA)' build/release/src/mail_test --gtest_filter='HtmlAgainstGumbo.*'

mutants: install-test ## plant each fault of test/mutants in a copy of the engine; each must be caught by a test
	@tools/test/mutants.py --jobs $(JOBS)

# Sanitizers leave out what explores thousands of power cuts on a simulated disk: the same code again and again, and most of the time.
WITHOUT_EXPLORATIONS = *:-CrashTest.*:CrashMatrix.*:CrashRandom.*:*SyncFailures*:RecoveryFailures.*:*LyingDevice*:RotMatrix.*:*CrashLoops*:SuperblockCrash.*:LogCrash.*:ChunkCrash.*:PinsTest.*WheneverThePowerFails:NodePowerCut.*AtEveryOperation*
asan: install-test configure-asan test-lanes ## run the unit and node tests under AddressSanitizer and UBSan
	@$(BUILD) build/asan -j $(JOBS)
	$(WHOLE) GTEST_FILTER='$(WITHOUT_EXPLORATIONS)' $(CTEST) build/asan $(IN_LANES) -L 'unit|sim'

asan-parsers: install-build configure-asan ## run the parsers' unit tests and fuzz corpora under AddressSanitizer and UBSan; part of make test
	@$(BUILD) build/asan -j $(JOBS) --target parsers
	$(CTEST) build/asan -j $(TEST_JOBS) -L parsers

# The parts that run more than one thread; the others are one shard each and gain nothing from it.
TSAN_TESTS = async_test mffs_device_test mffs_test replog_test gateway_test raft_test
tsan: export TSAN_OPTIONS = suppressions=$(CURDIR)/test/tsan.suppressions
tsan: install-test configure-tsan ## run the tests of async, mffs, replog, gateway and raft, and the program with four session threads under load, under ThreadSanitizer
	@$(BUILD) build/tsan -j $(JOBS) --target $(TSAN_TESTS) whole_node_test posthorn raft_engine
	$(WHOLE) GTEST_FILTER='$(WITHOUT_EXPLORATIONS)' $(CTEST) build/tsan -R '^($(subst $(eval ) ,|,$(TSAN_TESTS)))$$'
	$(WHOLE) GTEST_FILTER='NodeSessionThreads.*' $(CTEST) build/tsan -R '^(whole_node_test|e2e_session_threads|e2e_cluster_front)$$'

soak: install-test build ## kill -9 every 1-5 s under load, with a ledger, for SECONDS=900, or KILLS=1000 times; SEED=N replays the load
	POSTHORN_SOAK_SECONDS=$(SECONDS) POSTHORN_SOAK_KILLS=$(KILLS) POSTHORN_SOAK_SEED=$(SEED) $(CTEST) build/release -C soak -L soak --verbose

life-test: install-test configure-release ## random lives of a whole site against a model, for SECONDS=900; SEED=N and NODES=3 replay one
	@$(BUILD) build/release -j $(JOBS) --target posthorn raft_engine
	test/released/in_own_network.sh /usr/bin/python3 test/e2e/life/life_test.py --seconds $(SECONDS) $(SEED:%=--seed %) $(if $(NODES),--nodes $(NODES))

release-check: packaged-test upgrade-test deb-test image-test sanitizers ## run what CI has no time for; each step is a target too (needs root; hours)

packaged-test: export POSTHORN = $(CURDIR)/build/packaged/posthorn
packaged-test: install-test deb peers test-lanes ## run the end-to-end tests and the checks of released data on the program in the package
	@$(BUILD) build/release -j $(JOBS) --target dkim_tool mffs_device_test
	install -D -t build/packaged $(PACKAGE_ROOT)/usr/bin/posthorn $(PACKAGE_ROOT)/usr/lib/posthorn/posthorn-raft.so
	$(CTEST) build/release $(IN_LANES) -L e2e -R '^e2e_'
	test/released/in_own_network.sh test/released/check.sh $(POSTHORN)

sanitizers: asan tsan ## run make asan and make tsan

cyrus-test: install-test configure-release ## compare JMAP's and DAV's answers with those of Cyrus, with DATA=FOLDER also on real mail (needs root)
	@$(BUILD) build/release -j $(JOBS) --target posthorn raft_engine
	scripts/peers/unpack-cyrus.sh
	DATA="$(DATA)" test/released/in_own_network.sh /usr/bin/python3 test/e2e/jmap/cyrus_differential_test.py
	test/released/in_own_network.sh /usr/bin/python3 test/e2e/dav/cyrus_differential_test.py

UPGRADE_TESTS = cluster cluster_queue cluster_packing cluster_zones ../clients/sharing_upgrade ../dav/upgrade ../jmap/storage ../backup/cluster_runs ../access/leavers ../operations/health ../outgoing/roles ../accounts/lists
upgrade-test: install-test configure-release ## build the commit FROM=b5f4e977, and upgrade clusters of it node by node while clients go on
	@$(BUILD) build/release -j $(JOBS) --target posthorn raft_engine
	@[ -n "$(OLDER_POSTHORN)" ] || scripts/build/build-older.sh $(FROM) $(JOBS)
	cd test/e2e/cluster && for test in $(UPGRADE_TESTS); do \
	  OLDER_POSTHORN=$(abspath $(or $(OLDER_POSTHORN),build/older/build/release/src/posthorn)) \
	  python3 $${test}_test.py -k upgraded || exit 1; done

man: install-build configure-release ## write the manual pages to build/man
	@$(BUILD) build/release -j $(JOBS) --target posthorn
	build/release/src/posthorn man build/man

deb: install-cluster configure-release ## make a Debian package for this Debian release in build/deb
	@scripts/install/install-dependencies.sh deb
	@$(BUILD) build/release -j $(JOBS) --target posthorn-optimised raft_engine
	@scripts/build/build-deb.sh build/release/src/posthorn-optimised

deb-test: deb install-systems ## install, start, upgrade, remove and purge that package in a Debian of its own (needs root)
	$(CTEST) build/release -C deb -L deb --verbose

image: ## build the container image IMAGE=posthorn with Docker, Podman or Buildah; works on any Linux
	@scripts/build/build-image.sh $(IMAGE)

image-test: install-test install-systems peers ## build the image with Buildah and run it as the README and the compose files do (needs root)
	/usr/bin/python3 test/e2e/package/image_test.py

test-fresh: install-test install-systems test-peers ## make run in a new clone on a minimal, updated DEBIAN="12 13"; the webmail must show a mail, with DATA=FOLDER a real one (needs root)
	/usr/bin/python3 test/e2e/package/fresh_clone_test.py $(DEBIAN:%=Debian%)

test-debian: install-systems ## make run, make test and make deb in a fresh Debian 12 and 13, then upgrade from one to the other (needs root; hours)
	python3 test/e2e/package/debian_releases_test.py

test-arm64: install-cluster configure-arm64 ## cross-compile for arm64; under qemu, run the tests of the CPU-specific modules and open the golden volumes
	@$(BUILD) build/arm64 -j $(JOBS) --target posthorn raft_engine base_test mail_test mffs_device_test mffs_test filter_learn_test
	@scripts/test/test-arm64.sh

clean: ## remove build/ (not var/, which holds mail, nor bench-results/)
	rm -rf build web/node_modules

build-tests:
	@$(BUILD) build/release -j $(JOBS)
run-tests:
	$(CTEST) build/release $(IN_LANES) -LE '^($(WITHOUT))$$'
# It gets only the CPU time that the tests leave.
build-parsers:
	@chrt --idle 0 $(MAKE) --no-print-directory configure-asan >/dev/null
	@chrt --idle 0 $(BUILD) build/asan -j $(JOBS) --target parsers

install-build:
	@scripts/install/install-dependencies.sh build
install-cluster:
	@scripts/install/install-dependencies.sh build cluster
install-test:
	@scripts/install/install-dependencies.sh build test lint cluster
install-lint:
	@scripts/install/install-dependencies.sh lint
install-bench:
	@scripts/install/install-dependencies.sh build test bench cluster
install-systems:
	@scripts/install/install-dependencies.sh systems
test-peers:
	@scripts/peers/unpack-peers.sh
	@scripts/install/install-npm-packages.sh test/e2e/clients/npm build/peers/npm
peers: test-peers
	@scripts/peers/unpack-backup-peers.sh
	@scripts/peers/unpack-roundcube.sh
	@scripts/peers/unpack-thunderbird.sh
	@scripts/peers/unpack-from-debian-13.sh build/peers/aerc-root aerc
	@scripts/peers/unpack-from-debian-13.sh build/peers/meli-root meli
test-lanes:
	@echo '{"version": {"major": 1, "minor": 0}, "local": [{"busy": $(call lane,0), "waiting": $(call lane,1), "spare": $(call lane,0)}]}' \
	  > build/test-lanes.json

# Once configured, ninja runs CMake again by itself when a CMake file changes.
configure-release:
	@test -f build/release/build.ninja || $(CONFIGURE) -S . -B build/release
configure: ## let CMake look at all files anew, as after "redefinition" of a name that two files have for themselves
	@$(CONFIGURE) -S . -B build/release
configure-dev:
	@test -f build/dev/build.ninja || $(CONFIGURE) -S . -B build/dev -DPOSTHORN_UNITY=OFF -DPOSTHORN_PROFILE=off
configure-arm64:
	@scripts/install/install-dependencies.sh arm64
	@scripts/install/unpack-arm64.sh
	@test -f build/arm64/build.ninja || $(CONFIGURE) -S . -B build/arm64 --toolchain cmake/arm64_toolchain.cmake
configure-count:
	@test -f build/count/build.ninja || $(CONFIGURE) -S . -B build/count -DPOSTHORN_PROFILE=count
configure-asan:
	@test -f build/asan/build.ninja || $(CONFIGURE) -S . -B build/asan -DPOSTHORN_SANITIZE=address
configure-fuzzers:
	@test -f build/fuzzers/build.ninja || $(CONFIGURE) -S . -B build/fuzzers -DPOSTHORN_SANITIZE=address -DPOSTHORN_FUZZ_COVERAGE=ON
configure-tsan:
	@test -f build/tsan/build.ninja || $(CONFIGURE) -S . -B build/tsan -DPOSTHORN_SANITIZE=thread
