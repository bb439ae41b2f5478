// Package admin stores what operators see and manage.
//
// Accounts lists the cluster's accounts and finds those that need an owner. It shows the state that each owner stores
// through its Reporter. QuarantineStore records the accounts that have crashed a process, and Restrictions lets an
// owner end a quarantine or a ban. Keys has the API keys, AuditLog what was done with them, and WebVersions the version
// of WhatsApp Web that the nodes share.
package admin
