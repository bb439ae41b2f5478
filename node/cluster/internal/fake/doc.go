// Package fake provides in-memory stand-ins for etcd, the store and WhatsApp sessions. A test can make each of them
// fail, hang or lose a response. The package imports none of the packages that are tested with it.
package fake
