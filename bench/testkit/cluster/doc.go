// Package cluster runs a complete cluster of real processes on this machine: nodes, etcd, a database and the WhatsApp
// emulator. The end-to-end tests, the demo and the benchmarks use it. Start with [Start] and [Options]; [Client] calls
// the nodes' HTTP API.
//
// Every process leads its own process group and dies with its parent (Pdeathsig), so a killed test leaves nothing
// behind. A process writes its output to a log file in [Cluster.Dir], and errors about the process include the end of
// that file.
//
// A restarted node keeps its name, addresses and data directory, as it would under a service manager.
package cluster
