// Package readme tests the commands and programs in README.md by running them against the emulator. It contains only
// tests.
package readme
