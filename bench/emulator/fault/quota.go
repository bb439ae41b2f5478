package fault

import "time"

// End returns when the fault ends, or the zero time if it lasts until it is cleared.
func (a *Active) End() time.Time { return a.until }

// StartChat counts a new chat against a number's quota. It returns false if the quota is used up.
func (a *Active) StartChat(number string) bool {
	if a.started[number] >= a.Chats {
		return false
	}
	if a.started == nil {
		a.started = make(map[string]int)
	}
	a.started[number]++
	return true
}

// StartedChats returns how much of its quota a number has used.
func (a *Active) StartedChats(number string) int { return a.started[number] }
