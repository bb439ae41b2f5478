// Package clients holds the API clients for Python and TypeScript, which every node serves. Each is one file without dependencies, and
// both follow the same rules. Their tests are TestClient… in bench/endtoend.
package clients

import "embed"

// Files has the source of the clients.
//
//go:embed session_manager.py session-manager.ts
var Files embed.FS
