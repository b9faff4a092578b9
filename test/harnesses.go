//go:build tidy

// Package test imports the harnesses that go.mod omits from ./..., so that go mod tidy keeps their dependencies.
package test

import (
	_ "github.com/faxmesh/faxmesh/test/bench"
	_ "github.com/faxmesh/faxmesh/test/chaos"
	_ "github.com/faxmesh/faxmesh/test/interop"
	_ "github.com/faxmesh/faxmesh/test/platforms"
	_ "github.com/faxmesh/faxmesh/test/releases"
	_ "github.com/faxmesh/faxmesh/test/scenario"
	_ "github.com/faxmesh/faxmesh/test/sim"
)
