package listener

// source tracks the connections from one address.
type source struct {
	admitted int
	waiting  []*Conn
}

// admit admits a new connection. It blocks while the port is at its limit, and queues the connection if its source is at its limit.
func (l *Listener) admit(c *Conn) {
	l.mu.Lock()
	for l.limits.Max > 0 && len(l.conns) >= l.limits.Max {
		l.full = true
		l.startTimer()
		l.mu.Unlock()
		l.warn("port is at its connection limit; new connections wait", "connections", l.limits.Max)
		l.wait(maxPause)
		if l.isClosed() {
			_ = c.TCPConn.Close()
			return
		}
		l.mu.Lock()
	}
	defer l.mu.Unlock()
	l.full = false
	l.conns[c] = true
	s := l.sources[c.source]
	if s == nil {
		s = &source{}
		l.sources[c.source] = s
	}
	if l.limits.PerSource > 0 && s.admitted >= l.limits.PerSource {
		if len(s.waiting) >= l.maxWaiting() {
			delete(l.conns, c)
			l.metrics.rejected(l.port)
			c.rejectNow()
			return
		}
		c.since.Store(l.now())
		s.waiting = append(s.waiting, c)
		l.startTimer()
		l.warn("source is at its connection limit; its new connections wait", "source", c.source.String(), "connections", s.admitted)
		return
	}
	l.enqueue(c, s)
}

// maxWaiting returns how many connections of one source may wait. They use file descriptors too, so the limit leaves
// room for other sources.
func (l *Listener) maxWaiting() int { return max(1, (l.limits.Max-l.limits.PerSource)/2) }

// enqueue admits c and hands it to Accept. The caller holds mu.
func (l *Listener) enqueue(c *Conn, s *source) {
	s.admitted++
	c.admitted = true
	c.since.Store(l.now())
	l.queue = append(l.queue, c)
	notify(l.queued)
}

// release removes c and admits the longest-waiting connection of the same source.
func (l *Listener) release(c *Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conns[c] {
		l.remove(c)
	}
}

// withdraw removes a waiting connection. It returns false if the connection has been admitted or removed in the meantime.
func (l *Listener) withdraw(c *Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if c.admitted || !l.conns[c] {
		return false
	}
	l.remove(c)
	return true
}

// remove implements release. The caller holds mu.
func (l *Listener) remove(c *Conn) {
	delete(l.conns, c)
	notify(l.freed)
	s := l.sources[c.source]
	if !c.admitted {
		s.drop(c)
	} else if s.admitted--; len(s.waiting) > 0 {
		next := s.waiting[0]
		s.waiting = s.waiting[1:]
		l.enqueue(next, s)
	}
	if s.admitted == 0 && len(s.waiting) == 0 {
		delete(l.sources, c.source)
	}
}

func (s *source) drop(c *Conn) {
	for i, w := range s.waiting {
		if w == c {
			s.waiting = append(s.waiting[:i], s.waiting[i+1:]...)
			return
		}
	}
}
