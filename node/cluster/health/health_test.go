package health_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/health"
)

// cluster runs the decisions of several nodes in steps of a second. Nodes are named a, b, c and so on, and a is the oldest.
type cluster struct {
	now   time.Time
	nodes []*node
	// faults has words such as "a>b" (a can't reach b's peer port), "a~b" (a misses b in gossip) and "a:disk" (a fails that check).
	faults string
}

type node struct {
	etcd.Member
	state   *health.State // nil for release 1.1, which publishes nothing new
	verdict health.Verdict
}

// newCluster returns a cluster that has been healthy for a while.
func newCluster(size int) *cluster {
	c := &cluster{now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)}
	for range size {
		c.add(health.Config{})
	}

	c.run(time.Minute, "")
	return c
}

func (c *cluster) add(config health.Config) *node {
	name := string(rune('a' + len(c.nodes)))
	n := &node{state: health.NewState(config, c.now)}
	n.Member = etcd.Member{Name: name, Incarnation: name, Address: name + ":3002", Gossip: name + ":7946"}
	c.nodes = append(c.nodes, n)
	return n
}

func (n *node) downgrade() {
	n.state = nil
	n.Health = etcd.Health{Lacks: etcd.LacksNothing}
}

func (c *cluster) run(d time.Duration, faults string) {
	c.faults = faults
	for end := c.now.Add(d); c.now.Before(end); c.now = c.now.Add(time.Second) {
		for _, n := range c.nodes {
			if n.state != nil {
				c.step(n)
			}
		}
	}
}

func (c *cluster) result(fault string) error {
	if slices.Contains(strings.Fields(c.faults), fault) {
		return errors.New("failed")
	}
	return nil
}

func (c *cluster) step(n *node) {
	for _, check := range []health.Check{health.Store, health.Disk, health.Memory, health.GoMemLimit, health.Files, health.Clock} {
		n.state.Record(check, c.now, c.now, c.result(n.Name+":"+string(check)))
	}

	n.state.Record(health.WhatsApp, c.now, c.now, c.result(n.Name+":whatsapp"))
	if c.result(n.Name+":tight") != nil {
		n.state.Record(health.Memory, c.now, c.now, health.ErrTolerable)
	}

	facts := health.Facts{Self: n.Member, IsVouchedFor: c.result(n.Name+":etcd") == nil}
	for _, other := range c.nodes {
		if other == n {
			continue
		}

		n.state.RecordPeer(other.Incarnation, c.now, c.now, c.result(n.Name+">"+other.Name))
		facts.Others = append(facts.Others, other.Member)
		facts.WasContacted = facts.WasContacted || c.result(other.Name+">"+n.Name) == nil
		if c.result(n.Name+"~"+other.Name) == nil {
			facts.Gossip = append(facts.Gossip, other.Name)
		}
	}

	n.verdict = n.state.Decide(c.now, facts)
	n.Health = n.verdict.Health
	n.Lease = 1
	switch {
	case c.result(n.Name+":draining") != nil:
		n.State = etcd.StateDraining
	case c.result(n.Name+":drained") != nil:
		n.State = etcd.StateDrained
	case n.verdict.IsCutOff:
		n.State = etcd.StateCutOff
	case n.verdict.IsResting:
		n.State = etcd.StateResting
	case n.verdict.IsFull:
		n.State = etcd.StateFull
	default:
		n.State = etcd.StateReady
	}
}

func (c *cluster) findingsOf(n *node) []etcd.Finding {
	var members []etcd.Member
	for _, other := range c.nodes {
		members = append(members, other.Member)
	}
	return health.FindingsOf(n.Member, members)
}

// want compares each node's state, followed by its findings, and by "!" if it is unready.
func (c *cluster) want(t *testing.T, want string) {
	t.Helper()

	var nodes []string
	for _, n := range c.nodes {
		text := n.State
		for _, f := range c.findingsOf(n) {
			text += ":" + f.Check
		}
		if n.verdict.IsUnready {
			text += "!"
		}
		nodes = append(nodes, text)
	}

	if got := strings.Join(nodes, " "); got != want {
		t.Fatalf("with %q at %s: got %q, want %q", c.faults, c.now.Format(time.TimeOnly), got, want)
	}
}

func (c *cluster) wantMessage(t *testing.T, n *node, part string) {
	t.Helper()
	if message := c.findingsOf(n)[0].Message; !strings.Contains(message, part) {
		t.Errorf("got %q, want it to contain %q", message, part)
	}
}

func TestRule8LastingFaultsReachAStableVerdict(t *testing.T) {
	for name, test := range map[string]struct{ faults, want string }{
		"closed port":              {"b>a c>a", "cutoff:peers ready ready"},
		"no way out":               {"a>b a>c", "cutoff:peers! ready ready"},
		"no gossip":                {"a~b a~c b~a c~a", "cutoff:peers! ready ready"},
		"one broken pair":          {"a>b b>a", "ready cutoff:peers! ready"},
		"one direction":            {"b>a", "cutoff:peers ready"},
		"pair with a drained node": {"a>b a:drained", "drained:peers! ready"},
		"node that stops":          {"a>b b>a a:draining", "draining ready"},
		"node without etcd":        {"a>b a:etcd", "ready ready"},
		"two of five":              {"c>a d>a e>a c>b d>b e>b", "cutoff:peers cutoff:peers ready ready ready"},
		"no node reaches another":  {"a>b a>c b>a b>c c>a c>b", "ready ready:peers ready:peers"},

		"bad disk":                  {"a:disk", "cutoff:disk! ready"},
		"bad disk of a lone node":   {"a:disk", "ready:disk"},
		"all disks":                 {"a:disk b:disk", "ready:disk ready:disk"},
		"bad disk and no database":  {"a:disk b:store", "ready:disk cutoff:store"},
		"disk filled by tenants":    {"a:files", "ready:files ready"},
		"other findings don't lack": {"a:store b:clock", "cutoff:store ready:clock"},

		"two different faults": {"a:whatsapp b:store", "cutoff:whatsapp cutoff:store ready"},
		"no healthy node":      {"a:whatsapp b:store", "ready:whatsapp ready:store"},
		"the same fault twice": {"a:store b:store", "ready:store ready:store ready"},
		"overlapping faults":   {"a:store a:whatsapp b:store", "ready:store:whatsapp ready:store ready"},

		"tight machine":         {"a:tight", "full:memory ready"},
		"all machines tight":    {"a:tight b:tight c:memory", "ready:memory ready:memory full:memory"},
		"no memory":             {"a:memory b:memory", "full:memory full:memory"},
		"GOMEMLIMIT":            {"a:gomemlimit", "full:gomemlimit ready"},
		"GOMEMLIMIT everywhere": {"a:gomemlimit b:gomemlimit", "ready:gomemlimit ready:gomemlimit"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(len(strings.Fields(test.want)))
			c.run(time.Minute, test.faults)
			for range 300 {
				c.want(t, test.want)
				c.run(time.Second, test.faults)
			}
		})
	}
}

func TestShortFailuresOfALinkDoNotCount(t *testing.T) {
	c := newCluster(3)
	for range 10 {
		c.run(14*time.Second, "b>a c>a b~a c~a")
		c.want(t, "ready ready ready")
		c.run(time.Second, "")
	}
}

func TestDatabaseThatComesAndGoes(t *testing.T) {
	for faults, want := range map[string]string{
		"a:store":                 "cutoff:store ready ready",
		"a:store b:store c:store": "ready:store ready:store ready:store",
	} {
		c := newCluster(3)
		for range 3 {
			c.run(25*time.Second, faults)
			c.run(5*time.Second, "")
		}
		c.want(t, want)

		c.run(2*time.Minute, "")
		c.want(t, "ready ready ready")
	}
}

func TestNodeThatHasRecoveredFromTwoOutagesStays(t *testing.T) {
	c := newCluster(3)
	for range 2 {
		c.run(5*time.Second, "")
		c.run(25*time.Second, "a:store")
	}

	c.run(29*time.Second, "")
	c.want(t, "ready:store ready ready")
	c.run(2*time.Second, "")
	c.want(t, "ready ready ready")
}

func TestOneFailedProbeCountsOnlyWhileAnotherNodeIsAboutToLeave(t *testing.T) {
	const all = "a:whatsapp b:whatsapp c:whatsapp"
	c := newCluster(3)
	c.run(40*time.Second, "a:whatsapp") // the others' first probes still hang
	c.run(10*time.Second, all)
	c.want(t, "ready:whatsapp ready:whatsapp ready:whatsapp")

	c.run(time.Minute, "a:whatsapp")
	c.run(10*time.Second, all)
	c.want(t, "cutoff:whatsapp ready ready")
}

func TestBriefReturnsToGossipDoNotSaveANode(t *testing.T) {
	c := newCluster(3)
	for range 2 {
		c.run(25*time.Second, "b~a c~a")
		c.run(5*time.Second, "")
	}

	c.want(t, "cutoff:peers ready ready")
	c.wantMessage(t, c.nodes[0], "b, c can't reach a's --gossip-advertise address a:7946")

	c.run(30*time.Second, "")
	c.wantMessage(t, c.nodes[0], "passes again")
	c.run(time.Minute, "")
	c.want(t, "ready ready ready")
}

func TestNodeWithABadDiskReturnsWhenNoOtherHasRoom(t *testing.T) {
	c := newCluster(2)
	c.run(time.Minute, "a:disk")
	c.run(2*time.Second, "a:disk b:memory")
	c.want(t, "ready:disk full:memory")
}

func TestJoinerWaitsUntilItIsReached(t *testing.T) {
	for _, fault := range []string{"a>b", "b~a"} {
		c := newCluster(1)
		c.add(health.Config{})
		c.run(10*time.Second, fault)
		c.want(t, "ready resting")

		c.run(time.Second, "")
		c.want(t, "ready ready")
	}
}

func TestUnreachedJoinerNamesItsAddressBesideOlderNodes(t *testing.T) {
	c := newCluster(1)
	c.nodes[0].downgrade()
	joiner := c.add(health.Config{})

	c.run(25*time.Second, "a>b")
	c.want(t, "ready resting:peers")
	c.wantMessage(t, joiner, "--peer-advertise address b:3002")
}

func TestFaultsOfAnOlderNodeAreReportedAndEvictNoOther(t *testing.T) {
	c := newCluster(3)
	c.nodes[0].downgrade()
	c.nodes[1].downgrade()
	c.run(2*time.Minute, "c>a")

	c.nodes[1].Lacks = "store and whatsapp"
	c.want(t, "ready:peers ready:store:whatsapp ready")
}

func TestRestGrowsWithEachCrash(t *testing.T) {
	for crashes, rest := range map[int]time.Duration{3: time.Minute, 4: 2 * time.Minute, 100: 16 * time.Minute} {
		c := newCluster(1)
		c.add(health.Config{Crashes: crashes})
		c.run(rest, "")
		c.want(t, "ready resting:crashes")

		c.run(time.Second, "")
		c.want(t, "ready ready")
	}

	if got := health.CountCrash(5, time.Hour); got != 1 {
		t.Errorf("a crash after an hour is number %d, want 1", got)
	}
}

func TestLoneNodeOnlyReports(t *testing.T) {
	c := newCluster(0)
	c.add(health.Config{Crashes: 3, ReportOnly: []health.Check{health.Memory}})
	c.run(time.Second, "a:memory")
	c.want(t, "ready:memory:crashes")
}

func TestTheMinorityReportsItsFlags(t *testing.T) {
	c := newCluster(4)
	for i, pace := range []string{"0s", "2s", "0s"} {
		c.nodes[i].Flags = map[string]string{"send-pace": pace}
	}

	c.run(time.Second, "")
	c.want(t, "ready ready:flags ready ready")
	c.wantMessage(t, c.nodes[1], "--send-pace is 2s, but 0s on a, c")
}
