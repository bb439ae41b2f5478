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
	if rival := byName[express]; rival != nil {
		into.Record("owner / Express: requests per CPU-second", "x", byName[owner].ratioTo(rival, perCPU)...)
		into.Record("bare fasthttp / Express: requests per CPU-second", "x", byName[bareServer].ratioTo(rival, perCPU)...)
	}
	into.Record("owner / bare fasthttp: requests per CPU-second", "x", byName[owner].ratioTo(byName[bareServer], perCPU)...)
	for _, name := range []string{nginx, haproxy} {
		if rival := byName[name]; rival != nil {
			into.AtLeast(proxyThreshold, "one hop / "+name+": requests per CPU-second", "x", byName[hop].ratioTo(rival, perCPU)...)
			into.AtMost(proxyThreshold, "one hop / "+name+": p99 latency", "x", byName[hop].ratioTo(rival, p99)...)
		}
	}
	into.AtMost(maxMallocs, "allocations of a forwarded request", "", byName[hop].perRound(mallocs)...)
	into.Record("allocations of a request at the owner", "", byName[owner].perRound(mallocs)...)
	into.Record("one hop / naive fasthttp proxy: requests per CPU-second", "x", byName[hop].ratioTo(byName[naive], perCPU)...)
	into.Record("one hop / naive fasthttp proxy: p99 latency", "x", byName[hop].ratioTo(byName[naive], p99)...)
	direct, forwarding := []string{owner, bareServer, express}, []string{hop, nginx, haproxy, naive}
	for _, name := range append(direct, forwarding...) {
		if c := byName[name]; c != nil {
			into.Record(name+": CPU of a request", "us", c.perRound(cost)...)
			into.Record(name+": requests", "1/s", c.perRound(perSecond)...)
			into.Record(name+": latency, median", "ms", c.perRound(p50)...)
			into.Record(name+": latency, p99", "ms", c.perRound(p99)...)
		}
	}
	into.Plots = append(into.Plots,
		plot("status-owner.svg", "GET /status: CPU of one request, µs", "µs of the server's CPU", byName, direct, series{"", cost}),
		plot("status-hop.svg", "GET /status over one hop: CPU of forwarding one request, µs", "µs of the forwarder's CPU", byName, forwarding,
			series{"", cost}),
		plot("status-latency.svg", "GET /status over one hop: latency under full load, ms", "ms", byName, forwarding, series{"median", p50},
			series{"p99", p99}))
	into.Notes = append(into.Notes,
		"Requests per CPU-second are those that were answered, over user and system time of the process that the callers are connected "+
			"to: the node or proxy that forwards, not the owner behind it. A worker counts with its master.",
		"All processes are started anew for each round, but in a quick run.",
		"All answers are the same bytes of JSON. The bare server answers them, with the owner's headers, without looking at the request.",
		"A request has the headers that the hub's client (axios on Node.js) sends.",
		"Closed loop: all machines' cores are busy, and latencies are those of a full machine. They are comparable with one another and "+
			"with nothing else.",
		"nginx: 1 worker, epoll, keep-alive on both sides without an end, upstream chosen by a map of the header, no access log, no retries.",
		"HAProxy: 1 thread, keep-alive on both sides, http-reuse always, backend chosen by an acl on the header, no log.",
		"Express: NODE_ENV=production, express.json(), a check of the header, a Map of sessions; ETags as Express makes them by default. "+
			"It is loaded for 2 s first: cold, it costs three times as much.",
		"The naive proxy is what one writes first on fasthttp: a map of the header, HostClient.Do with the caller's own request. It knows "+
			"of no owners, retries, deadlines or metrics.")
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
