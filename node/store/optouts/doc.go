// Package optouts stores the people who must get no messages from an account. Any node may read the lists through Store. Only the owner
// changes an account's List, so it can rely on its settings cache to know that the list is empty.
//
// An entry holds the person's addresses itself, so it still matches after their other data, including the pair of LID and phone number,
// has been deleted. It gets only addresses that a caller has named or that the account knows.
package optouts
