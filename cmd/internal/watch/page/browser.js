// The engine for the standalone page. It runs WebAssembly in workers, so that the page stays responsive.
// `parts` has the compiled engine and Go's support script.
"use strict"

const timeout = 20000 // for one evaluation, in milliseconds

const engine = {
  async open() {
    const bytes = Uint8Array.from(atob(parts.engine), c => c.charCodeAt(0))
    this.module = new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"))).arrayBuffer().then(WebAssembly.compile)
    const work = `
      const ready = new Promise(done => (onmessage = async ({ data }) => {
        const go = new Go()
        go.run(await WebAssembly.instantiate(data, go.importObject))
        onmessage = ({ data }) => postMessage(nines(...data))
        done()
        postMessage("")
      }))`
    this.script = URL.createObjectURL(new Blob([parts.support, work], { type: "text/javascript" }))
    return this.linked()
  },

  // linked returns the model in the address of the page, or "" if there is none.
  async linked() {
    try {
      const bytes = Uint8Array.from(atob(location.hash.slice(1).replace(/-/g, "+").replace(/_/g, "/")), c => c.charCodeAt(0))
      return await new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate-raw"))).text()
    } catch {
      return ""
    }
  },

  // link encodes a model for the part of the address after #.
  async link(text) {
    const bytes = await new Response(new Blob([text]).stream().pipeThrough(new CompressionStream("deflate-raw"))).arrayBuffer()
    return btoa(Array.from(new Uint8Array(bytes), b => String.fromCharCode(b)).join("")).replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "")
  },

  // Each kind of request has its own worker, so that a quick answer never waits for a slow one.
  workers: {},

  // ask evaluates a model. kind is "answer", "complete" or "plan".
  async ask(kind, text, service) {
    const reply = () => new Promise((done, fail) => {
      this.workers[kind].onmessage = event => done(event.data)
      this.workers[kind].onerror = event => fail(new Error(event.message))
    })
    if (!this.workers[kind]) {
      this.workers[kind] = new Worker(this.script)
      this.workers[kind].postMessage(await this.module)
      await reply()
    }
    const message = "This model takes too long to evaluate in a browser. Run `nines eval` in a terminal."
    const stop = setTimeout(() => this.workers[kind].onerror({ message }), timeout)
    try {
      this.workers[kind].postMessage([kind, text, service])
      return JSON.parse(await reply())
    } catch (error) {
      this.workers[kind].terminate()
      this.workers[kind] = null
      throw error
    } finally {
      clearTimeout(stop)
    }
  },
}
