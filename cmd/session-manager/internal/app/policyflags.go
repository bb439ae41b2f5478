package app

import (
	"fmt"

	"session-manager/node/cluster/retention"
)

// policyFlags returns the flags that should be the same on all nodes, because tenants would notice a difference. The values appear in etcd,
// /cluster and the log. A URL may contain credentials, so only its presence is published.
//
// Other releases compare the values as text, so their format must not change.
func (o Options) policyFlags() map[string]string {
	return map[string]string{
		retention.EventsFlag: retention.Format(o.EventsRetention),
		retention.KeysFlag:   retention.Format(&o.Retention),

		"account-storage": fmt.Sprint(o.AccountStorage),
		"default-cliente": fmt.Sprint(int64(o.DefaultCliente)),
		"device-name":     o.DeviceName,
		"media-max":       fmt.Sprint(o.Media.MaxSize),
		"rate-limit":      fmt.Sprint(o.RateLimit),
		"send-pace":       o.SendPace.String(),
		"webhook-max-age": o.Webhooks.Timing.MaxAge.String(),
		"webhook-timeout": o.Webhooks.Timing.Call.String(),

		"files-allow-private":   fmt.Sprint(o.Media.AllowPrivate),
		"proxy-allow-private":   fmt.Sprint(o.PrivateProxies),
		"webhook-allow-private": fmt.Sprint(o.Webhooks.AllowPrivate),

		"cors-origin":    presence(len(o.CORSOrigins) > 0),
		"mcp-oauth":      presence(len(o.OAuthCallbacks) > 0),
		"public-url":     presence(o.PublicURL != ""),
		"transcribe-url": presence(o.Media.Transcribe.URL != ""),
	}
}

func presence(isSet bool) string {
	if isSet {
		return "set"
	}
	return "unset"
}
