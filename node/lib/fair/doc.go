// Package fair divides a limited resource, such as slots or bytes, among tenants who don't trust each other.
//
// A [Pool] applies one rule to each API key and to each account:
//
//   - A holder that has nothing may take whatever is free.
//   - Any other holder may have at most three times as much as stays free, and never gets the last eighth of the pool.
//
// One busy holder thus gets three quarters of a pool, and busy holders together get seven eighths. The rest is kept for those who
// hold nothing. The rule needs no configuration and no list of tenants, and the pool never takes back what it has granted.
//
// While a holder that has nothing waits, those that have something get no more. Others that have nothing still get what is free, because
// one tenant could otherwise stall them all by asking for the whole pool. So a reservation of nearly the whole pool can wait for as long
// as their reservations overlap.
package fair
