# `make help` tells what there is. Every target sets up what it needs by itself (it/setup).

SHELL := /bin/bash
.DEFAULT_GOAL := help
.PHONY: help demo demo-down run build package image lint format check test search repeat coverage test-hosts kernel kubernetes kubernetes-down migration simulate storm upgrade fabric oracle compare events judge neutron openstack incus bench soak fuzz setup production

# Java's optimising compiler pays off in long runs.
optimised = -XX:TieredStopAtLevel=4

set_up_unit_tests = it/setup $(if $(filter-out 0,$(SKIP_NO_TESTS) $(ALL)),test,unit) || \
  { it/setup build && echo 'Tests that need these packages do not run.'; }

help: ## this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / {printf "make %-16s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

demo: ## two Open vSwitch hosts, a tenant network and a ping across; ONCE=1 ends with the verdict, TLS=1 with TLS everywhere
	@it/setup demo
	@it/tools/build
	@TLS='$(TLS)' it/demo/demo $(if $(filter-out 0,$(ONCE)),--once)

demo-down: ## take the demo down
	@it/demo/demo --down

kubernetes: ## a Kubernetes cluster in namespaces with Heddle as its network; ONCE=1 checks and removes it, ALL=1 checks more, KERNEL=1 emulates nodes
	@it/setup kubernetes
	$(if $(filter-out 0,$(KERNEL)),@it/setup image emulated)
	$(if $(filter-out 0,$(ALL))$(findstring machines,$(CHECKS)),@it/setup emulated && LAB_DEBIAN=13 it/lab/emulated/prepare)
	@it/kubernetes/tools
	@$(if $(DISTRIBUTION),,it/tools/build)
	@it/kubernetes/kubernetes $(if $(filter-out 0,$(ONCE) $(ALL)),--once $(CHECKS))
	$(if $(filter-out 0,$(KERNEL))$(CHECKS),,$(if $(filter-out 0,$(ALL)),@$(MAKE) --no-print-directory kubernetes KERNEL=1 CHECKS=encryption))

kubernetes-down: ## remove that cluster
	@it/kubernetes/kubernetes --down

migration: ## move a network from OVN to three members with TLS and back under traffic; ONCE=1 ends with the verdict; MEMBERS=1, OVN=25.03, KERNEL=hv3, ALL=1
	@it/setup migration
	@$(if $(DISTRIBUTION),,it/tools/build)
	@it/migration/migration $(if $(filter-out 0,$(ONCE)),--once)

production: build ## follow docs/start/production.md and ansible.md with the package, and upgrade the last release, on bare Debian 12 and 13; DEBIAN=13 takes one
	@it/setup test ansible
	@package=$$(it/packaging/package) && for release in $(or $(DEBIAN),12 13); do \
	  it/production/production $$release "$$package" && it/production/ansible $$release "$$package" && \
	  it/production/upgrade $$release "$$(it/storm/released --package)" "$$package" || exit; done

simulate: ## further seeds of the cluster's simulation; SEEDS=20000 sets their number, SEED the first one, THREADS the cores; STORE=1 simulates the Raft store
	@it/setup build
	@it/tools/simulate

storm: ## three members with TLS under traffic and random faults; SEED, SEEDS=10 for several, DURATION=300 seconds, FAULTS=kill,pause
	@it/setup storm
	@it/tools/build $(if $(DISTRIBUTION),--classes)
	@it/storm/storm

upgrade: ## the storm's cluster and traffic during a rolling upgrade; FROM names the old commit, which is built once
	@it/setup storm
	@it/tools/build $(if $(DISTRIBUTION),--classes)
	@old=$$(it/storm/released $(FROM)) && it/storm/storm --upgrade-from "$$old"

fabric: ## leaves and spines with BIRD and FRR, in which each part fails under traffic; DESIGNS=external or reflected, FAULTS=REGEX
	@it/setup fabric
	@it/tools/build $(if $(DISTRIBUTION),--classes)
	@it/fabric/fabric

run: build ## the controller alone, in the foreground; HEDDLE_DATA names its data folder (default .run/data)
	@HEDDLE_DATA="$${HEDDLE_DATA:-$(CURDIR)/.run/data}" exec .run/heddle/bin/heddle run

build: ## the distribution, unpacked in .run/heddle
	@it/setup build
	@it/tools/build

package: build ## the Debian packages, in distribution/target
	@it/setup package
	@it/packaging/package

image: build ## a container image from Debian's packages, in distribution/target; needs no container registry
	@it/setup image
	@it/packaging/image

.PHONY: site release-check release release-baseline
site: ## the manual with search and pictures, in .run/site; the web page of make run and make demo gets a copy
	@it/setup site
	@it/packaging/site .run/site
	@distribution/site/check-links .run/site
	@[ ! -d .run/heddle ] || { rm -rf .run/heddle/manual && cp -r .run/site .run/heddle/manual; }
	@echo 'file://$(CURDIR)/.run/site/index.html'

release-check: ## all tests in their complete form; takes hours, and continues where it stopped; MINUTES=60 runs the oldest steps, ONLY=REGEX selects steps, LIST=1 shows results, CAUSE=TEXT explains a failure
	@it/release/release-check $(if $(LIST),--list,$(if $(MINUTES),--minutes '$(MINUTES)'))

release: ## Debian package, RPM, archive, image, chart, bill of materials and checksums, in distribution/target/release
	@it/setup release
	@it/kubernetes/tools
	@it/tools/build
	@it/release/release

release-baseline: ## record the Protobuf definitions that later changes must keep
	@it/setup build
	@it/tools/test --only CompatibilityTest -Drelease.record=true

lint: ## the formatter's check and the linters
	@it/setup lint
	@it/tools/lint

format: ## format the Java code
	@it/setup build
	@./mvnw -q spotless:apply

check: lint ## make lint and the unit tests; ARGS are for Java
	@$(set_up_unit_tests)
	@it/tools/test --check $(ARGS)

test: ## the quick form of the unit tests, and a ping between two real hosts; DEPTH=thorough as in CI, ONLY=CLASS runs one, ALL=1 adds make test-hosts, ROTATION=N chooses other samples and seeds
	@$(set_up_unit_tests)
	@it/tools/test $(if $(ONLY),--only '$(ONLY)',--unit) $(ARGS)
	$(if $(filter-out 0,$(ALL)),@$(MAKE) --no-print-directory test-hosts ONLY= ARGS=)

search: ## look for new faults with fresh seeds in all random tests; MINUTES=30, ONLY=REGEX selects steps, LIST=1 lists them
	@$(if $(LIST),,it/setup test storm)
	@it/tools/search $(if $(LIST),--steps,'$(or $(MINUTES),30)')

repeat: ## run the test ONLY=CLASS or CLASS#METHOD beside busy loops; TIMES=20
	@it/setup test || echo 'Tests that need the missing packages fail.'
	@it/tools/repeat '$(ONLY)' '$(or $(TIMES),20)' $(ARGS)

coverage: ## the lines and branches that the unit tests reach, in .run/coverage; ONLY=CLASS runs one
	@$(set_up_unit_tests)
	@it/tools/coverage $(if $(ONLY),--only '$(ONLY)',--check) $(ARGS)

test-hosts: ## the tests with real hosts, OVN or the distribution; ONLY=CLASS runs one, ALL=1 adds the long ones
	@it/setup test || echo 'Tests that need the missing packages fail. All others run.'
	@it/tools/test $(if $(ONLY),--only '$(ONLY)',--hosts) $(ARGS)

kernel: ## all packet files, real traffic and the Helm chart on the kernel datapaths of Debian 12 and 13, in QEMU; DEBIAN=13 takes one
	@it/setup test
	@for release in $(or $(DEBIAN),12 13); do \
	  LAB_DEBIAN=$$release it/lab/emulated/prepare && LAB_DEBIAN=$$release it/lab/emulated/prepare-disk && \
	  LAB_DEBIAN=$$release DEPTH=complete it/tools/test --only 'Kernel*IT' $(optimised) $(ARGS) || exit; \
	done
	$(if $(DEBIAN)$(ARGS),,@it/tools/record-played kernel)
	$(if $(ARGS),,@LAB_DEBIAN=$(firstword $(DEBIAN) 12) $(MAKE) --no-print-directory kubernetes KERNEL=1 ONCE=1)

oracle: ## all packet files on OVN; `make test-hosts` then repeats only changed ones and a sample
	@it/setup test
	@DEPTH=complete it/tools/test --only OraclePacketsIT $(optimised)
	@it/tools/record-played ovn

compare: ## random networks in Heddle and in OVN; NETWORKS=500 sets their number, SEED the first one
	@it/setup test
	@seed=$(or $(SEED),$$((RANDOM * 32768 + RANDOM))); echo "The first seed is $$seed."; \
	  it/tools/test --only CompareIT $(optimised) -Dcompare.shrinks=true \
	  -Dheddle.random.seed="$$seed" -Dheddle.random.seeds=$(or $(NETWORKS),100) $(ARGS)

events: ## random clouds under Heddle and under OVN while hosts and cables fail; NETWORKS=30 sets their number, SEED the first one
	@it/setup test
	@seed=$(or $(SEED),$$((RANDOM * 32768 + RANDOM))); echo "The first seed is $$seed."; \
	  it/tools/test --only EventsIT -Dheddle.random.seed="$$seed" -Dheddle.random.seeds=$(or $(NETWORKS),8) $(ARGS)

judge: ## guards, traces and plans against real Linux machines in random networks; NETWORKS=200 sets their number, SEED the first one
	@it/setup test
	@seed=$(or $(SEED),$$((RANDOM * 32768 + RANDOM))); echo "The first seed is $$seed."; \
	  it/tools/test --only JudgeIT $(optimised) \
	  -Dheddle.random.seed="$$seed" -Dheddle.random.seeds=$(or $(NETWORKS),50) $(ARGS)

neutron: build ## OpenStack's Neutron with ML2/OVN on Heddle: networks, VMs, agents; PEER=ovn puts OVN in Heddle's place, MOVE=1 moves from OVN to three members
	@it/setup neutron
	@PEER='$(PEER)' it/neutron/$(if $(filter-out 0,$(MOVE)),move,neutron)

openstack: build ## a whole OpenStack with real guests, judged by Tempest; takes hours. ONLY=REGEX selects tests; PEER=ovn and MOVE=1 as for neutron
	@it/setup package emulated ansible
	@package=$$(it/packaging/package) && it/neutron/openstack/openstack "$$package"

incus: build ## Incus with real containers on Heddle; PEER=ovn and MOVE=1 as for neutron
	@it/setup incus
	@it/incus/prepare
	@PEER='$(PEER)' it/incus/$(if $(filter-out 0,$(MOVE)),move,incus)

bench: ## the figures of docs/benchmarks.md, beside OVN's; ONLY=RaceBench runs one, ARGS are for Java
	@it/setup bench
	@it/tools/test --only '$(or $(ONLY),*Bench)' -Dheddle.bench.heap=5g $(ARGS)
	$(if $(ONLY),,-@$(MAKE) --no-print-directory kubernetes ALL=1 CHECKS=timing)

soak: ## the complete form of the unit tests, and long random runs against real switches; ONLY and ARGS as for bench
	@it/setup lab
	$(if $(ONLY),,@DEPTH=complete it/tools/test --check -Djunit.jupiter.execution.timeout.mode=disabled $(optimised) $(ARGS))
	@DEPTH=complete it/tools/test --only '$(or $(ONLY),*Soak)' $(optimised) $(ARGS)
	$(if $(ONLY)$(ARGS),,@it/tools/record-played nbctl)

fuzz: ## a minute of fuzzing for each thing that peers send
	@it/setup unit
	@it/tools/fuzz

setup: ## install the packages for the demo, the linters and most tests
	@it/setup
