// Package docs embeds the manual, for the web client and the command line.
package docs

import "embed"

// Files holds the manual's Markdown pages and the files that they link to.
//
//go:embed README.md develop operate pictures reference setup start use
var Files embed.FS
