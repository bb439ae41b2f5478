// Package endtoend tests the whole product: nodes as separate processes, with a real etcd, a real database and the
// WhatsApp emulator, while owners are killed, paused and moved. It contains only tests. Package bench/testkit/cluster
// runs the processes.
//
// A test gets a fixture (fixture_test.go) in one of two ways (start_test.go). joinShared gives it its own accounts in a
// cluster that other tests are using too. startCluster gives it a private cluster, which it may break. The test then
// checks what callers and recipients saw, and that the emulator's referee found no violation.
//
// Tests run in parallel, and must not assume that anything happens quickly. The quick tier starts clusters only for a failover and for
// the check of the OpenAPI document, so set TEST_FULL=1 for the others.
package endtoend
