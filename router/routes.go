package router

import (
	"context"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/lib/numberplan"
	"session-manager/node/ownership"
	"session-manager/router/admin"
	"session-manager/router/api"
	"session-manager/router/api/channels"
	"session-manager/router/api/chatstate"
	"session-manager/router/api/chatwoot"
	"session-manager/router/api/contacts"
	"session-manager/router/api/emulated"
	"session-manager/router/api/groups"
	"session-manager/router/api/link"
	"session-manager/router/api/media"
	"session-manager/router/api/outbox"
	"session-manager/router/api/profile"
	"session-manager/router/api/rejected"
	"session-manager/router/api/stories"
	"session-manager/router/call"
	"session-manager/router/internal/chatscope"
	"session-manager/router/internal/intake"
	"session-manager/router/internal/oauth"
	"session-manager/router/internal/suspension"
	"session-manager/router/keys"
)

// Actions returns the rows of both route tables, so that a proxy in front of the router can be tested with every route.
func (r *Router) Actions() []call.Action { return slices.Concat(r.actions(), r.cloudActions()) }

// actions assembles the route table. Each package lists its rows beside their handlers, and call.Action explains the columns. The two
// routes here need the router itself. The Cloud API's routes have a table of their own, in cloudroutes.go.
func (r *Router) actions() []call.Action {
	people, queued := contacts.Routes(r.api, r.contactStores), outbox.Routes(r.api, r.outboxConfig())
	links := link.Routes(r.api, link.Config{Stores: r.linkStores, Keys: r.cfg.Keys, PublicURL: r.cfg.PublicURL})
	bridge := chatwoot.Routes(r.api, chatwoot.Config{
		Stores: r.bridgeStores, Outbox: r.outboxConfig().Stores, KeyProblem: r.bridgeKeyProblem, KeyName: r.cfg.Keys.NameOf,
		ResumeBot: r.resumeBot, Rejected: r.rejectedSends,
	})
	return slices.Concat(r.api.Routes(), people, queued, links, bridge, groups.Routes(r.api), channels.Routes(r.api),
		chatstate.Routes(r.api), profile.Routes(r.api), stories.Routes(r.api), emulated.Routes(r.api, r.cfg.Emulator),
		r.media.Routes(), r.admin.Routes(), r.oauth.Routes(), rejected.Routes(r.api, r.rejectedSends), []call.Action{
			r.mcpRoute(),
			{Name: "events", Route: "GET /events", Scope: keys.Read, Account: call.ByHeaderOrAll, Number: 9,
				Flags: call.Slow | call.Streaming, Query: "types", Owner: r.openStream, Local: r.events},
			{Name: "operator", Route: "GET /metrics", Scope: keys.Metrics, Account: call.NoAccount, Flags: call.Contract, Local: r.serveMetrics},
		})
}

// newHandlers creates the handlers of all routes.
func (r *Router) newHandlers() {
	cfg, l := &r.cfg, &r.cfg.Limits
	r.api = &api.Handler{
		Node: cfg.Node, MaxReconnections: cfg.MaxReconnections, ReadyWait: l.ReadyWait, QRWait: l.QRWait, StoreTimeout: l.RequestTimeout,
		Guard: cfg.Guard, Log: cfg.Log, Sessions: cfg.Sessions, Sends: r.sends, ChatLog: r.chats,
		Exists: cfg.Operator.Known, IsOwned: r.isOwned, Person: cfg.Person, Chat: cfg.Chat, Forward: r.route, WakeOutbox: r.wakeOutbox,
		Country:        r.country,
		Converters:     cfg.Converters,
		HasTranscriber: cfg.HasTranscriber,
		BotPauses:      func() api.BotPauseStore { return cfg.Stores().BotPauses },
		Retention:      func() time.Duration { return cfg.Stores().Retention },
		Keys:           cfg.Keys,
		ActionByNumber: func(n uint8) *call.Action { return r.table.ByNumber(n) },
		Settings:       func() api.SettingsStore { return cfg.Stores().Settings },
		Plans:          func() api.PlanStore { return cfg.Stores().Plans },
		OptOuts:        func() api.OptOutStore { return cfg.Stores().OptOuts },
		Erasures:       func() api.Erasures { return cfg.Stores().Erasures },
		Searcher:       func() api.Searcher { return cfg.Stores().Search },
	}
	if len(cfg.OAuthCallbacks) > 0 {
		r.oauth = &oauth.Server{Issuer: cfg.PublicURL, Callbacks: cfg.OAuthCallbacks, Keys: cfg.Keys, DeriveKeys: cfg.Peers.DeriveKeys}
	}
	r.chatScope = &chatscope.Guard{Next: r.dispatch, Chat: cfg.Chat, ChatLog: r.chats, StoreTimeout: l.RequestTimeout, Log: cfg.Log}
	accounts := intake.Accounts{Country: r.country, HasData: r.hasData}
	r.suspension = &suspension.Guard{
		Store:    func() suspension.Store { return cfg.Stores().Plans },
		Next:     func(req *call.Request) call.Response { return intake.Serve(r.ctx, req, accounts, r.confine) },
		OnChange: r.receivers.Recheck,
	}
	r.media = media.New(r.api, cfg.Files)
	r.admin = admin.New(admin.Config{
		Node: cfg.Node, Version: cfg.Version, OpenAPI: openAPI, Operator: cfg.Operator, Placement: cfg.Placement, Webhooks: cfg.Webhooks,
		Keys: cfg.Keys, Chat: cfg.Chat, Phone: r.phone, MaxAuditWrites: int(l.MaxOperator), StoreTimeout: l.RequestTimeout, Log: cfg.Log,
		KeyProblem: r.bridgeKeyProblem, Forward: r.route, Events: r.chats, Exists: cfg.Operator.Known,
		IsEmulated: cfg.Emulator != "", HasTranscriber: cfg.HasTranscriber, KeyChats: r.chatScope.Addresses,
		Stores: func() admin.Stores {
			s := cfg.Stores()
			return admin.Stores{Keys: s.Keys, Audit: s.Audit, Overviews: s.Overviews, Traffic: s.Traffic, Finder: s.Finder}
		},
	})
}

func (r *Router) contactStores() contacts.Stores {
	s := r.cfg.Stores()
	return contacts.Stores{Contacts: s.Contacts, LIDs: s.LIDs, Data: s.People, Hidden: s.Addresses}
}

func (r *Router) linkStores() (link.Store, keys.Revocations) {
	s := r.cfg.Stores()
	return s.Links, s.Revocations
}

// phone returns an account's phone number as digits, or "" if it isn't known.
func (r *Router) phone(ctx context.Context, c ownership.Cliente) (string, error) {
	sessions := r.cfg.Sessions()
	if sessions == nil {
		return "", nil
	}
	found, _, _, err := sessions.Get(ctx, c)
	return strings.TrimPrefix(found.Phone, "+"), err
}

// country returns the country of an account's current or last number, or "" if it has never had one.
func (r *Router) country(ctx context.Context, c ownership.Cliente) (string, error) {
	store := r.cfg.Stores().Outbox
	if store == nil { // this node is starting, which the handler reports
		return "", nil
	}
	phone, err := store.Phone(ctx, c)
	return numberplan.CountryOf(phone), err
}

func (r *Router) hasData(ctx context.Context, c ownership.Cliente, person address.Chat) (bool, error) {
	records, next, err := r.cfg.Stores().People.PersonData(ctx, c, person, "", 1)
	return len(records) > 0 || next != "", err
}

func (r *Router) rejectedSends() rejected.Store { return r.cfg.Stores().Rejected }

func (r *Router) bridgeStores() chatwoot.Stores { return r.cfg.Stores().Chatwoot }

func (r *Router) bridgeKeyProblem(ctx context.Context, bridge *account.Webhook) (string, error) {
	return r.cfg.Keys.BridgeProblem(ctx, r.cfg.Stores().Revocations, bridge)
}

func (r *Router) resumeBot(outer *call.Request, c ownership.Cliente, chat string) call.Response {
	return r.route(&call.Request{
		Action: r.table.Route("DELETE /chats/{chat}/bot-pause"), Cliente: c, Args: []call.Arg{{Name: "chat", Value: chat}},
		RequestID: outer.RequestID, Deadline: outer.Deadline,
	})
}
