// Package storetest has the fixtures that the tests of package store and of its parts share. Only tests may import it.
//
// A package calls [Main] from its TestMain. Most tests then run on both databases, each on its own copy:
//
//	storetest.OnBoth(t, func(t *testing.T, url string) {
//		s := storetest.Open(t, url, "n1")
//		a, device, hold := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
//		...
//	})
//
// Helpers that take a *testing.T fail the test on any error, and release what they have opened when it ends. Those that need an account
// and take none use account 5. Asking for a Postgres database skips the test if Postgres isn't installed, so keep the checks of SQLite
// in a separate subtest.
//
// This package imports package store, so the tests of a part must be in an external test package, such as device_test.
package storetest
