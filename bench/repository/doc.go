// Package repository checks the source tree as a whole: the import layers, the package comments, and the links between documents. It
// contains only tests.
//
// Nearly every commit invalidates the cached result of a test that walks the tree. Such tests are here, so that they don't make a slow
// package run again.
package repository
