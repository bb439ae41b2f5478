// Package testbin gives tests the real programs, and sorts the tests into tiers.
//
// A test is in the quick tier unless it calls [Full], [Require] or [Slow]. That tier uses no optional program, even if it is installed.
//
// Go caches a package's result until the test binary changes, or a file or environment variable that the tests have read. It doesn't see
// what child processes read, so [Build] records the programs and [DependOn] records other files. It also sees nothing that happens before
// m.Run, so don't check the tier in TestMain or in the initializer of a variable.
package testbin
