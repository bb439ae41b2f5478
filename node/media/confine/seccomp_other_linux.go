//go:build !amd64 && !arm64

package confine

// Releases are built only for amd64 and arm64. Elsewhere, Check and Run fail.
const architecture = 0

var legacyCalls []uint32
