package lookup

import (
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"
)

const (
	// foundTTL is how long a found account is cached. A message that reaches no device evicts it early.
	foundTTL = 7 * 24 * time.Hour
	// notFoundTTL is how long a negative result is cached. It is short, because people join WhatsApp.
	notFoundTTL = time.Hour
	// cacheSize bounds the numbers in a Cache, which take about 250 bytes each.
	cacheSize = 65_536
)

// Registration is the account behind a number. The zero Registration means that there is none.
type Registration struct {
	Phone    string // digits as WhatsApp knows them, possibly in another national form than requested
	LID      string // digits; empty if WhatsApp didn't return one
	Business string // verified business name, if any
	Username string
}

// Exists reports whether there is an account.
func (p Registration) Exists() bool { return p.Phone != "" }

// Cache is an LRU cache of lookups. The Resolvers of a node share its memory but not its entries, because a result that
// needed no query would reveal that another account has looked up the number. It is safe for concurrent use.
type Cache struct {
	mu       sync.Mutex // guards the fields below
	entries  *simplelru.LRU[key, entry]
	sections uint64 // number of sections allocated so far
}

// key is a number in the section of a Cache that belongs to one linked account.
type key struct {
	section uint64
	number  string
}

type entry struct {
	Registration
	expires  time.Time
	formOnly bool // read from the store, which has only the phone number's form
}

// NewCache returns an empty Cache.
func NewCache() *Cache {
	entries, err := simplelru.NewLRU[key, entry](cacheSize, nil)
	if err != nil { // only for a size that isn't positive
		panic(err)
	}
	return &Cache{entries: entries}
}

// newSection returns a section that has no entries.
func (c *Cache) newSection() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sections++
	return c.sections
}

// get returns the entry of a number. ok is false if there is none or it has expired.
func (c *Cache) get(k key) (e entry, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e, ok = c.entries.Get(k)
	return e, ok && time.Now().Before(e.expires)
}

func (c *Cache) put(k key, e entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries.Add(k, e)
}

func (c *Cache) drop(k key) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries.Remove(k)
}

func (c *Cache) dropFunc(matches func(key, entry) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, k := range c.entries.Keys() {
		if e, _ := c.entries.Peek(k); matches(k, e) {
			c.entries.Remove(k)
		}
	}
}

func (r *Resolver) key(number string) key { return key{r.section.Load(), number} }

// cached returns the result of an earlier lookup by this Resolver.
func (r *Resolver) cached(number string) (p Registration, ok bool) {
	e, ok := r.cache.get(r.key(number))
	return e.Registration, ok && !e.formOnly
}

// cacheResult caches the result of a lookup.
func (r *Resolver) cacheResult(number string, p Registration) {
	ttl := foundTTL
	if !p.Exists() {
		ttl = notFoundTTL
	}
	r.cache.put(r.key(number), entry{Registration: p, expires: time.Now().Add(ttl)})
}

// Form returns the cached form under which WhatsApp knows a number, or "" if the number has no account. ok is false if nothing is cached.
func (r *Resolver) Form(number string) (phone string, ok bool) {
	e, ok := r.cache.get(r.key(number))
	if !ok {
		return "", false
	}
	return e.Phone, true
}

// PutForm caches the form of a number, as read from the store.
func (r *Resolver) PutForm(number, phone string) {
	r.cache.put(r.key(number), entry{Registration: Registration{Phone: phone}, expires: time.Now().Add(notFoundTTL), formOnly: true})
}

// Drop removes a number from the cache.
func (r *Resolver) Drop(number string) { r.cache.drop(r.key(number)) }

// Forget removes a person from the cache, under every form of the number. user is the digits of a phone number or of a LID.
func (r *Resolver) Forget(user string) {
	section := r.section.Load()
	r.cache.dropFunc(func(k key, e entry) bool {
		return k.section == section && (k.number == user || e.Phone == user || e.LID == user)
	})
}
