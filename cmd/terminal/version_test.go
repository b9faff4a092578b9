package terminal

import (
	"runtime/debug"
	"testing"
)

func TestVersion(t *testing.T) {
	info := &debug.BuildInfo{GoVersion: "go1.27"}
	info.Main.Version = "(devel)"
	if got := versionOf(info); got != release+", go1.27" {
		t.Error(got)
	}
	info.Main.Version = "v0.0.0-20261222100000-261bfc012345" // of a clone without tags
	info.Settings = []debug.BuildSetting{{Key: "vcs.revision", Value: "261bfc0123456789"}, {Key: "vcs.time", Value: "2026-12-22T10:00:00Z"}, {Key: "vcs.modified", Value: "true"}}
	if got := versionOf(info); got != release+", commit 261bfc012345 of 2026-12-22, modified, go1.27" {
		t.Error(got)
	}
}
