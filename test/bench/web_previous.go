package main

import (
	"slices"
	"strings"
)

// maxWebSlowdown is the highest ratio of two medians that counts as equally fast. It allows for the noise between runs.
const maxWebSlowdown = 1.15

// relativeTo compares the medians and the p99 among bars with those of the previous release. A p99 is one of the
// few slowest requests, and varies too much for a target.
func relativeTo(previous, bars []bar) (ratios []bar) {
	for _, now := range bars {
		i := slices.IndexFunc(previous, func(b bar) bool { return b.Name == now.Name })
		name := "relative to the previous release: " + now.Name
		switch {
		case i < 0:
		case strings.HasSuffix(name, "p99"):
			ratios = append(ratios, info(name, now.Value/previous[i].Value))
		case strings.HasSuffix(name, "median"):
			ratios = append(ratios, atMost(name, now.Value/previous[i].Value, maxWebSlowdown))
		}
	}
	return ratios
}
