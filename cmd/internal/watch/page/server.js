// The engine behind the page of `nines watch`: a server on this machine.
"use strict"

const engine = {
  // open calls follow with the file, now and whenever it has changed.
  async open(follow) {
    const events = new EventSource("events")
    events.onmessage = event => follow(JSON.parse(event.data))
    events.onerror = () => (document.getElementById("file").textContent = "nines watch has ended")
  },
  answer(text) { return this.ask("answer", text) },
  plan(text, target) { return this.ask("plan?target=" + encodeURIComponent(target), text) },
  async ask(what, text) {
    const response = await fetch(what, { method: "POST", body: text })
    if (!response.ok) throw new Error(await response.text())
    return response.json()
  },
  // save writes the file, if it still says what it did.
  async save(text, before) {
    const response = await fetch("save", { method: "POST", body: JSON.stringify({ text, before }) })
    if (!response.ok) throw new Error(await response.text())
  },
}
