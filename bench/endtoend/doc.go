// Package endtoend tests the whole product: nodes as separate processes, with a real etcd, a real database and the
// WhatsApp emulator, while owners are killed, paused and moved. It contains only tests. Package bench/testkit/cluster
// runs the processes.
//
// A test gets a fixture (fixture_test.go) in one of two ways (start_test.go). joinShared gives it its own accounts in a
// cluster that other tests are using too. startCluster gives it a private cluster, which it may break. The test then
// checks what callers and recipients saw, and that the emulator's referee found no violation.
//
// Tests run in parallel, and must not assume that anything happens quickly. All but one are in the full tier, so set TEST_FULL=1.
package endtoend
