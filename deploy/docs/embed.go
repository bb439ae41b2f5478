// Package docs embeds the operator's manual, which package manual serves.
package docs

import "embed"

// Files holds the pages. The configuration files that they link to are left out, because operators edit those before they build, and
// the manual needs no API key.
//
//go:embed *.md
var Files embed.FS
