// Package demo shows the product's main features in one run, without a real phone or WhatsApp account. It starts three
// nodes, etcd, a store and the WhatsApp emulator as local processes, then runs a series of steps and prints their
// figures. [Run] is the entry point.
//
// Each step is verified against what the emulated phones received and what the emulator's referee saw, rather than
// against the nodes' own reports. The first failed step ends the run.
package demo
