# Shortcuts for common development tasks. Only `golden` and `dist` write to the tree.
GO ?= go

.PHONY: test race stress golden floors fuzz demo lint vulncheck build dist

test:            ## run the tests that need only Go
	$(GO) test ./...

race:            ## run them under the race detector
	$(GO) test -race ./...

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
	$(GO) vet ./...
	$(GO) tool -modfile=tools.mod staticcheck ./...
	test -z "$$(gofmt -l .)"

vulncheck:       ## look up known vulnerabilities that the programs can reach; needs the network
	$(GO) run golang.org/x/vuln/cmd/govulncheck@v1.9.0 ./cmd/...

build:           ## build static binaries for all supported platforms
	./.ci/build

dist:            ## build release packages and archives into dist/
	./packaging/build

demo:            ## three nodes, simulated lines, one fax
	$(GO) run ./cmd/faxmeshd demo
