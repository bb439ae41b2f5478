// Package growth benchmarks a cluster as it changes and grows: what clients notice of a failover ([Failover]) or a
// planned move ([Handoff]), what happens to files in flight ([FilesFaults]), and what a request costs with more nodes
// and accounts ([Scale], [Usage]). The first three run scenarios of package faults at their own sizes.
package growth
