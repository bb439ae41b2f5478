// Package rivals runs the alternatives that the product, or a part of it, is compared with. Each is a separate process
// on loopback, tuned as a competent operator would. nginx and HAProxy route by the account header, and Express is the
// server that the product replaces. Two fasthttp programs serve as reference points: a server with a fixed response,
// and a minimal proxy.
//
// nginx, HAProxy and Express come from Debian (deploy/scripts/install-dev-tools.sh). The fasthttp programs are subcommands of bench.
package rivals
