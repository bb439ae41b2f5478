package call

import "session-manager/node/lib/fair"

// tenantArg is the argument that tells the owner the name of the caller's key. Only nodes set it.
const tenantArg = "tenant"

// ForwardTenant records the caller's key in the arguments, so that the request counts against the same shares on the owner.
func (req *Request) ForwardTenant() {
	if name := req.Grant.Tenant(); name != "" {
		req.Set(tenantArg, name)
	}
}

// SetTenant names the tenant whose shares a request without an API key counts against.
func (req *Request) SetTenant(name string) { req.Set(tenantArg, name) }

// Holder returns whose shares of the node's pools the request counts against. A key that covers all accounts counts only if the request
// names no account.
func (req *Request) Holder() fair.Holder {
	h := fair.Holder{Key: req.Grant.Tenant(), Account: int64(req.Cliente)}
	switch {
	case req.Grant == nil:
		h.Key = req.Arg(tenantArg)
	case req.Cliente == 0:
		h.Key = req.Grant.Name
	}
	return h
}

// CallerHolder is like Holder, for the pools that limit requests and connections. A caller that needs no key is trusted, and may use all
// of such a pool.
func (req *Request) CallerHolder() fair.Holder {
	if h := req.Holder(); req.Grant != nil || h.Key != "" {
		return h
	}
	return fair.Holder{}
}
