# Shortcuts for common development tasks. Only `golden` and `dist` write to the tree.
GO ?= go

# Flags that shorten the build, for the targets below and the gate. They are in the environment, so
# that the builds which tests start share the cache. Releases and benchmarks do not use them.
#
# Inlining and debug information take over a third of the compiler's time. Only the packages whose
# loops dominate the tests keep inlining. The compiler and linker collect garbage only near 1 GiB.
# go vet runs in `lint`, and -trimpath lets clones share the cache.
module := github.com/faxmesh/faxmesh
inlined := std $(module)/modem/... $(module)/node/imaging/... github.com/tetratelabs/wazero/... honnef.co/go/tools/...
flags := $(shell $(GO) env GOFLAGS) -trimpath -vet=off -ldflags=-w '-toolexec=env GOGC=off GOMEMLIMIT=1GiB' \
	'-gcflags=all=-l -dwarf=false' $(inlined:%=-gcflags=%=-dwarf=false)
test demo lint golden floors goflags: export GOFLAGS := $(flags)
test demo lint golden floors: export CGO_ENABLED := 0

# All packages, with the harnesses that ./... omits.
packages = ./... $(addprefix ./,$(sort $(dir $(wildcard test/*/*.go test/*/*/*.go))))

.PHONY: goflags test race stress golden floors fuzz demo lint vulncheck build dist

test:            ## run the tests that need only Go
	$(GO) test ./...

race:            ## run them under the race detector
	$(GO) test -race $(packages)

stress:          ## run the tests 50 times under CPU load; takes hours
	./.ci/stress

golden:          ## rewrite the golden transcripts; review the diff
	$(GO) test ./modem/t30 -run Golden -rewrite
	git diff --stat -- '*testdata*'

floors:          ## check the import rules
	$(GO) test ./test/floors

fuzz:            ## run every fuzz target for FUZZTIME each
	./.ci/fuzz $(or $(FUZZTIME),20s)

lint:            ## vet, staticcheck, gofmt
	! gofmt -l . | grep .
	$(GO) vet $(packages)
	$(GO) tool -modfile=tools.mod staticcheck $(packages)

vulncheck:       ## look up known vulnerabilities that the programs can reach; needs the network
	$(GO) run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./cmd/...

build:           ## build static binaries for all supported platforms
	./.ci/build

dist:            ## build release packages and archives into dist/
	./packaging/build

demo:            ## three sites to cut off in the browser; ARGS=--once checks that by script
	$(GO) run ./cmd/faxmeshd demo $(ARGS)

goflags:         ## print the flags, for export GOFLAGS="$(make -s goflags)"
	@echo "$$GOFLAGS"
