// Package tests checks the files in deploy with the real programs: the proxies' configurations, the alerts, the systemd unit, the playbook
// and the scripts. It has only tests. Those that need Docker are in deploy/composetest.
package tests
