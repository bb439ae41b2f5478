package endtoend_test

// arrival says how a message that a customer writes now reaches the account.
type arrival int

const (
	arrivesNow      arrival = iota
	arrivesAtLogin          // WhatsApp holds it
	arrivesAtRelink         // the phone sends it with its history
	optOutArrives           // the same, but the account ignores everything except opt-outs
	neverArrives            // the account won't have this number again
)

// meanwhile is what happens during every transition. All customers write, and offers are queued for them. The second customer ends with a
// STOP, and the third may opt in.
func (y *workingYear) meanwhile(how arrival) {
	y.arrival = how
	y.queueOffers()
	y.customersWrite()
}

// queueOffers queues an item for each customer who accepts messages, if the outbox has to wait and the API is up.
func (y *workingYear) queueOffers() {
	if y.arrival == arrivesNow || !y.node.Running() {
		return
	}

	for _, c := range y.customers {
		if !c.optedOut {
			y.tell("An offer is queued for %s.", y.names[c])
			text := y.text("offer")
			y.queued[c] = offer{y.enqueue(textTo(c.number, text)).ID, text}
		}
	}
}

func (y *workingYear) customersWrite() {
	for _, c := range y.customers {
		for range 1 + y.random.IntN(2) {
			y.ask(c)
		}
	}

	y.sayStop(y.customers[1])
	if c := y.customers[2]; c.optedOut {
		y.sayStart(c)
	}
}

// ask makes a customer write a unique text.
func (y *workingYear) ask(c *customer) {
	y.tell("%s (%s) writes a question.", y.names[c], c.number)
	y.written++
	y.texts[c] = append(y.texts[c], y.text("question"))
	y.say(c, y.text("question"))
}

func (y *workingYear) say(c *customer, text string) {
	if y.arrival == optOutArrives || y.arrival == neverArrives {
		y.write(c.number, y.number, text)
	} else {
		y.customerWrites(c, text)
	}
}

// sayStop makes a customer opt out. A STOP that comes with the phone's history gets no reply.
func (y *workingYear) sayStop(c *customer) {
	y.tell("%s writes STOP.", y.names[c])
	y.written++
	if y.isLinked() {
		y.optOut(c)
	} else {
		y.say(c, "STOP")
		c.optedOut = c.optedOut || y.arrival != neverArrives
	}
}

// sayStart makes a customer try to opt in. A START that comes with the phone's history doesn't count.
func (y *workingYear) sayStart(c *customer) {
	y.tell("%s writes START.", y.names[c])
	y.written++
	if y.isLinked() {
		y.optIn(c)
	} else {
		y.say(c, "Start")
	}
}

func (y *workingYear) isLinked() bool { return y.arrival == arrivesNow || y.arrival == arrivesAtLogin }
