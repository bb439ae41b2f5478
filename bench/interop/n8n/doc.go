// Package n8n tests the community node in deploy/n8n inside an unmodified n8n. The node is installed from its tarball, and its flows
// use a cluster that requires API keys, behind HAProxy.
//
// n8n calls its maker's services by default, so [Run] works only in a network namespace that has nothing but loopback. The flows are in
// flows.go, and the checks in checks.go and actions.go.
//
// n8n and its dependencies are pinned by js/package-lock.json, installed by install.sh, and used only for testing. They are never
// linked into or shipped with our programs.
package n8n
