// An account's recent messages and their delivery status. This module doesn't touch the DOM.
const maxMessages = 300;

export class Feed {
  #messages = new Map(); // by ID, chat and author, because senders choose the IDs
  #early = new Map(); // acks that arrived before their messages

  // add inserts or updates a message. Its delivery status never goes backward.
  add(m) {
    const key = keyOf(m), before = this.#messages.get(key);
    const ack = m.from_me ? laterAck(laterAck(before?.ack, m.ack), this.#early.get(key)?.ack) : null;
    this.#messages.set(key, {...before, ...m, ack, whatsapp_code: this.#early.get(key)?.whatsapp_code ?? before?.whatsapp_code});
    this.#early.delete(key);
    if (this.#messages.size > maxMessages + 50) this.#trim();
  }

  // apply applies a stream event and reports whether the feed changed.
  apply({event, payload: p}) {
    switch (event) {
    case "message": case "message.sent":
      this.add(p);
      return true;
    case "message.ack":
      return this.#change({...p, from_me: true}, m => ({ack: laterAck(m.ack, p.ack), whatsapp_code: p.whatsapp_code}), p);
    case "message.edited":
      return this.#change(ownTarget(p), () => ({edited: {text: p.text, caption: p.caption}}));
    case "message.revoked":
      return this.#change(p.is_group ? target(p) : ownTarget(p), () => ({revoked: {from: p.from}}));
    case "message.reaction":
      return this.#change(target(p), m => ({
        reactions: [...(m.reactions ?? []).filter(r => r.from !== p.from), ...(p.emoji ? [{from: p.from, emoji: p.emoji}] : [])]}));
    }
    return false;
  }

  #change(which, change, early) {
    const key = keyOf(which), m = this.#messages.get(key);
    if (m) this.#messages.set(key, {...m, ...change(m)}); // a new object makes the view redraw the row
    else if (early) this.#early.set(key, early);
    if (this.#early.size > maxMessages) this.#early.delete(this.#early.keys().next().value);
    return Boolean(m);
  }

  #trim() {
    const kept = this.latest(() => true, maxMessages);
    this.#messages = new Map(kept.reverse().map(m => [keyOf(m), m]));
  }

  // latest returns up to limit matching messages, newest first.
  latest(matches, limit) {
    return [...this.#messages.values()].filter(matches).sort((a, b) => b.timestamp.localeCompare(a.timestamp)).slice(0, limit);
  }
}

const keyOf = m => `${m.id} ${m.chat} ${m.from_me ? "" : m.from}`;

// target identifies the message that a change refers to. ownTarget does so for changes that only the author may make.
const target = p => ({...ownTarget(p), from: p.refers_to?.sender, from_me: p.refers_to?.sender === `${p.account_phone}@s.whatsapp.net`});
const ownTarget = p => ({...p, id: p.refers_to?.id});

// laterAck returns the later of two ack levels. A rejection (-1) is final.
function laterAck(a, b) {
  if (a === -1 || b === -1) return -1;
  return Math.max(a ?? 0, b ?? 0);
}
