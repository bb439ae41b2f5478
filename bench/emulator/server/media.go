package server

import (
	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/media"
)

// Media returns the media hosts.
func (s *Server) Media() *media.Hosts { return s.media }

// handleMediaConn returns the media hosts and an upload token. The last host is the fallback.
func (s *Server) handleMediaConn(c *conn) []node {
	kinds := func(tag string, names ...string) node {
		n := node{Tag: tag}
		var all []node
		for _, name := range names {
			all = append(all, node{Tag: name})
		}
		n.Content = all
		return n
	}
	names := media.NamesFor(c.host)
	fallback := names[len(names)-1]
	var hosts []node
	for _, name := range names {
		a := attrs{"hostname": name, "class": "pop", "type": "primary", "ip4": "127.0.0.1", "ip6": "::1",
			"fallback_hostname": fallback, "fallback_class": "pop", "fallback_ip4": "127.0.0.1", "fallback_ip6": "::1"}
		if name == fallback {
			a = attrs{"hostname": name, "class": "pop", "type": "fallback", "ip4": "127.0.0.1", "ip6": "::1"}
		}
		hosts = append(hosts, node{Tag: "host", Attrs: a, Content: []node{
			{Tag: "upload"},
			kinds("download", "video", "image", "gif", "audio", "ptt", "sticker", "document", "md-msg-hist", "md-app-state"),
			kinds("download_buckets", "104", "118"),
		}})
	}
	return []node{{Tag: "media_conn", Content: hosts, Attrs: attrs{
		"auth": s.media.Auth(), "ttl": int(media.TTL.Seconds()), "auth_ttl": int(media.AuthLifetime.Seconds()), "max_buckets": 12,
	}}}
}

// mediaFault returns the fault that applies to a media request, or nil.
func (s *Server) mediaFault(host, method string, size int64) *fault.Fault {
	s.mu.Lock()
	defer s.mu.Unlock()
	if a := s.retireIfLastLocked(s.faults.UseMedia(host, method, size)); a != nil {
		return &a.Fault
	}
	return nil
}
