package status

import "session-manager/bench/measure/report"

// Thresholds.
const (
	proxyThreshold = 1.0 // relative to the proxies' requests per CPU-second, and to their p99
	maxMallocs     = 5.0 // per forwarded request
)

// record adds the figures, plots and notes to the report.
func (s *Status) record(fx *fixture, into *report.Scenario) {
	byName := make(map[string]*contender)
	for _, c := range fx.contenders {
		byName[c.name] = c
	}
	const efficiency, tail = ": requests per CPU-second, relative to ", ": latency p99, relative to "
	if rival := byName[express]; rival != nil {
		into.Record(owner+efficiency+express, "x", byName[owner].ratioTo(rival, perCPU)...)
		into.Record(bareServer+efficiency+express, "x", byName[bareServer].ratioTo(rival, perCPU)...)
	}
	into.Record(owner+efficiency+bareServer, "x", byName[owner].ratioTo(byName[bareServer], perCPU)...)
	for _, name := range []string{nginx, haproxy} {
		if rival := byName[name]; rival != nil {
			into.AtLeast(proxyThreshold, hop+efficiency+name, "x", byName[hop].ratioTo(rival, perCPU)...)
			into.AtMost(proxyThreshold, hop+tail+name, "x", byName[hop].ratioTo(rival, p99)...)
		}
	}
	into.AtMost(maxMallocs, hop+": heap allocations per request", "", byName[hop].perRound(mallocs)...)
	into.Record(owner+": heap allocations per request", "", byName[owner].perRound(mallocs)...)
	into.Record(hop+efficiency+naive, "x", byName[hop].ratioTo(byName[naive], perCPU)...)
	into.Record(hop+tail+naive, "x", byName[hop].ratioTo(byName[naive], p99)...)
	direct, forwarding := []string{owner, bareServer, express}, []string{hop, nginx, haproxy, naive}
	for _, name := range append(direct, forwarding...) {
		if c := byName[name]; c != nil {
			into.Record(name+": CPU per request", "us", c.perRound(cost)...)
			into.Highlight(name+": request throughput", "1/s", c.perRound(perSecond)...)
			into.Record(name+": latency median", "ms", c.perRound(p50)...)
			into.Record(name+": latency p99", "ms", c.perRound(p99)...)
		}
	}
	into.Plots = append(into.Plots,
		plot("status-owner.svg", "GET /status: CPU per request", "server CPU time (µs)", byName, direct, series{"", cost}),
		plot("status-hop.svg", "Forwarded GET /status: CPU per request", "proxy CPU time (µs)", byName, forwarding, series{"", cost}),
		plot("status-latency.svg", "Forwarded GET /status: latency at full load", "latency (ms)", byName, forwarding,
			series{"median", p50}, series{"p99", p99}))
	into.Notes = append(into.Notes,
		"Requests per CPU-second is the number of successful requests divided by the user and system time of the process that clients "+
			"connect to, including its workers. For forwarded requests, that is the forwarding node or proxy; the owner is not counted.",
		"All processes are restarted for each round, except in a quick run.",
		"All servers return the same JSON body. The bare fasthttp server returns it with the owner's headers and ignores the request.",
		"Requests have the headers that axios on Node.js sends.",
		"The load generator runs a closed loop on the same machine and saturates all cores. Latencies are therefore comparable only "+
			"within this scenario.",
		"nginx: 1 worker, epoll, unlimited keep-alive on both sides, upstream selected by a map on X-Cliente-Id, no access log, no retries.",
		"HAProxy: 1 thread, keep-alive on both sides, http-reuse always, backend selected by an ACL on X-Cliente-Id, no logging.",
		"Express: NODE_ENV=production, express.json(), header validation, a Map of sessions and default ETags. It is warmed up for 2 s, "+
			"because it uses three times as much CPU per request before JIT compilation.",
		"The minimal fasthttp proxy looks up X-Cliente-Id in a map and passes the request to HostClient.Do. It has no ownership "+
			"tracking, retries, deadlines or metrics.")
}

// series is a metric to plot.
type series struct {
	name  string
	value func(sample) float64
}

// plot draws the medians of the named contenders that ran.
func plot(file, title, y string, byName map[string]*contender, names []string, all ...series) report.Plot {
	p := report.Plot{File: file, Title: title, Y: y, Bars: true, Series: make([]report.Series, len(all))}
	for _, name := range names {
		c := byName[name]
		if c == nil {
			continue
		}
		p.Labels = append(p.Labels, name)
		for i, s := range all {
			p.Series[i].Name = s.name
			p.Series[i].Y = append(p.Series[i].Y, report.Figure{Values: c.perRound(s.value)}.Median())
		}
	}
	return p
}
