// Package docs embeds the manual, for the web client and the command line.
package docs

import "embed"

// Files holds the manual's Markdown pages and the files that they link to, without the developers' pages.
//
//go:embed README.md operate pictures reference setup start use
var Files embed.FS
