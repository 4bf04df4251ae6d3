# A thin door to CMake: `make` lists what there is.

JOBS ?= $(shell nproc)
DEMO ?= configs/scenarios/demo.yaml

.DEFAULT_GOAL := help
.PHONY: help demo test test-full test-all test-vm build slurm slurm-demo mesh-demo bench fuzz \
  docs diagrams screenshots format install package setup setup-test setup-test-full setup-slurm \
  clean
.NOTPARALLEL: # what installs packages does so alone; builds are parallel by themselves

help: ## list the targets
	@echo "usage: make TARGET [JOBS=n] [DEMO=scenario.yaml] [ONLY_FAILED=1]"
	@sed -n 's/^\([a-z-]*\):.*## /  \1\t/p' $(MAKEFILE_LIST) | expand -t 14

demo: setup ## install what is missing, build, simulate 3,000 nodes, write reports to out/
	cmake --preset release
	cmake --build --preset release --parallel $(JOBS) --target nexa nexad
	@python3 packaging/demo/simulate.py build/release out --scenario "$(DEMO)"

test: setup-test ## install what is missing, build, run the unit tests and three real jobs
	JOBS=$(JOBS) tests/run.sh

test-full: setup-test-full setup-slurm ## like test, plus services, Slurm, sanitizers and fuzzing
	JOBS=$(JOBS) tests/run.sh --full

test-all: setup-test-full setup-slurm ## run every test with g++, including the long ones
	cmake --preset test
	cmake --build --preset test --parallel $(JOBS)
	ctest --preset test-all --parallel $(JOBS)
	tests/fuzz/run.sh smoke

build: setup ## release binaries only
	cmake --preset release
	cmake --build --preset release --parallel $(JOBS)

slurm: setup ## build the Slurm plugins, after installing Slurm and fetching its sources
	@packaging/setup.sh slurm
	@packaging/slurm-sources.sh
	cmake --preset release -D NEXA_SLURM=ON
	cmake --build --preset release --parallel $(JOBS) --target nexa_slurm

slurm-demo: slurm ## install what is missing, build, run jobs on a Slurm of its own, as root
	cmake --build --preset release --parallel $(JOBS) --target nexa nexad
	python3 packaging/slurm/demo.py build/release

mesh-demo: setup ## install what is missing, build, run jobs on five agents of which one lies
	cmake --preset release
	cmake --build --preset release --parallel $(JOBS) --target nexa nexad
	python3 packaging/mesh/demo.py build/release

test-vm: package ## test the packages on virtual machines with cgroup v2 and NFS, as root
	tests/vm/run.sh out/packages

bench: setup-test-full ## build and run the benchmarks; nothing else should run meanwhile
	cmake --preset package
	CMAKE_BUILD_PARALLEL_LEVEL=$(JOBS) packaging/profiled-build.sh build/package all benchmarks
	bench/run.sh build/package

fuzz: setup-test-full ## fuzz each reader for a minute
	tests/fuzz/run.sh 60

docs: ## build the manual as a site in out/docs
	@packaging/setup.sh docs
	packaging/docs/build_site.py out/docs
	@echo "to browse and search it: python3 -m http.server --bind 127.0.0.1 --directory out/docs"

diagrams: ## draw docs/images/*.svg from docs/diagrams
	@packaging/setup.sh docs
	for file in docs/diagrams/*.dot; do \
	  dot -Tsvg -o "docs/images/$$(basename "$$file" .dot).svg" "$$file" || exit; done

screenshots: setup ## take docs/images/*.png again; needs Chromium and Node.js
	cmake --preset release
	cmake --build --preset release --parallel $(JOBS) --target nexa nexad
	NEXA=$(CURDIR)/build/release/cli/nexa node web/screenshots.js docs/images

format: ## format the sources in place
	@packaging/setup.sh format
	git ls-files '*.cpp' '*.hpp' | xargs clang-format -i

install: build ## install below PREFIX (/usr/local)
	umask 022; cmake --install build/release --prefix $(or $(PREFIX),/usr/local)

package: setup setup-slurm ## build .deb and .rpm files and a relocatable tarball in out/packages
	@packaging/setup.sh package
	cmake --preset package
	CMAKE_BUILD_PARALLEL_LEVEL=$(JOBS) packaging/profiled-build.sh build/package
	rm -rf out/packages
ifeq ($(shell command -v micromamba),)
	@echo "micromamba is not installed, so the tarball will need this machine's glibc"
	packaging/package.sh build/package out/packages
else
	packaging/portable-build.sh build/portable
	packaging/package.sh build/package out/packages build/portable
endif

setup: # what a build needs
	@packaging/setup.sh build

setup-test: # what the tests need as well
	@packaging/setup.sh test

setup-test-full: # clang, Node.js and the programs that tests run as jobs
	@packaging/setup.sh test-full

setup-slurm: # what the Slurm plugins and their tests need
	@packaging/setup.sh slurm && packaging/slurm-sources.sh || \
	  echo "setup: the Slurm plugins and their tests are left out"

clean: ## remove what the build and the demo wrote
	rm -rf build out
