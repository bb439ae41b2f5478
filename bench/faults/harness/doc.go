// Package harness sets up the cluster of a fault scenario and checks the outcome.
//
// [Start] returns a [Fixture]: real nodes with paired accounts, and the instruments around them.
//
//   - The [Balancer] routes requests to the nodes whose /readyz succeeds, as HAProxy would.
//   - The [Timeline] reports when each account was connected, by the emulator's clock.
//   - The [Audit] makes Postgres record every row that a process writes without holding the account's fence.
//   - The [Network] drops packets between nodes and services, for the scenarios that ask for it.
//
// A [Scenario] starts a load with [Fixture.StartUsualLoad], injects its fault, and adds its own figures to the [Result]. It ends with
// [Fixture.Finish], which stops the load and checks the invariants: no lost or duplicated message, no forked ratchet and no stale row.
//
// [Fixture.Run] surrounds every scenario. It checks that "status --check" fails while work keeps failing, and passes after the repair.
package harness
