package app

import (
	"cmp"
	"fmt"
	"time"

	"session-manager/cmd/session-manager/internal/redundancy"
	"session-manager/node/cluster/activity"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness"
	"session-manager/node/ownership"
	"session-manager/node/store/migrations"
)

// clusterInfo is the body of /cluster.
type clusterInfo struct {
	Nodes []nodeInfo `json:"nodes"`
	Ring  ringInfo   `json:"ring"`
	// Troubles lists the problems that the responding node knows of.
	Troubles   []string          `json:"troubles"`
	Findings   []findingInfo     `json:"findings"`
	Self       selfInfo          `json:"self"`
	Redundancy redundancy.Report `json:"redundancy"`
	Rollback   *rollbackInfo     `json:"rollback,omitempty"` // nil while the node starts
	Backup     *backupInfo       `json:"backup,omitempty"`   // nil without a backup container
	Activity   []activity.Entry  `json:"activity,omitempty"` // empty while the node starts
	Drained    []string          `json:"drained,omitempty"`
	Pinned     pinList           `json:"pinned,omitzero"`
}

// selfInfo describes the responding node, including details that /readyz and /health hide from unauthenticated callers.
type selfInfo struct {
	Name     string  `json:"name"`
	Ready    bool    `json:"ready"`
	Reason   *string `json:"reason"`   // why the node is not ready; null if it is
	WhatsApp *string `json:"whatsapp"` // why WhatsApp is unreachable; null if it is reachable
}

type nodeInfo struct {
	Name        string `json:"name"`
	State       string `json:"state"` // ready, full, resting, cutoff, draining or drained
	Address     string `json:"address"`
	PeerAddress string `json:"peer_address"`
	Incarnation string `json:"incarnation"`
	Alive       bool   `json:"alive"`    // according to this node's gossip
	Sessions    int    `json:"sessions"` // running sessions; for other nodes, the same as Owned
	Owned       int    `json:"owned"`    // ownership keys in etcd
	VouchedBy   string `json:"vouched_by"`
	Capacity    int    `json:"capacity,omitempty"`

	Version      string `json:"version"`
	KeepRollback bool   `json:"keep_rollback"`
	PID          int    `json:"pid,omitempty"`
}

type ringInfo struct {
	Members  []string `json:"members"`
	Revision int64    `json:"etcd_revision"`
}

// ownerInfo is the body of /owners/{cliente}.
type ownerInfo struct {
	Cliente   ownership.Cliente `json:"cliente_id"`
	Owner     *string           `json:"owner"` // null if the account has no owner
	Epoch     *string           `json:"epoch"`
	Placement *string           `json:"placement"`
	VouchedBy *string           `json:"vouched_by"`
}

// These are the authorities that can vouch for an ownership (rule 5).
const (
	vouchedByEtcd  = "etcd"
	vouchedByStore = "store"
)

// clusterInfo describes the cluster from the etcd view and gossip. This node's own session count comes from its keeper.
func (a *app) clusterInfo() clusterInfo {
	owned := a.view.OwnedCounts()
	alive := make(map[string]bool)
	for _, m := range a.gossip.Alive() {
		alive[m.Name] = true
	}
	info := clusterInfo{
		Nodes: []nodeInfo{}, Ring: ringInfo{Members: a.placement.RingMembers(), Revision: a.view.Revision()}, Troubles: a.troubles(),
		Findings: a.findings(), Redundancy: a.redundancy.Report(), Rollback: a.rollbackInfo(), Activity: a.activity.List(),
		Drained: a.view.Drains(), Pinned: listPins(a.view.Targets()),
	}
	for _, m := range liveness.TLSMismatches(a.view.Members()) {
		if m.Name != a.opts.Name {
			info.Troubles = append(info.Troubles, fmt.Sprintf("%s: its peer TLS mode (%s) or CA differs from that of most nodes, "+
				"so it gets no accounts; check --peer-tls and --peer-tls-ca-file", m.Name, m.PeerTLS))
		}
	}
	for _, m := range a.view.Members() {
		info.Nodes = append(info.Nodes, a.nodeInfo(m, owned[ownership.Process{Node: m.Name, Incarnation: m.Incarnation}], alive[m.Name]))
	}

	var problem error
	if info.Backup, problem = readBackupStatus(a.opts.Data, time.Now()); problem != nil {
		info.Troubles = append(info.Troubles, "backup: "+problem.Error())
	}
	return info
}

func (a *app) nodeInfo(m etcd.Member, owned int, alive bool) nodeInfo {
	sessions, vouchedBy := owned, vouchedByEtcd
	if m.Incarnation == a.process.Incarnation {
		sessions, vouchedBy = a.keeper.Serving(), a.vouchedBy()
	}
	return nodeInfo{
		Name: m.Name, State: m.State, Address: m.Public, PeerAddress: m.Address, Incarnation: m.Incarnation,
		Alive: alive, Sessions: sessions, Owned: owned, VouchedBy: vouchedBy, Capacity: m.Capacity,
		Version: cmp.Or(m.Release, migrations.ReleaseOf(m.Version)), KeepRollback: m.KeepsRollback, PID: m.PID,
	}
}

// vouchedBy returns the authority that vouches for this node's sessions.
func (a *app) vouchedBy() string {
	if a.keeper.OnHeartbeats() {
		return vouchedByStore
	}
	return vouchedByEtcd
}

func (a *app) ownerInfo(c ownership.Cliente) ownerInfo {
	location := a.directory.Locate(c)
	placed, _ := a.placement.Of(c)
	info := ownerInfo{Cliente: c, Owner: nonEmpty(location.Owner), Placement: nonEmpty(placed)}
	if location.Epoch != (ownership.Token{}) {
		info.Epoch = nonEmpty(location.Epoch.String())
	}
	switch _, inGrace := a.grace.Applies(c); {
	case location.Owner == "":
	case location.Mine:
		info.VouchedBy = nonEmpty(a.vouchedBy())
	case inGrace:
		info.VouchedBy = nonEmpty(vouchedByStore)
	default:
		info.VouchedBy = nonEmpty(vouchedByEtcd)
	}
	return info
}

func nonEmpty(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}
