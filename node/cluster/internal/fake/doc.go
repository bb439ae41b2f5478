// Package fake has etcd, the credential store and WhatsApp's sessions in memory, for the tests of the packages that
// talk to them. Each can fail, hang or lose an answer, as the test wants it to. It imports none of the packages that are
// tested with it.
package fake
