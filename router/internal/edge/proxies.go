package edge

import (
	"bytes"
	"net/netip"
	"slices"

	"github.com/valyala/fasthttp"
)

// callerAddress returns the caller's address for logs. If the connection is from one of proxies, that is the last address in
// X-Forwarded-For. The proxy has added that one, whereas the caller can choose the earlier ones.
func callerAddress(ctx *fasthttp.RequestCtx, proxies []netip.Prefix) string {
	peer, _ := netip.AddrFromSlice(ctx.RemoteIP())
	if !slices.ContainsFunc(proxies, func(p netip.Prefix) bool { return p.Contains(peer.Unmap()) }) {
		return ctx.RemoteAddr().String()
	}

	list := bytes.Join(ctx.Request.Header.PeekAll(fasthttp.HeaderXForwardedFor), []byte(","))
	last := bytes.TrimSpace(list[bytes.LastIndexByte(list, ',')+1:])
	address, err := netip.ParseAddr(string(last))
	if err != nil {
		return ctx.RemoteAddr().String()
	}
	return address.WithZone("").String()
}
