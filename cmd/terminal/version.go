package terminal

import (
	"runtime/debug"
	"strings"
)

// release is the version number; "-dev" marks a build on the way to it. packaging/version reads
// this line.
const release = "0.10-dev"

// Version returns the program's version number, and its commit and commit date if the build
// recorded them.
func Version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return release
	}
	return versionOf(info)
}

func versionOf(info *debug.BuildInfo) string {
	vcs := map[string]string{}
	for _, s := range info.Settings {
		vcs[s.Key] = s.Value
	}
	text := release
	if commit := vcs["vcs.revision"]; commit != "" {
		text += ", commit " + commit[:min(len(commit), 12)]
		if day, _, ok := strings.Cut(vcs["vcs.time"], "T"); ok {
			text += " of " + day
		}
		if vcs["vcs.modified"] == "true" {
			text += ", modified"
		}
	}
	return text + ", " + info.GoVersion
}
