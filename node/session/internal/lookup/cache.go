package lookup

import (
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"
)

const (
	// knownFor is the lifetime of an account that was found. A message that reaches no device ends it early.
	knownFor = 7 * 24 * time.Hour
	// noneFor is the lifetime of a negative result. It is short, because people join.
	noneFor = time.Hour
	// cacheSize bounds the numbers in a Cache, which take about 250 bytes each.
	cacheSize = 65_536
)

// Person is the account behind a number. The zero Person means that there is none.
type Person struct {
	Phone    string // digits as WhatsApp knows them, maybe in another national form than asked for
	LID      string // digits; "": WhatsApp has not said
	Business string // verified name; "": none
	Username string // "": none
}

// Exists reports whether there is an account.
func (p Person) Exists() bool { return p.Phone != "" }

// Cache is an LRU cache of lookups. The Resolvers of a node share its memory but not its entries: an answer that needed no query would show
// that another account has asked for the number. It is safe for concurrent use.
type Cache struct {
	mu       sync.Mutex // guards what follows
	entries  *simplelru.LRU[key, entry]
	sections uint64 // how many have been handed out
}

// key is a number in the section of a Cache that belongs to one linked account.
type key struct {
	section uint64
	number  string
}

type entry struct {
	Person
	until time.Time
	bare  bool // read from the store, which has the form alone
}

// NewCache returns an empty Cache.
func NewCache() *Cache {
	entries, err := simplelru.NewLRU[key, entry](cacheSize, nil)
	if err != nil { // the size is not positive
		panic(err)
	}
	return &Cache{entries: entries}
}

// newSection returns a section that has no entries.
func (b *Cache) newSection() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.sections++
	return b.sections
}

// get returns the entry of a number. ok is false if there is none, or an expired one.
func (b *Cache) get(k key) (e entry, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	e, ok = b.entries.Get(k)
	return e, ok && time.Now().Before(e.until)
}

func (b *Cache) put(k key, e entry) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.entries.Add(k, e)
}

func (b *Cache) drop(k key) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.entries.Remove(k)
}

func (b *Cache) dropFunc(matches func(key, entry) bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, k := range b.entries.Keys() {
		if e, _ := b.entries.Peek(k); matches(k, e) {
			b.entries.Remove(k)
		}
	}
}

func (d *Resolver) key(number string) key { return key{d.section.Load(), number} }

// cached returns the result of an earlier lookup by this Resolver.
func (d *Resolver) cached(number string) (p Person, ok bool) {
	e, ok := d.book.get(d.key(number))
	return e.Person, ok && !e.bare
}

// cache stores the result of a lookup.
func (d *Resolver) cache(number string, p Person) {
	lifetime := knownFor
	if !p.Exists() {
		lifetime = noneFor
	}
	d.book.put(d.key(number), entry{Person: p, until: time.Now().Add(lifetime)})
}

// Form returns the cached form under which WhatsApp knows a number, or "" if the number has no account. ok is false if nothing is cached.
func (d *Resolver) Form(number string) (phone string, ok bool) {
	e, ok := d.book.get(d.key(number))
	if !ok {
		return "", false
	}
	return e.Phone, true
}

// PutForm caches the form of a number, as read from the store.
func (d *Resolver) PutForm(number, phone string) {
	d.book.put(d.key(number), entry{Person: Person{Phone: phone}, until: time.Now().Add(noneFor), bare: true})
}

// Drop removes a number from the cache.
func (d *Resolver) Drop(number string) { d.book.drop(d.key(number)) }

// Forget removes a person from the cache, under every form of the number. user is the digits of a phone number or of a LID.
func (d *Resolver) Forget(user string) {
	section := d.section.Load()
	d.book.dropFunc(func(k key, e entry) bool {
		return k.section == section && (k.number == user || e.Phone == user || e.LID == user)
	})
}
