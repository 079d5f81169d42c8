// The engine in the browser itself: WebAssembly in a worker, so that the page stays awake while it
// works. `parts` has the engine and what Go needs to run in a browser.
"use strict"

const patience = 20000 // ms that an answer may take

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

  // linked is the model in the address of the page, "" if there is none.
  async linked() {
    try {
      const bytes = Uint8Array.from(atob(location.hash.slice(1).replace(/-/g, "+").replace(/_/g, "/")), c => c.charCodeAt(0))
      return await new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate-raw"))).text()
    } catch {
      return ""
    }
  },

  // link is what stands after # in an address with this model.
  async link(text) {
    const bytes = await new Response(new Blob([text]).stream().pipeThrough(new CompressionStream("deflate-raw"))).arrayBuffer()
    return btoa(Array.from(new Uint8Array(bytes), b => String.fromCharCode(b)).join("")).replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "")
  },

  // Plans have a worker of their own, so that no answer waits for one.
  workers: {},
  answer(text) { return this.ask("answer", text) },
  plan(text, target) { return this.ask("plan", text, target) },

  async ask(what, ...about) {
    const told = () => new Promise((done, fail) => {
      this.workers[what].onmessage = event => done(event.data)
      this.workers[what].onerror = event => fail(new Error(event.message))
    })
    if (!this.workers[what]) {
      this.workers[what] = new Worker(this.script)
      this.workers[what].postMessage(await this.module)
      await told()
    }
    const stop = setTimeout(() => this.workers[what].onerror({ message: "it takes too long for a browser, ask `nines eval`" }), patience)
    try {
      this.workers[what].postMessage(about)
      return JSON.parse(await told())
    } catch (error) {
      this.workers[what].terminate()
      this.workers[what] = null
      throw error
    } finally {
      clearTimeout(stop)
    }
  },
}
