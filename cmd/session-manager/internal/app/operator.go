package app

import (
	"context"
	"fmt"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness"
	"session-manager/node/ownership"
	"session-manager/router/admin"
)

// clusterInfo is the body of /cluster.
type clusterInfo struct {
	Nodes []nodeInfo `json:"nodes"`
	Ring  ringInfo   `json:"ring"`
	// Troubles are what keeps the node that answers from doing all that it should.
	Troubles []string `json:"troubles"`
	Self     selfInfo `json:"self"`
}

// selfInfo is the node that answers, with what /readyz and /health tell nobody who has no key.
type selfInfo struct {
	Name     string  `json:"name"`
	Ready    bool    `json:"ready"`
	Reason   *string `json:"reason"`   // why it is not ready; null: it is
	WhatsApp *string `json:"whatsapp"` // why WhatsApp cannot be reached; null: it can
}

type nodeInfo struct {
	Name        string `json:"name"`
	State       string `json:"state"` // ready, full, resting, cutoff, draining, drained
	Address     string `json:"address"`
	PeerAddress string `json:"peer_address"`
	Incarnation string `json:"incarnation"`
	Alive       bool   `json:"alive"`    // as gossip sees it from here
	Sessions    int    `json:"sessions"` // running; an owned cliente is one
	Owned       int    `json:"owned"`    // ownership keys in etcd
	VouchedBy   string `json:"vouched_by"`
}

type ringInfo struct {
	Members  []string `json:"members"`
	Revision int64    `json:"etcd_revision"`
}

// ownerInfo is the body of /owners/<cliente>.
type ownerInfo struct {
	Cliente   ownership.Cliente `json:"cliente_id"`
	Owner     *string           `json:"owner"` // null: nobody
	Epoch     *string           `json:"epoch"`
	Placement *string           `json:"placement"`
	VouchedBy *string           `json:"vouched_by"`
}

// Who says that an ownership stands (protocol rule 5).
const (
	vouchedByEtcd  = "etcd"
	vouchedByStore = "store"
)

// clusterInfo counts from the view of etcd and gossip; the sessions of this node itself from
// its keeper.
func (a *assembly) clusterInfo() clusterInfo {
	type life struct{ node, incarnation string }
	owned := make(map[life]int)
	for _, o := range a.view.Owners() {
		owned[life{o.Process.Node, o.Process.Incarnation}]++
	}
	alive := make(map[string]bool)
	for _, m := range a.gossip.Alive() {
		alive[m.Name] = true
	}
	info := clusterInfo{
		Nodes: []nodeInfo{}, Ring: ringInfo{Members: a.placement.Takers(), Revision: a.view.Revision()}, Troubles: a.troubles()}
	for _, m := range a.view.Members() {
		if text := liveness.Describe(m); text != "" && m.Name != a.o.Name {
			info.Troubles = append(info.Troubles, text)
		}
	}
	for _, m := range liveness.Misfits(a.view.Members()) {
		if m.Name != a.o.Name {
			info.Troubles = append(info.Troubles, fmt.Sprintf("%s: its TLS between nodes (%s) or its authority differs from most others', "+
				"so that it gets no clientes: see --peer-tls and --peer-tls-ca-file", m.Name, m.PeerTLS))
		}
	}
	for _, m := range a.view.Members() {
		info.Nodes = append(info.Nodes, a.nodeInfo(m, owned[life{m.Name, m.Incarnation}], alive[m.Name]))
	}
	return info
}

func (a *assembly) nodeInfo(m etcd.Member, owned int, alive bool) nodeInfo {
	sessions, vouchedBy := owned, vouchedByEtcd
	if m.Incarnation == a.process.Incarnation {
		sessions, vouchedBy = a.keeper.Serving(), a.vouchedBy()
	}
	return nodeInfo{
		Name: m.Name, State: m.State, Address: m.Public, PeerAddress: m.Address, Incarnation: m.Incarnation,
		Alive: alive, Sessions: sessions, Owned: owned, VouchedBy: vouchedBy,
	}
}

// vouchedBy returns who vouches for this node's own sessions.
func (a *assembly) vouchedBy() string {
	if a.keeper.Riding() {
		return vouchedByStore
	}
	return vouchedByEtcd
}

func (a *assembly) ownerInfo(c ownership.Cliente) ownerInfo {
	at := a.directory.Locate(c)
	placed, _ := a.placement.Of(c)
	info := ownerInfo{Cliente: c, Owner: nonEmpty(at.Owner), Placement: nonEmpty(placed)}
	if at.Epoch != (ownership.Token{}) {
		info.Epoch = nonEmpty(at.Epoch.String())
	}
	switch _, bound := a.grace.Binds(c); {
	case at.Owner == "":
	case at.Mine:
		info.VouchedBy = nonEmpty(a.vouchedBy())
	case bound:
		info.VouchedBy = nonEmpty(vouchedByStore)
	default:
		info.VouchedBy = nonEmpty(vouchedByEtcd)
	}
	return info
}

// SetTarget writes down where an operator wants a cliente; "": wherever the ring places it.
func (a *assembly) SetTarget(ctx context.Context, c ownership.Cliente, node string) error {
	if _, ok := a.view.Member(node); node != "" && !ok {
		return fmt.Errorf("%w: %q", admin.ErrUnknownNode, node)
	}
	return a.etcd.PutTarget(ctx, c, node)
}

// SetDrain writes down that an operator wants a node to have no clientes, or not any more.
func (a *assembly) SetDrain(ctx context.Context, node string, drain bool) error {
	if _, ok := a.view.Member(node); !ok && (drain || !a.view.Drained(node)) {
		return fmt.Errorf("%w: %q", admin.ErrUnknownNode, node)
	}
	return a.etcd.PutDrain(ctx, node, drain)
}

func nonEmpty(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}
