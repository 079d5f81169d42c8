// The engine for `nines watch`, which sends models to the server on this machine.
//
// A browser opens at most six connections to a server, for all its tabs together. To keep one free for saving, the tabs
// share one stream of events, and take turns with each of the four kinds of requests.
"use strict"

const slowRequests = new BroadcastChannel(location.pathname + " slow") // announces each one to the other tabs

// whenVisible runs a slow request, which takes an abort signal, without holding up the tab in use. A hidden tab starts
// none. If another tab starts one, a hidden tab aborts its own, and repeats it later.
async function whenVisible(request, signal) {
  for (;;) {
    if (document.hidden) await new Promise(done => document.addEventListener("visibilitychange", done, { once: true }))
    const turn = new AbortController()
    const giveWay = () => document.hidden && turn.abort()
    slowRequests.addEventListener("message", giveWay)
    slowRequests.postMessage("")
    try {
      return await request(AbortSignal.any([signal, turn.signal]))
    } catch (error) {
      if (!turn.signal.aborted) throw error
    } finally {
      slowRequests.removeEventListener("message", giveWay)
    }
  }
}

const engine = {
  // open calls follow with the state of the file, now and whenever it changes. It calls stopped if the server is gone.
  open(follow, stopped) {
    const tabs = new BroadcastChannel(location.pathname)
    const handle = news => (news === "stopped" ? stopped() : follow(news))
    tabs.onmessage = ({ data }) => data === "joined" || handle(data)
    tabs.postMessage("joined")
    navigator.locks.request(location.pathname, () => {
      const share = news => {
        tabs.onmessage = () => tabs.postMessage(news) // for a tab that joins later
        tabs.postMessage(news)
        handle(news)
      }
      const events = new EventSource("events")
      events.onmessage = event => share(JSON.parse(event.data))
      events.onerror = () => share("stopped")
      return new Promise(() => {}) // holds the lock until this tab is closed
    })
  },
  // ask evaluates a model. kind is "answer", "complete", "plan" or "sliders". signal can abort the request.
  // early, if given, receives each pending answer that comes before the result.
  ask(kind, text, service, signal, early) {
    const request = signal => navigator.locks.request(kind, { signal }, () => this.askNow(kind, text, service, signal, early))
    return kind === "complete" || kind === "plan" ? whenVisible(request, signal) : request(signal)
  },
  async askNow(kind, text, service, signal, early) {
    const response = await this.post(`${kind}?service=${encodeURIComponent(service)}`, text, signal)
    if (!early) return response.json()
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader()
    let unfinished = "" // the start of a line, each of which is one answer
    for (;;) {
      const { value, done } = await reader.read()
      if (done) throw new Error("The answer of nines watch is incomplete.")
      const lines = (unfinished + value).split("\n")
      unfinished = lines.pop()
      for (const found of lines.map(line => JSON.parse(line))) {
        if (!found.summary?.pending) return found
        early(found)
      }
    }
  },
  // save writes the file, unless it no longer has the content `before`. It returns a savedFile of server.go.
  async save(text, before) {
    return (await this.post("save", JSON.stringify({ text, before }))).json()
  },
  // post sends a request to the server. It throws an error with a message for the user if that fails.
  async post(address, body, signal) {
    const response = await fetch(address, { method: "POST", body, signal }).catch(() => {
      throw new Error("The page cannot reach nines watch, which may have stopped.")
    })
    if (!response.ok) throw new Error(await response.text())
    return response
  },
}
